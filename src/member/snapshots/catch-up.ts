/**
 * Follows the members that are far behind, and limits writes so that they catch up (rule S17). During a snapshot, the writes must fit
 * into the log that is kept, and the pages that they replace onto the disk. Afterwards, the member must get the log faster than it grows.
 *
 * A slow or dead member can't stall writes: if it would need less than `writeBytesPerSecondMin`, they aren't limited at all. Only
 * a nearly full volume lowers that rate, once a snapshot has failed. Otherwise the member would need a new one again and again.
 */
import type { NodeLimits } from '../../api/node-settings.ts';
import type { CatchUpProgress, WriteLimit } from '../../api/node-status.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Entry } from '../../replication/consensus/core.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { LogKeeper } from './log-keeper.ts';
import { LogSizes } from './log-sizes.ts';
import type { CopySources } from './sources.ts';
import type { BackgroundSpace } from '../volume/space.ts';
import { lowestOf } from '../writes/write-rate.ts';

const SAMPLE_MS = 1000;
/** Rates are averages over this many samples. */
const SAMPLES_MAX = 10;
/** Writes get this share of the rate at which the member would just keep up. */
const PACE_SHARE = 3 / 4;
/** About how long a member takes to sync a snapshot, and to ask for the log. */
const INSTALL_SECONDS = 1;
/** A member that is this close gets the rest from memory. */
const CLOSE_SHARE_OF_MEMORY = 1 / 8;

export interface CatchUpParts {
  readonly replica: Replica;
  readonly copies: CopySources;
  readonly keeper: LogKeeper;
  readonly space: BackgroundSpace;
  readonly limits: NodeLimits;
}

interface Sample {
  readonly atMs: number;
  readonly writtenBytes: number;
  readonly pageBytes: number;
  /** In the snapshot, or in the log. */
  readonly offset: number;
}

interface Laggard {
  /** Null while it gets the log. */
  readonly snapshotIndex: number | null;
  readonly startOffset: number;
  readonly samples: readonly Sample[];
  readonly progress: CatchUpProgress;
  readonly bytesPerSecondMax: number;
}

export class CatchUp implements ReplicaComponent {
  /** See `WriteRate`. */
  writeLimit: WriteLimit | null = null;
  readonly #parts: CatchUpParts;
  readonly #sizes: LogSizes;
  #laggards = new Map<MemberId, Laggard>();
  /** The index of the first snapshot that each member has got since it was last up to date. */
  readonly #firstSnapshots = new Map<MemberId, number>();

  constructor(parts: CatchUpParts) {
    this.#parts = parts;
    this.#sizes = new LogSizes(parts.replica.appliedIndex);
  }

  progressOf(id: MemberId): CatchUpProgress | undefined {
    return this.#laggards.get(id)?.progress;
  }

  applied(entry: Entry): void {
    this.#sizes.add(entry);
  }

  onTick(nowMs: number): void {
    const { status, network } = this.#parts.replica;
    this.#sizes.mark();
    const laggards = new Map<MemberId, Laggard>();
    for (const member of status.configuration.members) {
      const before = this.#laggards.get(member.id);
      const now = this.#observe(member.id, before, nowMs);
      if (now) laggards.set(member.id, now);
      if (now !== before) network.send(member, 'control', { type: 'catch-up', progress: now?.progress ?? null });
    }
    this.#laggards = laggards;
    for (const id of this.#firstSnapshots.keys())
      if (!status.progress.some((each) => each.id === id && !each.caughtUp)) this.#firstSnapshots.delete(id);
    const limits = [...laggards].flatMap(([member, { bytesPerSecondMax: bytesPerSecond }]): WriteLimit[] =>
      bytesPerSecond < Infinity ? [{ member, bytesPerSecond, reason: 'catch-up' }] : [],
    );
    this.writeLimit = status.role === 'leader' ? lowestOf(limits) : null;
  }

  #observe(id: MemberId, before: Laggard | undefined, atMs: number): Laggard | undefined {
    const { copies, replica } = this.#parts;
    const copy = copies.progressOf(id);
    if (!copy && before && this.#isOpening(id, before)) return before;
    const leftBytes = copy ? copy.totalBytes - copy.doneBytes : this.#lackedBytes(id, before !== undefined);
    if (leftBytes === null) return undefined;
    const snapshotIndex = copy?.index ?? null;
    const earlier = before?.snapshotIndex === snapshotIndex ? before : undefined;
    if (atMs - (earlier?.samples.at(-1)?.atMs ?? -Infinity) < SAMPLE_MS) return earlier;

    const writtenBytes = this.#sizes.totalBytes;
    const sample = {
      atMs,
      writtenBytes,
      pageBytes: replica.state.pages.store.usedBytes,
      offset: copy?.doneBytes ?? writtenBytes - leftBytes,
    };
    const samples = [...(earlier?.samples.slice(-SAMPLES_MAX) ?? []), sample];
    const [received, written] = [perSecond(samples, 'offset'), perSecond(samples, 'writtenBytes')];
    const gained = copy ? received : received - written;
    const startOffset = copy ? 0 : Math.min(sample.offset, earlier?.startOffset ?? Infinity);
    const doneBytes = sample.offset - startOffset;
    const timeLeft = gained > 0 && { secondsLeft: Math.ceil(leftBytes / gained) };
    const progress = { source: copy ? 'snapshot' : 'log', doneBytes, totalBytes: doneBytes + leftBytes, ...timeLeft } as const;

    const wasLimited = Number.isFinite(earlier?.bytesPerSecondMax);
    const paceMin = this.#paceMinFor(id, snapshotIndex);
    const pace = copy
      ? this.#paceDuringSnapshot(samples, copy.index, leftBytes, paceMin)
      : this.#paceDuringLog(samples, leftBytes, wasLimited);
    // A single second of unlimited writes could fill a short log.
    const isLogShort = paceMin < this.#parts.limits.writeBytesPerSecondMin;
    const isLimited = (isLogShort || written > (wasLimited ? pace / 2 : pace)) && pace >= paceMin;
    // Until its speed with the log is known, the limit of the snapshot stays. The pipelines that have waited would overrun the log at once.
    const hasJustOpened = !copy && before && !earlier;
    const bytesPerSecondMax = hasJustOpened ? before.bytesPerSecondMax : isLimited ? Math.round(pace) : Infinity;
    return { snapshotIndex, startOffset, samples, progress, bytesPerSecondMax };
  }

  /** Writes stay limited until the member has opened its copy, or the report of the delivery expires. */
  #isOpening(id: MemberId, { snapshotIndex, bytesPerSecondMax }: Laggard): boolean {
    const { copies, replica } = this.#parts;
    if (snapshotIndex === null || bytesPerSecondMax === Infinity || !copies.wasDelivered(id, snapshotIndex)) return false;
    return replica.status.progress.some((peer) => peer.id === id && peer.matchIndex < snapshotIndex);
  }

