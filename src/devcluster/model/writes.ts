/**
 * Creates and updates objects, with the same steps in the same order as the API server: decoding, defaults, admission,
 * validation, field ownership, and finally the store. An update that changes nothing is not stored.
 */
import { apiVersionOf } from '../../api/api-version.ts';
import { assert } from '../../base/assert.ts';
import { rejectUnknown, decodeBuiltin } from './types/fields.ts';
import { ApiFailure, alreadyExists, badRequest, OBJECT_MODIFIED, conflict, fieldError, invalid, notFound } from './failure.ts';
import type { FieldError } from './failure.ts';
import { isJsonObject, listAt, objectAt, withoutUndefined, sameJson, stringAt, withField } from '../../base/json.ts';
import type { JsonObject } from '../../base/json.ts';
import { applyConfiguration, ignoredFields, managedAfterApply, managedAfterUpdate } from './apply/managed-fields.ts';
import type { Manager, WriteScope } from './apply/managed-fields.ts';
import type { AdmissionAttributes, AdmissionPlugin } from './admission/admission.ts';
import { metadataErrors, metadataUpdateErrors } from './metadata.ts';
import { isTerminating } from './objects.ts';
import type { ManagedFieldsEntry, ObjectKey, StoredObject } from './objects.ts';
import { collectionOf } from './resource-type.ts';
import type { ResourceType } from './resource-type.ts';
import type { User } from './request.ts';
import type { NewObject } from './store.ts';
import { shapeNamed } from './types/builtin.ts';
import { emptyObject } from './types/empty-objects.ts';
import type { World } from './world.ts';

/** A write and its author. */
export interface WriteCall {
  readonly type: ResourceType;
  readonly namespace: string | null;
  readonly subresource: 'status' | 'scale' | 'resize' | null;
  readonly user: User;
  readonly manager: string;
  readonly dryRun: boolean;
  /** How to handle unknown fields: `Strict` rejects them, `Warn` drops them with a warning, `Ignore` drops them. */
  readonly fieldValidation: string;
  /** In a PUT, the UID in the object is a precondition (409). In a patch, it is an immutable field (422). */
  readonly uidIsPrecondition: boolean;
  readonly warn: (warning: string) => void;
}

/**
 * Returns the next managed fields. It receives the object with its defaults, but before admission plugins and the kind's own
 * rules change it, because nobody owns those changes.
 */
type NextManaged = (complete: JsonObject) => readonly ManagedFieldsEntry[];

export class Writes {
  readonly #world: World;
  readonly #plugins: readonly AdmissionPlugin[];

  constructor(world: World, plugins: readonly AdmissionPlugin[]) {
    this.#world = world;
    this.#plugins = plugins;
  }

  /** Returns the object in the format of the kind, or null if it does not exist. */
  find(type: ResourceType, key: ObjectKey): StoredObject | null {
    const stored = this.#world.store.get(collectionOf(type), key);
    return stored === null ? null : asServed(type, stored);
  }

  /** @throws ApiFailure 404 */
  get(type: ResourceType, key: ObjectKey): StoredObject {
    const found = this.find(type, key);
    if (found === null) throw notFound(type, key.name);
    return found;
  }

  create(call: WriteCall, body: unknown): StoredObject {
    const incoming = this.#incoming(call, body);
    const manager: Manager = { manager: call.manager, operation: 'Update', apiVersion: apiVersionOf(call.type), subresource: '' };
    const scope = scopeOf(call);
    const empty = emptyObject(apiVersionOf(call.type), call.type.kind);
    return this.#store(call, incoming, (complete) =>
      managedAfterUpdate(empty, complete, [], manager, scope, this.#world.nowText),
    );
  }

  /** @param produce returns the new object, given the current one */
  update(call: WriteCall, key: ObjectKey, produce: (live: StoredObject) => JsonObject): StoredObject {
    const live = this.get(call.type, key);
    const next = this.#incoming(call, produce(live));
    const manager: Manager = {
      manager: call.manager,
      operation: 'Update',
      apiVersion: apiVersionOf(call.type),
      subresource: call.subresource ?? '',
    };
    const scope = scopeOf(call);
    const { managedFields = [] } = live.metadata;
    return this.#replace(call, live, next, (complete) =>
      managedAfterUpdate(live, complete, managedFields, manager, scope, this.#world.nowText),
    );
  }

