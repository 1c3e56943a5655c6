/** Copies much data between local processes, and checks every value of each copy. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { environmentOfMemory, MALLOC_TUNABLES } from '../../../src/api/sizing.ts';
import { assert, present } from '../../../src/base/assert.ts';
import { waitFor } from '../../scenarios/kubernetes.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { LocalSite } from '../../support/local-site.ts';
import { runProgram } from '../../support/run-program.ts';
import { chosen, PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { DATA_BYTES, DataSet, MIB, STEP_MS_MAX } from './data-set.ts';
import type { Access } from './data-set.ts';
import { ownProcesses, Steps } from './steps.ts';

const MEMORY_MIB = 512;
const OPTIONS = {
  program: PROGRAM,
  memoryLimit: `${MEMORY_MIB}Mi`,
  limits: { segmentBytes: 16 * MIB, dataBytesMax: Math.max(2 * DATA_BYTES, 4096 * MIB) },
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
  readonly east: LocalSite;
  readonly data: DataSet;
  readonly steps: Steps;
}

async function underLoad({ east, data, steps }: Source, name: string, act: () => Promise<void>): Promise<void> {
  await data.underLoad(accessOf(await east.cluster.leader()), () => steps.measure(name, act));
}

async function members(source: Source): Promise<void> {
  const {
    east: { cluster },
    data,
  } = source;
  const leader = await cluster.leader();
  const member = present(
    cluster.members.find((each) => each !== leader),
    'a follower',
  );
  const copies = (): number =>
    readFileSync(join(cluster.folder, `${member.name}.log`), 'utf8').split('"snapshot-received"').length - 1;
  const caughtUp = async (): Promise<boolean> =>
    (await cluster.status(await cluster.leader()))?.replication?.progress.every((each) => each.caughtUp) === true;
  const change = async (wanted: object): Promise<boolean> => {
    const current = await cluster.leader();
    const expectedIndex = (await cluster.status(current))?.replication?.committedConfiguration.index;
    return (await cluster.admin(current, ADMIN_PATHS.changeConfiguration, { change: wanted, expectedIndex })).status === 200;
  };
  const { memberId, clusterId, generation } = present(await cluster.status(member), 'it answers');
  await cluster.kill(member);
  await data.rewrite(accessOf(leader), 256 * MIB);
  await underLoad(source, 'a member returns after 256 MiB of writes', async () => {
    await cluster.start(member);
    await until('it has caught up', caughtUp);
  });
  assert(copies() === 0, 'the member needs no snapshot');
  await cluster.kill(member);
  rmSync(member.folder, { recursive: true });
  await until('it is removed', () => change({ type: 'remove', id: memberId }));
  await cluster.start(member);
  await cluster.admin(member, ADMIN_PATHS.join, { clusterId, generation });
  const id = (await cluster.status(member))?.memberId;
  await underLoad(source, 'a new member', async () => {
    await until('it is a learner', () => change({ type: 'add-learner', id, name: member.name }));
    await until('it is a voter', () => change({ type: 'promote', id }));
  });
  await data.verify(accessOf(member));
}

async function standby(source: Source): Promise<void> {
  const { run, east, data } = source;
  const west = await LocalSite.create('west', { ...OPTIONS, members: 1 });
  run.defer(() => west.stop());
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
  await data.verify(accessOf(await west.cluster.leader()));
  await Promise.all([east.kill('link'), west.stop()]);
}

async function backup(source: Source): Promise<void> {
  const { run, east, data, steps } = source;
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
  const target = await LocalCluster.prepare({ ...OPTIONS, members: 1 });
  run.defer(() => target.stop());
  await target.startAll();
  const member = present(target.members[0], 'its only member');
  const { memberId } = present(await target.status(member), 'it answers');
  const flags = [
    `--address=127.0.0.1:${member.httpPort}`,
    `--member-id=${memberId}`,
    `--token-file=${join(target.folder, 'admin-token')}`,
  ];
  await steps.measure('a restore', () => succeed('archive', 'seed', ...east.archive, '--new-cluster-id=restored', ...flags));
  await data.verify(accessOf(member), mark);
  await target.stop();
  rmSync(join(east.cluster.folder, 'archive'), { recursive: true });
}

async function files(source: Source): Promise<void> {
  const { run, east, data, steps } = source;
  const [file, mark] = [join(east.cluster.folder, 'export.rdb'), data.mark()];
  await underLoad(source, 'an export', async () => succeed('export', urlOf(await east.cluster.leader()), '--out', file));
  const target = await LocalCluster.create({ ...OPTIONS, members: 1 });
  run.defer(() => target.stop());
  const member = await target.leader();
  await steps.measure('an import', () => succeed('import', file, '--to', urlOf(member)));
  await data.verify(accessOf(member), mark);
}

export async function main(run: Run): Promise<void> {
  const parts = chosen([members, standby, backup, files], ({ name }) => name);
  // As in the pods of the archiver and the link.
  Object.assign(process.env, MALLOC_TUNABLES, environmentOfMemory(OPTIONS.memoryLimit));
  const [east, data] = [await LocalSite.create('east', OPTIONS), new DataSet()];
  run.defer(() => east.stop());
  const steps = new Steps(data, async () => ownProcesses());
  await steps.measure('loading three members', async () => data.fill(accessOf(await east.cluster.leader())));
  for (const part of parts) await part({ run, east, data, steps });
  run.report(steps.report);
  if (!east.cluster.members.every((member) => east.cluster.isRunning(member))) run.fail('a member has exited');
  if (steps.peakMib > MEMORY_MIB) run.fail(`a process has used ${Math.round(steps.peakMib)} MiB`);
}
