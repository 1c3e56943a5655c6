/**
 * Chooses the shard for a new blob, and stores the blob there (rule S26). Another shard logs its intent before shard 0 does. So a drop
 * always arrives after that intent, and either removes the blob or prevents its commit.
 */
import type { OperationReply } from '../objects/operations.ts';
import { abandon, intentOf, renewing, repeating, storeWithRoom, writeBlob } from './blob-writer.ts';
import type { BlobRequest } from './blob-writer.ts';
import type { ChunkCopies } from './chunk-copies.ts';
import { ObjectsError } from './object-space.ts';
import { INLINE_BYTES_MAX } from '../objects/records.ts';

/** How many shards an upload tries before it falls back to shard 0. */
const SHARDS_TRIED_MAX = 16;

/** Reads the body, and commits the blob. */
type PreparedWrite = () => Promise<OperationReply>;

const ALWAYS_INLINE_BYTES_MAX = 1024;
/** Of the limit for data. Beyond it, content goes to chunks, which can fill the volume and take no room from keys. */
const INLINE_SHARE_MAX = 1 / 4;

/** Whether the content goes through the log into the object's row, so that many uploads share one sync. */
export function isStoredInline({ node, shards }: ChunkCopies, size: number): boolean {
  if (size <= ALWAYS_INLINE_BYTES_MAX) return true;
  // Shard 0 has all rows, and must not get all content, too.
  if (size > INLINE_BYTES_MAX || !node.serving || shards.directory.length > 1) return false;
  const { replica, space } = node.serving;
  return replica.state.dataBytes < INLINE_SHARE_MAX * space.dataBytesMax;
}

/** @throws ObjectsError, or the error of the body */
export async function placeBlob(copies: ChunkCopies, request: BlobRequest): Promise<OperationReply> {
  const shards = candidatesOf(copies);
  if (shards.every((shard) => shard === 0)) return writeBlob(copies, request);
  const failures = new Map<number, ObjectsError>();
  for (const shard of shards) {
    const upload = await (shard === 0 ? prepareHere(copies, request) : prepareIn(copies, shard, request)).catch(
      (error: unknown) => {
        if (!(error instanceof ObjectsError)) throw error;
        failures.set(shard, error);
      },
    );
    if (upload) return upload();
  }
  // The probes may only have been slow. Shard 0 is needed anyway, so the upload waits for it as with one shard.
  if (failures.get(0)?.code !== 'full') return writeBlob(copies, request);
  const errors = [...failures.values()];
  const code = errors.every((error) => error.code === 'full') ? 'full' : 'unavailable';
  throw new ObjectsError(code, `no shard can store the content: ${errors.map(({ message }) => message).join('; ')}`);
}

/** In a random order. Shards of which no member has answered lately come last. */
function candidatesOf(copies: ChunkCopies): readonly number[] {
  const { random } = copies.node.ports;
  const isSuspect = (members: readonly string[]): boolean => members.every((name) => copies.isSuspect({ name }));
  return copies.shards.directory
    .filter(({ isLeaving }) => isLeaving !== true)
    .map(({ number, members }) => ({ number, rank: random.fraction() + Number(isSuspect(members)) }))
    .sort((left, right) => left.rank - right.rank)
    .slice(0, SHARDS_TRIED_MAX)
    .map(({ number }) => number);
}

async function prepareHere(copies: ChunkCopies, request: BlobRequest): Promise<PreparedWrite> {
  await storeWithRoom(copies, request.size);
  await copies.shards.probe(0, request.size);
  return () => writeBlob(copies, request);
}

async function prepareIn(copies: ChunkCopies, shard: number, request: BlobRequest): Promise<PreparedWrite> {
  const { shards, space, node } = copies;
  const peer = await shards.probe(shard, request.size);
  const id = node.ports.random.hex(32);
  await shards.ask(shard, peer, { type: 'reserve', id, size: request.size });
  // This upload will never use the intent there. If the call fails, the intent expires.
  const release = (): void => void shards.ask(shard, peer, { type: 'drop', blobs: [id] }).catch(() => null);
  let begun: OperationReply;
  try {
    begun = await repeating(['unavailable'], () => space.write({ ...intentOf(request, id), shard }));
  } catch (error) {
    release();
    if (!(error instanceof ObjectsError)) throw error;
    if (error.code === 'unknown') {
      abandon(copies, id);
      throw error;
    }
    // The problem is in shard 0, so another shard wouldn't help.
    return () => Promise.reject(error);
  }
  if (begun.rejection !== null) release();
  if (begun.rejection === 'changed') throw new ObjectsError('unavailable', `shard ${shard} is being removed`);
  if (begun.rejection !== null) return () => Promise.resolve(begun);
  return async () => {
    let isStored = false;
    try {
      const size = await shards.upload(shard, peer, id, renewing(copies, id, request.body));
      const committed = await repeating(['unavailable'], () => space.write(request.commit({ id, size, holders: [], epoch: 0 })));
      isStored = committed.rejection === null;
      return committed;
    } finally {
      if (!isStored) abandon(copies, id);
    }
  };
}
