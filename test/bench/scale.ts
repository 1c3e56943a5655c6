/**
 * Loads KEYS small keys into one member, and measures how long a backup, a new member and a restart take. A client
 * writes all the time. The report has the member's longest pause, and the client's longest wait, which includes the disk's sync.
 * A virtual machine can lose a core to its host at any time, so the report also has the member's CPU time in a pause, and how much
 * time the host took.
 */
import { execFile, fork, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { ADMIN_PATHS } from '../../src/api/admin-calls.ts';
import { assert, present } from '../../src/base/assert.ts';
import { LocalCluster, PASSWORD, TOKEN } from '../support/local-cluster.ts';
import type { LocalMember } from '../support/local-cluster.ts';
import { describeReply, RespClient } from '../support/resp-client.ts';
import { eventually } from '../support/system.ts';
import { newTlsFiles } from '../support/tls.ts';
import { memoryMibOf } from '../support/process-usage.ts';
import { percentile, table } from '../support/report.ts';
import type { Row } from '../support/report.ts';
import { countOf, PROGRAM } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';

/** The maximums of each, which can be from different pauses. */
interface Pause {
  readonly pauseMs: number;
  readonly cpuMs: number;
}

const keys = countOf('KEYS', 10_000_000);
const WAIT_MS = 600_000;
const AFTERMATH_MS = 1000;
const PROBE = 'test/bench/scale/probe.cjs';

const cluster = await LocalCluster.prepare({
  program: PROBE,
  members: 2,
  tls: newTlsFiles({ http: 'AcceptBoth' }),
  memoryLimit: '8Gi',
  limits: { segmentBytes: 16 * 1024 * 1024 },
});
const [first, second] = [present(cluster.members[0], 'a member'), present(cluster.members[1], 'another member')];

process.env['PAUSES_FOLDER'] = cluster.folder;
const idle = spawn(process.execPath, [PROBE], { stdio: 'inherit' });
process.env['MEASURED_PROGRAM'] = resolve(PROGRAM);

function connect({ clientPort: port }: LocalMember): Promise<RespClient> {
  return RespClient.connect({ host: '127.0.0.1', port, password: PASSWORD, commandTimeoutMs: WAIT_MS });
}

/** With a lower priority. A real client has its own machine, and this one would take the member's core for up to 36 ms at a time. */
async function load(start: number, end: number): Promise<void> {
  await promisify(execFile)('nice', [
    process.execPath,
    'test/bench/scale/loader.ts',
    ...[first.clientPort, start, end].map(String),
  ]);
}

/** The longest time since the last call between two runs of a 1 ms timer in the process. No pause was longer than this. */
async function longestPause(processId: number): Promise<Pause> {
  const file = join(cluster.folder, String(processId));
  process.kill(processId, 'SIGUSR2');
  await eventually('the process reports its pauses', () => existsSync(file));
  const pause = JSON.parse(readFileSync(file, 'utf8')) as Pause;
  rmSync(file);
  return pause;
}

/** The time of all cores that the host has used for other virtual machines ("steal" in proc_stat(5)). */
function stolenMs(): number {
  return 10 * Number(readFileSync('/proc/stat', 'utf8').split(/ +/)[8]);
}

/** In ms: the longest pause, the CPU time in it, and the pause that Prometheus would see, whose timer adds up to 10 ms. */
async function pausesOf(member: LocalMember): Promise<readonly number[]> {
  const { pauseMs, cpuMs } = await longestPause(cluster.processId(member));
  return [pauseMs, cpuMs, 1000 * (await cluster.metric(member, 'nodejs_eventloop_lag_max_seconds'))].map(Math.round);
}

async function idlePauseMs(): Promise<number> {
  return Math.round((await longestPause(present(idle.pid, 'the idle process runs'))).pauseMs);
}

const HEAD = [
  'phase',
  'seconds',
  'longest pause, ms',
  'its CPU time',
  'in the metric',
  'of an idle process',
  'taken by the host',
  'writes',
  'wait: p99.9',
  'longest wait, ms',
];
const rows: Row[] = [];

function addRow(...cells: Row): void {
  const row = HEAD.map((_, at) => cells[at] ?? '');
  console.log(row.join('  '));
  rows.push(row);
}

/** Records how long `act` takes, how long the member paused, and how long the writer had to wait for replies meanwhile. */
async function measure(name: string, writer: ChildProcess, act: () => Promise<void>): Promise<void> {
  const [startedAtMs, stolenBeforeMs] = [performance.now(), stolenMs()];
  await act();
  const seconds = ((performance.now() - startedAtMs) / 1000).toFixed(1);
  // Replaced files are freed afterwards.
  await setTimeout(AFTERMATH_MS);
  writer.send('report');
  const [waitsMs] = (await once(writer, 'message')) as [number[]];
  const waits = [0.999, 1].map((share) => Math.round(percentile(waitsMs, share)));
  addRow(name, seconds, ...(await pausesOf(first)), await idlePauseMs(), stolenMs() - stolenBeforeMs, waitsMs.length, ...waits);
}

/** In another process, like a real client. */
async function downloadBackup(): Promise<void> {
  const url = `http://127.0.0.1:${first.httpPort}${ADMIN_PATHS.snapshot}`;
  await promisify(execFile)('curl', ['-fsS', '-o', '/dev/null', '-H', `authorization: Bearer ${TOKEN}`, url]);
}

async function isReady({ httpPort }: LocalMember): Promise<boolean> {
  return (await fetch(`http://127.0.0.1:${httpPort}/readyz`, { method: 'HEAD' })).ok;
}

async function checkKeys(member: LocalMember): Promise<void> {
  const client = await connect(member);
  const size = await client.call('DBSIZE').finally(() => client.close());
  const found = size.type === 'replied' ? describeReply(size.reply) : size.type;
  assert(
    size.type === 'replied' && size.reply.type === 'integer' && size.reply.value === keys,
    `the restart keeps every key of ${member.name} (DBSIZE: ${found})`,
  );
}

export async function main(run: Run): Promise<void> {
  run.defer(() => cluster.stop());
  run.defer(() => idle.kill());
  await cluster.start(first);
  const { memberId } = present(await cluster.status(first), 'the member answers');
  const generation = { number: 1, id: '0'.repeat(16) };
  const members = [{ id: memberId, name: first.name }];
  await cluster.admin(first, ADMIN_PATHS.bootstrap, { clusterId: 'scale', generation, epoch: 1, members });
  await eventually('the member leads', async () => (await cluster.status(first, true))?.confirmed === true);
  const writer = fork('test/bench/scale/writer.ts', [String(first.clientPort), String(keys)], { execArgv: [] });
  run.defer(() => writer.kill());
  await once(writer, 'message');
  // Both start to count again.
  await Promise.all([pausesOf(first), idlePauseMs()]);
  const most = Math.floor(0.8 * keys);
  await measure(`loading ${most.toLocaleString('en')} keys`, writer, () => load(0, most));
  // The hardest case: when a snapshot begins, almost every key of a command is in a page that must be copied.
  await measure(`loading the other ${(keys - most).toLocaleString('en')} during a backup`, writer, async () => {
    await Promise.all([load(most, keys), downloadBackup()]);
  });
  run.report(`memory of the process: ${memoryMibOf(cluster.processId(first), 'VmRSS').toFixed(0)} MiB`);
  await measure('writes only', writer, () => setTimeout(10_000));
  await measure('backup', writer, downloadBackup);
  await measure('another backup, which replaces the first snapshot', writer, downloadBackup);
  await measure('a second member copies the data', writer, async () => {
    await cluster.start(second);
    addRow('the second member while it starts', '', ...(await pausesOf(second)));
    await cluster.join(first, second);
  });
  addRow('the second member while it copies', '', ...(await pausesOf(second)));
  writer.kill();
  await cluster.kill(second);
  const killedAtMs = performance.now();
  await cluster.kill(first);
  await Promise.all([cluster.start(first), cluster.start(second)]);
  await eventually(
    'a member leads again',
    async () =>
      (await cluster.status(first, true))?.confirmed === true || (await cluster.status(second, true))?.confirmed === true,
    WAIT_MS,
  );
  // A member leads, or follows, before it has replayed its log.
  for (const member of [first, second]) await eventually(`${member.name} is ready`, () => isReady(member), WAIT_MS);
  addRow('both members restart', ((performance.now() - killedAtMs) / 1000).toFixed(1));
  run.report(table(HEAD, rows));
  for (const member of [first, second]) await checkKeys(member);
}
