/** Rule S17: when a member counts as out of memory. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';

const FULL = "OOM command not allowed when used memory > 'maxmemory'.";

test('S17: after a restart, writes are checked against the data of all entries before them', async () => {
  const group = await NodeGroup.create(1, { dataBytesMax: 1_000_000, segmentBytes: 1024 * 1024 });
  const member = present(group.members[0], 'a member');
  for (let write = 0; write < 30; write += 1) expect(await group.run(member, 'SET', 'key', 'v'.repeat(100_000))).toBe('OK');
  await group.kill(member);
  await group.start(member);
  const { replica } = group.servingOf(member);
  const outcomes: ReturnType<NodeGroup['begin']>[] = [];
  replica.register({
    settle: ({ role }) => {
      if (role !== 'leader' || replica.unappliedBytes < 1_000_000 || outcomes.length > 0) return;
      outcomes.push(group.begin(member, 'SET', 'other', 'v'), group.begin(member, 'SET', 'large', 'v'.repeat(900_000)));
    },
  });
  await group.until('the writes have an outcome', () => (outcomes[1]?.() ?? null) !== null);
  expect(outcomes.map((outcome) => textOf(outcome()))).toEqual(['OK', FULL]);
});

test('S17: writes that are sent together add no more than the memory holds, however short they are', async () => {
  const dataBytesMax = 5_000_000;
  const group = await NodeGroup.create(3, { dataBytesMax });
  const leader = present(group.leader(), 'a leader');
  const outcomes: ReturnType<NodeGroup['begin']>[] = [];
  const round = ['SETRANGE', 'SETRANGE', 'SETBIT', 'APPEND', 'COPY'];
  for (let key = 0; key < 60; key += 1) {
    const name = present(round[key % round.length], 'a command');
    if (name === 'COPY') outcomes.push(group.begin(leader, 'COPY', `k${key - 4}`, `k${key}`));
    else if (name === 'APPEND') outcomes.push(group.begin(leader, 'APPEND', `k${key}`, 'v'));
    else outcomes.push(group.begin(leader, name, `k${key}`, name === 'SETBIT' ? '7999999' : '999999', '1'));
    // Each turn proposes an entry long before the first one is applied.
    if (key % 5 === 4) await group.time.advance(0);
  }
  await group.until('all writes have an outcome', () => outcomes.every((outcome) => outcome() !== null));
  const refused = outcomes.filter((outcome) => textOf(outcome()).startsWith('OOM'));
  expect(refused.length).toBeGreaterThan(30);
  const { dataBytes } = group.servingOf(leader).replica.state;
  expect(dataBytes).toBeLessThanOrEqual(dataBytesMax);
  expect(dataBytes).toBeGreaterThan(dataBytesMax - 1_100_000);
});

test('S17: while memory is full, a deadline can be renewed but not added', async () => {
  const group = await NodeGroup.create(1, { dataBytesMax: 10_000 });
  const member = present(group.members[0], 'a member');
  expect(await group.run(member, 'SET', 'lock', 'v', 'EX', '60')).toBe('OK');
  const long = 'k'.repeat(2000);
  expect(await group.run(member, 'SET', long, 'v')).toBe('OK');
  expect(await group.run(member, 'SET', 'rest', 'v'.repeat(4000))).toBe('OK');
  expect(await group.run(member, 'EXPIRE', long, '60')).toBe(FULL);
  expect(await group.run(member, 'GETEX', long, 'EX', '60')).toBe(FULL);
  expect(await group.run(member, 'EXPIRE', 'lock', '90')).toBe('1');
  expect(await group.run(member, 'EXPIRE', long, '0')).toBe('1');
});
