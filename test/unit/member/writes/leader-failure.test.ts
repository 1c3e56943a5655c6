/** Clients of the surviving members don't notice when the leader fails with their commands (rule S14). */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';

test.each([
  { reaches: 'both followers', passes: () => true, expected: '1' },
  { reaches: 'only the other follower', passes: (to: string, asked: string) => to !== asked, expected: '1' },
  { reaches: 'no follower', passes: () => false, expected: 'LOADING' },
])('a write that reaches $reaches before the leader fails gets $expected', async ({ passes, expected }) => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const asked = present(group.followers()[0], 'a follower');
  const { replica } = group.servingOf(leader);
  const { lastIndex } = replica.status;
  group.passes = ({ from, to, frame }) => from !== leader.name || (frame.type === 'protocol' && passes(to, asked.name));
  const outcome = group.begin(asked, 'INCR', 'count');
  await group.until('the leader has appended the write', () => replica.status.lastIndex > lastIndex);
  await group.time.advance(5);
  await group.kill(leader);
  group.passes = () => true;
  await group.until('there is an outcome', () => outcome() !== null);
  expect(textOf(outcome())).toBe(expected);
  expect(await group.run(asked, 'INCR', 'count')).toBe(expected === '1' ? '2' : '1');
});
