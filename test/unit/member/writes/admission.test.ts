import { describe, expect, test } from '@jest/globals';
import { Admission } from '../../../../src/member/writes/admission.ts';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';

test('a member is full at either limit until a reply frees space', () => {
  const admission = new Admission(3, 100);
  admission.enter(60);
  expect(admission.isFull).toBe(false);
  admission.enter(40);
  expect(admission.isFull).toBe(true);
  admission.leave(60);
  admission.enter(1);
  expect(admission.isFull).toBe(false);
  admission.enter(1);
  expect([admission.isFull, admission.calls]).toEqual([true, 3]);
});

describe('overload causes no errors, because writes wait for space', () => {
  test.each(['the leader', 'a follower'])('in the log, if clients of %s send more than uncommittedBytesMax', async (which) => {
    const group = await NodeGroup.create(3, { uncommittedBytesMax: 50_000, entryBytesMax: 20_000 });
    const leader = present(group.leader(), 'a leader');
    const member = which === 'the leader' ? leader : present(group.followers()[0], 'a follower');
    // The leader receives no acknowledgements, so nothing can commit.
    group.passes = ({ to, frame }) => !(to === leader.name && frame.type === 'protocol');
    const outcomes = Array.from({ length: 20 }, (_, position) => group.begin(member, 'SET', `k${position}`, 'x'.repeat(10_000)));
    await group.time.advance(100);
    expect(group.servingOf(leader).replica.status.uncommittedBytes).toBeLessThanOrEqual(50_000);
    expect(outcomes.map((outcome) => textOf(outcome()))).toEqual(Array.from(outcomes, () => 'none'));
    group.passes = () => true;
    await group.until('all have an outcome', () => outcomes.every((outcome) => outcome() !== null));
    expect(outcomes.map((outcome) => textOf(outcome()))).toEqual(Array.from(outcomes, () => 'OK'));
  });

  test('on the leader, which accepts at most requestBytesMax from its followers', async () => {
    const group = await NodeGroup.create(3, { requestBytesMax: 90_000 });
    const leader = present(group.leader(), 'a leader');
    group.passes = ({ to, frame }) => !(to === leader.name && frame.type === 'protocol');
    const outcomes = group
      .followers()
      .flatMap((follower) =>
        Array.from({ length: 12 }, (_, position) => group.begin(follower, 'SET', `k${position}`, 'x'.repeat(10_000))),
      );
    await group.time.advance(100);
    expect(present(leader.node, 'it runs').admission.calls).toBe(6);
    group.passes = () => true;
    await group.until('all have an outcome', () => outcomes.every((outcome) => outcome() !== null));
    expect(outcomes.map((outcome) => textOf(outcome()))).toEqual(Array.from(outcomes, () => 'OK'));
  });
});
