/**
 * Rule S13, with complete nodes: only log time decides whether a key has expired, whatever the clock of the member that handles
 * the request.
 */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { setTimeBack } from '../../../../src/member/writes/time-back.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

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

test('S13: after all clocks were an hour ahead, a script grants no lock that would expire early', async () => {
  const group = await NodeGroup.create(3);
  const follower = present(group.followers()[0], 'a follower');
  const lock = (key: string, deadline: string) => {
    const script = `if redis.call('SETNX', KEYS[1], 1) == 0 then return 0 end redis.pcall('EXPIREAT', KEYS[1], ${deadline}) return 1`;
    return group.run(follower, 'EVAL', script, '1', key);
  };
  const inSeconds = (seconds: number) => String(Math.floor(group.time.wallMs() / 1000) + seconds);
  for (const errorMs of [HOUR_MS, 0]) {
    for (const member of group.members) member.clockErrorMs = errorMs;
    await group.time.advance(1000);
    expect(await group.run(follower, 'SET', 'any', 'write')).toBe('OK');
  }
  for (const deadline of [inSeconds(600), inSeconds(3700), `redis.call('TIME') and ${inSeconds(600)}`])
    expect(await lock('lock', deadline)).toMatch(/expire early/);
  expect(await group.run(follower, 'EXISTS', 'lock')).toBe('0');
  for (const deadline of ["redis.call('TIME')[1] + 600", inSeconds(5 * 3600)])
    expect([await lock(deadline, deadline), await lock(deadline, deadline)]).toEqual(['1', '0']);
  expect(await group.run(follower, 'EVAL', "return redis.call('HGETEX', 'h', 'FIELDS', -2, 'f')", '0')).toMatch(/^-?ERR/);
});

test('S13: one clock that is an hour behind does not make absolute expiry times fail', async () => {
  const group = await NodeGroup.create(2);
  const leader = present(group.leader(), 'a leader');
  expect(await group.run(leader, 'SET', 'any', 'write')).toBe('OK');
  leader.clockErrorMs = -HOUR_MS;
  await group.time.advance(1000);
  expect(await group.run(leader, 'SET', 'key', 'value', 'PXAT', String(group.time.wallMs() + 60_000))).toBe('OK');
});

const YEAR_MS = 365 * 24 * HOUR_MS;

async function jump(group: NodeGroup): Promise<void> {
  for (const errorMs of [YEAR_MS, 0]) {
    for (const member of group.members) member.clockErrorMs = errorMs;
    await group.time.advance(1000);
    expect(await group.run(present(group.leader(), 'a leader'), 'SET', 'any', 'write')).toBe('OK');
  }
}

async function setBack(group: NodeGroup, member: GroupMember, nowMs = group.time.wallMs()): Promise<number | string> {
  const { replica, leader } = group.servingOf(member);
  const results: (number | string)[] = [];
  void setTimeBack(replica, leader, nowMs).then((result) => results.push(result.ok ? result.value : result.reason));
  await group.until('the call has ended', () => results.length > 0);
  return present(results[0], 'a result');
}

test.each(['Raft', 'MultiPaxos'] as const)(
  'S13: with %s, a time that was set back stays right after restarts, and no lock returns',
  async (protocol) => {
    const group = await NodeGroup.create(3, {}, undefined, protocol);
    const [leader, follower] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
    await group.run(leader, 'SET', 'expired', 'owner', 'PX', String(HOUR_MS));
    await jump(group);
    await group.run(leader, 'SET', 'held', 'owner', 'PX', '60000');
    const earlier = [group.begin(leader, 'INCR', 'n'), group.begin(follower, 'INCR', 'n'), group.begin(follower, 'GET', 'held')];
    expect(await setBack(group, leader)).toBeCloseTo(YEAR_MS, -4);
    await group.until('earlier commands have ended', () => earlier.every((outcome) => outcome() !== null));
    expect(earlier.map((outcome) => textOf(outcome())).sort()).toEqual(['1', '2', 'owner']);
    expect(await setBack(group, leader)).toBe(0);
    for (const member of group.members) await group.kill(member);
    for (const member of group.members) await group.start(member);
    await group.until('there is a leader', () => group.leader() !== null);
    await group.time.advance(1000);
    for (const member of group.members) {
      expect(group.servingOf(member).replica.timeMs()).toBeCloseTo(group.time.wallMs(), -3);
      expect(await group.run(member, 'EXISTS', 'expired', 'held', 'held')).toBe('2');
      expect(await group.run(member, 'SET', 'session', 'x', 'PXAT', String(group.time.wallMs() + HOUR_MS))).toBe('OK');
    }
    await group.time.advance(60_000);
    expect(await group.run(follower, 'EXISTS', 'held')).toBe('0');
    expect(new Set(group.members.map((member) => group.servingOf(member).replica.state.stateHash)).size).toBe(1);
  },
);

test('S13: a member that gets the new time with a snapshot forgets the old one', async () => {
  const group = await NodeGroup.create(3, { keptLogBytesMax: 0, trailingEntries: 0 });
  const [leader, follower] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
  await jump(group);
  await group.time.advance(1000);
  await group.kill(follower);
  expect(await setBack(group, leader)).toBeCloseTo(YEAR_MS, -4);
  await group.time.advance(15_000);
  let isTaken = false;
  void group
    .servingOf(leader)
    .takeSnapshot()
    .then(() => (isTaken = true));
  await group.until('a snapshot is taken', () => isTaken);
  await group.start(follower);
  const { appliedIndex } = group.servingOf(leader).replica;
  await group.until('it has caught up', () => (follower.node?.serving?.replica.appliedIndex ?? 0) >= appliedIndex);
  expect(follower.logged).toContain('snapshot-received');
  expect(group.servingOf(follower).replica.timeAhead()).toBeNull();
});

test('S13: a read that was confirmed before the time was set back does not use the old time', async () => {
  const group = await NodeGroup.create(1);
  const member = present(group.leader(), 'a leader');
  await jump(group);
  const { replica } = group.servingOf(member);
  const confirmation = { index: replica.appliedIndex, timeMs: replica.timeMs() };
  await setBack(group, member);
  expect(replica.readTimeMs(confirmation)).toBe(replica.state.timeMs);
  const laterMs = replica.state.timeMs + 500;
  expect(replica.readTimeMs({ index: replica.appliedIndex, timeMs: laterMs })).toBe(laterMs);
});

test('S13: the time is not set back by a follower, or to clocks that the caller doubts', async () => {
  const group = await NodeGroup.create(3);
  const [leader, follower] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
  await jump(group);
  expect(await setBack(group, follower)).toBe('not-leader');
  expect(await setBack(group, leader, group.time.wallMs() + YEAR_MS)).toBe('clocks-differ');
  expect(group.servingOf(leader).replica.timeAhead()).not.toBeNull();
});
