/**
 * Takes snapshots without pausing: an O(1) clone of the state is written in slices while the original continues to change. When
 * the file is durable, the log up to it is deleted from disk. The newest entries stay in memory, so that members that are
 * slightly behind do not need the snapshot.
 */
import { ENTRY_MEMORY_BYTES } from '../../consensus/core.ts';
import type { CoreStatus, Entry } from '../../consensus/core.ts';
import type { SnapshotFiles, StoredSnapshot } from '../../disk/snapshot-files.ts';
import type { WriteAheadLog } from '../../disk/types.ts';
import type { NodeLimits } from '../../api/node-settings.ts';
import type { Log } from '../log.ts';
import type { Replica } from '../replica.ts';
import type { ReplicaComponent } from '../replica-component.ts';
import { LogWindow, TrailingLog } from './trailing-log.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';

/** Bounds the memory overhead of log entries, however small their payload. */
export const ENTRIES_BETWEEN_SNAPSHOTS_MAX = 100_000;

/** A restart applies the log again. A log of scripts takes minutes long before it is large. */
export const REPLAY_MS_MAX = 3000;
/** With more data, the limit rises, so that snapshots take a small part of the time. */
const REPLAY_MS_PER_BYTE = 1000 / (16 * 1024 * 1024);

/** A snapshot has about this share of the accounted size of the data. */
const SNAPSHOT_SHARE_OF_DATA = 1 / 2;

export interface SnapshotTakerParts {
  readonly replica: Replica;
  readonly files: SnapshotFiles;
  readonly log: WriteAheadLog;
  readonly limits: NodeLimits;
  readonly memory: MemoryBudget;
  readonly report: Log;
}

export class SnapshotTaker implements ReplicaComponent {
  readonly #parts: SnapshotTakerParts;
  #running: Promise<void> | null = null;
  #lastIndex: number;
  #lastStateHash: string | null = null;
  /** The replica's `applyingMs` when the last snapshot began. */
  #lastApplyingMs = 0;
  /** The memory of the entries after the last snapshot. */
  #laterBytes = 0;
  #stopped = false;
  #hasFailed = false;
  /** Called with true once this index is committed, or with false when the member stops. */
  #awaited: { readonly index: number; readonly resolve: (isCommitted: boolean) => void } | null = null;
  readonly #trailing: TrailingLog;
  readonly #window = new LogWindow();

  constructor(parts: SnapshotTakerParts) {
    this.#parts = parts;
    this.#trailing = new TrailingLog(parts.limits.trailingEntries, parts.limits.trailingBytesMax);
    this.#lastIndex = parts.replica.status.firstIndex - 1;
  }

  get isRunning(): boolean {
    return this.#running !== null;
  }

  /** True while a snapshot is in progress, unless the previous attempt failed. */
  get mayFreeSpace(): boolean {
    return this.isRunning && !this.#hasFailed;
  }

  /** The index of the newest snapshot. */
  get lastIndex(): number {
    return this.#lastIndex;
  }

  /** Null unless the last snapshot that this process took has this index. */
  stateHashAt(index: number): string | null {
    return index === this.#lastIndex ? this.#lastStateHash : null;
  }

  /** A member reads all entries after its snapshot into memory when it starts. This many would not fit; negative if they do. */
  get unreplayableBytes(): number {
    const { capacityBytes, marginBytes } = this.#parts.memory;
    return this.#laterBytes - capacityBytes + marginBytes;
  }

