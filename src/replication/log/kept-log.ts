/**
 * Reads entries back from segments, for members that are behind, and for the readers that hold the log (log-holds.ts). A segment that the
 * member's own log no longer needs can stay under a temporary name, so a start doesn't replay it. Only a hold keeps it beyond a restart.
 */
import { Semaphore } from '../../base/semaphore.ts';
import type { Entry } from '../consensus/core.ts';
import type { Disk } from './disk.ts';
import { isTemporary, pathIn, TEMPORARY_SUFFIX } from './durable-file.ts';
import { HOLDS_FILE, readHolds, writeHolds } from './log-holds.ts';
import type { LogHolds } from './log-holds.ts';
import { isNoteFile, NoteFiles } from './note-files.ts';
import type { IndexRange, NoteBlock } from './note-files.ts';
import type { OpenSegment } from './segment-files.ts';
import { entriesIn, scanSpans, SPAN_BYTES } from './segment-spans.ts';
import type { Span, SpannedSegment } from './segment-spans.ts';

/** With its highest index and its size. */
const RETIRED_NAME = /^\d+\.wal\.(\d+)-(\d+)\.new$/;

/** What an earlier process has kept. */
export interface Leftovers {
  readonly holds: LogHolds;
  readonly names: readonly string[];
}

export interface KeptLogParts {
  readonly disk: Disk;
  readonly folder: string;
  readonly lastIndex: number;
  /** The member's own log at the start. The last one is `segment`. */
  readonly segments: readonly Pick<KeptSegment, 'path' | 'fileBytes' | 'highestIndex'>[];
  readonly segment: OpenSegment;
  readonly leftovers: Leftovers;
}

interface KeptSegment {
  path: string;
  readonly fileBytes: number;
  highestIndex: number;
  isRetired: boolean;
  /** What this process has written. */
  written: SpannedSegment | null;
  /** What was there at the start ends here. It is only scanned when a reader needs it. */
  readonly earlierEnd: number;
  earlier: SpannedSegment | null;
}

/**
 * Removes the temporary files of a log, except for those that a hold needs.
 * @param neededBytes unless this much is free, they go too
 * @throws DiskError
 */
export async function sortLeftovers(disk: Disk, folder: string, neededBytes: number): Promise<Leftovers> {
  const all = (await disk.list(folder)).filter(isTemporary);
  const found = await readHolds(disk, folder, all).catch(() => new Map<string, number>());
  const hasRoom = found.size > 0 && ((await disk.space().catch(() => null))?.freeBytes ?? Number.MAX_VALUE) >= neededBytes;
  const stays = (name: string): boolean => hasRoom && (name === HOLDS_FILE || isNoteFile(name) || RETIRED_NAME.test(name));
  for (const name of all) if (!stays(name)) await disk.remove(pathIn(folder, name));
  return { holds: hasRoom ? found : new Map(), names: all.filter(stays) };
}

export class KeptLog {
  /** This process has written the entries after this index, and `read` finds them. */
  floor: number;
  /** Entries up to this index have been deleted. */
  goneThrough = 0;
  /** The lowest index of all holds. */
  heldAfter = Number.POSITIVE_INFINITY;
  readonly #disk: Disk;
  readonly #folder: string;
  /** Oldest first. */
  readonly #segments: KeptSegment[] = [];
  #retiredBytes = 0;
  readonly #notes: NoteFiles;
  #holds: LogHolds = new Map();
  /** No file is read while it is renamed. */
  readonly #turns = new Semaphore(1);
  #wanted = { after: Number.POSITIVE_INFINITY, bytesMax: 0, heldBytesMax: Number.POSITIVE_INFINITY };
  #isClosed = false;

