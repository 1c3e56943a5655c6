import { expect, test } from '@jest/globals';
import type { OrderedOperation, WaitingOperation } from '../../../../src/member/writes/operations.ts';
import { shortFirst } from '../../../../src/member/writes/short-first.ts';
import { commandOf } from '../../../support/commands.ts';

const short = commandOf('INCR', 'counter');
const OPERATIONS: Readonly<Record<string, OrderedOperation>> = {
  short,
  long: commandOf('SET', 'key', 'v'.repeat(5000)),
  slow: commandOf('SUNIONSTORE', 'all', 'one', 'other'),
  exec: { type: 'transaction', watches: [], commands: [short] },
  watching: { type: 'transaction', watches: short.keys.map((key) => ({ key, modRevision: 1 })), commands: [short] },
  tick: { type: 'tick' },
  level: { type: 'raise-feature-level', level: 5 },
};

/** Each word is an operation, its connection, and possibly the member that has forwarded it. Connection 0 is unknown. */
function ordered(words: string): string {
  const names = new Map<WaitingOperation, string>();
  for (const word of words.split(' ')) {
    const [kind = '', connection = '', member] = word.split('/');
    const ticket = connection === '0' ? {} : { ticket: { connection: Number(connection), grantedBytes: 0 } };
    const origin = member ? { origin: { member, request: 1 } } : {};
    names.set({ operation: OPERATIONS[kind] ?? short, done: () => undefined, ...ticket, ...origin }, word);
  }
  return shortFirst([...names.keys()])
    .map((write) => names.get(write))
    .join(' ');
}

test.each([
  ['passes long and slow ones of other connections', 'long/1 slow/2 exec/3 short/4', 'short/4 long/1 slow/2 exec/3'],
  ['stays behind earlier short ones', 'short/1 long/2 short/3 short/1', 'short/1 short/3 short/1 long/2'],
  ['stays behind a long one of its own connection', 'long/1 short/1 short/2', 'short/2 long/1 short/1'],
  ['passes a connection with its number on another member', 'long/1/a short/1/b short/1/a', 'short/1/b long/1/a short/1/a'],
  ['stays behind an EXEC that it could abort', 'long/1 watching/2 short/3', 'long/1 watching/2 short/3'],
  ["stays behind the leader's own operations", 'long/1 level/0 short/3', 'long/1 level/0 short/3'],
  ['passes the upkeep of the leader', 'long/1 tick/0 short/3', 'short/3 long/1 tick/0'],
  ['stays behind a write of an unknown connection', 'long/0 short/3', 'long/0 short/3'],
  ['stays in its place if its connection is unknown', 'long/1 short/0', 'long/1 short/0'],
])('S14: a short write %s', (_, arrived, expected) => {
  expect(ordered(arrived)).toBe(expected);
});

test('a flood of short writes does not starve a long one', () => {
  const flood = Array.from({ length: 500 }, (_, at) => `short/${at + 2}`);
  expect(
    ordered(['long/1', ...flood].join(' '))
      .split(' ')
      .indexOf('long/1'),
  ).toBe(64);
});
