/** A new member starts with pages and a checkpoint, even on a volume that holds its data only once. */
import { expect, test } from '@jest/globals';
import { assert, present } from '../../../../src/base/assert.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { inspectFolder } from '../../../../src/backup/recovery/inspect-folder.ts';
import { chooseFolder } from '../../../../src/backup/recovery/judge.ts';
import { recoverFrom, replayState } from '../../../../src/backup/recovery/recover.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { openDataFolder } from '../../../../src/replication/log/data-folder.ts';
import type { Disk } from '../../../../src/replication/log/disk.ts';
import { RestoreScratch } from '../../../../src/server/restore-scratch.ts';
import { installRestored } from '../../../../src/server/restore-upload.ts';
import { StateMachineRestorer } from '../../../../src/storage/keyspace/state-machine.ts';
import type { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { SMALL_CACHE_BYTES } from '../../../support/memory-pages.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import { stateProblems } from '../../../support/state-problems.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import { ManualClock } from '../../replication/log/manual-clock.ts';
import { CLUSTER } from '../../replication/log/member.ts';

const HOP = { hop: () => Promise.resolve() };

/** Its checkpoint has 20 keys, and its log another one. */
async function survivor(): Promise<SimulatedDisk> {
  const group = await NodeGroup.create(3, { segmentBytes: 16 * 1024 });
  const leader = present(group.leader(), 'elected');
  for (let key = 0; key < 20; key += 1) await group.run(leader, 'SET', `k${key}`, 'v'.repeat(5000));
  void group.servingOf(leader).takeSnapshot();
  await group.time.advance(500);
  await group.run(leader, 'SET', 'last', 'v');
  await group.stop(leader);
  return leader.disk;
}

async function stateIn(disk: Disk): Promise<StateMachine> {
  const state = await replayState(present((await inspectFolder(disk, '/data')).content, 'it can be read'));
  assert(state.ok, 'its log can be applied');
  return state.value;
}

test.each([
  ['a copy', 2 ** 30, expect.any(String)],
  ['the old pages', 10 * 2 ** 20, null],
])('S5: a recovery with %s keeps all data, wherever the power fails', async (_, capacityBytes, asideFolder) => {
  const random = new SeededRandom(7);
  const left: SimulatedDisk[] = [];
  const crash = (): void =>
    void left.push(...(['lose-all', 'random'] as const).map((mode) => disk.afterCrash(random, mode, HOP)));
  const disk = (await survivor()).fork({ ...HOP, capacityBytes, beforeOperation: crash });
  const { report, content } = await inspectFolder(disk, '/data');
  const verdict = chooseFolder([report], { acceptsDamage: false });
  assert(verdict.ok && content !== null, 'one of three is no quorum');
  left.length = 0;
  const recovered = await recoverFrom({ disk, clock: new ManualClock(), random, verdict: verdict.value, content });
  expect(recovered).toMatchObject({ ok: true, value: { asideFolder } });
  expect(disk.listing().join()).not.toContain('.snapshot');
  crash();
  const generations = new Set<number | undefined>();
  for (const each of left) {
    const folder = await openDataFolder(each, random);
    generations.add(folder.ok ? folder.value.identity.membership?.generation.number : undefined);
    const state = await stateIn(each);
    expect([state.keys, Buffer.concat([...state.chunks()]).length > 100_000]).toEqual([21, true]);
  }
  expect([...generations]).toEqual([1, 2]);
});

test('S31: the pages of a restore become those of the member, without what a failed attempt has left', async () => {
  const bytes = Buffer.concat([...(await stateIn(await survivor())).chunks()]);
  const ports = { disk: new SimulatedDisk(HOP), clock: new ManualClock(), random: new SeededRandom(7) };
  const folder = await openDataFolder(ports.disk, ports.random);
  assert(folder.ok, 'an empty disk is formatted');
  const scratch = await RestoreScratch.open(ports, SMALL_CACHE_BYTES);
  new StateMachineRestorer(CATALOG, scratch.pages).push(bytes.subarray(0, 50_000));
  const restorer = new StateMachineRestorer(CATALOG, scratch.pages);
  restorer.push(bytes);
  const request = { memberId: folder.value.identity.memberId, clusterId: CLUSTER, index: 30 };
  await installRestored(ports, { name: 'orders-0' }, request, restorer.finish(), scratch);
  expect(ports.disk.listing().join()).not.toMatch(/\.snapshot|restore-/);
  const state = await stateIn(ports.disk.afterCrash(ports.random, 'lose-all', HOP));
  expect([Buffer.concat([...state.chunks()]).equals(bytes), stateProblems(state, 1)]).toEqual([true, []]);
});