  constructor({ disk, folder, lastIndex, segments, segment, leftovers }: KeptLogParts) {
    [this.#disk, this.#folder, this.floor] = [disk, folder, lastIndex];
    this.#notes = new NoteFiles(disk, folder, leftovers.names);
    this.#setHolds(leftovers.holds);
    for (const [name, highest, size] of leftovers.names.map((each) => RETIRED_NAME.exec(each)).filter((each) => each !== null)) {
      const file = { path: pathIn(folder, name), fileBytes: Number(size), highestIndex: Number(highest) };
      this.#segments.push({ ...file, isRetired: true, written: null, earlierEnd: file.fileBytes, earlier: null });
      this.#retiredBytes += file.fileBytes;
    }
    for (const { path, fileBytes, highestIndex } of segments.filter((each) => each.highestIndex > 0)) {
      const earlierEnd = path === segment.path ? segment.end : fileBytes;
      this.#segments.push({ path, fileBytes, highestIndex, isRetired: false, written: null, earlierEnd, earlier: null });
    }
  }

  /** The size of the files that are only kept for others. */
  get bytes(): number {
    return this.#retiredBytes + this.#notes.bytes;
  }

  get holds(): LogHolds {
    return this.#holds;
  }

  get notedRanges(): readonly IndexRange[] {
    return this.#notes.ranges;
  }

  /** Notes a durable batch with entries. */
  add({ path, salt, fileBytes }: OpenSegment, batch: Span): void {
    let segment = this.#segments.at(-1);
    if (segment?.path !== path) {
      segment = { path, fileBytes, highestIndex: 0, isRetired: false, written: null, earlierEnd: 0, earlier: null };
      this.#segments.push(segment);
    }
    segment.highestIndex = Math.max(segment.highestIndex, batch.highestIndex);
    const { spans } = (segment.written ??= { salt, spans: [] });
    const span = spans.at(-1);
    if (!span || batch.end - span.start > SPAN_BYTES) spans.push(batch);
    else {
      span.end = batch.end;
      span.lowestIndex = Math.min(span.lowestIndex, batch.lowestIndex);
      span.highestIndex = Math.max(span.highestIndex, batch.highestIndex);
    }
  }

  /** Takes the oldest segment out of the member's own log. @throws DiskError */
  retire(path: string): Promise<void> {
    return this.#turns.run(async () => {
      const segment = this.#segments.find((each) => each.path === path);
      if (!segment) return this.#disk.remove(path);
      segment.isRetired = true;
      this.#retiredBytes += segment.fileBytes;
      await this.#trim();
      if (!this.#segments.includes(segment)) return;
      segment.path = `${path}.${segment.highestIndex}-${segment.fileBytes}${TEMPORARY_SUFFIX}`;
      await this.#disk.rename(path, segment.path);
    });
  }

