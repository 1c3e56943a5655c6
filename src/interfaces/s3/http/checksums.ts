/** The checksums of the headers `x-amz-checksum-…`. Node.js lacks CRC-32C, CRC-64/NVME and xxHash. */
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import type * as HashWasm from 'hash-wasm';
import type { CHECKSUM_ALGORITHMS } from '../../../base/checksum-algorithms.ts';

export type Algorithm = (typeof CHECKSUM_ALGORITHMS)[number];
export type CrcAlgorithm = Extract<Algorithm, `crc${string}`>;

export const DIGEST_BYTES: Readonly<Record<Algorithm, number>> = {
  crc32: 4,
  crc32c: 4,
  crc64nvme: 8,
  md5: 16,
  sha1: 20,
  sha256: 32,
  sha512: 64,
  xxhash3: 8,
  xxhash64: 8,
  xxhash128: 16,
};
/** In reflected form: the lowest bit comes first. */
const POLYNOMIALS: Readonly<Record<CrcAlgorithm, bigint>> = {
  crc32: 0xedb88320n,
  crc32c: 0x82f63b78n,
  crc64nvme: 0x9a6c9329ac4bc9b5n,
};

export interface Digester {
  update(bytes: Buffer): unknown;
  /** Call it once, as the last call. */
  digest(): Buffer;
}

export function isCrc(algorithm: Algorithm): algorithm is CrcAlgorithm {
  return algorithm in POLYNOMIALS;
}

export async function digesterOf(algorithm: Algorithm): Promise<Digester> {
  switch (algorithm) {
    case 'crc32': {
      let value = 0;
      return {
        update: (bytes) => (value = bytes.length === 0 ? value : crc32(bytes, value)),
        digest: () => bytesOf(BigInt(value), algorithm),
      };
    }
    case 'crc32c':
      return fromLibrary(algorithm, ({ createCRC32 }) => createCRC32(Number(POLYNOMIALS.crc32c)));
    case 'crc64nvme':
      return fromLibrary(algorithm, ({ createCRC64 }) => createCRC64(POLYNOMIALS.crc64nvme.toString(16)));
    case 'xxhash3':
      return fromLibrary(algorithm, ({ createXXHash3 }) => createXXHash3());
    case 'xxhash64':
      return fromLibrary(algorithm, ({ createXXHash64 }) => createXXHash64());
    case 'xxhash128':
      return fromLibrary(algorithm, ({ createXXHash128 }) => createXXHash128());
    default:
      return createHash(algorithm);
  }
}

/** Creating one takes twenty times as long as a small object, so they are used again. Each holds about 128 KiB. */
const idleHashers = new Map<Algorithm, HashWasm.IHasher[]>();
const IDLE_HASHERS_MAX = 8;

/** The library is loaded on first use, because most members never need it. */
async function fromLibrary(
  algorithm: Algorithm,
  create: (library: typeof HashWasm) => Promise<HashWasm.IHasher>,
): Promise<Digester> {
  const idle = idleHashers.get(algorithm) ?? [];
  idleHashers.set(algorithm, idle);
  const hasher = idle.pop()?.init() ?? (await create(await import('hash-wasm')));
  return {
    update: (bytes) => hasher.update(bytes),
    digest: () => {
      const digest = Buffer.from(hasher.digest('binary'));
      if (idle.length < IDLE_HASHERS_MAX) idle.push(hasher);
      return digest;
    },
  };
}

function bytesOf(value: bigint, algorithm: CrcAlgorithm): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(value);
  return bytes.subarray(8 - DIGEST_BYTES[algorithm]);
}

function timesX(value: bigint, algorithm: CrcAlgorithm): bigint {
  return (value & 1n) === 1n ? (value >> 1n) ^ POLYNOMIALS[algorithm] : value >> 1n;
}

/** Computes the CRC of consecutive parts from the CRC of each, like zlib's `crc32_combine`. */
export class CrcCombiner {
  readonly #algorithm: CrcAlgorithm;
  /** The polynomial 1. */
  readonly #one: bigint;
  /** x to the power of the bits in the last part; most parts have the same size. */
  #shift: { readonly size: number; readonly factor: bigint };
  #value = 0n;

  constructor(algorithm: CrcAlgorithm) {
    this.#algorithm = algorithm;
    this.#one = 1n << BigInt(8 * DIGEST_BYTES[algorithm] - 1);
    this.#shift = { size: 0, factor: this.#one };
  }

  add(crc: Buffer, size: number): void {
    if (size !== this.#shift.size) {
      let [factor, square] = [this.#one, this.#one >> 8n];
      for (let rest = size; rest > 0; rest = Math.floor(rest / 2)) {
        if (rest % 2 === 1) factor = this.#multiply(factor, square);
        square = this.#multiply(square, square);
      }
      this.#shift = { size, factor };
    }
    this.#value = this.#multiply(this.#value, this.#shift.factor) ^ BigInt(`0x${crc.toString('hex')}`);
  }

  digest(): Buffer {
    return bytesOf(this.#value, this.#algorithm);
  }

  #multiply(left: bigint, right: bigint): bigint {
    let product = 0n;
    for (let [bit, term] = [this.#one, right]; bit > 0n; [bit, term] = [bit >> 1n, timesX(term, this.#algorithm)])
      if ((left & bit) !== 0n) product ^= term;
    return product;
  }
}
