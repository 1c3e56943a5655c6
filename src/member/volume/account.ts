/**
 * The one account of a member's disk space (rule S17, docs/how-it-works/pages.md#space). A measurement finds out how much the pages and the
 * log can have together. Their own changes don't affect that, so the balance is exact at any time, apart from what others have written since.
 *
 * If the file system keeps what is overwritten, each page that is written takes new space, and a free page is no room until the file has shrunk.
 */
import type { BallastNeeds } from '../../replication/log/ballast.ts';
import type { Disk } from '../../replication/log/disk.ts';
import type { WriteAheadLog } from '../../replication/log/types.ts';
import { FILE_BYTES_MAX, PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { MemberPages } from '../cache/member-pages.ts';
import type { Replica } from '../replica/replica.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

/** Beside its own segments, the log needs a spare one, and a start needs another one once that is taken. */
const EXTRA_SEGMENTS = 2;
/** The reserve for changes grows with the pages, up to a limit. */
const RESERVE_SHARE = 1 / 16;
const GROWING_RESERVE_BYTES_MAX = 1024 * MIB;
/** If free pages are no room, the reserve has to last through the deletes, and until the tidier has shortened the file. */
const COPYING_RESERVE_SHARE = 1 / 3;
/** A full disk counts as free again with this many times the reserve, so that the state does not flap. */
const RECOVERY_FACTOR = 1.25;
const STEP_BYTES_MIN = 128 * KIB;

/** A member applies an entry while this share of its spare space is free for pages. The log gets the rest. */
export const PAGES_SHARE = 1 / 2;

export interface VolumeAccountParts {
  readonly disk: Pick<Disk, 'space'>;
  readonly replica: Pick<Replica, 'state' | 'appliedIndex'>;
  readonly pages: Pick<MemberPages, 'store' | 'occupiedBytes' | 'keepsOverwritten'>;
  readonly log: WriteAheadLog;
  readonly segmentBytes: number;
}

export class VolumeAccount {
  /** As last measured; null if they are unknown. */
  freeBytes: number | null = null;
  totalBytes: number | null = null;
  readonly keepsOverwritten: boolean;
  /** The last checkpoint has failed, so what it would free is out of reach. */
  cannotSave = false;
  #copiesOnWrite = false;
  readonly #parts: VolumeAccountParts;
  /** The free space and `#takenBytes` together. */
  #measuredBytes = Infinity;
  /** The file of pages without its holes, as last measured. */
  #occupiedBytes = 0;
  #checkpointBytes = 0;
  #isFull = false;
  #measuring: Promise<void> | null = null;

  constructor(parts: VolumeAccountParts) {
    this.#parts = parts;
    this.keepsOverwritten = parts.pages.keepsOverwritten;
  }

  /** It never rejects. */
  measure(): Promise<void> {
    return (this.#measuring ??= this.#measure().finally(() => (this.#measuring = null)));
  }

  async #measure(): Promise<void> {
    const { disk, replica } = this.#parts;
    this.#checkpointBytes = replica.state.checkpointBytesMax;
    try {
      const before = this.#takenBytes();
      const { freeBytes, totalBytes, copiesOnWrite = false } = await disk.space();
      const after = this.#takenBytes();
      [this.freeBytes, this.totalBytes, this.#copiesOnWrite] = [freeBytes, totalBytes, copiesOnWrite];
      // Files have changed meanwhile, so the true value lies between two.
      this.#measuredBytes = Math.min(
        freeBytes + Math.max(before, after),
        Math.max(freeBytes + Math.min(before, after), this.#measuredBytes),
      );
    } catch {
      // The last balance stays. If the disk is really full, the log and the pages wait by themselves.
      this.freeBytes = this.totalBytes = null;
    }
  }

  /** @throws DiskError */
  #takenBytes(): number {
    const { pages, log } = this.#parts;
    this.#occupiedBytes = pages.occupiedBytes();
    const pageBytes = this.keepsOverwritten ? this.#writtenBytes : this.#occupiedBytes;
    return pageBytes + log.diskBytes + log.spareBytes + log.kept.bytes;
  }

  /** What the pages, the log and the next checkpoint can have together. */
  get #ownBytes(): number {
    if (this.#measuredBytes === Infinity) return Infinity;
    const lostBytes = this.keepsOverwritten ? this.#writtenBytes + this.#changedBytes - this.liveBytes : 0;
    return Math.min(FILE_BYTES_MAX, this.#measuredBytes - lostBytes);
  }

  get #writtenBytes(): number {
    return this.#parts.pages.store.cache.counts.written * PAGE_BYTES;
  }

  get #changedBytes(): number {
    return this.#parts.pages.store.cache.dirtyFrames * PAGE_BYTES;
  }

  /** The part of the file of pages that needs no further space. */
  get #placedBytes(): number {
    const { usedBytes, fileBytes } = this.#parts.pages.store;
    return this.keepsOverwritten ? usedBytes - this.#changedBytes : Math.min(this.#occupiedBytes, fileBytes);
  }

  get ballastNeeds(): BallastNeeds {
    return {
      bytes: this.#changedBytes + EXTRA_SEGMENTS * this.#parts.segmentBytes,
      isShort: this.growthBytes < this.reserveBytes,
    };
  }

  /** What may be written into the files that exist. */
  get overwriteBytesMax(): number {
    return (this.#copiesOnWrite ? this.freeBytes : null) ?? Infinity;
  }

  /** For what is written beside the pages and the log, until the next measurement sees it. */
  draw(bytes: number): void {
    this.#measuredBytes -= bytes;
  }

  /** The pages that a checkpoint wouldn't free, nor the end of all copies. */
  get liveBytes(): number {
    return this.#parts.pages.store.usedBytes - this.#parts.replica.state.pages.heldCount * PAGE_BYTES;
  }

  /** What further pages could take without the replaced ones, and with the shortest log. */
  get spareBytes(): number {
    return this.#ownBytes - this.#savedBytes - (1 + EXTRA_SEGMENTS) * this.#parts.segmentBytes - this.liveBytes;
  }

  /** The part of that which new data leaves to deletes and other changes. */
  get reserveBytes(): number {
    const { liveBytes } = this;
    const growingBytes = this.keepsOverwritten
      ? COPYING_RESERVE_SHARE * liveBytes
      : Math.min(GROWING_RESERVE_BYTES_MAX, RESERVE_SHARE * liveBytes);
    return MIB + this.#parts.segmentBytes + growingBytes;
  }

  /** What new data may still take; negative beyond the reserve. */
  get growthBytes(): number {
    return this.spareBytes - this.reserveBytes;
  }

  /** Whether writes that add data are refused. */
  get isFull(): boolean {
    return (this.#isFull = this.isOverdrawn || this.spareBytes < this.reserveBytes * (this.#isFull ? RECOVERY_FACTOR : 1));
  }

  /** Enough for a short entry, or a step of the tidier. */
  get stepBytes(): number {
    return Math.max(STEP_BYTES_MIN, this.#parts.segmentBytes / 8);
  }

  /** Something else has taken the reserve, so that a checkpoint may not fit. Changes then stay in the cache. */
  get isOverdrawn(): boolean {
    const { cache, allocator } = this.#parts.pages.store;
    if (this.cannotSave && this.pageRoomBytes < this.stepBytes) return true;
    return this.spareBytes < 2 * this.stepBytes || (cache.writeError !== null && allocator.end * PAGE_BYTES > this.fileBytesMax);
  }

  /** How long the file of pages may be now. It can't use its own free pages unless the volume has room for its holes. */
  get fileBytesMax(): number {
    const { pages, segmentBytes } = this.#parts;
    const bytes = this.#besideLogBytes;
    return !this.keepsOverwritten && pages.store.fileBytes <= bytes + segmentBytes
      ? Math.max(bytes, pages.store.fileBytes)
      : bytes;
  }

  /** What further pages may take now. */
  get pageRoomBytes(): number {
    return this.fileBytesMax - this.#parts.pages.store.usedBytes;
  }

  /** What further segments, or anything else outside the file of pages, may take now. */
  get logRoomBytes(): number {
    return this.#besideLogBytes - this.#promisedFileBytes(PAGES_SHARE);
  }

  /** The free space that a new segment has to leave. That is less than `logRoomBytes` leaves, so that admitted entries get through. */
  get neededFreeBytes(): number {
    if (this.#ownBytes === Infinity) return this.#savedBytes;
    const unwrittenBytes = this.#promisedFileBytes(PAGES_SHARE / 2) - this.#placedBytes;
    return unwrittenBytes + this.#savedBytes;
  }

  /** The free space that objects have to leave. */
  get reservedFreeBytes(): number {
    const fileBytes = Math.max(this.#promisedFileBytes(0), this.liveBytes + RECOVERY_FACTOR * this.reserveBytes);
    return Math.ceil(Math.max(0, fileBytes - this.#placedBytes) + this.#savedBytes + EXTRA_SEGMENTS * this.#parts.segmentBytes);
  }

  /** The replaced pages that copies and long replies hold. */
  get copiesBytes(): number {
    return this.#parts.replica.state.pages.heldForReadersCount * PAGE_BYTES;
  }

  /** The segments that a checkpoint would free now. */
  get appliedLogBytes(): number {
    const { log, replica } = this.#parts;
    let bytes = 0;
    for (const { highestIndex, fileBytes } of log.coldSegments) {
      if (highestIndex > replica.appliedIndex) break;
      bytes += fileBytes;
    }
    return bytes;
  }

  /** The pages that a checkpoint would free now. */
  get replacedBytes(): number {
    return this.#parts.replica.state.pages.heldCount * PAGE_BYTES - this.copiesBytes;
  }

  /** The file of the next checkpoint. */
  get #savedBytes(): number {
    const { state } = this.#parts.replica;
    return this.#checkpointBytes + state.partsBytes;
  }

  get #besideLogBytes(): number {
    const { log, segmentBytes } = this.#parts;
    return this.#ownBytes - this.#savedBytes - log.diskBytes - log.kept.bytes - EXTRA_SEGMENTS * segmentBytes;
  }

  /** Up to the highest page that has a number, and with a share of the spare space. */
  #promisedFileBytes(share: number): number {
    const { fileBytes, usedBytes, allocator } = this.#parts.pages.store;
    const spareBytes = this.#ownBytes === Infinity ? 0 : Math.max(0, this.spareBytes);
    const numberedBytes = this.keepsOverwritten ? usedBytes : Math.max(fileBytes, allocator.end * PAGE_BYTES);
    return Math.max(numberedBytes, this.liveBytes + share * spareBytes);
  }
}
