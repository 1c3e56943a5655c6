/**
 * Lets the releases write the samples of stored.ts. Samples that exist are never written again. With the Node.js of the image:
 *
 *     node test/releases/write.ts
 */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ADMIN_PATHS } from '../../src/api/admin-calls.ts';
import { assert, present } from '../../src/base/assert.ts';
import { LocalCluster } from '../support/local-cluster.ts';
import type { LocalMember } from '../support/local-cluster.ts';
import { useShards } from '../support/local-shards.ts';
import { LocalSite } from '../support/local-site.ts';
import { runProgram } from '../support/run-program.ts';
import { eventually } from '../support/system.ts';
import { countInCheckpoint } from './checkpoint-counts.ts';
import { countColdKeys, saveColdKeys } from './cold-keys.ts';
import { connectTo, etcd, readRedis, UNCERTAIN, writeAllButS3, writeEverything, writeRedis } from './contents.ts';
import type { Contents } from './contents.ts';
import { editCommands } from './detail-commands.ts';
import { DETAILS_LEVEL, editEtcd, readContents, writeContents } from './details.ts';
import { writeKubernetesSample } from './kubernetes-objects.ts';
import { stringCommands } from './redis-data.ts';
import { buildRelease, FEATURE_LEVELS } from './releases.ts';
import type { Release } from './releases.ts';
import { KUBERNETES_SAMPLES, pack, pathOf, SAMPLES } from './stored.ts';
import type { Recorded, Sample } from './stored.ts';
import { countUnfinishedWork, saveUnfinishedWork } from './unfinished-work.ts';

type Writer = (cluster: LocalCluster, program: string, featureLevel: number, release: Release) => Promise<Recorded>;

async function start(cluster: LocalCluster): Promise<LocalMember> {
  await cluster.startAll();
  await cluster.createCluster();
  return cluster.leader();
}

function access({ folder }: LocalCluster, { httpPort }: LocalMember): readonly string[] {
  return ['--address', `127.0.0.1:${httpPort}`, '--token-file', join(folder, 'admin-token')];
}

async function saveSnapshot(cluster: LocalCluster, program: string, ...flags: readonly string[]): Promise<void> {
  const words = ['snapshot', 'save', ...access(cluster, await cluster.leader()), '--out', join(cluster.folder, 'saved.snapshot')];
  const { code, err } = await runProgram(program, [...words, ...flags]);
  assert(code === 0, err);
}

/** Archives a backup of each shard, and then the log of `write`. */
async function archive(
  cluster: LocalCluster,
  program: string,
  flags: readonly string[],
  write: () => Promise<void>,
): Promise<void> {
  const storage = [join(cluster.folder, 'archive'), ...flags];
  const archivers: ChildProcess[] = [];
  for (const shard of new Set(cluster.members.map((member) => member.shard))) {
    const words = ['archive', 'run', ...storage, ...access(cluster, await cluster.leader(shard)), '--log-interval', '1'];
    if (shard > 0) words.push('--shard', String(shard), '--cluster-id', 'local-test');
    archivers.push(spawn(process.execPath, [program, ...words], { stdio: 'ignore' }));
  }
  const isArchived = (timeMs: number) => async (): Promise<boolean> => {
    const { out } = await runProgram(program, ['archive', 'list', ...storage]);
    return Date.parse([...out.matchAll(/Recoverable from \S+ to (\S+)/g)].at(-1)?.[1] ?? '') > timeMs;
  };
  try {
    await eventually('a backup', isArchived(0));
    await write();
    const endMs = Date.now();
    // An idle cluster has nothing to archive.
    await eventually('the log is archived', async () => {
      await writeRedis(await cluster.leader(), [['INCR', `${UNCERTAIN}counter`]]);
      return isArchived(endMs)();
    });
  } finally {
    await Promise.all(archivers.filter((archiver) => archiver.kill()).map((archiver) => once(archiver, 'exit')));
  }
}

/** Kills the leader after it has written entries that no other member has. */
async function killWithTail(cluster: LocalCluster, key: string): Promise<LocalMember> {
  const leader = await cluster.leader();
  const client = await connectTo(leader);
  await Promise.all(cluster.members.filter((member) => member !== leader).map((member) => cluster.kill(member)));
  void client.call('SET', key, 'never acknowledged');
  await eventually('an uncommitted entry', async () => {
    const { durableIndex, commitIndex } = present((await cluster.status(leader))?.replication, 'the leader runs');
    return durableIndex > commitIndex;
  });
  await cluster.kill(leader);
  return leader;
}

