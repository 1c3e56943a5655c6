/**
 * Decides when the state is saved as a checkpoint. Commands continue meanwhile. When it is durable, the log up to it is only kept for
 * others (log-keeper.ts). The newest entries also stay in memory.
 */
import { ENTRY_MEMORY_BYTES } from '../../replication/consensus/core.ts';
import type { CoreStatus, Entry } from '../../replication/consensus/core.ts';
import type { WriteAheadLog } from '../../replication/log/types.ts';
import type { NodeLimits } from '../../api/node-settings.ts';
import type { Log } from '../status/log.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import { LogWindow, TrailingLog } from './trailing-log.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';
import type { LogBase } from '../../replication/consensus/core.ts';
import type { StoredSnapshot } from '../../replication/log/snapshot-files.ts';
import type { Checkpointer } from './checkpointer.ts';
import type { Random } from '../../base/random.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { MemberPages } from '../cache/member-pages.ts';
import { outgoingStream } from './outgoing.ts';
import type { OutgoingCopy, OutgoingSnapshot } from './outgoing.ts';
import { outgoingPages } from './outgoing-pages.ts';
import type { Checkpoint } from '../../storage/keyspace/checkpoint.ts';
import type { PinHolder } from '../../storage/pages/pages.ts';

/** Bounds the memory overhead of log entries, however small their payload. */
export const ENTRIES_BETWEEN_SNAPSHOTS_MAX = 100_000;

/** A restart applies the log again. A log of scripts takes minutes long before it is large. */
const REPLAY_MS_MAX = 1500;
/** A planned stop writes a checkpoint if that spares the next start this much, and if a cloud's disk takes its pages in two seconds. */
const STOP_REPLAY_MS_MIN = 150;
const STOP_PAGE_BYTES_MAX = 256 * 1024 * 1024;

/** A snapshot has about this share of the accounted size of the data. */
const SNAPSHOT_SHARE_OF_DATA = 1 / 2;

export interface SnapshotTakerParts {
  readonly replica: Replica;
  readonly checkpointer: Checkpointer;
  readonly pages: MemberPages;
  readonly random: Random;
  readonly log: WriteAheadLog;
  readonly limits: NodeLimits;
  readonly memory: MemoryBudget;
  readonly report: Log;
  /** Those of the copies that members are sending, or have just sent. */
  readonly sentIndexes: () => readonly number[];
  /** Called before the state after this committed entry is saved. It never fails. */
  readonly beforeSave: (index: number) => Promise<void>;
}

export class SnapshotTaker implements ReplicaComponent {
  readonly #parts: SnapshotTakerParts;
  #running: Promise<void> | null = null;
  #lastIndex: number;
  /** The state has been loaded from a snapshot. The next start would have to do that again, and an older checkpoint may hold pages. */
  #lacksCheckpoint: boolean;
  /** The replica's `applyingMs` when the last snapshot began. */
  #lastApplyingMs = 0;
  /** The memory of the entries after the last snapshot. */
  #laterBytes = 0;
  #stopped = false;
  #hasFailed = false;
  /** Each is called with true once its index is committed, or with false when the member stops. */
  readonly #awaited = new Map<(isCommitted: boolean) => void, number>();
  readonly #trailing: TrailingLog;
  readonly #window = new LogWindow();

  constructor(parts: SnapshotTakerParts) {
    this.#parts = parts;
    this.#trailing = new TrailingLog(parts.limits.trailingEntries, parts.limits.trailingBytesMax);
    this.#lastIndex = parts.replica.status.firstIndex - 1;
    this.#lacksCheckpoint =
      parts.replica.state.pages.counts.pins === 0 && parts.replica.state.dataBytes > parts.limits.segmentBytes;
  }

  get isRunning(): boolean {
    return this.#running !== null;
  }

  /** A start would begin with this entry, or a later one. */
  get savedIndex(): number {
    return this.#lastIndex;
  }

  /** True while a snapshot is in progress, unless the previous attempt failed. */
  get mayFreeSpace(): boolean {
    return this.isRunning && !this.#hasFailed;
  }

  /** After a failure, only `check` tries again. */
  get mayRetry(): boolean {
    return !this.#hasFailed && !this.#stopped;
  }

  /** The checkpoint is that of a received snapshot which wasn't installed, so the disk has the data twice. */
  replaceCheckpointSoon(): void {
    this.#lacksCheckpoint = true;
  }

