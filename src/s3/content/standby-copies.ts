/** Gives a member of a standby the chunks that the link has not brought it. It can't log what it holds, so it looks for each file. */
import { mapConcurrently } from '../../base/semaphore.ts';
import type { SpaceView } from '../../base/space.ts';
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

export class StandbyCopies {
  readonly #copies: ChunkCopies;
  readonly #copy: CopyBlob;
  #pass: { readonly memberId: string; readonly startMs: number; next: string; missingChunks: number } | null = null;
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
    const { damaged, activity, clock, node } = this.#copies;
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
    const isDue = clock.monotonicMs() >= this.#notBeforeMs || activity.missingOnStandby(memberId) === null;
    const current = this.#copies.space.local;
    // A member that isn't ready may not have applied its log yet.
    if (!isDue || !current || !node.readiness().ready) return false;
    if (this.#pass?.memberId !== memberId) this.#pass = { memberId, startMs: clock.monotonicMs(), next: '', missingChunks: 0 };
    const pass = this.#pass;
    const blobs = firstOf(rowsOf(current, 'blobs', '', pass.next), CHECKED_AT_ONCE_MAX).map(([id, [size]]) => ({ id, size }));
    const missing = await mapConcurrently(blobs, COPIES_RUNNING_MAX, (blob) => this.#complete(store, blob));
    pass.missingChunks += missing.reduce((sum, chunks) => sum + chunks, 0);
    pass.next = `${blobs.at(-1)?.id ?? ''}\0`;
    if (blobs.length > 0) return true;
    const { missingChunks, startMs } = pass;
    const pauseMs = Math.max(PASS_PAUSE.msMin, PASS_PAUSE.factor * (clock.monotonicMs() - startMs));
    this.#notBeforeMs = clock.monotonicMs() + Math.min(pauseMs, missingChunks > 0 ? PASS_PAUSE.msMaxIfMissing : Infinity);
    [this.#pass, activity.standbyPass] = [null, { memberId, missingChunks }];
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
