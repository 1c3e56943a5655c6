/**
 * Implements sets of fields in the format of `metadata.managedFields[].fieldsV1`. A set is a tree of path elements: `f:name` is
 * a field, `k:{…}` a list item identified by its keys, and `v:…` an item of a set. A node without children is a member of the
 * set. A node with children is a member only if it contains `.` (sigs.k8s.io/structured-merge-diff, fieldpath).
 */
import { canonicalJson, isJsonObject } from '../../../base/json.ts';
import type { JsonObject } from '../../../base/json.ts';
import { resolveShape } from '../types/shape.ts';
import type { ListType, ResolvedShape, Shape } from '../types/shape.ts';

export type FieldSet = JsonObject;

const SELF = '.';
export const NO_FIELDS: FieldSet = {};
const MEMBER: FieldSet = {};

export function isEmptySet(set: FieldSet): boolean {
  return Object.keys(set).length === 0;
}

function isMember(node: FieldSet): boolean {
  return isEmptySet(node) || Object.hasOwn(node, SELF);
}

function childrenOf(node: FieldSet): readonly [string, FieldSet][] {
  return Object.entries(node).filter((entry): entry is [string, FieldSet] => entry[0] !== SELF && isJsonObject(entry[1]));
}

/** Creates a node, or returns null if it would be empty. */
function nodeOf(member: boolean, children: readonly (readonly [string, FieldSet | null])[]): FieldSet | null {
  const kept = children.filter((entry): entry is [string, FieldSet] => entry[1] !== null);
  if (kept.length === 0) return member ? MEMBER : null;
  kept.sort(([left], [right]) => (left < right ? -1 : 1));
  return Object.fromEntries(member ? [[SELF, MEMBER], ...kept] : kept);
}

/** Creates the root of a set, which is not itself a member. */
function setOf(children: readonly (readonly [string, FieldSet | null])[]): FieldSet {
  return nodeOf(false, children) ?? NO_FIELDS;
}

export function union(left: FieldSet, right: FieldSet): FieldSet {
  return setOf(combineChildren(left, right, unionOfNodes));
}

function unionOfNodes(left: FieldSet | null, right: FieldSet | null): FieldSet | null {
  if (left === null || right === null) return left ?? right;
  return nodeOf(isMember(left) || isMember(right), combineChildren(left, right, unionOfNodes));
}

/** Returns the members of `left` that are not members of `right`. */
export function difference(left: FieldSet, right: FieldSet): FieldSet {
  return setOf(combineChildren(left, right, differenceOfNodes));
}

function differenceOfNodes(left: FieldSet | null, right: FieldSet | null): FieldSet | null {
  if (left === null || right === null) return left;
  return nodeOf(isMember(left) && !isMember(right), combineChildren(left, right, differenceOfNodes));
}

/** Returns the members of `left` that are neither members of `right` nor below a member of `right`. */
export function recursiveDifference(left: FieldSet, right: FieldSet): FieldSet {
  return setOf(combineChildren(left, right, recursiveDifferenceOfNodes));
}

function recursiveDifferenceOfNodes(left: FieldSet | null, right: FieldSet | null): FieldSet | null {
  if (left === null || right === null) return left;
  if (isMember(right)) return null;
  return nodeOf(isMember(left), combineChildren(left, right, recursiveDifferenceOfNodes));
}

export function intersection(left: FieldSet, right: FieldSet): FieldSet {
  return setOf(combineChildren(left, right, intersectionOfNodes));
}

function intersectionOfNodes(left: FieldSet | null, right: FieldSet | null): FieldSet | null {
  if (left === null || right === null) return null;
  return nodeOf(isMember(left) && isMember(right), combineChildren(left, right, intersectionOfNodes));
}

function combineChildren(
  left: FieldSet,
  right: FieldSet,
  combine: (left: FieldSet | null, right: FieldSet | null) => FieldSet | null,
): readonly (readonly [string, FieldSet | null])[] {
  const lefts = new Map(childrenOf(left));
  const rights = new Map(childrenOf(right));
  const elements = new Set([...lefts.keys(), ...rights.keys()]);
  return [...elements].map((element) => [element, combine(lefts.get(element) ?? null, rights.get(element) ?? null)] as const);
}

/** Returns whether the set contains the path or anything below it. */
export function reaches(set: FieldSet, path: readonly string[]): boolean {
  let node = set;
  for (const element of path) {
    const next = Object.hasOwn(node, element) ? node[element] : undefined;
    if (!isJsonObject(next)) return false;
    node = next;
  }
  return true;
}

/** Returns the paths of all members. */
export function membersOf(set: FieldSet, path: readonly string[] = []): readonly (readonly string[])[] {
  const below = childrenOf(set).flatMap(([element, node]) => [
    ...(isMember(node) ? [[...path, element]] : []),
    ...membersOf(node, [...path, element]),
  ]);
  return below;
}

/** Formats a path as in conflict messages, such as `.spec.template.spec.containers[name="node"].image`. */
export function pathText(path: readonly string[]): string {
  return path
    .map((element) => {
      if (element.startsWith('f:')) return `.${element.slice(2)}`;
      if (!element.startsWith('k:')) return `[=${element.slice(2)}]`;
      const keys = JSON.parse(element.slice(2)) as JsonObject;
      const text = Object.entries(keys).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
      return `[${text.join(',')}]`;
    })
    .join('');
}

export function fieldElement(name: string): string {
  return `f:${name}`;
}

