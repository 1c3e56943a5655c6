/**
 * Decodes the compact encodings of small collections in RDB files. Each function returns the elements in order, with numbers as text.
 * The input is untrusted: reading past its end throws a RangeError or MalformedBytesError.
 */
import { ByteReader, MalformedBytesError } from '../../../base/bytes.ts';

const END = 0xff;

/** Throws if there are too many elements. */
type CheckCount = (count: number) => void;

const numberText = (value: number | bigint): Buffer => Buffer.from(String(value));

/** Written by Redis 7.0 and newer. */
export function readListpack(bytes: Buffer, checkCount: CheckCount): Buffer[] {
  const items: Buffer[] = [];
  // Skip the header: total length and number of elements.
  let at = 6;
  while (byteAt(bytes, at) !== END) {
    const { value, end } = listpackItem(bytes, at);
    checkCount(items.push(value));
    // Skip the element's length, which is stored after it so that the list can be read backwards.
    // For lengths such as 2^14 - 1, Redis 7.0 puts a zero in front of it.
    at = end + backLengthBytes(end - at) + (bytes[end] === 0 ? 1 : 0);
  }
  return items;
}

interface Item {
  readonly value: Buffer;
  readonly end: number;
}

function listpackItem(bytes: Buffer, at: number): Item {
  const first = byteAt(bytes, at);
  if (first < 0x80) return { value: numberText(first), end: at + 1 };
  if (first < 0xc0) return stringItem(bytes, at + 1, first & 0x3f);
  if (first < 0xe0) {
    const value = ((first & 0x1f) << 8) | byteAt(bytes, at + 1);
    return { value: numberText(value >= 4096 ? value - 8192 : value), end: at + 2 };
  }
  if (first < 0xf0) return stringItem(bytes, at + 2, ((first & 0x0f) << 8) | byteAt(bytes, at + 1));
  switch (first) {
    case 0xf0:
      return stringItem(bytes, at + 5, bytes.readUInt32LE(at + 1));
    case 0xf1:
      return { value: numberText(bytes.readInt16LE(at + 1)), end: at + 3 };
    case 0xf2:
      return { value: numberText(bytes.readIntLE(at + 1, 3)), end: at + 4 };
    case 0xf3:
      return { value: numberText(bytes.readInt32LE(at + 1)), end: at + 5 };
    case 0xf4:
      return { value: numberText(bytes.readBigInt64LE(at + 1)), end: at + 9 };
    default:
      throw new MalformedBytesError(`a listpack has an unknown encoding (byte ${first})`);
  }
}

function backLengthBytes(length: number): number {
  if (length < 128) return 1;
  if (length < 16_384) return 2;
  if (length < 2_097_152) return 3;
  return length < 268_435_456 ? 4 : 5;
}

/** Written by Redis 6.2 and older. */
export function readZiplist(bytes: Buffer, checkCount: CheckCount): Buffer[] {
  const items: Buffer[] = [];
  // Skip the header: total length, offset of the last element, and number of elements.
  let at = 10;
  while (byteAt(bytes, at) !== END) {
    // Skip the length of the previous element.
    at += byteAt(bytes, at) < 254 ? 1 : 5;
    const { value, end } = ziplistItem(bytes, at);
    checkCount(items.push(value));
    at = end;
  }
  return items;
}

function ziplistItem(bytes: Buffer, at: number): Item {
  const first = byteAt(bytes, at);
  if (first < 0x40) return stringItem(bytes, at + 1, first);
  if (first < 0x80) return stringItem(bytes, at + 2, ((first & 0x3f) << 8) | byteAt(bytes, at + 1));
  switch (first) {
    case 0x80:
      return stringItem(bytes, at + 5, bytes.readUInt32BE(at + 1));
    case 0xc0:
      return { value: numberText(bytes.readInt16LE(at + 1)), end: at + 3 };
    case 0xd0:
      return { value: numberText(bytes.readInt32LE(at + 1)), end: at + 5 };
    case 0xe0:
      return { value: numberText(bytes.readBigInt64LE(at + 1)), end: at + 9 };
    case 0xf0:
      return { value: numberText(bytes.readIntLE(at + 1, 3)), end: at + 4 };
    case 0xfe:
      return { value: numberText(bytes.readInt8(at + 1)), end: at + 2 };
    default:
      if (first > 0xf0 && first < 0xfe) return { value: numberText((first & 0x0f) - 1), end: at + 1 };
      throw new MalformedBytesError(`a ziplist has an unknown encoding (byte ${first})`);
  }
}

export function readIntset(bytes: Buffer, checkCount: CheckCount): Buffer[] {
  const reader = new ByteReader(bytes);
  const width = reader.uint32();
  const count = reader.uint32();
  if (![2, 4, 8].includes(width)) throw new MalformedBytesError(`an intset has numbers of ${width} bytes`);
  const numbers = reader.raw(count * width);
  checkCount(count);
  return Array.from({ length: count }, (_, index) => {
    const at = index * width;
    return numberText(width === 8 ? numbers.readBigInt64LE(at) : numbers.readIntLE(at, width));
  });
}

/** Written by Redis 2.4 and older for small hashes. Returns alternating fields and values. */
export function readZipmap(bytes: Buffer, checkCount: CheckCount): Buffer[] {
  const items: Buffer[] = [];
  let at = 1;
  while (byteAt(bytes, at) !== END) {
    const field = zipmapString(bytes, at, 0);
    // A value can have unused bytes after it. Their number is stored before the value.
    const value = zipmapString(bytes, field.end, 1);
    checkCount(items.push(field.value, value.value));
    at = value.end;
  }
  return items;
}

function zipmapString(bytes: Buffer, at: number, unusedBytes: 0 | 1): Item {
  const first = byteAt(bytes, at);
  const isLong = first === 254;
  const start = at + (isLong ? 5 : 1);
  const unused = unusedBytes === 0 ? 0 : byteAt(bytes, start);
  const { value, end } = stringItem(bytes, start + unusedBytes, isLong ? bytes.readUInt32LE(at + 1) : first);
  return { value, end: end + unused };
}

function stringItem(bytes: Buffer, from: number, length: number): Item {
  const end = from + length;
  if (end > bytes.length) throw new MalformedBytesError('a packed collection is cut off');
  return { value: bytes.subarray(from, end), end };
}

function byteAt(bytes: Buffer, at: number): number {
  const byte = bytes[at];
  if (byte === undefined) throw new MalformedBytesError('a packed collection is cut off');
  return byte;
}
