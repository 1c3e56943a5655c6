/** What the parts of `make suite NAME=etcd` share. */
import { execFile, spawn } from 'node:child_process';
import type { ChildProcess, SpawnOptions } from 'node:child_process';
import { mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import * as api from '../../../src/interfaces/etcd/messages/messages.ts';
import type { Draft } from '../../../src/interfaces/etcd/messages/schema.ts';
import { Etcd } from '../../bench/load/systems.ts';
import type { EtcdClient } from '../../support/etcd-client.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalClusterOptions } from '../../support/local-cluster.ts';

export const KILLS = 5;

export class Suite {
  readonly program: string;
  readonly folder = mkdtempSync(join(tmpdir(), 'quorate-etcd-'));
  readonly rows: string[][] = [];
  readonly problems: string[] = [];
  /** Run in reverse order at the end, even after an error. */
  readonly cleanups: (() => unknown)[] = [];
  readonly #tools: string;

  constructor(program: string, tools: string) {
    this.program = program;
    this.#tools = tools;
  }

  tool(name: string): string {
    return join(this.#tools, name);
  }

  report(what: string, result: string, isGood = true): void {
    console.log(`${isGood ? '' : 'FAILED: '}${what}: ${result}`);
    this.rows.push([what, result]);
    if (!isGood) this.problems.push(what);
  }

  async quorate(options: Partial<LocalClusterOptions> = {}): Promise<LocalCluster> {
    const limits = { segmentBytes: 16 * 1024 * 1024, ...options.limits };
    const cluster = await LocalCluster.create({
      program: this.program,
      interfaces: ['etcd'],
      hasPassword: false,
      ...options,
      limits,
    });
    this.cleanups.push(async () => cluster.stop());
    return cluster;
  }

  /** Three members. */
  async etcd(program = this.tool('etcd')): Promise<Etcd> {
    const etcd = new Etcd({ etcd: program, load: '', valkey: '', quorate: '' });
    // Its data folders are then removed with ours.
    const before = tmpdir();
    process.env['TMPDIR'] = this.folder;
    this.cleanups.push(async () => etcd.stop());
    await etcd.start(0);
    process.env['TMPDIR'] = before;
    return etcd;
  }

  /** Its output goes to `<name>.log` in the folder, which is kept after a failure. */
  start(name: string, program: string, args: readonly string[], options: SpawnOptions = {}): ChildProcess {
    const log = openSync(join(this.folder, `${name}.log`), 'a');
    const child = spawn(program, args, { stdio: ['ignore', log, log], ...options });
    this.cleanups.push(() => child.kill('SIGKILL'));
    return child;
  }

  async close(): Promise<void> {
    for (const cleanup of this.cleanups.splice(0).reverse()) await cleanup();
    if (this.problems.length === 0) rmSync(this.folder, { recursive: true, force: true });
    else console.log(`the logs are in ${this.folder}`);
  }
}

export async function run(program: string, args: readonly string[], { input = '', env = {}, timeout = 120_000 } = {}) {
  return new Promise<{ readonly ok: boolean; readonly output: string }>((resolve) => {
    const options = { env: { ...process.env, ...env }, maxBuffer: 256 * 1024 * 1024, timeout };
    const child = execFile(program, args, options, (error, stdout, stderr) =>
      resolve({ ok: error === null, output: stdout + stderr }),
    );
    child.stdin?.on('error', () => undefined).end(input);
  });
}

export async function killLeader(cluster: LocalCluster): Promise<void> {
  const leader = await cluster.leader();
  await cluster.kill(leader);
  await sleep(3000);
  await cluster.start(leader);
  await sleep(3000);
}

export async function txn(client: EtcdClient, request: Draft<api.TxnRequest>): Promise<api.TxnResponse> {
  return client.call('KV/Txn', [api.TxnRequest, api.TxnResponse], request);
}

export const addressesOf = ({ members }: LocalCluster): string[] => members.map(({ etcdPort }) => `127.0.0.1:${etcdPort}`);
