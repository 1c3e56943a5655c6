/** Real members as the target of the workload for full volumes. */
import { readFileSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { REPLY_MS_MAX } from '../../simulation/volumes/target.ts';
import type { Command, Target } from '../../simulation/volumes/target.ts';
import { PASSWORD, TOKEN } from '../../support/local-cluster.ts';
import type { LocalCluster, LocalMember } from '../../support/local-cluster.ts';
import { table } from '../../support/report.ts';
import { RespClient } from '../../support/resp-client.ts';
import type { CallOutcome } from '../../support/resp-client.ts';

/** A slow backup reads one piece of up to 64 KiB in this time, so that the member doesn't give it up as stalled. */
const BACKUP_PAUSE_MS = 100;
/** A member closes its connections within this time after it has decided to reopen its data. */
const CLOSING_MS = 5000;
const LOG_DELAY_MS = 200;

export class Members implements Target {
  readonly names: readonly string[];
  readonly counts: Record<string, number> = {};
  step = 'start';
  /** A run that comes close to `REPLY_MS_MAX` fails on a busier machine. */
  slowest = { ms: 0, step: this.step };
  readonly #cluster: LocalCluster;
  readonly #signal: AbortSignal;
  readonly #clients = new Map<string, RespClient>();
  readonly #killed = new Set<string>();

  constructor(cluster: LocalCluster, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#signal = signal;
    this.names = cluster.members.map(({ name }) => name);
  }

  get nowMs(): number {
    return performance.now();
  }

  sleep(delayMs: number): Promise<void> {
    return sleep(delayMs, undefined, { signal: this.#signal });
  }

  async send(name: string, commands: readonly Command[]): Promise<readonly CallOutcome[]> {
    this.#checkRunning();
    try {
      const startMs = this.nowMs;
      const outcomes = await (await this.#clientOf(name)).pipeline(commands);
      if (this.nowMs - startMs > this.slowest.ms) this.slowest = { ms: this.nowMs - startMs, step: this.step };
      if (outcomes.some(({ type }) => type === 'lost')) await sleep(LOG_DELAY_MS);
      return outcomes;
    } catch (error) {
      return commands.map(() => ({ type: 'unsent', reason: String(error) }));
    }
  }

  async kill(name: string, downMs: number): Promise<void> {
    this.#checkRunning();
    const member = this.#cluster.member(name);
    this.#killed.add(name);
    await this.#cluster.kill(member);
    await this.sleep(downMs);
    await this.#cluster.start(member);
    this.#killed.delete(name);
  }

  hasReopened(name: string, sinceMs: number): boolean {
    const log = readFileSync(join(this.#cluster.folder, `${name}.log`), 'utf8');
    const [, time = ''] = [...log.matchAll(/"time":"([^"]+)".*"snapshot-reloading"/g)].at(-1) ?? [];
    return Date.now() - Date.parse(time) <= this.nowMs - sinceMs + CLOSING_MS;
  }

  async beginBackup(): Promise<() => Promise<boolean>> {
    const { httpPort } = await this.#cluster.leader();
    const headers = { authorization: `Bearer ${TOKEN}` };
    const { ok, body } = await fetch(`http://127.0.0.1:${httpPort}${ADMIN_PATHS.snapshot}`, { headers, signal: this.#signal });
    let isSlow = true;
    const sink = new WritableStream({ write: () => (isSlow ? sleep(BACKUP_PAUSE_MS) : undefined) });
    const ended = body?.pipeTo(sink).then(
      () => ok,
      () => false,
    );
    return async () => {
      isSlow = false;
      return (await ended) === true;
    };
  }

  count(what: string): void {
    this.counts[what] = (this.counts[what] ?? 0) + 1;
  }

  announce(step: string): void {
    this.step = step;
    console.log(`${(this.nowMs / 1000).toFixed(0).padStart(6)} s  ${step}`);
  }

  async usage(): Promise<string> {
    const rowOf = async (member: LocalMember): Promise<(string | number)[]> => {
      const status = await this.#cluster.status(member);
      const { bavail, bsize } = statfsSync(member.folder);
      const sizes = [status?.dataBytes, bavail * bsize].map((bytes) => Math.round((bytes ?? NaN) / 2 ** 20));
      return [member.name, String(status?.ready ?? 'down'), status?.replication?.appliedIndex ?? '', ...sizes];
    };
    const rows = await Promise.all(this.#cluster.members.map(rowOf));
    return table(['member', 'ready', 'applied index', 'data, MiB', 'free, MiB'], rows);
  }

  #checkRunning(): void {
    const exited = this.#cluster.members.find((member) => !this.#cluster.isRunning(member) && !this.#killed.has(member.name));
    if (exited) throw new Error(`${exited.name} has exited`);
  }

  async #clientOf(name: string): Promise<RespClient> {
    const known = this.#clients.get(name);
    if (known?.isOpen) return known;
    const port = this.#cluster.member(name).clientPort;
    const client = await RespClient.connect({ host: '127.0.0.1', port, password: PASSWORD, commandTimeoutMs: REPLY_MS_MAX });
    this.#clients.set(name, client);
    return client;
  }
}
