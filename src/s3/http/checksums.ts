/** The checksums of the headers `x-amz-checksum-…`. Node.js lacks CRC-32C, CRC-64/NVME and xxHash. */
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import type { CHECKSUM_ALGORITHMS } from '../../base/checksum-algorithms.ts';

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
  digest(): Buffer;
}

export function isCrc(algorithm: Algorithm): algorithm is CrcAlgorithm {
  return algorithm in POLYNOMIALS;
}

export async function digesterOf(algorithm: Algorithm): Promise<Digester> {
  if (algorithm === 'xxhash3' || algorithm === 'xxhash64' || algorithm === 'xxhash128') return xxHash(algorithm);
  if (!isCrc(algorithm)) return createHash(algorithm);
  if (algorithm !== 'crc32') return new TableCrc(algorithm);
  let value = 0;
  return {
    update: (bytes) => (value = bytes.length === 0 ? value : crc32(bytes, value)),
    digest: () => bytesOf(BigInt(value), algorithm),
  };
}

/** Few clients use xxHash, so its library is loaded on first use. */
async function xxHash(algorithm: Extract<Algorithm, `xx${string}`>): Promise<Digester> {
  const { createXXHash3, createXXHash64, createXXHash128 } = await import('hash-wasm');
  const hasher = await { xxhash3: createXXHash3, xxhash64: createXXHash64, xxhash128: createXXHash128 }[algorithm]();
  return { update: (bytes) => hasher.update(bytes), digest: () => Buffer.from(hasher.digest('binary')) };
}

const tables = new Map<CrcAlgorithm, Int32Array>();

/** The low and the high half of the CRC of each byte, followed by 0 to 7 zero bytes. */
function tableOf(algorithm: CrcAlgorithm): Int32Array {
  const table = new Int32Array(8 * 256 * 2);
  for (let byte = 0; byte < 256; byte += 1) {
    let value = BigInt(byte);
    for (let zeros = 0; zeros < 8; zeros += 1) {
      for (let bit = 0; bit < 8; bit += 1) value = timesX(value, algorithm);
      table.set([Number(value & 0xffffffffn), Number(value >> 32n)], (zeros * 256 + byte) * 2);
    }
  }
  tables.set(algorithm, table);
  return table;
}

/** Processes eight bytes per step ("slicing by 8"). The high half of a 32-bit CRC stays 0. */
class TableCrc implements Digester {
  readonly #algorithm: CrcAlgorithm;
  readonly #table: Int32Array;
  #low = -1;
  #high: number;

  constructor(algorithm: CrcAlgorithm) {
    this.#algorithm = algorithm;
    this.#table = tables.get(algorithm) ?? tableOf(algorithm);
    this.#high = DIGEST_BYTES[algorithm] === 8 ? -1 : 0;
  }

  update(bytes: Buffer): void {
    const [table, view] = [this.#table, new DataView(bytes.buffer, bytes.byteOffset, bytes.length)];
    let [low, high, at] = [this.#low, this.#high, 0];
    for (; at + 8 <= bytes.length; at += 8) {
      const first = low ^ view.getInt32(at, true);
      const second = high ^ view.getInt32(at + 4, true);
      low = high = 0;
      for (let byte = 0; byte < 4; byte += 1) {
        const left = (((7 - byte) << 8) | ((first >>> (8 * byte)) & 0xff)) << 1;
        const right = (((3 - byte) << 8) | ((second >>> (8 * byte)) & 0xff)) << 1;
        low ^= (table[left] ?? 0) ^ (table[right] ?? 0);
        high ^= (table[left + 1] ?? 0) ^ (table[right + 1] ?? 0);
      }
    }
    for (; at < bytes.length; at += 1) {
      const row = ((low ^ view.getUint8(at)) & 0xff) << 1;
      low = ((low >>> 8) | (high << 24)) ^ (table[row] ?? 0);
      high = (high >>> 8) ^ (table[row + 1] ?? 0);
    }
    [this.#low, this.#high] = [low, high];
  }

  digest(): Buffer {
    return bytesOf((BigInt(~this.#high >>> 0) << 32n) | BigInt(~this.#low >>> 0), this.#algorithm);
  }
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
