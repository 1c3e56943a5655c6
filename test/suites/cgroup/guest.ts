/** Runs in the virtual machine: starts one member in its own cgroup, and records what the kernel charges to it in each step. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '../../../src/base/error-message.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import { table } from '../../support/report.ts';
import { RespClient } from '../../support/resp-client.ts';
import { limitMib, oomKills, setLimitMib, usage } from './group.ts';
import { LIMIT_MIB, STEPS } from './steps.ts';
import type { Member } from './steps.ts';

export interface Outcome {
  readonly paragraphs: readonly string[];
  readonly problems: readonly string[];
}

/** QEMU writes this port to a file. */
const OUTCOME_PORT = '/dev/ttyS1';
const SAMPLE_MS = 20;
const TIMEOUT_MS = 120_000;
const LOG_LINES_SHOWN = 10;
const HEAD = ['step', 'limit, MiB', 'peak memory, MiB', 'socket buffers, MiB', 'connections ended', 'OOM kills'];

const rows: (string | number)[][] = [];
const problems: string[] = [];

async function measure(name: string, step: (member: Member) => Promise<void>, member: Member): Promise<void> {
  const samples = [usage()];
  const timer = setInterval(() => samples.push(usage()), SAMPLE_MS);
  let ended: number | string = '';
  try {
    const endedBefore = await member.metric('memory_ended_holders_total');
    await step(member);
    await member.client.ask('INCR', 'counter');
    ended = (await member.metric('memory_ended_holders_total')) - endedBefore;
  } catch (error) {
    console.log(error);
    problems.push(`${name}: ${errorMessage(error)}`);
  }
  clearInterval(timer);
  for (const socket of member.sockets.splice(0)) socket.destroy();
  if (oomKills() > 0) problems.push('the kernel killed the member');
  const peaks = (['heldMib', 'socketMib'] as const).map((key) => Math.max(...samples.map((sample) => sample[key])));
  rows.push([name, limitMib(), ...peaks, ended, oomKills()]);
  console.log(`${Math.round(process.uptime())} s: ${rows.at(-1)?.join(' | ')}`);
}

async function main(): Promise<void> {
  setLimitMib(LIMIT_MIB);
  // LocalCluster starts its members with this program.
  process.execPath = '/in-group.sh';
  const memoryLimit = `${LIMIT_MIB}Mi`;
  const cluster = await LocalCluster.prepare({ program: '/quorate.cjs', members: 1, hasPassword: false, memoryLimit });
  renameSync('/data', cluster.member('member-1').folder);
  await cluster.startAll();
  const leader = await cluster.leader();
  const port = leader.clientPort;
  const client = await RespClient.connect({
    host: '127.0.0.1',
    port,
    connectTimeoutMs: TIMEOUT_MS,
    commandTimeoutMs: TIMEOUT_MS,
  });
  const member: Member = { port, client, sockets: [], metric: (name) => cluster.metric(leader, `quorate_${name}`) };
  console.log(HEAD.join(' | '));
  for (const [name, step] of Object.entries(STEPS)) if (cluster.isRunning(leader)) await measure(name, step, member);
  const log = readFileSync(join(cluster.folder, `${leader.name}.log`), 'utf8');
  if (problems.length > 0) console.log(log.split('\n').slice(-LOG_LINES_SHOWN).join('\n'));
}

void main()
  .catch((error: unknown) => problems.push(errorMessage(error)))
  .finally(() => {
    const setup = `One member on Linux ${release()} with cgroup v2. The peak counts what the kernel can't reclaim, including socket buffers.`;
    writeFileSync(OUTCOME_PORT, JSON.stringify({ paragraphs: [setup, table(HEAD, rows)], problems } satisfies Outcome));
    process.exit();
  });
