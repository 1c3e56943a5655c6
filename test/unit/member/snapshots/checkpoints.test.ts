import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';

test('S31: the pages of the newest checkpoint stay as they are while later writes reach the disk', async () => {
  const group = await NodeGroup.create(1, { segmentBytes: 1024 * 1024 });
  const member = present(group.members[0], 'of one');
  const keys = Array.from({ length: 150 }, (_, at) => `k${at}`);
  for (const key of keys) await group.run(member, 'SET', key, 'a'.repeat(1900));
  void group.servingOf(member).takeSnapshot();
  await group.until('it has a checkpoint', () => member.logged.includes('snapshot-taken'));
  for (const key of keys) await group.run(member, 'APPEND', key, 'b');
  expect(member.logged.filter((event) => event === 'snapshot-taken')).toHaveLength(1);
  await group.kill(member);
  await group.start(member);
  await group.until('it leads', () => group.leader() !== null);
  for (const key of keys) expect(await group.run(member, 'GETRANGE', key, '-2', '-1')).toBe('ab');
});

test.each([
  ['writes a checkpoint if the log would take long to replay', 80, 1],
  ['writes no checkpoint for a short log', 1, 0],
])('before a planned stop, a member %s', async (_, writes, checkpoints) => {
  const group = await NodeGroup.create(1, { segmentBytes: 1024 * 1024, snapshotLogBytes: 2 ** 30 });
  const leader = present(group.leader(), 'elected');
  for (let write = 0; write < writes; write += 1) await group.run(leader, 'SET', 'k', 'v'.repeat(100_000));
  const count = (): number => leader.logged.filter((event) => event === 'snapshot-taken').length;
  const before = count();
  await Promise.all([group.servingOf(leader).saveForRestart(3000), group.time.advance(500)]);
  expect(count() - before).toBe(checkpoints);
});

test('the log keeps its entries if the checkpoint that would replace them fails', async () => {
  let fails = false;
  const group = await NodeGroup.create(1, { segmentBytes: 64 * 1024, snapshotLogBytes: 2 ** 30 }, () => ({
    fault: ({ kind, path }) => (fails && kind === 'create' && path.includes('snapshots/') ? 'EIO' : null),
  }));
  const member = present(group.members[0], 'of one');
  for (let key = 0; key < 20; key += 1) await group.run(member, 'SET', `k${key}`, 'v'.repeat(20_000));
  fails = true;
  void group.servingOf(member).takeSnapshot();
  await group.until('the checkpoint has failed', () => member.logged.includes('snapshot-failed'));
  fails = false;
  await group.kill(member);
  await group.start(member);
  await group.until('it leads', () => group.leader() !== null);
  expect(await group.run(member, 'DBSIZE')).toBe('20');
});
