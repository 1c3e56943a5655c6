/** Rule S17: which members run out of disk space, what that stops, and how they recover. */
import { describe, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const ROOMY = 2 ** 40;

/** Creates members whose disk sizes the test can change at any time. */
async function withDisks(size = 3): Promise<{
  readonly group: NodeGroup;
  readonly fill: (member: GroupMember) => void;
  readonly free: (member: GroupMember) => void;
  /** Leaves the disk with 10% less free space than the reserve. */
  readonly reserve: (member: GroupMember) => void;
  /** Leaves it with a little more than the reserve, but only without its log. */
  readonly fillWithLog: (member: GroupMember) => void;
}> {
  const capacities = Array.from({ length: size }, () => ROOMY);
  const group = await NodeGroup.create(size, { segmentBytes: 64 * 1024 }, (position) => ({
    get capacityBytes() {
      return present(capacities[position], 'each disk has a size');
    },
  }));
  const set = (member: GroupMember, bytes: number): void => void (capacities[group.members.indexOf(member)] = bytes);
  const reserve = (member: GroupMember): void => {
    const { volume } = group.servingOf(member);
    const neededBytes = present(volume.totalBytes, 'it was measured') - volume.growthBytes;
    set(member, Math.floor(neededBytes - volume.reserveBytes / 10));
  };
  const fillWithLog = (member: GroupMember): void => {
    const { volume } = group.servingOf(member);
    set(member, Math.ceil(present(volume.totalBytes, 'it was measured') - volume.growthBytes + volume.reserveBytes / 10));
  };
  return { group, fillWithLog, fill: (member) => set(member, 0), free: (member) => set(member, ROOMY), reserve };
}

const current = (group: NodeGroup): GroupMember => present(group.leader(), 'a leader');
const isFull = (group: NodeGroup, member: GroupMember): boolean => group.servingOf(member).volume.isFull;

describe('S17: disks with no more space than the reserve', () => {
  test('on all members, reads and deletes work, and other writes resume once there is space', async () => {
    const { group, reserve, free } = await withDisks();
    const first = present(group.leader(), 'a leader');
    expect(await group.run(first, 'SET', 'big', 'v'.repeat(100_000))).toBe('OK');
    expect(await group.run(first, 'SET', 'small', 'v')).toBe('OK');
    await group.time.advance(500);
    for (const member of group.members) reserve(member);
    await group.until('all have noticed', () => group.members.every((member) => isFull(group, member)));
    // Each leader transfers leadership once, because the other members might have space.
    await group.time.advance(10_000);
    expect(await group.run(current(group), 'SET', 'more', 'v')).toBe('OOM');
    expect(await group.run(current(group), 'DEL', 'big')).toBe('1');
    for (let round = 0; round < 6; round += 1) {
      await group.time.advance(10_000);
      expect(await group.run(current(group), 'GET', 'small')).toBe('v');
    }
    for (const member of group.members) free(member);
    await group.until('no disk is full', () => group.servingOf(current(group)).volumeKeeper.fullReason === null);
    expect(await group.run(current(group), 'SET', 'more', 'v')).toBe('OK');
    for (const member of group.members) expect(member.fatal).toEqual([]);
  });

  test('if the log has filled the disk, a snapshot frees its space without an interruption', async () => {
    const { group, fillWithLog } = await withDisks(1);
    const member = present(group.members[0], 'a member');
    for (let write = 0; write < 20; write += 1) expect(await group.run(member, 'SET', 'key', 'v'.repeat(50_000))).toBe('OK');
    const before = group.servingOf(member).logDiskBytes;
    fillWithLog(member);
    await group.until('there is room again', () => group.servingOf(member).logDiskBytes < before / 2 && !isFull(group, member));
    expect(await group.run(member, 'SET', 'key', 'v')).toBe('OK');
  });

  test('a leader keeps its role if its log can be freed', async () => {
    const { group, fillWithLog } = await withDisks();
    const leader = current(group);
    for (let write = 0; write < 10; write += 1) expect(await group.run(leader, 'SET', 'key', 'v'.repeat(50_000))).toBe('OK');
    const { term } = group.servingOf(leader).replica.status;
    fillWithLog(leader);
    await group.until('it took a snapshot', () => leader.logged.includes('snapshot-taken'));
    await group.time.advance(5000);
    expect(group.servingOf(leader).replica.status).toMatchObject({ role: 'leader', term });
    expect(await group.run(leader, 'SET', 'key', 'v')).toBe('OK');
  });

  test("a follower's log without space for a segment stops, and continues when there is space", async () => {
    const { group, fill, free } = await withDisks();
    const leader = present(group.leader(), 'a leader');
    const full = present(group.followers()[0], 'a follower');
    fill(full);
    await group.until('it is noticed', () => isFull(group, full));
    for (let position = 0; position < 5; position += 1) {
      expect(await group.run(leader, 'SET', `k${position}`, 'v'.repeat(50_000))).toBe('OK');
    }
    await group.time.advance(3000);
    expect(group.leader()).toBe(leader);
    const { durableIndex } = group.servingOf(full).replica.status;
    expect(durableIndex).toBeLessThan(group.servingOf(leader).replica.status.lastIndex);
    expect(full.fatal).toEqual([]);
    free(full);
    await group.until('it has caught up', () => {
      return group.servingOf(full).replica.appliedIndex === group.servingOf(leader).replica.appliedIndex;
    });
    expect(await group.run(full, 'STRLEN', 'k4')).toBe('50000');
    await group.until('all is on its disk', () => group.servingOf(full).replica.status.durableIndex > durableIndex);
  });

  test('a leader with a full disk transfers leadership, and writes continue', async () => {
    const { group, fill, free } = await withDisks();
    const full = present(group.leader(), 'a leader');
    expect(await group.run(full, 'SET', 'before', 'v')).toBe('OK');
    fill(full);
    await group.until('another member leads', () => (group.leader() ?? full) !== full);
    const next = present(group.leader(), 'a leader');
    await group.until('it takes writes', () => group.servingOf(next).replica.status.settled);
    expect(await group.run(next, 'SET', 'after', 'v')).toBe('OK');
    free(full);
    await group.until('the old one has caught up', () => !isFull(group, full));
    expect(await group.run(full, 'GET', 'after')).toBe('v');
  });

  test('on a quorum, writes that add data stop and later resume; no acknowledged write is lost', async () => {
    const { group, fill, free } = await withDisks();
    const leader = present(group.leader(), 'a leader');
    expect(await group.run(leader, 'SET', 'kept', 'v')).toBe('OK');
    for (const member of group.members) fill(member);
    await group.until('all have noticed', () => group.members.every((member) => isFull(group, member)));
    await group.time.advance(5000);
    const asked = group.begin(present(group.leader() ?? leader, 'somebody'), 'SET', 'more', 'v');
    await group.time.advance(8000);
    expect(['OOM', 'LOADING', 'UNKNOWN']).toContain(textOf(asked()));
    for (const member of group.members) expect(member.fatal).toEqual([]);
    for (const member of group.members) free(member);
    await group.until('no disk is full', () => group.members.every((member) => !isFull(group, member)));
    await group.until('a leader takes writes again', () => {
      const now = group.leader();
      return now !== null && group.servingOf(now).replica.status.settled && group.servingOf(now).volumeKeeper.fullReason === null;
    });
    const now = present(group.leader(), 'a leader');
    expect(await group.run(now, 'SET', 'more', 'w')).toBe('OK');
    expect(await group.run(now, 'GET', 'kept')).toBe('v');
  });

  test('members with full disks do not keep transferring leadership', async () => {
    const { group, fill } = await withDisks();
    const term = (): number => Math.max(...group.members.map((member) => group.servingOf(member).replica.status.term));
    for (const member of group.members) fill(member);
    await group.until('all have noticed', () => group.members.every((member) => isFull(group, member)));
    const before = term();
    await group.time.advance(20_000);
    expect(term() - before).toBeLessThanOrEqual(8);
  });

  test('a single member rejects writes that add data, accepts deletes, and recovers', async () => {
    const { group, fill, free } = await withDisks(1);
    const [only] = group.members;
    const member = present(only, 'a member');
    expect(await group.run(member, 'SET', 'a', 'v')).toBe('OK');
    fill(member);
    await group.until('it is noticed', () => isFull(group, member));
    expect(await group.run(member, 'SET', 'b', 'v')).toBe('OOM');
    expect(await group.run(member, 'DEL', 'a')).toBe('1');
    free(member);
    await group.until('there is room', () => !isFull(group, member));
    expect(await group.run(member, 'SET', 'b', 'v')).toBe('OK');
  });
});

describe('S12: an old copy of a disk', () => {
  test('peers report it before the member sends anything, and the member halts and asks for replacement', async () => {
    const { group } = await withDisks();
    const leader = present(group.leader(), 'a leader');
    const victim = present(group.followers()[0], 'a follower');
    expect(await group.run(leader, 'SET', 'a', 'v')).toBe('OK');
    await group.time.advance(500);
    const past = victim.disk.fork();
    for (let position = 0; position < 5; position += 1) expect(await group.run(leader, 'SET', `k${position}`, 'v')).toBe('OK');
    await group.time.advance(500);
    await group.kill(victim);
    victim.disk = past;
    const said: string[] = [];
    group.passes = ({ from, frame }) => {
      if (from === victim.name && frame.type === 'protocol') said.push(frame.type);
      return true;
    };
    await group.start(victim);
    await group.until('the member has halted', () => victim.node?.halt?.reason === 'OutdatedVolume');
    expect(victim.node?.halt?.needsReplacement).toBe(true);
    expect(said).toEqual([]);
    await group.stop(victim);
    await group.start(victim);
    expect(victim.node?.halt).toMatchObject({ reason: 'OutdatedVolume', needsReplacement: true });
    expect(await group.run(leader, 'SET', 'after', 'v')).toBe('OK');
  });

  test('S11: a healing disk is not mistaken for an old copy, although its peers remember more', async () => {
    const { group } = await withDisks();
    const leader = present(group.leader(), 'a leader');
    const victim = present(group.followers()[0], 'a follower');
    for (let position = 0; position < 30; position += 1) {
      expect(await group.run(leader, 'SET', `k${position}`, 'x'.repeat(5000))).toBe('OK');
    }
    await group.time.advance(500);
    await group.stop(victim);
    const [, second] = (await victim.disk.list('current/wal')).filter((name) => name.endsWith('.wal'));
    victim.disk.flipBit(`current/wal/${present(second, 'a second segment')}`, 9000, 1);
    const remembered = present(group.servingOf(leader).replica.memories.of(victimId(group, victim)), 'known');
    await group.start(victim);
    expect(remembered.position.index).toBeGreaterThan(group.servingOf(victim).replica.status.lastIndex);
    await group.until('it has healed', () => !group.servingOf(victim).replica.status.healing);
    expect(victim.node?.halt).toBeNull();
  });
});

function victimId(group: NodeGroup, victim: GroupMember): ReturnType<NodeGroup['idOf']> {
  const { members } = group.servingOf(present(group.leader(), 'a leader')).replica.status.configuration;
  return present(
    members.find(({ name }) => name === victim.name),
    'it is a member',
  ).id;
}
