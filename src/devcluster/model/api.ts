/**
 * The model's API: synchronous calls and watches. It is used by the operator's transport, the HTTP server and the controllers
 * in `controllers/`.
 */
import { assertNever } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { BUILTIN_PLUGINS } from './admission/builtin-plugins.ts';
import { admissionPolicies } from './admission/policies.ts';
import { Deletion, deleteOptionsOf } from './deletion.ts';
import { bindPod, evict } from './eviction.ts';
import { ApiFailure, badRequest, fieldError, invalid, methodNotSupported, noSuchPath, unsupportedMediaType } from './failure.ts';
import { isJsonObject, objectAt, stringAt, withField, setField } from '../../base/json.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ObjectKey, StoredObject } from './objects.ts';
import { applyJsonPatch } from './patch/json-patch.ts';
import { applyStrategicMergePatch } from './patch/strategic-merge.ts';
import { listPage } from './reads.ts';
import { Registry } from './registry.ts';
import { fieldManagerOf, PATCH_TYPES } from './request.ts';
import type { ApiResponse, ApiRequest, ResourcePath } from './request.ts';
import type { ResourceType } from './resource-type.ts';
import { applyScale, scaleOf } from './scale.ts';
import { Store } from './store.ts';
import { builtinShape } from './types/builtin.ts';
import { ANY } from './types/shape.ts';
import { Watches } from './watches.ts';
import type { WatchSink } from './watches.ts';
import { World } from './world.ts';
import { requireVersion, Writes } from './writes.ts';
import type { WriteCall } from './writes.ts';

export interface ModelApiOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly store?: Store | undefined;

  readonly serviceAddress?: ((index: number) => string) | undefined;
  /** Returns the node port to allocate at `index`, which starts at 0. */
  readonly nodePort?: ((index: number) => number) | undefined;
}

interface Call {
  readonly request: ApiRequest;
  readonly type: ResourceType;
  readonly warnings: string[];
}

type Answer = Omit<ApiResponse, 'warnings'>;

export class ModelApi {
  readonly store: Store;
  readonly registry: Registry;
  readonly watches: Watches;
  readonly #world: World;
  readonly #writes: Writes;
  readonly #deletion: Deletion;

  constructor({ clock, random, store = new Store(), serviceAddress, nodePort }: ModelApiOptions) {
    this.store = store;
    this.registry = new Registry(store);
    this.watches = new Watches(store, clock);
    this.#world = new World(store, clock, random, serviceAddress, nodePort);
    this.#writes = new Writes(this.#world, [...BUILTIN_PLUGINS, admissionPolicies]);
    this.#deletion = new Deletion(this.#world, this.#writes);
  }

