import { expect, test } from '@jest/globals';
import { LogBuffer } from '../../../../src/backup/sites/log-buffer.ts';
import { DiskError } from '../../../../src/replication/log/disk.ts';
import { MemoryPageFile } from '../../../../src/replication/log/memory-page-file.ts';

const MIB = 1024 * 1024;
const entry = (stateHash: string, timeMs: number, bytes = 1) => ({ stateHash, timeMs, payload: Buffer.alloc(bytes) });

test('a page says how complete the standby is with it, and how much is left', () => {
  const buffer = new LogBuffer({ index: 10, stateHash: 'a' }, 64 * MIB);
  buffer.add([entry('b', 100, 3 * MIB), entry('b', 100, 0), entry('c', 200, 5), entry('d', 300, 7)]);
  const end = { index: 13, throughMs: 250, nowMs: 280 };
  expect(buffer.pageAfter({ stateHash: 'a' }, end)).toMatchObject({
    end: { index: 11, stateHash: 'b' },
    throughMs: 99,
    behindMs: 181,
    behindBytes: 5,
  });
  expect(buffer.pageAfter({ stateHash: 'b' }, end)).toEqual({
    payloads: ['AAAAAAA='],
    end: { index: 13, stateHash: 'c' },
    throughMs: 250,
    behindMs: 30,
    behindBytes: 0,
  });
  expect(buffer.pageAfter({ stateHash: 'd' }, end)).toBeNull();
});

test('the parts of an entry that exceeds a page continue by index, and start over without one', () => {
  const buffer = new LogBuffer({ index: 0, stateHash: 'a' }, 64 * MIB);
  buffer.add([...Array.from({ length: 4 }, () => entry('a', 1, MIB)), entry('b', 2, MIB)]);
  const end = { index: 5, throughMs: 2, nowMs: 2 };
  const first = buffer.pageAfter({ stateHash: 'a' }, end)!;
  expect(first.end).toEqual({ index: 3, stateHash: 'a' });
  expect(buffer.pageAfter(first.end, end)?.end).toEqual({ index: 5, stateHash: 'b' });
  expect(buffer.pageAfter({ stateHash: 'a', index: 99 }, end)?.end).toEqual(first.end);
});

test('the oldest entries make room', () => {
  const buffer = new LogBuffer({ index: 0, stateHash: 'a' }, 2.5 * MIB);
  buffer.add(['b', 'c', 'd'].map((hash, at) => entry(hash, at, MIB)));
  const end = { index: 3, throughMs: null, nowMs: 9 };
  expect(['a', 'b', 'd'].map((stateHash) => buffer.pageAfter({ stateHash }, end)?.payloads.length)).toEqual([undefined, 2, 0]);
});

function filled(file: MemoryPageFile, count: number): LogBuffer {
  const buffer = new LogBuffer({ index: 0, stateHash: 'h0' }, 24 * MIB, file);
  for (let index = 1; index <= count; index += 1)
    buffer.add([{ timeMs: index, stateHash: `h${index}`, payload: Buffer.alloc(MIB / 4, index) }]);
  return buffer;
}

test('old entries are served from a file, whose space is reused', () => {
  const file = new MemoryPageFile();
  const buffer = filled(file, 200);
  const page = buffer.pageAfter({ stateHash: 'h110' }, { index: 200, throughMs: 200, nowMs: 200 });
  expect(page?.payloads[0] === Buffer.alloc(MIB / 4, 111).toString('base64')).toBe(true);
  expect([buffer.find({ stateHash: 'h104' }), buffer.find({ stateHash: 'h105' })]).toEqual([null, 105]);
  expect((file.pages.size * 4096) / MIB).toBeGreaterThan(18);
  expect((file.pages.size * 4096) / MIB).toBeLessThan(26);
});

test('with a full disk, fewer entries are kept', () => {
  const file = new MemoryPageFile();
  file.write = () => {
    throw new DiskError('ENOSPC', 'full');
  };
  const buffer = filled(file, 90);
  expect([buffer.find({ stateHash: 'h10' }), buffer.find({ stateHash: 'h40' })]).toEqual([null, 40]);
});

test('entries that the standby lacks get more room, until that is used up too', () => {
  const buffer = new LogBuffer({ index: 0, stateHash: 'hash-0' }, 2.5 * MIB, new MemoryPageFile());
  [buffer.neededBytesMax, buffer.neededAfter] = [6.5 * MIB, 1];
  const oldestAfterEach = [1, 2, 3, 4, 5, 6, 7, 8].map((last) => {
    buffer.add([entry(`hash-${last}`, last, MIB)]);
    return [0, 1, 2, 3, 4, 5, 6].find((index) => buffer.find({ stateHash: `hash-${index}` }) !== null);
  });
  expect(oldestAfterEach).toEqual([0, 0, 1, 1, 1, 1, 1, 6]);
});
