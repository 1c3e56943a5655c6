/**
 * The format of records in pages and snapshots: one byte for the caller, the length of the key, the length of the payload, the
 * key, the payload.
 */

import { copyBytes } from '../../base/bytes.ts';

/**
 * Maximum length of what comes before a key of less than 256 MiB. Longer keys may need one more byte. Without that byte, `partsOf`
 * still returns an end that lies beyond the key's length.
 */
export const RECORD_HEADER_BYTES_MAX = 1 + 3 + 3;

const TWO_TO_32 = 2 ** 32;

/** Up to this length, a loop compares keys faster than a call of `Buffer.compare`. */
const SHORT_KEY_BYTES = 256;

/** Faster than `Buffer.from` of a subarray, which creates two buffers. */
export function copyOfRange(source: Buffer, from: number, to: number): Buffer {
  const copy = Buffer.allocUnsafe(to - from);
  copyBytes(source, from, copy, 0, to - from);
  return copy;
}

/** A copy for bytes that stay. In Buffer's shared pool or in a request, they would keep all around them in memory (rule S17). */
export function unpooled(bytes: Buffer): Buffer {
  const own = Buffer.allocUnsafeSlow(bytes.length);
  own.set(bytes);
  return own;
}

/** The number of bytes of a length as a varint: 1 to 5 bytes with seven bits each, least significant first. */
export function lengthBytes(length: number): number {
  return length < 0x80 ? 1 : length < 0x4000 ? 2 : length < 0x20_0000 ? 3 : length < 0x1000_0000 ? 4 : 5;
}

export function writeLength(bytes: Buffer, at: number, length: number): number {
  let rest = length;
  let next = at;
  for (; rest >= 0x80; rest >>>= 7) {
    bytes[next] = rest | 0x80;
    next += 1;
  }
  bytes[next] = rest;
  return next + 1;
}

export function readLength(bytes: Buffer, at: number): number {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return first;
  const second = bytes[at + 1] ?? 0;
  if (second < 0x80) return (first & 0x7f) | (second << 7);
  const third = bytes[at + 2] ?? 0;
  const lower = (first & 0x7f) | ((second & 0x7f) << 7) | ((third & 0x7f) << 14);
  if (third < 0x80) return lower;
  const fourth = bytes[at + 3] ?? 0;
  return lower | ((fourth & 0x7f) << 21) | (fourth < 0x80 ? 0 : ((bytes[at + 4] ?? 0) & 0x07) << 28);
}

/** Seven bytes hold every safe integer that isn't negative. */
export const INTEGER_BYTES = 7;

export function writeInteger(bytes: Buffer, at: number, value: number): number {
  const high = Math.floor(value / TWO_TO_32);
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
  bytes[at + 2] = value >>> 16;
  bytes[at + 3] = value >>> 24;
  bytes[at + 4] = high;
  bytes[at + 5] = high >>> 8;
  bytes[at + 6] = high >>> 16;
  return at + INTEGER_BYTES;
}

export function readInteger(bytes: Buffer, at: number): number {
  const low = (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24);
  const high = (bytes[at + 4] ?? 0) | ((bytes[at + 5] ?? 0) << 8) | ((bytes[at + 6] ?? 0) << 16);
  return high * TWO_TO_32 + (low >>> 0);
}

/** The offsets of a record's parts. */
export interface RecordParts {
  readonly keyStart: number;
  /** The end of the key. */
  readonly payloadStart: number;
  readonly end: number;
}

/** Requires RECORD_HEADER_BYTES_MAX bytes after `start`, or the whole record if it is shorter. */
export function partsOf(bytes: Buffer, start: number): RecordParts {
  const keyLength = readLength(bytes, start + 1);
  const restLengthAt = start + 1 + lengthBytes(keyLength);
  const payloadLength = readLength(bytes, restLengthAt);
  const keyStart = restLengthAt + lengthBytes(payloadLength);
  return { keyStart, payloadStart: keyStart + keyLength, end: keyStart + keyLength + payloadLength };
}

/** What a page needs for each record in addition to its bytes. */
export const INDEX_BYTES = 8;

/** Compares the key from `start` to `end` with another one, like `Buffer.compare`. */
export function compareKeys(
  bytes: Buffer,
  start: number,
  end: number,
  other: Buffer,
  otherStart: number,
  otherEnd: number,
): number {
  const length = Math.min(end - start, otherEnd - otherStart);
  if (length > SHORT_KEY_BYTES) return bytes.compare(other, otherStart, otherEnd, start, end);
  for (let offset = 0; offset < length; offset += 1) {
    const difference = (bytes[start + offset] ?? 0) - (other[otherStart + offset] ?? 0);
    if (difference !== 0) return difference;
  }
  return end - start - (otherEnd - otherStart);
}
