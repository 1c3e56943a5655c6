/**
 * Keeps the promise of `Disk.space` where the file system doesn't (rule S17, docs/how-it-works/pages.md#full-file-systems).
 *
 * - If it copies on write, even an overwrite needs new space. So files of ballast hold some. They count as free, and each refused write
 *   deletes one.
 * - A quota may refuse writes while much space seems free. That space then no longer counts, until ballast fits into it.
 */
import { randomBytes } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import { Semaphore } from '../../base/semaphore.ts';
import { CURRENT_FOLDER } from './data-folder.ts';
import { DiskError } from './disk.ts';
import type { Disk, Space } from './disk.ts';
import { pathIn, TEMPORARY_SUFFIX } from './durable-file.ts';
import { isNoSpace } from './errno.ts';

/** They are temporary files, so every release deletes them at its start, which then has their space. */
const SUFFIX = `.ballast${TEMPORARY_SUFFIX}`;
/** Random bytes, because the file system may compress. Each part is synced, so that the log never waits for more. */
const PART_BYTES = 1024 * 1024;
const CHECK_MS = 1000;
/** The space of a deleted file can take this long to be usable. */
const RELEASE_MS = 500;
/** No ballast is written for this long after a refusal. */
export const BALLAST_REST_MS = 15_000;
/** New ballast leaves room for this many more files of its size. */
const LEFT_FILES = 2;

export interface BallastNeeds {
  /** What the member needs to write what it has accepted, and to delete more. */
  readonly bytes: number;
  /** More space would let it accept more. */
  readonly isShort: boolean;
}

export class Ballast {
  readonly #disk: Disk;
  readonly #clock: Clock;
  readonly #fileBytes: number;
  /** No measurement sees half of a release. */
  readonly #turns = new Semaphore(1);
  #names: string[] = [];
  #count = 0;
  /** Of the file that is being written. */
  #unfinishedBytes = 0;
  /** What the file system called free when it last refused a write. */
  #withheldBytes = 0;
  #refusedAtMs = -Infinity;
  #cancelCheck: (() => void) | null = null;
  #checking: Promise<void> = Promise.resolve();

  constructor(disk: Disk, clock: Clock, fileBytes: number) {
    [this.#disk, this.#clock, this.#fileBytes] = [disk, clock, fileBytes];
  }

  /** @param needs returns null while the folder isn't in use */
  start(needs: () => BallastNeeds | null, delayMs = 0): void {
    this.#cancelCheck = this.#clock.schedule(delayMs, () => {
      this.#checking = ignoringDiskErrors(this.#check(needs)).then(() => {
        if (this.#cancelCheck) this.start(needs, CHECK_MS);
      });
    });
  }

  async stop(): Promise<void> {
    this.#cancelCheck?.();
    this.#cancelCheck = null;
    await this.#checking;
  }

  /** @throws DiskError */
  space(): Promise<Space> {
    return this.#turns.run(async () => {
      const space = await this.#disk.space();
      const heldBytes = this.#names.length * this.#fileBytes + this.#unfinishedBytes;
      return { ...space, freeBytes: Math.max(0, space.freeBytes - this.#withheldBytes + heldBytes) };
    });
  }

  /** Call this when the disk has had no space for something. */
  onRefused(): void {
    if (this.#clock.monotonicMs() - this.#refusedAtMs >= RELEASE_MS) void ignoringDiskErrors(this.#release());
  }

  #release(): Promise<void> {
    this.#refusedAtMs = this.#clock.monotonicMs();
    return this.#turns.run(async () => {
      this.#withheldBytes = (await this.#disk.space()).freeBytes;
      await this.#removeOne();
    });
  }

  async #removeOne(): Promise<void> {
    const name = this.#names.pop();
    if (name !== undefined) await this.#disk.remove(pathIn(CURRENT_FOLDER, name));
  }

  get #mayWrite(): boolean {
    return this.#cancelCheck !== null && this.#clock.monotonicMs() - this.#refusedAtMs >= BALLAST_REST_MS;
  }

  async #check(needs: () => BallastNeeds | null): Promise<void> {
    // The folder may have been opened again, or replaced.
    if (this.#names.length > 0)
      await this.#turns.run(async () => {
        this.#names = (await this.#disk.list(CURRENT_FOLDER)).filter((name) => name.endsWith(SUFFIX));
      });
    if (this.#withheldBytes >= this.#fileBytes && needs()?.isShort === true) await this.#probe();
    while (this.#mayWrite && this.#names.length * this.#fileBytes < (needs()?.bytes ?? 0)) {
      const { freeBytes, copiesOnWrite } = await this.#disk.space();
      if (copiesOnWrite !== true || freeBytes - this.#withheldBytes < (1 + LEFT_FILES) * this.#fileBytes) return;
      await this.#addOne();
    }
  }

  /** Only writing shows whether a quota has been raised. */
  async #probe(): Promise<void> {
    const count = this.#names.length;
    try {
      while (this.#mayWrite && this.#withheldBytes > 0) {
        await this.#addOne();
        if ((await this.#disk.space()).freeBytes <= this.#withheldBytes - this.#fileBytes) this.#withheldBytes = 0;
      }
    } finally {
      await this.#turns.run(async () => {
        while (this.#names.length > count) await this.#removeOne();
      });
    }
  }

  async #addOne(): Promise<void> {
    const name = `${(this.#count += 1)}${SUFFIX}`;
    const path = pathIn(CURRENT_FOLDER, name);
    try {
      await this.#fill(path);
      this.#names.push(name);
    } catch (error) {
      if (isNoSpace(error)) await ignoringDiskErrors(this.#release());
      await this.#disk.remove(path);
      throw error;
    } finally {
      this.#unfinishedBytes = 0;
    }
  }

  async #fill(path: string): Promise<void> {
    const part = randomBytes(Math.min(PART_BYTES, this.#fileBytes));
    const file = await this.#disk.open(path, { create: true });
    try {
      while (this.#unfinishedBytes < this.#fileBytes) {
        const bytes = part.subarray(0, this.#fileBytes - this.#unfinishedBytes);
        await file.writeDurably(this.#unfinishedBytes, [bytes]);
        this.#unfinishedBytes += bytes.length;
      }
    } finally {
      await file.close();
    }
  }
}

/** Ballast is only an aid. The log and the pages report a failing disk. */
async function ignoringDiskErrors(work: Promise<void>): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
}
