/** Merges and removes fields for server-side apply, in values of a known shape. */
import { isJsonObject, setField } from '../../../base/json.ts';
import type { JsonObject } from '../../../base/json.ts';
import { resolveShape, shapeOfField } from '../types/shape.ts';
import type { ListType, Shape } from '../types/shape.ts';
import { fieldElement, itemElement, isLeaf } from './field-set.ts';
import type { FieldSet } from './field-set.ts';

/** Merges the applied value into the live one. Lists are merged by their keys, and atomic values are replaced as a whole. */
export function mergeApplied(live: unknown, applied: unknown, shape: Shape): unknown {
  const known = resolveShape(shape);
  if (isLeaf(applied, known) || isLeaf(live, known)) return applied;
  if (Array.isArray(applied)) {
    return known.kind === 'list' && Array.isArray(live) ? mergeList(live, applied, known.items, known.list) : applied;
  }
  if (!isJsonObject(applied)) return applied;
  const result: Record<string, unknown> = isJsonObject(live) ? { ...live } : {};
  for (const [name, value] of Object.entries(applied)) {
    if (value === undefined) continue;
    setField(
      result,
      name,
      mergeApplied(Object.hasOwn(result, name) ? result[name] : undefined, value, shapeOfField(known, name)),
    );
  }
  return result;
}

/** Keeps the order of the applied items. Items that exist only in the live list stay next to their old neighbours. */
function mergeList(live: readonly unknown[], applied: readonly unknown[], items: Shape, list: ListType): readonly unknown[] {
  const liveByElement = new Map(live.map((item) => [itemElement(item, list), item]));
  const appliedByElement = new Map(applied.map((item) => [itemElement(item, list), item]));
  const merged = (element: string | null): unknown =>
    mergeApplied(liveByElement.get(element), appliedByElement.get(element), items);
  const rest = [...appliedByElement.keys()];
  const result: unknown[] = [];
  for (const [element, item] of liveByElement) {
    if (!appliedByElement.has(element)) result.push(item);
    else if (rest.includes(element)) {
      // Add all applied items up to this one, to keep their order.
      const upTo = rest.splice(0, rest.indexOf(element) + 1);
      result.push(...upTo.map(merged));
    }
  }
  return [...result, ...rest.map(merged)];
}

/**
 * Removes the fields in `taken` and everything below them. If `isKept` returns true for a field, because somebody owns it or a
 * field below it, the field stays, and only the fields in `taken` below it are removed.
 */
export function withoutFields(
  value: unknown,
  removed: FieldSet,
  shape: Shape,
  isKept: (path: readonly string[]) => boolean,
  path: readonly string[] = [],
): unknown {
  const known = resolveShape(shape);
  if (Array.isArray(value)) {
    if (known.kind !== 'list') return value;
    return value.flatMap((item: unknown) => {
      const element = itemElement(item, known.list);
      const node = element === null ? undefined : removed[element];
      if (element === null || !isJsonObject(node)) return [item];
      const place = [...path, element];
      return isRemoved(node) && !isKept(place) ? [] : [withoutFields(item, node, known.items, isKept, place)];
    });
  }
  if (!isJsonObject(value)) return value;
  const result: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(value)) {
    const element = fieldElement(name);
    const node = Object.hasOwn(removed, element) ? removed[element] : undefined;
    const place = [...path, element];
    if (!isJsonObject(node)) setField(result, name, field);
    else if (isKept(place)) setField(result, name, withoutFields(field, node, shapeOfField(known, name), isKept, place));
  }
  return result;
}

/**
 * Returns whether a list item was itself applied. Named fields do not need this check: they are removed even if only fields
 * below them were applied.
 */
function isRemoved(node: JsonObject): boolean {
  return Object.keys(node).length === 0 || Object.hasOwn(node, '.');
}