/** Returns the path element of a list item, or null if the list is atomic or the item lacks its keys. */
export function itemElement(item: unknown, list: ListType): string | null {
  if (list.type === 'set') return `v:${canonicalJson(item)}`;
  if (list.type === 'atomic' || !isJsonObject(item)) return null;
  const keys: Record<string, unknown> = {};
  for (const key of list.keys) {
    const value = item[key] ?? list.defaults[key];
    if (value !== undefined) keys[key] = value;
  }
  return Object.keys(keys).length === 0 ? null : `k:${canonicalJson(keys)}`;
}

/**
 * Returns whether a value is owned as a whole. An object of unknown shape is owned field by field, but a list of unknown shape
 * is a leaf.
 */
export function isLeaf(value: unknown, shape: ResolvedShape): boolean {
  if (Array.isArray(value)) return shape.kind !== 'list' || shape.list.type === 'atomic';
  if (!isJsonObject(value)) return true;
  return (shape.kind === 'struct' || shape.kind === 'map') && shape.atomic;
}

/** Returns the children of a value that is not a leaf, together with their path elements. */
export function elementsOf(
  value: unknown,
  shape: ResolvedShape,
): readonly { readonly element: string; readonly value: unknown; readonly shape: Shape }[] {
  if (Array.isArray(value)) {
    if (shape.kind !== 'list') return [];
    return value.flatMap((item: unknown) => {
      const element = itemElement(item, shape.list);
      return element === null ? [] : [{ element, value: item, shape: shape.items }];
    });
  }
  if (!isJsonObject(value)) return [];
  return Object.entries(value).flatMap(([name, field]) => {
    if (field === undefined) return [];
    const fieldShape: Shape =
      shape.kind === 'struct'
        ? (shape.fields.get(name) ?? { kind: 'any' })
        : shape.kind === 'map'
          ? shape.values
          : { kind: 'any' };
    return [{ element: fieldElement(name), value: field, shape: fieldShape }];
  });
}

/** Returns all fields that a value contains, according to the rules of server-side apply. */
export function fieldsOf(value: unknown, shape: Shape): FieldSet {
  return setOf(
    elementsOf(value, resolveShape(shape)).map((child) => [child.element, nodeOfValue(child.value, child.shape, child.element)]),
  );
}

function nodeOfValue(value: unknown, shape: Shape, element: string): FieldSet | null {
  const known = resolveShape(shape);
  if (isLeaf(value, known)) return MEMBER;
  const children = elementsOf(value, known);
  // List items are always members. A field that is not a leaf is a member only if it contains an empty object.
  const member = !element.startsWith('f:') || (children.length === 0 && !Array.isArray(value));
  return nodeOf(
    member,
    children.map((child) => [child.element, nodeOfValue(child.value, child.shape, child.element)]),
  );
}

export interface Comparison {
  readonly added: FieldSet;
  readonly modified: FieldSet;
  readonly removed: FieldSet;
}

/** Returns the fields that differ between two versions of an object. */
export function compareFields(before: unknown, after: unknown, shape: Shape): Comparison {
  const comparer = new Comparer();
  const known = resolveShape(shape);
  const nodes = comparer.children(before, after, known);
  return {
    added: setOf(nodes.map(({ element, added }) => [element, added])),
    modified: setOf(nodes.map(({ element, modified }) => [element, modified])),
    removed: setOf(nodes.map(({ element, removed }) => [element, removed])),
  };
}

interface ComparedNode {
  readonly element: string;
  readonly added: FieldSet | null;
  readonly modified: FieldSet | null;
  readonly removed: FieldSet | null;
}

class Comparer {
  children(before: unknown, after: unknown, shape: ResolvedShape): readonly ComparedNode[] {
    const befores = new Map(elementsOf(before, shape).map((child) => [child.element, child]));
    const afters = new Map(elementsOf(after, shape).map((child) => [child.element, child]));
    return [...new Set([...befores.keys(), ...afters.keys()])].flatMap((element) => {
      const [left, right] = [befores.get(element), afters.get(element)];
      if (left === undefined)
        return right === undefined
          ? []
          : [{ element, added: allFieldsOf(right.value, right.shape), modified: null, removed: null }];
      if (right === undefined) return [{ element, added: null, modified: null, removed: allFieldsOf(left.value, left.shape) }];
      if (left.value === right.value) return [];
      return [this.#node(element, left.value, right.value, left.shape)];
    });
  }

  #node(element: string, before: unknown, after: unknown, shape: Shape): ComparedNode {
    const known = resolveShape(shape);
    // A change between null and a list or an object is recorded item by item.
    const isOwned = (value: unknown, other: unknown): boolean => isLeaf(value, known) && (value !== null || isLeaf(other, known));
    if (isOwned(before, after) || isOwned(after, before)) {
      const same = canonicalJson(before) === canonicalJson(after);
      return { element, added: null, modified: same ? null : MEMBER, removed: null };
    }
    const nodes = this.children(before, after, known);
    const pick = (which: 'added' | 'modified' | 'removed'): FieldSet | null =>
      nodeOf(
        false,
        nodes.map((node) => [node.element, node[which]]),
      );
    return { element, added: pick('added'), modified: pick('modified'), removed: pick('removed') };
  }
}

/** Returns all fields of an added or removed value, including the value itself. */
function allFieldsOf(value: unknown, shape: Shape): FieldSet | null {
  const known = resolveShape(shape);
  if (isLeaf(value, known)) return MEMBER;
  return nodeOf(
    true,
    elementsOf(value, known).map((child) => [child.element, allFieldsOf(child.value, child.shape)]),
  );
}
