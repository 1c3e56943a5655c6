/**
 * The watches of one member. Events come from the history in the store, not from a queue: a slow client costs no memory, and
 * a member that installs a snapshot skips no events. Each watch gets every event once, in order, and never part of a revision.
 *
 * Watches that are up to date share one pass over the new changes. The others read the history on their own until they have
 * caught up, or until a compaction overtakes them.
 */
import { ownCopy } from '../../../base/bytes.ts';
import { EVENT_TYPE, WATCH_FILTER } from '../messages/messages.ts';
import type { Event, WatchCreateRequest, WatchResponse } from '../messages/messages.ts';
import type { Draft } from '../messages/schema.ts';
import { responseBytes } from './budget.ts';
import { COMPACTED } from './errors.ts';
import { contains, rangeOf } from './key-range.ts';
import type { KeyRange } from './key-range.ts';
import { REQUEST_BYTES_MAX, RESPONSE_BYTES_MAX } from './limits.ts';
import type { Change, StoreView } from './store.ts';

export const WATCHES_MAX = 100_000;
/** The keys and range ends of all watches. */
export const WATCH_BYTES_MAX = 16 * 1024 * 1024;
/** The objects of a watch. */
const WATCH_OVERHEAD_BYTES = 1024;

/** A pass over the history stops after the revision in which it reaches one of these limits. */
const PASS_CHANGES = 1000;
const PASS_COMPARISONS = 50_000;
const PASS_BYTES = 1024 * 1024;
/** One revision can exceed those limits. Above these, watches leave the shared pass and catch up one at a time. */
const SHARED_COMPARISONS_MAX = 10 * PASS_COMPARISONS;
const SHARED_EVENTS_MAX = 50_000;
/** Changes that one call of `advance` reads for the watches that are catching up. */
const CATCH_UP_CHANGES = 4000;

/** Null if the read has to wait for the disk. `advance` is called again afterwards. */
export type HistoryRead = <Value extends object>(read: () => Value) => Value | null;

/** The watch ID of a response that applies to the whole stream. */
const NO_WATCH = -1n;

/** A client's stream, which can carry many watches. */
export interface WatchOutput {
  send(response: Draft<WatchResponse>): void;
  /** While true, the watches get no events. Call `advance` when it becomes false. */
  readonly isBlocked: boolean;
}

interface Watch {
  readonly stream: WatchStream;
  readonly id: bigint;
  readonly range: KeyRange;
  readonly request: Omit<WatchCreateRequest, 'key' | 'rangeEnd'>;
  /** Reporting progress below this revision would make a reconnecting client ask for events that it already has or never wanted. */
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
  /** The watches that are up to date have received all events up to this revision. */
  #revision = 0;
  readonly #ofKeys = new Map<string, Set<Watch>>();
  readonly #ofRanges = new Set<Watch>();
  /** Served round-robin. */
  readonly #behind = new Set<Watch>();
  readonly #awaitingProgress = new Set<WatchStream>();
  #size = 0;
  #bytes = 0;

  get size(): number {
    return this.#size;
  }

  get memoryBytes(): number {
    return 2 * this.#bytes + this.#size * WATCH_OVERHEAD_BYTES;
  }

  get slowCount(): number {
    return this.#behind.size;
  }

  /** That of the watch which catches up next. */
  get nextSlowStream(): WatchStream | undefined {
    return [...this.#behind].find(({ stream }) => !stream.output.isBlocked)?.stream;
  }

  /** Whether `advance` may have work to do even though the store hasn't changed. */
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
    const { from, to, isSingle } = rangeOf({ key: key.length > 0 ? key : Buffer.alloc(1), rangeEnd });
    const range = { from: ownCopy(from), to: to && ownCopy(to), isSingle };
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
      return `quorate: the watched keys of a member must not exceed ${WATCH_BYTES_MAX} bytes`;
    return this.#size < WATCHES_MAX ? null : `quorate: a member can have at most ${WATCHES_MAX} watches`;
  }