  /** Never throws for an invalid request, but returns an error response. */
  handle(request: ApiRequest): ApiResponse {
    const warnings: string[] = [];
    // For an unknown API group, the API server responds with plain text instead of a Status.
    if (!this.registry.serves(request.group, request.version)) return { code: 404, body: '404 page not found\n', warnings };
    try {
      return { ...this.#answer({ request, type: this.typeAt(request), warnings }), warnings };
    } catch (error) {
      if (error instanceof ApiFailure) return { code: error.code, body: error.status, warnings };
      throw error;
    }
  }

  /** The returned function stops the watch. @throws ApiFailure if the resource or a selector is invalid */
  watch(place: ResourcePath, query: Readonly<Record<string, string>>, sink: WatchSink): () => void {
    return this.watches.watch(this.typeAt(place), place.namespace, place.name, query, sink);
  }

  /** @throws ApiFailure 404 if there is no such resource */
  typeAt({ group, version, plural }: ResourcePath): ResourceType {
    const type = this.registry.at(group, version, plural);
    if (type === null) throw noSuchPath();
    return type;
  }

  #answer(call: Call): Answer {
    const { request, type } = call;
    if (request.namespace !== null && !type.namespaced && type.plural !== 'namespaces') throw noSuchPath();
    if (request.subresource !== null) return this.#answerOfSubresource(call, request.subresource);
    switch (request.verb) {
      case 'get':
        return { code: 200, body: this.#writes.get(type, keyIn(request)) };
      case 'list':
        return { code: 200, body: listPage(this.store, type, request.namespace, request.query) };
      case 'create':
        return { code: 201, body: this.#writes.create(this.#writeCall(call, null), request.body) };
      case 'update':
        requireVersion(type, request.body);
        return { code: 200, body: this.#update(call, null, () => objectOf(request.body)) };
      case 'patch':
        return this.#patch(call, null);
      case 'delete':
        return this.#delete(call, keyIn(request));
      case 'deletecollection':
        return this.#deleteCollection(call);
      default:
        return assertNever(request.verb);
    }
  }

  #answerOfSubresource(call: Call, subresource: string): Answer {
    const { type } = call;
    if (subresource === 'status' && type.hasStatus) return this.#status(call);
    if (subresource === 'scale' && type.scale !== null) return this.#scale(call);
    if (!type.subresources.includes(subresource)) throw noSuchPath();
    switch (subresource) {
      case 'eviction':
        return this.#evict(call);
      case 'resize':
        if (call.request.verb === 'get') return { code: 200, body: this.#writes.get(type, keyIn(call.request)) };
        if (call.request.verb !== 'patch') throw methodNotSupported(type, call.request.verb);
        return this.#patch(call, 'resize');
      case 'binding':
        return this.#bind(call);
      case 'finalize':
        return { code: 200, body: this.#finalize(call) };
      case 'log':
      case 'proxy':
        return this.#connect(call, subresource);
      case 'exec':
      case 'portforward':
        throw badRequest('Upgrade request required');
      default:
        throw noSuchPath();
    }
  }

  #writeCall({ request, type, warnings }: Call, subresource: WriteCall['subresource']): WriteCall {
    const { query, namespace, user } = request;
    return {
      type,
      namespace,
      subresource,
      user,
      manager: fieldManagerOf(request),
      dryRun: dryRunOf(query),
      fieldValidation: query['fieldValidation'] ?? 'Warn',
      uidIsPrecondition: request.verb === 'update',
      warn: (warning) => warnings.push(warning),
    };
  }

  #update(call: Call, subresource: WriteCall['subresource'], produce: (live: StoredObject) => JsonObject): StoredObject {
    return this.#writes.update(this.#writeCall(call, subresource), keyIn(call.request), produce);
  }

  #patch(call: Call, subresource: 'status' | 'resize' | null): Answer {
    const { request, type } = call;
    if (request.contentType === PATCH_TYPES.apply) {
      if ((request.query['fieldManager'] ?? '') === '') throw unnamedManager();
      const force = request.query['force'] === 'true';
      const { object, created } = this.#writes.apply(this.#writeCall(call, subresource), keyIn(request), request.body, force);
      return { code: created ? 201 : 200, body: object };
    }
    const patched = (live: StoredObject): JsonObject => objectOf(applyPatch(request, type.custom ? null : type, live));
    return { code: 200, body: this.#update(call, subresource, patched) };
  }

  #status(call: Call): Answer {
    const { request, type } = call;
    if (request.verb === 'get') return { code: 200, body: this.#writes.get(type, keyIn(request)) };
    if (request.verb === 'patch') return this.#patch(call, 'status');
    if (request.verb === 'update') return { code: 200, body: this.#update(call, 'status', () => objectOf(request.body)) };
    throw methodNotSupported(type, request.verb);
  }

  #scale(call: Call): Answer {
    const { request, type } = call;
    const paths = type.scale;
    if (paths === null) throw noSuchPath();
    if (request.verb === 'get') return { code: 200, body: scaleOf(this.#writes.get(type, keyIn(request)), paths) };
    if (request.verb !== 'patch' && request.verb !== 'update') throw methodNotSupported(type, request.verb);
    const stored = this.#update(call, 'scale', (live) => {
      const scale = request.verb === 'update' ? request.body : applyPatch(request, null, scaleOf(live, paths));
      return applyScale(live, scale, paths);
    });
    return { code: 200, body: scaleOf(stored, paths) };
  }

  #delete({ request, type, warnings }: Call, key: ObjectKey): Answer {
    const options = deleteOptionsOf(request.body, request.query);
    return this.#deletion.delete({ type, key, options, user: request.user, warn: (warning) => warnings.push(warning) });
  }

  #deleteCollection(call: Call): Answer {
    const { request, type } = call;
    const list = listPage(this.store, type, request.namespace, request.query);
    for (const item of Array.isArray(list['items']) ? list['items'] : []) {
      this.#delete(call, {
        namespace: stringAt(item, 'metadata', 'namespace') ?? null,
        name: stringAt(item, 'metadata', 'name') ?? '',
      });
    }
    return { code: 200, body: list };
  }

  #evict(call: Call): Answer {
    const { request, type } = call;
    if (request.verb !== 'create') throw methodNotSupported(type, request.verb);
    const key = keyIn(request);
    const pod = this.#writes.get(type, key);
    const budgets = this.typeAt({ ...request, group: 'policy', version: 'v1', plural: 'poddisruptionbudgets' });
    const change =
      (of: ResourceType) =>
      (target: ObjectKey, change: (status: JsonObject) => JsonObject): void => {
        const write = { ...this.#writeCall(call, 'status'), type: of, dryRun: false };
        this.#writes.update(write, target, (live) => withField(live, 'status', change(objectAt(live, 'status'))));
      };
    evict(
      {
        store: this.store,
        nowMs: this.#world.nowMs,
        patchBudgetStatus: change(budgets),
        patchPodStatus: change(type),
        deletePod: (target, deleteOptions) => {
          const options = deleteOptionsOf(deleteOptions, {});
          this.#deletion.delete({ type, key: target, options, user: request.user, warn: () => undefined });
        },
      },
      key,
      pod,
      request.body,
      dryRunOf(request.query),
    );
    return { code: 201, body: { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', code: 201 } };
  }

  /** Assigns a pod to a node on behalf of the scheduler. It skips the update rules, which make `nodeName` immutable. */
  #bind(call: Call): Answer {
    const { request, type } = call;
    if (request.verb !== 'create') throw methodNotSupported(type, request.verb);
    const node = stringAt(request.body, 'target', 'name') ?? '';
    const assigned = bindPod(this.#writes.get(type, keyIn(request)), node, this.#world.nowText);
    const { rules } = type;
    const { updateErrors: _immutable, ...open } = rules;
    const write = { ...this.#writeCall(call, null), type: { ...type, rules: open, hasStatus: false, generation: null } };
    this.#writes.update(write, keyIn(request), () => assigned);
    return { code: 201, body: { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', code: 201 } };
  }

  /** Sets the finalizers in the spec of a namespace, which no other call can change. */
  #finalize(call: Call): StoredObject {
    const { request, type } = call;
    if (request.verb !== 'update') throw methodNotSupported(type, request.verb);
    const finalizers = objectAt(request.body, 'spec')['finalizers'] ?? [];
    const { prepareUpdate: _kept, ...open } = type.rules;
    const write = { ...this.#writeCall(call, null), type: { ...type, rules: open } };
    return this.#writes.update(write, keyIn(request), (live) =>
      withField(live, 'spec', { ...objectAt(live, 'spec'), finalizers }),
    );
  }

  /** The HTTP server answers these calls itself if there are real pods. */
  #connect({ request, type }: Call, subresource: 'log' | 'proxy'): Answer {
    const [name = ''] = (request.name ?? '').replace(/^https?:/, '').split(':');
    const pod = this.#writes.get(type, {
      namespace: request.namespace,
      name: subresource === 'log' ? (request.name ?? '') : name,
    });
    // If the pod has no node yet, its log is empty, which is not an error.
    if (subresource === 'log' && stringAt(pod, 'spec', 'nodeName') === undefined) return { code: 204, body: '' };
    throw new ApiFailure(503, 'ServiceUnavailable', 'this cluster has no connection to its pods');
  }
}

