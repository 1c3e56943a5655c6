/** Typed access to the objects in the model of Kubernetes: directly for a test, and through a client with faults for the operator. */
import { ModelTransport } from '../../src/devcluster/model-transport.ts';
import { ADMIN } from '../../src/devcluster/model/request.ts';
import type { JsonObject } from '../../src/base/json.ts';
import { SeededRandom } from '../../src/base/random.ts';
import type { KubernetesApi, Resource } from '../../src/system/kubernetes/api.ts';
import { KubernetesClient } from '../../src/system/kubernetes/client.ts';
import { KubernetesApiError } from '../../src/system/kubernetes/errors.ts';
import type { KubernetesApiErrorKind } from '../../src/system/kubernetes/errors.ts';
import type { KubernetesObject, StoredMetadata } from '../../src/system/kubernetes/objects.ts';
import { PODS } from '../../src/system/kubernetes/resources.ts';
import { ModelFixture } from './model-api.ts';

export type Stored = KubernetesObject & { readonly metadata: StoredMetadata };
type AnyResource = Resource<KubernetesObject>;

export const NAMESPACE = 'shop';

export function failure(kind: KubernetesApiErrorKind, message: string): KubernetesApiError {
  return new KubernetesApiError({ kind, status: 0, reason: kind, message });
}

function pathOf({ group, version, plural, namespaced }: AnyResource, name?: string, namespace = NAMESPACE): string {
  const root = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
  return [root, ...(namespaced ? ['namespaces', namespace] : []), plural, ...(name === undefined ? [] : [name])].join('/');
}

export class ModelObjects {
  readonly #model: ModelFixture;
  /** Every write of the client, as verb, kind and name. */
  readonly writes: string[] = [];
  reads = 0;
  /** Called before the client evicts or deletes a pod. Throw to reject the request. */
  beforePodGoes: (how: 'evict' | 'delete', name: string) => void = () => undefined;
  /** An error that the client gets instead of the objects. Null if it gets them. */
  refuse: (resource: AnyResource) => KubernetesApiError | null = () => null;
  /** The error with which a policy rejects this patch. Null if it is allowed. */
  rejectPatch: (resource: AnyResource, body: object) => Error | null = () => null;
  /** Names of objects that can't be applied because of a quota. */
  readonly refusedChildren = new Set<string>();

  /** @param model by default, an API server without controllers */
  constructor(model = new ModelFixture()) {
    this.#model = model;
    if (!model.exists(`/api/v1/namespaces/${NAMESPACE}`)) model.namespace(NAMESPACE);
  }

  all<Kind extends KubernetesObject>(resource: Resource<Kind>): readonly (Kind & Stored)[] {
    const { items } = this.#model.get(pathOf(resource));
    return items as unknown as readonly (Kind & Stored)[];
  }

  find<Kind extends KubernetesObject>(resource: Resource<Kind>, name: string): (Kind & Stored) | null {
    if (name === '') return null;
    const { code, body } = this.#model.answer('GET', pathOf(resource, name));
    return code === 200 ? (body as unknown as Kind & Stored) : null;
  }

  /** Creates the object, or replaces the one with its name. */
  put(resource: AnyResource, object: KubernetesObject): void {
    const { name, namespace } = object.metadata;
    const { group, version, kind } = resource;
    const body = { apiVersion: group === '' ? version : `${group}/${version}`, kind, ...object };
    const path = pathOf(resource, name, namespace);
    if (this.#model.exists(path)) this.#model.call('PUT', path, body);
    else this.#model.call('POST', pathOf(resource, undefined, namespace), body);
  }

  /** A merge patch, of the status if it has only that field. */
  change(resource: AnyResource, name: string, patch: object): void {
    const path = pathOf(resource, name) + (Object.keys(patch).join() === 'status' ? '/status' : '');
    this.#model.merge(path, JSON.parse(JSON.stringify(patch)) as JsonObject);
  }

  /** As `kubectl delete --wait=false`. */
  terminate(resource: AnyResource, name: string): void {
    this.#model.call('DELETE', pathOf(resource, name));
  }

  /** Deletes the object at once, whatever holds it. */
  remove(resource: AnyResource, name: string): void {
    if (this.find(resource, name) === null) return;
    this.#model.call('DELETE', pathOf(resource, name), { gracePeriodSeconds: 0 });
    if (this.find(resource, name) !== null) this.change(resource, name, { metadata: { finalizers: null } });
  }

  /** The production client. The faults are in front of it, so it doesn't repeat those calls. */
  api(): KubernetesApi {
    const { api, clock } = this.#model;
    const transport = new ModelTransport({ api, user: ADMIN, userAgent: 'quorate-operator/0.1.0' });
    const client = new KubernetesClient({ transport, clock, random: new SeededRandom(1) });
    const read = (resource: AnyResource): void => {
      this.reads += 1;
      const refusal = this.refuse(resource);
      if (refusal !== null) throw refusal;
    };
    const write = (verb: string, { kind }: AnyResource, name: string): void => void this.writes.push(`${verb} ${kind} ${name}`);
    return {
      get: async (resource, ...rest) => {
        read(resource);
        return client.get(resource, ...rest);
      },
      find: async (resource, ...rest) => {
        read(resource);
        return client.find(resource, ...rest);
      },
      list: async (resource, ...rest) => {
        read(resource);
        return client.list(resource, ...rest);
      },
      create: async (resource, object, options) => {
        write('create', resource, object.metadata.name);
        return client.create(resource, object, options);
      },
      apply: async (resource, object, options) => {
        write('apply', resource, object.metadata.name);
        if (this.refusedChildren.has(object.metadata.name)) throw failure('forbidden', 'exceeded quota');
        return client.apply(resource, object, options);
      },
      mergePatch: async (resource, key, body, options) => {
        const refusal = this.rejectPatch(resource, body);
        if (refusal !== null) throw refusal;
        write('patch', resource, key.name);
        return client.mergePatch(resource, key, body, options);
      },
      patchStatus: async (resource, key, ...rest) => {
        write('status', resource, key.name);
        return client.patchStatus(resource, key, ...rest);
      },
      delete: async (resource, key, options) => {
        write('delete', resource, key.name);
        if (resource.kind === PODS.kind) this.beforePodGoes('delete', key.name);
        return client.delete(resource, key, options);
      },
      resize: async (key, ...rest) => {
        write('resize', PODS, key.name);
        return client.resize(key, ...rest);
      },
      evict: async (key, ...rest) => {
        write('evict', PODS, key.name);
        this.beforePodGoes('evict', key.name);
        return client.evict(key, ...rest);
      },
    };
  }
}