  /** Called on every tick, because fast writes can't wait for `check`. */
  checkMemory(): void {
    const isDue = this.#laterBytes > this.#parts.memory.capacityBytes / 2 && !this.#hasFailed;
    if (isDue && !this.#running && !this.#stopped) void this.take();
  }

  installed(): void {
    this.#laterBytes = 0;
  }

  applied({ index, payload }: Entry): void {
    this.#laterBytes += payload.length + ENTRY_MEMORY_BYTES;
    this.#trailing.add(index, payload.length);
    const { replica, limits, memory } = this.#parts;
    // A member that lacks more than this catches up faster with a snapshot. Near the limit, the data needs the memory (rule S17).
    const { dataBytes } = replica.state;
    const windowBytes = Math.max(
      limits.trailingBytesMax * memory.keptShare,
      Math.min(dataBytes * SNAPSHOT_SHARE_OF_DATA, limits.dataBytesMax - dataBytes),
    );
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
    if (this.#awaited && this.#awaited.index <= commitIndex) this.#awaited.resolve(true);
  }

  /**
   * Called once a second. Takes a snapshot if the log has grown enough, or if the disk is full and a snapshot would free part of
   * the log.
   */
  check(isDiskFull: boolean): void {
    const { replica, log, limits } = this.#parts;
    const entries = replica.appliedIndex - this.#lastIndex;
    if (this.#running || this.#stopped || entries <= 0) return;
    if (isDiskFull && log.coldSegments.length > 0) {
      void this.take();
      return;
    }
    const logBytes = Math.max(limits.snapshotLogBytes, Math.min(replica.state.dataBytes, 4 * limits.logMemoryBytesMax));
    const longEnough = log.diskBytes > logBytes + 2 * limits.segmentBytes;
    const isSlow =
      replica.applyingMs - this.#lastApplyingMs > Math.max(REPLAY_MS_MAX, replica.state.dataBytes * REPLAY_MS_PER_BYTE);
    if (longEnough || isSlow || this.unreplayableBytes > 0 || entries >= ENTRIES_BETWEEN_SNAPSHOTS_MAX) void this.take();
  }

  /**
   * The newest snapshot; takes one first if the newest is older than `indexMin`. Null if none can be taken that is new enough.
   */
  async newestFrom(indexMin: number): Promise<StoredSnapshot | null> {
    const { replica, files } = this.#parts;
    for (let taken = 0; ; taken += 1) {
      const newest = await files.newest();
      if (newest && newest.header.base.index >= indexMin) return newest;
      // The first `take` may have joined a snapshot that had already started and is also too old.
      if (taken === 2 || replica.appliedIndex < indexMin) return null;
      await this.take();
    }
  }

  async take(): Promise<void> {
    if (!this.#running) {
      const release = this.#parts.memory.holders.addCopy({ kind: 'transfer' });
      this.#running = this.#take().finally(() => {
        release();
        this.#running = null;
      });
    }
    await this.#running;
  }

  /** Takes a snapshot that starts now. One that is already running may be older than the data that it must replace. */
  async takeNew(): Promise<void> {
    await this.#running;
    await this.take();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#awaited?.resolve(false);
    await this.#running;
  }

  async #take(): Promise<void> {
    const { replica, files, log, report, memory } = this.#parts;
    const index = replica.appliedIndex;
    // Our own log may not be on disk up to this index yet. We need not wait for it: applied entries are committed, and at the
    // next start a snapshot that is ahead of the log is treated like one received from a leader. If we waited, a disk that is
    // always slightly behind would never free its log.
    const term = replica.termAt(index);
    // After a restart, the applied index can be older than the log in memory. Then the snapshot has to wait until this member has
    // caught up.
    if (term === null) return;
    const base = { index, term, configuration: replica.configurationAt(index) };
    const { featureLevel, stateHash } = replica.state;
    const coveredBytes = this.#laterBytes;
    this.#lastApplyingMs = replica.applyingMs;
    const chunks = replica.state.chunks({ isReusing: true });
    if (replica.status.commitIndex < index && !(await this.#isCommitted(index))) return;
    // Pages are copied while the snapshot is written. They can use the memory of these entries.
    this.#dropUnneeded(this.#trailing.through(index));
    try {
      const stored = await files.write({ base, featureLevel }, chunks, () => memory.isShort);
      await files.retainNewest();
      this.#lastIndex = index;
      this.#laterBytes = Math.max(0, this.#laterBytes - coveredBytes);
      this.#lastStateHash = stateHash;
      this.#hasFailed = false;
      if (this.#stopped) return;
      replica.enqueue({ type: 'compact', through: Math.min(this.#trailing.through(index), this.#lastIndexOnAllMembers()) });
      await log.compact(index);
      report.info({ event: 'snapshot-taken', index, term, bytes: stored.fileBytes }, 'took a snapshot');
    } catch (error) {
      this.#hasFailed = true;
      report.error({ event: 'snapshot-failed', index, error: errorMessage(error) }, 'failed to take a snapshot');
    }
  }

  /** A snapshot can't be rolled back. With an asynchronous protocol, the applied entries may still be discarded. */
  async #isCommitted(index: number): Promise<boolean> {
    if (this.#stopped) return false;
    const isCommitted = await new Promise<boolean>((resolve) => (this.#awaited = { index, resolve }));
    this.#awaited = null;
    return isCommitted;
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
    return Math.min(...lacked);
  }
}
