/** Clients and administrators during and after a switch of protocols. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import { commandOf } from '../../../support/commands.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

async function switchTo(group: NodeGroup, protocol: ProtocolName): Promise<void> {
  const { admin, replica } = group.servingOf(present(group.leader(), 'a leader'));
  let ok: boolean | null = null;
  void admin
    .changeConfiguration({ type: 'switch-protocol', protocol }, replica.status.configuration.index)
    .then((result) => (ok = result.ok));
  await group.until('an outcome', () => ok !== null);
  expect(ok).toBe(true);
  await untilAllUse(group, protocol);
}

async function untilAllUse(group: NodeGroup, protocol: ProtocolName): Promise<void> {
  await group.until('all have switched', () =>
    group
      .running()
      .every(
        (each) =>
          group.servingOf(each).replica.protocol.guarantees.protocol === protocol && group.servingOf(each).replica.status.leader,
      ),
  );
}

test('WAIT does not count a write that a failover has discarded before the switch', async () => {
  const group = await NodeGroup.create(3, {}, undefined, 'PrimaryReplica');
  const primary = present(group.leader(), 'a primary');
  const replica = present(group.followers()[0], 'a replica');
  const calls = group.connect(replica);
  const texts: string[] = [];
  // The write is acknowledged, but the primary fails before anyone has received it.
  group.passes = ({ from, frame }) => from !== primary.name || frame.type !== 'protocol';
  calls.write(commandOf('SET', 'a', '1'), (outcome) => texts.push(textOf(outcome)));
  await group.until('it is acknowledged', () => texts.length > 0);
  expect(texts).toEqual(['OK']);
  await group.kill(primary);
  group.passes = () => true;
  await group.until('another leads', () => group.leader() !== null);
  await group.start(primary);
  await group.time.advance(3000);
  expect(await group.run(present(group.leader(), 'l'), 'EXISTS', 'a')).toBe('0');
  await switchTo(group, 'Raft');
  await group.time.advance(1000);
  const counts: number[] = [];
  calls.waitForReplicas(1, 500, (count) => counts.push(count));
  await group.until('WAIT ends', () => counts.length > 0);
  expect(counts).toEqual([0]);
});

test.each(['Raft', 'MultiPaxos', 'ThreePhaseCommit', 'PrimaryReplica'] as const)(
  'from %s: a transfer of leadership that was requested during the switch has an outcome',
  async (from) => {
    const group = await NodeGroup.create(3, {}, undefined, from);
    const { admin, replica } = group.servingOf(present(group.leader(), 'a leader'));
    const to = from === 'Raft' ? 'MultiPaxos' : 'Raft';
    const outcomes: unknown[] = [];
    void admin.changeConfiguration({ type: 'switch-protocol', protocol: to }, replica.status.configuration.index);
    await group.time.advance(3);
    void admin.transferLeadership(null).then((result) => outcomes.push(result));
    await untilAllUse(group, to);
    await group.time.advance(30_000);
    expect(outcomes).toHaveLength(1);
  },
);

test.each([
  ['Raft', 'MultiPaxos'],
  ['MultiPaxos', 'ThreePhaseCommit'],
  ['ThreePhaseCommit', 'PrimaryReplica'],
  ['PrimaryReplica', 'Raft'],
] as const)('from %s to %s: blocked commands of every member get each element once', async (from, to) => {
  const group = await NodeGroup.create(3, {}, undefined, from);
  const replies: string[] = [];
  const block = (member: GroupMember): void => {
    group.connect(member).write(commandOf('BLPOP', 'q', '0'), (outcome) => replies.push(textOf(outcome)));
  };
  for (const member of group.members) block(member);
  await group.time.advance(300);
  const { admin, replica } = group.servingOf(present(group.leader(), 'a leader'));
  void admin.changeConfiguration({ type: 'switch-protocol', protocol: to }, replica.status.configuration.index);
  for (const member of group.members) {
    await group.time.advance(1);
    block(member);
  }
  const pusher = group.connect(present(group.members[1], 'm'));
  let pushed = 0;
  for (let n = 1; n <= 6; n += 1) pusher.write(commandOf('RPUSH', 'q', String(n)), () => (pushed += 1));
  await untilAllUse(group, to);
  await group.time.advance(3000);
  expect(pushed).toBe(6);
  expect([...replies].sort()).toEqual(['q 1', 'q 2', 'q 3', 'q 4', 'q 5', 'q 6']);
});
