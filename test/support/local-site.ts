/** A local cluster with the process of its link, which gets its orders as from the operator. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SIGNATURE_HEADER, signatureOf } from '../../src/api/archiver-calls.ts';
import { LINK_PATHS, linkReport } from '../../src/api/site-calls.ts';
import type { LinkOrders, LinkReport, ShardAddresses } from '../../src/api/site-calls.ts';
import { archiveWords } from './buckets/archive-place.ts';
import { LocalCluster, TOKEN } from './local-cluster.ts';
import type { LocalClusterOptions } from './local-cluster.ts';
import { freePorts } from './ports.ts';
import { eventually } from './system.ts';

export class LocalSite {
  readonly name: string;
  readonly cluster: LocalCluster;
  readonly linkPort: number;
  orders: LinkOrders = { primary: 'east' };
  /** Of the link and the archiver, from their next start on. */
  program: string;
  readonly #port: number;
  readonly #processes = new Map<string, ChildProcess>();

  private constructor(name: string, program: string, cluster: LocalCluster, [port = 0, linkPort = 0]: readonly number[]) {
    [this.name, this.program, this.cluster, this.#port, this.linkPort] = [name, program, cluster, port, linkPort];
  }

  static async create(name: string, options: LocalClusterOptions): Promise<LocalSite> {
    return LocalSite.of(name, options.program, await LocalCluster.create({ ...options, clusterId: name }));
  }

  static async of(name: string, program: string, cluster: LocalCluster): Promise<LocalSite> {
    return new LocalSite(name, program, cluster, await freePorts(2));
  }

  /** As the commands name it. */
  get archive(): readonly string[] {
    return archiveWords(join(this.cluster.folder, 'archive'));
  }

  /** @param peer the port of the other link, or its archive */
  async startLink(peer: number | readonly string[]): Promise<void> {
    const keyFile = join(this.cluster.folder, 'site-key');
    writeFileSync(keyFile, 'a key that both sites share, and nobody else\n');
    const source =
      typeof peer === 'object' ? peer : [`127.0.0.1:${peer}`, '--key-file', keyFile, '--link-port', `${this.linkPort}`];
    await this.#start('link', [...source, '--site', this.name, '--port', `${this.#port}`]);
  }

  async startArchiver(): Promise<void> {
    await this.#start('archive', ['run', ...this.archive, '--log-interval', '1']);
  }

  /** Null if the link doesn't answer. */
  async report(): Promise<LinkReport | null> {
    const body = JSON.stringify({ orders: this.orders, shards: this.#furtherShards() });
    const request = { method: 'POST', body, headers: { [SIGNATURE_HEADER]: signatureOf(TOKEN, body) } };
    const answer = await fetch(`http://127.0.0.1:${this.#port}${LINK_PATHS.report}`, request).catch(() => null);
    return answer && linkReport.parse(await answer.json());
  }

  async until(role: LinkReport['role'], state: LinkReport['state']): Promise<LinkReport> {
    let report: LinkReport | null = null;
    const isReached = async (): Promise<boolean> => (report = await this.report())?.role === role && report?.state === state;
    await eventually(`${this.name} is ${role} and ${state}`, isReached).catch((cause: unknown) => {
      throw new Error(`${String(cause)}: ${JSON.stringify(report)}`);
    });
    return report!;
  }

  async kill(command: 'link' | 'archive'): Promise<void> {
    const child = this.#processes.get(command);
    this.#processes.delete(command);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  }

  async stop(): Promise<void> {
    await Promise.all([this.kill('link'), this.kill('archive')]);
    await this.cluster.stop();
  }

  #addressesOf(shard: number): readonly string[] {
    return this.cluster.members.filter((member) => member.shard === shard).map(({ httpPort }) => `127.0.0.1:${httpPort}`);
  }

  #furtherShards(): ShardAddresses {
    const numbers = new Set(this.cluster.members.map(({ shard }) => shard));
    return [...numbers].slice(1).map((shard) => ({ shard, addresses: this.#addressesOf(shard) }));
  }

  async #start(command: 'link' | 'archive', words: readonly string[]): Promise<void> {
    await this.kill(command);
    const { folder } = this.cluster;
    const access = ['--token-file', join(folder, 'admin-token'), '--address', ...this.#addressesOf(0)];
    const env = { ...process.env, QUORATE_HOST: '127.0.0.1' };
    const stdio = ['ignore', process.env['TRACE'] ? 'inherit' : 'ignore', 'inherit'] as const;
    this.#processes.set(
      command,
      spawn(process.execPath, [this.program, command, ...words, ...access], { env, stdio: [...stdio] }),
    );
  }
}
