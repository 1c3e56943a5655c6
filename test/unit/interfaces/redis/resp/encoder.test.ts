import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ByteReader, ByteWriter, MalformedBytesError } from '../../../../../src/base/bytes.ts';
import { NULL, NULL_ARRAY, OK, arrayReply, bulkReply, errorReply, integerReply } from '../../../../../src/base/reply.ts';
import type { Reply } from '../../../../../src/base/reply.ts';
import { REPLY_DEPTH_MAX, readReply, writeReply } from '../../../../../src/base/reply-codec.ts';
import { ReplyEncoder, encodeReply } from '../../../../../src/interfaces/redis/resp/encoder.ts';
import { replyBytes } from '../../../../../src/base/reply-size.ts';

const map: Reply = { type: 'map', entries: [[bulkReply('a'), integerReply(1)]] };

const cases: readonly (readonly [string, Reply, string, string])[] = [
  ['OK', OK, '+OK\r\n', '+OK\r\n'],
  ['a status', { type: 'simple', text: 'PONG' }, '+PONG\r\n', '+PONG\r\n'],
  ['an error', errorReply('ERR no'), '-ERR no\r\n', '-ERR no\r\n'],
  ['an error with line breaks', errorReply("ERR 'a\r\nb'"), "-ERR 'a  b'\r\n", "-ERR 'a  b'\r\n"],
  ['an error beyond ASCII', errorReply('ERR é'), '-ERR é\r\n', '-ERR é\r\n'],
  ['an integer', integerReply(-7), ':-7\r\n', ':-7\r\n'],
  ['the largest integer', integerReply(9223372036854775807n), ':9223372036854775807\r\n', ':9223372036854775807\r\n'],
  ['the smallest integer', integerReply(-9223372036854775808n), ':-9223372036854775808\r\n', ':-9223372036854775808\r\n'],
  ['a bulk string', bulkReply('a\r\nb'), '$4\r\na\r\nb\r\n', '$4\r\na\r\nb\r\n'],
  ['an empty bulk string', bulkReply(''), '$0\r\n\r\n', '$0\r\n\r\n'],
  ['null', NULL, '$-1\r\n', '_\r\n'],
  ['a null array', NULL_ARRAY, '*-1\r\n', '_\r\n'],
  ['an array', arrayReply([integerReply(1), NULL, arrayReply([])]), '*3\r\n:1\r\n$-1\r\n*0\r\n', '*3\r\n:1\r\n_\r\n*0\r\n'],
  ['a map', map, '*2\r\n$1\r\na\r\n:1\r\n', '%1\r\n$1\r\na\r\n:1\r\n'],
  ['a set', { type: 'set', items: [OK] }, '*1\r\n+OK\r\n', '~1\r\n+OK\r\n'],
  ['a double', { type: 'double', value: 1.5 }, '$3\r\n1.5\r\n', ',1.5\r\n'],
  ['infinity', { type: 'double', value: -Infinity }, '$4\r\n-inf\r\n', ',-inf\r\n'],
  ['NaN', { type: 'double', value: NaN }, '$3\r\nnan\r\n', ',nan\r\n'],
  ['a big number', { type: 'big-number', text: '12345' }, '$5\r\n12345\r\n', '(12345\r\n'],
  ['true', { type: 'boolean', value: true }, ':1\r\n', '#t\r\n'],
  ['false', { type: 'boolean', value: false }, ':0\r\n', '#f\r\n'],
  ['verbatim text', { type: 'verbatim', text: 'é\r\n' }, '$4\r\né\r\n\r\n', '=8\r\ntxt:é\r\n\r\n'],
];

describe.each(cases)('%s', (_name, reply, second, third) => {
  test('in version 2', () => expect(encodeReply(reply, 2).toString()).toBe(second));
  test('in version 3', () => expect(encodeReply(reply, 3).toString()).toBe(third));
  test('between members', () => {
    const writer = new ByteWriter(1);
    writeReply(writer, reply);
    const reader = new ByteReader(writer.toBuffer());
    expect(encodeReply(readReply(reader), 3)).toEqual(encodeReply(reply, 3));
    reader.end();
  });
  test('is at most 16 bytes longer than estimated', () => {
    expect(replyBytes(reply) + 16).toBeGreaterThanOrEqual(encodeReply(reply, 2).length);
  });
});