  /** Implements server-side apply, which creates the object if it does not exist. */
  apply(
    call: WriteCall,
    key: ObjectKey,
    body: unknown,
    force: boolean,
  ): { readonly object: StoredObject; readonly created: boolean } {
    if (stringAt(body, 'apiVersion') === undefined && stringAt(body, 'kind') === undefined) {
      throw badRequest('invalid object type: /, Kind=');
    }
    const configuration = this.#incoming(call, body, true);
    if (listAt(configuration, 'metadata', 'managedFields').length > 0) throw badRequest('metadata.managedFields must be nil');
    const live = this.find(call.type, key);
    const manager: Manager = {
      manager: call.manager,
      operation: 'Apply',
      apiVersion: apiVersionOf(call.type),
      subresource: call.subresource ?? '',
    };
    const scope = scopeOf(call);
    const { object: merged, ownFields } = applyConfiguration(live, configuration, manager, scope, force);
    const object = { ...merged, metadata: withoutEmpty(objectAt(merged, 'metadata')) };
    const managed: NextManaged = (complete) => managedAfterApply(live, complete, ownFields, manager, scope, this.#world.nowText);
    if (live !== null) return { object: this.#replace(call, live, object, managed), created: false };
    if (call.subresource !== null) throw notFound(call.type, key.name);
    const uid = stringAt(configuration, 'metadata', 'uid');
    if (uid !== undefined) {
      const why = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
      throw conflict(call.type, key.name, why);
    }
    // Like the API server, create the object even if the apply specifies a version.
    const metadata = withField(objectAt(object, 'metadata'), 'resourceVersion', undefined);
    return { object: this.#store(call, { ...object, metadata }, managed), created: true };
  }

  /** Decodes the body as an object of the kind, and drops unknown fields. */
  #incoming(call: WriteCall, body: unknown, isApply = false): JsonObject {
    const plain = withoutUndefined(body);
    if (!isJsonObject(plain)) throw badRequest('the body of the request is not an object');
    const { type } = call;
    const [apiVersion, kind] = [stringAt(plain, 'apiVersion') ?? '', stringAt(plain, 'kind') ?? ''];
    const expected = apiVersionOf(type);
    if (apiVersion !== '' && apiVersion !== expected) {
      throw badRequest(`the API version in the data (${apiVersion}) does not match the expected API version (${expected})`);
    }
    if (kind !== '' && kind !== type.kind)
      throw badRequest(`the kind in the data (${kind}) does not match the expected kind (${type.kind})`);
    const { object, unknown } = type.rules.decode({ ...plain, apiVersion: expected, kind: type.kind });
    const metadata = decodeBuiltin(objectAt(object, 'metadata'), shapeNamed('ObjectMeta'), expected, type.kind);
    const all = [...unknown, ...metadata.unknown.map((path) => `metadata.${path}`)];
    if (isApply && all.length > 0) throw untyped(call, plain, all);
    rejectUnknown(all, expected, type.kind, call.fieldValidation);
    if (call.fieldValidation === 'Warn') for (const path of all) call.warn(`unknown field "${path}"`);
    const namespace = stringAt(metadata.object, 'namespace');
    if (namespace !== undefined && namespace !== (call.namespace ?? '')) {
      throw badRequest('the namespace of the provided object does not match the namespace sent on the request');
    }
    // An apply also owns the empty fields that it contains, so remove them only after the merge.
    return { ...object, metadata: isApply ? metadata.object : withoutEmpty(metadata.object) };
  }

  #store(call: WriteCall, incoming: JsonObject, managed: NextManaged): StoredObject {
    const { type, namespace } = call;
    if ((stringAt(incoming, 'metadata', 'resourceVersion') ?? '') !== '') {
      throw new ApiFailure(500, '', 'resourceVersion should not be set on objects to be created');
    }
    const complete = this.#complete(call, incoming);
    const { rules } = type;
    const prepared = rules.prepareCreate === undefined ? complete : rules.prepareCreate(complete, this.#world);
    const name = stringAt(prepared, 'metadata', 'name') ?? '';
    const object = this.#admitted(call, name, prepared, null);
    const errors = [...metadataErrors(object, type), ...type.rules.errors(object, null)];
    if (errors.length > 0) throw invalid(groupOfKind(type), type.kind, name, errors);
    this.#validate(this.#attributes(call, name, object, null), call);
    if (this.#world.store.get(collectionOf(type), { namespace, name }) !== null) throw alreadyExists(type, name);
    return this.#put(call, null, withManagedFields(object, managed(complete)));
  }

  /** Adds defaults and system metadata. */
  #complete(call: WriteCall, incoming: JsonObject): JsonObject {
    const { type, namespace } = call;
    const { rules } = type;
    const given = objectAt(incoming, 'metadata');
    const generateName = stringAt(given, 'generateName') ?? '';
    const name = stringAt(given, 'name') ?? (generateName === '' ? undefined : `${generateName}${this.#world.suffix()}`);
    const metadata = {
      ...given,
      name,
      namespace: namespace ?? undefined,
      uid: this.#world.uid(),
      creationTimestamp: this.#world.nowText,
      generation: type.generation === null ? undefined : 1,
      deletionTimestamp: undefined,
      deletionGracePeriodSeconds: undefined,
      managedFields: undefined,
      resourceVersion: undefined,
    };
    const bare: JsonObject = {
      ...(type.hasStatus ? withField(incoming, 'status', undefined) : incoming),
      metadata: definedFields(metadata),
    };
    return rules.withDefaults(bare);
  }

  #replace(call: WriteCall, live: StoredObject, next: JsonObject, managed: NextManaged): StoredObject {
    const { type, subresource } = call;
    const { name } = live.metadata;
    checkIdentity(call, live, next);
    const { rules } = type;
    const complete = rules.withDefaults(withSystemMetadata(scopedTo(type, subresource, next, live), live));
    const prepared =
      subresource === null && rules.prepareUpdate !== undefined ? rules.prepareUpdate(complete, live, this.#world) : complete;
    const object = withGeneration(type, this.#admitted(call, name, prepared, live), live);
    const errors: readonly FieldError[] = [
      ...metadataErrors(object, type),
      // The API server runs these checks twice, once for every kind and once for this kind, and reports both errors.
      ...metadataUpdateErrors(object, live),
      ...(type.kind === 'PersistentVolume' ? [] : metadataUpdateErrors(object, live)),
      ...rules.errors(object, live),
      ...(subresource === 'status' ? [] : (rules.updateErrors?.(object, live, subresource) ?? [])),
    ];
    if (errors.length > 0) throw invalid(groupOfKind(type), type.kind, name, errors);
    this.#validate(this.#attributes(call, name, object, live), call);
    const entries = managed(complete);
    if (isUnchanged(object, live) && sameManagedFields(entries, live.metadata.managedFields ?? [])) return live;
    return this.#put(call, live, withManagedFields(object, entries));
  }

  #attributes(call: WriteCall, name: string, object: JsonObject, before: StoredObject | null): AdmissionAttributes {
    const { type, namespace, subresource, user, dryRun } = call;
    return { operation: before === null ? 'CREATE' : 'UPDATE', type, namespace, name, subresource, object, before, user, dryRun };
  }

  #admitted(call: WriteCall, name: string, object: JsonObject, before: StoredObject | null): JsonObject {
    const { store, nowMs } = this.#world;
    const world = { store, nowMs, warn: call.warn, suffix: () => this.#world.suffix() };
    return this.#plugins.reduce((changed, plugin) => {
      return plugin.mutate?.(this.#attributes(call, name, changed, before), changed, world) ?? changed;
    }, object);
  }

  /** @throws ApiFailure if a plugin rejects the request */
  #validate(attributes: AdmissionAttributes, call: Pick<WriteCall, 'warn'>): void {
    const { store, nowMs } = this.#world;
    const world = { store, nowMs, warn: call.warn, suffix: () => this.#world.suffix() };
    for (const plugin of this.#plugins) plugin.validate?.(attributes, world);
  }

  admitDeletion(attributes: AdmissionAttributes, warn: (warning: string) => void): void {
    assert(
      attributes.operation === 'DELETE' || attributes.operation === 'CONNECT',
      'only deletions and connections are validated separately',
    );
    this.#validate(attributes, { warn });
  }

  /** Stores the object. If the object was deleted and has lost its last finalizer, removes it instead. */
  #put(call: WriteCall, live: StoredObject | null, object: JsonObject): StoredObject {
    const { type, dryRun } = call;
    const plain = newObject(type, object);
    if (dryRun) return asServed(type, dryRunResult(plain, live));
    const stored = this.#world.store.put(collectionOf(type), plain);
    if (live !== null && isTerminating(stored) && isFree(stored)) {
      return asServed(
        type,
        this.#world.store.remove(collectionOf(type), { namespace: call.namespace, name: stored.metadata.name }),
      );
    }
    return asServed(type, stored);
  }
}

/** Events are served in two groups, but their validation errors always contain the core group. */
function groupOfKind({ group, view }: ResourceType): string {
  return view === null ? group : '';
}

/** A dry run stores nothing, so the result has the version of the current object, or none if the object is new. */
function dryRunResult(object: NewObject, live: StoredObject | null): StoredObject {
  const version = live === null ? {} : { resourceVersion: live.metadata.resourceVersion };
  return { ...object, metadata: { ...object.metadata, ...version } } as StoredObject;
}

export function asServed(type: ResourceType, stored: StoredObject): StoredObject {
  if (type.view !== null) return type.view.fromStored(stored) as StoredObject;
  return stored.apiVersion === apiVersionOf(type) ? stored : { ...stored, apiVersion: apiVersionOf(type) };
}

export function newObject(type: ResourceType, object: JsonObject): NewObject {
  const stored = withoutUndefined(type.view === null ? object : type.view.toStored(object));
  return stored as NewObject;
}

/**
 * Returns whether a deleted object can be removed now. It must have no finalizer and no grace period and, if it is a namespace,
 * no finalizer in its spec.
 */
export function isFree(object: StoredObject): boolean {
  const { finalizers = [], deletionGracePeriodSeconds = 0 } = object.metadata;
  const inSpec = object.kind === 'Namespace' ? listAt(object, 'spec', 'finalizers') : [];
  return finalizers.length === 0 && inSpec.length === 0 && deletionGracePeriodSeconds === 0;
}

function definedFields(object: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined));
}

