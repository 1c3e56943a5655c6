/**
 * Implements watches, which report the changes of a collection after a given revision as they happen. If a change makes an
 * object match the selectors, it is reported as an addition. If the object no longer matches, it is reported as a deletion.
 * Clients can request a bookmark every minute, so that they can resume from a recent revision after a quiet period.
 */
import { apiVersionOf } from '../../api/api-version.ts';
import type { Clock } from '../../base/clock.ts';
import { expired } from './failure.ts';
import type { JsonObject } from '../../base/json.ts';
import type { StoredObject } from './objects.ts';
import { isSelected, revisionOf, selectionOf, tooOld } from './reads.ts';
import type { Query, Selection } from './reads.ts';
import { collectionOf } from './resource-type.ts';
import type { ResourceType } from './resource-type.ts';
import type { Store, StoreChange } from './store.ts';
import { asServed } from './writes.ts';

export const WATCH_LIMITS = {
  bookmarkMs: 60_000,
  /** Duration of a watch without `timeoutSeconds`. */
  durationMs: 1_800_000,
} as const;

export interface WatchEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
  readonly object: JsonObject;
}

/** Receives the events of a watch. The functions must not throw. */
export interface WatchSink {
  readonly event: (event: WatchEvent) => void;
  /** Called when the server ends the watch. No more events follow. */
  readonly end: () => void;
}

interface OpenWatch {
  readonly type: ResourceType;
  readonly namespace: string | null;
  readonly name: string | null;
  readonly selection: Selection;
  readonly sink: WatchSink;
  readonly stop: () => void;
}

export class Watches {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #open = new Map<string, Set<OpenWatch>>();

  constructor(store: Store, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
    store.onChange((change) => this.#deliver(change));
  }

  /** Sends past events before it returns. The returned function stops the watch without calling `end`. @throws ApiFailure 400 */
  watch(type: ResourceType, namespace: string | null, name: string | null, query: Query, sink: WatchSink): () => void {
    const selection = selectionOf(type, query);
    const text = query['resourceVersion'] ?? '';
    const from = text === '' || text === '0' || query['sendInitialEvents'] === 'true' ? null : revisionOf(text);
    const past = from === null ? null : this.#store.changesAfter(from);
    if (from !== null && past === null) {
      sink.event({ type: 'ERROR', object: expired(tooOld(from, this.#store)).status });
      sink.end();
      return () => undefined;
    }
    const collection = collectionOf(type);
    const timers: (() => void)[] = [];
    const watch: OpenWatch = {
      type,
      namespace,
      name,
      selection,
      sink,
      stop: () => {
        this.#open.get(collection)?.delete(watch);
        for (const cancel of timers.splice(0)) cancel();
      },
    };
    this.#begin(watch, past, query);
    this.#watchesOf(collection).add(watch);
    this.#schedule(watch, query, timers);
    return watch.stop;
  }

  /** Sends a bookmark to every open watch. */
  bookmark(): void {
    for (const watches of this.#open.values()) for (const watch of watches) this.#mark(watch);
  }

  /** Ends every watch, as a restart of the API server would. */
  endAll(): void {
    for (const watches of [...this.#open.values()]) {
      for (const watch of [...watches]) {
        watch.stop();
        watch.sink.end();
      }
    }
  }

  #watchesOf(collection: string): Set<OpenWatch> {
    let watches = this.#open.get(collection);
    if (watches === undefined) this.#open.set(collection, (watches = new Set()));
    return watches;
  }

  #begin(watch: OpenWatch, past: readonly StoreChange[] | null, query: Query): void {
    const { type, namespace, sink } = watch;
    if (past !== null) {
      for (const change of past) if (change.collection === collectionOf(type)) send(watch, change);
      return;
    }
    for (const object of this.#store.list(collectionOf(type), namespace)) {
      const current = asServed(type, object);
      if (isInScope(watch, object) && isSelected(watch.selection, current)) sink.event({ type: 'ADDED', object: current });
    }
    if (query['sendInitialEvents'] === 'true') this.#mark(watch, { annotations: { 'k8s.io/initial-events-end': 'true' } });
  }

  #schedule(watch: OpenWatch, query: Query, timers: (() => void)[]): void {
    const seconds = Number(query['timeoutSeconds'] ?? '0');
    const end = (): void => {
      watch.stop();
      watch.sink.end();
    };
    timers.push(this.#clock.schedule(seconds > 0 ? seconds * 1_000 : WATCH_LIMITS.durationMs, end));
    if (query['allowWatchBookmarks'] !== 'true') return;
    const again = (): void => {
      this.#mark(watch);
      timers.push(this.#clock.schedule(WATCH_LIMITS.bookmarkMs, again));
    };
    timers.push(this.#clock.schedule(WATCH_LIMITS.bookmarkMs, again));
  }

  #mark({ type, sink }: OpenWatch, metadata: JsonObject = {}): void {
    const object = {
      kind: type.kind,
      apiVersion: apiVersionOf(type),
      metadata: { resourceVersion: String(this.#store.revision), ...metadata },
    };
    sink.event({ type: 'BOOKMARK', object });
  }

  #deliver(change: StoreChange): void {
    for (const watch of [...(this.#open.get(change.collection) ?? [])]) send(watch, change);
  }
}

function isInScope({ namespace, name }: OpenWatch, { metadata }: StoredObject): boolean {
  return (namespace === null || metadata.namespace === namespace) && (name === null || metadata.name === name);
}

function send(watch: OpenWatch, { type, object, previous }: StoreChange): void {
  if (!isInScope(watch, object)) return;
  const whole = asServed(watch.type, object);
  const is = type !== 'DELETED' && isSelected(watch.selection, whole);
  const was = previous !== null && isSelected(watch.selection, asServed(watch.type, previous));
  if (!is && !was) return;
  if (is) watch.sink.event({ type: was ? 'MODIFIED' : 'ADDED', object: whole });
  // If the object no longer matches, report its previous state with the version of this change.
  else watch.sink.event({ type: 'DELETED', object: type === 'DELETED' ? whole : asBefore(watch.type, whole, previous) });
}

function asBefore(type: ResourceType, now: StoredObject, previous: StoredObject | null): StoredObject {
  if (previous === null) return now;
  const { resourceVersion } = now.metadata;
  const before = asServed(type, previous);
  return { ...before, metadata: { ...before.metadata, resourceVersion } };
}