test('replies of any size in one encoder equal separately encoded ones', async () => {
  const part = fc.oneof(
    fc.uint8Array({ maxLength: 3000 }).map((bytes): Reply => bulkReply(bytes)),
    fc.string({ maxLength: 700, unit: 'grapheme' }).map((text): Reply => errorReply(`ERR ${text}`)),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map((value): Reply => integerReply(value)),
    fc.string({ maxLength: 600 }).map((text): Reply => ({ type: 'verbatim', text })),
    fc.constantFrom<Reply>(OK, NULL, NULL_ARRAY),
  );
  await fc.assert(
    fc.property(fc.array(part, { maxLength: 20 }), fc.constantFrom(2, 3), (replies, protocol) => {
      const encoder = new ReplyEncoder();
      for (const reply of [...replies, arrayReply(replies)]) encoder.write(reply, protocol);
      const alone = [...replies, arrayReply(replies)].map((reply) => encodeReply(reply, protocol));
      expect(encoder.take().equals(Buffer.concat(alone))).toBe(true);
      expect(encoder.length).toBe(0);
    }),
    { numRuns: 100 },
  );
});

test('returned bytes are not overwritten by later replies', () => {
  const encoder = new ReplyEncoder();
  encoder.write(OK, 2);
  const first = encoder.take();
  encoder.write(errorReply('ERR'), 2);
  expect(first.toString()).toBe('+OK\r\n');
  expect(encoder.take().toString()).toBe('-ERR\r\n');
});

describe('replies between members', () => {
  const read =
    (...bytes: number[]) =>
    () =>
      readReply(new ByteReader(Buffer.from(bytes)));

  test('an unknown type is rejected', () => expect(read(0)).toThrow(MalformedBytesError));
  test('a count that does not fit into the bytes is rejected', () =>
    expect(read(9, 255, 255, 255, 255)).toThrow(MalformedBytesError));
  test('truncated bytes are rejected', () => expect(read(6, 5, 0, 0, 0, 1)).toThrow(MalformedBytesError));
  test('an invalid big integer is rejected', () => expect(read(5, 1, 0, 0, 0, 120)).toThrow(MalformedBytesError));

  test('the nesting depth is limited', () => {
    const nested = (depth: number): Buffer => Buffer.from([...Array.from({ length: depth }, () => [9, 1, 0, 0, 0]).flat(), 7]);
    expect(readReply(new ByteReader(nested(REPLY_DEPTH_MAX))).type).toBe('array');
    expect(() => readReply(new ByteReader(nested(REPLY_DEPTH_MAX + 1)))).toThrow(MalformedBytesError);
  });

  test('random bytes only throw MalformedBytesError', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        try {
          readReply(new ByteReader(bytes));
        } catch (error) {
          expect(error).toBeInstanceOf(MalformedBytesError);
        }
      }),
      { numRuns: 1000 },
    );
  });
});

test('the memory of a long reply is freed while it is encoded, also within a transaction', () => {
  const length = 1024 * 1024;
  const [first, second] = [Buffer.alloc(length, 'a'), Buffer.alloc(length, 'b')];
  let firstLengthAtLastItem = length;
  const last: Reply = {
    type: 'bulk',
    get bytes() {
      firstLengthAtLastItem = first.length;
      return Buffer.from('c');
    },
  };
  const items = [bulkReply(first.subarray(0, 1)), NULL, bulkReply(first.subarray(1, 3)), bulkReply(second.subarray(0, 1)), last];
  const encoded = encodeReply(arrayReply([arrayReply(items, [first, second])]), 3);
  expect(encoded.toString()).toBe('*1\r\n*5\r\n$1\r\na\r\n_\r\n$2\r\naa\r\n$1\r\nb\r\n$1\r\nc\r\n');
  expect([firstLengthAtLastItem, second.length]).toEqual([0, 0]);
});
