/** Snapshots for other members and for backups, from a member that keeps checkpoints. They are never the start of its own log. */
import type { Clock } from '../../base/clock.ts';
import { EXPORTS_FOLDER } from '../../disk/data-folder.ts';
import type { Disk } from '../../disk/disk.ts';
import { SnapshotFiles } from '../../disk/snapshot-files.ts';
import type { StoredSnapshot } from '../../disk/snapshot-files.ts';
import type { SnapshotHeader } from '../../disk/types.ts';

/** A transfer that was interrupted can continue with the same file for this long. One that is open keeps its file anyway. */
const KEPT_MS = 60_000;

export class Exports {
  readonly files: SnapshotFiles;
  readonly #disk: Disk;
  readonly #clock: Clock;
  #newest: { readonly snapshot: StoredSnapshot; wantedAtMs: number } | null = null;

  constructor(disk: Disk, clock: Clock) {
    this.#disk = disk;
    this.#clock = clock;
    this.files = new SnapshotFiles({ disk, folder: EXPORTS_FOLDER });
  }

  /** Null unless there is one with at least this index. */
  newestFrom(indexMin: number): StoredSnapshot | null {
    if (!this.#newest || this.#newest.snapshot.header.base.index < indexMin) return null;
    this.#newest.wantedAtMs = this.#clock.monotonicMs();
    return this.#newest.snapshot;
  }

  /** @throws DiskError */
  async write(header: SnapshotHeader, chunks: Iterable<Uint8Array>): Promise<StoredSnapshot> {
    await this.drop();
    await this.#disk.makeFolder(EXPORTS_FOLDER);
    const snapshot = await this.files.write(header, chunks);
    this.#newest = { snapshot, wantedAtMs: this.#clock.monotonicMs() };
    return snapshot;
  }

  /** Whether the file has been unused for long enough to be dropped. */
  get isOutdated(): boolean {
    return this.#newest !== null && this.#clock.monotonicMs() - this.#newest.wantedAtMs > KEPT_MS;
  }

  /** @throws DiskError */
  async drop(): Promise<void> {
    const index = this.#newest?.snapshot.header.base.index;
    this.#newest = null;
    if (index !== undefined) await this.files.removeThrough(index);
  }
}
