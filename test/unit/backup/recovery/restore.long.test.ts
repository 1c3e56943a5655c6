/**
 * Restores on a disk that loses power or fails at every operation. Afterwards, the folder is either still empty or contains the
 * complete cluster.
 */
import { expect, test } from '@jest/globals';
import { encodeBatch } from '../../../../src/storage/keyspace/commands/batch-codec.ts';
import { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { inspectFolder } from '../../../../src/backup/recovery/inspect-folder.ts';
import { replayState } from '../../../../src/backup/recovery/recover.ts';
import { restoreInto, checkEmpty } from '../../../../src/backup/recovery/saved-file.ts';
import type { ReadSnapshot } from '../../../../src/backup/recovery/saved-file.ts';
import { present } from '../../../../src/base/assert.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { openDataFolder } from '../../../../src/replication/log/data-folder.ts';
import type { Disk } from '../../../../src/replication/log/disk.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import type { CrashMode } from '../../../support/simulated-disk.ts';
import { ManualClock } from '../../replication/log/manual-clock.ts';
import { baseAt, CLUSTER, memberId } from '../../replication/log/member.ts';
import { commandOf } from '../../../support/commands.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { memoryPages } from '../../../support/memory-pages.ts';

const HOP = { hop: () => Promise.resolve() };
const MODES: readonly CrashMode[] = ['lose-all', 'keep-all', ...Array.from({ length: 8 }, () => 'random' as const)];

function snapshotOf(): ReadSnapshot {
  const state = StateMachine.empty(CATALOG, memoryPages());
  state.apply(7, encodeBatch({ timeMs: 5, operations: [commandOf('MSET', 'a', 'one', 'b', 'two')] }));
  const generation = { number: 3, id: 'abcdef0123456789' };
  const origin = { clusterId: CLUSTER, generation, takenFrom: 'orders-1', version: '0.1.0', takenAtMs: 1 };
  return { origin, header: { base: baseAt(7, 2), featureLevel: 1 }, fileBytes: 100, state };
}

function restore(disk: Disk, clusterId: typeof CLUSTER | null = null) {
  const parts = { disk, clock: new ManualClock(), random: new SeededRandom(5), snapshot: snapshotOf(), name: 'fresh-0' };
  return restoreInto({ ...parts, clusterId });
}

test('S5: a restore creates a cluster with a new id, unless the old one is given, in a higher generation', async () => {
  const disk = new SimulatedDisk(HOP);
  const restored = await restore(disk);
  expect(restored.clusterId).not.toBe(CLUSTER);
  expect(restored.generation.number).toBe(4);
  expect(restored.generation.id).not.toBe('abcdef0123456789');
  const { report } = await inspectFolder(disk, '/data');
  const facts = report.type === 'member' && report.log.type === 'whole' ? report.log.facts : null;
  expect(report).toMatchObject({ type: 'member', name: 'fresh-0', memberId: restored.memberId, formerIds: [] });
  expect(facts?.configuration).toEqual({
    index: 8,
    members: [{ id: restored.memberId, name: 'fresh-0', role: 'voter' }],
    removed: [{ id: memberId(1), index: 8 }],
  });
  expect(facts?.hardState).toEqual({ term: 3, vote: null });
  expect(await checkEmpty(disk)).toContain('not empty (current)');
  expect((await restore(new SimulatedDisk(HOP), CLUSTER)).clusterId).toBe(CLUSTER);
});

test('S10: after a power failure at any operation, there is no cluster or a complete one; a retry works', async () => {
  const random = new SeededRandom(3);
  const outcomes: { readonly disk: SimulatedDisk; readonly at: string }[] = [];
  const disk: SimulatedDisk = new SimulatedDisk({
    ...HOP,
    beforeOperation: ({ number, kind, path }) => {
      if (number === 0) return;
      for (const mode of MODES)
        outcomes.push({ disk: disk.afterCrash(random, mode, HOP), at: `${number} ${kind} ${path} ${mode}` });
    },
  });
  const { memberId: id } = await restore(disk);
  outcomes.push(...MODES.map((mode) => ({ disk: disk.afterCrash(random, mode, HOP), at: `the end, ${mode}` })));
  expect(outcomes.length).toBeGreaterThan(60);
  const ends = new Set<string>();
  for (const { disk: left, at } of outcomes) {
    const isEmpty = (await checkEmpty(left)) === null;
    // A node started on this disk either adopts a complete `next` folder, or formats the disk and belongs to no cluster.
    const started = left.fork(HOP);
    const opened = await openDataFolder(started, new SeededRandom(4));
    const identity = present(opened.ok ? opened.value.identity : null, `it opens after a cut at ${at}`);
    if (identity.membership === null) {
      ends.add('nothing');
      expect({ at, isEmpty }).toEqual({ at, isEmpty: true });
      expect((await restore(left)).generation.number).toBe(4);
      continue;
    }
    ends.add('whole');
    expect({ at, id: identity.memberId }).toEqual({ at, id });
    const { content } = await inspectFolder(started, '/data');
    const state = await replayState(present(content, `it is complete after a power failure at ${at}`));
    expect({ at, keys: state.ok ? state.value.keys : null }).toEqual({ at, keys: 2 });
  }
  expect([...ends].sort()).toEqual(['nothing', 'whole']);
  for (const { disk: left, at } of outcomes.filter((outcome) => outcome.at.startsWith('the end'))) {
    expect({ at, refusal: await checkEmpty(left) }).toEqual({ at, refusal: expect.stringContaining('current') });
  }
});
