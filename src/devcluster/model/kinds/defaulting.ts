/** Sets missing fields and leaves existing ones unchanged. */
import { isJsonObject, objectAt, setField, valueAt, withFieldAt } from '../../../base/json.ts';
import type { JsonObject } from '../../../base/json.ts';

/** Sets each field that is missing from the object. Paths are separated by dots. */
export function withDefaultsAt(object: JsonObject, defaults: Readonly<Record<string, unknown>>): JsonObject {
  let result = object;
  for (const [path, value] of Object.entries(defaults)) {
    const parts = path.split('.');
    if (valueAt(result, ...parts) === undefined) result = withFieldAt(result, parts, value);
  }
  return result;
}

/** Changes the field at the path, if it exists. */
export function mapField(object: JsonObject, path: readonly string[], change: (value: unknown) => unknown): JsonObject {
  const value = valueAt(object, ...path);
  return value === undefined ? object : withFieldAt(object, path, change(value));
}

export function mapItems(object: JsonObject, path: readonly string[], change: (item: JsonObject) => JsonObject): JsonObject {
  return mapField(object, path, (list) => {
    if (!Array.isArray(list)) return list;
    return list.map((item: unknown) => (isJsonObject(item) ? change(item) : item));
  });
}

/** Adds entries to a map, such as labels or annotations. */
export function withEntries(object: JsonObject, path: readonly string[], entries: Readonly<Record<string, string>>): JsonObject {
  const result: Record<string, unknown> = { ...objectAt(object, ...path) };
  for (const [name, value] of Object.entries(entries)) setField(result, name, value);
  return withFieldAt(object, path, result);
}
