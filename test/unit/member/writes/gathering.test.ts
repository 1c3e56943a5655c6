/** Commands that arrive while the leader's disk is writing are combined into the next entry, but only wait for a limited time. */
import { expect, test } from '@jest/globals';
import { GATHER_MS_MAX } from '../../../../src/member/settings/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';

test("writes that arrive while the leader's disk hangs share one entry, which the other members commit", async () => {
  let stuckPosition: number | null = null;
  const release: (() => void)[] = [];
  const group = await NodeGroup.create(3, {}, (position) => ({
    hop: async ({ kind }) => {
      if (position === stuckPosition && kind === 'datasync') await new Promise<void>((resolve) => release.push(resolve));
    },
  }));
  const leader = present(group.leader(), 'a leader');
  await group.time.advance(1000);
  stuckPosition = group.members.indexOf(leader);
  const { replica } = group.servingOf(leader);
  const { lastIndex } = replica.status;

  const outcomes = [group.begin(leader, 'INCR', 'count')];
  await group.time.advance(1);
  expect(replica.status.lastIndex).toBe(lastIndex + 1);
  for (let at = 1; at < GATHER_MS_MAX; at += 1) {
    outcomes.push(group.begin(leader, 'INCR', 'count'));
    await group.time.advance(0.5);
  }
  expect(replica.status.lastIndex).toBe(lastIndex + 1);

  await group.time.advance(GATHER_MS_MAX + 20);
  expect(replica.status.lastIndex).toBe(lastIndex + 2);
  expect(outcomes.map((outcome) => outcome()?.type)).toEqual(outcomes.map(() => 'replied'));
  for (const resume of release) resume();
});

test.each([
  [1, 3],
  [10, 2],
])('after an entry with %i writes, two later ones make it %i entries before its commit', async (first, entries) => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  await group.time.advance(1000);
  const { replica } = group.servingOf(leader);
  const { lastIndex } = replica.status;
  const outcomes = Array.from({ length: first }, () => group.begin(leader, 'INCR', 'count'));
  for (let later = 0; later < 2; later += 1) {
    await group.time.advance(0.6);
    outcomes.push(group.begin(leader, 'INCR', 'count'));
  }
  // Two round trips, which is less than GATHER_MS_MAX.
  await group.time.advance(3.5);
  expect(replica.status.lastIndex).toBe(lastIndex + entries);
  expect(outcomes.map((outcome) => outcome()?.type)).toEqual(outcomes.map(() => 'replied'));
});

test('a leader recognizes its entries although its log has packed them before their commit', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'elected');
  const { replica } = group.servingOf(leader);
  const { lastIndex } = replica;
  group.passes = ({ to }) => to !== leader.name;
  const outcomes = [];
  for (let write = 0; write < 270; write += 1) {
    outcomes.push(group.begin(leader, 'INCR', 'counter'));
    await group.time.advance(1);
  }
  expect([replica.lastIndex - lastIndex, replica.status.commitIndex]).toEqual([270, lastIndex]);
  group.passes = () => true;
  await group.time.advance(1000);
  expect([leader.fatal, await group.run(leader, 'GET', 'counter')]).toEqual([[], '270']);
});
