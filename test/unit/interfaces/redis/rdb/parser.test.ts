/** Small files written by hand, in the encodings of old and new servers that the installed Redis doesn't write. */
import { describe, expect, test } from '@jest/globals';
import { Crc64 } from '../../../../../src/interfaces/redis/rdb/crc64.ts';
import { RdbParser } from '../../../../../src/interfaces/redis/rdb/parser.ts';
import type { RdbEvent, ValuePart } from '../../../../../src/interfaces/redis/rdb/events.ts';

const text = (value: string): Buffer => Buffer.concat([Buffer.from([value.length]), Buffer.from(value, 'latin1')]);
const hex = (value: string): Buffer => Buffer.from(value.replaceAll(' ', ''), 'hex');
const packed = (bytes: Buffer): Buffer => Buffer.concat([Buffer.from([bytes.length]), bytes]);
const time = (value: bigint): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64LE(value);
  return bytes;
};

/** One key `k` with this value. */
function fileOf(type: number, value: Buffer, signature = 'REDIS0012'): Buffer {
  const body = Buffer.concat([Buffer.from(signature), Buffer.from([type]), text('k'), value, Buffer.from([0xff])]);
  const crc = new Crc64();
  crc.update(body);
  return Buffer.concat([body, crc.digest()]);
}

function eventsIn(file: Buffer, pieceBytes = file.length): readonly RdbEvent[] {
  const parser = new RdbParser();
  const events: RdbEvent[] = [];
  for (let at = 0; at < file.length; at += pieceBytes) {
    parser.push(file.subarray(at, at + pieceBytes));
    for (let event = parser.next(); event !== null; event = parser.next()) events.push(event);
  }
  return events;
}

function partsIn(file: Buffer): readonly unknown[] {
  const parts = eventsIn(file).flatMap((event) => (event.type === 'part' ? [event.part] : []));
  return parts.map((part: ValuePart) => JSON.parse(JSON.stringify(part, plain)) as unknown);
}

function plain(_name: string, value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  const isBuffer = typeof value === 'object' && value !== null && 'type' in value && value.type === 'Buffer' && 'data' in value;
  return isBuffer ? Buffer.from(value.data as number[]).toString('latin1') : value;
}

const field = (name: string, value: string, deadlineMs: number | null = null) => ({ field: name, value, deadlineMs });
/** Total length, last offset, count, then `ab`, 1, -3 as 8 bits, 300, 70000 as 24 bits. */
const ZIPLIST = hex('1d000000 00000000 0500 00 02 6162 04 f2 02 fe fd 03 c0 2c01 04 f0 70 11 01 ff');
/** Total length, count, then `f`, `v` and a deadline of 5000. */
const EXPIRING_LISTPACK = hex('10000000 0300 81 66 02 81 76 02 f1 88 13 03 ff');

describe('values of old and new versions', () => {
  test.each<readonly [string, Buffer, readonly unknown[]]>([
    ['a list as a ziplist', fileOf(10, packed(ZIPLIST)), [{ kind: 'list', items: ['ab', '1', '-3', '300', '70000'] }]],
    [
      'a list as ziplists',
      fileOf(14, Buffer.concat([Buffer.from([2]), packed(ZIPLIST), packed(ZIPLIST)])),
      [1, 2].map(() => ({ kind: 'list', items: ['ab', '1', '-3', '300', '70000'] })),
    ],
    [
      'a hash as a zipmap, with an unused byte',
      fileOf(9, packed(hex('02 01 66 01 00 76 03 666f6f 02 01 6261 00 ff'))),
      [{ kind: 'hash', fields: [field('f', 'v'), field('foo', 'ba')] }],
    ],
    ['a set of 16-bit numbers', fileOf(11, packed(hex('02000000 02000000 ffff 0700'))), [{ kind: 'set', members: ['-1', '7'] }]],
    [
      'a sorted set with scores as text',
      fileOf(3, Buffer.concat([Buffer.from([2]), text('a'), text('1.5'), text('b'), Buffer.from([255])])),
      [
        {
          kind: 'sorted-set',
          members: [
            { member: 'a', score: 1.5 },
            { member: 'b', score: null },
          ],
        },
      ],
    ],
    [
      'a hash of Redis 7.4 whose field expires',
      fileOf(
        24,
        Buffer.concat([time(5000n), Buffer.from([2, 0]), text('f'), text('v'), Buffer.from([11]), text('g'), text('w')]),
      ),
      [{ kind: 'hash', fields: [field('f', 'v'), field('g', 'w', 5010)] }],
    ],
    [
      'a packed hash of Redis 7.4 whose field expires',
      fileOf(25, Buffer.concat([time(5000n), packed(EXPIRING_LISTPACK)])),
      [{ kind: 'hash', fields: [field('f', 'v', 5000)] }],
    ],
    [
      'a hash of Valkey 9 whose field expires',
      fileOf(
        22,
        Buffer.concat([Buffer.from([2]), text('f'), text('v'), time(-1n), text('g'), text('w'), time(7000n)]),
        'VALKEY080',
      ),
      [{ kind: 'hash', fields: [field('f', 'v'), field('g', 'w', 7000)] }],
    ],
    [
      'a value of a module, which is skipped',
      // The name `AAAAAAAAB`, version 0, then a number, a double, a string and the end.
      fileOf(7, hex('81 0000000000000400 02 05 04 0000000000000000 05 01 78 00')),
      [{ kind: 'module', module: 'AAAAAAAAB' }],
    ],
    ['a compressed string', fileOf(0, hex('c3 05 0a 00 61 e0 00 00')), [{ kind: 'string', value: 'aaaaaaaaaa' }]],
  ])('%s', (_, file, parts) => {
    expect(partsIn(file)).toEqual(parts);
    expect(eventsIn(file, 1).at(-1)).toEqual({ type: 'end', hasChecksum: true });
  });
});

test('a file of version 3 has deadlines in seconds, and no checksum', () => {
  const body = Buffer.concat([Buffer.from('REDIS0003'), hex('fd 05000000 00'), text('k'), text('v'), Buffer.from([0xff])]);
  expect(eventsIn(body)).toEqual([
    { type: 'key', key: Buffer.from('k'), deadlineMs: 5000 },
    { type: 'part', part: { kind: 'string', value: Buffer.from('v') } },
    { type: 'key-end' },
    { type: 'end', hasChecksum: false },
  ]);
});

describe('damaged files', () => {
  const file = fileOf(10, packed(ZIPLIST));

  test('one wrong bit after the version is always noticed', () => {
    for (let bit = 9 * 8; bit < file.length * 8; bit += 1) {
      const damaged = Buffer.from(file);
      damaged[bit >> 3] = (damaged[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      let end: RdbEvent | undefined;
      try {
        end = eventsIn(damaged).at(-1);
      } catch (error) {
        expect(error).toMatchObject({ code: 'MALFORMED_BYTES' });
      }
      expect(end?.type).not.toBe('end');
    }
  });

  test('a file that is cut off has no end', () => {
    for (let length = 0; length < file.length; length += 1) {
      expect(eventsIn(file.subarray(0, length)).some(({ type }) => type === 'end')).toBe(false);
    }
  });
});
