/**
 * Stores all objects and their history, like etcd. Each write gets the next revision and is recorded as an event. Old events
 * are dropped by compaction, or when there are too many. The store does not validate objects.
 */
import { assert, present } from '../../base/assert.ts';
import { deepFreeze } from '../../base/json.ts';
import { keyText } from './objects.ts';
import type { Metadata, ObjectKey, StoredObject } from './objects.ts';

export interface StoreChange {
  readonly revision: number;
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  /** The collection, such as `apps/statefulsets` or `/pods`. */
  readonly collection: string;
  readonly object: StoredObject;
  /** The object before the change; null for `ADDED`. */
  readonly previous: StoredObject | null;
}

export interface StoredEntry {
  readonly collection: string;
  readonly object: StoredObject;
}

export const STORE_LIMITS = {
  /** Minimum number of past events to keep. A watch fails if it starts at an older revision. */
  historyEvents: 20_000,
} as const;

/** An object to store. The store sets its `resourceVersion`. */
export type NewObject = Omit<StoredObject, 'metadata'> & {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: Omit<Metadata, 'resourceVersion'>;
};

/**
 * The objects of a collection in one namespace. Their sorted names are cached, because lists are far more frequent than
 * creations and deletions.
 */
class Names {
  readonly #objects = new Map<string, StoredObject>();
  /** The sorted names, or null if they must be sorted again. */
  #order: readonly string[] | null = [];

  get size(): number {
    return this.#objects.size;
  }

  get(name: string): StoredObject | null {
    return this.#objects.get(name) ?? null;
  }