function unnamedManager(): ApiFailure {
  const error = fieldError('FieldValueRequired', 'fieldManager', 'is required for apply patch');
  return invalid('meta.k8s.io', 'PatchOptions', '', [error]);
}

function keyIn({ namespace, name, plural }: ApiRequest): ObjectKey {
  return { namespace: plural === 'namespaces' ? null : namespace, name: name ?? '' };
}

function dryRunOf(query: Readonly<Record<string, string>>): boolean {
  const dryRun = query['dryRun'] ?? '';
  if (dryRun !== '' && dryRun !== 'All') throw badRequest(`dryRun: Unsupported value: "${dryRun}": supported values: "All"`);
  return dryRun === 'All';
}

function objectOf(body: unknown): JsonObject {
  if (!isJsonObject(body)) throw badRequest('the body of the request is not an object');
  return body;
}

/** @param type the built-in kind, whose shape determines how lists merge; null for custom kinds and scales */
function applyPatch(request: ApiRequest, type: ResourceType | null, live: JsonObject): unknown {
  switch (request.contentType) {
    case PATCH_TYPES.json:
      return applyJsonPatch(live, request.body);
    case PATCH_TYPES.merge:
      return mergePatched(live, objectOf(request.body));
    case PATCH_TYPES.strategic: {
      const isScale = stringAt(live, 'kind') === 'Scale';
      if (type === null && !isScale) throw unsupportedMediaType([PATCH_TYPES.json, PATCH_TYPES.merge, PATCH_TYPES.apply]);
      return applyStrategicMergePatch(
        live,
        objectOf(request.body),
        type?.shape ?? builtinShape('autoscaling/v1', 'Scale') ?? ANY,
      );
    }
    default:
      throw new ApiFailure(415, 'UnsupportedMediaType', '415: Unsupported Media Type', {});
  }
}

/** Implements JSON merge patch (RFC 7386). */
function mergePatched(target: unknown, patch: unknown): unknown {
  if (!isJsonObject(patch)) return patch;
  const result: Record<string, unknown> = isJsonObject(target) ? { ...target } : {};
  for (const [name, value] of Object.entries(patch)) {
    if (value === undefined) continue;
    if (value === null) Reflect.deleteProperty(result, name);
    else setField(result, name, mergePatched(Object.hasOwn(result, name) ? result[name] : undefined, value));
  }
  return result;
}
