/** Small entries that take long to apply, as scripts do. */
import { expect, test } from '@jest/globals';
import { APPLY_MS_PER_TURN, HOLD_MS, SLOW_APPLY_MS } from '../../../src/node/limits.ts';
import { REPLAY_MS_MAX } from '../../../src/node/snapshots/taker.ts';
import { present } from '../../../src/shared/assert.ts';
import { commandOf } from '../../support/commands.ts';
import { NodeGroup } from '../../support/node-group.ts';

test('a member takes a snapshot once its log has taken long to apply, however small the log is', async () => {
  const group = await NodeGroup.create(1);
  const member = present(group.leader(), 'a leader');
  group.servingOf(member).replica.register({ applied: () => void (member.busyMs += REPLAY_MS_MAX / 4) });
  const snapshotsAfter = async (writes: number): Promise<number> => {
    for (let write = 0; write < writes; write += 1) await group.run(member, 'INCR', 'n');
    await group.time.advance(2000);
    return member.logged.filter((event) => event === 'snapshot-taken').length;
  };
  expect([await snapshotsAfter(3), await snapshotsAfter(2), await snapshotsAfter(3)]).toEqual([0, 1, 1]);
});

test('a restarted member applies its log in short turns, and reports that it is loading until the end', async () => {
  const group = await NodeGroup.create(3);
  const [leader, member] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
  for (let write = 0; write < 20; write += 1) await group.run(leader, 'INCR', 'n');
  await group.kill(member);
  await group.start(member);
  const { replica } = group.servingOf(member);
  const isLoading = (): boolean | undefined => group.connect(member).facts()?.isLoading;
  const turns: { readonly index: number; readonly isLoading: boolean | undefined }[] = [];
  replica.register({
    applied: () => void (member.busyMs += APPLY_MS_PER_TURN),
    settle: (_status, index) => void turns.push({ index, isLoading: isLoading() }),
  });
  expect(isLoading()).toBe(true);
  await group.until('the log is applied', () => replica.appliedIndex > 20);
  expect(new Set(turns.map(({ index }) => index)).size).toBeGreaterThan(20);
  expect(turns.filter((turn) => turn.index < 20 && turn.isLoading !== true)).toEqual([]);
  expect(isLoading()).toBe(false);
});

test('a member that finds no leader stops reporting that it is loading, so that its clients get errors', async () => {
  const group = await NodeGroup.create(3);
  for (const member of group.members) await group.kill(member);
  const member = present(group.members[0], 'a member');
  await group.start(member);
  await group.time.advance(HOLD_MS);
  expect(group.connect(member).facts()?.isLoading).toBe(false);
});

test('a follower begins to write the next entry before it applies a slow one', async () => {
  const group = await NodeGroup.create(3);
  const [leader, member] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
  const { replica } = group.servingOf(member);
  const first = replica.status.lastIndex + 1;
  /** For each turn: the last index of the log and the applied index, both counted from the first write. */
  const turns: string[] = [];
  replica.register({
    applied: () => void (member.busyMs += 2 * SLOW_APPLY_MS),
    settle: ({ lastIndex }, index) => void turns.push(`${lastIndex - first} ${index - first}`),
  });
  const writes = (left: number): void => {
    if (left > 0) group.servingOf(leader).commands.write(commandOf('INCR', 'n'), () => writes(left - 1));
  };
  writes(4);
  await group.until('all writes are applied', () => replica.appliedIndex === first + 3);
  // The message with entry 3 also says that entry 2 is committed.
  expect([...new Set(turns)].filter((turn) => turn.startsWith('3 '))).toEqual(['3 1', '3 2', '3 3']);
});