  set(name: string, object: StoredObject): void {
    if (!this.#objects.has(name)) this.#order = null;
    this.#objects.set(name, object);
  }

  delete(name: string): void {
    if (this.#objects.delete(name)) this.#order = null;
  }

  sorted(): readonly StoredObject[] {
    this.#order ??= [...this.#objects.keys()].sort(inByteOrder);
    return this.#order.map((name) => present(this.#objects.get(name), 'every sorted name has an object'));
  }
}

export class Store {
  readonly #collections = new Map<string, Map<string, Names>>();
  readonly #history: StoreChange[] = [];
  readonly #recorders = new Set<(change: StoreChange) => void>();
  readonly #listeners = new Set<(change: StoreChange) => void>();
  readonly #historyEventsMax: number;
  #revision = 1;
  #compactedRevision = 0;
  /**
   * Changes that the listeners have not received yet. If a listener writes, all listeners still receive the current change
   * before the new one.
   */
  #undelivered: StoreChange[] = [];
  #delivering = false;

  constructor(historyEventsMax: number = STORE_LIMITS.historyEvents) {
    assert(historyEventsMax > 0, 'a store keeps at least one event');
    this.#historyEventsMax = historyEventsMax;
  }

  /** Creates a store with the given objects and revision, but without a history. */
  static restored(entries: readonly StoredEntry[], revision: number): Store {
    const store = new Store();
    for (const { collection, object } of entries) {
      store.#names(collection, object.metadata.namespace ?? '').set(object.metadata.name, deepFreeze(object));
    }
    store.#revision = revision + 1;
    store.#compactedRevision = store.#revision;
    return store;
  }

  get revision(): number {
    return this.#revision;
  }

  /** The history contains only changes after this revision. */
  get compactedRevision(): number {
    return this.#compactedRevision;
  }

  get(collection: string, { namespace, name }: ObjectKey): StoredObject | null {
    const names = this.#collections.get(collection)?.get(namespace ?? '');
    return names?.get(name) ?? null;
  }

  /** Returns the objects sorted by namespace and name. If `namespace` is null, returns those of all namespaces. */
  list(collection: string, namespace: string | null): readonly StoredObject[] {
    const namespaces = this.#collections.get(collection);
    if (namespaces === undefined) return [];
    if (namespace !== null) return namespaces.get(namespace)?.sorted() ?? [];
    return [...namespaces.keys()].sort(inByteOrder).flatMap((name) => namespaces.get(name)?.sorted() ?? []);
  }

  everything(): readonly StoredEntry[] {
    return [...this.#collections.keys()].flatMap((collection) =>
      this.list(collection, null).map((object) => ({ collection, object })),
    );
  }

  count(collection: string): number {
    let count = 0;
    for (const names of this.#collections.get(collection)?.values() ?? []) count += names.size;
    return count;
  }

  /** Creates or replaces the object. */
  put(collection: string, object: NewObject): StoredObject {
    const namespace = object.metadata.namespace ?? '';
    const names = this.#names(collection, namespace);
    const previous = names.get(object.metadata.name);
    const revision = (this.#revision += 1);
    const stored = deepFreeze(withRevision(object, revision));
    names.set(object.metadata.name, stored);
    this.#record({ revision, type: previous === null ? 'ADDED' : 'MODIFIED', collection, object: stored, previous });
    return stored;
  }

  remove(collection: string, key: ObjectKey): StoredObject {
    const names = this.#names(collection, key.namespace ?? '');
    const previous = present(names.get(key.name), 'a removed object exists');
    names.delete(key.name);
    const revision = (this.#revision += 1);
    const last = deepFreeze(withRevision(previous, revision));
    this.#record({ revision, type: 'DELETED', collection, object: last, previous });
    return last;
  }

  /** Returns null if the history does not go back that far. */
  changesAfter(revision: number): readonly StoreChange[] | null {
    if (revision < this.#compactedRevision) return null;
    return this.#history.slice(this.#firstIndexAfter(revision));
  }

  /** Returns the list as of that revision, or null if the history does not go back that far. */
  listAt(collection: string, namespace: string | null, revision: number): readonly StoredObject[] | null {
    const changes = this.changesAfter(revision);
    if (changes === null) return null;
    const past = new Map(this.list(collection, namespace).map((object) => [keyText(object), object]));
    for (const change of [...changes].reverse()) {
      if (change.collection !== collection || (namespace !== null && change.object.metadata.namespace !== namespace)) continue;
      if (change.previous === null) past.delete(keyText(change.object));
      else past.set(keyText(change.object), change.previous);
    }
    return [...past].sort(([left], [right]) => inByteOrder(left, right)).map(([, object]) => object);
  }

  /** Drops the whole history. */
  compact(): void {
    this.#revision += 1;
    this.#compactedRevision = this.#revision;
    this.#history.length = 0;
  }

  /** Calls the listener after each change, in the order of revisions. The returned function removes the listener. */
  onChange(listener: (change: StoreChange) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Calls the recorder for each change, before any listener. The returned function removes the recorder. */
  onRecord(recorder: (change: StoreChange) => void): () => void {
    this.#recorders.add(recorder);
    return () => this.#recorders.delete(recorder);
  }

  #names(collection: string, namespace: string): Names {
    let namespaces = this.#collections.get(collection);
    if (namespaces === undefined) this.#collections.set(collection, (namespaces = new Map<string, Names>()));
    let names = namespaces.get(namespace);
    if (names === undefined) namespaces.set(namespace, (names = new Names()));
    return names;
  }

  #record(change: StoreChange): void {
    for (const recorder of this.#recorders) recorder(change);
    this.#history.push(change);
    // Trim many events at once, so that the cost per event stays constant.
    if (this.#history.length >= 2 * this.#historyEventsMax) {
      const cut = this.#history.splice(0, this.#history.length - this.#historyEventsMax);
      this.#compactedRevision = present(cut.at(-1), 'at least one event was trimmed').revision;
    }
    this.#undelivered.push(change);
    if (this.#delivering) return;
    this.#delivering = true;
    try {
      for (let next = this.#undelivered.shift(); next !== undefined; next = this.#undelivered.shift()) {
        for (const listener of [...this.#listeners]) listener(next);
      }
    } finally {
      this.#delivering = false;
    }
  }

  #firstIndexAfter(revision: number): number {
    let low = 0;
    let high = this.#history.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#history[middle]?.revision ?? 0) <= revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function withRevision(object: NewObject, revision: number): StoredObject {
  return { ...object, metadata: { ...object.metadata, resourceVersion: String(revision) } };
}

function inByteOrder(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0;
}
