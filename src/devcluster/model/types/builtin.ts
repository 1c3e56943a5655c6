/**
 * Returns the shapes of built-in kinds. They come from `builtin-types.json`, which `scripts/builtin-types.mjs` generates from the
 * OpenAPI documents of an API server. A type in the table is `string`, the name of another type, `{}T` for a map, or `[…]T` for a
 * list with its type in the brackets. `+T` is owned field by field, even if T is atomic. `!` stands for `retainKeys`.
 */
import { assert, present } from '../../../base/assert.ts';
import table from './builtin-types.json' with { type: 'json' };
import { ANY } from './shape.ts';
import type { ListType, PatchMerge, ScalarType, Shape } from './shape.ts';

/** The Kubernetes release from which the table was generated. */
export const KUBERNETES_VERSION: string = table.kubernetes;

const definitions = new Map<string, Readonly<Record<string, string>>>(Object.entries(table.definitions));
const kinds = new Map<string, string>(Object.entries(table.kinds));
const fullNames = new Map<string, string>(Object.entries(table.names));
const atomic: ReadonlySet<string> = new Set(table.atomic);

const scalars: ReadonlyMap<string, ScalarType> = new Map([
  ['string', 'string'],
  ['boolean', 'boolean'],
  ['number', 'number'],
  ['int32', 'integer'],
  ['int64', 'integer'],
  ['integer', 'integer'],
  ['time', 'time'],
  ['microTime', 'microTime'],
  ['quantity', 'quantity'],
  ['intOrString', 'intOrString'],
  ['bytes', 'bytes'],
]);

const shapes = new Map<string, Shape>();

/** Returns null if the table does not contain the kind. */
export function builtinShape(apiVersion: string, kind: string): Shape | null {
  const name = kinds.get(`${apiVersion} ${kind}`);
  return name === undefined ? null : shapeNamed(name);
}

export function shapeNamed(name: string): Shape {
  const known = shapes.get(name);
  if (known !== undefined) return known;
  const fields = present(definitions.get(name), `the table of built-in types defines ${name}`);
  const shape: Shape = {
    kind: 'struct',
    name,
    fields: new Map(Object.entries(fields).map(([field, type]) => [field, shapeOf(type)])),
    atomic: atomic.has(name),
    open: false,
  };
  shapes.set(name, shape);
  return shape;
}

/** Returns the types in the table for the OpenAPI documents, with their short names, full names and fields. */
export function builtinDefinitions(): readonly {
  readonly name: string;
  readonly fullName: string;
  readonly fields: Readonly<Record<string, string>>;
}[] {
  return [...definitions].map(([name, fields]) => ({
    name,
    fullName: present(fullNames.get(name), 'each type has a full name'),
    fields,
  }));
}

/** Returns the names of types by API version and kind, such as `apps/v1 StatefulSet`. */
export function builtinKinds(): ReadonlyMap<string, string> {
  return kinds;
}

export function shapeOf(type: string): Shape {
  const scalar = scalars.get(type);
  if (scalar !== undefined) return { kind: 'scalar', type: scalar };
  if (type === 'any' || type === 'object') return ANY;
  if (type.startsWith('{')) {
    const end = type.indexOf('}');
    return { kind: 'map', values: shapeOf(type.slice(end + 1)), atomic: type.slice(1, end) === 'atomic' };
  }
  if (type.startsWith('[')) {
    const end = type.indexOf(']');
    return listShape(type.slice(1, end), type.slice(end + 1));
  }
  const retainKeys = type.startsWith('!');
  const name = type.replace(/^!?\+?/, '');
  assert(definitions.has(name), `the table of built-in types defines ${name}`);
  const isGranular = type.includes('+');
  return {
    kind: 'reference',
    resolve: () => (isGranular ? granular(shapeNamed(name)) : shapeNamed(name)),
    retainKeys,
  };
}

/** Makes an atomic type granular, so that its fields are owned one by one. */
function granular(shape: Shape): Shape {
  return shape.kind === 'struct' ? { ...shape, atomic: false } : shape;
}

function listShape(description: string, items: string): Shape {
  const retainKeys = description.endsWith('!');
  const [type = '', patchKey] = description.replace('!', '').split('~');
  const patch: PatchMerge =
    patchKey === undefined ? { by: 'whole' } : patchKey === '' ? { by: 'value' } : { by: 'key', key: patchKey };
  return { kind: 'list', items: shapeOf(items), list: listType(type, items), patch, retainKeys };
}

function listType(type: string, items: string): ListType {
  if (type === 'set') return { type: 'set' };
  if (!type.startsWith('map:')) return { type: 'atomic' };
  // The protocol of a port is the only list key with a default.
  const defaults = items === 'ContainerPort' || items === 'ServicePort' ? { protocol: 'TCP' } : {};
  return { type: 'map', keys: type.slice('map:'.length).split(','), defaults };
}