/** The members end with snapshots at different indexes, logs of different lengths, and two uncommitted tails. */
const writeFirstRelease: Writer = async (cluster, program) => {
  for (const [at, { name }] of cluster.members.entries()) {
    const file = join(cluster.folder, `${name}.yaml`);
    const unknown = ['shard', 'clusterPort', 'protocol', 'stopDelayMs', 'minReplicasToAck'];
    const config = JSON.parse(readFileSync(file, 'utf8'), (key, value: unknown) =>
      unknown.includes(key) ? undefined : value,
    ) as object;
    const limits = { segmentBytes: 64 * 1024, snapshotLogBytes: [1_500_000, 2_300_000, 100_000_000][at], trailingEntries: 0 };
    writeFileSync(file, JSON.stringify({ ...config, limits }));
  }
  await cluster.startAll();
  const statuses = await Promise.all(cluster.members.map((member) => cluster.status(member)));
  const members = statuses.map((status) => ({ id: status?.memberId, name: status?.name }));
  const request = { clusterId: 'local-test', generation: { number: 1, id: '0'.repeat(16) }, epoch: 1, members };
  for (const member of cluster.members) await cluster.admin(member, '/admin/found', request);
  for (const [at, name] of ['first', 'second'].entries()) {
    await writeRedis(await cluster.leader(), stringCommands(`{${name}}:`));
    await eventually('a snapshot', async () => {
      await writeRedis(await cluster.leader(), [['SET', 'filler', 'x'.repeat(20_000)]]);
      return readdirSync(join(cluster.folder, `data-${at + 1}/current/snapshots`)).some((file) => file.endsWith('.snapshot'));
    });
  }
  await writeRedis(await cluster.leader(), stringCommands('{third}:'));
  await saveSnapshot(cluster, program);
  const saved = await readRedis(await cluster.leader());
  const former = await killWithTail(cluster, 'overwritten');
  await Promise.all(cluster.members.filter((member) => member !== former).map((member) => cluster.start(member)));
  // The same keys again, so that WATCH depends on what the snapshots know about them.
  const again = ['first', 'second'].flatMap((name) =>
    [...stringCommands(`{${name}}:`)].filter(([, key]) => key !== `{${name}}:long`),
  );
  await writeRedis(await cluster.leader(), again.slice(again.findIndex(([command]) => command === 'WATCH')));
  const last = await readRedis(await cluster.leader());
  await killWithTail(cluster, `${UNCERTAIN}tail`);
  return { saved, last };
};

/** Compacts the start of etcd's history. Then these members take a snapshot, from which they will start. */
async function takeSnapshots(primary: LocalMember, members: readonly LocalMember[]): Promise<void> {
  await (
    await etcd(primary)
  )('kv/compaction', { revision: 3, physical: true });
  for (const member of members) await writeRedis(member, [['SAVE']]);
}

/** Changes what `takeSnapshots` has stored, so that the log refers to it. */
async function editFirst(leader: LocalMember): Promise<void> {
  await writeRedis(leader, editCommands('first', 2));
  await editEtcd(leader, 'first');
  await (
    await etcd(leader)
  )('kv/compaction', { revision: 5, physical: true });
}

/** From release 0.4.0 on, one follower has no snapshot. */
const writeCluster: Writer = async (cluster, program, level) => {
  const leader = await start(cluster);
  await writeContents(leader, 'first', level);
  const followers = cluster.members.filter((member) => member !== leader);
  if (level >= DETAILS_LEVEL) await takeSnapshots(leader, [leader, ...followers.slice(1)]);
  await saveSnapshot(cluster, program, '--without-objects');
  const saved = await readContents(leader, level);
  await archive(cluster, program, [], async () => {
    await writeContents(leader, 'second', level);
    if (level < DETAILS_LEVEL) return;
    await editFirst(leader);
    await writeRedis(leader, [['SWAPDB', 1, 7]]);
  });
  return { saved, last: await readContents(leader, level) };
};

/** The archived log has the move of the slots. Release 0.2.0 can't archive shards. */
const writeShards: Writer = async (cluster, program, level) => {
  const leader = await start(cluster);
  const shards = cluster.members.length;
  await useShards(cluster, shards - 1);
  for (const name of ['first', 'third']) await writeContents(leader, name, level);
  if (level >= DETAILS_LEVEL) await takeSnapshots(leader, cluster.members);
  const grow = async (): Promise<void> => {
    await useShards(cluster, shards);
    for (const name of ['second', 'fourth']) await writeContents(leader, name, level);
    if (level >= DETAILS_LEVEL) await editFirst(leader);
  };
  await (level > 1 ? archive(cluster, program, [], grow) : grow());
  return { last: await readContents(leader, level) };
};

