/**
 * Encodes replies that members send each other: a follower forwards a command and receives the reply in this format, whatever
 * protocol version its client uses. One byte for the type is followed by the content. Unknown types are rejected.
 */
import { assertNever } from './assert.ts';
import { ByteReader, MalformedBytesError } from './bytes.ts';
import type { ByteWriter } from './bytes.ts';
import { bytesIn, itemsOf, NULL, NULL_ARRAY, OK } from './reply.ts';
import type { LazyReply, Reply } from './reply.ts';

/** Maximum nesting depth. Scripts can return 100 levels (src/storage/lua/replies.ts), and EXEC adds one. */
export const REPLY_DEPTH_MAX = 110;

const typeCodes = {
  ok: 1,
  simple: 2,
  error: 3,
  integer: 4,
  bigint: 5,
  bulk: 6,
  null: 7,
  'null-array': 8,
  array: 9,
  map: 10,
  set: 11,
  double: 12,
  boolean: 13,
  verbatim: 14,
  pairs: 15,
  keyed: 16,
  push: 17,
  'big-number': 18,
  decimal: 19,
  'by-protocol': 20,
  encoded: 21,
} as const;

const LAZY_SHAPES = new Map<number, LazyReply['shape']>(
  (['array', 'set', 'map', 'pairs'] as const).map((shape) => [typeCodes[shape], shape]),
);
const LIST_CODES = new Set<number>([...LAZY_SHAPES.keys(), typeCodes.push, typeCodes.keyed]);
const EAGER_ITEMS_MAX = 4096;

export function writeReply(writer: ByteWriter, reply: Reply): void {
  switch (reply.type) {
    case 'simple':
      if (reply.text === 'OK') writer.uint8(typeCodes.ok);
      else writer.uint8(typeCodes.simple).text(reply.text);
      return;
    case 'error':
      writer.uint8(typeCodes.error).text(reply.message);
      return;
    case 'integer':
      if (typeof reply.value === 'bigint') writer.uint8(typeCodes.bigint).text(reply.value.toString());
      else writer.uint8(typeCodes.integer).float64(reply.value);
      return;
    case 'bulk':
      writer.uint8(typeCodes.bulk).bytes(reply.bytes);
      return;
    case 'null':
    case 'null-array':
      writer.uint8(typeCodes[reply.type]);
      return;
    case 'array':
    case 'push':
    case 'set':
      writer.uint8(typeCodes[reply.type]).uint32(reply.items.length);
      for (const item of reply.items) writeReply(writer, item);
      return;
    case 'map':
    case 'pairs':
    case 'keyed':
      writer.uint8(typeCodes[reply.type]).uint32(reply.entries.length);
      for (const [key, value] of reply.entries) {
        writeReply(writer, key);
        writeReply(writer, value);
      }
      return;
    case 'encoded':
      writer
        .uint8(typeCodes.encoded)
        .uint32(reply.end - reply.start)
        .copy(reply.bytes, reply.end - reply.start, reply.start);
      return;
    case 'by-protocol':
      writer.uint8(typeCodes[reply.type]);
      writeReply(writer, reply.resp2);
      writeReply(writer, reply.resp3);
      return;
    case 'lazy':
      writer.uint8(typeCodes[reply.shape]).uint32(reply.length);
      for (const item of itemsOf(reply)) {
        if (reply.shape === 'bulk') writer.raw(bytesIn(item));
        else writeReply(writer, item);
      }
      return;
    case 'decimal':
      writer.uint8(typeCodes.decimal).float64(reply.value);
      return;
    case 'double':
      writer.uint8(typeCodes.double).float64(reply.value);
      return;
    case 'boolean':
      writer.uint8(typeCodes.boolean).boolean(reply.value);
      return;
    case 'verbatim':
    case 'big-number':
      writer.uint8(typeCodes[reply.type]).text(reply.text);
      return;
    default:
      assertNever(reply);
  }
}

/**
 * Bulk strings are views of the reader's buffer. Long lists inside of another reply, as in a transaction, become lazy.
 * @throws MalformedBytesError
 */
export function readReply(reader: ByteReader): Reply {
  return readNested(reader, 0);
}

