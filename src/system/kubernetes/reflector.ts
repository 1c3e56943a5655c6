/**
 * Keeps a cache of one kind up to date: list, then watch from there, forever. A broken stream resumes where it
 * stopped, a silent one is detected by a timeout, an expired history causes a new list, and repeated failures back
 * off. Only `run` drives this loop, so no error can start a second one.
 */
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { backoffMs, deadline, pause } from '../../base/timing.ts';
import type { Deadline } from '../../base/timing.ts';
import type { KubernetesApi, KubernetesTransport, Resource, WatchEvent } from './api.ts';
import type { ObjectCache, StoredObject, ObjectChange } from './object-store.ts';
import { KubernetesApiError, errorOfResponse, isKubernetesApiError } from './errors.ts';
import type { KubernetesLog } from './log.ts';
import { ObjectStore } from './object-store.ts';
import { stringAt, numberAt } from '../../base/json.ts';

export const REFLECTOR_LIMITS = {
  listPageObjects: 500,
  listPagesMax: 1_000,
  /** The server closes the watch after one to two times this duration, which spreads reconnections. */
  watchSeconds: 300,
  openMs: 30_000,
  /** Longer than the minute between two bookmarks: a stream that is silent for longer is dead. */
  inactivityMs: 90_000,
  /** A full list this often, as a safety net. */
  relistMs: 600_000,
  /** A stream that ends sooner counts as a failure, even if the server closed it normally. */
  watchLifeMinMs: 1_000,
  backoff: { firstMs: 500, maxMs: 30_000 },
} as const;

export interface ReflectorCounters {
  lists: number;
  /** How often the history had expired (410), so that a new list was needed. */
  expirations: number;
  watches: number;
  /** Watches that ended for a reason other than the server's time limit or ours. */
  failures: number;
  /** Watches that we closed because they were silent. */
  silences: number;
  events: number;
  handlerFailures: number;
  malformed: number;
}

export interface ReflectorOptions<Kind extends StoredObject> {
  readonly api: KubernetesApi;
  readonly transport: KubernetesTransport;
  readonly resource: Resource<Kind>;
  /** Null: all namespaces. */
  readonly namespace: string | null;
  readonly labelSelector?: string | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: KubernetesLog;
  /** Called after the cache has changed. Must return immediately; exceptions are caught and counted. */
  readonly onChange: (change: ObjectChange<Kind>) => void;
}

export class Reflector<Kind extends StoredObject> implements ObjectCache<Kind> {
  readonly counters: ReflectorCounters = {
    lists: 0,
    expirations: 0,
    watches: 0,
    failures: 0,
    silences: 0,
    events: 0,
    handlerFailures: 0,
    malformed: 0,
  };
  readonly resource: Resource<Kind>;
  readonly namespace: string | null;
  readonly #options: ReflectorOptions<Kind>;
  readonly #store = new ObjectStore<Kind>();
  #synced = false;
  #lastEventAtMs: number | null = null;
  /** Null: the next iteration lists. */
  #resourceVersion: string | null = null;
  #listedAtMs = 0;
  #failuresInARow = 0;
  #whenSynced: (() => void)[] = [];

  constructor(options: ReflectorOptions<Kind>) {
    this.#options = options;
    this.resource = options.resource;
    this.namespace = options.namespace;
  }

  get synced(): boolean {
    return this.#synced;
  }

  /** Monotonic time of the last response or event of this kind. Null: none yet. */
  get lastEventAtMs(): number | null {
    return this.#lastEventAtMs;
  }

  get size(): number {
    return this.#store.size;
  }

  get(namespace: string, name: string): Kind | null {
    return this.#store.get(namespace, name);
  }

  ofCluster(namespace: string, clusterName: string): readonly Kind[] {
    return this.#store.ofCluster(namespace, clusterName);
  }

  all(): readonly Kind[] {
    return this.#store.all();
  }

