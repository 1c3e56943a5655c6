/** Compresses the blocks of layers in the thread pool. A new stream for each block would cost almost as much as the compression. */
import { constants, createDeflateRaw } from 'node:zlib';
import type { DeflateRaw } from 'node:zlib';
import { THREAD_SHARES } from '../../base/thread-shares.ts';
import { Semaphore } from '../../base/semaphore.ts';
import type { Deflate } from '../../storage/layers/block.ts';
import { DEFLATE_OPTIONS } from '../../storage/layers/block.ts';

/** Each takes about 160 KiB, and stays for the next block. */
const STREAMS_MAX = THREAD_SHARES.compressions;
/** Each write is a whole block, and must not wait for a reader. */
const STREAM_OPTIONS = { ...DEFLATE_OPTIONS, flush: constants.Z_FINISH, chunkSize: 32 * 1024, readableHighWaterMark: 2 ** 30 };

const idle: DeflateRaw[] = [];
const turns = new Semaphore(STREAMS_MAX);

export const deflateInPool: Deflate = (bytes) =>
  turns.run(() => deflateWith(idle.pop() ?? createDeflateRaw(STREAM_OPTIONS), bytes));

function deflateWith(stream: DeflateRaw, bytes: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    stream.on('error', reject).write(bytes, (error) => {
      if (error) return;
      resolve(outputOf(stream));
      stream.off('error', reject).reset();
      idle.push(stream);
    });
  });
}

function outputOf(stream: DeflateRaw): Buffer {
  const pieces: Buffer[] = [];
  for (let piece: unknown = stream.read(); Buffer.isBuffer(piece); piece = stream.read()) pieces.push(piece);
  return pieces.length === 1 && pieces[0] ? pieces[0] : Buffer.concat(pieces);
}
