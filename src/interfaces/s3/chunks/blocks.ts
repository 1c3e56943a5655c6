/**
 * The format of a chunk, on disk and between members: blocks of a CRC-32 and up to 256 KiB of content. The CRC includes the name of the
 * chunk and the number of the block, so it also detects a misplaced block. The replicated state has the length of each chunk.
 */
import { crc32 } from 'node:zlib';
import { CHUNK_BYTES, chunkCount } from '../objects/records.ts';
import type { Blob } from '../objects/records.ts';
import { lengthOf } from '../../../system/byte-source.ts';
import type { ByteSource } from '../../../system/byte-source.ts';

export const BLOCK_BYTES = 256 * 1024;
export const CHECKSUM_BYTES = 4;

export interface Chunk {
  readonly blob: string;
  readonly index: number;
  /** Bytes of content, without checksums. */
  readonly size: number;
}

/** The blocks with `from <= number < to`. */
export interface BlockRange {
  readonly from: number;
  readonly to: number;
}

export interface Block {
  readonly checksum: Buffer;
  readonly content: readonly Buffer[];
}

export class ChunkError extends Error {
  override readonly name = 'ChunkError';
  /** `damaged` includes a missing file. `absent`: another member has no intact copy. `unreachable`: it didn't answer. */
  readonly code: 'damaged' | 'incomplete' | 'disk-full' | 'absent' | 'unreachable';

  constructor(code: ChunkError['code'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

export function chunksOf({ id, size }: Blob): readonly Chunk[] {
  return Array.from({ length: chunkCount(size) }, (_, index) => ({
    blob: id,
    index,
    size: Math.min(CHUNK_BYTES, size - index * CHUNK_BYTES),
  }));
}

export function nameOf({ blob, index }: Chunk): string {
  return `${blob}.${index}`;
}

export function allBlocks({ size }: Chunk): BlockRange {
  return { from: 0, to: Math.ceil(size / BLOCK_BYTES) };
}

export function contentBytes({ size }: Chunk, number: number): number {
  return Math.min(BLOCK_BYTES, size - number * BLOCK_BYTES);
}

/** Includes the checksums. */
export function storedBytes({ size }: Chunk, { from, to }: BlockRange): number {
  return Math.min(size, to * BLOCK_BYTES) - from * BLOCK_BYTES + (to - from) * CHECKSUM_BYTES;
}

function blockOf(chunk: Chunk, number: number, content: readonly Buffer[]): Block {
  const checksum = Buffer.allocUnsafe(CHECKSUM_BYTES);
  checksum.writeUInt32BE(content.reduce((sum, piece) => crc32(piece, sum), crc32(`${nameOf(chunk)}.${number}`)));
  return { checksum, content };
}

/** @throws ChunkError */
export function verified(chunk: Chunk, number: number, checksum: Buffer, content: readonly Buffer[]): Block {
  const block = blockOf(chunk, number, content);
  if (!block.checksum.equals(checksum))
    throw new ChunkError('damaged', `checksum mismatch in block ${number} of ${nameOf(chunk)}`);
  return block;
}

/** Turns the next bytes of a client into the blocks of a chunk. The chunk ends early if the stream does. */
export async function* sealBlocks(chunk: Chunk, source: ByteSource): AsyncGenerator<Block, void, undefined> {
  for (let number = 0; number < allBlocks(chunk).to && !(await source.isAtEnd()); number += 1)
    yield blockOf(chunk, number, await source.take(contentBytes(chunk, number)));
}

/** Reads and verifies blocks from another member. @throws ChunkError */
export async function* parseBlocks(
  chunk: Chunk,
  { from, to }: BlockRange,
  source: ByteSource,
): AsyncGenerator<Block, void, undefined> {
  for (let number = from; number < to; number += 1) {
    const checksum = Buffer.concat(await take(source, CHECKSUM_BYTES));
    yield verified(chunk, number, checksum, await take(source, contentBytes(chunk, number)));
  }
}

async function take(source: ByteSource, bytes: number): Promise<readonly Buffer[]> {
  const pieces = await source.take(bytes);
  if (lengthOf(pieces) < bytes) throw new ChunkError('incomplete', 'the stream ended in the middle of a chunk');
  return pieces;
}
