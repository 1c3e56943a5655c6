/** Majorities of healthy members that never elect a leader, because they use different protocols. */
import { expect, jest, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import { NodeGroup } from '../../../support/node-group.ts';

function request(group: NodeGroup, protocol: ProtocolName): void {
  const { admin, replica } = group.servingOf(present(group.leader(), 'a leader'));
  void admin.changeConfiguration({ type: 'switch-protocol', protocol }, replica.status.configuration.index);
}

const untilAllUse = async (group: NodeGroup, protocol: ProtocolName): Promise<void> =>
  group.until('all have switched', () =>
    group
      .running()
      .every(
        (each) =>
          group.servingOf(each).replica.protocol.guarantees.protocol === protocol && group.servingOf(each).replica.status.leader,
      ),
  );

test('two of three members that have all data elect a leader, although one of them missed the switch', async () => {
  const group = await NodeGroup.create(3);
  const [missing, second] = group.followers();
  await group.kill(present(missing, 'a follower'));
  request(group, 'MultiPaxos');
  await untilAllUse(group, 'MultiPaxos');
  await group.time.advance(1000);
  await group.kill(present(second, 'a follower'));
  await group.start(present(missing, 'a follower'));
  await group.time.advance(60_000);
  expect(group.leader()?.name).toBeDefined();
  expect(group.running().some((each) => group.servingOf(each).replica.status.settled)).toBe(true);
});

test.each(['Raft', 'PrimaryReplica', 'ThreePhaseCommit', 'MultiPaxos'] as const)(
  'a member that restarts after a switch to %s brings one that missed it up to date, without a leader',
  async (protocol) => {
    const group = await NodeGroup.create(3);
    if (protocol === 'Raft') {
      request(group, 'MultiPaxos');
      await untilAllUse(group, 'MultiPaxos');
      await group.time.advance(1000);
    }
    const leader = present(group.leader(), 'a leader');
    const [missing, second] = [present(group.followers()[0], 'a follower'), present(group.followers()[1], 'the other one')];
    await group.kill(missing);
    // Its disk has the new protocol, but not the checkpoint that follows.
    const crash = jest.spyOn(group.servingOf(second).leader, 'onProtocolSwitched').mockImplementation(() => second.disk.freeze());
    request(group, protocol);
    await group.until('it has switched', () => crash.mock.calls.length > 0);
    await group.kill(leader);
    await group.kill(second);
    await group.start(second);
    await group.start(missing);
    await group.time.advance(20_000);
    expect(group.running().some((each) => group.servingOf(each).replica.status.settled)).toBe(true);
  },
);

test('three healthy members elect a leader after two switches in a row', async () => {
  const group = await NodeGroup.create(3);
  const third = present(group.followers()[0], 'a follower');
  await group.kill(third);
  request(group, 'MultiPaxos');
  await untilAllUse(group, 'MultiPaxos');
  await group.time.advance(1000);
  const leader = present(group.leader(), 'a leader');
  const second = present(group.followers()[0], 'the other one');
  request(group, 'ThreePhaseCommit');
  // The second member is killed after it has acknowledged the entry, and before it learns that it is committed.
  for (let ms = 0; ms < 100 && group.servingOf(leader).replica.protocolEnd === null; ms += 1) await group.time.advance(1);
  await group.kill(second);
  await group.time.advance(1000);
  await group.start(second);
  await group.start(third);
  await group.time.advance(60_000);
  expect(group.running().some((each) => group.servingOf(each).replica.status.settled)).toBe(true);
});

test('both members of a cluster of two elect a leader after one switch', async () => {
  const group = await NodeGroup.create(2);
  const leader = present(group.leader(), 'a leader');
  const second = present(group.followers()[0], 'the other one');
  request(group, 'MultiPaxos');
  for (let ms = 0; ms < 100 && group.servingOf(leader).replica.protocolEnd === null; ms += 1) await group.time.advance(1);
  await group.kill(second);
  await group.time.advance(1000);
  await group.start(second);
  await group.time.advance(60_000);
  expect(group.running().some((each) => group.servingOf(each).replica.status.settled)).toBe(true);
});
