/** Brings the content of objects from the other site to a majority of a shard's voters, before an entry names it (rule S26). */
import { ADMIN_PATHS } from '../../api/admin-calls.ts';
import { CHUNKS_PER_CALL_MAX, siteChunksAnswer } from '../../api/site-calls.ts';
import type { SiteChunksAnswer } from '../../api/site-calls.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { mapConcurrently, Semaphore } from '../../base/semaphore.ts';
import { chunksOf } from '../../interfaces/s3/chunks/blocks.ts';
import type { Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import { hasMajority } from '../../interfaces/s3/objects/copies.ts';
import type { Blob } from '../../interfaces/s3/objects/records.ts';
import { CHUNKS_IN_TRANSIT_MAX } from '../archive/chunk-copier.ts';
import type { SiteMember } from './own-shard.ts';
import type { OwnSite } from './own-site.ts';
import type { Peer } from './peer.ts';

const ASK_CALL_MS = 3000;
const STORE_CALL_MS = 30_000;
/** A member that has failed is left out for this long. It gets its chunks from the others. */
const SUSPECT_MS = 30_000;

export interface ContentTarget {
  readonly shard: number;
  readonly voters: readonly string[];
  readonly isForCopy: boolean;
  /** These blobs only count as gone if every member of the other site says so. */
  readonly doubted?: ReadonlySet<string>;
}

type Receiver = SiteChunksAnswer & { readonly member: SiteMember };

/** In batches for `ContentTransfer.bring`. */
export function* chunkBatches(pages: Iterable<readonly Blob[]>): Generator<readonly Chunk[], void, undefined> {
  let batch: Chunk[] = [];
  for (const blobs of pages)
    for (const chunk of blobs.flatMap(chunksOf)) {
      if (batch.push(chunk) < CHUNKS_PER_CALL_MAX) continue;
      yield batch;
      batch = [];
    }
  if (batch.length > 0) yield batch;
}

export class ContentTransfer {
  readonly #own: OwnSite;
  readonly #peer: Peer;
  readonly #clock: Clock;
  readonly #inTransit = new Semaphore(CHUNKS_IN_TRANSIT_MAX);
  readonly #suspects = new WeakMap<SiteMember, { readonly untilMs: number; readonly reason: string }>();

  constructor(own: OwnSite, peer: Peer, clock: Clock) {
    [this.#own, this.#peer, this.#clock] = [own, peer, clock];
  }

  /** Resolves with the blobs that the other site doesn't have any more. @throws unless a majority has all the others */
  async bring(target: ContentTarget, chunks: readonly Chunk[]): Promise<readonly string[]> {
    const { shard, voters, isForCopy } = target;
    const { members } = this.#own.shard(shard);
    const requireMajority = (holders: readonly string[]): void => {
      if (hasMajority(holders, voters)) return;
      const reasons = new Set(members.flatMap((member) => this.#suspects.get(member)?.reason ?? []));
      for (const member of members) this.#suspects.delete(member);
      throw new Error(`failed to store the content of objects on a majority of the members: ${[...reasons].join('; ')}`);
    };
    const ask = async (member: SiteMember): Promise<Receiver> => ({
      ...siteChunksAnswer.parse(await member.post(ADMIN_PATHS.siteChunks, { chunks, isForCopy }, ASK_CALL_MS)),
      member,
    });
    const receivers = (await Promise.all(members.map((member) => this.#try(member, () => ask(member))))).flatMap(
      (each) => each ?? [],
    );
    requireMajority(receivers.map(({ memberId }) => memberId));
    const gone = await mapConcurrently([...chunks.entries()], CHUNKS_IN_TRANSIT_MAX, async ([at, chunk]) => {
      const lacking = receivers.filter(({ isLacking }) => isLacking[at] !== false);
      const holders = receivers.filter((each) => !lacking.includes(each)).map(({ memberId }) => memberId);
      const stored = hasMajority(holders, voters) ? [] : await this.#inTransit.run(() => this.#send(target, chunk, lacking));
      if (stored === null) return [chunk.blob];
      requireMajority([...holders, ...stored]);
      return [];
    });
    return gone.flat();
  }

  /** Resolves with the IDs of the members that have synced the chunk; null if it is gone. */
  async #send(
    { shard, doubted }: ContentTarget,
    chunk: Chunk,
    receivers: readonly Receiver[],
  ): Promise<readonly string[] | null> {
    if (!this.#peer.chunk) throw new Error('the other site has objects, which need spec.sites.peer.address');
    const bytes = await this.#peer.chunk(shard, chunk, doubted?.has(chunk.blob) === true);
    if (bytes === null) return null;
    const path = `${ADMIN_PATHS.siteChunk}?blob=${chunk.blob}&index=${chunk.index}&size=${chunk.size}`;
    const store = ({ member, memberId }: Receiver): Promise<string | null> =>
      this.#try(member, () => member.post(path, bytes, STORE_CALL_MS).then(() => memberId));
    return (await Promise.all(receivers.map(store))).flatMap((id) => id ?? []);
  }

  /** Null if the member fails, or has just failed. */
  async #try<Value>(member: SiteMember, call: () => Promise<Value>): Promise<Value | null> {
    if (this.#clock.monotonicMs() < (this.#suspects.get(member)?.untilMs ?? -Infinity)) return null;
    this.#suspects.delete(member);
    return call().catch((error: unknown) => {
      this.#suspects.set(member, { untilMs: this.#clock.monotonicMs() + SUSPECT_MS, reason: errorMessage(error) });
      return null;
    });
  }
}
