import { createHash } from 'node:crypto';

/** Text that hardly compresses, so that it also takes its space in layers. It has no spaces or quotes, and depends only on the seed. */
export function noiseOf(seed: string | number, length: number): string {
  return createHash('shake128', { outputLength: length }).update(String(seed)).digest('base64url').slice(0, length);
}
