/**
 * The smallest merge patch (RFC 7386) from one status to another, or null if they are equal: an idle cluster causes no writes
 * (S20).
 */
import { sameJson, isJsonObject } from '../../base/json.ts';

/** Compares field by field. Lists are replaced as a whole; a removed field becomes null. */
export function statusPatch(previous: object, next: object): Readonly<Record<string, unknown>> | null {
  const before = new Map(Object.entries(previous));
  const after = new Map(Object.entries(next));
  const patch: Record<string, unknown> = {};
  for (const name of new Set([...before.keys(), ...after.keys()])) {
    const value: unknown = after.get(name) ?? null;
    if (!sameJson(before.get(name) ?? null, value)) patch[name] = withRemovals(before.get(name), value);
  }
  return Object.keys(patch).length === 0 ? null : patch;
}

/** A merge patch merges objects, so their removed fields must be named, too. */
function withRemovals(before: unknown, after: unknown): unknown {
  return isJsonObject(before) && isJsonObject(after) ? { ...after, ...statusPatch(before, after) } : after;
}
