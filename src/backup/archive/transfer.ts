/** Sends restored data to an empty member: first the content of objects, then the state. */
import { ADMIN_PATHS, RESTORE_STATE_BYTES_MAX } from '../../api/admin-calls.ts';
import type { RestoreRequest } from '../../api/admin-calls.ts';
import { mapConcurrently } from '../../base/semaphore.ts';
import type { SlotRange } from '../../base/slots.ts';
import { chunksOf, nameOf } from '../../interfaces/s3/chunks/blocks.ts';
import type { Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import { blobPages, blobText, ownersOf } from '../../interfaces/s3/objects/contents.ts';
import type { BlobOwner } from '../../interfaces/s3/objects/contents.ts';
import { rowOf } from '../../interfaces/s3/objects/records.ts';
import { keyspaceChunks } from '../../storage/keyspace/snapshot/writer.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { dropOperation, removalOperations } from '../offline-spaces.ts';
import { ByteSender } from './byte-sender.ts';
import { CHUNKS_IN_TRANSIT_MAX } from './chunk-copier.ts';
import { copyingCallMs } from './member-client.ts';
import type { MemberClient } from './member-client.ts';
import { ArchiveDamagedError } from './store.ts';

/** Some slots of a state. If the member has replayed it, the keys are there instead (relay.ts). */
export interface Part {
  readonly state: StateMachine;
  index: number;
  readonly slots: readonly SlotRange[];
}

/** All that one new shard gets. */
export interface ShardData {
  /** The data has every write that was acknowledged by this time. */
  readonly timeMs: number;
  /** It has the settings and the spaces. */
  readonly first: Part;
  readonly readChunk: (chunk: Chunk) => Promise<Buffer>;
  /** These only add keys. */
  readonly further: readonly (() => Promise<Part>)[];
}

export type NewCluster = Pick<RestoreRequest, 'memberId' | 'clusterId' | 'protocol' | 'generation'>;

export interface ChunkTransfer {
  readonly member: MemberClient;
  readonly cluster: NewCluster;
  readonly skipsDamaged: boolean;
  /** The chunks that the member already has. A retry continues with the others. */
  readonly sent: Set<string>;
}

export function dataBytesOf({ state, slots }: Part): number {
  let bytes = state.spaces.bytes;
  for (const database of state.offlineKeyspace.databases)
    for (const { first, last } of slots) for (let slot = first; slot <= last; slot += 1) bytes += database.bytesIn(slot);
  return bytes;
}

/** Sends the content of all objects. Returns the damaged objects, which it has removed from the state. */
export async function sendContent({ first, readChunk }: ShardData, transfer: ChunkTransfer): Promise<readonly BlobOwner[]> {
  const { member, cluster, skipsDamaged, sent } = transfer;
  const [{ memberId, clusterId }, { state }] = [cluster, first];
  const objects = state.spaces.view('objects');
  if (objects.table('blobs').size === 0) return [];
  // Fail before the long transfer if the member has too little memory.
  await member.restoreState({ memberId, dataBytes: dataBytesOf(first), offset: 0 }, Buffer.alloc(0));
  const damaged = new Set<string>();
  for (const blobs of blobPages(objects)) {
    const chunks = blobs.flatMap(chunksOf).filter((chunk) => !sent.has(nameOf(chunk)));
    await mapConcurrently(chunks, CHUNKS_IN_TRANSIT_MAX, async (chunk) => {
      try {
        await member.restoreChunk({ memberId, clusterId, ...chunk }, await readChunk(chunk));
        sent.add(nameOf(chunk));
      } catch (cause) {
        if (!(cause instanceof ArchiveDamagedError)) throw cause;
        damaged.add(chunk.blob);
        if (skipsDamaged) return;
        const object = (state.shard?.number ?? 0) === 0 ? blobText(objects, chunk.blob) : 'an object';
        const advice = 'to restore the other objects, set damagedObjects (--damaged-objects) to Skip';
        throw new Error(`cannot restore ${object}: ${cause.message}; ${advice}`, { cause });
      }
    });
  }
  if (damaged.size === 0) return [];
  const skipped = ownersOf(objects, (id) => damaged.has(id));
  state.applyOffline(++first.index, removalOperations(skipped));
  // Only shard 0 has names. It lists an object as lost if its content is missing in another shard.
  state.applyOffline(++first.index, [...damaged].filter((id) => rowOf(objects, 'blobs', id)).map(dropOperation));
  return skipped;
}

/** Makes an empty member the only member of a new cluster or shard. Call `sendContent` first. */
export class StateUpload {
  readonly #member: MemberClient;
  readonly #cluster: NewCluster;
  readonly #sender = new ByteSender(RESTORE_STATE_BYTES_MAX, (...request) => this.#send(...request));
  #dataBytes = 0;
  #index: number | null = null;

  constructor(member: MemberClient, cluster: NewCluster) {
    this.#member = member;
    this.#cluster = cluster;
  }

  /** Only the first part brings settings. */
  add(part: Part): Promise<void> {
    this.#dataBytes += dataBytesOf(part);
    this.#index ??= part.index;
    return this.#sender.add(keyspaceChunks(part.state.offlineKeyspace, true, part.slots));
  }

  /** @param replayed see `Relay.checksum` */
  async finish(replayed?: number, replayedBytes = 0): Promise<void> {
    await this.#sender.flush();
    await this.#member.post(
      ADMIN_PATHS.restore,
      { ...this.#cluster, index: this.#index, crc32: this.#sender.crc32, replayed },
      copyingCallMs(this.#dataBytes + replayedBytes),
    );
  }

  #send(bytes: Buffer, offset: number, onWritten: () => void): Promise<void> {
    return this.#member.restoreState({ memberId: this.#cluster.memberId, dataBytes: this.#dataBytes, offset }, bytes, onWritten);
  }
}
