/** The file of pages in a member's folder, its checkpoints, and the state that a start finds in it (docs/how-it-works/pages.md#checkpoints). */
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import type { Disk, NamedPageFile } from '../../replication/log/disk.ts';
import { CURRENT_FOLDER, emptyUnsavedPages, PAGES_FILE, UNSAVED_PAGES_FILE } from '../../replication/log/data-folder.ts';
import type { SavedStates } from '../../replication/log/saved-states.ts';
import type { StoredSnapshot } from '../../replication/log/snapshot-files.ts';
import type { CacheOptions } from '../../storage/pages/cache.ts';
import { PageStore } from '../../storage/pages/page-store.ts';
import { Pages } from '../../storage/pages/pages.ts';
import type { Pin } from '../../storage/pages/pages.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { restoreState } from '../snapshots/state.ts';
import { Semaphore } from '../../base/semaphore.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { LogBase } from '../../replication/consensus/core.ts';
import type { Checkpoint } from '../../storage/keyspace/checkpoint.ts';
import { runInTurns } from '../../base/steps.ts';
import type { Steps } from '../../base/steps.ts';
import { openingCheckpoint } from '../../storage/keyspace/checkpoint.ts';
import type { NodePorts } from '../ports.ts';
import { deflateOf } from '../ports.ts';

/** After this time, a member is ready even if its cache is still filling. */
const WARM_UP_MS_MAX = 30_000;

export interface MemberPagesParts extends Pick<NodePorts, 'deflate'> {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly catalog: Catalog;
  readonly saved: SavedStates;
  readonly cache: CacheOptions;
  /** The pages can't be synced, so nothing may use them until they are opened again (rule S10). */
  readonly failed: (error: Error) => void;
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
  readonly #file: NamedPageFile;
  readonly #failed: MemberPagesParts['failed'];
  /** A received snapshot may become a checkpoint while the member writes its own. */
  readonly #turns = new Semaphore(1);
  /** The highest index of a checkpoint that may be on disk, and that of one that certainly is. */
  #attemptedIndex = 0;
  #durableIndex = 0;
  #isFileDurable = false;
  /** The pages that a failed sync has lost count as written, so no later checkpoint may refer to them. */
  #syncError: Error | null = null;
  #warmingUntilMs = 0;
  #path: string;

  private constructor({ disk, saved, random, cache, failed }: MemberPagesParts, file: NamedPageFile, path: string) {
    this.#path = path;
    this.#disk = disk;
    this.#saved = saved;
    this.#file = file;
    this.#failed = failed;
    this.store = new PageStore(file, { ...cache, fileBytes: file.bytes, skippedStamps: random.uint32() });
  }

