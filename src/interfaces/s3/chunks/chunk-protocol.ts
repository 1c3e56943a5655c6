/**
 * Members exchange chunks over HTTP on a separate port, so that transfers never delay the log (rule S18):
 *
 *     PUT /<member id>/<blob>/<index>/<size>/<from>/<to>    stores the chunk, and responds once it is synced
 *     GET /<member id>/<blob>/<index>/<size>/<from>/<to>    returns these blocks
 *
 * Both sides prove that they know the peer secret (rule S19). The path contains the ID of the receiver, so a copy only counts for the
 * disk that has it.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { CHUNK_BYTES } from '../objects/records.ts';
import { allBlocks } from './blocks.ts';
import type { BlockRange, Chunk } from './blocks.ts';

/** Unique for each request (replay-guard.ts). */
export const NONCE_HEADER = 'quorate-nonce';
export const PROOF_HEADER = 'quorate-proof';
export const DISK_FULL_STATUS = 507;
/** Stands for the ID in a GET from another shard, which only knows the names of the members. */
export const ANY_MEMBER = '0'.repeat(16);

export interface ChunkCall {
  readonly memberId: string;
  readonly chunk: Chunk;
  readonly range: BlockRange;
}

export function pathOfCall({ memberId, chunk, range }: ChunkCall): string {
  return ['', memberId, chunk.blob, chunk.index, chunk.size, range.from, range.to].join('/');
}

export function parseCall(path: string): ChunkCall | null {
  const [, memberId, blob, numbers = ''] = /^\/([0-9a-f]{16})\/([0-9a-f]{32})((?:\/\d{1,7}){4})$/.exec(path) ?? [];
  const [, index = 0, size = 0, from = 0, to = 0] = numbers.split('/').map(Number);
  if (memberId === undefined || blob === undefined || size > CHUNK_BYTES) return null;
  const chunk = { blob, index, size };
  return from < to && to <= allBlocks(chunk).to ? { memberId, chunk, range: { from, to } } : null;
}

/** @param subject the method and the path of a request, or `response` */
export function proofOf(secret: string, nonce: string, subject: string): string {
  return createHmac('sha256', secret).update(`quorate chunk\n${nonce}\n${subject}`).digest('hex');
}

export function isProof(given: unknown, expected: string): boolean {
  return typeof given === 'string' && /^[0-9a-f]{64}$/.test(given) && timingSafeEqual(Buffer.from(given), Buffer.from(expected));
}