  /** Rejects a request to create a watch. */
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
  advance(store: StoreView, readHistory: HistoryRead = (read) => read()): boolean {
    const hasNew = this.sendNew(store);
    const hasMore = this.#catchUp(store, readHistory) || hasNew;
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

  /** The part of `advance` that serves the watches that are up to date. Returns true if there are more changes. */
  sendNew(store: StoreView): boolean {
    if (this.#size === 0 || this.#revision >= store.revision) return false;
    const first = this.#revision + 1;
    if (first < store.compactRevision) {
      for (const watch of [...this.#ofRanges, ...[...this.#ofKeys.values()].flatMap((each) => [...each])])
        this.#fallBehind(watch, first);
      this.#revision = store.revision;
      return false;
    }
    // Each change is compared with every range.
    if (store.countChangesFrom(first) * this.#ofRanges.size > SHARED_COMPARISONS_MAX)
      for (const watch of [...this.#ofRanges]) this.#fallBehind(watch, first);
    const { found, through } = pass(store, first, ({ key }) => [this.#ofKeys.get(key.toString('latin1')) ?? [], this.#ofRanges]);
    this.#revision = through ?? this.#revision;
    // The first event of each watch doesn't count, so that a popular key doesn't make its watches fall behind.
    let sent = 0;
    for (const [watch, events] of found) {
      if (through === null || sent >= SHARED_EVENTS_MAX || watch.stream.output.isBlocked) this.#fallBehind(watch, first);
      else send(watch, events, through);
      sent += events.length - 1;
    }
    return this.#revision < store.revision;
  }

  /** Returns true if it stopped at its limit. */
  #catchUp(store: StoreView, readHistory: HistoryRead): boolean {
    let changesLeft = CATCH_UP_CHANGES;
    // A watch that is added again gets another turn in this loop, after all others.
    for (const watch of this.#behind) {
      if (watch.stream.output.isBlocked) continue;
      if (changesLeft <= 0) return true;
      const { compactRevision } = store;
      if (watch.next < compactRevision) {
        this.cancel(store, watch.stream, watch.id, { compactRevision });
        continue;
      }
      const passed = readHistory(() => pass(store, watch.next, () => [[watch]]));
      if (!passed) return false;
      const { found, through, changes } = passed;
      changesLeft -= changes + 1;
      if (through === null) {
        const cancelReason = `quorate: the events of one revision exceed ${RESPONSE_BYTES_MAX} bytes`;
        this.cancel(store, watch.stream, watch.id, { cancelReason });
        continue;
      }
      const events = found.get(watch);
      watch.next = Math.max(watch.next, through + 1);
      if (events) watch.progressFrom = through;
      this.#behind.delete(watch);
      if (watch.next > this.#revision) this.#join(watch);
      else this.#behind.add(watch);
      if (events) send(watch, events, through);
    }
    return false;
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

interface Pass {
  readonly found: ReadonlyMap<Watch, readonly Event[]>;
  /** The last revision that the pass covered; null if it gave up because the events don't fit into a response. */
  readonly through: number | null;
  readonly changes: number;
}

/** Collects the events of whole revisions. @param candidatesOf returns the watches that may want a change */
function pass(store: StoreView, from: number, candidatesOf: (change: Change) => readonly Iterable<Watch>[]): Pass {
  const found = new Map<Watch, Event[]>();
  let [last, changes, comparisons, bytes] = [0, 0, 0, 0];
  for (const change of store.changesFrom(from)) {
    const isEnough = changes >= PASS_CHANGES || comparisons >= PASS_COMPARISONS || bytes >= PASS_BYTES;
    if (isEnough && change.revision !== last) return { found, through: last, changes };
    let plain: Event | undefined;
    let withPrevious: Event | undefined;
    for (const watches of candidatesOf(change)) {
      for (const watch of watches) {
        comparisons += 1;
        if (!wants(watch, change)) continue;
        const events = found.get(watch) ?? [];
        events.push(
          watch.request.prevKv ? (withPrevious ??= store.eventOf(change, true)) : (plain ??= store.eventOf(change, false)),
        );
        found.set(watch, events);
      }
    }
    const largest = withPrevious ?? plain;
    if (largest) bytes += eventBytes(largest);
    changes += 1;
    last = change.revision;
    if (bytes > RESPONSE_BYTES_MAX) return { found, through: null, changes };
  }
  return { found, through: store.revision, changes };
}

function send(watch: Watch, events: readonly Event[], revision: number): void {
  watch.isQuiet = false;
  const parts = watch.request.fragment ? fragmentsOf(events) : [events];
  for (const part of parts)
    watch.stream.output.send({ header: { revision }, watchId: watch.id, events: part, fragment: part !== parts.at(-1) });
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