  /** A checkpoint is opened in place. A snapshot is loaded into a new file. @throws DiskError, MalformedBytesError */
  static async open(parts: MemberPagesParts): Promise<OpenedState> {
    const { disk, clock, catalog, saved } = parts;
    const { source, isCheckpoint } = await saved.newest();
    if (source && !isCheckpoint) await removeOutdatedPages(disk, saved);
    const path = isCheckpoint ? PAGES_FILE : UNSAVED_PAGES_FILE;
    const pages = new MemberPages(parts, await disk.openPages(path), path);
    try {
      if (!source) return { pages, state: StateMachine.empty(catalog, new Pages(pages.store)), source };
      if (!isCheckpoint)
        return {
          pages,
          state: await restoreState(saved.snapshots.chunks(source), clock, catalog, pages.store, {
            deflate: deflateOf(parts),
            roomBytes: () => Infinity,
          }),
          source,
        };
      const { keyspace, pin, warmUp } = await runInTurns(
        openingCheckpoint(catalog, pages.store, await saved.checkpoints.whole(source)),
        clock,
      );
      pages.#warmingUntilMs = clock.monotonicMs() + WARM_UP_MS_MAX;
      void warmUp().then(() => (pages.#warmingUntilMs = 0));
      pages.checkpointPin = pin;
      // What was written since the checkpoint may have taken the room that the log needs to open.
      if (!(await saved.checkpoints.hasLater(source))) await runInTurns(trimming(pages.store), clock);
      pages.#attemptedIndex = pages.#durableIndex = source.header.base.index;
      return { pages, state: new StateMachine(keyspace), source };
    } catch (error) {
      await pages.#closeFile();
      throw error;
    }
  }

  /**
   * Makes a checkpoint durable, and takes over its pin. Its entry must be on a majority. Afterwards, the log up to there may go.
   *
   * @returns null if a later one is durable
   * @throws DiskError, and the earlier checkpoint is intact
   */
  save(checkpoint: Checkpoint, base: LogBase): Promise<StoredSnapshot | null> {
    return this.#turns.run(async () => {
      const { pin, featureLevel } = checkpoint;
      const { checkpoints, snapshots } = this.#saved;
      if (base.index < this.#durableIndex) {
        pin.release();
        return null;
      }
      await this.#flush(checkpoint).catch((error: unknown) => {
        pin.release();
        throw error;
      });
      // Even after an error, the file may be there. So both checkpoints stay intact until a later one has replaced them.
      const earlier = this.checkpointPin;
      const release = (): void => [earlier, pin].forEach((each) => each?.release());
      this.checkpointPin = { stamp: pin.stamp, hasEnded: false, release };
      this.#attemptedIndex = Math.max(this.#attemptedIndex, base.index);
      const stored = await checkpoints.writeTwice({ base, featureLevel }, checkpoint.chunks());
      this.#durableIndex = base.index;
      await checkpoints.retainNewest();
      await snapshots.removeThrough(base.index);
      if (base.index < this.#attemptedIndex) return stored;
      this.checkpointPin = pin;
      earlier?.release();
      return stored;
    });
  }

  async #flush(checkpoint: Checkpoint): Promise<void> {
    if (this.#syncError) throw this.#syncError;
    const unwritten = await this.store.background
      .flush(checkpoint.pin.stamp, (number) => checkpoint.needs(number))
      .catch((error: unknown) => {
        this.#syncError = error instanceof Error ? error : new Error(errorMessage(error));
        this.#failed(this.#syncError);
        return this.#syncError;
      });
    if (unwritten) throw unwritten;
    await this.#rename(PAGES_FILE);
    if (!this.#isFileDurable) await this.#disk.syncFolder(CURRENT_FOLDER);
    this.#isFileDurable = true;
  }

  async #rename(path: string): Promise<void> {
    if (path === this.#path) return;
    await this.#disk.rename(this.#path, path);
    [this.#path, this.#isFileDurable] = [path, false];
  }

  isWarmingAt(nowMs: number): boolean {
    return nowMs < this.#warmingUntilMs;
  }

  /** See `NamedPageFile`. */
  get keepsOverwritten(): boolean {
    return this.#file.keepsOverwritten === true;
  }

  /** @throws DiskError */
  occupiedBytes(): number {
    return this.store.cache.isClosed ? 0 : this.#file.occupiedBytes();
  }

  /** Call this once the log has opened. Until then, a damaged checkpoint and its pages may be all that is left of the data (rule S11). */
  async dropDamagedCheckpoints(): Promise<void> {
    if (this.checkpointPin || !((await this.#disk.exists(PAGES_FILE)) || (await this.#saved.checkpoints.hasAny()))) return;
    await this.#saved.checkpoints.removeThrough(Infinity);
    await this.#disk.remove(PAGES_FILE);
  }

  /** Without a checkpoint, the pages are dropped. */
  async close(): Promise<void> {
    await this.#turns.run(() => this.#closeFile());
    if (this.#path === UNSAVED_PAGES_FILE) await emptyUnsavedPages(this.#disk);
    else if (!(await this.#saved.checkpoints.hasAny())) await this.#disk.remove(this.#path);
  }

  async #closeFile(): Promise<void> {
    await this.store.close();
    await this.#file.close();
  }
}

/** For a folder whose newest state is a snapshot. The log still has what came after that: it is only compacted for a checkpoint. */
export async function removeOutdatedPages(disk: Disk, saved: SavedStates): Promise<void> {
  await saved.checkpoints.removeThrough(Infinity);
  await disk.remove(PAGES_FILE);
}

function* trimming(store: PageStore): Steps<void> {
  while (store.trimFile()) yield;
}
