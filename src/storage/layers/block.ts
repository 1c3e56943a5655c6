/**
 * A block holds sorted records (storage/pages/record.ts), each after its order. It is stored as its codec, its length, and its bytes. Records with the
 * same order are in the same block.
 */
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import { willAllocate } from '../../base/memory/allocations.ts';
import { compareKeys, lengthBytes, writeLength } from '../pages/record.ts';
import { copyBytes } from '../../base/bytes.ts';
import { Place } from '../pages/place.ts';

export const BLOCK_BYTES = 16 * 1024;
export const ORDER_BYTES = 6;

/** The tag of a record that marks its key as deleted. It hides the key in all older layers. */
export const DELETED = 0xff;

const CODEC = { none: 0, deflate: 1 } as const;
const HEADER_BYTES = 5;
/** A block that shrinks less than this is stored as it is, which is faster to read. */
const COMPRESSED_SHARE_MAX = 15 / 16;

/** Compresses with raw Deflate and `DEFLATE_OPTIONS`. A member does that in the thread pool. */
export type Deflate = (bytes: Buffer) => Promise<Buffer>;

export const DEFLATE_OPTIONS = { level: 1, windowBits: 14, memLevel: 7 } as const;

export function deflateNow(bytes: Buffer): Buffer {
  return deflateRawSync(bytes, DEFLATE_OPTIONS);
}

export function encodeBlock(block: Buffer, deflated: Buffer): Buffer {
  const isSmaller = deflated.length <= COMPRESSED_SHARE_MAX * block.length;
  const body = isSmaller ? deflated : block;
  willAllocate(2 * block.length);
  const stored = Buffer.allocUnsafe(HEADER_BYTES + body.length);
  stored.set(body, stored.writeUInt32LE(block.length, stored.writeUInt8(isSmaller ? CODEC.deflate : CODEC.none)));
  return stored;
}

/**
 * The result may be a view of the stored bytes. Null if they are not a block.
 *
 * Blocks stay out of Node's pool of buffers (rule S17). There, a short key or reply that is copied from one would keep all of it in memory.
 */
export function decodeBlock(stored: Buffer): Buffer | null {
  try {
    const [length, body] = [stored.readUInt32LE(1), stored.subarray(HEADER_BYTES)];
    willAllocate(length);
    const chunkSize = Math.max(length + constants.Z_MIN_CHUNK, Buffer.poolSize / 2);
    const block = stored[0] === CODEC.deflate ? inflateRawSync(body, { chunkSize }) : body;
    return block.length === length ? block : null;
  } catch {
    return null;
  }
}

/** Shows the record that begins at this offset. The next one begins at its `end`. */
export function showInBlock(place: Place, block: Buffer, at: number): Place {
  return place.showRecord(block, at + ORDER_BYTES, block.readUIntLE(at, ORDER_BYTES));
}

export function searchBlock(block: Buffer, order: number, key: Buffer, start: number, end: number): Place | null {
  const place = new Place();
  place.isCold = true;
  for (let at = 0; at < block.length && showInBlock(place, block, at).order <= order; at = place.end)
    if (place.order === order && compareKeys(block, place.keyStart, place.payloadStart, key, start, end) === 0) return place;
  return null;
}

/** What the record takes in a block. */
export function bytesInBlock({ start, end }: Place): number {
  return ORDER_BYTES + end - start;
}

/** A record with bytes of its own, and the same order and short key as another. The caller writes its payload. */
export function recordLike({ order, bytes, keyStart, payloadStart }: Place, tag: number, payloadLength: number): Place {
  const keyLength = payloadStart - keyStart;
  const record = Buffer.allocUnsafe(1 + lengthBytes(keyLength) + lengthBytes(payloadLength) + keyLength + payloadLength);
  record[0] = tag;
  copyBytes(bytes, keyStart, record, writeLength(record, writeLength(record, 1, keyLength), payloadLength), keyLength);
  return new Place().showRecord(record, 0, order);
}