/** Drops empty fields, such as labels, annotations, owners and finalizers. */
function withoutEmpty(metadata: JsonObject): JsonObject {
  const isEmpty = (value: unknown): boolean =>
    Array.isArray(value) ? value.length === 0 : isJsonObject(value) && Object.keys(value).length === 0;
  return Object.fromEntries(Object.entries(metadata).filter(([, value]) => !isEmpty(value)));
}

function withManagedFields(object: JsonObject, managedFields: readonly ManagedFieldsEntry[]): JsonObject {
  return managedFields.length === 0 ? object : withMetadata(object, { managedFields });
}

function withMetadata(object: JsonObject, fields: JsonObject): JsonObject {
  return { ...object, metadata: { ...objectAt(object, 'metadata'), ...fields } };
}

/** A write to the status cannot own the spec, and any other write cannot own the status. */
function scopeOf({ type, subresource }: WriteCall): WriteScope {
  if (subresource === 'status') {
    const others = ['spec', ...(type.custom ? ['metadata'] : [])];
    return { shape: type.shape, ignored: ignoredFields(others) };
  }
  return { shape: type.shape, ignored: ignoredFields(type.hasStatus ? ['status'] : []) };
}

/** @throws ApiFailure 409 if the write specifies another version of the object or, in a PUT, another UID */
function checkIdentity({ type, uidIsPrecondition }: WriteCall, live: StoredObject, next: JsonObject): void {
  const { name, uid, resourceVersion } = live.metadata;
  const given = objectAt(next, 'metadata');
  const givenName = stringAt(given, 'name') ?? name;
  if (givenName !== name) {
    throw badRequest(`the name of the object (${givenName}) does not match the name on the URL (${name})`);
  }
  const givenUid = stringAt(given, 'uid') ?? uid;
  if (uidIsPrecondition && givenUid !== uid) {
    const place = [type.custom ? `${type.group}/${type.plural}` : type.plural, live.metadata.namespace ?? [], name]
      .flat()
      .join('/');
    const why = `Precondition failed: UID in precondition: ${givenUid}, UID in object meta: ${uid}`;
    const key = `Key: /registry/${place}, ResourceVersion: 0`;
    throw conflict(type, name, `StorageError: invalid object, Code: 4, ${key}, AdditionalErrorMsg: ${why}`);
  }
  const version = stringAt(given, 'resourceVersion') ?? '';
  if (version !== '' && version !== resourceVersion) throw conflict(type, name, OBJECT_MODIFIED);
}

