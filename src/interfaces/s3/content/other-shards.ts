/** Lets a member of shard 0 call the voters in the directory (src/interfaces/s3/chunks/shard-protocol.ts). Only `probe` also goes to shard 0. */
import { ChunkError } from '../chunks/blocks.ts';
import type { Peer } from '../chunks/chunk-client.ts';
import { ANY_MEMBER } from '../chunks/chunk-protocol.ts';
import { BLOBS_PER_QUERY_MAX, summed } from '../chunks/shard-protocol.ts';
import type { ContentCall, ContentReply } from '../chunks/shard-protocol.ts';
import { quorumSize } from '../../../replication/consensus/quorum.ts';
import type { Directory } from '../../../storage/keyspace/shard/shard-state.ts';
import type { Redundancy } from '../objects/copies.ts';
import type { ChunkCopies } from './chunk-copies.ts';
import { ObjectsError } from './object-space.ts';

/** How long a member may take to answer. Clients wait for all calls except `drop`. */
const CALL_MS_MAX: Readonly<Record<ContentCall['type'], number>> = { probe: 2000, reserve: 3000, redundancy: 2000, drop: 10_000 };

export class OtherShards {
  readonly #copies: ChunkCopies;

  constructor(copies: ChunkCopies) {
    this.#copies = copies;
  }

  /** Includes shard 0. Empty if the cluster has never had another shard. */
  get directory(): Directory['shards'] {
    return this.#copies.node.serving?.shards.committed?.directory.shards ?? [];
  }

  /** In a random order, which spreads the load, but with those that have just failed last. */
  membersOf(shard: number): readonly Peer[] {
    const copies = this.#copies;
    const names = copies.node.serving?.shards.membersOf(shard) ?? [];
    const start = names.length === 0 ? 0 : copies.node.ports.random.below(names.length);
    return [...names.slice(start), ...names.slice(0, start)]
      .map((name) => ({ id: ANY_MEMBER, name }))
      .sort((left, right) => Number(copies.isSuspect(left)) - Number(copies.isSuspect(right)));
  }

  /** @throws ObjectsError */
  ask(shard: number, peer: Peer, call: ContentCall): Promise<ContentReply> {
    return this.#replyOf(shard, peer, this.#copies.client.ask(peer, shard, call, CALL_MS_MAX[call.type]));
  }

  /** Asks all members at once, so the call must be idempotent. One that is halted or hangs then delays nothing. @throws ObjectsError */
  async askAny(shard: number, call: ContentCall): Promise<ContentReply> {
    try {
      return await Promise.any(this.membersOf(shard).map((peer) => this.ask(shard, peer, call)));
    } catch (error) {
      throw (error as AggregateError).errors[0] ?? notListed(shard);
    }
  }

  /** Waits until a majority of the voters has a leader and room for the blob, and returns one of these. @throws ObjectsError */
  probe(shard: number, size: number): Promise<Peer> {
    const peers = this.membersOf(shard);
    if (peers.length === 0) return Promise.reject(notListed(shard));
    const [needed, able] = [quorumSize(peers.length), new Set<Peer>()];
    let failures = 0;
    return new Promise((resolve, reject) => {
      const succeed = (peer: Peer): void => {
        if (able.add(peer).size === needed) resolve(peers.find((each) => able.has(each)) ?? peer);
      };
      const fail = (error: Error): void => {
        failures += 1;
        if (failures > peers.length - needed) reject(error);
      };
      for (const peer of peers) this.ask(shard, peer, { type: 'probe', size }).then(() => succeed(peer), fail);
    });
  }

  /** Resolves with the size of the body, once the shard has committed the blob. @throws ObjectsError, or the error of the body */
  async upload(shard: number, peer: Peer, id: string, body: AsyncIterable<Buffer>): Promise<number> {
    const sent = { size: 0, crc: 0 };
    const { stored } = await this.#replyOf(shard, peer, this.#copies.client.upload(peer, shard, id, summed(body, sent)));
    if (stored?.size !== sent.size || stored.crc !== sent.crc)
      throw new ObjectsError('unavailable', `the content was damaged on its way to ${peer.name}`);
    return sent.size;
  }

  /**
   * The copies that are not known to be on a majority of their shard. If the shard doesn't answer, they count as `reduced`.
   * @param silent collects the shards that didn't answer, so that a series of calls waits for each only once
   */
  async lackingIn(
    shard: number,
    copies: readonly string[],
    silent = new Set<number>(),
  ): Promise<ReadonlyMap<string, Redundancy>> {
    if (silent.has(shard)) return new Map(copies.map((copy) => [copy, 'reduced']));
    const found = new Map<string, Redundancy>();
    let at = 0;
    try {
      for (; at < copies.length; at += BLOBS_PER_QUERY_MAX) {
        const blobs = copies.slice(at, at + BLOBS_PER_QUERY_MAX);
        const { lacking = {} } = await this.askAny(shard, { type: 'redundancy', blobs });
        for (const [copy, redundancy] of Object.entries(lacking)) found.set(copy, redundancy);
      }
    } catch (error) {
      if (!(error instanceof ObjectsError)) throw error;
      silent.add(shard);
      for (const copy of copies.slice(at)) found.set(copy, 'reduced');
    }
    return found;
  }

  async #replyOf(shard: number, peer: Peer, pending: Promise<ContentReply>): Promise<ContentReply> {
    const reply = await pending.catch((error: unknown) => {
      if (!(error instanceof ChunkError)) throw error;
      this.#copies.suspect(peer);
      throw new ObjectsError('unavailable', `shard ${shard}: ${error.message}`, { cause: error });
    });
    if (!reply.failure) return reply;
    // Whatever happened in that shard, no object has changed.
    throw new ObjectsError(reply.failure.code === 'full' ? 'full' : 'unavailable', `shard ${shard}: ${reply.failure.message}`);
  }
}

function notListed(shard: number): ObjectsError {
  return new ObjectsError('unavailable', `shard ${shard} is not in the directory`);
}
