/** This build opens everything that the releases have stored (test/releases), and returns what they returned. */
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { isDeepStrictEqual } from 'node:util';
import { connectTo, readRedis, UNCERTAIN, writeRedis } from '../../releases/contents.ts';
import type { Contents } from '../../releases/contents.ts';
import { editCommands } from '../../releases/detail-commands.ts';
import { DETAILS_LEVEL, readContents, without } from '../../releases/details.ts';
import { expectEqualStates, raiseFeatureLevel } from '../../releases/equal-states.ts';
import { stringCommands } from '../../releases/redis-data.ts';
import { FEATURE_LEVELS } from '../../releases/releases.ts';
import { useSampleDate } from '../../releases/sample-date.ts';
import { SAMPLES, unpack } from '../../releases/stored.ts';
import type { Recorded, Sample } from '../../releases/stored.ts';
import { TRIMMED_SETS } from '../../releases/unfinished-work.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { useShards } from '../../support/local-shards.ts';
import { LocalSite } from '../../support/local-site.ts';
import { buildProgram } from '../../support/program.ts';
import { runProgram } from '../../support/run-program.ts';
import { eventually } from '../../support/system.ts';

const RELEASES = ['0.2.0', '0.3.0', '0.4.0', '0.5.0', '0.6.0'] as const;

let cluster: LocalCluster;
let first: LocalMember;
afterEach(() => cluster.stop());
useSampleDate();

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