/** A PUT of a custom object must contain the version that it replaces. */
export function requireVersion(type: ResourceType, object: unknown): void {
  if (!type.custom || (stringAt(object, 'metadata', 'resourceVersion') ?? '') !== '') return;
  const error = fieldError('FieldValueInvalid', 'metadata.resourceVersion', 'must be specified for an update', 0);
  // In this error, the API server uses the name of the resource instead of the kind.
  throw invalid(type.group, type.plural, stringAt(object, 'metadata', 'name') ?? '', [error]);
}

function scopedTo(type: ResourceType, subresource: WriteCall['subresource'], next: JsonObject, live: StoredObject): JsonObject {
  if (subresource === 'status') {
    const metadata = type.custom ? live.metadata : objectAt(next, 'metadata');
    return withField({ ...live, metadata }, 'status', next['status']);
  }
  return type.hasStatus ? withField(next, 'status', live['status']) : next;
}

const systemMetadata = [
  'name',
  'namespace',
  'uid',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
] as const;

/** Restores system fields that the client omitted, and overrides fields that only the API may set. */
function withSystemMetadata(object: JsonObject, live: StoredObject): JsonObject {
  const metadata: Record<string, unknown> = { ...objectAt(object, 'metadata') };
  for (const name of systemMetadata) metadata[name] ??= live.metadata[name];
  metadata['creationTimestamp'] = live.metadata.creationTimestamp;
  metadata['generation'] = live.metadata.generation;
  metadata['resourceVersion'] = undefined;
  metadata['managedFields'] = undefined;
  return { ...object, metadata: definedFields(metadata) };
}

