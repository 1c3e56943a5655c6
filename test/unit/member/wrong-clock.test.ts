/**
 * Rule S13, with complete nodes: only log time decides whether a key has expired, whatever the clock of the member that handles
 * the request.
 */
import { expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { NodeGroup } from '../../support/node-group.ts';

const HOUR_MS = 3_600_000;

test.each(['leader', 'follower'] as const)(
  'S13: a %s whose clock is an hour ahead does not make keys expire early',
  async (which) => {
    const group = await NodeGroup.create(3);
    const leader = present(group.leader(), 'a leader');
    const asked = present(which === 'leader' ? leader : group.followers()[0], 'a member');
    asked.clockErrorMs = HOUR_MS;
    await group.time.advance(1000);
    expect(await group.run(leader, 'SET', 'key', 'value', 'PX', '60000')).toBe('OK');
    expect(await group.run(asked, 'GET', 'key')).toBe('value');
    await group.time.advance(61_000);
    expect(await group.run(asked, 'GET', 'key')).not.toBe('value');
  },
);

test('S13: keys still expire after most clocks were an hour ahead for a moment', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const wrong = group.members.slice(0, 2);
  for (const member of wrong) member.clockErrorMs = HOUR_MS;
  await group.time.advance(1000);
  expect(await group.run(leader, 'SET', 'any', 'write')).toBe('OK');
  for (const member of wrong) member.clockErrorMs = 0;
  await group.time.advance(1000);
  expect(await group.run(leader, 'SET', 'lock', 'owner', 'PX', '300')).toBe('OK');
  expect(await group.run(leader, 'GET', 'lock')).toBe('owner');
  await group.time.advance(500);
  expect(await group.run(leader, 'GET', 'lock')).not.toBe('owner');
});

test('S13: after all clocks were an hour ahead, a write whose key would expire early fails and changes nothing', async () => {
  const group = await NodeGroup.create(3);
  const follower = present(group.followers()[0], 'a follower');
  const nowMs = group.time.wallMs();
  for (const errorMs of [HOUR_MS, 0]) {
    for (const member of group.members) member.clockErrorMs = errorMs;
    await group.time.advance(1000);
    expect(await group.run(follower, 'SET', 'key', 'old')).toBe('OK');
  }
  const [soon, later] = [String(Math.floor(nowMs / 1000) + 600), String(nowMs + 2 * HOUR_MS)];
  for (const member of group.members) {
    expect(await group.run(member, 'SET', 'key', 'new', 'GET', 'EXAT', soon)).toMatch(/expire early/);
    expect(await group.run(member, 'GETEX', 'key', 'PXAT', later)).toMatch(/expire early/);
    expect(await group.run(member, 'EXPIREAT', 'key', soon)).toMatch(/expire early/);
    expect(await group.run(member, 'PEXPIREAT', 'key', later)).toMatch(/expire early/);
  }
  expect(await group.run(follower, 'GET', 'key')).toBe('old');
  expect(await group.run(follower, 'PEXPIREAT', 'key', String(nowMs + 5 * HOUR_MS))).toBe('1');
  expect(await group.run(follower, 'PEXPIREAT', 'key', String(nowMs - 1))).toBe('1');
  expect(await group.run(follower, 'EXISTS', 'key')).toBe('0');
});

test('S13: one clock that is an hour behind does not make absolute expiry times fail', async () => {
  const group = await NodeGroup.create(2);
  const leader = present(group.leader(), 'a leader');
  expect(await group.run(leader, 'SET', 'any', 'write')).toBe('OK');
  leader.clockErrorMs = -HOUR_MS;
  await group.time.advance(1000);
  expect(await group.run(leader, 'SET', 'key', 'value', 'PXAT', String(group.time.wallMs() + 60_000))).toBe('OK');
});
