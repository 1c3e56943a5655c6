/** Which protocol a member starts with, and what its start does to the others. */
import { describe, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { FIRST_GENERATION, parseClusterId } from '../../../../src/base/ids.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import type { ConfigurationChange } from '../../../../src/replication/consensus/core.ts';

const clusterId = present(parseClusterId('group'), 'a cluster id');
const generation = FIRST_GENERATION;

/** Pods never get QUORATE_PROTOCOL, so their setting is Raft. The operator names the protocol in `bootstrap`. */
async function createAsOperator(size: number, initial: number, protocol: ProtocolName): Promise<NodeGroup> {
  const group = new NodeGroup(size);
  const first = group.members.slice(0, initial);
  for (const member of first) await group.start(member);
  const members = first.map((member) => ({ id: group.idOf(member), name: member.name }));
  for (const { node } of first) await node?.bootstrap({ clusterId, generation, epoch: 1, members, protocol });
  await group.until('there is a leader', () => group.leader() !== null);
  await group.time.advance(500);
  return group;
}

async function change(group: NodeGroup, wanted: ConfigurationChange): Promise<void> {
  for (let attempt = 0; attempt < 100; attempt += 1) {
    const leader = group.leader();
    if (leader) {
      const { admin, replica } = group.servingOf(leader);
      let result: { ok: boolean; reason?: string } | null = null;
      void admin.changeConfiguration(wanted, replica.status.configuration.index).then((settled) => (result = settled));
      await group.until('an outcome', () => result !== null);
      if ((result as unknown as { ok: boolean }).ok) return;
    }
    await group.time.advance(100);
  }
  throw new Error(`no success: ${JSON.stringify(wanted)}`);
}

function hasCaughtUp(group: NodeGroup, member: GroupMember): boolean {
  const leader = group.leader();
  const serving = member.node?.serving;
  return (
    leader !== null &&
    !!serving &&
    serving.replica.appliedIndex >= group.servingOf(leader).replica.status.commitIndex &&
    serving.replica.appliedIndex > 0
  );
}

test.each(['Raft', 'MultiPaxos', 'ThreePhaseCommit', 'PrimaryReplica'] as const)(
  'S3 with %s: a removed member starts over and catches up',
  async (protocol) => {
    const group = await createAsOperator(3, 3, protocol);
    const member = present(group.followers()[0], 'a follower');
    const before = group.idOf(member);
    await change(group, { type: 'remove', id: before });
    await group.until('it starts over', () => group.idOf(member) !== before && !!member.node?.serving);
    await change(group, { type: 'add-learner', id: group.idOf(member), name: member.name });
    await group.time.advance(20_000);
    expect(hasCaughtUp(group, member)).toBe(true);
  },
);

describe.each(['Raft', 'MultiPaxos', 'ThreePhaseCommit', 'PrimaryReplica'] as const)('after a switch to %s', (protocol) => {
  test('a new learner does not end the term of the leader', async () => {
    const group = await createAsOperator(4, 3, protocol === 'Raft' ? 'MultiPaxos' : 'Raft');
    await change(group, { type: 'switch-protocol', protocol });
    await group.until('all have switched', () =>
      group
        .running()
        .every(
          (each) =>
            group.servingOf(each).replica.protocol.guarantees.protocol === protocol &&
            group.servingOf(each).replica.status.leader,
        ),
    );
    await group.time.advance(5000);
    const leader = present(group.leader(), 'a leader');
    await group.run(leader, 'SET', 'a', '1');
    // As happens regularly once the log has grown: the newest snapshot is from the leader's own term.
    const taken = group.servingOf(leader).takeSnapshot();
    await group.time.advance(1000);
    await taken;
    const fourth = present(group.members[3], 'the fourth');
    await group.start(fourth);
    await fourth.node?.join({ clusterId, generation, leader: { id: group.idOf(leader), name: leader.name }, protocol });
    await change(group, { type: 'add-learner', id: group.idOf(fourth), name: fourth.name });
    let leaderlessMs = 0;
    for (let ms = 0; ms < 15_000; ms += 10) {
      await group.time.advance(10);
      const now = group.members
        .slice(0, 3)
        .filter((each) => group.servingOf(each).replica.status.role === 'leader' && group.servingOf(each).replica.status.settled);
      if (now.length === 0) leaderlessMs += 10;
    }
    expect(hasCaughtUp(group, fourth)).toBe(true);
    expect(leaderlessMs).toBe(0);
  });
});

test('WAIT counts a new member only once it votes, because a failover ignores the logs of learners', async () => {
  const protocol = 'PrimaryReplica';
  const group = await createAsOperator(4, 3, protocol);
  const leader = present(group.leader(), 'a leader');
  const fourth = present(group.members[3], 'the fourth');
  await group.start(fourth);
  await fourth.node?.join({ clusterId, generation, leader: { id: group.idOf(leader), name: leader.name }, protocol });
  await change(group, { type: 'add-learner', id: group.idOf(fourth), name: fourth.name });
  await group.until('it has caught up', () => hasCaughtUp(group, fourth));
  const wait = async (): Promise<number[]> => {
    const counts: number[] = [];
    for (const member of [leader, fourth]) group.connect(member).waitForReplicas(3, 500, (count) => counts.push(count));
    await group.until('WAIT ends', () => counts.length === 2);
    return counts;
  };
  expect(await wait()).toEqual([2, 2]);
  await change(group, { type: 'promote', id: group.idOf(fourth) });
  expect(await wait()).toEqual([3, 3]);
});
