/**
 * Creates segment files. A spare file is filled with zeros in advance, before it is needed. Then the header and the first batch
 * are written and synced, the file gets its name, and the folder is synced. Later batches overwrite the zeros, so a sync does not
 * have to update the length of the file or allocate blocks.
 */
import type { Random } from '../../base/random.ts';
import { encodeBatch } from './batch.ts';
import type { BatchHeader, EncodedBatch, LogRecord } from './batch.ts';
import { DiskError } from './disk.ts';
import type { Disk, DiskFile } from './disk.ts';
import { pathIn, publish, TEMPORARY_SUFFIX } from './durable-file.ts';
import { isNoSpace } from './errno.ts';
import { encodeSegmentHeader, SALT_BYTES, SEGMENT_HEADER_BYTES, segmentName } from './segment.ts';
import type { SegmentOwner } from './segment.ts';

/**
 * Linux caches a file in units as large as the writes that filled them, and visits all blocks of a unit whenever one is synced.
 * So larger writes make every later sync more expensive, while smaller ones need too many turns of a busy event loop.
 */
const ZEROS = Buffer.alloc(256 * 1024);
/** The zeros are synced in parts of this size, because a sync of the log has to wait for a whole part. */
const ZEROS_PER_SYNC_BYTES = 4 * 1024 * 1024;

const FIRST_SHARE_MIN = 1 / 8;

export interface SegmentPlan {
  readonly sequence: number;
  readonly follows: number;
  readonly originIndex: number;
  readonly featureLevel: number;
  readonly batch: BatchHeader;
  readonly records: readonly LogRecord[];
}

export interface OpenSegment {
  readonly sequence: number;
  readonly path: string;
  readonly file: DiskFile;
  readonly salt: Buffer;
  readonly fileBytes: number;
  /** Where the next batch is written. */
  readonly end: number;
}

type Stretch = Readonly<Record<'start' | 'end', number>>;

interface Spare {
  readonly name: string;
  readonly file: DiskFile;
}

export class SegmentFiles {
  /** What the spare file takes so far. */
  spareBytes = 0;
  readonly #disk: Disk;
  readonly #folder: string;
  readonly #owner: SegmentOwner;
  readonly #random: Random;
  readonly #segmentBytes: number;
  #spare: Promise<Spare | DiskError> | null = null;
  #spares = 0;

  constructor(disk: Disk, folder: string, owner: SegmentOwner, random: Random, segmentBytes: number) {
    this.#disk = disk;
    this.#folder = folder;
    this.#owner = owner;
    this.#random = random;
    this.#segmentBytes = segmentBytes;
  }

