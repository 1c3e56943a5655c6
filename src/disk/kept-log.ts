/**
 * Reads entries back from the segments that this process has written, for members that are behind. A segment that the member's own log no
 * longer needs can stay under a temporary name, so a start doesn't read it, but deletes it.
 */
import { freeMemory } from '../base/free-memory.ts';
import { Semaphore } from '../base/semaphore.ts';
import type { Entry } from '../consensus/core.ts';
import { readBatch } from './batch.ts';
import { DiskError } from './disk.ts';
import type { Disk } from './disk.ts';
import { TEMPORARY_SUFFIX } from './durable-file.ts';
import type { OpenSegment } from './segment-files.ts';

/** Batches are read in spans of about this size. */
const SPAN_BYTES = 512 * 1024;

interface Span {
  readonly start: number;
  end: number;
  lowestIndex: number;
  highestIndex: number;
}

interface KeptSegment extends Pick<OpenSegment, 'sequence' | 'salt' | 'fileBytes'> {
  path: string;
  readonly spans: Span[];
  highestIndex: number;
  isRetired: boolean;
}

export class KeptLog {
  /** The entries after this index can be read. */
  floor: number;
  /** The size of the segments that are only kept for others. */
  bytes = 0;
  readonly #disk: Disk;
  /** Oldest first. */
  readonly #segments: KeptSegment[] = [];
  /** No file is read while it is renamed. */
  readonly #turns = new Semaphore(1);
  #wanted = { after: Number.POSITIVE_INFINITY, bytesMax: 0 };

  constructor(disk: Disk, lastIndex: number) {
    this.#disk = disk;
    this.floor = lastIndex;
  }

  /** Notes a durable batch with entries. */
  add({ sequence, path, salt, fileBytes }: OpenSegment, batch: Span): void {
    let segment = this.#segments.at(-1);
    if (segment?.sequence !== sequence)
      this.#segments.push((segment = { sequence, path, salt, fileBytes, spans: [], highestIndex: 0, isRetired: false }));
    segment.highestIndex = Math.max(segment.highestIndex, batch.highestIndex);
    const span = segment.spans.at(-1);
    if (!span || batch.end - span.start > SPAN_BYTES) segment.spans.push(batch);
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
      this.bytes += segment.fileBytes;
      await this.#trim();
      if (this.#segments.includes(segment)) await this.#disk.rename(path, (segment.path = path + TEMPORARY_SUFFIX));
    });
  }

  /** From now on, it keeps the entries after this index, or the newest `bytesMax` of them. @throws DiskError */
  async keep(after: number, bytesMax: number): Promise<void> {
    this.#wanted = { after, bytesMax };
    if (this.#unwanted) await this.#turns.run(() => this.#trim());
  }

  get #unwanted(): KeptSegment | null {
    const [oldest] = this.#segments;
    return oldest?.isRetired && (oldest.highestIndex <= this.#wanted.after || this.bytes > this.#wanted.bytesMax) ? oldest : null;
  }

  async #trim(): Promise<void> {
    for (let oldest = this.#unwanted; oldest; oldest = this.#unwanted) {
      this.floor = Math.max(this.floor, oldest.highestIndex);
      await this.#disk.remove(oldest.path);
      this.#segments.shift();
      this.bytes -= oldest.fileBytes;
    }
  }

  /**
   * The last entry that was written for this index, and some that follow it. Those may have been replaced later. None if it is gone.
   * @throws DiskError, also for damage
   */
  read(from: number): Promise<Entry[]> {
    return this.#turns.run(async () => {
      for (const segment of this.#segments.toReversed()) {
        const spans = segment.spans.filter(({ lowestIndex, highestIndex }) => lowestIndex <= from && from <= highestIndex);
        for (const span of spans.reverse()) {
          const written = await this.#entriesIn(segment, span);
          const entries: Entry[] = [];
          for (let entry = written.get(from); entry; entry = written.get(entry.index + 1)) entries.push(entry);
          if (entries.length > 0) return entries;
        }
      }
      return [];
    });
  }

  async #entriesIn({ path, salt }: KeptSegment, { start, end }: Span): Promise<Map<number, Entry>> {
    const file = await this.#disk.open(path);
    let bytes: Buffer;
    try {
      bytes = await file.read(start, end - start);
    } finally {
      await file.close();
    }
    const entries = new Map<number, Entry>();
    for (let offset = 0; offset < end - start;) {
      const batch = readBatch(bytes, offset, salt);
      if (batch.type !== 'batch') throw new DiskError('EIO', `${path} is damaged at byte ${start + offset}`);
      for (const record of batch.records)
        if (record.type === 'entries') for (const entry of record.entries) entries.set(entry.index, entry);
      offset = batch.end;
    }
    freeMemory(bytes);
    return entries;
  }
}
