/**
 * Rule S17: keeps enough free disk space for one snapshot or checkpoint and two segments, so that a member with a full disk can still free
 * space.
 */
import type { Disk } from '../../disk/disk.ts';

/** A full disk counts as free again once this many times the reserve is free, so that the state does not flap. */
const RECOVERY_FACTOR = 1.25;
const SNAPSHOT_OVERHEAD_BYTES = 1024 * 1024;

export interface DiskWatchParts {
  readonly disk: Disk;
  readonly segmentBytes: number;
  /** Disk space that the next snapshot or checkpoint still needs. */
  readonly unwrittenBytes: () => number;
}

export class DiskWatch {
  readonly #parts: DiskWatchParts;
  #full = false;
  #freeBytes: number | null = null;
  #totalBytes: number | null = null;
  #checking = false;

  constructor(parts: DiskWatchParts) {
    this.#parts = parts;
  }

  get isFull(): boolean {
    return this.#full;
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
      const { freeBytes, totalBytes } = await this.#parts.disk.space();
      this.#freeBytes = freeBytes;
      this.#totalBytes = totalBytes;
      this.#full = freeBytes < this.reserveBytes() * (this.#full ? RECOVERY_FACTOR : 1);
    } catch {
      // Report the free space as unknown. If the disk is really full, the log waits by itself.
      this.#freeBytes = null;
      this.#totalBytes = null;
    } finally {
      this.#checking = false;
    }
  }
}
