/** Removes unknown fields from custom objects and sets defaults, before the objects are validated. */
import { isJsonObject, setField } from '../../../base/json.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { SchemaNode } from './schema-node.ts';

/**
 * @param unknown receives the paths of the removed fields
 * @param isRoot whether to keep apiVersion, kind and metadata
 */
export function pruneUnknown(value: unknown, node: SchemaNode, unknown: string[], place = '', isRoot = false): unknown {
  if (Array.isArray(value)) {
    const { items } = node;
    return items === null ? value : value.map((item, index) => pruneUnknown(item, items, unknown, `${place}[${index}]`));
  }
  if (!isJsonObject(value)) return value;
  const result: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(value)) {
    const path = place === '' ? name : `${place}.${name}`;
    const child = node.properties.get(name) ?? node.additionalProperties;
    if (isRoot && (name === 'apiVersion' || name === 'kind' || name === 'metadata')) setField(result, name, field);
    else if (child !== null) setField(result, name, pruneUnknown(field, child, unknown, path));
    else if (node.preservesUnknown) setField(result, name, field);
    else unknown.push(path);
  }
  return result;
}

/** Sets defaults. A default also replaces null if the field is not nullable. */
export function applyDefaults(value: unknown, node: SchemaNode): unknown {
  if (Array.isArray(value)) {
    const { items } = node;
    return items === null ? value : value.map((item) => applyDefaults(item, items));
  }
  if (!isJsonObject(value)) return value;
  const result: Record<string, unknown> = { ...value };
  for (const [name, child] of node.properties) {
    const isMissing = !Object.hasOwn(result, name) || result[name] === undefined || (result[name] === null && !child.nullable);
    if (isMissing && child.hasDefault) setField(result, name, child.defaultValue);
  }
  for (const [name, field] of Object.entries(result)) {
    const child = node.properties.get(name) ?? node.additionalProperties;
    if (child !== null) setField(result, name, applyDefaults(field, child));
  }
  return result;
}

/** Like the API server, drops null from fields that have a default and are not nullable. */
export function withoutNulls(value: JsonObject, node: SchemaNode): JsonObject {
  const result: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(value)) {
    const child = node.properties.get(name);
    if (field === null && child?.hasDefault === true && !child.nullable) continue;
    setField(result, name, isJsonObject(field) && child !== undefined ? withoutNulls(field, child) : field);
  }
  return result;
}
