/** A chunk as one buffer, in the format of its file. That is how admin calls and the archive carry it, checksums included. */
import { Readable } from 'node:stream';
import { ByteSource } from '../../../system/byte-source.ts';
import { allBlocks, parseBlocks } from './blocks.ts';
import type { Block, Chunk } from './blocks.ts';

export async function joinBlocks(blocks: AsyncIterable<Block>): Promise<Buffer> {
  const pieces: Buffer[] = [];
  for await (const { checksum, content } of blocks) pieces.push(checksum, ...content);
  return Buffer.concat(pieces);
}

/** Yields only blocks whose checksums match. @throws ChunkError */
export function splitBlocks(chunk: Chunk, bytes: Buffer): AsyncGenerator<Block, void, undefined> {
  return parseBlocks(chunk, allBlocks(chunk), new ByteSource(Readable.from([bytes])));
}

/** @throws ChunkError */
export async function verifyChunk(chunk: Chunk, bytes: Buffer): Promise<void> {
  const blocks = splitBlocks(chunk, bytes);
  while ((await blocks.next()).done !== true);
}
