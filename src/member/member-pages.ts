/** The file of pages in a member's folder, and the state that a start finds in it (docs/how-it-works/pages.md#checkpoints). */
import type { Clock } from '../base/clock.ts';
import type { Random } from '../base/random.ts';
import type { Disk, OpenPageFile } from '../disk/disk.ts';
import { PAGES_FILE } from '../disk/data-folder.ts';
import type { SavedStates } from '../disk/saved-states.ts';
import type { StoredSnapshot } from '../disk/snapshot-files.ts';
import type { CacheOptions } from '../pages/cache.ts';
import { PageStore } from '../pages/page-store.ts';
import { Pages } from '../pages/pages.ts';
import type { Pin } from '../pages/pages.ts';
import type { Catalog } from '../store/catalog.ts';
import { openCheckpoint } from '../store/checkpoint.ts';
import { StateMachine } from '../store/state-machine.ts';
import { restoreState } from './snapshots/state.ts';

export interface MemberPagesParts {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly catalog: Catalog;
  readonly saved: SavedStates;
  readonly cache: CacheOptions;
}

export interface OpenedState {
  readonly pages: MemberPages;
  readonly state: StateMachine;
  /** The checkpoint or snapshot that the state is from; null if there is none. */
  readonly source: StoredSnapshot | null;
}

export class MemberPages {
  readonly store: PageStore;
  /** That of the newest durable checkpoint; null if there is none. */
  checkpointPin: Pin | null = null;
  readonly #disk: Disk;
  readonly #saved: SavedStates;
  readonly #file: OpenPageFile;

  private constructor({ disk, saved, random, cache }: MemberPagesParts, file: OpenPageFile) {
    this.#disk = disk;
    this.#saved = saved;
    this.#file = file;
    this.store = new PageStore(file, { ...cache, fileBytes: file.bytes, skippedStamps: random.uint32() });
  }

  /** A checkpoint is opened in place. A snapshot is loaded into a new file. @throws DiskError, MalformedBytesError */
  static async open(parts: MemberPagesParts): Promise<OpenedState> {
    const { disk, clock, catalog, saved } = parts;
    const { source, isCheckpoint } = await saved.newest();
    // The log still has what came after a snapshot: it is only compacted once the snapshot has made way for a checkpoint.
    if (source && !isCheckpoint) {
      await saved.checkpoints.removeThrough(Infinity);
      await disk.remove(PAGES_FILE);
    }
    const pages = new MemberPages(parts, await disk.openPages(PAGES_FILE));
    try {
      if (!source) return { pages, state: StateMachine.empty(catalog, new Pages(pages.store)), source };
      if (!isCheckpoint)
        return { pages, state: await restoreState(saved.snapshots, source, clock, catalog, pages.store), source };
      const { keyspace, pin } = openCheckpoint(catalog, pages.store, await saved.checkpoints.whole(source));
      pages.checkpointPin = pin;
      return { pages, state: new StateMachine(keyspace), source };
    } catch (error) {
      await pages.#closeFile();
      throw error;
    }
  }

  /** Call this once the log has opened. Until then, a damaged checkpoint and its pages may be all that is left of the data (rule S11). */
  async dropDamagedCheckpoints(): Promise<void> {
    if (!this.checkpointPin) await this.#saved.checkpoints.removeThrough(Infinity);
  }

  /** Without a checkpoint, the file is deleted. An older release wouldn't know that it may do that. */
  async close(): Promise<void> {
    await this.#closeFile();
    if (!(await this.#saved.checkpoints.hasAny())) await this.#disk.remove(PAGES_FILE);
  }

  async #closeFile(): Promise<void> {
    await this.store.close();
    await this.#file.close();
  }
}
