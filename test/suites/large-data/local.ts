/** Copies much data between local processes on simulated network disks, and checks each copy. */
import { readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { environmentOfMemory, MALLOC_TUNABLES } from '../../../src/api/sizing.ts';
import { assert, present } from '../../../src/base/assert.ts';
import { waitFor } from '../../scenarios/kubernetes.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { LocalSite } from '../../support/local-site.ts';
import { runProgram } from '../../support/run-program.ts';
import { chosen, countOf, PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { DISK_TEXT, SlowDisks } from '../../support/slow-disk/slow-disks.ts';
import { DATA_BYTES, DataSet, MIB, STEP_MS_MAX } from './data-set.ts';
import type { Access } from './data-set.ts';
import { sessions } from './records.ts';
import { ownProcesses, Steps } from './steps.ts';

const MEMORY_MIB = 512;
const CACHE_MIB = countOf('CACHE_MIB', 32);
/** The image of a volume is sparse. */
const VOLUME_BYTES = Math.max(12 * DATA_BYTES, 8192 * MIB);
/** The load runs alone for this long, so that its waits during the other steps can be compared. */
const BASELINE_MS = 10_000;
const OPTIONS = {
  program: PROGRAM,
  memoryLimit: `${MEMORY_MIB}Mi`,
  limits: { segmentBytes: 16 * MIB, cacheBytesMax: CACHE_MIB * MIB, dataBytesMax: VOLUME_BYTES / 2 },
};

const accessOf = ({ clientPort }: LocalMember): Access => ({ host: '127.0.0.1', port: clientPort, password: PASSWORD });
const urlOf = ({ clientPort }: LocalMember): string => `redis://:${encodeURIComponent(PASSWORD)}@127.0.0.1:${clientPort}`;

async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  await waitFor(what, async () => (await holds()) || null, STEP_MS_MAX);
}

async function succeed(...words: readonly string[]): Promise<void> {
  const { code, err } = await runProgram(PROGRAM, words);
  assert(code === 0, `${words.join(' ')}: ${err}`);
}

interface Source {
  readonly run: Run;
  readonly disks: SlowDisks;
  readonly east: LocalSite;
  readonly data: DataSet;
  readonly steps: Steps;
}

async function giveNewVolume(disks: SlowDisks, { folder }: LocalMember): Promise<void> {
  rmSync(folder, { force: true });
  symlinkSync((await disks.add()).folder, folder);
}

/** The members run, but aren't a cluster yet. */
async function emptyMembers(run: Run, disks: SlowDisks, clusterId: string, members: number): Promise<LocalCluster> {
  const cluster = await LocalCluster.prepare({ ...OPTIONS, clusterId, members });
  for (const member of cluster.members) await giveNewVolume(disks, member);
  run.defer(() => cluster.stop());
  await cluster.startAll();
  return cluster;
}

async function newSite(run: Run, disks: SlowDisks, name: string, members: number): Promise<LocalSite> {
  const site = await LocalSite.of(name, PROGRAM, await emptyMembers(run, disks, name, members));
  run.defer(() => site.stop());
  await site.cluster.createCluster();
  await untilSettled(site.cluster);
  return site;
}

async function untilSettled(cluster: LocalCluster): Promise<void> {
  await until('all members are ready and have caught up', async () => {
    const statuses = await Promise.all(cluster.members.map((member) => cluster.status(member)));
    const progress = (await cluster.status(await cluster.leader()))?.replication?.progress;
    return statuses.every((status) => status?.ready === true) && progress?.every((each) => each.caughtUp) === true;
  });
}

async function followersOf(cluster: LocalCluster): Promise<readonly LocalMember[]> {
  const leader = await cluster.leader();
  return cluster.members.filter((member) => member !== leader);
}

/** Only the steps have the limits of the disks. Loading and checking would take far longer with them. */
async function measure({ disks, steps }: Source, name: string, act: () => Promise<void>): Promise<void> {
  await disks.limited(() => steps.measure(name, act));
}

/** As with a Service, the load uses all members that are ready. */
async function underLoad(source: Source, name: string, act: () => Promise<void>): Promise<void> {
  const { east, data, disks, steps } = source;
  const statuses = await Promise.all(east.cluster.members.map((member) => east.cluster.status(member)));
  const addresses = east.cluster.members.filter((_, at) => statuses[at]?.ready === true).map(accessOf);
  const flows = async (): Promise<void> => {
    const before = data.acknowledgedWrites;
    await until('a write is acknowledged', async () => data.acknowledgedWrites > before);
  };
  await disks.limited(() =>
    data.underLoad(addresses, async () => {
      await flows();
      await steps.measure(name, act);
      await flows();
    }),
  );
}

/** In the operator's order, with the leader last. Each member restarts with the same build. */
async function update(source: Source): Promise<void> {
  const { cluster } = source.east;
  const order = [...(await followersOf(cluster)), await cluster.leader()];
  await underLoad(source, 'a rolling update', async () => {
    for (const member of order) {
      await cluster.kill(member, 'SIGTERM');
      await cluster.start(member);
      await untilSettled(cluster);
    }
  });
  for (const member of order) await source.data.verifySample(accessOf(member));
}

async function outage(source: Source): Promise<void> {
  const { cluster } = source.east;
  const member = present((await followersOf(cluster))[0], 'a follower');
  await cluster.kill(member);
  await source.data.rewrite(accessOf(await cluster.leader()), 1 / 10);
  await underLoad(source, 'a member returns after a tenth was overwritten', async () => {
    await cluster.start(member);
    await untilSettled(cluster);
  });
  const log = readFileSync(join(cluster.folder, `${member.name}.log`), 'utf8');
  assert(!log.includes('"snapshot-received"'), 'the member needs no snapshot');
  await source.data.verifySample(accessOf(member));
}

async function reconfigure(cluster: LocalCluster, leader: LocalMember, change: object): Promise<void> {
  await until(`the leader accepts ${JSON.stringify(change)}`, async () => {
    const expectedIndex = (await cluster.status(leader))?.replication?.committedConfiguration.index;
    return (await cluster.admin(leader, ADMIN_PATHS.changeConfiguration, { change, expectedIndex })).status === 200;
  });
}

/** The member is running, and empty. */
async function addVoter(cluster: LocalCluster, leader: LocalMember, member: LocalMember): Promise<void> {
  const { clusterId, generation } = present(await cluster.status(leader), 'the leader answers');
  await cluster.admin(member, ADMIN_PATHS.join, { clusterId, generation });
  const id = (await cluster.status(member))?.memberId;
  await reconfigure(cluster, leader, { type: 'add-learner', id, name: member.name });
  await reconfigure(cluster, leader, { type: 'promote', id });
  await until('it is ready', async () => (await cluster.status(member))?.ready === true);
}

async function members(source: Source): Promise<void> {
  const { cluster } = source.east;
  const [leader, member] = [await cluster.leader(), present((await followersOf(cluster))[0], 'a follower')];
  const { memberId } = present(await cluster.status(member), 'it answers');
  await cluster.kill(member);
  await giveNewVolume(source.disks, member);
  await reconfigure(cluster, leader, { type: 'remove', id: memberId });
  await cluster.start(member);
  await underLoad(source, 'a new member', async () => {
    await addVoter(cluster, leader, member);
    await untilSettled(cluster);
  });
  await source.data.verifySample(accessOf(member));
}

async function standby(source: Source): Promise<void> {
  const { run, disks, east, data } = source;
  const west = await newSite(run, disks, 'west', 1);
  const hasWritesUntil = async (timeMs: number): Promise<boolean> => {
    const [, report] = [await east.report(), await west.report()];
    assert(report?.state === 'Connected', JSON.stringify(report));
    return (report.throughMs ?? 0) >= timeMs;
  };
  await underLoad(source, 'a standby', async () => {
    await Promise.all([east.startLink(west.linkPort), west.startLink(east.linkPort)]);
    await until('the standby follows', () => hasWritesUntil(1));
    const copiedAtMs = Date.now();
    await until('it has the writes during its copy', () => hasWritesUntil(copiedAtMs));
  });
  const endMs = Date.now();
  await until('it has the last write', () => hasWritesUntil(endMs));
  await data.verifySample(accessOf(await west.cluster.leader()));
  await Promise.all([east.kill('link'), west.stop()]);
}

async function backup(source: Source): Promise<void> {
  const { run, disks, east, data } = source;
  const mark = data.mark();
  await underLoad(source, 'a verified backup', async () => {
    await east.startArchiver();
    await until('it has a manifest', async () =>
      readdirSync(join(east.cluster.folder, 'archive'), { recursive: true }).some((name) =>
        /backups\/[\w-]+$/.test(String(name)),
      ),
    );
  });
  await east.kill('archive');
  const target = await emptyMembers(run, disks, 'restored', 2);
  const [member, second] = [present(target.members[0], 'a member'), present(target.members[1], 'another member')];
  const { memberId } = present(await target.status(member), 'it answers');
  const flags = [
    `--address=127.0.0.1:${member.httpPort}`,
    `--member-id=${memberId}`,
    `--token-file=${join(target.folder, 'admin-token')}`,
  ];
  await measure(source, 'a restore', () => succeed('archive', 'seed', ...east.archive, '--new-cluster-id=restored', ...flags));
  // A restored cluster of three takes writes once two members have the data.
  await measure(source, 'a second member after the restore', () => addVoter(target, member, second));
  for (const each of target.members) await data.verifySample(accessOf(each), mark);
  await target.stop();
  rmSync(join(east.cluster.folder, 'archive'), { recursive: true });
}

async function files(source: Source): Promise<void> {
  const { run, disks, east, data } = source;
  const [file, mark] = [join(east.cluster.folder, 'export.rdb'), data.mark()];
  await underLoad(source, 'an export', async () => succeed('export', urlOf(await east.cluster.leader()), '--out', file));
  const target = await newSite(run, disks, 'imported', 1);
  const member = await target.cluster.leader();
  await measure(source, 'an import', () => succeed('import', file, '--to', urlOf(member)));
  await data.verifySample(accessOf(member), mark);
}

export async function main(run: Run): Promise<void> {
  const parts = chosen([update, outage, members, standby, backup, files], ({ name }) => name);
  // As in the pods of the archiver and the link.
  Object.assign(process.env, MALLOC_TUNABLES, environmentOfMemory(OPTIONS.memoryLimit));
  const disks = new SlowDisks(run, VOLUME_BYTES);
  const [east, data] = [await newSite(run, disks, 'east', 3), new DataSet(sessions())];
  const steps = new Steps(data, async () => ownProcesses());
  await steps.measure('loading three members without limits', async () => {
    await data.fill(accessOf(await east.cluster.leader()));
    await untilSettled(east.cluster);
  });
  run.report(`Each member has a cache of ${CACHE_MIB} MiB, and a simulated disk with ${DISK_TEXT}.`);
  const source = { run, disks, east, data, steps };
  try {
    await underLoad(source, 'only the load', () => sleep(BASELINE_MS));
    for (const part of parts) await part(source);
  } finally {
    run.report(steps.report);
  }
  if (!east.cluster.members.every((member) => east.cluster.isRunning(member))) run.fail('a member has exited');
  if (steps.peakMib > MEMORY_MIB) run.fail(`a process has used ${Math.round(steps.peakMib)} MiB`);
}
