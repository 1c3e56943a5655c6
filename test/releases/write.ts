/**
 * Lets the releases write the samples of stored.ts. Samples that exist are never written again. From the root of the project:
 *
 *     npx esbuild test/releases/write.ts --bundle --platform=node --format=esm --packages=external | node --input-type=module
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { assert, present } from '../../src/base/assert.ts';
import { LocalCluster } from '../support/local-cluster.ts';
import type { LocalMember } from '../support/local-cluster.ts';
import { useShards } from '../support/local-shards.ts';
import { runProgram } from '../support/run-program.ts';
import { eventually } from '../support/system.ts';
import { connectTo, readEverything, readRedis, UNCERTAIN, writeEverything, writeRedis } from './contents.ts';
import { stringCommands } from './redis-data.ts';
import { buildRelease } from './releases.ts';
import type { Release } from './releases.ts';
import { pathOf, SAMPLES } from './stored.ts';
import type { Recorded, Sample } from './stored.ts';

type Writer = (cluster: LocalCluster, program: string) => Promise<Recorded>;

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

/** Archives a backup, and then the log of `write`. */
async function archive(
  cluster: LocalCluster,
  program: string,
  flags: readonly string[],
  write: () => Promise<void>,
): Promise<void> {
  const storage = [join(cluster.folder, 'archive'), ...flags];
  const words = ['archive', 'run', ...storage, ...access(cluster, await cluster.leader()), '--log-interval', '1'];
  const archiver = spawn(process.execPath, [program, ...words], { stdio: 'ignore' });
  const isArchived = (timeMs: number) => async (): Promise<boolean> => {
    const { out } = await runProgram(program, ['archive', 'list', ...storage]);
    return Date.parse(/ to (\S+)/.exec(out)?.[1] ?? '') > timeMs;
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
    archiver.kill();
    await once(archiver, 'exit');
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

const writeCluster: Writer = async (cluster, program) => {
  const leader = await start(cluster);
  await writeEverything(leader, 'first');
  await saveSnapshot(cluster, program, '--without-objects');
  const saved = await readEverything(leader);
  await archive(cluster, program, [], () => writeEverything(leader, 'second'));
  return { saved, last: await readEverything(leader) };
};

const writeShards: Writer = async (cluster) => {
  const leader = await start(cluster);
  await useShards(cluster, 1);
  for (const name of ['first', 'second']) await writeEverything(leader, name);
  await useShards(cluster, 2);
  for (const name of ['third', 'fourth']) await writeEverything(leader, name);
  return { last: await readEverything(leader) };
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
};

for (const sample of Object.keys(SAMPLES) as Sample[]) {
  if (existsSync(pathOf(sample, 'json'))) continue;
  const program = buildRelease(dirname(sample) as Release);
  const cluster = await LocalCluster.prepare({ ...SAMPLES[sample], program });
  try {
    const recorded = await WRITERS[sample](cluster, program);
    await Promise.all(cluster.members.map((member) => cluster.kill(member)));
    const names = readdirSync(cluster.folder).filter((name) => /^(data-\d|saved\.snapshot|archive|keys)$/.test(name));
    mkdirSync(dirname(pathOf(sample, 'json')), { recursive: true });
    // A lock names the machine, and another one would have to remove it by hand.
    execFileSync('tar', ['-czf', pathOf(sample, 'tar.gz'), '--exclude=lock', '--numeric-owner', '-C', cluster.folder, ...names]);
    writeFileSync(pathOf(sample, 'json'), `${JSON.stringify(recorded, null, 2)}\n`);
    console.log(`wrote ${sample}`);
  } finally {
    await cluster.stop();
  }
}