  /** Resolves once the first list is complete. */
  async untilSynced(): Promise<void> {
    if (this.#synced) return;
    await new Promise<void>((resolve) => this.#whenSynced.push(resolve));
  }

  /** Call this once. Resolves only when `signal` is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        await this.#turn(signal);
      } catch (error) {
        await this.#recover(error, signal);
      }
    }
  }

  async #recover(error: unknown, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const minMs = this.#recordFailure(error);
    if (minMs === null) return;
    const { clock, random, log } = this.#options;
    const delayMs = Math.max(minMs, backoffMs(REFLECTOR_LIMITS.backoff, this.#failuresInARow, random));
    log.warn(
      { event: 'watch-failed', err: error, resource: this.resource.plural, namespace: this.namespace, delayMs },
      'watch failed; retrying',
    );
    await pause(clock, delayMs, signal);
  }

  /** Null: continue immediately. Otherwise the minimum time to wait. */
  #recordFailure(error: unknown): number | null {
    this.#failuresInARow += 1;
    if (isKubernetesApiError(error, 'gone')) {
      this.counters.expirations += 1;
      this.#resourceVersion = null;
      // A quiet watch normally ends once like this, but not twice in a row.
      return this.#failuresInARow === 1 ? null : 0;
    }
    this.counters.failures += 1;
    return isKubernetesApiError(error) ? (error.retryAfterMs ?? 0) : 0;
  }

  async #turn(signal: AbortSignal): Promise<void> {
    const dueMs = this.#listedAtMs + REFLECTOR_LIMITS.relistMs - this.#options.clock.monotonicMs();
    if (this.#resourceVersion === null || dueMs <= 0) await this.#list(signal);
    else await this.#watch(this.#resourceVersion, dueMs, signal);
  }

  async #list(signal: AbortSignal): Promise<void> {
    this.counters.lists += 1;
    const { objects, resourceVersion } = await this.#pages(signal);
    this.#resourceVersion = resourceVersion;
    this.#listedAtMs = this.#options.clock.monotonicMs();
    this.#lastEventAtMs = this.#listedAtMs;
    const changes = this.#store.replace(objects.filter((object) => this.#isWellFormed(object)));
    this.#synced = true;
    for (const change of changes) this.#notify(change);
    for (const resolve of this.#whenSynced) resolve();
    this.#whenSynced = [];
  }

  /** Reads all pages. If one fails, the cache stays unchanged. */
  async #pages(signal: AbortSignal): Promise<{ readonly objects: readonly Kind[]; readonly resourceVersion: string }> {
    const { api, resource, namespace, labelSelector } = this.#options;
    const objects: Kind[] = [];
    let continueToken: string | undefined;
    for (let page = 1; page <= REFLECTOR_LIMITS.listPagesMax; page += 1) {
      const limit = REFLECTOR_LIMITS.listPageObjects;
      const list = await api.list(resource, namespace, { signal, labelSelector, limit, continueToken });
      objects.push(...list.items);
      if (list.continueToken === null) return { objects, resourceVersion: list.resourceVersion };
      continueToken = list.continueToken;
    }
    const message = `list ${resource.plural}: more than ${REFLECTOR_LIMITS.listPagesMax} pages`;
    throw new KubernetesApiError({ kind: 'other', status: 0, reason: 'TooMany', message });
  }

  async #watch(resourceVersion: string, dueMs: number, signal: AbortSignal): Promise<void> {
    const { clock, random, resource, transport, namespace, labelSelector } = this.#options;
    this.counters.watches += 1;
    const startedMs = clock.monotonicMs();
    const query: Record<string, string> = {
      resourceVersion,
      allowWatchBookmarks: 'true',
      timeoutSeconds: String(REFLECTOR_LIMITS.watchSeconds + random.below(REFLECTOR_LIMITS.watchSeconds)),
    };
    if (labelSelector !== undefined) query.labelSelector = labelSelector;
    const relist = deadline(clock, dueMs, `watch ${resource.plural}`, signal);
    const silence = deadline(clock, REFLECTOR_LIMITS.openMs, `watch ${resource.plural}`, relist.signal);
    let opened = false;
    try {
      const events = await transport.watch({ resource, namespace, query, signal: silence.signal });
      opened = true;
      await this.#follow(events, silence);
    } catch (error) {
      // We closed an open watch ourselves, which is not a failure; the next iteration continues.
      if (!opened || signal.aborted || !silence.signal.aborted) throw error;
      if (!relist.signal.aborted) this.counters.silences += 1;
    } finally {
      silence.release();
      relist.release();
    }
    if (clock.monotonicMs() - startedMs < REFLECTOR_LIMITS.watchLifeMinMs && !relist.signal.aborted) {
      const message = `watch ${resource.plural}: the stream ended as soon as it was open`;
      throw new KubernetesApiError({ kind: 'unreachable', status: 200, reason: '', message });
    }
    this.#failuresInARow = 0;
  }

  async #follow(events: AsyncIterable<WatchEvent>, silence: Deadline): Promise<void> {
    silence.extend(REFLECTOR_LIMITS.inactivityMs);
    for await (const event of events) {
      silence.extend(REFLECTOR_LIMITS.inactivityMs);
      if (silence.signal.aborted) return;
      this.#take(event);
    }
  }

  #take(event: WatchEvent): void {
    if (event.type === 'ERROR') throw errorOfWatch(this.resource.plural, event.object);
    this.#lastEventAtMs = this.#options.clock.monotonicMs();
    this.#failuresInARow = 0;
    this.counters.events += 1;
    const resourceVersion = stringAt(event.object, 'metadata', 'resourceVersion');
    if (resourceVersion) this.#resourceVersion = resourceVersion;
    if (event.type === 'BOOKMARK' || !this.#isWellFormed(event.object)) return;
    const changes = event.type === 'DELETED' ? this.#store.remove(event.object) : this.#store.put(event.object);
    for (const change of changes) this.#notify(change);
  }

  #notify(change: ObjectChange<Kind>): void {
    try {
      this.#options.onChange(change);
    } catch (error) {
      this.counters.handlerFailures += 1;
      const { namespace, name } = change.object.metadata;
      this.#options.log.error(
        { event: 'change-handler-failed', err: error, resource: this.resource.plural, namespace, name },
        'failed to handle a change',
      );
    }
  }

  #isWellFormed(object: unknown): object is Kind {
    const field = (name: string): string | undefined => stringAt(object, 'metadata', name);
    if (field('resourceVersion') && field('name') !== undefined && field('uid') !== undefined) return true;
    this.counters.malformed += 1;
    return false;
  }
}

/** An `ERROR` event contains a Status document, like the response to a failed call. */
function errorOfWatch(plural: string, document: unknown): KubernetesApiError {
  return errorOfResponse(`watch ${plural}`, numberAt(document, 'code') ?? 500, document, null);
}
