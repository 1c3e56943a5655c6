/** The background work of shard 0's leader for content in other shards. Both tasks follow the replicated state (rule S26). */
import { blobsInShard, dropsOf, locationOfBlob, usedShards } from '../objects/locations.ts';
import { BLOBS_PER_OPERATION_MAX } from '../objects/operations.ts';
import { firstOf } from '../objects/records.ts';
import type { Blob, Location } from '../objects/records.ts';
import { mapConcurrently, Semaphore } from '../../../base/semaphore.ts';
import type { SpaceView } from '../../../base/space.ts';
import type { ChunkCopies } from './chunk-copies.ts';
import { ObjectsError } from './object-space.ts';
import { placeBlob } from './placement.ts';

const SHARDS_AT_ONCE_MAX = 8;
const MOVES_RUNNING_MAX = 4;
const MOVED_AT_ONCE_MAX = 32;
/** A failed move can leave garbage, so the pause between passes with failures doubles. */
const FAILED_PASS_PAUSE_MS = { min: 1000, max: 60_000 } as const;

type LocatedBlob = Blob & { readonly location: Location };

export class ShardUpkeep {
  readonly #copies: ChunkCopies;
  readonly #report: (error: unknown) => void;
  readonly #drops = new Semaphore(SHARDS_AT_ONCE_MAX);
  readonly #dropping = new Set<number>();
  /** The last blob that this pass has tried to move. */
  #cursor = { shard: 0, id: '' };
  #hasFailed = false;
  #pause = { ms: 0, untilMs: 0 };

  constructor(copies: ChunkCopies, report: (error: unknown) => void) {
    [this.#copies, this.#report] = [copies, report];
  }

  /** Asks the shards to drop the listed copies. It doesn't wait for them, so that a shard that hangs can't hold up the others. */
  drop(view: SpaceView): Promise<false> {
    for (const shard of this.#copies.space.service.isLeader ? usedShards(view).keys() : []) {
      if (this.#dropping.has(shard) || firstOf(dropsOf(view, shard), 1).length === 0) continue;
      this.#dropping.add(shard);
      void this.#succeeds(() => this.#dropAll(shard)).then(() => this.#dropping.delete(shard));
    }
    return Promise.resolve(false);
  }

  async #dropAll(shard: number): Promise<void> {
    while (await this.#drops.run(() => this.#dropNext(shard)));
  }

  /** A row stays until its shard has confirmed the drop. True if more is waiting. */
  async #dropNext(shard: number): Promise<boolean> {
    const { space, shards } = this.#copies;
    const blobs = space.service.isLeader && space.local ? firstOf(dropsOf(space.local, shard), BLOBS_PER_OPERATION_MAX) : [];
    if (blobs.length === 0) return false;
    await shards.askAny(shard, { type: 'drop', blobs });
    await space.write({ type: 'dropped', shard, blobs });
    return blobs.length === BLOBS_PER_OPERATION_MAX;
  }

  /** Moves the next blobs out of the shards that are being removed. True if more is waiting. */
  async move(view: SpaceView): Promise<boolean> {
    const { space, shards, clock } = this.#copies;
    if (!space.service.isLeader || clock.monotonicMs() < this.#pause.untilMs) return false;
    const blobs = this.#nextBlobs(view);
    const last = blobs.at(-1);
    this.#cursor = { shard: last?.location.shard ?? 0, id: last?.id ?? '' };
    if (last === undefined) {
      const { min, max } = FAILED_PASS_PAUSE_MS;
      const ms = this.#hasFailed ? Math.min(max, Math.max(min, 2 * this.#pause.ms)) : 0;
      [this.#pause, this.#hasFailed] = [{ ms, untilMs: clock.monotonicMs() + ms }, false];
      return false;
    }
    const copies = blobs.map(({ location }) => location.copy);
    const lacking = await shards.lackingIn(last.location.shard, copies);
    const isMoved = await mapConcurrently(blobs, MOVES_RUNNING_MAX, (blob) =>
      this.#succeeds(() => this.#moveBlob(blob, lacking.get(blob.location.copy) === 'lost')),
    );
    this.#hasFailed ||= isMoved.includes(false);
    return true;
  }

  /** They are all in the same shard. Empty at the end of a pass. */
  #nextBlobs(view: SpaceView): readonly LocatedBlob[] {
    const cursor = this.#cursor;
    for (const { number, isLeaving } of this.#copies.shards.directory) {
      if (isLeaving !== true || number < cursor.shard) continue;
      const blobs = firstOf(blobsInShard(view, number, number === cursor.shard ? cursor.id : ''), MOVED_AT_ONCE_MAX);
      if (blobs.length === 0) continue;
      return blobs.flatMap((blob) => {
        const location = locationOfBlob(view, blob.id);
        return location ? { ...blob, location } : [];
      });
    }
    return [];
  }

  /** If the blob was deleted or moved meanwhile, the new copy is abandoned. */
  async #moveBlob(blob: LocatedBlob, isLost: boolean): Promise<void> {
    const copies = this.#copies;
    const { id, size, location } = blob;
    if (isLost) throw new ObjectsError('unavailable', `shard ${location.shard} has no intact copy of the blob ${location.copy}`);
    async function* body(): AsyncGenerator<Buffer, void, undefined> {
      for await (const pieces of copies.readContent([blob], 0, size)) yield* pieces;
    }
    await placeBlob(copies, {
      bucket: null,
      size,
      body: body(),
      commit: (content) => ({ type: 'move', id, from: location.copy, content }),
    });
  }

  /** One shard or blob that fails must not hold up the others. */
  async #succeeds(work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      this.#report(error);
      return false;
    }
  }
}