/** Replaces a member with an empty one, and restores `archive` into it. */
async function seed(member: LocalMember, ...flags: readonly string[]): Promise<void> {
  rmSync(member.folder, { recursive: true });
  await cluster.start(member);
  const { memberId = '' } = (await cluster.status(member)) ?? {};
  const access = ['--address', `127.0.0.1:${member.httpPort}`, '--token-file', join(cluster.folder, 'admin-token')];
  const identity = ['--member-id', memberId, '--new-cluster-id', `new-${member.shard}`];
  await quorate('archive', 'seed', join(cluster.folder, 'archive'), ...access, ...identity, ...flags);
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

describe.each(RELEASES)('of release %s', (release) => {
  const level = FEATURE_LEVELS[release];

  test.each(['cluster', 'shards'] as const)('the data folders of the sample %s open with all interfaces', async (sample) => {
    const { last } = await prepare(`${release}/${sample}`);
    await start(...cluster.members);
    const members = cluster.members.filter(({ shard }) => shard === 0);
    // The log of 0.2.0 holds scripts, which members run again. On a busy machine, that takes longer than a read may wait.
    for (const member of members)
      await eventually(`${member.name} has applied its log`, () => readRedis(member).then(Boolean, () => false));
    for (const member of members) expect(await readContents(member, level)).toEqual(last);
    await expectEqualStates(cluster);
  });

  test.each(['multi-paxos', 'primary-replica', 'three-phase-commit'] as const)('the data folder of %s opens', async (sample) => {
    const { last } = await prepare(`${release}/${sample}`);
    await start(first);
    expect(await readRedis(first)).toEqual(last);
  });

  test('a snapshot file is restored with everything but S3 objects', async () => {
    const { saved = {} } = await prepare(`${release}/cluster`);
    await restoreSaved();
    expect(await readContents(first, level, 's3', 'history')).toEqual(without(saved, 's3', 'history'));
  });

  // A restore compares the state hash after each entry with the one that the release had.
  test('an archive is restored to its end', async () => {
    const { last } = await prepare(`${release}/cluster`);
    await seed(first);
    await start();
    expect(await readContents(first, level, 'history')).toEqual(without(last, 'history'));
  });

  test('an encrypted archive is exported', async () => {
    const { last } = await prepare(`${release}/encrypted`);
    const [archive = '', keys = '', out = ''] = ['archive', 'keys', 'saved.snapshot'].map((name) => join(cluster.folder, name));
    await quorate('archive', 'export', archive, '--keys', keys, '--out', out);
    await restoreSaved();
    expect(await readRedis(first)).toEqual(last);
  });
});

test.each(['0.5.0', '0.6.0'] as const)(
  'a checkpoint of %s with garbage and leftovers opens, and no removed member returns',
  async (release) => {
    const { last } = await prepare(`${release}/unfinished`);
    await start(first);
    expect(await readContents(first, FEATURE_LEVELS[release])).toEqual(last);
    await raiseFeatureLevel(cluster);
    const client = await connectTo(first);
    for (const { key, members, removed } of TRIMMED_SETS) {
      const names = Array.from({ length: removed }, (_, score) => `m${score}`);
      expect(await client.ask('ZADD', key, 'NX', ...names.flatMap((name) => [-1, name]))).toMatchObject({ value: removed });
      expect(await client.ask('ZCARD', key)).toMatchObject({ value: members });
      expect(await client.ask('ZREM', key, ...names)).toMatchObject({ value: removed });
    }
    await client.ask('SAVE');
    client.close();
    await cluster.kill(first);
    await start(first);
    expect(await readContents(first, FEATURE_LEVELS[release])).toEqual(last);
  },
);

test.each(RELEASES.filter((release) => FEATURE_LEVELS[release] >= DETAILS_LEVEL))(
  'edits of the data of %s at the highest level give its results',
  async (release) => {
    const { last, edited } = await prepare(`${release}/cluster`);
    await start(...cluster.members);
    await raiseFeatureLevel(cluster);
    const leader = await cluster.leader();
    await writeRedis(leader, editCommands('first', 3));
    // The leader will start from a snapshot of this build, and the others from what the release has written.
    await writeRedis(leader, [['SAVE']]);
    await writeRedis(leader, editCommands('second', 3));
    await Promise.all(cluster.members.map((member) => cluster.kill(member)));
    await start(...cluster.members);
    await expectEqualStates(cluster);
    for (const member of cluster.members)
      expect(await readContents(member, FEATURE_LEVELS[release])).toEqual({ ...last, ...edited });
  },
);

describe('of release 0.6.0', () => {
  const level = FEATURE_LEVELS['0.6.0'];

  test.each(['layers', 'level-4', 'raised'] as const)(
    'the sample %s opens, and is the same after a raise and a restart',
    async (sample) => {
      const { last } = await prepare(`0.6.0/${sample}`);
      await start(...cluster.members);
      for (const member of cluster.members) expect(await readContents(member, level)).toEqual(last);
      await raiseFeatureLevel(cluster);
      await writeRedis(first, [['SAVE']]);
      await Promise.all(cluster.members.map((member) => cluster.kill(member)));
      await start(...cluster.members);
      await expectEqualStates(cluster);
      for (const member of cluster.members) expect(await readContents(member, level)).toEqual(last);
    },
  );

  test('an archive of feature level 4 is restored to its end', async () => {
    const { last } = await prepare('0.6.0/level-4');
    await seed(first);
    await start();
    expect(await readContents(first, level, 'history')).toEqual(without(last, 'history'));
  });

  test.each([1, 2, 3])('logs with unequal tails agree, member-%d starting last', async (number) => {
    const { last } = await prepare('0.6.0/tails');
    const late = cluster.member(`member-${number}`);
    await start(...cluster.members.filter((member) => member !== late));
    await writeRedis(await cluster.leader(), stringCommands(UNCERTAIN));
    await start(late);
    await expectEqualStates(cluster);
    for (const member of cluster.members) expect(await readContents(member, level)).toEqual(last);
  });
});

describe.each(RELEASES.filter((release) => release !== '0.2.0'))('of release %s', (release) => {
  const level = FEATURE_LEVELS[release];

  test('an archive with shards and a move of slots is restored to its end', async () => {
    const { last } = await prepare(`${release}/shards`);
    const shards = cluster.members.length;
    const listed = await quorate('archive', 'list', join(cluster.folder, 'archive'));
    const [, time = ''] = /all shards\n(?:.*\n)* {2}Recoverable from \S+ to (\S+)/.exec(listed) ?? [];
    for (const member of cluster.members)
      await seed(member, '--shards', String(shards), '--shard', String(member.shard), '--time', time);
    await start();
    await useShards(cluster, shards);
    expect(await readContents(first, level, 'history')).toEqual(without(last, 'history'));
  });

  test('the folder of a standby opens read-only, follows its primary again without a confirmation, and takes over', async () => {
    const { last, primary } = await prepare(`${release}/standby`);
    // A standby of 0.3.0 has no S3 objects.
    const read = () => (release === '0.3.0' ? readContents(first, level, 's3') : readContents(first, level));
    await start(first);
    // With a checkpoint, it is also ready during its election.
    await cluster.leader();
    await start();
    expect(await read()).toEqual(last);
    await expect(writeRedis(first, [['SET', 'a', 1]])).rejects.toThrow('READONLY');
    const program = buildProgram();
    const other = await LocalCluster.prepare({ ...SAMPLES[`${release}/standby`], program });
    const [east, west] = [await LocalSite.of('east', program, other), await LocalSite.of('west', program, cluster)];
    try {
      renameSync(join(cluster.folder, 'primary'), other.member('member-1').folder);
      await other.startAll();
      await Promise.all([east.startLink(west.linkPort), west.startLink(east.linkPort)]);
      await Promise.all([east.until('Primary', 'Connected'), west.until('Standby', 'Connected')]);
      let found: Contents = {};
      const hasCaughtUp = async () =>
        isDeepStrictEqual((found = await read().catch((error: unknown) => ({ error: String(error) }))), primary);
      await eventually('the standby has caught up', hasCaughtUp).catch(async (cause: unknown) => {
        const wrong = Object.entries(found).filter(([name, value]) => primary?.[name] !== value);
        const missing = Object.keys(primary ?? {}).filter((name) => !(name in found)).length;
        const [link, status] = [await west.report(), await cluster.status(first)];
        throw new Error(`${String(cause)}: ${JSON.stringify({ wrong, missing, link, status })}`);
      });
      east.orders = west.orders = { primary: 'west' };
      await Promise.all([west.until('Primary', 'Connected'), east.until('Standby', 'Connected')]);
      await writeRedis(first, [['SET', 'a', 1]]);
    } finally {
      await Promise.all([west.kill('link'), east.stop()]);
    }
  });
});
