/** Keeps writing short values to one member. Timeouts, refusals and reconnects count as the time that a write has waited. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describeOutcome, RespClient } from '../resp-client.ts';
import type { RespAddress } from '../resp-client.ts';

const PAUSE_MS = 50;

/** What each member has to achieve. */
export interface Progress {
  readonly writesMin: number;
  readonly waitMsMax: number;
}

export class Witness {
  readonly acknowledged: number[] = [];
  /** From the first attempt after an acknowledgement until the next one, or until the end. */
  readonly waitsMs: number[] = [];
  readonly #connect: () => Promise<RespClient>;
  readonly #key: string;
  readonly #faults: string[] = [];
  readonly #writing: Promise<void>;
  #isOver = false;

  constructor(address: RespAddress, password: string, key: string, commandTimeoutMs = 60_000) {
    this.#connect = () => RespClient.connect({ ...address, password, commandTimeoutMs, connectTimeoutMs: 20_000 });
    this.#key = key;
    this.#writing = this.#write();
  }

  async #write(): Promise<void> {
    let client: RespClient | null = null;
    let waitingSinceMs: number | null = null;
    for (let number = 0; !this.#isOver; number += 1) {
      await sleep(PAUSE_MS);
      waitingSinceMs ??= performance.now();
      // Its member may be restarting.
      if (!client?.isOpen) client = await this.#connect().catch(() => null);
      const outcome = await client?.call('SADD', this.#key, number);
      // New clients must get their turn, too.
      if (number % 2 === 1) client?.close();
      if (outcome?.type !== 'replied') continue;
      if (outcome.reply.type !== 'error') {
        this.acknowledged.push(number);
        this.waitsMs.push(Math.round(performance.now() - waitingSinceMs));
        waitingSinceMs = null;
      } else if (!/^(LOADING|UNKNOWNOUTCOME)/.test(outcome.reply.message)) this.#faults.push(describeOutcome(outcome));
    }
    if (waitingSinceMs !== null) this.waitsMs.push(Math.round(performance.now() - waitingSinceMs));
    client?.close();
  }

  stop(): Promise<void> {
    this.#isOver = true;
    return this.#writing;
  }

  async faults({ writesMin, waitMsMax }: Progress): Promise<readonly string[]> {
    const stored = await this.#read();
    const lost = this.acknowledged.filter((number) => !stored.has(number));
    const { length } = this.acknowledged;
    return [
      ...this.#faults,
      ...lost.map((number) => `${this.#key} lost write ${number}`),
      ...(length < writesMin ? [`${this.#key} got ${length} acknowledgements, but needs ${writesMin}`] : []),
      ...this.waitsMs.filter((ms) => ms > waitMsMax).map((ms) => `${this.#key} waited ${ms} ms, but the limit is ${waitMsMax}`),
    ];
  }

  /** A member may still be catching up. */
  async #read(attempts = 120): Promise<ReadonlySet<number>> {
    try {
      const client = await this.#connect();
      const reply = await client.ask('SMEMBERS', this.#key).finally(() => client.close());
      return new Set(
        reply.type === 'array' ? reply.items.map((item) => (item.type === 'bulk' ? Number(item.bytes.toString()) : -1)) : [],
      );
    } catch (error) {
      if (attempts === 0) throw error;
      await sleep(1000);
      return this.#read(attempts - 1);
    }
  }
}
