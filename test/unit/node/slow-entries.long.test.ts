/** A leader sends nothing while it applies an entry. If that takes long, its followers must be busy too, or they replace it. */
import { describe, expect, jest, test } from '@jest/globals';
import { present } from '../../../src/shared/assert.ts';
import { NodeGroup } from '../../support/node-group.ts';

const members = Array.from({ length: 30_000 }, (_, number) => `m${number}`);

describe.each(['Raft', 'MultiPaxos', 'ThreePhaseCommit'] as const)('%s', (protocol) => {
  test.each([
    ['a script with many commands', ['EVAL', "for i = 1, 9000 do redis.call('incr', 'n') end", '0']],
    ['a copy of many elements', ['SUNIONSTORE', 'copy', 'set']],
    ['a command with many arguments', ['SADD', 'other', ...members]],
  ])('a follower applies %s without waiting for the leader to finish it', async (_, words) => {
    const group = await NodeGroup.create(3, {}, undefined, protocol);
    const leader = present(group.leader(), 'there is a leader');
    await group.run(leader, 'SADD', 'set', ...members);
    const { replica } = group.servingOf(leader);
    let slowIndex = 0;
    group.onFlush = (member) => {
      if (member !== leader) return;
      slowIndex = replica.appliedIndex + 1;
      group.passes = ({ from }) => from !== leader.name;
    };
    await group.run(leader, ...words);
    await group.time.advance(100);
    expect(slowIndex).toBe(replica.appliedIndex);
    expect(group.followers().map((member) => group.servingOf(member).replica.appliedIndex)).toContain(slowIndex);
  });
});

test('quick entries do not add up to a slow one', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'there is a leader');
  group.onFlush = jest.fn();
  for (let round = 0; round < 30; round += 1) await group.run(leader, 'SADD', 'set', ...members.slice(0, 1000));
  expect(group.onFlush).not.toHaveBeenCalled();
});
