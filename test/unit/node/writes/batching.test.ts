import { expect, test } from '@jest/globals';
import { splitIntoBatches } from '../../../../src/node/writes/batching.ts';
import type { WaitingOperation } from '../../../../src/node/writes/batching.ts';
import { commandOf } from '../../../support/commands.ts';

function set(bytes: number): WaitingOperation {
  return { operation: commandOf('DEL', Buffer.alloc(bytes)), done: null };
}

test('S18: a turn is split at entryBytesMax, in order, and a larger operation gets its own entry', () => {
  const operations = [set(40), set(40), set(400), set(10), set(10)];
  const batches = splitIntoBatches(operations, 100);
  expect(batches.map((batch) => batch.length)).toEqual([1, 1, 1, 2]);
  expect(batches.flat()).toEqual(operations);
});

test('S17: after a read, a batch ends after 8 in-place changes, because each may copy a long value', () => {
  const lengths = (read: string, write: string): number[] => {
    const follow = { operation: { type: 'read-after-write', command: commandOf(...read.split(' ')) }, done: null } as const;
    const change = { operation: commandOf(...write.split(' ')), done: null };
    return splitIntoBatches(Array.from({ length: 20 }, () => [follow, change]).flat(), 1e6).map((batch) => batch.length);
  };
  expect(lengths('GET k', 'SETRANGE k 0 x')).toEqual([17, 18, 5]);
  expect(lengths('TTL k', 'APPEND k x')).toEqual([40]);
  expect(lengths('GET k', 'SET k x')).toEqual([40]);
});

test('commands with many keys are spread over entries, so that no entry takes long to apply', () => {
  const deleting = (keys: number): WaitingOperation => ({
    operation: commandOf('DEL', ...Array.from({ length: keys }, (_, at) => `k${at}`)),
    done: null,
  });
  const batches = splitIntoBatches([500, 500, 500, 5000, 1, 1].map(deleting), 1e6);
  expect(batches.map((batch) => batch.length)).toEqual([2, 1, 1, 2]);
});

test('a batch without operations creates no entry', () => {
  expect(splitIntoBatches([], 100)).toEqual([]);
});