  /**
   * Starts to fill the next segment with zeros, unless this is already running. An error here is not reported, because it occurs
   * again in `create`.
   * @param reserveBytes must stay free
   */
  prepareSpare(reserveBytes: number): void {
    this.#spare ??= this.#writeSpare(reserveBytes).catch((error: unknown) => {
      if (error instanceof DiskError) return error;
      throw error;
    });
  }

  /**
   * Creates a segment that is durable, including its first batch. Replaces a segment with the same number.
   * @param reserveBytes must stay free
   * @throws DiskError. After a lack of space, the call can be repeated with the same plan
   */
  async create(plan: SegmentPlan, reserveBytes = 0, wantedBytes = this.#segmentBytes): Promise<OpenSegment> {
    const salt = Buffer.from(this.#random.hex(2 * SALT_BYTES), 'hex');
    const batch = encodeBatch(salt, plan.batch, plan.records);
    const end = SEGMENT_HEADER_BYTES + batch.bytes;
    const fileBytes = Math.max(wantedBytes, end);
    const spare = await this.#takeSpare(reserveBytes, { start: end, end: wantedBytes });
    const name = segmentName(plan.sequence);
    try {
      await this.#fill(spare.file, plan, salt, batch, fileBytes);
      await publish(this.#disk, this.#folder, spare.name, name);
    } catch (error) {
      if (isNoSpace(error)) await this.#discard(spare);
      throw error;
    }
    this.spareBytes = 0;
    return { sequence: plan.sequence, path: pathIn(this.#folder, name), file: spare.file, salt, fileBytes, end };
  }

  /** For a start. The spare file that it has deleted may have left a little less room than it took, so a shorter segment will do. */
  async createFirst(plan: SegmentPlan): Promise<OpenSegment> {
    for (let wantedBytes = this.#segmentBytes; ; wantedBytes = Math.floor(wantedBytes / 2)) {
      try {
        return await this.create(plan, 0, wantedBytes);
      } catch (error) {
        if (!isNoSpace(error) || wantedBytes <= this.#segmentBytes * FIRST_SHARE_MIN) throw error;
      }
    }
  }

  async #fill(file: DiskFile, plan: SegmentPlan, salt: Buffer, batch: EncodedBatch, allocatedBytes: number): Promise<void> {
    const { featureLevel, sequence, follows, originIndex } = plan;
    const owner = this.#owner;
    const header = encodeSegmentHeader({ featureLevel, owner, sequence, follows, originIndex, allocatedBytes, salt });
    await file.writeDurably(0, [header, ...batch.chunks]);
  }

  /** On a disk that is filling up, the spare file stays. The next start deletes it, and then has room for its new segment. */
  async close(): Promise<void> {
    const spare = await this.#spare;
    this.#spare = null;
    if (!spare || spare instanceof DiskError) return;
    await spare.file.close();
    const space = await this.#disk.space().catch(() => null);
    if (!space || space.freeBytes >= 2 * this.#segmentBytes) await this.#disk.remove(pathIn(this.#folder, spare.name));
  }

  /** A start needs room for one segment, so the spare file is only used up if there is room for the next one. */
  async #takeSpare(reserveBytes: number, zeros: Stretch): Promise<Spare> {
    const prepared = await this.#spare;
    const ready = prepared instanceof DiskError ? null : prepared;
    if (reserveBytes > 0) await this.#ensureFreeSpace(reserveBytes + (ready ? 0 : this.#segmentBytes));
    this.#spare = null;
    return ready ?? this.#writeSpare(0, zeros);
  }

  /** @param zeros may leave out what is written next, which would take its space twice on a file system that copies on write */
  async #writeSpare(reserveBytes: number, zeros: Stretch = { start: 0, end: this.#segmentBytes }): Promise<Spare> {
    if (reserveBytes > 0) await this.#ensureFreeSpace(reserveBytes);
    this.#spares += 1;
    const name = `${this.#spares}.segment${TEMPORARY_SUFFIX}`;
    const file = await this.#disk.open(pathIn(this.#folder, name), { create: true });
    try {
      const start = zeros.start - (zeros.start % ZEROS.length);
      for (let at = start; at < zeros.end; at += ZEROS.length) {
        if (at > start && at % ZEROS_PER_SYNC_BYTES === 0) await file.datasync();
        await file.write(at, [ZEROS.subarray(0, Math.min(ZEROS.length, zeros.end - at))]);
        this.spareBytes = Math.min(zeros.end, at + ZEROS.length);
      }
      // For speed, not for safety: otherwise, the next commit's sync would also have to write these zeros.
      await file.datasync();
    } catch (error) {
      await this.#discard({ name, file });
      throw error;
    }
    return { name, file };
  }

  async #discard({ name, file }: Spare): Promise<void> {
    await file.close();
    await this.#disk.remove(pathIn(this.#folder, name));
    this.spareBytes = 0;
  }

  async #ensureFreeSpace(reserveBytes: number): Promise<void> {
    // If the free space is unknown, the write itself fails if there is too little.
    const space = await this.#disk.space().catch(() => null);
    if (!space || space.freeBytes >= this.#segmentBytes + reserveBytes) return;
    throw new DiskError(
      'ENOSPC',
      `not enough disk space for a log segment: ${space.freeBytes} bytes free, ${reserveBytes} reserved for the data`,
    );
  }
}
