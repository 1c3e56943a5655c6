/**
 * Measures what applications notice when the leader changes. Real clients with their default settings, each in its own process,
 * write, read and count while leadership is transferred or the leader is killed.
 *
 * A program runs one loop for each word `mode:port` in MODES, with keys that start with `NAME:mode`. The loop sets and reads `value`, and
 * increments `count`. It also reads `signal`, which only the test writes, and copies each new value to `seen`. A client with a cache
 * doesn't read `value`, because invalidations are asynchronous. When its input ends, a program prints one `ClientReport` for each loop.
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

const START_MS_MAX = 120_000;

/** `member` is a plain client of one member. The others begin at an address like a Service. After the `+` is where reads go. */
export type Mode = 'member' | `${'plain' | 'sentinel' | 'cluster'}${'' | '+replicas' | '+cache'}`;

export interface ClientProgram {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  readonly modes: readonly Mode[];
}

/** The JSON that a client program prints. */
interface ClientReport {
  readonly mode: Mode;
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

let measurements = 0;

/** @param disrupt gets the prefixes of the keys of all loops */
export async function measure(
  cluster: LocalCluster,
  programs: readonly ClientProgram[],
  disrupt: (names: readonly string[]) => Promise<void>,
): Promise<ClientResult[]> {
  const serviceOf = (port: 'clientPort' | 'sentinelPort' | 'clusterPort'): Promise<ServiceAddress> =>
    ServiceAddress.open(cluster.members.map((member) => member[port]));
  const [plain, sentinel, sharded] = [
    await serviceOf('clientPort'),
    await serviceOf('sentinelPort'),
    await serviceOf('clusterPort'),
  ];
  const portOf = (mode: Mode): number => {
    if (mode === 'member') return present(cluster.members[0], 'a member').clientPort;
    return (mode.startsWith('sentinel') ? sentinel : mode.startsWith('cluster') ? sharded : plain).port;
  };
  const addresses = cluster.members.map(({ clientPort }) => ({ host: '127.0.0.1', port: clientPort }));
  const readNumber = async (key: string): Promise<number> => Number((await readAll([key], { addresses, password: PASSWORD }))[0]);
  const target = {
    run: String((measurements += 1)),
    environment: { HOST: '127.0.0.1' },
    portOf,
    readCount: (name: string) => readNumber(`${name}:count`),
    readValue: (name: string) => readNumber(`${name}:value`),
  };
  try {
    return await runClients(programs, target, disrupt);
  } finally {
    for (const service of [plain, sentinel, sharded]) service.close();
  }
}

/** Where the clients connect, and how to read what they wrote. */
export interface ClientTarget {
  /** Makes the keys of this run unique. */
  readonly run: string;
  readonly environment: Readonly<Record<string, string>>;
  portOf(mode: Mode): number;
  readCount(name: string): Promise<number>;
  readValue(name: string): Promise<number>;
}

/** Calls `disrupt` once every loop has written something, and stops the clients afterwards. */
export async function runClients(
  programs: readonly ClientProgram[],
  target: ClientTarget,
  disrupt: (names: readonly string[]) => Promise<void>,
): Promise<ClientResult[]> {
  const clients = programs.map((program) => {
    const prefix = `${program.name}:${target.run}`;
    const [file, ...words] = program.command;
    const MODES = program.modes.map((mode) => `${mode}:${target.portOf(mode)}`).join(' ');
    const env = { ...process.env, ...target.environment, PASSWORD, NAME: prefix, MODES };
    const child = spawn(file, words, { env, stdio: ['pipe', 'pipe', 'inherit'] });
    return { program, prefix, child, output: text(child.stdout) };
  });
  try {
    const names = clients.flatMap(({ program, prefix }) => program.modes.map((mode) => `${prefix}:${mode}`));
    for (const name of names) await eventually(`${name} counts`, async () => (await target.readCount(name)) > 0, START_MS_MAX);
    await disrupt(names);
    for (const { child } of clients) child.stdin.end();
    const results: ClientResult[] = [];
    for (const { program, prefix, output } of clients) {
      const reports = ((await output).match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line) as ClientReport);
      for (const mode of program.modes) {
        const name = `${prefix}:${mode}`;
        const report = present(
          reports.find((each) => each.mode === mode),
          `${name} prints a report`,
        );
        const [value, count] = [await target.readValue(name), await target.readCount(name)];
        results.push({
          ...report,
          name: program.name,
          exceptions: Object.values(report.errors).reduce((sum, each) => sum + each, 0),
          lost: Math.max(0, report.written - value) + Math.max(0, report.increments - count),
          doubled: Math.max(0, count - report.increments - report.failedIncrements),
        });
      }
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
export async function killLeader(cluster: LocalCluster, meanwhile = (): Promise<unknown> => sleep(500)): Promise<void> {
  const leader = await cluster.leader();
  await cluster.kill(leader);
  await meanwhile();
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
