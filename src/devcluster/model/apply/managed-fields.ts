/**
 * Tracks who owns which fields in `metadata.managedFields`, and implements server-side apply, which depends on it. An apply
 * takes ownership of the fields that it contains. It removes fields that the previous apply contained, unless another manager
 * owns them. It fails with a conflict if another manager has set a different value (sigs.k8s.io/structured-merge-diff, merge).
 */
import { ApiFailure } from '../failure.ts';
import type { StatusCause } from '../failure.ts';
import { isJsonObject, withField } from '../../../base/json.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { ManagedFieldsEntry, StoredObject } from '../objects.ts';
import type { Shape } from '../types/shape.ts';
import {
  compareFields,
  difference,
  fieldsOf,
  intersection,
  isEmptySet,
  membersOf,
  NO_FIELDS,
  pathText,
  reaches,
  recursiveDifference,
  union,
} from './field-set.ts';
import type { FieldSet } from './field-set.ts';
import { mergeApplied, withoutFields } from './merge.ts';

export interface Manager {
  readonly manager: string;
  readonly operation: 'Apply' | 'Update';
  readonly apiVersion: string;
  /** Empty for writes to the object itself. */
  readonly subresource: string;
}

/** The schema of the object, and the fields that a write cannot own: system fields, and fields of other subresources. */
export interface WriteScope {
  readonly shape: Shape;
  readonly ignored: FieldSet;
}

const systemFields: FieldSet = {
  'f:apiVersion': {},
  'f:kind': {},
  'f:metadata': {
    'f:name': {},
    'f:namespace': {},
    'f:creationTimestamp': {},
    'f:selfLink': {},
    'f:uid': {},
    'f:clusterName': {},
    'f:generation': {},
    'f:managedFields': {},
    'f:resourceVersion': {},
    'f:deletionTimestamp': {},
    'f:deletionGracePeriodSeconds': {},
  },
};

/** Nobody can own `metadata` itself, but the fields in it can be owned. */
const metadataItself: FieldSet = { 'f:metadata': {} };

/** @param fields top-level fields that the write cannot change, such as `status` */
export function ignoredFields(fields: readonly string[]): FieldSet {
  return fields.reduce<FieldSet>((set, name) => union(set, { [`f:${name}`]: {} }), systemFields);
}

function sameManager(entry: ManagedFieldsEntry, manager: Manager): boolean {
  return (
    entry.manager === manager.manager &&
    entry.operation === manager.operation &&
    (entry.subresource ?? '') === manager.subresource &&
    entry.apiVersion === manager.apiVersion
  );
}

/**
 * Returns the entries after any write except an apply. The writer owns the fields that it changed. Removed fields have no
 * owner.
 */
export function managedAfterUpdate(
  before: JsonObject,
  after: JsonObject,
  entries: readonly ManagedFieldsEntry[],
  manager: Manager,
  scope: WriteScope,
  time: string,
): readonly ManagedFieldsEntry[] {
  const { added, modified, removed } = compareFields(bare(before), bare(after), scope.shape);
  const touched = difference(recursiveDifference(union(added, modified), scope.ignored), metadataItself);
  const gone = recursiveDifference(removed, scope.ignored);
  if (isEmptySet(touched) && isEmptySet(gone)) return entries;
  const others = entries.map((entry) => {
    if (sameManager(entry, manager)) return entry;
    return withFields(entry, difference(difference(entry.fieldsV1, intersection(entry.fieldsV1, touched)), gone));
  });
  const own = entries.find((entry) => sameManager(entry, manager));
  const fields = union(difference(own?.fieldsV1 ?? NO_FIELDS, gone), touched);
  return withEntry(others, own, manager, fields, time);
}

function bare(object: JsonObject): JsonObject {
  return isJsonObject(object['metadata'])
    ? { ...object, metadata: withField(object['metadata'], 'managedFields', undefined) }
    : object;
}

function withFields(entry: ManagedFieldsEntry, fieldsV1: FieldSet): ManagedFieldsEntry {
  return { ...entry, fieldsV1 };
}

function withEntry(
  entries: readonly ManagedFieldsEntry[],
  own: ManagedFieldsEntry | undefined,
  manager: Manager,
  fields: FieldSet,
  time: string,
): readonly ManagedFieldsEntry[] {
  const kept = entries.filter((entry) => !sameManager(entry, manager) && !isEmptySet(entry.fieldsV1));
  if (isEmptySet(fields)) return kept;
  const isSame =
    own !== undefined && isEmptySet(difference(own.fieldsV1, fields)) && isEmptySet(difference(fields, own.fieldsV1));
  const fresh: ManagedFieldsEntry = {
    manager: manager.manager,
    operation: manager.operation,
    apiVersion: manager.apiVersion,
    time: isSame ? own.time : time,
    fieldsType: 'FieldsV1',
    fieldsV1: fields,
    ...(manager.subresource === '' ? {} : { subresource: manager.subresource }),
  };
  const result = [...kept, fresh];
  return result.sort(inOrder);
}

