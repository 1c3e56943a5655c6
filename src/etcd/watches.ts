/**
 * The watches of one member. Events come from the history in the store, not from a queue: a slow client costs no memory, and
 * a member that installs a snapshot skips nothing. Each watch gets every event once, in order, and whole revisions at a time.
 *
 * Watches that are up to date share one pass over the new changes. The others read the history on their own until they have
 * caught up, or until a compaction overtakes them.
 */
import { EVENT_TYPE, WATCH_FILTER } from './api/messages.ts';
import type { Event, WatchCreateRequest, WatchResponse } from './api/messages.ts';
import type { Draft } from './api/schema.ts';
import { responseBytes } from './budget.ts';
import { COMPACTED } from './errors.ts';
import { contains, rangeOf } from './key-range.ts';
import type { KeyRange } from './key-range.ts';
import { REQUEST_BYTES_MAX, RESPONSE_BYTES_MAX } from './limits.ts';
import type { Change, StoreView } from './store.ts';

export const WATCHES_MAX = 100_000;
/** The keys and range ends of all watches. */
export const WATCH_BYTES_MAX = 16 * 1024 * 1024;

/** A pass over the history ends with the revision in which it reaches one of these. */
const PASS_CHANGES = 1000;
const PASS_COMPARISONS = 50_000;
/** A single revision can exceed that. Above this limit, the watches of ranges catch up one by one instead. */
const SHARED_COMPARISONS_MAX = 10 * PASS_COMPARISONS;
const PASS_BYTES = 1024 * 1024;
/** Changes that one call of `advance` reads for the watches that are catching up. */
const CATCH_UP_CHANGES = 4000;

/** In a response: it concerns no single watch. */
const NO_WATCH = -1n;

/** One stream of a client, which can carry many watches. */
export interface WatchOutput {
  send(response: Draft<WatchResponse>): void;
  /** While true, the watches get no events. Call `advance` when that ends. */
  readonly isBlocked: boolean;
}

interface Watch {
  readonly stream: WatchStream;
  readonly id: bigint;
  readonly range: KeyRange;
  readonly request: Omit<WatchCreateRequest, 'key' | 'rangeEnd'>;
  /** Progress below this revision would make a client that reconnects ask for events that it has, or doesn't want. */
  progressFrom: number;
  /** The first revision that it may still need. Not updated while it is up to date. */
  next: number;
  isQuiet: boolean;
}

export class WatchStream {
  readonly output: WatchOutput;
  readonly watches = new Map<bigint, Watch>();
  nextId = 0n;

  constructor(output: WatchOutput) {
    this.output = output;
  }
}

export class Watches {
  /** The watches that are up to date have got all events through this revision. */
  #revision = 0;
  readonly #ofKeys = new Map<string, Set<Watch>>();
  readonly #ofRanges = new Set<Watch>();
  /** In the order of their turns. */
  readonly #behind = new Set<Watch>();
  readonly #awaitingProgress = new Set<WatchStream>();
  #size = 0;
  #bytes = 0;

  get size(): number {
    return this.#size;
  }

  get slowCount(): number {
    return this.#behind.size;
  }

  /** Whether `advance` may have work even though the store hasn't changed. */
  get isWaiting(): boolean {
    return this.#behind.size + this.#awaitingProgress.size > 0;
  }

