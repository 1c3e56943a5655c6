/**
 * The CRC-32 of two joined sequences of bytes, without reading either again. A CRC is the remainder of a polynomial over GF(2), so
 * appending n bytes multiplies that of the first sequence by x^(8n).
 */

/** In the bit order of CRC-32, the highest bit is x^0. */
const POLYNOMIAL = 0xedb88320;
const X_TO_8 = 1 << 23;

function product(left: number, right: number): number {
  let result = 0;
  let shifted = right;
  for (let rest = left | 0; rest !== 0; rest <<= 1) {
    if (rest < 0) result ^= shifted;
    shifted = (shifted >>> 1) ^ (-(shifted & 1) & POLYNOMIAL);
  }
  return result;
}

/** The factors for 1, 2, 4, … appended bytes. */
const FACTORS = new Int32Array(32).fill(X_TO_8);
for (let bit = 1; bit < FACTORS.length; bit += 1) FACTORS[bit] = product(FACTORS[bit - 1] ?? 0, FACTORS[bit - 1] ?? 0);

/** @param secondBytes the length of the second sequence, below 4 GiB */
export function joinedCrc32(first: number, second: number, secondBytes: number): number {
  let shifted = first;
  for (let bit = 0, rest = secondBytes; rest !== 0; bit += 1, rest >>>= 1)
    if ((rest & 1) === 1) shifted = product(FACTORS[bit] ?? 0, shifted);
  return (shifted ^ second) >>> 0;
}
