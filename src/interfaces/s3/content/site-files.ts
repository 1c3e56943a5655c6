/**
 * The chunks that the link of a standby brings (rule S28). They arrive before the entries that name them. The primary trims its list of
 * garbage without waiting for the standby, so a member here deletes the files that its state has stopped naming instead.
 */
import type { SiteChunksAnswer, SiteChunksRequest } from '../../../api/site-calls.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import { Semaphore } from '../../../base/semaphore.ts';
import type { SpaceView } from '../../../base/space.ts';
import type { StorageNode } from '../../../member/storage-node.ts';
import { ChunkError } from '../chunks/blocks.ts';
import type { Chunk } from '../chunks/blocks.ts';
import type { ChunkStore } from '../chunks/chunk-store.ts';
import { splitBlocks } from '../chunks/whole-chunk.ts';
import { KEEP_GARBAGE_MS } from '../objects/blobs.ts';
import { CHUNK_BYTES, firstOf, rowOf, rowsOf } from '../objects/records.ts';
import { ObjectSpace } from './object-space.ts';

/** A blob is deleted if two passes that are this far apart find no row for it, and the link hasn't mentioned it in between. */
export const PRUNE_PAUSE_MS = 300_000;
/** Blobs that wait for the second pass. A later pass finds the others. */
const UNNAMED_MAX = 131_072;
const GARBAGE_ROWS_AT_ONCE_MAX = 1024;
const PREFIXES = Array.from({ length: 256 }, (_, number) => number.toString(16).padStart(2, '0'));

export class SiteFiles {
  readonly #node: StorageNode;
  readonly #space: ObjectSpace;
  readonly #openStore: () => Promise<ChunkStore | null>;
  /** The link must not be told about a file that is being deleted. */
  readonly #turns = new Semaphore(1);
  /** What the last pass has found, with a log time by which the state had stopped naming it. */
  #unnamed = new Map<string, number>();
  #kept = { sinceMs: Infinity, untilMs: -Infinity };
  #pruneAtMs = 0;
  /** After a promotion, the passes continue until nothing is left. */
  #mayHaveUnnamed = false;

  constructor(node: StorageNode, openStore: () => Promise<ChunkStore | null>) {
    [this.#node, this.#space, this.#openStore] = [node, new ObjectSpace(node), openStore];
  }

  /** @throws DiskError */
  async lacking({ chunks, isForCopy }: SiteChunksRequest): Promise<Result<SiteChunksAnswer, string>> {
    return this.#withStore((store) =>
      this.#turns.run(async () => {
        if (isForCopy) this.#unnamed.clear();
        for (const { blob } of chunks) this.#unnamed.delete(blob);
        const isLacking: boolean[] = [];
        for (const chunk of chunks) isLacking.push(!(await store.hasFile(chunk)));
        return { memberId: store.memberId, isLacking };
      }),
    );
  }

  /** The chunk is durable when this resolves. @throws DiskError */
  async receive(chunk: Chunk, bytes: Buffer): Promise<Result<object, string>> {
    return this.#withStore((store) => store.write(chunk, splitBlocks(chunk, bytes)).then(() => ({})));
  }

  async #withStore<Value>(act: (store: ChunkStore) => Promise<Value>): Promise<Result<Value, string>> {
    const store = await this.#openStore();
    if (!store || !this.#space.isStandby) return refuse('this member does not belong to a standby');
    try {
      return succeed(await act(store));
    } catch (error) {
      if (!(error instanceof ChunkError)) throw error;
      return refuse(
        error.code === 'disk-full' ? 'the volume has no room for the objects; raise spec.storage.size' : error.message,
      );
    }
  }

  /** The archiver needs content that was deleted at this log time or later. A standby can't log that, so only this member knows it. */
  keepGarbage(sinceMs: number): void {
    this.#kept = { sinceMs, untilMs: this.#node.ports.clock.monotonicMs() + KEEP_GARBAGE_MS };
  }

  /** Makes a pass if one is due. Resolves with the number of deleted chunks. @throws ObjectsError, DiskError */
  async prune(store: ChunkStore): Promise<number> {
    const { clock } = this.#node.ports;
    this.#mayHaveUnnamed ||= this.#space.isStandby;
    if (!this.#mayHaveUnnamed || clock.monotonicMs() < this.#pruneAtMs) return 0;
    const found = await this.#findUnnamed(store);
    const timeMs = this.#node.serving?.replica.state.timeMs ?? clock.wallMs();
    // On a full disk, new objects take precedence over backups (rule S17).
    const isKept = clock.monotonicMs() < this.#kept.untilMs && (await store.hasRoom(CHUNK_BYTES));
    const keptSinceMs = isKept ? this.#kept.sinceMs : Infinity;
    let deleted = 0;
    for (const [id, chunks] of found)
      await this.#turns.run(async () => {
        if ((this.#unnamed.get(id) ?? Infinity) >= keptSinceMs) return;
        await store.remove({ id, size: chunks * CHUNK_BYTES });
        found.delete(id);
        deleted += chunks;
      });
    this.#unnamed = new Map([...found.keys()].map((id) => [id, this.#unnamed.get(id) ?? timeMs]));
    this.#mayHaveUnnamed = found.size > 0;
    this.#pruneAtMs = clock.monotonicMs() + PRUNE_PAUSE_MS;
    return deleted;
  }

  /** With their numbers of chunks. A blob only moves towards the garbage, so that table is read last. */
  async #findUnnamed(store: ChunkStore): Promise<Map<string, number>> {
    const found = new Map<string, number>();
    for (const prefix of PREFIXES) {
      const files = await store.list(prefix);
      const isUnnamed = (view: SpaceView, id: string): boolean => !rowOf(view, 'intents', id) && !rowOf(view, 'blobs', id);
      const unnamed =
        files.length === 0 ? [] : await this.#space.read((view) => files.filter(({ blob }) => isUnnamed(view, blob)));
      for (const { blob, index } of unnamed)
        if (found.has(blob) || this.#unnamed.has(blob) || found.size + this.#unnamed.size < UNNAMED_MAX)
          found.set(blob, Math.max(index + 1, found.get(blob) ?? 0));
    }
    for (let from = ''; found.size > 0;) {
      const rows = await this.#space.read((view) => firstOf(rowsOf(view, 'garbage', '', from), GARBAGE_ROWS_AT_ONCE_MAX));
      for (const [, { id }] of rows) found.delete(id);
      if (rows.length < GARBAGE_ROWS_AT_ONCE_MAX) break;
      from = `${rows.at(-1)?.[0] ?? ''}\0`;
    }
    return found;
  }
}