  /** Segments are deleted as a whole, and rates change. */
  get #usableLogBytes(): number {
    const { keeper, limits } = this.#parts;
    return PACE_SHARE * Math.max(keeper.bytesMax, limits.logMemoryBytesMax);
  }

  /** For a repeated snapshot, the rate falls with the room for the log. A member that would be too slow on any volume still misses it. */
  #paceMinFor(id: MemberId, snapshotIndex: number | null): number {
    const { keeper, limits } = this.#parts;
    if (snapshotIndex !== null && !this.#firstSnapshots.has(id)) this.#firstSnapshots.set(id, snapshotIndex);
    if (snapshotIndex === null || snapshotIndex === this.#firstSnapshots.get(id)) return limits.writeBytesPerSecondMin;
    const wantedLogBytes = PACE_SHARE * Math.max(keeper.wantedBytesMax, limits.logMemoryBytesMax);
    return (limits.writeBytesPerSecondMin * this.#usableLogBytes) / wantedLogBytes;
  }

  #paceDuringSnapshot(samples: readonly Sample[], index: number, leftBytes: number, paceMin: number): number {
    // The member's speed isn't known yet.
    if (samples.length === 1) return paceMin;
    const seconds = INSTALL_SECONDS + leftBytes / perSecond(samples, 'offset');
    const forLog = (this.#usableLogBytes - this.#sizes.bytesAfter(index)) / seconds;
    // A short write can replace a whole page. That slows down as fewer old pages are left, so this estimate is never a reason to give up.
    const pagesPerByte = perSecond(samples, 'pageBytes') / perSecond(samples, 'writtenBytes');
    const roomBytes = this.#parts.space.roomFor('replaced-pages');
    const forPages = pagesPerByte > 0 ? (PACE_SHARE * roomBytes) / pagesPerByte / seconds : Infinity;
    const fitsTwice = roomBytes > (samples.at(-1)?.pageBytes ?? 0);
    return Math.min(forLog, fitsTwice ? Infinity : Math.max(forPages, paceMin));
  }

  /** A short burst of writes is no reason to limit them. */
  #paceDuringLog(samples: readonly Sample[], leftBytes: number, wasLimited: boolean): number {
    const isUrgent = wasLimited || samples.length > SAMPLES_MAX || leftBytes > this.#usableLogBytes / 2;
    return isUrgent ? PACE_SHARE * perSecond(samples, 'offset') : Infinity;
  }

  /** Null unless this member leads, and the other one is getting a long part of the log. */
  #lackedBytes(id: MemberId, wasBehind: boolean): number | null {
    const { replica, limits, keeper } = this.#parts;
    const peer = replica.status.progress.find((each) => each.id === id);
    if (!peer?.active || peer.matchIndex < keeper.floor || (!wasBehind && peer.matchIndex >= replica.status.firstIndex - 1))
      return null;
    if (peer.matchIndex === 0 && peer.state === 'probe') return null;
    const bytes = this.#sizes.bytesAfter(peer.matchIndex);
    return bytes > CLOSE_SHARE_OF_MEMORY * limits.logMemoryBytesMax ? bytes : null;
  }
}

function perSecond(samples: readonly Sample[], field: keyof Sample): number {
  const [first, last] = [samples[0], samples.at(-1)];
  return first && last && first !== last ? (1000 * (last[field] - first[field])) / (last.atMs - first.atMs) : 0;
}

/** What another member has last reported about this one. */
export class OwnCatchUp {
  readonly #clock: Clock;
  #progress: CatchUpProgress | null = null;
  #atMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get progress(): CatchUpProgress | null {
    return this.#clock.monotonicMs() - this.#atMs < 3 * SAMPLE_MS ? this.#progress : null;
  }

  onReport(progress: CatchUpProgress | null): void {
    [this.#progress, this.#atMs] = [progress, this.#clock.monotonicMs()];
  }
}
