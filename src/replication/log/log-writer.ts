/** The writing side of the log: the queue, the batches, new segments, and recording the last sync when idle (rule S11). */
import type { HardState, Persist } from '../consensus/core.ts';
import { assert, present } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { Durations } from '../../base/durations.ts';
import type { MemberId } from '../../base/ids.ts';
import { encodeBatch, recordEntries } from './batch.ts';
import type { BatchHeader, EncodedBatch, LogRecord } from './batch.ts';
import { DiskError } from './disk.ts';
import type { Disk } from './disk.ts';
import { rememberPeers } from './replay.ts';
import type { OpenSegment, SegmentFiles, SegmentPlan } from './segment-files.ts';
import type { ColdSegment, PeerRecord, WriteAheadLog } from './types.ts';
import { KeptLog } from './kept-log.ts';
import type { Leftovers } from './kept-log.ts';
import { SEGMENT_HEADER_BYTES } from './segment.ts';
import { untilSpace } from './until-space.ts';

/** A batch takes waiting entries until it has at least this size. */
export const BATCH_BYTES = 4 * 1024 * 1024;
/** After this time without another batch, an empty one is written that contains X (rule S11). */
export const IDLE_SYNC_MS = 100;
/** If there is no space for a batch, the log retries after this time. */
export const NO_SPACE_RETRY_MS = 80;
/** Approximate size of an appended item without its payloads. Used for `pendingBytes` only. */
const OVERHEAD_BYTES = 64;
const RESOLVED = Promise.resolve();

export interface LogWriterParts {
  readonly disk: Disk;
  readonly folder: string;
  readonly clock: Clock;
  readonly persisted: (sequence: number) => void;
  readonly failed: (error: DiskError) => void;
  /** Space that the pages and the next checkpoint or snapshot need. The log leaves it free (rule S17). */
  readonly reserveBytes: () => number;
  readonly levels: { readonly min: number; readonly max: number };
  readonly files: SegmentFiles;
  /** Open for writing. It is durable since its first batch. */
  readonly segment: OpenSegment;
  readonly featureLevel: number;
  readonly lastBatch: number;
  readonly hardState: HardState;
  /** See `Protocol.isGapless`. */
  readonly isGapless: boolean;
  readonly lastIndex: number;
  readonly memory: Map<MemberId, PeerRecord>;
  /** Oldest first. The last one is `segment`. */
  readonly segments: ColdSegment[];
  readonly leftovers: Leftovers;
}

interface Waiting {
  readonly persist: Persist;
  readonly memory: readonly PeerRecord[];
  readonly bytes: number;
}

export class LogWriter implements WriteAheadLog {
  readonly syncs = new Durations();
  readonly kept: KeptLog;
  isWaitingForSpace = false;
  readonly #parts: LogWriterParts;
  readonly #memory: Map<MemberId, PeerRecord>;
  #isGapless: boolean;
  #segments: ColdSegment[];
  #segment: OpenSegment;
  #end: number;
  #featureLevel: number;
  #activeLevel: number;
  #hardState: HardState;
  /** The last index of the log: what is written, and what is appended. */
  #writtenIndex: number;
  #appendedIndex: number;
  #appendedSequence = 0;
  /** Numbers of the newest batch on disk, of the newest one with content, and X as stored on disk. */
  #lastBatch: number;
  #lastContent: number;
  #storedSyncedThrough: number;
  #writtenAtMs = 0;
  #waiting: Waiting[] = [];
  #pendingBytes = 0;
  #running: Promise<void> | null = null;
  #compacting: Promise<void> = Promise.resolve();
  #cancelIdle: (() => void) | null = null;
  #failure: DiskError | null = null;
  #closed = false;

