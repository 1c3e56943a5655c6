/** A member that is too far behind for the leader's log. */
import { expect, test } from '@jest/globals';
import { SCRUB_FIRST_MS, SCRUB_RETRY_MS } from '../../../../src/member/integrity/scrubber.ts';
import { present } from '../../../../src/base/assert.ts';
import { DiskError } from '../../../../src/replication/log/disk.ts';
import { NodeGroup } from '../../../support/node-group.ts';

async function withLaggard() {
  const group = await NodeGroup.create(3, { keptLogBytesMax: 0, trailingEntries: 1 });
  const [leader, laggard] = [present(group.leader(), 'elected'), present(group.followers()[0], 'of three')];
  await group.kill(laggard);
  for (let key = 0; key < 10; key += 1) await group.run(leader, 'SET', `k${key}`, 'v'.repeat(1000));
  const serving = group.servingOf(leader);
  await group.until('the leader misses it', () => serving.replica.status.progress.some(({ active }) => !active));
  void serving.takeSnapshot();
  await group.until('the log is compacted', () => serving.replica.status.firstIndex > 5);
  return {
    group,
    leader,
    laggard,
    file: present(/\S+\d\.checkpoint/.exec(leader.disk.listing().join(' '))?.[0], 'just taken'),
  };
}

test('S11: a leader sends a new snapshot if a member rejects the first one', async () => {
  const { group, laggard } = await withLaggard();
  let chunks = 0;
  group.passes = ({ frame }) => {
    if (frame.type === 'snapshot-chunk' && (chunks += 1) === 1) frame.bytes.fill(0, 3000, 3100);
    return true;
  };
  await group.start(laggard);
  await group.until('it has the data', () => laggard.node?.serving?.replica.state.keys === 10);
  expect(laggard.logged).toContain('snapshot-not-received');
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

test('S11: a missing checkpoint counts as damage until another one could be written', async () => {
  const { group, leader, file } = await withLaggard();
  const { scrubber } = group.servingOf(leader);
  await leader.disk.remove(file);
  const open = leader.disk.open.bind(leader.disk);
  leader.disk.open = (path, options) => (options?.create ? Promise.reject(new DiskError('ENOSPC', 'full')) : open(path, options));
  await group.time.advance(SCRUB_FIRST_MS + 3 * SCRUB_RETRY_MS);
  expect(scrubber.damaged).toContain('.checkpoint');
  leader.disk.open = open;
  await group.time.advance(3 * SCRUB_RETRY_MS);
  expect([scrubber.damaged, leader.disk.listing().join(' ')]).toEqual([null, expect.stringMatching(/\d\.checkpoint/)]);
});

test('S21: a member is not ready once it was too far behind for a read, even if no snapshot arrives', async () => {
  const { group, laggard } = await withLaggard();
  group.passes = ({ frame }) => frame.type !== 'snapshot-offer';
  await group.start(laggard);
  await group.until('it has a leader', () => Boolean(laggard.node?.serving?.replica.status.leader));
  expect(await group.outcome(laggard, 'GET', 'k1')).toMatchObject({
    code: 'LOADING',
    message: expect.stringMatching(/catching up: it has applied entry \d+ of \d+/),
  });
  expect(laggard.node?.readiness()).toEqual({ ready: false, reason: expect.stringContaining('behind') });
  group.passes = () => true;
  await group.until('it has the data', () => laggard.node?.serving?.replica.state.keys === 10);
  expect(laggard.node?.readiness().ready).toBe(true);
});

test('S17: a member without room for two copies starts from the snapshot', async () => {
  const capacities = [Infinity, Infinity, Infinity];
  const group = await NodeGroup.create(3, { keptLogBytesMax: 0, trailingEntries: 1, snapshotLogBytes: 1 }, (position) => ({
    get capacityBytes() {
      return Math.min(2 ** 40, capacities[position] ?? 0);
    },
  }));
  const [leader, laggard] = [present(group.leader(), 'elected'), present(group.followers()[0], 'of three')];
  const fill = async (letter: string): Promise<void> => {
    for (let key = 0; key < 20; key += 1) await group.run(leader, 'SET', `k${key}`, letter.repeat(150_000));
    await group.time.advance(3000);
  };
  await fill('a');
  await group.stop(laggard);
  await fill('b');
  await group.run(leader, 'SET', 'last', '1');
  void group.servingOf(leader).takeSnapshot();
  await group.time.advance(1000);
  capacities[group.members.indexOf(laggard)] = laggard.disk.usedBytes + 1_500_000;
  await group.start(laggard);
  await group.until('it has reopened', () => laggard.logged.includes('snapshot-reloading'));
  await group.time.advance(3000);
  expect([await group.run(laggard, 'GETRANGE', 'k19', '0', '2'), laggard.fatal]).toEqual(['bbb', []]);
  expect(laggard.logged).not.toContain('log-rebuilt');
});
