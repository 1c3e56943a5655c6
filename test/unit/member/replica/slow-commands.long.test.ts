/** A leader sends nothing while it runs a slow command. It says so first, or its followers would replace it (rule S18). */
import { describe, expect, jest, test } from '@jest/globals';
import { BUSY_MS_MAX } from '../../../../src/member/settings/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import { Watchdog } from '../../../../src/member/replica/watchdog.ts';
import { PackedCommands } from '../../../../src/storage/keyspace/commands/queued-commands.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup } from '../../../support/node-group.ts';

const members = Array.from({ length: 22_000 }, (_, number) => `m${number}`);

describe.each(['Raft', 'MultiPaxos', 'ThreePhaseCommit'] as const)('%s', (protocol) => {
  test('followers wait for a leader that falls silent in a slow command, but not forever', async () => {
    const group = await NodeGroup.create(3, {}, undefined, protocol);
    const [leader, followers] = [present(group.leader(), 'there is a leader'), group.followers()];
    const isReplaced = (): boolean => followers.some((member) => group.servingOf(member).replica.status.role === 'leader');
    await group.run(leader, 'SADD', 'set', ...members);
    let notices = 0;
    group.passes = ({ from, frame }) => {
      if (from !== leader.name) return true;
      if (frame.type !== 'busy' || frame.forMs === 0) return notices === 0;
      notices += 1;
      return true;
    };
    group.begin(leader, 'SUNIONSTORE', 'copy', 'set', 'set', 'set');
    await group.time.advance(BUSY_MS_MAX - 1000);
    expect([notices >= 2, isReplaced()]).toEqual([true, false]);
    await group.until('a follower takes over', isReplaced);
  });
});

test.each(['leader', 'follower'])(
  'the members look at the clock whenever they visit a long transaction of a %s',
  async (role) => {
    const group = await NodeGroup.create(3);
    const member = present(role === 'leader' ? group.leader() : group.followers()[0], 'the member exists');
    const client = new MemberClient(group, member);
    await client.send('MULTI', ...members.slice(0, 2000).map((key) => `INCR ${key}`));
    const visits = { all: 0, unseen: 0, unseenMax: 0 };
    const visit = PackedCommands.prototype[Symbol.iterator];
    jest.spyOn(Watchdog.prototype, 'onWork').mockImplementation(() => void (visits.unseen = 0));
    jest.spyOn(PackedCommands.prototype, Symbol.iterator).mockImplementation(function* (this: PackedCommands) {
      for (const command of { [Symbol.iterator]: () => visit.call(this) }) {
        visits.all += 1;
        visits.unseenMax = Math.max(visits.unseenMax, (visits.unseen += 1));
        yield command;
      }
    });
    try {
      await client.send('EXEC');
      await group.time.advance(1000);
    } finally {
      jest.restoreAllMocks();
    }
    expect(await group.run(member, 'DBSIZE')).toBe('2000');
    expect(visits.all).toBeGreaterThan(4000);
    expect(visits.unseenMax).toBeLessThanOrEqual(256);
  },
);

test.each([
  ['MULTI', 'INCR counter'],
  ['PING', 'ECHO hello'],
])('a member looks at the clock during a pipeline of %s and many %s', async (first, command) => {
  const group = await NodeGroup.create(3);
  const client = new MemberClient(group, present(group.leader(), 'there is a leader'));
  const looks = jest.spyOn(Watchdog.prototype, 'onWork');
  try {
    await client.send(first, ...Array.from({ length: 2560 }, () => command));
    expect(looks.mock.calls.length).toBeGreaterThanOrEqual(10);
  } finally {
    jest.restoreAllMocks();
  }
});

test('quick commands do not add up to a slow one', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'there is a leader');
  const types = new Set<string>();
  group.passes = ({ frame }) => Boolean(types.add(frame.type));
  for (let round = 0; round < 80; round += 1) await group.run(leader, 'SADD', 'set', ...members.slice(0, 1000));
  expect([types.has('protocol'), types.has('busy')]).toEqual([true, false]);
});
