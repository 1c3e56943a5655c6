/** A member that is too far behind for the leader's log. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/shared/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';

async function withLaggard() {
  const group = await NodeGroup.create(3, { trailingEntries: 1 });
  const [leader, laggard] = [present(group.leader(), 'elected'), present(group.followers()[0], 'of three')];
  await group.kill(laggard);
  for (let key = 0; key < 10; key += 1) await group.run(leader, 'SET', `k${key}`, 'v'.repeat(1000));
  const serving = group.servingOf(leader);
  await group.until('the leader misses it', () => serving.replica.status.progress.some(({ active }) => !active));
  void serving.takeSnapshot();
  await group.until('the log is compacted', () => serving.replica.status.firstIndex > 5);
  return { group, leader, laggard };
}

test('S11: a leader replaces its damaged snapshot as soon as a member rejects it', async () => {
  const { group, leader, laggard } = await withLaggard();
  leader.disk.flipBit(present(/\S+\.snapshot/.exec(leader.disk.listing().join(' '))?.[0], 'just taken'), 3000, 1);
  await group.start(laggard);
  await group.until('it has the data', () => laggard.node?.serving?.replica.state.keys === 10);
  expect(group.servingOf(leader).scrubber).toMatchObject({ damagesFound: 1, passes: 0 });
});

test('S21: a member is not ready while it receives a snapshot', async () => {
  const { group, laggard } = await withLaggard();
  let chunks = 0;
  group.passes = ({ frame }) => frame.type !== 'snapshot-chunk' || (chunks += 1) > 1;
  await group.start(laggard);
  await group.until('a chunk is lost', () => chunks > 0);
  expect(laggard.node?.readiness()).toEqual({ ready: false, reason: expect.stringContaining('snapshot') });
  await group.until('it has the data', () => laggard.node?.serving?.replica.state.keys === 10);
  expect(laggard.node?.readiness().ready).toBe(true);
});
