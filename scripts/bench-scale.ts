/**
 * `make bench-scale`: loads KEYS small keys into one member, and measures how long a backup, a new member and a restart take. A client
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
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { ADMIN_PATHS } from '../src/api/admin-calls.ts';
import { assert, present } from '../src/base/assert.ts';
import { LocalCluster, PASSWORD, TOKEN } from '../test/support/local-cluster.ts';
import type { LocalMember } from '../test/support/local-cluster.ts';
import { RespClient } from '../test/support/resp-client.ts';
import { eventually } from '../test/support/system.ts';
import { newTlsFiles } from '../test/support/tls.ts';

/** The maximums of each, which can be from different pauses. */
interface Pause {
  readonly pauseMs: number;
  readonly cpuMs: number;
}

const keys = Number(process.env['KEYS'] || 10_000_000);
const WAIT_MS = 600_000;
const AFTERMATH_MS = 1000;
const PROBE = 'scripts/bench-scale-probe.cjs';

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
process.env['MEASURED_PROGRAM'] = resolve(process.env['PROGRAM'] || 'dist/quorate.cjs');

function connect({ clientPort: port }: LocalMember): Promise<RespClient> {
  return RespClient.connect({ host: '127.0.0.1', port, password: PASSWORD, commandTimeoutMs: WAIT_MS });
}

/** With a lower priority. A real client has its own machine, and this one would take the member's core for up to 36 ms at a time. */
async function load(start: number, end: number): Promise<void> {
  const loader = fileURLToPath(new URL('bench-scale-loader.mjs', import.meta.url));
  await promisify(execFile)('nice', [process.execPath, loader, ...[first.clientPort, start, end].map(String)]);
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

async function describePauses(member: LocalMember): Promise<string> {
  const { pauseMs, cpuMs } = await longestPause(cluster.processId(member));
  // What Prometheus would see. Its timer adds up to 10 ms.
  const metricMs = 1000 * (await cluster.metric(member, 'nodejs_eventloop_lag_max_seconds'));
  return `longest pause ${pauseMs.toFixed(0)} ms (CPU ${cpuMs.toFixed(0)} ms, metric ${metricMs.toFixed(0)} ms)`;
}

async function describeAllPauses(): Promise<string> {
  const { pauseMs: idleMs } = await longestPause(present(idle.pid, 'the idle process runs'));
  return `${await describePauses(first)}, of an idle process ${idleMs.toFixed(0)} ms`;
}

/** Prints how long `act` takes, how long the member paused, and how long the writer had to wait for replies meanwhile. */
async function measure(name: string, writer: ChildProcess, act: () => Promise<void>): Promise<void> {
  const [startedAtMs, stolenBeforeMs] = [performance.now(), stolenMs()];
  await act();
  const seconds = (performance.now() - startedAtMs) / 1000;
  // Replaced files are freed afterwards.
  await setTimeout(AFTERMATH_MS);
  writer.send('report');
  const [waitsMs] = (await once(writer, 'message')) as [number[]];
  const pause = await describeAllPauses();
  waitsMs.sort((left, right) => left - right);
  const waitAt = (share: number): string => (waitsMs[Math.ceil(share * waitsMs.length) - 1] ?? NaN).toFixed(0);
  console.log(
    `${name}: ${seconds.toFixed(1)} s; ${pause}; the host took ${stolenMs() - stolenBeforeMs} ms; ${waitsMs.length} writes, p99.9 ${waitAt(0.999)} ms, longest wait ${waitAt(1)} ms`,
  );
}

/** In another process, like a real client. */
async function downloadBackup(): Promise<void> {
  const url = `http://127.0.0.1:${first.httpPort}${ADMIN_PATHS.snapshot}`;
  await promisify(execFile)('curl', ['-fsS', '-o', '/dev/null', '-H', `authorization: Bearer ${TOKEN}`, url]);
}

function memoryMb(member: LocalMember): number {
  const status = readFileSync(`/proc/${cluster.processId(member)}/status`, 'utf8');
  return Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) / 1024;
}

try {
  await cluster.start(first);
  const { memberId } = present(await cluster.status(first), 'the member answers');
  const generation = { number: 1, id: '0'.repeat(16) };
  const members = [{ id: memberId, name: first.name }];
  await cluster.admin(first, ADMIN_PATHS.bootstrap, { clusterId: 'scale', generation, epoch: 1, members });
  await eventually('the member leads', async () => (await cluster.status(first, true))?.confirmed === true);
  const writer = fork(new URL('bench-scale-writer.mjs', import.meta.url), [String(first.clientPort), String(keys)]);
  await once(writer, 'message');
  await describeAllPauses();
  const most = Math.floor(0.8 * keys);
  await measure(`loading ${most.toLocaleString('en')} keys`, writer, () => load(0, most));
  // The hardest case: when a snapshot begins, almost every key of a command is in a page that must be copied.
  await measure(`loading the other ${(keys - most).toLocaleString('en')} during a backup`, writer, async () => {
    await Promise.all([load(most, keys), downloadBackup()]);
  });
  console.log(`memory of the process: ${memoryMb(first).toFixed(0)} MB`);
  await measure('writes only', writer, () => setTimeout(10_000));
  await measure('backup', writer, downloadBackup);
  await measure('another backup, which replaces the first snapshot', writer, downloadBackup);
  await measure('a second member copies the data', writer, async () => {
    await cluster.start(second);
    console.log(`the second member while it starts: ${await describePauses(second)}`);
    await cluster.join(first, second);
  });
  console.log(`the second member while it copies: ${await describePauses(second)}`);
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
  console.log(`restart until a leader answers: ${((performance.now() - killedAtMs) / 1000).toFixed(1)} s`);
  const client = await connect(first);
  const size = await client.call('DBSIZE').finally(() => client.close());
  assert(size.type === 'replied' && size.reply.type === 'integer' && size.reply.value >= keys, 'the restart keeps every key');
} finally {
  idle.kill();
  await cluster.stop();
}
