/**
 * Keys and their order. A key's position is its Redis Cluster slot followed by a hash. Each slot is therefore one range of the
 * keyspace, and a SCAN cursor, which is a position, means the same on every member and after a restart.
 */
import { SLOTS } from '../../../base/slots.ts';
import { SORT_KEYS } from '../../pages/slots.ts';

const HASHES = SORT_KEYS / SLOTS;

// Local constants are faster: these functions run for every byte of every key.
const { imul } = Math;

/** CRC-16/XMODEM, as the Redis Cluster specification prescribes. */
const crcTable = Uint16Array.from({ length: 256 }, (_, byte) => {
  let crc = byte << 8;
  for (let bit = 0; bit < 8; bit += 1) crc = (crc & 0x8000) === 0 ? crc << 1 : (crc << 1) ^ 0x1021;
  return crc;
});

export class Key {
  readonly bytes: Buffer;
  /** An integer from 0 to SORT_KEYS - 1. */
  readonly position: number;
  /** The number of the key's database. */
  readonly database: number;

  /** @param position as stored in the log; computed if omitted */
  constructor(bytes: Buffer, database = 0, position = positionOf(bytes)) {
    this.bytes = bytes;
    this.database = database;
    this.position = position;
  }

  startsWith(prefix: Buffer): boolean {
    return hasBytesAt(this.bytes, 0, prefix);
  }
}

/** For short parts, a loop is faster than `Buffer.compare`. */
export function hasBytesAt(bytes: Buffer, start: number, part: Buffer): boolean {
  for (let at = 0; at < part.length; at += 1) if (bytes[start + at] !== part[at]) return false;
  return true;
}

export function positionOf(key: Buffer): number {
  return positionIn(key, 0, key.length);
}

/** The position of the key from `start` to `end`. */
export function positionIn(bytes: Buffer, start: number, end: number): number {
  return slotIn(bytes, start, end) * HASHES + hashIn(bytes, start, end);
}

/** The hash slot of a position. */
export function slotAt(position: number): number {
  return Math.floor(position / HASHES);
}

/** The lowest position in a slot. */
export function positionOfSlot(slot: number): number {
  return slot * HASHES;
}

const OPENING_BRACE = 0x7b;
const CLOSING_BRACE = 0x7d;

/** If the key contains a hash tag (`{…}`), only the tag determines the slot. */
export function slotOf(key: Buffer): number {
  return slotIn(key, 0, key.length);
}

function slotIn(bytes: Buffer, start: number, end: number): number {
  let crc = 0;
  // Only the first brace can open a tag.
  let mayHaveTag = true;
  for (let at = start; at < end; at += 1) {
    const byte = bytes[at] ?? 0;
    if (byte === OPENING_BRACE && mayHaveTag) {
      mayHaveTag = false;
      let tagCrc = 0;
      let closing = at + 1;
      for (; closing < end && bytes[closing] !== CLOSING_BRACE; closing += 1) tagCrc = withByte(tagCrc, bytes[closing] ?? 0);
      if (closing < end && closing > at + 1) return tagCrc % SLOTS;
    }
    crc = withByte(crc, byte);
  }
  return crc % SLOTS;
}

function withByte(crc: number, byte: number): number {
  return ((crc << 8) ^ (crcTable[((crc >>> 8) ^ byte) & 0xff] ?? 0)) & 0xffff;
}

/**
 * A 34-bit hash: two 32-bit multiplicative hashes with MurmurHash3's finalizer (Appleby 2011), 17 bits of each. The log, the
 * order of snapshots and clients' cursors depend on it, so it never changes within a format version.
 */
export function hashOf(bytes: Buffer): number {
  return hashIn(bytes, 0, bytes.length);
}

export function hashIn(bytes: Buffer, start: number, end: number): number {
  let first = 0x9e3779b9 ^ (end - start);
  let second = 0x7f4a7c15 ^ (end - start);
  for (let at = start; at < end; at += 1) {
    const byte = bytes[at] ?? 0;
    first = imul(first ^ byte, 0x01000193);
    first ^= first >>> 15;
    second = imul(second + byte, 0x5bd1e995);
    second ^= second >>> 13;
  }
  return (finalMix(first) >>> 15) * 2 ** 17 + (finalMix(second) >>> 15);
}

/** A pseudo-random integer from 0 to `count` - 1, which depends only on the seeds. */
export function drawFrom(count: number, seed: number, step: number): number {
  const mixed = finalMix(imul(seed | 0, 0x9e3779b1) ^ finalMix(step ^ Math.floor(seed / 2 ** 32)));
  return Math.floor(((mixed >>> 0) / 2 ** 32) * count);
}

/** Mixes the bits so that each bit of the input affects the whole result. */
export function finalMix(value: number): number {
  let mixed = value;
  mixed = imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
