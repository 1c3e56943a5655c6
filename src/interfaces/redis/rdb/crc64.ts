/** CRC-64 (Jones polynomial, reflected, no initial value or final XOR), the checksum at the end of an RDB file. */
const POLYNOMIAL_HIGH = 0x95ac9329;
const POLYNOMIAL_LOW = 0xac4bc9b5;

const STEP_BYTES = 8;

/**
 * JavaScript has no fast 64-bit integers, so each half has its own table. At `256 * zeros + byte`, they have the checksum of a byte that is
 * followed by this many zeros. A CRC is linear, so that of eight bytes is the XOR of eight such entries.
 */
const highs = new Int32Array(256 * STEP_BYTES);
const lows = new Int32Array(256 * STEP_BYTES);
for (let byte = 0; byte < 256; byte += 1) {
  let high = 0;
  let low = byte;
  for (let bit = 0; bit < 8; bit += 1) {
    const isOdd = (low & 1) === 1;
    low = (low >>> 1) | (high << 31);
    high >>>= 1;
    if (!isOdd) continue;
    high ^= POLYNOMIAL_HIGH;
    low ^= POLYNOMIAL_LOW;
  }
  highs[byte] = high;
  lows[byte] = low;
}
for (let at = 256; at < lows.length; at += 1) {
  const [high, low] = [highs[at - 256] ?? 0, lows[at - 256] ?? 0];
  lows[at] = ((low >>> 8) | (high << 24)) ^ (lows[low & 0xff] ?? 0);
  highs[at] = (high >>> 8) ^ (highs[low & 0xff] ?? 0);
}

/** One half of the checksum of eight bytes, which are given as two little-endian words. */
function halfOf(table: Int32Array, first: number, second: number): number {
  return (
    (table[0x700 + (first & 0xff)] ?? 0) ^
    (table[0x600 + ((first >>> 8) & 0xff)] ?? 0) ^
    (table[0x500 + ((first >>> 16) & 0xff)] ?? 0) ^
    (table[0x400 + (first >>> 24)] ?? 0) ^
    (table[0x300 + (second & 0xff)] ?? 0) ^
    (table[0x200 + ((second >>> 8) & 0xff)] ?? 0) ^
    (table[0x100 + ((second >>> 16) & 0xff)] ?? 0) ^
    (table[second >>> 24] ?? 0)
  );
}

function wordAt(bytes: Uint8Array, at: number): number {
  return (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24);
}

export class Crc64 {
  #high = 0;
  #low = 0;

  update(bytes: Uint8Array): void {
    let high = this.#high;
    let low = this.#low;
    let at = 0;
    for (; at + STEP_BYTES <= bytes.length; at += STEP_BYTES) {
      const first = low ^ wordAt(bytes, at);
      const second = high ^ wordAt(bytes, at + 4);
      low = halfOf(lows, first, second);
      high = halfOf(highs, first, second);
    }
    for (; at < bytes.length; at += 1) {
      const index = (low ^ (bytes[at] ?? 0)) & 0xff;
      low = ((low >>> 8) | (high << 24)) ^ (lows[index] ?? 0);
      high = (high >>> 8) ^ (highs[index] ?? 0);
    }
    this.#high = high;
    this.#low = low;
  }

  /** The eight bytes as they are stored in the file. */
  digest(): Buffer {
    const bytes = Buffer.allocUnsafe(8);
    bytes.writeInt32LE(this.#low, 0);
    bytes.writeInt32LE(this.#high, 4);
    return bytes;
  }
}
