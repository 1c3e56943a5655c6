/**
 * Rule S17: keeps enough free disk space for one snapshot or checkpoint and two segments, so that a member with a full disk can still free
 * space.
 */
import type { Disk } from '../../disk/disk.ts';
import type { PageStore } from '../../pages/page-store.ts';

/** A full disk counts as free again once this many times the reserve is free, so that the state does not flap. */
const RECOVERY_FACTOR = 1.25;
/** The share of a segment that the changes of one turn may add to the pages. */
const SPARE_SHARE = 1 / 2;
const SNAPSHOT_OVERHEAD_BYTES = 1024 * 1024;

export interface DiskWatchParts {
  readonly disk: Disk;
  readonly segmentBytes: number;
  /** Disk space that the next snapshot or checkpoint still needs. */
  readonly unwrittenBytes: () => number;
  readonly pages: Pick<PageStore, 'fileBytes' | 'usedBytes'>;
}

export class DiskWatch {
  readonly #parts: DiskWatchParts;
  #isTight = false;
  #full = false;
  /** The size of the file of pages at the last check. */
  #fileBytes = 0;
  #freeBytes: number | null = null;
  #totalBytes: number | null = null;
  #checking = false;

  constructor(parts: DiskWatchParts) {
    this.#parts = parts;
  }

  /** Whether the volume lacks the reserve, so that the log should be kept short. */
  get isTight(): boolean {
    return this.#isTight;
  }

  /** The same, unless free pages in the file make up for it. */
  get isFull(): boolean {
    return this.#full;
  }

  /** How much more the pages in use may take; negative if they barely fit. This doesn't wait for the next check. */
  get pageRoomBytes(): number {
    const { pages, segmentBytes } = this.#parts;
    return (this.#freeBytes ?? Infinity) + this.#fileBytes - pages.usedBytes - SPARE_SHARE * segmentBytes;
  }

  /** The free space and the free pages, beyond the part of the reserve that doesn't grow with the data. Null if it is unknown. */
  get spareBytes(): number | null {
    if (this.#freeBytes === null) return null;
    const { pages, segmentBytes } = this.#parts;
    return this.#freeBytes + Math.max(0, this.#fileBytes - pages.usedBytes) - SNAPSHOT_OVERHEAD_BYTES - 2 * segmentBytes;
  }

  get freeBytes(): number | null {
    return this.#freeBytes;
  }

  get totalBytes(): number | null {
    return this.#totalBytes;
  }

  /** What the log has to leave free. */
  snapshotBytes(): number {
    return Math.max(0, this.#parts.unwrittenBytes() + SNAPSHOT_OVERHEAD_BYTES);
  }

  reserveBytes(): number {
    return this.snapshotBytes() + 2 * this.#parts.segmentBytes;
  }

  async check(): Promise<void> {
    if (this.#checking) return;
    this.#checking = true;
    try {
      const { disk, pages, segmentBytes } = this.#parts;
      const { fileBytes } = pages;
      const { freeBytes, totalBytes } = await disk.space();
      this.#fileBytes = fileBytes;
      this.#freeBytes = freeBytes;
      this.#totalBytes = totalBytes;
      const neededBytes = this.reserveBytes() * (this.#full ? RECOVERY_FACTOR : 1);
      const reusableBytes = freeBytes < this.snapshotBytes() + segmentBytes ? 0 : Math.max(0, fileBytes - pages.usedBytes);
      this.#isTight = freeBytes < neededBytes;
      this.#full = freeBytes + reusableBytes < neededBytes;
    } catch {
      // Report the free space as unknown. If the disk is really full, the log waits by itself.
      this.#freeBytes = null;
      this.#totalBytes = null;
    } finally {
      this.#checking = false;
    }
  }
}
