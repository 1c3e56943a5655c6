/** Snapshots that a member takes of its own state while its disk is slower than the others'. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';

test("S10: a member's own slow snapshot never deletes a newer one from the leader", async () => {
  let held: Promise<void> | null = null;
  let release = (): void => undefined;
  const hop = async ({ kind, path }: { readonly kind: string; readonly path: string }): Promise<void> => {
    await new Promise<void>((resolve) => setImmediate(resolve));
    if (kind === 'datasync' && path.endsWith('/1.snapshot.new')) await held;
  };
  const group = await NodeGroup.create(3, { trailingEntries: 5 }, () => ({ hop }));
  const leader = present(group.leader(), 'a leader');
  const follower = present(group.followers()[0], 'a follower');
  expect(await group.run(leader, 'SET', 'key', 'old')).toBe('OK');
  await group.time.advance(500);
  held = new Promise((resolve) => (release = resolve));
  const own = group.servingOf(follower).takeSnapshot();
  await group.time.advance(50);
  group.isolate(follower);
  for (let position = 0; position < 50; position += 1) expect(await group.run(leader, 'SET', 'key', String(position))).toBe('OK');
  const slow = held;
  held = null;
  await group.servingOf(leader).takeSnapshot();
  held = slow;
  group.heal();
  const { lastIndex } = group.servingOf(leader).replica.status;
  await group.until('it has caught up', () => group.servingOf(follower).replica.status.durableIndex >= lastIndex);
  release();
  await own;
  await group.kill(follower);
  await group.start(follower);
  expect(group.servingOf(follower).replica.status).toMatchObject({ healing: false, lastIndex });
  await group.until('it follows a leader', () => group.servingOf(follower).replica.status.leader !== null);
  expect(await group.run(follower, 'GET', 'key')).toBe('49');
});

test('S10: a member whose log is behind its applied index still takes a snapshot, and starts from it', async () => {
  let slow: string | null = null;
  const names = ['node-1', 'node-2', 'node-3'];
  const group = await NodeGroup.create(3, {}, (position) => ({
    hop: async ({ kind, path }) => {
      await new Promise<void>((resolve) => setImmediate(resolve));
      if (names[position] === slow && kind === 'write' && path.includes('/wal/')) await new Promise(() => undefined);
    },
  }));
  const leader = present(group.leader(), 'a leader');
  const follower = present(group.followers()[0], 'a follower');
  slow = follower.name;
  for (let position = 0; position < 20; position += 1) expect(await group.run(leader, 'SET', 'key', String(position))).toBe('OK');
  const { appliedIndex, status } = group.servingOf(follower).replica;
  expect(appliedIndex).toBeGreaterThan(status.durableIndex);
  await group.servingOf(follower).takeSnapshot();
  slow = null;
  await group.kill(follower);
  await group.start(follower);
  expect(group.servingOf(follower).replica).toMatchObject({ appliedIndex, status: { healing: false, lastIndex: appliedIndex } });
  await group.until('it follows a leader', () => group.servingOf(follower).replica.status.leader !== null);
  expect(await group.run(follower, 'GET', 'key')).toBe('19');
});
