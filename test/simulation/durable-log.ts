/**
 * The part of a member's log that would survive a crash right now. It is read from the durable bytes of the segments, in the same
 * way as after a restart. Because it uses the disk and not the member's state, it shows if a member relies on more than its disk
 * contains.
 */
import type { HardState } from '../../src/replication/consensus/core.ts';
import type { LogRecord } from '../../src/replication/log/batch.ts';
import type { DurableView } from '../support/core-checker.ts';
import type { DurableFile, SimulatedDisk } from '../support/simulated-disk.ts';
import type { Build } from './builds.ts';

const WAL_FOLDER = '/wal';
const SNAPSHOTS_FOLDER = '/snapshots';

/**
 * The files in the folder that would be used after a crash: `current`, or `next` while the rename to `current` is not durable
 * (src/replication/log/data-folder.ts).
 */
export function durableFilesIn(disk: SimulatedDisk, folder: '' | '/wal' | '/snapshots'): readonly DurableFile[] {
  const name = disk.durableFiles('current').length > 0 ? 'current' : 'next';
  return disk.durableFiles(`${name}${folder}`);
}

interface ReadSegment {
  readonly name: string;
  readonly file: object;
  version: number;
  readonly salt: Buffer;
  readonly follows: number;
  batches: number;
  end: number;
}

export class DurableLog implements DurableView {
  readonly #build: Build;
  #disk: SimulatedDisk;
  #segments: ReadSegment[] = [];
  /** Terms of the entries from `#first` on. */
  #terms: number[] = [];
  #first = 1;
  #baseTerm: number | null = null;
  hardState: HardState = { term: 0, vote: null };

  constructor(build: Build, disk: SimulatedDisk) {
    this.#build = build;
    this.#disk = disk;
  }

  /** Uses the current disk, which is a new object after each start. */
  refresh(disk: SimulatedDisk): this {
    this.#disk = disk;
    const files = durableFilesIn(disk, WAL_FOLDER).filter(({ name }) => name.endsWith('.wal'));
    const first = files[0];
    while (this.#segments.length > 0 && first && this.#segments[0]!.name < first.name) this.#segments.shift();
    const isContinued = this.#segments.every((segment, position) => files[position]?.file === segment.file);
    if (!isContinued || (first && this.#segments.length === 0)) this.#begin();
    for (const [position, file] of files.entries()) this.#readOn(position, file);
    return this;
  }

  get lastIndex(): number {
    return this.#first + this.#terms.length - 1;
  }

  /** The log may only be cut before a durable snapshot. */
  get baseIndex(): number {
    return this.#newestSnapshot.index;
  }

  termAt(index: number): number | null {
    const entryTerm = index === this.#first - 1 ? this.#baseTerm : this.#terms[index - this.#first];
    if (entryTerm !== undefined && entryTerm !== null) return entryTerm;
    // If the log was cut right after the snapshot, only the snapshot knows the term.
    const { index: last, term } = this.#newestSnapshot;
    return index === last ? term : null;
  }

  /** Snapshots and checkpoints are named by the index and the term of their last entry. */
  get #newestSnapshot(): { readonly index: number; readonly term: number } {
    const newest = durableFilesIn(this.#disk, SNAPSHOTS_FOLDER)
      .filter(({ name }) => /\.(snapshot|checkpoint|copied)$/.test(name))
      .at(-1);
    const [index = 0, term = 0] = newest?.name.replace(/\..*/, '').split('-').map(Number) ?? [];
    return { index, term };
  }

  #begin(): void {
    this.#segments = [];
    this.#terms = [];
    this.#first = 1;
    this.#baseTerm = null;
    this.hardState = { term: 0, vote: null };
  }

  #readOn(position: number, { name, file, version, bytes }: DurableFile): void {
    let segment = this.#segments[position];
    if (!segment) {
      const reading = this.#build.readSegmentHeader(bytes, { min: 1, max: Number.MAX_SAFE_INTEGER });
      if (reading.type !== 'header') return;
      const { salt, follows, originIndex } = reading.header;
      if (position === 0) this.#first = originIndex + 1;
      segment = { name, file, version: -1, salt, follows, batches: 0, end: this.#build.SEGMENT_HEADER_BYTES };
      this.#segments.push(segment);
    }
    if (segment.version === version) return;
    segment.version = version;
    for (;;) {
      const reading = this.#build.readBatch(bytes, segment.end, segment.salt);
      if (reading.type !== 'batch' || reading.header.sequence !== segment.follows + segment.batches + 1) return;
      segment.batches += 1;
      segment.end = reading.end;
      this.hardState = reading.header.hardState;
      for (const record of reading.records) this.#apply(record);
    }
  }

  #apply(record: LogRecord): void {
    if (record.type === 'base') {
      this.#first = record.base.index + 1;
      this.#baseTerm = record.base.term;
      this.#terms = [];
    } else if (record.type === 'truncate') {
      if (record.from < this.#first) {
        this.#first = record.from;
        this.#terms = [];
      } else this.#terms.length = Math.min(this.#terms.length, record.from - this.#first);
    } else if (record.type === 'entries')
      for (const { index, term } of record.entries) if (index >= this.#first) this.#terms[index - this.#first] = term;
  }
}