function readNested(reader: ByteReader, depth: number): Reply {
  if (depth > REPLY_DEPTH_MAX) throw new MalformedBytesError(`a reply is nested deeper than ${REPLY_DEPTH_MAX}`);
  const code = reader.uint8();
  const shape = depth > 0 ? LAZY_SHAPES.get(code) : undefined;
  const count = LIST_CODES.has(code) ? readCount(reader) : 0;
  if (shape && count > EAGER_ITEMS_MAX) return readLazily(reader, shape, count, depth);
  switch (code) {
    case typeCodes.ok:
      return OK;
    case typeCodes.simple:
      return { type: 'simple', text: reader.text() };
    case typeCodes.error:
      return { type: 'error', message: reader.text() };
    case typeCodes.integer:
      return { type: 'integer', value: reader.float64() };
    case typeCodes.bigint:
      return { type: 'integer', value: readBigint(reader) };
    case typeCodes.bulk:
      return { type: 'bulk', bytes: reader.bytes() };
    case typeCodes.encoded: {
      const bytes = reader.bytes();
      return { type: 'encoded', bytes, start: 0, end: bytes.length };
    }
    case typeCodes.null:
      return NULL;
    case typeCodes['null-array']:
      return NULL_ARRAY;
    case typeCodes.array:
      return { type: 'array', items: readItems(reader, count, depth) };
    case typeCodes.push:
      return { type: 'push', items: readItems(reader, count, depth) };
    case typeCodes.set:
      return { type: 'set', items: readItems(reader, count, depth) };
    case typeCodes.map:
      return { type: 'map', entries: readEntries(reader, count, depth) };
    case typeCodes.pairs:
      return { type: 'pairs', entries: readEntries(reader, count, depth) };
    case typeCodes.keyed:
      return { type: 'keyed', entries: readEntries(reader, count, depth) };
    case typeCodes['by-protocol']:
      return { type: 'by-protocol', resp2: readNested(reader, depth + 1), resp3: readNested(reader, depth + 1) };
    case typeCodes.decimal:
      return { type: 'decimal', value: reader.float64() };
    case typeCodes.double:
      return { type: 'double', value: reader.float64() };
    case typeCodes.boolean:
      return { type: 'boolean', value: reader.boolean() };
    case typeCodes.verbatim:
      return { type: 'verbatim', text: reader.text() };
    case typeCodes['big-number']:
      return { type: 'big-number', text: reader.text() };
    default:
      throw new MalformedBytesError(`a reply of type ${code} is unknown`);
  }
}

/** An object for each element would take ten times the memory of their bytes. */
function readLazily(reader: ByteReader, shape: LazyReply['shape'], length: number, depth: number): LazyReply {
  const count = shape === 'map' || shape === 'pairs' ? 2 * length : length;
  const rest = reader.rest();
  for (let left = count; left > 0; left -= 1) readNested(reader, depth + 1);
  const bytes = rest.subarray(0, rest.length - reader.remaining);
  function* iterate(): Generator<Reply, void, undefined> {
    const again = new ByteReader(bytes);
    for (let left = count; left > 0; left -= 1) yield readNested(again, depth + 1);
  }
  return { type: 'lazy', shape, length, encodedBytes: bytes.length, iterate };
}

/** Rejects counts that the remaining bytes can't hold. */
function readCount(reader: ByteReader): number {
  const count = reader.uint32();
  if (count > reader.remaining) throw new MalformedBytesError(`${count} replies don't fit into ${reader.remaining} bytes`);
  return count;
}

function readItems(reader: ByteReader, count: number, depth: number): Reply[] {
  const items: Reply[] = [];
  for (let left = count; left > 0; left -= 1) items.push(readNested(reader, depth + 1));
  return items;
}

function readEntries(reader: ByteReader, count: number, depth: number): (readonly [Reply, Reply])[] {
  const entries: (readonly [Reply, Reply])[] = [];
  for (let left = count; left > 0; left -= 1) {
    const key = readNested(reader, depth + 1);
    entries.push([key, readNested(reader, depth + 1)]);
  }
  return entries;
}

function readBigint(reader: ByteReader): bigint {
  const text = reader.text();
  if (!/^-?[0-9]{1,20}$/.test(text)) throw new MalformedBytesError('a big integer is not a decimal number');
  return BigInt(text);
}
