/** A small client that keeps writing, each key once, and records the acknowledged writes. None of them may ever be lost. */
import { ClientConnection } from '../simulation/client-connection.ts';
import { EPOCH_MS } from '../simulation/machine-clock.ts';
import type { Endpoint, Network } from '../simulation/network.ts';
import type { Random } from '../../src/base/random.ts';

const PAUSE_MS = 400;
const TIMEOUT_MS = 2_000;

/** With Unix times. */
export interface Write {
  readonly key: string;
  readonly sentAtMs: number;
  acknowledgedAtMs?: number;
  /** The member that it was sent to. */
  readonly host: string;
  /** When a user gave it up. */
  droppedAtMs?: number;
}

export class Writer implements Endpoint {
  readonly host = 'writer';
  readonly isAlive = true;
  readonly writes: Write[] = [];
  readonly #network: Network;
  readonly #random: Random;
  readonly #hosts: () => readonly string[];
  #connection: ClientConnection | null = null;
  #host = '';
  #isStopped = false;
  /** When a write was last acknowledged. */
  lastAtMs = 0;
  /** The longest time between two acknowledgements. */
  longestGapMs = 0;

  constructor(network: Network, random: Random, hosts: () => readonly string[]) {
    this.#network = network;
    this.#random = random;
    this.#hosts = hosts;
  }

  deliver(act: () => void): void {
    act();
  }

  /** The keys that must exist. */
  get acknowledged(): ReadonlySet<string> {
    const kept = this.writes.filter(
      ({ acknowledgedAtMs, droppedAtMs }) => acknowledgedAtMs !== undefined && droppedAtMs === undefined,
    );
    return new Set(kept.map(({ key }) => key));
  }

  get #wallMs(): number {
    return EPOCH_MS + this.#network.scheduler.nowMs;
  }

  /** Call this when a user accepts data loss. It also covers writes that are still in progress. */
  forget(mayBeLost: (write: Write) => boolean = () => true): void {
    for (const write of this.writes) if (mayBeLost(write)) write.droppedAtMs ??= this.#wallMs;
  }

  stop(): void {
    this.#isStopped = true;
  }

  async run(): Promise<void> {
    while (!this.#isStopped) {
      await this.#network.scheduler.sleep(PAUSE_MS * (0.5 + this.#random.fraction()));
      await this.#write();
    }
    this.#connection?.close('done');
  }

  async #write(): Promise<void> {
    const connection = await this.#connect();
    if (connection === null) return;
    const write: Write = { key: `w${this.writes.length + 1}`, sentAtMs: this.#wallMs, host: this.#host };
    this.writes.push(write);
    const outcome = await connection.send([['SET', write.key, '1']])[0];
    if (outcome?.type === 'replied' && outcome.reply.type !== 'error') {
      const { nowMs } = this.#network.scheduler;
      if (this.lastAtMs > 0) this.longestGapMs = Math.max(this.longestGapMs, nowMs - this.lastAtMs);
      this.lastAtMs = nowMs;
      write.acknowledgedAtMs = this.#wallMs;
    } else connection.close('no');
  }

  async #connect(): Promise<ClientConnection | null> {
    if (this.#connection?.isOpen === true) return this.#connection;
    const hosts = this.#hosts();
    const host = hosts[this.#random.below(Math.max(1, hosts.length))];
    if (host === undefined) return null;
    const connection = new ClientConnection(this.#network, this, host, TIMEOUT_MS);
    this.#connection = connection;
    this.#host = host;
    return (await connection.opened) ? connection : null;
  }
}
