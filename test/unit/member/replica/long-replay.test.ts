/** At startup, a member applies the log since the last snapshot in slices, and responds to requests between them. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';

test('a member that applies a long log after a start responds to requests and reports its progress', async () => {
  const group = await NodeGroup.create(1, { segmentBytes: 1024 * 1024 });
  const member = present(group.members[0], 'a member');
  for (let write = 0; write < 40; write += 1) {
    expect(await group.run(member, 'SET', `k${write}`, 'v'.repeat(100_000))).toBe('OK');
  }
  const { lastIndex } = group.servingOf(member).replica.status;
  await group.kill(member);
  await group.start(member);
  const { replica } = group.servingOf(member);
  const reasons = new Set<string>();
  replica.register({ settle: () => void reasons.add(present(member.node, 'the node runs').readiness().reason) });
  await group.until('all is applied', () => replica.appliedIndex > lastIndex);
  // The event loop runs between slices, so probes get a response.
  expect([...reasons].filter((reason) => reason.startsWith('applying the log')).length).toBeGreaterThan(5);
  expect(await group.run(member, 'STRLEN', 'k39')).toBe('100000');
});

test('a restarting member reports that it is opening its data, not that it is waiting for a cluster', async () => {
  const group = await NodeGroup.create(1);
  const member = present(group.members[0], 'a member');
  await group.kill(member);
  const start = { isDone: false };
  const started = group.start(member).finally(() => (start.isDone = true));
  const reasons: string[] = [];
  while (!start.isDone) {
    const readiness = member.node?.readiness();
    if (readiness?.ready === false) reasons.push(readiness.reason);
    await new Promise((resolve) => setImmediate(resolve));
  }
  await started;
  expect(reasons[0]).toBe('opening its data');
});

test('a leader counts the time that a replay of its own entries would take, so that it saves its state in time', async () => {
  const group = await NodeGroup.create(1, { segmentBytes: 1024 * 1024 });
  const member = present(group.members[0], 'a member');
  for (let write = 0; write < 10; write += 1) await group.run(member, 'SET', 'k', 'v'.repeat(100_000));
  expect(group.servingOf(member).replica.applyingMs).toBeGreaterThan(10);
});

test('S17: a replay that has to wait for a checkpoint gets one, although the log in memory begins later', async () => {
  const group = await NodeGroup.create(3, { segmentBytes: 1024 * 1024, logMemoryBytesMax: 256 * 1024 });
  const [leader, member] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
  for (let write = 0; write < 40; write += 1) await group.run(leader, 'APPEND', 'k', 'v'.repeat(50_000));
  await group.time.advance(200);
  await group.kill(member);
  await group.start(member);
  const serving = group.servingOf(member);
  const { replica } = serving;
  replica.mayApply = () => replica.appliedIndex < 10;
  await group.until('the log in memory has moved on', () => replica.appliedIndex === 10 && replica.termAt(10) === null);
  void serving.takeSnapshot();
  await group.until('it has a checkpoint', () => member.logged.includes('snapshot-taken'));
  await group.kill(member);
  await group.start(member);
  expect(group.servingOf(member).replica.appliedIndex).toBe(10);
  await group.until('it follows the leader', () => group.servingOf(member).replica.status.leader !== null);
  expect(await group.run(member, 'STRLEN', 'k')).toBe('2000000');
});
