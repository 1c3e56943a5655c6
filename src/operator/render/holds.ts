/**
 * Checks whether a stored object contains everything that we would apply. The API server adds defaults and normalizes quantities,
 * so the objects are never equal: only the fields that we own are compared. (Always applying would write to idle clusters, S20.)
 */
import { compareQuantities } from '../../api/storage-cluster.ts';

export function containsFields(stored: unknown, wanted: unknown): boolean {
  return holdsAt(stored, wanted, false);
}

/** The API server merges lists of named items (ports, env, containers, volumes), so items of other owners are kept. */
function isNamed(item: unknown): boolean {
  return typeof item === 'object' && item !== null && 'name' in item && typeof item.name === 'string';
}

/** Text in `requests` and `limits` is a quantity: `1000m` is stored as `1`. */
const quantityFields: ReadonlySet<string> = new Set(['requests', 'limits']);

/** These have one owner as a whole, and an addition changes their meaning: a selector with one more label selects no pods. */
const atomicFields: ReadonlySet<string> = new Set(['selector', 'podSelector', 'ingress']);

/** The API server doesn't store `false` here, nor empty text anywhere. */
const omittedIfFalse: ReadonlySet<string> = new Set(['readOnly']);

function holdsAt(stored: unknown, wanted: unknown, isQuantity: boolean): boolean {
  if (wanted === undefined) return true;
  if (Array.isArray(wanted)) {
    if (!Array.isArray(stored)) return wanted.length === 0 && stored === undefined;
    if (wanted.length > 0 && wanted.every(isNamed))
      return wanted.every((item) => stored.some((candidate) => holdsAt(candidate, item, false)));
    return stored.length === wanted.length && wanted.every((item, position) => holdsAt(stored[position], item, false));
  }
  if (typeof wanted === 'object' && wanted !== null) {
    const fields = Object.entries(wanted).filter(([, field]) => field !== undefined);
    if (typeof stored !== 'object' || stored === null || Array.isArray(stored))
      return fields.length === 0 && stored === undefined;
    const storedFields = new Map(Object.entries(stored));
    return fields.every(
      ([name, field]) =>
        (omittedIfFalse.has(name) && field === false && !storedFields.has(name)) ||
        (holdsAt(storedFields.get(name), field, isQuantity || quantityFields.has(name)) &&
          (!atomicFields.has(name) || holdsAt(field, storedFields.get(name), false))),
    );
  }
  if (stored === wanted) return true;
  if (stored === undefined) return wanted === '';
  const isNumeric = typeof wanted === 'string' || typeof wanted === 'number';
  return isQuantity && typeof stored === 'string' && isNumeric && compareQuantities(stored, String(wanted)) === 0;
}
