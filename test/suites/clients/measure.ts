/**
 * Measures what applications notice when the leader changes. Real clients with their default settings, each in its own process,
 * write, read and count while leadership is transferred or the leader is killed. Each prints one line of JSON (`ClientReport`)
 * when its input ends.
 */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { present } from '../../../src/base/assert.ts';
import type { LocalCluster, LocalMember } from '../../support/local-cluster.ts';
import { PASSWORD } from '../../support/local-cluster.ts';
import { readAll } from '../../support/read-all.ts';
import { eventually } from '../../support/system.ts';
import { ServiceAddress } from '../../support/service-address.ts';

export interface ClientProgram {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
}

/** The JSON that a client program prints. */
interface ClientReport {
  readonly commands: number;
  /** The value of the last acknowledged SET. */
  readonly written: number;
  readonly increments: number;
  readonly failedIncrements: number;
  /** Reads that did not return the last acknowledged SET. */
  readonly stale: number;
  readonly longestMs: number;
  /** The number of exceptions of each kind. */
  readonly errors: Readonly<Record<string, number>>;
}

export interface ClientResult extends ClientReport {
  readonly name: string;
  readonly exceptions: number;
  /** Acknowledged writes that are missing afterwards. */
  readonly lost: number;
  /** Increments that were counted twice, because the client retried them automatically. */
  readonly doubled: number;
}

export type Disruption = 'transfer' | 'kill';
export type Address = 'member' | 'service';

export interface Measurement {
  readonly disruption: Disruption;
  readonly address: Address;
  readonly times: number;
}

export async function measure(
  cluster: LocalCluster,
  programs: readonly ClientProgram[],
  { disruption, address, times }: Measurement,
): Promise<ClientResult[]> {
  const [first] = cluster.members;
  const service = await ServiceAddress.open(cluster.members.map(({ clientPort }) => clientPort));
  const port = address === 'service' ? service.port : present(first, 'a member').clientPort;
  const addresses = cluster.members.map(({ clientPort }) => ({ host: '127.0.0.1', port: clientPort }));
  const readNumber = async (key: string): Promise<number> => Number((await readAll([key], { addresses, password: PASSWORD }))[0]);
  const target = {
    run: `${disruption}:${address}`,
    environment: { HOST: '127.0.0.1', PORT: String(port) },
    readCount: (name: string) => readNumber(`${name}:count`),
    readValue: (name: string) => readNumber(`${name}:value`),
  };
  try {
    return await runClients(programs, target, async () => {
      for (let time = 0; time < times; time += 1) {
        await (disruption === 'transfer' ? transfer(cluster) : killLeader(cluster));
        await sleep(1000);
      }
    });
  } finally {
    service.close();
  }
}

/** Where the clients connect, and how to read what they wrote. */
export interface ClientTarget {
  /** Makes the keys of this run unique. */
  readonly run: string;
  readonly environment: Readonly<Record<string, string>>;
  readCount(name: string): Promise<number>;
  readValue(name: string): Promise<number>;
}

/** Calls `disrupt` once every client has written something, and stops the clients afterwards. */
export async function runClients(
  programs: readonly ClientProgram[],
  target: ClientTarget,
  disrupt: () => Promise<void>,
): Promise<ClientResult[]> {
  const clients = programs.map((program) => {
    const name = `${program.name}:${target.run}`;
    const [file, ...words] = program.command;
    const env = { ...process.env, ...target.environment, PASSWORD, NAME: name };
    const child = spawn(file, words, { env, stdio: ['pipe', 'pipe', 'inherit'] });
    return { program, name, child, output: text(child.stdout) };
  });
  try {
    for (const { name } of clients) await eventually(`${name} counts`, async () => (await target.readCount(name)) > 0);
    await disrupt();
    for (const { child } of clients) child.stdin.end();
    const results: ClientResult[] = [];
    for (const { program, name, output } of clients) {
      const report = JSON.parse(await output) as ClientReport;
      const [value, count] = [await target.readValue(name), await target.readCount(name)];
      results.push({
        ...report,
        name: program.name,
        exceptions: Object.values(report.errors).reduce((sum, each) => sum + each, 0),
        lost: Math.max(0, report.written - value) + Math.max(0, report.increments - count),
        doubled: Math.max(0, count - report.increments - report.failedIncrements),
      });
    }
    return results;
  } finally {
    for (const { child } of clients) await end(child);
  }
}

export async function transfer(cluster: LocalCluster, shard = 0): Promise<void> {
  const leader = await cluster.leader(shard);
  await cluster.admin(leader, ADMIN_PATHS.transferLeadership, { to: null });
}

/** Kills the leader and restarts it a moment later, as a kubelet does. Resolves when all members are back. */
export async function killLeader(cluster: LocalCluster): Promise<void> {
  const leader = await cluster.leader();
  await cluster.kill(leader);
  await sleep(500);
  await cluster.start(leader);
  const isReady = async (member: LocalMember): Promise<boolean> => (await cluster.status(member))?.ready === true;
  await eventually(
    'all members are ready',
    async () => (await Promise.all(cluster.members.map(isReady))).every(Boolean),
    180_000,
  );
}

async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  child.kill('SIGKILL');
  await ended;
}
