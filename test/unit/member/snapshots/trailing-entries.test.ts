/**
 * Trap 8, with complete nodes: a snapshot keeps the last entries of the log, so that a member slightly behind doesn't need the
 * snapshot.
 */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

/** It opens its data again once it has the pages. */
function hasCaughtUp({ node }: GroupMember, index: number): boolean {
  return node?.serving?.isLoading === false && node.serving.replica.appliedIndex === index;
}

test.each([
  { trailingEntries: 20, how: 'continues from the log', snapshots: false },
  { trailingEntries: 0, how: 'gets the snapshot', snapshots: true },
])(
  'with $trailingEntries trailing entries, a member that missed ten entries $how (trap 8)',
  async ({ trailingEntries, snapshots }) => {
    const group = await NodeGroup.create(3, {
      segmentBytes: 64 * 1024,
      snapshotLogBytes: 1024,
      keptLogBytesMax: 0,
      trailingEntries,
    });
    const leader = present(group.leader(), 'a leader');
    const behind = present(group.followers()[0], 'a follower');
    group.isolate(behind);
    // Wait until the member counts as unresponsive: the leader keeps all entries that a responsive member still needs.
    await group.time.advance(2000);
    for (let position = 0; position < 10; position += 1) {
      expect(await group.run(leader, 'SET', 'key', String(position).repeat(30_000))).toBe('OK');
    }
    const { replica } = group.servingOf(leader);
    await group.until('the leader took a snapshot', () => leader.logged.includes('snapshot-taken'));
    let offers = 0;
    group.passes = ({ frame }) => {
      if (frame.type === 'snapshot-offer') offers += 1;
      return true;
    };
    group.heal();
    await group.until('it has caught up', () => hasCaughtUp(behind, replica.appliedIndex));
    expect(offers > 0).toBe(snapshots);
    expect(await group.run(behind, 'STRLEN', 'key')).toBe('30000');
  },
);

test('the log in memory is limited: a member further behind gets a new snapshot and the entries after it', async () => {
  const group = await NodeGroup.create(3, { keptLogBytesMax: 0, logMemoryBytesMax: 100_000 });
  const leader = present(group.leader(), 'a leader');
  const behind = present(group.followers()[0], 'a follower');
  group.isolate(behind);
  for (let position = 0; position < 20; position += 1) {
    expect(await group.run(leader, 'SET', `k${position}`, 'v'.repeat(10_000))).toBe('OK');
  }
  const { replica } = group.servingOf(leader);
  await group.until('the oldest entries are gone', () => replica.status.firstIndex > 5);
  expect(leader.logged.includes('snapshot-taken')).toBe(false);
  group.heal();
  await group.until('it has caught up', () => hasCaughtUp(behind, replica.appliedIndex));
  expect(await group.run(behind, 'STRLEN', 'k0')).toBe('10000');
});

test('a new snapshot keeps entries that a member still lacks, so that its transfer does not restart', async () => {
  let slow: string | null = null;
  let release = (): void => undefined;
  const held = new Promise<void>((resolve) => (release = resolve));
  const group = await NodeGroup.create(3, { keptLogBytesMax: 0, trailingEntries: 0 }, (position) => ({
    hop: async ({ kind, path }) => {
      await new Promise<void>((resolve) => setImmediate(resolve));
      if (slow === `node-${position + 1}` && kind === 'datasync' && path.includes('/snapshots/')) await held;
    },
  }));
  const leader = present(group.leader(), 'a leader');
  const behind = present(group.followers()[0], 'a follower');
  group.isolate(behind);
  await group.time.advance(3000);
  expect(await group.run(leader, 'SET', 'key', '0')).toBe('OK');
  await group.servingOf(leader).takeSnapshot();
  let offers = 0;
  group.passes = ({ frame }) => {
    if (frame.type === 'snapshot-offer') offers += 1;
    return true;
  };
  slow = behind.name;
  group.heal();
  await group.until('a snapshot is on its way', () => offers === 1);
  for (let position = 1; position <= 10; position += 1) {
    expect(await group.run(leader, 'SET', 'key', String(position))).toBe('OK');
    await group.servingOf(leader).takeSnapshot();
  }
  release();
  const { replica } = group.servingOf(leader);
  await group.until('it has caught up', () => hasCaughtUp(behind, replica.appliedIndex));
  expect(offers).toBe(1);
  expect(await group.run(behind, 'GET', 'key')).toBe('10');
});

async function overwrite(group: NodeGroup, times: number): Promise<void> {
  const leader = present(group.leader(), 'a leader');
  for (let count = 0; count < times; count += 1) expect(await group.run(leader, 'SET', 'key', 'v'.repeat(10_000))).toBe('OK');
}

test('between snapshots, members keep only the newest entries in memory', async () => {
  const group = await NodeGroup.create(3, { trailingBytesMax: 50_000 });
  await overwrite(group, 20);
  await group.time.advance(500);
  for (const member of [present(group.leader(), 'a leader'), ...group.followers()]) {
    const { firstIndex, lastIndex } = group.servingOf(member).replica.status;
    expect(lastIndex - firstIndex + 1).toBe(5);
    expect(member.logged.includes('snapshot-taken')).toBe(false);
  }
});

test('between snapshots, a leader keeps the entries that an unreachable member lacks', async () => {
  const group = await NodeGroup.create(3, { trailingBytesMax: 50_000 });
  const { replica } = group.servingOf(present(group.leader(), 'a leader'));
  const behind = present(group.followers()[0], 'a follower');
  group.isolate(behind);
  await group.time.advance(3000);
  await overwrite(group, 20);
  expect(replica.status.firstIndex).toBeLessThanOrEqual(group.servingOf(behind).replica.status.lastIndex + 1);
});

test('between snapshots, a member with much data keeps more entries than the trailing ones', async () => {
  const group = await NodeGroup.create(1, { trailingBytesMax: 50_000 });
  const leader = present(group.leader(), 'a leader');
  expect(await group.run(leader, 'SET', 'large', 'v'.repeat(300_000))).toBe('OK');
  await overwrite(group, 20);
  const { firstIndex, lastIndex } = group.servingOf(leader).replica.status;
  expect(lastIndex - firstIndex + 1).toBeGreaterThanOrEqual(15);
});