  constructor(parts: LogWriterParts) {
    this.#parts = parts;
    this.kept = new KeptLog(parts);
    this.#memory = parts.memory;
    this.#isGapless = parts.isGapless;
    this.#segments = [...parts.segments];
    this.#segment = parts.segment;
    this.#end = parts.segment.end;
    this.#featureLevel = parts.featureLevel;
    this.#activeLevel = parts.featureLevel;
    this.#hardState = parts.hardState;
    this.#writtenIndex = parts.lastIndex;
    this.#appendedIndex = parts.lastIndex;
    this.#lastBatch = parts.lastBatch;
    this.#lastContent = parts.lastBatch;
    this.#storedSyncedThrough = parts.lastBatch;
    parts.files.prepareSpare(this.#reserveBytes);
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  get diskBytes(): number {
    return this.#segments.reduce((total, { fileBytes }) => total + fileBytes, 0);
  }

  get spareBytes(): number {
    return this.#parts.files.spareBytes;
  }

  get tailBytes(): number {
    return this.#segment.fileBytes - this.#end;
  }

  get batches(): number {
    return this.#lastBatch;
  }

  get coldSegments(): readonly ColdSegment[] {
    return this.#segments.slice(0, -1);
  }

  setGapless(isGapless: boolean): void {
    this.#isGapless = isGapless;
  }

  append(persist: Persist, memory: readonly PeerRecord[] = []): void {
    assert(!this.#closed, 'nothing is appended to a closed log');
    assert(persist.sequence > this.#appendedSequence, 'persists are appended in the order of their sequence');
    this.#appendedSequence = persist.sequence;
    this.#appendedIndex = endAfter(this.#appendedIndex, persist, this.#isGapless);
    if (this.#failure) return;
    const bytes = persist.entries.reduce((total, { payload }) => total + payload.length + OVERHEAD_BYTES, OVERHEAD_BYTES);
    this.#waiting.push({ persist, memory, bytes });
    this.#pendingBytes += bytes;
    this.#wake();
  }

  setFeatureLevel(level: number): void {
    const { min, max } = this.#parts.levels;
    assert(level >= min && level <= max, 'this build can write the active feature level');
    this.#activeLevel = level;
    if (this.#hasWork()) this.#wake();
  }

  compact(through: number): Promise<void> {
    this.#compacting = this.#compacting.then(() => this.#guard(() => this.#compact(through)));
    return this.#compacting;
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#stopIdleTimer();
    while (this.#running) await this.#running;
    await this.#compacting;
    await this.#guard(async () => {
      if (this.#storedSyncedThrough < this.#lastContent) await this.#writeBatch([]);
      await this.kept.close();
    });
    await this.#segment.file.close();
    await this.#parts.files.close();
  }

  #wake(): void {
    if (!this.#failure) this.#running ??= this.#run();
  }

  /** Writes batches while there is work. The first one may be empty. */
  async #run(): Promise<void> {
    // Lets the caller append everything from its current turn, so that it becomes one batch.
    await RESOLVED;
    try {
      while (!this.#failure) {
        await this.#writeBatch(this.#takeBatch());
        if (!this.#hasWork()) break;
      }
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#fail(error);
    }
    this.#running = null;
    this.#startIdleTimer();
  }

  #hasWork(): boolean {
    return this.#waiting.length > 0 || this.#activeLevel !== this.#featureLevel;
  }

  /** After a disk error, the log stops: it reports the error once and acknowledges nothing more (rule S10). */
  async #guard(act: () => Promise<void>): Promise<void> {
    if (this.#failure) return;
    try {
      await act();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#fail(error);
    }
  }

  #fail(error: DiskError): void {
    if (this.#failure) return;
    this.#failure = error;
    this.#waiting = [];
    this.#pendingBytes = 0;
    this.#stopIdleTimer();
    this.#parts.failed(error);
  }

  /** Later batches don't cancel the timer, because that is expensive. When it fires, it checks how long the log has been idle. */
  #startIdleTimer(): void {
    if (this.#cancelIdle || this.#failure || this.#closed || this.#storedSyncedThrough >= this.#lastContent) return;
    this.#cancelIdle = this.#parts.clock.schedule(this.#msUntilIdle, () => {
      this.#cancelIdle = null;
      if (this.#running) return;
      if (this.#msUntilIdle > 0) this.#startIdleTimer();
      else if (this.#storedSyncedThrough < this.#lastContent) this.#wake();
    });
  }

  get #msUntilIdle(): number {
    return Math.floor(this.#writtenAtMs + IDLE_SYNC_MS - this.#parts.clock.monotonicMs());
  }

  #stopIdleTimer(): void {
    this.#cancelIdle?.();
    this.#cancelIdle = null;
  }

  /** Takes up to about BATCH_BYTES. A new base starts a segment, so it must be the first in its batch. */
  #takeBatch(): Waiting[] {
    let count = 0;
    let bytes = 0;
    for (const each of this.#waiting) {
      if (count > 0 && (bytes >= BATCH_BYTES || each.persist.base !== null)) break;
      count += 1;
      bytes += each.bytes;
    }
    return this.#waiting.splice(0, count);
  }

  async #writeBatch(batch: readonly Waiting[]): Promise<void> {
    const newest = batch.at(-1)?.persist;
    const originIndex = this.#writtenIndex;
    const records: LogRecord[] = [];
    const changed: PeerRecord[] = [];
    let bytes = 0;
    let lowestIndex = Number.POSITIVE_INFINITY;
    let highestIndex = 0;
    for (const each of batch) {
      rememberPeers(this.#memory, each.memory);
      for (const record of each.memory) changed.push(record);
      this.#writtenIndex = endAfter(this.#writtenIndex, each.persist, this.#isGapless);
      addRecords(records, each.persist);
      lowestIndex = Math.min(lowestIndex, each.persist.entries[0]?.index ?? lowestIndex);
      highestIndex = Math.max(highestIndex, each.persist.entries.at(-1)?.index ?? 0);
      bytes += each.bytes;
    }
    if (newest) this.#hardState = newest.hardState;
    if (newest?.commitIndex !== undefined) records.push({ type: 'committed', through: newest.commitIndex });
    const header = { sequence: this.#lastBatch + 1, syncedThrough: this.#lastBatch, hardState: this.#hardState };
    const startedMs = this.#parts.clock.monotonicMs();
    const startsNewLog = newest !== undefined && batch[0]?.persist.base !== null;
    const inPlace = startsNewLog ? null : this.#encodeInPlace(header, records, changed);
    if (inPlace) {
      await this.#untilSpace(() => this.#segment.file.writeDurably(this.#end, inPlace.chunks));
      this.#end += inPlace.bytes;
    } else await this.#writeToNewSegment(header, records, originIndex);
    this.#writtenAtMs = this.#parts.clock.monotonicMs();
    this.syncs.add(this.#writtenAtMs - startedMs);
    // A compaction may have failed in the meantime. After `failed`, nothing is acknowledged.
    if (this.#failure) return;
    this.#lastBatch = header.sequence;
    this.#storedSyncedThrough = inPlace ? header.syncedThrough : header.sequence;
    if (newest) this.#lastContent = header.sequence;
    this.#trackEntries(highestIndex, startsNewLog);
    const start = inPlace ? this.#end - inPlace.bytes : SEGMENT_HEADER_BYTES;
    if (highestIndex > 0) this.kept.add(this.#segment, { start, end: this.#end, lowestIndex, highestIndex });
    this.#pendingBytes -= bytes;
    if (newest) this.#parts.persisted(newest.sequence);
  }

  /** Null if the batch doesn't belong into the current segment, or doesn't fit. */
  #encodeInPlace(header: BatchHeader, records: LogRecord[], changed: readonly PeerRecord[]): EncodedBatch | null {
    if (this.#activeLevel !== this.#featureLevel) return null;
    const { salt, fileBytes } = this.#segment;
    const batch = encodeBatch(salt, header, changed.length > 0 ? [...records, { type: 'memory', peers: changed }] : records);
    return this.#end + batch.bytes > fileBytes ? null : batch;
  }

  /** The first batch repeats everything we remember about all peers, so that older segments can be deleted. */
  async #writeToNewSegment(header: BatchHeader, records: LogRecord[], originIndex: number): Promise<void> {
    const memory: LogRecord = { type: 'memory', peers: [...this.#memory.values()] };
    const featureLevel = this.#activeLevel;
    const previous = this.#segment;
    const plan: SegmentPlan = {
      sequence: previous.sequence + 1,
      follows: header.syncedThrough,
      originIndex,
      featureLevel,
      batch: header,
      records: [memory, ...records],
    };
    const segment = await this.#untilSpace(() => this.#parts.files.create(plan, this.#reserveBytes));
    this.#segment = segment;
    this.#end = segment.end;
    this.#featureLevel = featureLevel;
    const full = present(this.#segments.pop(), 'there is always a segment');
    this.#segments.push({ ...full, lastBatch: header.syncedThrough });
    const { path, fileBytes } = segment;
    this.#segments.push({ path, fileBytes, highestIndex: 0, lastBatch: header.sequence });
    await previous.file.close();
    this.#parts.files.prepareSpare(this.#reserveBytes);
  }

  /**
   * On a full disk nothing is acknowledged, as if the disk were hanging, until a snapshot allows compaction or someone frees space. All
   * earlier batches are durable, and each attempt writes the whole batch again, so the process does not have to exit (rule S10).
   */
  async #untilSpace<Value>(write: () => Promise<Value>): Promise<Value> {
    const mayWait = (): boolean => (this.isWaitingForSpace = !this.#closed);
    const written = await untilSpace(write, this.#parts.clock, NO_SPACE_RETRY_MS, mayWait);
    this.isWaitingForSpace = false;
    return written;
  }

  /** A snapshot can't free anything if there is only one segment. The log then uses the reserve, to let deletions through. */
  get #reserveBytes(): number {
    return this.#segments.length > 1 ? this.#parts.reserveBytes() : 0;
  }

  #trackEntries(highestIndex: number, startsNewLog: boolean): void {
    // After a new base, the entries in older segments are obsolete.
    if (startsNewLog) this.#segments = this.#segments.map((segment) => ({ ...segment, highestIndex: 0 }));
    const last = present(this.#segments.at(-1), 'there is always a segment');
    const { path, fileBytes, lastBatch } = last;
    if (highestIndex > last.highestIndex)
      this.#segments[this.#segments.length - 1] = { path, fileBytes, highestIndex, lastBatch };
  }

  async #compact(through: number): Promise<void> {
    for (;;) {
      const oldest = this.#segments[0];
      if (!oldest || this.#segments.length === 1 || oldest.highestIndex > through) return;
      await this.kept.retire(oldest.path);
      // One at a time: if a later removal survived a crash but an earlier one did not, a segment would seem to be missing.
      await this.#parts.disk.syncFolder(this.#parts.folder);
      this.#segments.shift();
    }
  }
}

/** The last index of the log after `persist`. */
function endAfter(lastIndex: number, persist: Persist, isGapless: boolean): number {
  let end = persist.base === null ? lastIndex : persist.base.index;
  if (persist.truncateFrom !== null) {
    assert(persist.truncateFrom >= 1 && persist.truncateFrom <= end + 1, 'a truncation begins within the log, or right after it');
    end = persist.truncateFrom - 1;
  }
  for (const { index } of persist.entries) {
    assert(!isGapless || index === end + 1, 'entries must be contiguous with each other and with the log');
    end = Math.max(end, index);
  }
  return end;
}

function addRecords(records: LogRecord[], { base, truncateFrom, entries }: Persist): void {
  if (base !== null) records.push({ type: 'base', base });
  if (truncateFrom !== null) records.push({ type: 'truncate', from: truncateFrom });
  if (entries.length === 1) records.push({ type: 'entries', entries });
  else for (const record of recordEntries(entries)) records.push(record);
}