/** The standby's log has a copy and entries of the primary, which then writes more. */
const writeStandby: Writer = async (cluster, program, level) => {
  const standby = await start(cluster);
  const hasDetails = level >= DETAILS_LEVEL;
  const write = hasDetails ? writeContents : writeAllButS3;
  const read = (member: LocalMember) => (hasDetails ? readContents(member, level) : readContents(member, level, 's3'));
  const east = await LocalSite.create('east', { ...SAMPLES[hasDetails ? '0.4.0/standby' : '0.3.0/standby'], program });
  const west = await LocalSite.of('west', program, cluster);
  try {
    const primary = await east.cluster.leader();
    await write(primary, 'first', level);
    await Promise.all([east.startLink(west.linkPort), west.startLink(east.linkPort)]);
    await Promise.all([east.until('Primary', 'Connected'), west.until('Standby', 'Connected')]);
    if (hasDetails) await takeSnapshots(primary, [primary, standby]);
    await write(primary, 'second', level);
    if (hasDetails) await editFirst(primary);
    const last = await read(primary);
    await eventually('the standby has everything', async () => isDeepStrictEqual(await read(standby).catch(() => null), last));
    await west.kill('link');
    await write(primary, 'third', level);
    const recorded = { last, primary: await read(primary) };
    await east.cluster.kill(primary);
    cpSync(primary.folder, join(cluster.folder, 'primary'), { recursive: true });
    return recorded;
  } finally {
    await Promise.all([west.kill('link'), east.stop()]);
  }
};

/** Returns the last index that the member has applied. */
async function killAtIndex(cluster: LocalCluster, member: LocalMember): Promise<number> {
  const { appliedIndex } = present((await cluster.status(member))?.replication, 'the member runs');
  await cluster.kill(member);
  return appliedIndex;
}

const writeUnfinished: Writer = async (cluster, _, level, release) => {
  const leader = await start(cluster);
  await writeContents(leader, 'first', level);
  await saveUnfinishedWork(leader);
  await editFirst(leader);
  await writeEverything(leader, 'second', level);
  const last = await readContents(leader, level);
  return { unfinished: countUnfinishedWork(release, leader.folder, await killAtIndex(cluster, leader)), last };
};

const writeLayers: Writer = async (cluster, _, level, release) => {
  const leader = await start(cluster);
  await writeContents(leader, 'first', level);
  await saveColdKeys(leader);
  const last = await readContents(leader, level);
  return { layers: countColdKeys(release, leader.folder, await killAtIndex(cluster, leader)), last };
};

const writeRaised: Writer = async (cluster, _, level, release) => {
  const leader = await start(cluster);
  await writeContents(leader, 'first', level);
  await takeSnapshots(leader, [leader]);
  const { status } = await cluster.admin(leader, ADMIN_PATHS.raiseFeatureLevel, { level });
  assert(status === 200, 'the level is raised');
  await editFirst(leader);
  await writeEverything(leader, 'second', level);
  const last = await readContents(leader, level);
  const script = `counts['levels to raise'] = ${level} - keyspace.featureLevel;`;
  return { unfinished: countInCheckpoint(release, leader.folder, await killAtIndex(cluster, leader), script), last };
};

const writeTails: Writer = async (cluster, program, level) => {
  await writeContents(await start(cluster), 'first', level);
  // Release 0.2.0 has no SAVE, but its leader keeps the snapshot that it sends.
  if (level === 1) await saveSnapshot(cluster, program, '--without-objects');
  else await takeSnapshots(await cluster.leader(), [await cluster.leader()]);
  const former = await killWithTail(cluster, 'overwritten');
  await Promise.all(cluster.members.filter((member) => member !== former).map((member) => cluster.start(member)));
  const leader = await cluster.leader();
  if (level >= DETAILS_LEVEL) await editFirst(leader);
  await writeEverything(leader, 'second', level);
  const last = await readContents(leader, level);
  await killWithTail(cluster, `${UNCERTAIN}tail`);
  return { last };
};

const writeProtocol: Writer = async (cluster) => {
  const leader = await start(cluster);
  await writeRedis(leader, stringCommands('{first}:'));
  return { last: await readRedis(leader) };
};

