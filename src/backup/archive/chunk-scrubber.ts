/**
 * Keeps the archived content of existing objects intact. A new backup replaces an old snapshot, but it shares the old chunks. So this
 * copies chunks again that have disappeared, are damaged or have an earlier key, while the members still have them.
 */
import { chunksOf } from '../../interfaces/s3/chunks/blocks.ts';
import type { Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import { blobsAfter } from '../../interfaces/s3/objects/contents.ts';
import type { Blob } from '../../interfaces/s3/objects/records.ts';
import type { SnapshotName } from './archive.ts';
import { ChunkLostError } from './chunk-copier.ts';
import type { CopierParts } from './chunk-copier.ts';
import { ArchiveDamagedError } from './store.ts';
import { folderOf } from './timeline.ts';
import type { Verifier } from './verifier.ts';

/** How often each chunk is read. */
export const SCRUB_PERIOD_MS = 7 * 86_400_000;
/** The pause between passes. Each pass compares all blobs with the last listing of the archive. */
export const SCRUB_PAUSE_MS = 60_000;

export class ChunkScrubber {
  readonly #parts: CopierParts;
  readonly #verifier: Verifier;
  /** The pass reads the blobs that are due between these times. `after` is the last blob that it has checked. */
  #pass: { readonly fromMs: number; readonly toMs: number; after: string | null };

  constructor(parts: CopierParts, verifier: Verifier) {
    this.#parts = parts;
    this.#verifier = verifier;
    const nowMs = parts.clock.wallMs();
    this.#pass = { fromMs: nowMs, toMs: nowMs, after: '' };
  }

  /** Checks the next blobs. Returns false if there are none for now. */
  async step(): Promise<boolean> {
    const nowMs = this.#parts.clock.wallMs();
    if (this.#pass.after === null && Math.abs(nowMs - this.#pass.toMs) >= SCRUB_PAUSE_MS)
      this.#pass = { fromMs: this.#pass.toMs, toMs: nowMs, after: '' };
    const page = this.#nextPage();
    if (page === null) return false;
    try {
      await this.#check(page.backup, page.blobs);
    } catch (error) {
      throw error instanceof ChunkLostError ? this.#verifier.explain(error) : error;
    }
    this.#pass.after = page.blobs.at(-1)?.id ?? null;
    return this.#pass.after !== null;
  }

  /** The state must not be kept across an `await`: the verifier may need its memory for the next one. */
  #nextPage(): { readonly backup: SnapshotName; readonly blobs: readonly Blob[] } | null {
    const [{ replay }, { after }] = [this.#verifier, this.#pass];
    return replay && after !== null ? { backup: replay.backup, blobs: blobsAfter(replay.objects, after) } : null;
  }

  async #check(backup: SnapshotName, blobs: readonly Blob[]): Promise<void> {
    if (blobs.length === 0) return;
    const { keyId } = this.#parts.archive.chunks;
    await this.#verifier.copier.copyMissing(backup, blobs, keyId);
    for (const chunk of blobs.filter((blob) => this.#isDue(blob)).flatMap(chunksOf)) await this.#read(backup, chunk, keyId);
  }

  /** Its random ID gives each blob a fixed time in the period. That spreads the reads, and needs no record of earlier ones. */
  #isDue({ id }: Blob): boolean {
    const turnAt = (timeMs: number): number =>
      Math.floor(timeMs / SCRUB_PERIOD_MS - Number.parseInt(id.slice(0, 8), 16) / 2 ** 32);
    return turnAt(this.#pass.toMs) > turnAt(this.#pass.fromMs);
  }

  async #read(backup: SnapshotName, chunk: Chunk, keyId: string): Promise<void> {
    const { archive, log } = this.#parts;
    try {
      await archive.chunks.read(folderOf(backup), chunk, keyId);
    } catch (error) {
      if (!(error instanceof ArchiveDamagedError)) throw error;
      log.error({ event: 'archive-damaged', reason: error.message }, 'found a damaged chunk; copying it again');
      await this.#verifier.copier.copy(backup, chunk, keyId);
    }
  }
}