  /**
   * From now on, it keeps the entries after this index, or the newest `bytesMax` of them.
   * @param heldBytesMax a hold that needs more ends
   * @throws DiskError
   */
  async keep(after: number, bytesMax: number, heldBytesMax: number): Promise<void> {
    this.#wanted = { after, bytesMax, heldBytesMax };
    const hasOldNotes = (this.#notes.ranges[0]?.last ?? Number.NaN) <= this.heldAfter;
    if (this.#unwanted || hasOldNotes) await this.#inTurn(() => this.#trim());
  }

  /** It takes effect at once, and survives a restart once this has resolved. @param after null ends the hold @throws DiskError */
  async hold(reader: string, after: number | null): Promise<void> {
    const index = after === null ? undefined : Math.max(after, this.goneThrough);
    if (index === this.#holds.get(reader)) return;
    const others = [...this.#holds].filter(([name]) => name !== reader);
    this.#setHolds(new Map(index === undefined ? others : [...others, [reader, index]]));
    await this.#inTurn(() => writeHolds(this.#disk, this.#folder, this.#holds));
  }

  #setHolds(holds: LogHolds): void {
    [this.#holds, this.heldAfter] = [holds, Math.min(...holds.values())];
  }

  /** Leaves only what the holds need. @throws DiskError */
  async close(): Promise<void> {
    this.#wanted = { ...this.#wanted, after: Number.POSITIVE_INFINITY };
    this.#isClosed = true;
    await this.#turns.run(() => this.#trim());
  }

  /** After `close`, the folder may belong to the next log. */
  async #inTurn(change: () => Promise<void>): Promise<void> {
    if (!this.#isClosed) await this.#turns.run(change);
  }

  get #unwanted(): KeptSegment | null {
    const [[oldest], { after, bytesMax, heldBytesMax }] = [this.#segments, this.#wanted];
    if (!oldest?.isRetired) return null;
    const isForMembers = oldest.highestIndex > Math.max(after, this.floor) && this.bytes <= bytesMax;
    return isForMembers || (oldest.highestIndex > this.heldAfter && this.bytes <= heldBytesMax) ? null : oldest;
  }

  async #trim(): Promise<void> {
    const { size } = this.#holds;
    await this.#notes.dropThrough(this.heldAfter);
    for (let oldest = this.#unwanted; oldest; oldest = this.#unwanted) {
      this.floor = Math.max(this.floor, oldest.highestIndex);
      this.goneThrough = Math.max(this.goneThrough, oldest.highestIndex);
      // The rest of the log is of no use to a reader that lacks these entries.
      this.#setHolds(new Map([...this.#holds].filter(([, after]) => after >= this.goneThrough)));
      await this.#disk.remove(oldest.path);
      this.#segments.shift();
      this.#retiredBytes -= oldest.fileBytes;
      await this.#notes.dropThrough(this.heldAfter);
    }
    if (this.#holds.size >= size) return;
    // This may run for a compaction, which must not fail for lack of space.
    await writeHolds(this.#disk, this.#folder, this.#holds).catch(() => writeHolds(this.#disk, this.#folder, new Map()));
  }

  /** Does nothing without room for it. @throws DiskError */
  async writeNotes(block: NoteBlock): Promise<void> {
    if (this.#notes.bytes + block.bytes.length <= this.#wanted.heldBytesMax) await this.#inTurn(() => this.#notes.write(block));
  }

  /** The block with the note on this entry; null if there is none. @throws DiskError, also for damage */
  readNotes(index: number): Promise<NoteBlock | null> {
    return this.#turns.run(() => this.#notes.read(index));
  }

  /**
   * The last entry that was written for this index, and some that follow it. Those may have been replaced later. None if it is gone.
   * @throws DiskError, also for damage
   */
  read(from: number): Promise<Entry[]> {
    return this.#turns.run(async () => {
      for (const { path, written } of this.#segments.toReversed()) {
        const entries = await this.#entriesFrom(path, written, from, () => true);
        if (entries.length > 0) return entries;
      }
      return [];
    });
  }

  /**
   * Like `read`, for a caller that can tell the right entry from those that it has replaced. This includes the entries of earlier processes.
   * @throws DiskError, also for damage
   */
  async find(from: number, isRight: (entry: Entry) => boolean): Promise<Entry[]> {
    // Each segment has its own turn, so that a compaction never waits long.
    for (const segment of this.#segments.filter(({ highestIndex }) => highestIndex >= from)) {
      const entries = await this.#turns.run(async () => {
        if (!this.#segments.includes(segment)) return [];
        const { path, earlierEnd, written } = segment;
        if (earlierEnd > 0) segment.earlier ??= await scanSpans(this.#disk, path, earlierEnd);
        const newer = await this.#entriesFrom(path, written, from, isRight);
        return newer.length > 0 ? newer : this.#entriesFrom(path, segment.earlier, from, isRight);
      });
      if (entries.length > 0 || from <= this.goneThrough) return entries;
    }
    return [];
  }

  async #entriesFrom(
    path: string,
    part: SpannedSegment | null,
    from: number,
    isRight: (entry: Entry) => boolean,
  ): Promise<Entry[]> {
    if (!part) return [];
    const spans = part.spans.filter(({ lowestIndex, highestIndex }) => lowestIndex <= from && from <= highestIndex);
    for (const span of spans.reverse()) {
      const written = await entriesIn(this.#disk, path, part.salt, span);
      const entries: Entry[] = [];
      for (let entry = written.get(from); entry; entry = written.get(entry.index + 1)) entries.push(entry);
      if (entries[0] && isRight(entries[0])) return entries;
    }
    return [];
  }
}
