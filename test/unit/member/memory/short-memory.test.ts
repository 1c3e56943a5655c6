/** Rule S17: a snapshot needs no memory beside the cache, whether a member writes it or receives it. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import { SMALL_CACHE_BYTES } from '../../../support/memory-pages.ts';
import { stateProblems } from '../../../support/state-problems.ts';

test('S17: writes keep their speed while a snapshot hangs', async () => {
  let snapshotWait = Promise.resolve();
  const hop = ({ path }: { readonly path: string }) => (path.includes('snapshots/') ? snapshotWait : Promise.resolve());
  const group = await NodeGroup.create(1, {}, () => ({ hop }));
  const leader = present(group.leader(), 'a leader');
  const writeAll = async (letter: string): Promise<void> => {
    for (let number = 0; number < 20; number += 1)
      expect(await group.run(leader, 'SET', `key${number}`, letter.repeat(100_000))).toBe('OK');
  };
  await writeAll('a');
  let resume = (): void => undefined;
  snapshotWait = new Promise((resolve) => (resume = resolve));
  const snapshot = group.servingOf(leader).takeSnapshot();
  const startMs = group.time.monotonicMs();
  await writeAll('b');
  expect(group.time.monotonicMs() - startMs).toBeLessThan(1500);
  expect(group.servingOf(leader).replica.state.pages.cache.bytes).toBe(SMALL_CACHE_BYTES);
  resume();
  await snapshot;
});

test.each(['Raft', 'MultiPaxos', 'PrimaryReplica', 'ThreePhaseCommit'] as const)(
  'S17: a member loads a snapshot through its cache, and frees the pages of its old data: %s',
  async (protocol) => {
    const group = await NodeGroup.create(
      3,
      { keptLogBytesMax: 0, trailingEntries: 0, logMemoryBytesMax: 1000 },
      undefined,
      protocol,
    );
    const [leader, follower] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
    await group.run(leader, 'SET', 'last', 'v'.repeat(300_000));
    group.isolate(follower);
    await group.time.advance(5000);
    for (let number = 0; number < 30; number += 1) await group.run(leader, 'SET', `key${number}`, 'v'.repeat(500));
    await group.servingOf(leader).takeSnapshot();
    await group.run(leader, 'SET', 'last', 'v');
    group.heal();
    await group.until('it has all keys', () => follower.node?.serving?.replica.state.keys === 31);
    await group.servingOf(follower).takeSnapshot();
    expect(follower.logged).toContain('snapshot-received');
    const { state } = group.servingOf(follower).replica;
    expect(stateProblems(state, 1)).toEqual([]);
    expect(follower.fatal).toEqual([]);
  },
);
