/** Keeps content for shard 0 on a member of any shard (src/interfaces/s3/chunks/shard-protocol.ts). Each blob has one reference, until shard 0 drops it. */
import type { ShardHandler } from '../chunks/chunk-server.ts';
import { summed } from '../chunks/shard-protocol.ts';
import type { ContentCall, ContentReply } from '../chunks/shard-protocol.ts';
import { redundancyOf } from '../objects/copies.ts';
import type { OperationReply } from '../objects/operations.ts';
import { rowOf } from '../objects/records.ts';
import { assertNever } from '../../../base/assert.ts';
import { Semaphore } from '../../../base/semaphore.ts';
import type { SpaceView } from '../../../base/space.ts';
import { fillIntent, openStore, storeWithRoom } from './blob-writer.ts';
import type { ChunkCopies } from './chunk-copies.ts';
import { ObjectsError } from './object-space.ts';

/** Each holds up to about 1 MiB. Further uploads wait, without reading their bodies. */
const UPLOADS_MAX = 128;

export class ShardContent implements ShardHandler {
  readonly shard: number;
  readonly #copies: ChunkCopies;
  readonly #uploads = new Semaphore(UPLOADS_MAX);

  constructor(copies: ChunkCopies) {
    this.#copies = copies;
    this.shard = copies.node.config.shard;
  }

  answer(call: ContentCall): Promise<ContentReply> {
    return replyOf(this.#answer(call));
  }

  receive(id: string, body: AsyncIterable<Buffer>): Promise<ContentReply> {
    return replyOf(this.#uploads.run(() => this.#receive(id, body)));
  }

  async #answer(call: ContentCall): Promise<ContentReply> {
    const { space, node } = this.#copies;
    switch (call.type) {
      case 'probe':
        this.#requireConsensus();
        await storeWithRoom(this.#copies, call.size);
        if (!node.readiness().ready || !space.service.status?.leader)
          throw new ObjectsError('unavailable', `${node.config.name} is not ready: ${node.readiness().reason}`);
        return {};
      case 'reserve':
      case 'drop':
        requireAccepted(await space.write(call));
        return {};
      case 'redundancy': {
        // The local state may be outdated and lack a new blob, so confirm missing copies with the leader.
        const { local } = space;
        if (local && Object.keys(this.#lacking(local, call.blobs)).length === 0) return {};
        return { lacking: await space.read((view) => this.#lacking(view, call.blobs)) };
      }
      default:
        return assertNever(call);
    }
  }

  async #receive(id: string, body: AsyncIterable<Buffer>): Promise<ContentReply> {
    const copies = this.#copies;
    this.#requireConsensus();
    // Nothing would delete the chunks of a blob without an intent.
    const intent = await copies.space.read((view) => rowOf(view, 'intents', id));
    if (!intent) throw new ObjectsError('unavailable', 'the upload was interrupted for too long');
    const stored = { size: 0, crc: 0 };
    const blob = { id, size: intent.size };
    requireAccepted(
      await fillIntent(copies, await openStore(copies), blob, summed(body, stored), (content) => ({ type: 'keep', content })),
    );
    return { stored };
  }

  /** Shards switch their protocol one at a time. Until then, a failover could lose the commit of a blob. */
  #requireConsensus(): void {
    if (this.#copies.node.serving?.replica.protocol.isAsynchronous === true)
      throw new ObjectsError('unavailable', 'the content of objects cannot be stored with the protocol PrimaryReplica');
  }

  #lacking(view: SpaceView, blobs: readonly string[]): NonNullable<ContentReply['lacking']> {
    const { space, isSearching } = this.#copies;
    const { voterIds, memberIds } = space;
    return Object.fromEntries(
      blobs.flatMap((id) => {
        const redundancy = redundancyOf(view, [{ id }], voterIds, memberIds);
        return redundancy === 'full' ? [] : [[id, isSearching ? 'reduced' : redundancy] as const];
      }),
    );
  }
}

function requireAccepted({ rejection }: OperationReply): void {
  if (rejection !== null) throw new ObjectsError('unavailable', `the operation was rejected: ${rejection}`);
}

async function replyOf(answer: Promise<ContentReply>): Promise<ContentReply> {
  try {
    return await answer;
  } catch (error) {
    if (!(error instanceof ObjectsError)) throw error;
    return { failure: { code: error.code, message: error.message } };
  }
}
