/** Reads all that a shard needs to replace its data. Only then does the standby give up the old data, so losing the primary leaves one of the two. */
import { isDeepStrictEqual } from 'node:util';
import type { SiteAnswer } from '../../api/site-calls.ts';
import type { Clock } from '../../base/clock.ts';
import type { ShardPosition } from '../../base/primary-site.ts';
import type { Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import { blobPages } from '../../interfaces/s3/objects/contents.ts';
import { chunkBatches } from './content-transfer.ts';
import type { ContentTransfer } from './content-transfer.ts';
import type { Peer, SiteCopy } from './peer.ts';

/** In between, the other shards follow. */
const SLICE_MS = 1000;
/** Members keep the chunks of a copy only while the link keeps asking for chunks. This is well below their `PRUNE_PAUSE_MS`. */
const PAUSE_MS_MAX = 180_000;

export interface ShardCopy extends SiteCopy {
  readonly shard: number;
  /** See `PrimarySite.awaits`. */
  readonly awaits: readonly ShardPosition[] | undefined;
  /** A majority of these has the chunks. Undefined if the shard has no objects. */
  readonly voters: readonly string[] | undefined;
}

/** Whether the chunks went to earlier voters. The current ones may lack them. */
export function hasOtherVoters(copy: ShardCopy, { voters }: SiteAnswer): boolean {
  return copy.voters !== undefined && !isDeepStrictEqual(copy.voters, voters);
}

export function batchesOf({ state }: SiteCopy): Generator<readonly Chunk[], void, undefined> {
  return chunkBatches(blobPages(state.spaces.view('objects')));
}

interface Attempt {
  readonly copy: ShardCopy;
  readonly batches: Iterator<readonly Chunk[], void, undefined>;
  /** The batch that has to be repeated after a failure. */
  batch: readonly Chunk[] | null;
  readonly gone: Set<string>;
  /** When the last successful batch began. */
  askedAtMs: number;
  /** The members may have deleted earlier batches. */
  hasPaused: boolean;
}

export class Download {
  readonly shard: number;
  readonly #peer: Peer;
  readonly #content: ContentTransfer;
  readonly #clock: Clock;
  #attempt: Attempt | null = null;
  /** The blobs that the previous attempt could not get. */
  #gone: ReadonlySet<string> = new Set();

  constructor(shard: number, peer: Peer, content: ContentTransfer, clock: Clock) {
    [this.shard, this.#peer, this.#content, this.#clock] = [shard, peer, content, clock];
  }

  /** Resolves with null until the members have the content of the copy. */
  async advance(own: SiteAnswer): Promise<ShardCopy | null> {
    if (this.#attempt && hasOtherVoters(this.#attempt.copy, own)) this.#attempt = null;
    const attempt = (this.#attempt ??= await this.#begin(own));
    const [target, endMs] = [
      { shard: this.shard, voters: own.voters ?? [], isForCopy: true, doubted: this.#gone },
      this.#clock.monotonicMs() + SLICE_MS,
    ];
    const hasPaused = (): boolean => attempt.hasPaused || this.#clock.monotonicMs() - attempt.askedAtMs > PAUSE_MS_MAX;
    while ((attempt.batch ??= attempt.batches.next().value ?? null)) {
      const startMs = this.#clock.monotonicMs();
      for (const blob of await this.#content.bring(target, attempt.batch)) attempt.gone.add(blob);
      [attempt.batch, attempt.hasPaused, attempt.askedAtMs] = [null, hasPaused(), startMs];
      if (this.#clock.monotonicMs() >= endMs) return null;
    }
    // A blob that is gone was deleted since the snapshot. If the next snapshot still has it, it is lost in the other site, too.
    const isComplete = !hasPaused() && [...attempt.gone].every((blob) => this.#gone.has(blob));
    [this.#attempt, this.#gone] = [null, attempt.gone];
    return isComplete ? attempt.copy : null;
  }

  async #begin({ state: own, voters }: SiteAnswer): Promise<Attempt> {
    const { shard } = this;
    const copy = await this.#peer.copy(shard);
    const { listed = [], slots, hasObjects } = copy.described.layout ?? {};
    // Another shard that lists only one has given its keys to shard 0.
    const isAlone = shard === 0 && listed.length <= 1;
    // Only the entries about slots and objects depend on other shards.
    const isIndependent = isAlone || (slots === own.layout?.slots && !hasObjects && !own.layout?.hasObjects);
    const awaits = isIndependent ? undefined : (await this.#peer.positions?.())?.filter((at) => at.shard !== shard);
    const shardCopy = { ...copy, shard, awaits, voters: hasObjects ? voters : undefined };
    const askedAtMs = this.#clock.monotonicMs();
    return { copy: shardCopy, batches: batchesOf(copy), batch: null, gone: new Set(), askedAtMs, hasPaused: false };
  }
}
