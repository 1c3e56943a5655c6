import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { FrameSplitter, keepReceived, lengthPrefixed } from '../../../../src/replication/peers/length-prefix.ts';

/** Passes the stream through one buffer that is overwritten after each chunk, as a socket does. */
function split(stream: Buffer, chunkLengths: readonly number[]): string[] {
  const splitter = new FrameSplitter(stream.length);
  const chunk = Buffer.alloc(Math.max(...chunkLengths));
  const units: string[] = [];
  for (let at = 0, count = 0; at < stream.length; count += 1) {
    const length = stream.copy(chunk, 0, at, at + (chunkLengths[count % chunkLengths.length] ?? 1));
    at += length;
    splitter.push(chunk.subarray(0, length));
    for (let unit = splitter.next(); unit; unit = splitter.next()) units.push(unit.toString('latin1'));
    chunk.fill(0xff);
  }
  return units;
}

function streamOf(units: readonly string[]): Buffer {
  return Buffer.concat(units.map((unit) => lengthPrefixed(Buffer.from(unit, 'latin1'))));
}

test('units arrive unchanged, wherever the stream is split', async () => {
  const chunkLengths = fc.array(fc.integer({ min: 1, max: 150 }), { minLength: 1 });
  await fc.assert(
    fc.property(fc.array(fc.string({ maxLength: 100, size: 'max' })), chunkLengths, (units, lengths) => {
      expect(split(streamOf(units), lengths)).toEqual(units);
    }),
  );
});

test('short units arrive unchanged after one whose buffer is too large to keep', () => {
  const units = ['a'.repeat(5_000_000), 'b', 'c'.repeat(100_000), 'd'];
  const received = split(streamOf(units), [5_000_004 / 4]);
  expect(received.map((unit, at) => unit === units[at])).toEqual([true, true, true, true]);
});

test('a kept unit stays unchanged, and only a short one is copied', () => {
  const units = [3_000_000, 1_500_000, 3_000_000, 1_500_000].map((length, at) => Buffer.alloc(length, at + 1));
  const stream = Buffer.concat(units.map((unit) => lengthPrefixed(unit)));
  const splitter = new FrameSplitter(stream.length);
  const received: { readonly kept: Buffer; readonly isCopy: boolean }[] = [];
  for (let at = 0; at < stream.length; at += 65_536) {
    splitter.push(stream.subarray(at, at + 65_536));
    for (let unit = splitter.next(); unit; unit = splitter.next()) {
      const kept = keepReceived(unit);
      received.push({ kept, isCopy: kept.buffer !== unit.buffer });
    }
  }
  expect(received.map(({ isCopy }) => isCopy)).toEqual([false, true, false, true]);
  expect(received.every(({ kept }, at) => units[at]?.equals(kept) === true && kept.buffer.byteLength === kept.length)).toBe(true);
});
