/** Commands for which a member needs more than the command's text to reply like Redis. */
import { describe, expect, test } from '@jest/globals';
import { Key } from '../../../src/storage/keyspace/keys/key.ts';
import type { Outcome } from '../../../src/member/calls/command-service.ts';
import { NodeService } from '../../../src/member/calls/node-service.ts';
import { present } from '../../../src/base/assert.ts';
import { NodeGroup } from '../../support/node-group.ts';
import type { GroupMember } from '../../support/node-group.ts';

const MIB = 1024 * 1024;

/** The last touch of a key, as WATCH receives it. */
async function modRevision(group: NodeGroup, member: GroupMember, key: string): Promise<Outcome> {
  const service = new NodeService(present(member.node, 'the node runs'), 1);
  const outcomes: Outcome[] = [];
  service.connectLocally().lastTouches([new Key(Buffer.from(key))], (outcome) => outcomes.push(outcome));
  await group.until('the touch is known', () => outcomes.length > 0);
  return present(outcomes[0], 'there is an outcome');
}

describe('WATCH', () => {
  test('S14: removes an expired key first, so that its removal does not make EXEC fail later', async () => {
    const group = await NodeGroup.create(3);
    const leader = present(group.leader(), 'there is a leader');
    for (const member of [leader, ...group.followers()]) {
      for (const milliseconds of [10, 20, 30, 40, 50]) {
        await group.run(leader, 'SET', 'k', 'v', 'PX', String(milliseconds));
        await group.time.advance(milliseconds);
        const watched = await modRevision(group, member, 'k');
        await group.time.advance(200);
        expect(await modRevision(group, member, 'k')).toEqual(watched);
      }
    }
  });
});

describe('COPY', () => {
  test('S17: needs as much space as the value, not as much as the largest possible value', async () => {
    const group = await NodeGroup.create(1, { dataBytesMax: 2 * MIB });
    const leader = present(group.leader(), 'there is a leader');
    await group.run(leader, 'SET', 'short', 'v');
    await group.run(leader, 'SET', 'long', 'v'.repeat(1.5 * MIB));
    expect(await group.run(leader, 'COPY', 'short', 'copied')).toBe('1');
    expect(await group.run(leader, 'COPY', 'long', 'another')).toMatch(/^OOM /);
  });
});

describe('WAIT', () => {
  const waiting = (member: GroupMember, count: number, timeoutMs: number): { held: number | null } => {
    const result: { held: number | null } = { held: null };
    new NodeService(present(member.node, 'the node runs'), 1).waitForReplicas(count, timeoutMs, (held) => (result.held = held));
    return result;
  };

  test('counts every other member that has the write on disk, whichever member is asked', async () => {
    const group = await NodeGroup.create(3);
    const leader = present(group.leader(), 'there is a leader');
    for (const member of [leader, ...group.followers()]) {
      await group.run(member, 'SET', 'k', 'v');
      const wait = waiting(member, 2, 0);
      await group.until('both others have it', () => wait.held !== null);
      expect(wait.held).toBe(2);
    }
  });

  test('returns what a majority guarantees after its timeout, and waits for a missing member until then', async () => {
    const group = await NodeGroup.create(3);
    const leader = present(group.leader(), 'there is a leader');
    const [follower, missing] = group.followers();
    const isMissing = (name: string): boolean => name === present(missing, 'a follower').name;
    group.passes = ({ from, to }) => !isMissing(from) && !isMissing(to);
    await group.run(leader, 'SET', 'k', 'v');
    const late = [leader, present(follower, 'a follower')].map((member) => waiting(member, 2, 500));
    const patient = [leader, present(follower, 'a follower')].map((member) => waiting(member, 2, 60_000));
    await group.time.advance(700);
    expect(late).toEqual([{ held: 1 }, { held: 1 }]);
    expect(patient).toEqual([{ held: null }, { held: null }]);
    group.passes = () => true;
    await group.until('the third has it', () => patient.every(({ held }) => held === 2));
  });
});
