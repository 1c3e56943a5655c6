import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import type { EvictionChoice } from '../../../../src/base/eviction-policy.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const VALUE = 'v'.repeat(500);

function leaderOf(group: NodeGroup): GroupMember {
  return present(group.leader(), 'there is a leader');
}

function policies(group: NodeGroup): string[] {
  return [...new Set(group.running().map((member) => group.servingOf(member).replica.state.eviction.policy))];
}

async function restartWith(group: NodeGroup, eviction: EvictionChoice | undefined): Promise<void> {
  group.eviction = eviction;
  for (const member of group.members) await group.stop(member);
  for (const member of group.members) await group.start(member);
  await group.until('there is a leader', () => group.leader() !== null);
  await group.time.advance(1000);
}

async function write(group: NodeGroup, prefix: string, count: number): Promise<string> {
  const pairs = Array.from({ length: count }, (_, at) => [`${prefix}${at}`, VALUE]);
  await group.time.advance(200);
  return group.run(leaderOf(group), 'MSET', ...pairs.flat());
}

test('reads on a follower protect keys, also after a failover, and all members evict the same keys', async () => {
  const group = await NodeGroup.create(3, { dataBytesMax: 100_000 });
  await restartWith(group, { policy: 'allkeys-lru' });
  await write(group, 'read', 10);
  await write(group, 'unread', 10);
  const keys = (prefix: string): string[] => Array.from({ length: 10 }, (_, at) => `${prefix}${at}`);
  for (let round = 0; round < 60; round += 1) {
    if (round % 10 === 0) await group.run(present(group.followers()[0], 'a follower'), 'MGET', ...keys('read'));
    if (round === 35) {
      await group.kill(leaderOf(group));
      await group.until('there is a new leader', () => group.leader() !== null);
    }
    expect(await write(group, `scan${round}-`, 10)).toBe('OK');
  }
  for (const member of group.running()) {
    expect(await group.run(member, 'EXISTS', ...keys('read'))).toBe('10');
    expect(await group.run(member, 'EXISTS', ...keys('unread'))).toBe('0');
    expect(group.servingOf(member).space.fullness).toBe('no');
  }
  expect(new Set(group.running().map((member) => group.servingOf(member).replica.state.counts.evictedKeys)).size).toBe(1);
});

test('CONFIG SET survives a restart, and ends when the configuration changes', async () => {
  const group = await NodeGroup.create(3);
  const text = JSON.stringify({ policy: 'volatile-lfu', bytesMax: 50_000 });
  group.connect(present(group.followers()[0], 'a follower')).write({ type: 'eviction', text }, () => undefined);
  await group.until('all members have the policy', () => policies(group).join() === 'volatile-lfu');
  await restartWith(group, undefined);
  expect([policies(group), group.servingOf(leaderOf(group)).space.dataBytesMax]).toEqual([['volatile-lfu'], 50_000]);
  await restartWith(group, { policy: 'allkeys-lru' });
  expect(policies(group)).toEqual(['allkeys-lru']);
  expect(group.servingOf(leaderOf(group)).space.dataBytesMax).toBeGreaterThan(50_000);
  await restartWith(group, undefined);
  expect(policies(group)).toEqual(['noeviction']);
});
