/** The migration of the data folders that release 0.1.0 has written (test/releases). */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { StateMachine } from '../../../src/storage/keyspace/state-machine.ts';
import { migrateFolder } from '../../../src/old-data/format-1/migrate.ts';
import { inspectFolder } from '../../../src/backup/recovery/inspect-folder.ts';
import { replayState } from '../../../src/backup/recovery/recover.ts';
import { present } from '../../../src/base/assert.ts';
import { SeededRandom } from '../../../src/base/random.ts';
import { openDataFolder } from '../../../src/replication/log/data-folder.ts';
import type { SimulatedDisk } from '../../support/simulated-disk.ts';
import { VirtualTime } from '../../support/virtual-time.ts';
import { CATALOG } from '../../../src/catalog.ts';
import { memoryPages } from '../../support/memory-pages.ts';
import { diskFrom, factsOf, filesOf, inSample, MEMBERS } from './sample-disks.ts';

const diskOf = (member: string): Promise<SimulatedDisk> => inSample('0.1.0/cluster', (folder) => diskFrom(join(folder, member)));

/** What a member does when it starts. Returns the reason of a failure. */
async function start(disk: SimulatedDisk): Promise<string | null> {
  const random = new SeededRandom(1);
  let opened = await openDataFolder(disk, random);
  if (opened.ok && opened.value.identity.isFormat1)
    opened = await migrateFolder({ catalog: CATALOG, disk, clock: new VirtualTime(), random }, opened.value.identity);
  return opened.ok ? null : opened.reason.message;
}

/** The bytes of the state after the entries up to `index`. */
async function stateAt(disk: SimulatedDisk, index = Infinity): Promise<Buffer> {
  const content = present((await inspectFolder(disk, '')).content, 'the folder is intact');
  expect(content.isFormat1).toBe(false);
  const state = await replayState({ ...content, entries: content.entries.filter((entry) => entry.index <= index) });
  return Buffer.concat([...(state.ok ? state.value : StateMachine.empty(CATALOG, memoryPages())).chunks()]);
}

test.each(MEMBERS)('%s keeps its ID, vote, log positions and what it knows about its peers', async (member) => {
  const disk = await diskOf(member);
  const before = await factsOf(disk);
  expect(await start(disk)).toBeNull();
  expect(await factsOf(disk)).toEqual(before);
  expect(await disk.list('')).toEqual(['current']);
});

test('members with snapshots at different indexes have the same state, byte for byte, after each common entry', async () => {
  const disks = await Promise.all(MEMBERS.map(diskOf));
  for (const disk of disks) await start(disk);
  const logs = (await Promise.all(disks.map(factsOf))).map(({ log }) => log);
  expect(new Set(logs.map(({ snapshotIndex }) => snapshotIndex)).size).toBe(3);
  expect(new Set(logs.map(({ last }) => last.index)).size).toBe(3);
  // The shortest log ends with an entry that the others have replaced.
  const [common = 0, longer = 0] = logs.map(({ last }) => last.index).toSorted((left, right) => left - right);
  const snapshots = logs.map(({ snapshotIndex }) => snapshotIndex ?? 1);
  for (const index of [...snapshots.flatMap((each) => [each, each + 1]), common - 1, longer]) {
    const having = disks.filter(
      (_, at) => (snapshots[at] ?? 0) <= index && (index < common || (logs[at]?.last.index ?? 0) > common),
    );
    const states = await Promise.all(having.map((disk) => stateAt(disk, index)));
    expect({ index, states: new Set(states.map((state) => state.toString('base64'))).size }).toEqual({ index, states: 1 });
  }
});

test('after a crash at any step, the folder is unchanged or migrated, and the next start succeeds', async () => {
  const original = await diskOf('data-1');
  const whole = original.fork();
  await start(whole);
  const [facts, state] = [await factsOf(whole), await stateAt(whole)];
  expect(whole.operations).toBeGreaterThan(20);
  for (let step = 1; step <= whole.operations; step += 1) {
    const crashing = original.fork();
    crashing.crashAt(step);
    void start(crashing);
    await crashing.crashed;
    for (const disk of [
      crashing.fork(),
      crashing.afterCrash(new SeededRandom(step)),
      crashing.afterCrash(new SeededRandom(step), 'lose-all'),
    ]) {
      expect({ step, failure: await start(disk) }).toEqual({ step, failure: null });
      expect(await factsOf(disk)).toEqual(facts);
      expect((await stateAt(disk)).equals(state)).toBe(true);
    }
  }
});

test('a damaged log is reported and stays as it is', async () => {
  const disk = await diskOf('data-3');
  const [segment] = await disk.list('current/wal');
  disk.flipBit(`current/wal/${segment}`, 1000, 0);
  const before = filesOf(disk);
  expect(await start(disk)).toMatch(/failed to migrate the data of release 0\.1\.0, which is unchanged: current\/wal/);
  expect(filesOf(disk)).toEqual(before);
});

test('the original stays if the new files are wrong when they are read back', async () => {
  const original = await diskOf('data-1');
  const disk: SimulatedDisk = original.fork({
    beforeOperation: ({ kind, path }) => {
      if (kind !== 'read' || !/^next\/.*\.snapshot$/.test(path)) return;
      disk.overwrite(path, 1000, Buffer.from('damage'));
    },
  });
  expect(await start(disk)).toMatch(/failed to migrate/);
  expect(filesOf(disk)).toEqual(filesOf(original));
});

test('without space for the new files, the original stays', async () => {
  const original = await diskOf('data-1');
  const disk = original.fork({ capacityBytes: original.usedBytes + 100_000 });
  await expect(start(disk)).rejects.toMatchObject({ code: 'ENOSPC' });
  expect(filesOf(disk)).toEqual(filesOf(original));
  expect(await disk.list('')).toEqual(['current']);
});