  /** A member reads all entries after its snapshot into memory when it starts. This many would not fit; negative if they do. */
  get unreplayableBytes(): number {
    const { capacityBytes, grantedBytes } = this.#parts.memory;
    return this.#laterBytes - capacityBytes + grantedBytes / 2;
  }

  /** Called on every tick, because fast writes can't wait for `check`. */
  checkMemory(): void {
    const isDue = this.#laterBytes > this.#parts.memory.capacityBytes / 2 && !this.#hasFailed;
    if (isDue && !this.#running && !this.#stopped) void this.take();
  }

  installed(): void {
    this.#lacksCheckpoint = true;
    this.#laterBytes = 0;
    // What waits for its commit may have been replaced by another entry with the same index.
    for (const resolve of this.#awaited.keys()) resolve(false);
  }

  applied({ index, payload }: Entry): void {
    this.#laterBytes += payload.length + ENTRY_MEMORY_BYTES;
    this.#trailing.add(index, payload.length);
    const { replica, limits, memory } = this.#parts;
    // A member that lacks more than this catches up faster with a snapshot. The cache comes first (rule S17).
    const { dataBytes } = replica.state;
    const windowBytes = Math.max(limits.trailingBytesMax, Math.min(dataBytes * SNAPSHOT_SHARE_OF_DATA, memory.lentBytes));
    const through = this.#window.add(index, payload.length + ENTRY_MEMORY_BYTES, windowBytes);
    if (through !== null) this.#dropUnneeded(through);
  }

  /** Saves the memory of old entries between two snapshots. A leader keeps those that any member lacks, even if it is down. */
  #dropUnneeded(through: number): void {
    const { replica } = this.#parts;
    const matched = replica.status.progress.map(({ matchIndex }) => matchIndex);
    replica.enqueue({ type: 'compact', through: Math.min(through, this.#lastIndexOnAllMembers(), ...matched) });
  }

  settle({ commitIndex }: CoreStatus): void {
    if (this.#awaited.size > 0) for (const [resolve, index] of this.#awaited) if (index <= commitIndex) resolve(true);
  }

  /** Called once a second. Saves the state if the log has grown enough, or if the last attempt failed. */
  check(): void {
    const { replica, log, limits } = this.#parts;
    const entries = replica.appliedIndex - this.#lastIndex;
    if (!this.#stopped && (this.#hasFailed || this.#lacksCheckpoint)) void this.take();
    if (this.#running || this.#stopped || entries <= 0) return;
    const logBytes = Math.max(limits.snapshotLogBytes, Math.min(replica.state.dataBytes, 4 * limits.logMemoryBytesMax));
    const longEnough = log.diskBytes > logBytes + 2 * limits.segmentBytes;
    const isSlow = replica.applyingMs - this.#lastApplyingMs > REPLAY_MS_MAX;
    if (longEnough || isSlow || this.unreplayableBytes > 0 || entries >= ENTRIES_BETWEEN_SNAPSHOTS_MAX) void this.take();
  }

  /** A snapshot of the applied state for another member or a backup, once a majority has it. Null if it lacks this index. */
  async open(indexMin: number): Promise<OutgoingSnapshot | null> {
    const { replica, random } = this.#parts;
    // The core asks within a turn, which may be about to apply that entry.
    await Promise.resolve();
    const { state, appliedIndex } = replica;
    if (appliedIndex < indexMin || replica.isStopped || replica.isBroken) return null;
    const [{ featureLevel, stateHash }, pageBytes] = [state, state.pages.counts.own * PAGE_BYTES];
    const fork = state.fork();
    const base = await this.#committedBase(appliedIndex);
    if (!base) fork.end();
    return base && outgoingStream({ fork, header: { base, featureLevel }, stateHash, pageBytes, random });
  }

  /** The same as a copy of the pages. It needs no checkpoint on the own disk, which may be full. */
  async openPages(indexMin: number): Promise<OutgoingCopy | null> {
    const { replica, pages, random } = this.#parts;
    await Promise.resolve();
    const captured = replica.appliedIndex < indexMin || replica.isStopped ? null : await this.#capture('reader');
    return captured && outgoingPages(pages.store, captured.checkpoint, captured.base, random);
  }

  /** Saves the state unless that was done at this index or later. False if it fails. */
  async saveThrough(index: number): Promise<boolean> {
    for (let taken = 0; this.#lastIndex < index && taken < 2; taken += 1) await this.take();
    return this.#lastIndex >= index;
  }

  async take(): Promise<void> {
    await (this.#running ??= this.#take().finally(() => (this.#running = null)));
  }

  /** For a planned stop, so that the next start replays little. */
  async takeIfWorthwhile(): Promise<void> {
    const { applyingMs, state } = this.#parts.replica;
    const isQuick = state.pages.cache.dirtyFrames * PAGE_BYTES <= STOP_PAGE_BYTES_MAX;
    if (isQuick && this.mayRetry && applyingMs - this.#lastApplyingMs >= STOP_REPLAY_MS_MIN) await this.takeNew();
  }

  /** Takes a snapshot that starts now. One that is already running may be older than the data that it must replace. */
  async takeNew(): Promise<void> {
    await this.#running;
    await this.take();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#parts.checkpointer.stop();
    for (const resolve of this.#awaited.keys()) resolve(false);
    await this.#running;
  }

  async #take(): Promise<void> {
    const { replica, log, report } = this.#parts;
    const coveredBytes = this.#laterBytes;
    this.#lastApplyingMs = replica.applyingMs;
    try {
      const stored = this.#stopped ? null : await this.#writeCheckpoint();
      if (!stored) return;
      const { index, term } = stored.header.base;
      this.#lastIndex = index;
      this.#laterBytes = Math.max(0, this.#laterBytes - coveredBytes);
      this.#hasFailed = false;
      if (this.#stopped) return;
      replica.enqueue({ type: 'compact', through: Math.min(this.#trailing.through(index), this.#lastIndexOnAllMembers()) });
      await log.compact(index);
      report.info({ event: 'snapshot-taken', index, term, bytes: stored.fileBytes, isCheckpoint: true }, 'took a checkpoint');
    } catch (error) {
      this.#hasFailed = true;
      this.#reportFailure(error);
    }
  }

  #reportFailure(error: unknown): void {
    const { replica, report } = this.#parts;
    report.error(
      { event: 'snapshot-failed', index: replica.appliedIndex, error: errorMessage(error) },
      'failed to take a snapshot',
    );
  }

  async #writeCheckpoint(): Promise<StoredSnapshot | null> {
    const { replica } = this.#parts;
    const { state } = replica;
    const captured = await this.#capture('checkpoint');
    if (!captured) return null;
    await this.#parts.beforeSave(captured.base.index);
    const stored = await this.#parts.pages.save(captured.checkpoint, captured.base);
    if (stored && replica.state === state) this.#lacksCheckpoint = false;
    return stored;
  }

  /** A state that a majority has. The caller must release its pin. */
  async #capture(holder: PinHolder): Promise<{ readonly checkpoint: Checkpoint; readonly base: LogBase } | null> {
    const captured = await this.#parts.checkpointer.capture(holder);
    const base = captured && (await this.#committedBase(captured.index));
    if (!base) captured?.checkpoint.pin.release();
    return captured && base && { checkpoint: captured.checkpoint, base };
  }

  /**
   * Waits until a majority has this applied entry: with an asynchronous protocol, it may still be discarded. Our own log need not be on
   * disk up to there. At the next start, a saved state that is ahead of the log is treated like one received from a leader. If we waited,
   * a disk that is always slightly behind would never free its log.
   *
   * @returns null if the member stops, or if it has applied further entries, and this one has left the memory
   */
  async #committedBase(index: number): Promise<LogBase | null> {
    const { replica } = this.#parts;
    const base = replica.baseAt(index);
    if (base === null || this.#stopped) return null;
    if (replica.status.commitIndex >= index) return base;
    const isCommitted = await new Promise<boolean>((resolve) => {
      const end = (outcome: boolean): void => {
        this.#awaited.delete(end);
        resolve(outcome);
      };
      this.#awaited.set(end, index);
    });
    return isCommitted ? base : null;
  }

  /**
   * Returns the last index that all reachable members have. Later entries stay in memory, within the limit for the log in memory:
   * if each new snapshot dropped entries while another one is being sent to a member, that transfer would start over again and
   * again. While a member installs a snapshot, nothing is dropped, because it may not respond for a while.
   */
  #lastIndexOnAllMembers(): number {
    const { progress, firstIndex } = this.#parts.replica.status;
    const lacked = progress.map(({ active, state, matchIndex }) => {
      if (state === 'snapshot') return firstIndex - 1;
      return active ? matchIndex : Number.POSITIVE_INFINITY;
    });
    // A member that has discarded its data counts as unreachable while it gets a snapshot, and a full volume keeps no log for it.
    const sent = progress.length > 0 ? this.#parts.sentIndexes().filter((index) => index >= firstIndex - 1) : [];
    return Math.min(...lacked, ...sent);
  }
}
