/**
 * The objects of one kind as last seen, indexed by name and by cluster. They are deeply frozen because all readers share them: a
 * change by one reader would affect every later reconcile.
 */
import { LABELS } from '../../api/constants.ts';
import type { KubernetesObject, StoredMetadata } from './objects.ts';
import { deepFreeze } from '../../base/json.ts';

export type StoredObject = KubernetesObject & { readonly metadata: StoredMetadata };

/** The objects of one kind as the reflector last saw them, for reconciles to read. Frozen, and possibly stale. */
export interface ObjectCache<Kind extends KubernetesObject> {
  /** True after the first complete list. Before that, a missing object may still exist. */
  readonly synced: boolean;
  get(namespace: string, name: string): Kind | null;
  /** Objects whose label `quorate.io/cluster` has this value, sorted by name. */
  ofCluster(namespace: string, clusterName: string): readonly Kind[];
  /** All of them, in no order. */
  all(): readonly Kind[];
}

/** A change of an object. A new object with the same name is reported as `deleted`, then `added`. */
export type ObjectChange<Kind> =
  | { readonly type: 'added'; readonly object: Kind }
  | { readonly type: 'updated'; readonly object: Kind; readonly previous: Kind }
  | { readonly type: 'deleted'; readonly object: Kind };

export class ObjectStore<Kind extends StoredObject> {
  readonly #byKey = new Map<string, Kind>();
  readonly #keysByCluster = new Map<string, Set<string>>();

  get size(): number {
    return this.#byKey.size;
  }

  get(namespace: string, name: string): Kind | null {
    return this.#byKey.get(keyOf(namespace, name)) ?? null;
  }

  ofCluster(namespace: string, clusterName: string): readonly Kind[] {
    const keys = [...(this.#keysByCluster.get(keyOf(namespace, clusterName)) ?? [])].sort();
    return keys.flatMap((key) => this.#byKey.get(key) ?? []);
  }

  all(): readonly Kind[] {
    return [...this.#byKey.values()];
  }

  /** Stores an object and returns the resulting changes: none for a known version, a deletion and an addition for a new UID. */
  put(object: Kind): readonly ObjectChange<Kind>[] {
    const key = keyOfObject(object);
    const previous = this.#byKey.get(key);
    if (previous?.metadata.uid === object.metadata.uid) {
      if (previous.metadata.resourceVersion === object.metadata.resourceVersion) return [];
      this.#store(key, object, previous);
      return [{ type: 'updated', object, previous }];
    }
    this.#store(key, object, previous);
    const added: ObjectChange<Kind> = { type: 'added', object };
    return previous === undefined ? [added] : [{ type: 'deleted', object: previous }, added];
  }

  remove(object: StoredObject): readonly ObjectChange<Kind>[] {
    const key = keyOfObject(object);
    const previous = this.#byKey.get(key);
    if (previous === undefined) return [];
    this.#byKey.delete(key);
    this.#unindex(key, previous);
    return [{ type: 'deleted', object: previous }];
  }

  /** Replaces everything with a complete list; objects missing from it were deleted without a watch event. */
  replace(objects: readonly Kind[]): readonly ObjectChange<Kind>[] {
    const listed = new Set(objects.map(keyOfObject));
    const vanished = this.all().filter((object) => !listed.has(keyOfObject(object)));
    return [...vanished.flatMap((object) => this.remove(object)), ...objects.flatMap((object) => this.put(object))];
  }

  #store(key: string, object: Kind, previous: Kind | undefined): void {
    if (previous !== undefined) this.#unindex(key, previous);
    this.#byKey.set(key, deepFreeze(object));
    const clusterKey = clusterKeyOf(object);
    if (clusterKey === null) return;
    const keys = this.#keysByCluster.get(clusterKey);
    if (keys === undefined) this.#keysByCluster.set(clusterKey, new Set([key]));
    else keys.add(key);
  }

  #unindex(key: string, previous: Kind): void {
    const clusterKey = clusterKeyOf(previous);
    if (clusterKey === null) return;
    const keys = this.#keysByCluster.get(clusterKey);
    keys?.delete(key);
    if (keys?.size === 0) this.#keysByCluster.delete(clusterKey);
  }
}

/** Reads the caches of several namespaces as one. */
export function joinedCache<Kind extends StoredObject>(parts: readonly ObjectCache<Kind>[]): ObjectCache<Kind> {
  return {
    get synced() {
      return parts.every((part) => part.synced);
    },
    get: (namespace, name) => {
      for (const part of parts) {
        const found = part.get(namespace, name);
        if (found !== null) return found;
      }
      return null;
    },
    ofCluster: (namespace, clusterName) => parts.flatMap((part) => part.ofCluster(namespace, clusterName)),
    all: () => parts.flatMap((part) => part.all()),
  };
}

function keyOf(namespace: string, name: string): string {
  return `${namespace}/${name}`;
}

function keyOfObject(object: StoredObject): string {
  return keyOf(object.metadata.namespace ?? '', object.metadata.name);
}

function clusterKeyOf(object: StoredObject): string | null {
  const clusterName = object.metadata.labels?.[LABELS.cluster];
  return clusterName === undefined ? null : keyOf(object.metadata.namespace ?? '', clusterName);
}
