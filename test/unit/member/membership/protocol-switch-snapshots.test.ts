/** A Multi-Paxos member restarts with a snapshot ahead of its log, then switches to a protocol without gaps. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { Operation } from '../../../support/simulated-disk.ts';

async function switchTo(group: NodeGroup, protocol: 'Raft' | 'ThreePhaseCommit' | 'PrimaryReplica'): Promise<void> {
  const { admin, replica } = group.servingOf(present(group.leader(), 'a leader'));
  let ok: boolean | null = null;
  void admin
    .changeConfiguration({ type: 'switch-protocol', protocol }, replica.status.configuration.index)
    .then((result) => (ok = result.ok));
  await group.until('an outcome', () => ok !== null);
  expect(ok).toBe(true);
  await group.until('all have switched', () =>
    group
      .running()
      .every(
        (each) =>
          group.servingOf(each).replica.protocol.guarantees.protocol === protocol && group.servingOf(each).replica.status.leader,
      ),
  );
}

/** The control differs only in that the received snapshot was also noted in the log. */
test.each([
  ['Raft', 'in time (control)'],
  ['Raft', 'before the log mentions the snapshot'],
  ['ThreePhaseCommit', 'before the log mentions the snapshot'],
] as const)('an acknowledged write after a switch from MultiPaxos to %s survives; first kill %s', async (to, when) => {
  const group = await NodeGroup.create(
    3,
    { keptLogBytesMax: 0, trailingEntries: 1, trailingBytesMax: 1 },
    undefined,
    'MultiPaxos',
  );
  const member = present(group.followers()[0], 'a follower');
  await group.run(member, 'SET', 'a', '0');
  await group.time.advance(500);
  await group.kill(member);
  await group.time.advance(2000);
  for (let written = 0; written < 20; written += 1) await group.run(present(group.leader(), 'a leader'), 'INCR', 'n');
  for (const each of group.running()) {
    const taken = group.servingOf(each).takeSnapshot();
    await group.time.advance(500);
    await taken;
  }
  for (let written = 0; written < 3; written += 1) await group.run(present(group.leader(), 'a leader'), 'INCR', 'n');
  // The member is killed right after a received snapshot is durable, before the log mentions it.
  let isDurable = false;
  const beforeOperation = ({ kind, path }: Operation): void => {
    if (!when.includes('control') && isDurable && kind === 'write' && path.includes('wal')) member.disk.freeze();
    if (kind === 'syncFolder' && path.includes('snapshots') && sawRename) isDurable = true;
    if (kind === 'rename' && path.includes('snapshots')) sawRename = true;
  };
  let sawRename = false;
  member.disk = member.disk.fork({ beforeOperation });
  await group.start(member);
  await group.until('a snapshot is durable', () => isDurable);
  await group.time.advance(200);
  await group.kill(member);
  // From now on, it has no space for snapshots.
  const fault = ({ kind, path }: Operation): string | null => (kind === 'create' && path.includes('snapshots') ? 'ENOSPC' : null);
  member.disk = member.disk.fork({ fault });
  await group.start(member);
  await group.until('it follows', () => group.servingOf(member).replica.status.leader !== null);
  await group.time.advance(1000);
  await switchTo(group, to);
  await group.time.advance(1000);

  const others = group.members.filter((each) => each !== member);
  const away = present(
    others.find((each) => each !== group.leader()),
    'another follower',
  );
  const third = present(
    others.find((each) => each !== away),
    'the third',
  );
  group.isolate(away);
  await group.until('a leader of the two', () => [member, third].includes(group.leader() ?? away));
  expect(await group.run(present(group.leader(), 'l'), 'SET', 'b', 'acknowledged')).toBe('OK');
  await group.time.advance(1000);
  await group.kill(member);
  await group.kill(third);
  group.heal();
  await group.start(member);
  await group.until(
    'there is a leader',
    () => group.leader() !== null && group.servingOf(present(group.leader(), 'l')).replica.status.settled,
  );
  expect(await group.run(present(group.leader(), 'l'), 'GET', 'b')).toBe('acknowledged');
});
