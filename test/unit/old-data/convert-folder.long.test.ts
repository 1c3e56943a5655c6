/** The conversion of the data folders of earlier releases, and the verification of their backups (test/releases). */
import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { Archive } from '../../../src/backup/archive/archive.ts';
import { chooseBackup } from '../../../src/backup/archive/choose-backup.ts';
import { Replay } from '../../../src/backup/archive/replay.ts';
import { sealedStore } from '../../../src/backup/archive/sealed-store.ts';
import { folderStore } from '../../../src/backup/archive/store.ts';
import { inspectFolder } from '../../../src/backup/recovery/inspect-folder.ts';
import { savedState } from '../../../src/backup/recovery/recover.ts';
import { present } from '../../../src/base/assert.ts';
import { SeededRandom } from '../../../src/base/random.ts';
import { CATALOG } from '../../../src/catalog.ts';
import { openDataFolder } from '../../../src/replication/log/data-folder.ts';
import { writeDurably } from '../../../src/replication/log/durable-file.ts';
import { openNodeDisk } from '../../../src/replication/log/node-disk.ts';
import { convertFolder } from '../../../src/old-data/convert-folder.ts';
import { readFolderLevel } from '../../../src/old-data/folder-level.ts';
import { PAGE_BYTES } from '../../../src/storage/pages/layout.ts';
import { systemClock } from '../../../src/system/clock.ts';
import type { Sample } from '../../releases/stored.ts';
import { SimulatedDisk } from '../../support/simulated-disk.ts';
import { diskFrom, factsOf, filesOf, inSample, MEMBERS } from './sample-disks.ts';

const MIB = 1024 * 1024;
/** Most steps write one more page, so only this many of them are tried, and all of the last ones. */
const [SPREAD_STEPS, LAST_STEPS] = [5, 22];

/** The folder of a member that has a snapshot or a checkpoint. */
function diskOf(sample: Sample): Promise<SimulatedDisk> {
  return inSample(sample, (folder) => {
    const member = MEMBERS.find((each) => readdirSync(join(folder, each, 'current/snapshots')).length > 0);
    return diskFrom(join(folder, present(member, 'a member has saved its state')));
  });
}

/** What a member does when it starts. Returns the reason of a failure. */
async function start(disk: SimulatedDisk): Promise<string | null> {
  const random = new SeededRandom(1);
  await openDataFolder(disk, random);
  if ((await readFolderLevel(disk))?.needsConversion !== true) return null;
  const parts = { disk, random, clock: systemClock, catalog: CATALOG, cache: { bytesMax: 16 * MIB }, segmentBytes: MIB };
  const converted = await convertFolder(parts);
  return converted.ok ? null : converted.reason.message;
}

async function savedIn(disk: SimulatedDisk) {
  const content = present((await inspectFolder(disk, '')).content, 'the folder is intact');
  const digest = createHash('sha256');
  for (const chunk of (await savedState(content)).chunks()) digest.update(chunk);
  return { isCheckpoint: content.isCheckpoint, level: content.snapshot?.header.featureLevel, digest: digest.digest('hex') };
}

describe.each(['0.2.0/tails', '0.5.0/tails'] as const)('a folder of %s', (sample) => {
  test('gets a checkpoint of level 5 with the same content, and keeps its log', async () => {
    const disk = await diskOf(sample);
    const [facts, { digest }, log] = [await factsOf(disk), await savedIn(disk), disk.durableFiles('current/wal')];
    expect(await start(disk)).toBeNull();
    expect([await factsOf(disk), await savedIn(disk)]).toEqual([facts, { isCheckpoint: true, level: 5, digest }]);
    expect(disk.durableFiles('current/wal').map(({ bytes }, at) => log[at]?.bytes.equals(bytes))).toEqual(log.map(() => true));
    expect((await disk.list('current/snapshots')).filter((name) => !name.endsWith('.checkpoint'))).toEqual([]);
    expect(await readFolderLevel(disk)).toEqual({ featureLevel: 5, needsConversion: false });
  });

  test('is converted by the next start after a kill or a power failure', async () => {
    const original = await diskOf(sample);
    const whole = original.fork();
    await start(whole);
    const [saved, { operations }] = [await savedIn(whole), whole];
    expect(operations).toBeGreaterThan(10);
    for (let step = 1; step <= operations; step += 1) {
      if (step <= operations - LAST_STEPS && step % Math.ceil(operations / SPREAD_STEPS) !== 0) continue;
      const crashing = original.fork();
      crashing.crashAt(step);
      void start(crashing);
      await crashing.crashed;
      for (const disk of [crashing.fork(), crashing.afterCrash(new SeededRandom(step))])
        expect({ step, failure: await start(disk), saved: await savedIn(disk) }).toEqual({ step, failure: null, saved });
    }
  });

  test('stays as it is on a volume without enough space', async () => {
    const original = await diskOf(sample);
    const disk = original.fork({ capacityBytes: original.usedBytes + 100 });
    expect(await start(disk)).toMatch(/needs \d+ free bytes .* enlarge the volume/);
    const before = filesOf(original);
    expect(filesOf(disk).map(([name, bytes], at) => [name, before[at]?.[1].equals(bytes)])).toEqual(
      before.map(([name]) => [name, true]),
    );
  });
});

test.each([
  ['0.2.0/tails', 'current/snapshots', 1],
  ['0.5.0/tails', 'current', 5],
] as const)('a folder of %s with damage in %s gets to its member, which repairs it', async (sample, folder, featureLevel) => {
  const disk = await diskOf(sample);
  const files = disk.durableFiles(folder).filter(({ name }) => folder !== 'current' || name === 'pages');
  expect(files.length).toBeGreaterThan(0);
  for (const { name, bytes } of files) {
    const damaged = Buffer.from(bytes);
    for (let at = PAGE_BYTES / 2; at < damaged.length; at += PAGE_BYTES) damaged.writeUInt8(damaged.readUInt8(at) ^ 1, at);
    await writeDurably(disk, folder, name, damaged);
  }
  expect([await start(disk), (await readFolderLevel(disk))?.featureLevel]).toEqual([null, featureLevel]);
});

test.each([
  ['0.1.0/cluster', 1],
  ['0.2.0/cluster', 1],
  ['0.3.0/cluster', 2],
  ['0.4.0/cluster', 3],
  ['0.5.0/cluster', 4],
  ['0.6.0/level-4', 4],
  ['0.6.0/raised', 5],
  ['0.6.0/cluster', 5],
] as const)('a folder of %s has level %i', async (sample, featureLevel) => {
  const level = await inSample(sample, (folder) => readFolderLevel(openNodeDisk(join(folder, 'data-1'))));
  expect(level).toEqual({ featureLevel, needsConversion: featureLevel < 5 });
});

test('an empty folder has no level', async () => {
  expect(await readFolderLevel(new SimulatedDisk())).toBeNull();
});

test.each(['0.2.0', '0.3.0', '0.4.0', '0.5.0', '0.6.0'] as const)('a backup of %s passes its verification', async (release) => {
  await inSample(`${release}/cluster`, async (folder) => {
    const archive = new Archive(sealedStore(folderStore(join(folder, 'archive')), () => []));
    await archive.refresh();
    const { state } = await Replay.of(archive, chooseBackup(archive, {}));
    expect([state.featureLevel, state.keys > 0]).toEqual([5, true]);
    state.end();
  });
});
