/** Compresses the blocks of layers in the thread pool. */
import { deflateRaw } from 'node:zlib';
import type { Deflate } from '../layers/block.ts';
import { DEFLATE_OPTIONS } from '../layers/block.ts';

export const deflateInPool: Deflate = (bytes) =>
  new Promise((resolve, reject) => {
    deflateRaw(bytes, DEFLATE_OPTIONS, (error, deflated) => (error ? reject(error) : resolve(deflated)));
  });
