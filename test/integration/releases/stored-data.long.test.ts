/** This build opens everything that the releases have stored (test/releases), and returns what they returned. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { readEtcd, readEverything, readRedis, readScripts, UNCERTAIN, writeRedis } from '../../releases/contents.ts';
import type { Contents } from '../../releases/contents.ts';
import { expectEqualStates } from '../../releases/equal-states.ts';
import { stringCommands } from '../../releases/redis-data.ts';
import { SAMPLES, unpack } from '../../releases/stored.ts';
import type { Recorded, Sample } from '../../releases/stored.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { runProgram } from '../../support/run-program.ts';
import { eventually } from '../../support/system.ts';

let cluster: LocalCluster;
let first: LocalMember;
afterEach(() => cluster.stop());

async function prepare(sample: Sample): Promise<Recorded> {
  cluster = await LocalCluster.prepare({ ...SAMPLES[sample], program: buildProgram() });
  first = cluster.member('member-1');
  return unpack(sample, cluster.folder);
}

async function quorate(...words: readonly string[]): Promise<string> {
  const { code, out, err } = await runProgram(buildProgram(), words);
  expect(code === 0 ? null : out + err).toBeNull();
  return out;
}

/** Starts members, and waits until all that run are ready. */
async function start(...members: readonly LocalMember[]): Promise<void> {
  await Promise.all(members.map((member) => cluster.start(member)));
  for (const member of cluster.members.filter((each) => cluster.isRunning(each)))
    await eventually(`${member.name} is ready`, async () => (await cluster.status(member))?.ready === true);
}

/** Replaces the first member with one that has the data of `saved.snapshot`. */
async function restoreSaved(): Promise<void> {
  rmSync(first.folder, { recursive: true });
  const file = join(cluster.folder, 'saved.snapshot');
  await quorate('snapshot', 'restore', file, '--data', first.folder, '--name', first.name, '--without-objects');
  await start(first);
}

describe('of release 0.1.0', () => {
  test('a snapshot file is inspected and restored', async () => {
    const { saved = {} } = await prepare('0.1.0/cluster');
    const inspected = await quorate('snapshot', 'inspect', join(cluster.folder, 'saved.snapshot'), '--json');
    expect(JSON.parse(inspected)).toMatchObject({ keys: Object.keys(saved).length });
    await restoreSaved();
    expect(await readRedis(first)).toEqual(saved);
  });

  // Two members start first, so that the last one has a shorter log than the leader, or an uncommitted tail.
  test.each([1, 2, 3])('data folders are migrated when their members start, member-%d last', async (number) => {
    const { last } = await prepare('0.1.0/cluster');
    const late = cluster.member(`member-${number}`);
    await start(...cluster.members.filter((member) => member !== late));
    await writeRedis(await cluster.leader(), stringCommands(UNCERTAIN));
    await start(late);
    await expectEqualStates(cluster);
    for (const member of cluster.members) expect(await readRedis(member)).toEqual(last);
  });

  test('a data folder is recovered', async () => {
    const { last } = await prepare('0.1.0/cluster');
    const survivor = cluster.member('member-2');
    await quorate('recover', '--data', survivor.folder, '--confirm', 'local-test');
    await start(survivor);
    expect(await readRedis(survivor)).toEqual(last);
  });
});

describe('of release 0.2.0', () => {
  test.each(['0.2.0/cluster', '0.2.0/shards'] as const)('the data folders of %s open with all interfaces', async (sample) => {
    const { last } = await prepare(sample);
    await start(...cluster.members);
    const members = cluster.members.filter(({ shard }) => shard === 0);
    for (const member of members) expect(await readEverything(member)).toEqual(last);
    await expectEqualStates(cluster);
  });

  test.each(['0.2.0/multi-paxos', '0.2.0/primary-replica', '0.2.0/three-phase-commit'] as const)(
    'the data folder of %s opens',
    async (sample) => {
      const { last } = await prepare(sample);
      await start(first);
      expect(await readRedis(first)).toEqual(last);
    },
  );

  test('a snapshot file is restored with everything but S3 objects', async () => {
    const { saved = {} } = await prepare('0.2.0/cluster');
    await restoreSaved();
    const restored: Contents = { ...(await readRedis(first, [0, 3])), ...(await readScripts(first)), ...(await readEtcd(first)) };
    expect(restored).toEqual(Object.fromEntries(Object.entries(saved).filter(([name]) => !name.startsWith('s3 '))));
  });

  // A restore compares the state hash after each entry with the one that the release had.
  test('an archive is restored to its end', async () => {
    const { last } = await prepare('0.2.0/cluster');
    rmSync(first.folder, { recursive: true });
    await cluster.start(first);
    const { memberId = '' } = (await cluster.status(first)) ?? {};
    const access = ['--address', `127.0.0.1:${first.httpPort}`, '--token-file', join(cluster.folder, 'admin-token')];
    await quorate(
      'archive',
      'seed',
      join(cluster.folder, 'archive'),
      ...access,
      '--member-id',
      memberId,
      '--new-cluster-id',
      'new',
    );
    await start();
    expect(await readEverything(first)).toEqual(last);
  });

  test('an encrypted archive is exported', async () => {
    const { last } = await prepare('0.2.0/encrypted');
    const [archive = '', keys = '', out = ''] = ['archive', 'keys', 'saved.snapshot'].map((name) => join(cluster.folder, name));
    await quorate('archive', 'export', archive, '--keys', keys, '--out', out);
    await restoreSaved();
    expect(await readRedis(first)).toEqual(last);
  });
});