/** Sorts applies before updates, and then by time and name. */
function inOrder(left: ManagedFieldsEntry, right: ManagedFieldsEntry): number {
  if (left.operation !== right.operation) return left.operation < right.operation ? -1 : 1;
  if (left.time !== right.time) return left.time < right.time ? -1 : 1;
  if (left.manager !== right.manager) return left.manager < right.manager ? -1 : 1;
  return (left.subresource ?? '') < (right.subresource ?? '') ? -1 : 1;
}

export interface Application {
  readonly object: JsonObject;
  readonly ownFields: FieldSet;
}

/**
 * Applies the configuration to the live object, but does not update its managed fields.
 * @throws ApiFailure 409 that lists the fields that another manager has set to a different value, unless `force` is set
 */
export function applyConfiguration(
  live: StoredObject | null,
  configuration: JsonObject,
  manager: Manager,
  scope: WriteScope,
  force: boolean,
): Application {
  const entries = live?.metadata.managedFields ?? [];
  const ownFields = difference(recursiveDifference(fieldsOf(bare(configuration), scope.shape), scope.ignored), metadataItself);
  const last = entries.find((entry) => sameManager(entry, manager))?.fieldsV1 ?? NO_FIELDS;
  const others = entries.filter((entry) => !sameManager(entry, manager));
  const merged = mergeApplied(live ?? {}, configuration, scope.shape);
  const isKept = (path: readonly string[]): boolean =>
    // Every object has `metadata`, even if nobody owns a field in it.
    (path.length === 1 && path[0] === 'f:metadata') ||
    reaches(ownFields, path) ||
    others.some(({ fieldsV1 }) => reaches(fieldsV1, path));
  const pruned = withoutFields(merged, last, scope.shape, isKept);
  const object = isJsonObject(pruned) ? pruned : {};
  if (live !== null && !force) rejectConflicts(live, object, others, scope);
  return { object, ownFields };
}

/**
 * Returns the entries after an apply. The manager owns exactly the fields that it applied. Other managers lose the fields whose
 * value the apply changed.
 */
export function managedAfterApply(
  live: StoredObject | null,
  after: JsonObject,
  ownFields: FieldSet,
  manager: Manager,
  scope: WriteScope,
  time: string,
): readonly ManagedFieldsEntry[] {
  const entries = live?.metadata.managedFields ?? [];
  const { added, modified, removed } = compareFields(bare(live ?? {}), bare(after), scope.shape);
  const touched = intersection(union(added, modified), ownFields);
  const others = entries.map((entry) => {
    if (sameManager(entry, manager)) return entry;
    return withFields(entry, difference(difference(entry.fieldsV1, touched), removed));
  });
  return withEntry(
    others,
    entries.find((entry) => sameManager(entry, manager)),
    manager,
    ownFields,
    time,
  );
}

function rejectConflicts(live: StoredObject, after: JsonObject, others: readonly ManagedFieldsEntry[], scope: WriteScope): void {
  const { added, modified } = compareFields(bare(live), bare(after), scope.shape);
  const touched = union(added, modified);
  const found = others.flatMap((entry) => {
    const paths = membersOf(intersection(entry.fieldsV1, touched)).map(pathText);
    return paths.length === 0 ? [] : [{ entry, paths }];
  });
  if (found.length === 0) return;
  const causes: StatusCause[] = found.flatMap(({ entry, paths }) =>
    paths.map((field) => ({ reason: 'FieldManagerConflict', message: `conflict with ${nameOf(entry)}`, field })),
  );
  throw new ApiFailure(409, 'Conflict', conflictText(found, causes.length), { causes });
}

function nameOf(entry: ManagedFieldsEntry): string {
  const subresource = entry.subresource === undefined ? '' : ` with subresource "${entry.subresource}"`;
  const using = entry.operation === 'Update' ? ` using ${entry.apiVersion}` : '';
  return `"${entry.manager}"${subresource}${using}`;
}

function conflictText(
  found: readonly { readonly entry: ManagedFieldsEntry; readonly paths: readonly string[] }[],
  count: number,
): string {
  if (count === 1) {
    const text = found.map(({ entry, paths }) => `conflict with ${nameOf(entry)}: ${paths.join('')}`);
    return `Apply failed with 1 conflict: ${text.join('')}`;
  }
  const text = found.map(
    ({ entry, paths }) => `conflicts with ${nameOf(entry)}:\n${paths.map((path) => `- ${path}`).join('\n')}`,
  );
  return `Apply failed with ${count} conflicts: ${text.join('\n')}`;
}