function withGeneration(type: ResourceType, object: JsonObject, live: StoredObject): JsonObject {
  if (type.generation === null) return object;
  const relevant = (whole: JsonObject): unknown => {
    if (type.generation === 'spec') return whole['spec'];
    return withField(withField(whole, 'metadata', undefined), 'status', undefined);
  };
  const generation = (live.metadata.generation ?? 0) + (sameJson(relevant(object), relevant(live)) ? 0 : 1);
  return withMetadata(object, { generation });
}

function isUnchanged(object: JsonObject, live: StoredObject): boolean {
  const rest = (whole: JsonObject): JsonObject => {
    const metadata = withField(withField(objectAt(whole, 'metadata'), 'managedFields', undefined), 'resourceVersion', undefined);
    return { ...whole, metadata };
  };
  return sameJson(rest(object), rest(live));
}

function sameManagedFields(left: readonly ManagedFieldsEntry[], right: readonly ManagedFieldsEntry[]): boolean {
  const timeless = (entries: readonly ManagedFieldsEntry[]): unknown => entries.map((entry) => ({ ...entry, time: '' }));
  return left.length === right.length && sameJson(timeless(left), timeless(right));
}

/** Returns the error for an apply that contains unknown fields. */
function untyped({ type }: WriteCall, object: JsonObject, unknown: readonly string[]): ApiFailure {
  const name = stringAt(object, 'metadata', 'name') ?? '';
  const what = `${stringAt(object, 'metadata', 'namespace') ?? ''}/${name}; ${type.group}/${type.version}, Kind=${type.kind}`;
  const text = unknown.map((path) => `.${path}: field not declared in schema`).join('\n');
  return new ApiFailure(500, '', `failed to create typed patch object (${what}): ${text}`);
}