const writeEncrypted: Writer = async (cluster, program) => {
  const leader = await start(cluster);
  const keys = join(cluster.folder, 'keys');
  mkdirSync(keys);
  writeFileSync(join(keys, 'key'), 'a key that only encrypts this sample');
  await archive(cluster, program, ['--keys', keys], () => writeRedis(leader, [['SET', 'secret', 'text']]));
  return { last: await readRedis(leader) };
};

const WRITERS: Readonly<Record<Sample, Writer>> = {
  '0.1.0/cluster': writeFirstRelease,
  '0.2.0/cluster': writeCluster,
  '0.2.0/shards': writeShards,
  '0.2.0/multi-paxos': writeProtocol,
  '0.2.0/primary-replica': writeProtocol,
  '0.2.0/three-phase-commit': writeProtocol,
  '0.2.0/encrypted': writeEncrypted,
  '0.3.0/cluster': writeCluster,
  '0.3.0/shards': writeShards,
  '0.3.0/multi-paxos': writeProtocol,
  '0.3.0/primary-replica': writeProtocol,
  '0.3.0/three-phase-commit': writeProtocol,
  '0.3.0/encrypted': writeEncrypted,
  '0.3.0/standby': writeStandby,
  '0.4.0/cluster': writeCluster,
  '0.4.0/shards': writeShards,
  '0.4.0/multi-paxos': writeProtocol,
  '0.4.0/primary-replica': writeProtocol,
  '0.4.0/three-phase-commit': writeProtocol,
  '0.4.0/encrypted': writeEncrypted,
  '0.4.0/standby': writeStandby,
  '0.5.0/unfinished': writeUnfinished,
  '0.5.0/cluster': writeCluster,
  '0.5.0/shards': writeShards,
  '0.5.0/multi-paxos': writeProtocol,
  '0.5.0/primary-replica': writeProtocol,
  '0.5.0/three-phase-commit': writeProtocol,
  '0.5.0/encrypted': writeEncrypted,
  '0.5.0/standby': writeStandby,
  '0.6.0/unfinished': writeUnfinished,
  '0.6.0/cluster': writeCluster,
  '0.6.0/shards': writeShards,
  '0.6.0/multi-paxos': writeProtocol,
  '0.6.0/primary-replica': writeProtocol,
  '0.6.0/three-phase-commit': writeProtocol,
  '0.6.0/encrypted': writeEncrypted,
  '0.6.0/standby': writeStandby,
  '0.6.0/layers': writeLayers,
  '0.6.0/level-4': writeCluster,
  '0.6.0/raised': writeRaised,
  '0.2.0/tails': writeTails,
  '0.5.0/tails': writeTails,
  '0.6.0/tails': writeTails,
};

async function restartAndEdit(cluster: LocalCluster, level: number, last: Contents): Promise<Contents> {
  await cluster.startAll();
  const leader = await cluster.leader();
  await eventually('the leader is ready', async () => (await cluster.status(leader))?.ready === true);
  await writeRedis(
    leader,
    ['first', 'second'].flatMap((name) => [...editCommands(name, 3)]),
  );
  return Object.fromEntries(Object.entries(await readContents(leader, level)).filter(([name, value]) => last[name] !== value));
}

for (const sample of Object.keys(SAMPLES) as Sample[]) {
  if (existsSync(pathOf(sample, 'json'))) continue;
  const release = dirname(sample) as Release;
  const program = buildRelease(release);
  const cluster = await LocalCluster.prepare({ ...SAMPLES[sample], program });
  try {
    const level = FEATURE_LEVELS[release];
    let recorded = await WRITERS[sample](cluster, program, level, release);
    await Promise.all(cluster.members.map((member) => cluster.kill(member)));
    const names = readdirSync(cluster.folder).filter((name) => /^(data-\d|saved\.snapshot|archive|keys|primary)$/.test(name));
    mkdirSync(dirname(pathOf(sample, 'json')), { recursive: true });
    pack(sample, cluster.folder, names);
    if (WRITERS[sample] === writeCluster && level >= DETAILS_LEVEL)
      recorded = { ...recorded, edited: await restartAndEdit(cluster, level, recorded.last) };
    writeFileSync(pathOf(sample, 'json'), `${JSON.stringify(recorded, null, 2)}\n`);
    console.log(`wrote ${sample}`);
  } finally {
    await cluster.stop();
  }
}

for (const sample of KUBERNETES_SAMPLES) if (!existsSync(pathOf(sample, 'json'))) await writeKubernetesSample(sample);
