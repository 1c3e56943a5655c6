/**
 * Members of shard 0 keep content in other shards through the port for chunks, with the same proofs (chunk-protocol.ts):
 *
 *     POST /shards/<shard>/<SHA-256 of the body>    a call, as JSON
 *     PUT  /shards/<shard>/<blob>                   the content of a reserved blob; responds once the shard has committed it
 *
 * The hash in the path extends the proof to the body of a call.
 */
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import * as z from 'zod';
import { BLOBS_PER_OPERATION_MAX } from '../objects/operations.ts';
import { BLOB_BYTES_MAX } from '../objects/records.ts';

export const BLOBS_PER_QUERY_MAX = 4096;
const MESSAGE_BYTES_MAX = 256 * 1024;

const id = z.string().regex(/^[0-9a-f]{32}$/);
const size = z.int().min(0).max(BLOB_BYTES_MAX);

export const contentCall = z.discriminatedUnion('type', [
  /** Fails unless this member could store a blob of this size now. */
  z.object({ type: z.literal('probe'), size }),
  /** Logs an intent. */
  z.object({ type: z.literal('reserve'), id, size }),
  z.object({ type: z.literal('drop'), blobs: z.array(id).max(BLOBS_PER_OPERATION_MAX).readonly() }),
  z.object({ type: z.literal('redundancy'), blobs: z.array(id).max(BLOBS_PER_QUERY_MAX).readonly() }),
]);
export type ContentCall = z.output<typeof contentCall>;

export const contentReply = z.object({
  failure: z.object({ code: z.enum(['unavailable', 'unknown', 'full']), message: z.string() }).optional(),
  /** For an upload: what the shard has received, so that the sender detects damage on the way. */
  stored: z.object({ size, crc: z.int() }).optional(),
  /** For `redundancy`: the blobs that lack copies. */
  lacking: z.record(id, z.enum(['reduced', 'lost'])).optional(),
});
export type ContentReply = z.output<typeof contentReply>;

/** @param subject the ID of a blob, or the hash of a call */
export function shardPath(shard: number, subject: string): string {
  return `/shards/${shard}/${subject}`;
}

export function parseShardPath(path: string): { readonly shard: number; readonly subject: string } | null {
  const [, shard, subject] = /^\/shards\/(\d{1,5})\/([0-9a-f]{32}|[0-9a-f]{64})$/.exec(path) ?? [];
  return subject === undefined ? null : { shard: Number(shard), subject };
}

export function hashOf(message: Buffer): string {
  return createHash('sha256').update(message).digest('hex');
}

/** Passes a body on, and keeps its size and checksum in `sum`. */
export async function* summed(
  body: AsyncIterable<Buffer>,
  sum: { size: number; crc: number },
): AsyncGenerator<Buffer, void, undefined> {
  for await (const piece of body) {
    // zlib returns 0 for some empty buffers.
    if (piece.length === 0) continue;
    [sum.size, sum.crc] = [sum.size + piece.length, crc32(piece, sum.crc)];
    yield piece;
  }
}

/** Empty if it is too long. @throws the error of the stream */
export async function readMessage(stream: AsyncIterable<Buffer>): Promise<Buffer> {
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of stream) {
    bytes += piece.length;
    if (bytes > MESSAGE_BYTES_MAX) return Buffer.alloc(0);
    pieces.push(piece);
  }
  return Buffer.concat(pieces);
}

/** Null if it is invalid. */
export function parseMessage<Message>(schema: z.ZodType<Message>, message: Buffer): Message | null {
  try {
    return schema.safeParse(JSON.parse(message.toString())).data ?? null;
  } catch {
    return null;
  }
}
