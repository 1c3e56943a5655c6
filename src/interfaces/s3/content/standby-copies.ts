/** Gives a member of a standby the chunks that the link has not brought it. It can't log what it holds, so it looks for each file. */
import { mapConcurrently } from '../../../base/semaphore.ts';
import type { SpaceView } from '../../../base/space.ts';
import { chunksOf } from '../chunks/blocks.ts';
import type { ChunkStore } from '../chunks/chunk-store.ts';
import { storedBlob } from '../objects/machine.ts';
import { firstOf, rowsOf } from '../objects/records.ts';
import type { Blob } from '../objects/records.ts';
import type { ChunkCopies } from './chunk-copies.ts';

const CHECKED_AT_ONCE_MAX = 64;
const COPIES_RUNNING_MAX = 4;
/** Passes may use a tenth of the time. Repairs don't wait for the next one. */
const PASS_PAUSE = { factor: 10, msMin: 2000, msMaxIfMissing: 60_000 } as const;

/** Copies the missing and damaged chunks of a blob from other members. Resolves with false if that fails. */
type CopyBlob = (store: ChunkStore, blob: Blob) => Promise<boolean>;

interface Pass {
  readonly memberId: string;
  readonly configurationIndex: number;
  readonly startMs: number;
  next: string;
  missingChunks: number;
}

export class StandbyCopies {
  readonly #copies: ChunkCopies;
  readonly #copy: CopyBlob;
  #pass: Pass | null = null;
  #notBeforeMs = 0;

  constructor(copies: ChunkCopies, copy: CopyBlob) {
    [this.#copies, this.#copy] = [copies, copy];
  }

  /** Call this while the cluster is no standby. */
  forget(): void {
    this.#pass = this.#copies.activity.standbyPass = null;
  }

  /** Resolves with true if more work is waiting. */
  async step(store: ChunkStore, view: SpaceView): Promise<boolean> {
    const { damaged, activity, clock, node, space } = this.#copies;
    const { memberId } = store;
    for (const id of firstOf(damaged, 1)) {
      const blob = storedBlob(view, id);
      if (blob && !(await this.#copy(store, blob))) {
        // It stays listed, after the others, so that passes count it as missing.
        damaged.delete(id);
        damaged.add(id);
        break;
      }
      return damaged.delete(id);
    }
    const { local: current, configurationIndex } = space;
    const isCurrent = (pass: Pick<Pass, 'memberId' | 'configurationIndex'> | null): boolean =>
      pass?.memberId === memberId && pass.configurationIndex === configurationIndex;
    const isDue = clock.monotonicMs() >= this.#notBeforeMs || !isCurrent(activity.standbyPass);
    // A member that isn't ready may not have applied its log yet.
    if (!isDue || !current || configurationIndex === null || !node.readiness().ready) return false;
    const pass = this.#pass;
    if (!pass || !isCurrent(pass)) {
      // The pass must see every blob that was logged before this configuration.
      await space.read(() => undefined);
      this.#pass = { memberId, configurationIndex, startMs: clock.monotonicMs(), next: '', missingChunks: 0 };
      return true;
    }
    const blobs = firstOf(rowsOf(current, 'blobs', '', pass.next), CHECKED_AT_ONCE_MAX).map(([id, [size]]) => ({ id, size }));
    const missing = await mapConcurrently(blobs, COPIES_RUNNING_MAX, (blob) => this.#complete(store, blob));
    pass.missingChunks += missing.reduce((sum, chunks) => sum + chunks, 0);
    pass.next = `${blobs.at(-1)?.id ?? ''}\0`;
    if (blobs.length > 0) return true;
    const { missingChunks, startMs } = pass;
    const pauseMs = Math.max(PASS_PAUSE.msMin, PASS_PAUSE.factor * (clock.monotonicMs() - startMs));
    this.#notBeforeMs = clock.monotonicMs() + Math.min(pauseMs, missingChunks > 0 ? PASS_PAUSE.msMaxIfMissing : Infinity);
    [this.#pass, activity.standbyPass] = [null, { memberId, configurationIndex, missingChunks }];
    return false;
  }

  /** Resolves with the number of chunks of the blob if it stays incomplete, and otherwise with 0. */
  async #complete(store: ChunkStore, blob: Blob): Promise<number> {
    const chunks = chunksOf(blob);
    if (this.#copies.damaged.has(blob.id)) return chunks.length;
    for (const chunk of chunks) {
      if (await store.hasFile(chunk)) continue;
      return (await this.#copy(store, blob)) || this.#copies.holdersOf(blob.id) === null ? 0 : chunks.length;
    }
    return 0;
  }
}