  /** Call `advance` afterwards. */
  create(store: StoreView, stream: WatchStream, { key, rangeEnd, ...given }: WatchCreateRequest): void {
    const request = {
      ...given,
      filters: [WATCH_FILTER.NOPUT, WATCH_FILTER.NODELETE].filter((each) => given.filters.includes(each)),
    };
    const { revision } = store;
    const { watchId, startRevision } = request;
    const range = rangeOf({ key: key.length > 0 ? Buffer.from(key) : Buffer.alloc(1), rangeEnd: Buffer.from(rangeEnd) });
    const problem = this.#problemOf(stream, range, watchId, startRevision);
    if (problem !== null) {
      this.reject(store, stream, problem);
      return;
    }
    while (watchId === 0n && stream.watches.has(stream.nextId)) stream.nextId += 1n;
    const id = watchId === 0n ? stream.nextId++ : watchId;
    const next = startRevision || revision + 1;
    const watch = { stream, id, range, request, next, progressFrom: startRevision || revision, isQuiet: true };
    if (this.#size === 0) this.#revision = revision;
    this.#size += 1;
    this.#bytes += bytesOf(range);
    stream.watches.set(id, watch);
    stream.output.send({ header: { revision }, watchId: id, created: true });
    if (next > this.#revision) this.#join(watch);
    else this.#behind.add(watch);
  }

  #problemOf(stream: WatchStream, { from, to }: KeyRange, watchId: bigint, startRevision: number): string | null {
    if (startRevision < 0) return COMPACTED.message;
    if (to && from.compare(to) >= 0) return 'mvcc: watcher range is empty';
    if (watchId !== 0n && stream.watches.has(watchId)) return 'mvcc: duplicate watch ID provided on the WatchStream';
    if (this.#bytes + bytesOf({ from, to }) > WATCH_BYTES_MAX)
      return `quorate: the keys of a member's watches can have at most ${WATCH_BYTES_MAX} bytes`;
    return this.#size < WATCHES_MAX ? null : `quorate: a member can have at most ${WATCHES_MAX} watches`;
  }

  /** Answers a request to create a watch. */
  reject({ revision }: StoreView, stream: WatchStream, cancelReason: string): void {
    stream.output.send({ header: { revision }, watchId: NO_WATCH, created: true, canceled: true, cancelReason });
  }

  /** As in etcd, an unknown ID gets no response. */
  cancel({ revision }: StoreView, stream: WatchStream, watchId: bigint, why: Draft<WatchResponse> = {}): void {
    const watch = stream.watches.get(watchId);
    if (!watch) return;
    this.#remove(watch);
    stream.output.send({ header: { revision }, watchId, canceled: true, ...why });
  }

  close(stream: WatchStream): void {
    for (const watch of stream.watches.values()) this.#remove(watch);
    this.#awaitingProgress.delete(stream);
  }

  /** `advance` answers once all watches of the stream are up to date, so that progress never overtakes an event. */
  requestProgress(stream: WatchStream): void {
    this.#awaitingProgress.add(stream);
  }

  /** Call regularly. It notifies the watches that asked for it and had no events since the last call. */
  notifyProgress(stream: WatchStream): void {
    for (const watch of stream.watches.values()) {
      const isDue = watch.request.progressNotify && watch.isQuiet && !stream.output.isBlocked;
      if (isDue && !this.#behind.has(watch) && this.#revision >= watch.progressFrom)
        stream.output.send({ header: { revision: this.#revision }, watchId: watch.id });
      watch.isQuiet = true;
    }
  }

  /** Sends a limited number of events. Returns true if there is more to do right away. */
  advance(store: StoreView): boolean {
    if (this.#size > 0 && this.#revision < store.revision) this.#sendNew(store);
    const hasMore = this.#catchUp(store) || (this.#size > 0 && this.#revision < store.revision);
    for (const stream of this.#awaitingProgress) {
      const watches = [...stream.watches.values()];
      if (this.#revision < store.revision && watches.length > 0) continue;
      if (stream.output.isBlocked || watches.some((watch) => this.#behind.has(watch))) continue;
      this.#awaitingProgress.delete(stream);
      if (watches.length > 0 && watches.every(({ progressFrom }) => this.#revision >= progressFrom))
        stream.output.send({ header: { revision: this.#revision }, watchId: NO_WATCH });
    }
    return hasMore;
  }

  #sendNew(store: StoreView): void {
    const first = this.#revision + 1;
    if (first < store.compactRevision) {
      for (const watch of [...this.#ofRanges, ...[...this.#ofKeys.values()].flatMap((each) => [...each])])
        this.#fallBehind(watch, first);
      this.#revision = store.revision;
      return;
    }
    if (store.countChangesFrom(first) * this.#ofRanges.size > SHARED_COMPARISONS_MAX)
      for (const watch of [...this.#ofRanges]) this.#fallBehind(watch, first);
    const found = new Map<Watch, Event[]>();
    // Each change is compared with every range.
    const changesMax = Math.min(PASS_CHANGES, PASS_COMPARISONS / (1 + this.#ofRanges.size));
    const { through } = pass(store, first, changesMax, (change) => {
      let event: Event | null = null;
      for (const watches of [this.#ofKeys.get(change.key.toString('latin1')) ?? [], this.#ofRanges]) {
        for (const watch of watches) {
          if (!wants(watch, change)) continue;
          const events = found.get(watch) ?? [];
          events.push((event ??= store.eventOf(change)));
          found.set(watch, events);
        }
      }
      return event;
    });
    this.#revision = through;
    for (const [watch, events] of found) {
      if (watch.stream.output.isBlocked) this.#fallBehind(watch, first);
      else this.#send(store, watch, events, through);
    }
  }

  /** Returns true if it ran out of time. */
  #catchUp(store: StoreView): boolean {
    let changesLeft = CATCH_UP_CHANGES;
    // A watch that is added again has another turn in this loop, after all others.
    for (const watch of this.#behind) {
      if (watch.stream.output.isBlocked) continue;
      if (changesLeft <= 0) return true;
      const { compactRevision } = store;
      if (watch.next < compactRevision) {
        this.cancel(store, watch.stream, watch.id, { compactRevision });
        continue;
      }
      const events: Event[] = [];
      const { through, changes } = pass(store, watch.next, PASS_CHANGES, (change) => {
        const event = wants(watch, change) ? store.eventOf(change) : null;
        if (event) events.push(event);
        return event;
      });
      changesLeft -= changes + 1;
      watch.next = Math.max(watch.next, through + 1);
      if (events.length > 0) watch.progressFrom = through;
      this.#behind.delete(watch);
      if (watch.next > this.#revision) this.#join(watch);
      else this.#behind.add(watch);
      if (events.length > 0) this.#send(store, watch, events, through);
    }
    return false;
  }

  #send(store: StoreView, watch: Watch, whole: readonly Event[], revision: number): void {
    const { request, stream, id: watchId } = watch;
    const events = request.prevKv ? whole : whole.map(({ type, kv }) => ({ type, kv, prevKv: null }));
    if (events.reduce((bytes, event) => bytes + eventBytes(event), 0) > RESPONSE_BYTES_MAX) {
      const cancelReason = `quorate: the events of revision ${revision} have more than ${RESPONSE_BYTES_MAX} bytes`;
      this.cancel(store, stream, watchId, { cancelReason });
      return;
    }
    watch.isQuiet = false;
    const parts = request.fragment ? fragmentsOf(events) : [events];
    for (const part of parts)
      stream.output.send({ header: { revision }, watchId, events: part, fragment: part !== parts.at(-1) });
  }

  #join(watch: Watch): void {
    if (!watch.range.isSingle) this.#ofRanges.add(watch);
    else {
      const key = watch.range.from.toString('latin1');
      this.#ofKeys.set(key, (this.#ofKeys.get(key) ?? new Set<Watch>()).add(watch));
    }
  }

  #leave(watch: Watch): void {
    this.#ofRanges.delete(watch);
    const key = watch.range.from.toString('latin1');
    const watches = this.#ofKeys.get(key);
    if (watches?.delete(watch) && watches.size === 0) this.#ofKeys.delete(key);
  }

  #fallBehind(watch: Watch, next: number): void {
    this.#leave(watch);
    watch.next = Math.max(watch.next, next);
    this.#behind.add(watch);
  }

  #remove(watch: Watch): void {
    this.#leave(watch);
    this.#behind.delete(watch);
    if (!watch.stream.watches.delete(watch.id)) return;
    this.#size -= 1;
    this.#bytes -= bytesOf(watch.range);
  }
}

function bytesOf({ from, to }: Pick<KeyRange, 'from' | 'to'>): number {
  return from.length + (to?.length ?? 0);
}

function wants({ next, range, request: { filters } }: Watch, { revision, type, key }: Change): boolean {
  if (revision < next || !contains(range, key)) return false;
  return !filters.includes(type === EVENT_TYPE.PUT ? WATCH_FILTER.NOPUT : WATCH_FILTER.NODELETE);
}

/**
 * Visits the changes of whole revisions. Returns the last revision that it has covered.
 *
 * @param visit returns the event if anybody wants it
 */
function pass(
  store: StoreView,
  from: number,
  changesMax: number,
  visit: (change: Change) => Event | null,
): { through: number; changes: number } {
  let [last, changes, bytes] = [0, 0, 0];
  for (const change of store.changesFrom(from)) {
    if (change.revision !== last && (changes >= changesMax || bytes >= PASS_BYTES)) return { through: last, changes };
    const event = visit(change);
    if (event) bytes += eventBytes(event);
    changes += 1;
    last = change.revision;
  }
  return { through: store.revision, changes };
}

function eventBytes({ kv, prevKv }: Event): number {
  return (kv ? responseBytes(kv) : 0) + (prevKv ? responseBytes(prevKv) : 0);
}

function fragmentsOf(events: readonly Event[]): Event[][] {
  const fragments: Event[][] = [];
  let bytes = Infinity;
  for (const event of events) {
    bytes += eventBytes(event);
    if (bytes > REQUEST_BYTES_MAX) {
      fragments.push([]);
      bytes = eventBytes(event);
    }
    fragments.at(-1)?.push(event);
  }
  return fragments;
}
