/**
 * Chooses how gzip compresses an object. Its search for repetitions is slowest where it finds none, as in encrypted, compressed or
 * base64 values. So samples decide whether it is worth its time. Every choice gives an ordinary gzip file.
 */
import { promisify } from 'node:util';
import { constants, gzip } from 'node:zlib';
import type { ZlibOptions } from 'node:zlib';

/** Shorter objects take little longer than their samples. */
const SAMPLED_BYTES_MIN = 1024 * 1024;
const SAMPLES = 3;
/** More than the 32 KiB in which gzip finds repetitions. */
const SAMPLE_BYTES = 48 * 1024;
/** A faster method may need this much more space. */
const GROWTH_MAX = 1.03;
/** More than gzip adds to what it can't compress. With room for all of its output, the pieces needn't be joined. */
const OUTPUT_BYTES_PER_BYTE = 1.01;

const STORED: ZlibOptions = { level: constants.Z_NO_COMPRESSION };
const WITHOUT_SEARCH: ZlibOptions = { level: constants.Z_BEST_SPEED, strategy: constants.Z_HUFFMAN_ONLY };
const WITH_SEARCH: ZlibOptions = { level: constants.Z_BEST_SPEED };

const gzipLater = promisify(gzip);

/** The result has memory of its own. */
export async function compress(bytes: Uint8Array, isCompressible: boolean): Promise<Buffer> {
  return gzipWith(isCompressible ? await methodFor(bytes) : STORED, bytes);
}

function gzipWith(method: ZlibOptions, bytes: Uint8Array): Promise<Buffer> {
  return gzipLater(bytes, { ...method, chunkSize: Math.ceil(OUTPUT_BYTES_PER_BYTE * bytes.length) + constants.Z_MIN_CHUNK });
}

async function methodFor(bytes: Uint8Array): Promise<ZlibOptions> {
  if (bytes.length < SAMPLED_BYTES_MIN) return WITH_SEARCH;
  const starts = Array.from({ length: SAMPLES }, (_, at) => Math.floor(((bytes.length - SAMPLE_BYTES) * (at + 0.5)) / SAMPLES));
  const samples = Buffer.concat(starts.map((start) => bytes.subarray(start, start + SAMPLE_BYTES)));
  const sizeWith = async (method: ZlibOptions): Promise<number> => (await gzipWith(method, samples)).length;
  const bytesMax = GROWTH_MAX * (await sizeWith(WITH_SEARCH));
  if (samples.length <= bytesMax) return STORED;
  return (await sizeWith(WITHOUT_SEARCH)) <= bytesMax ? WITHOUT_SEARCH : WITH_SEARCH;
}
