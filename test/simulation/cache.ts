/**
 * Makes the simulated cluster a full cache whose members run out of memory from time to time (rule S17). Its own keys may be evicted, but
 * never change. The keys of the other clients aren't evictable, so their checks apply as always.
 */
import type { Random } from '../../src/base/random.ts';
import { ClientConnection } from './client-connection.ts';
import type { Machine } from './machine.ts';
import type { Endpoint, Network } from './network.ts';

export const CACHE_EVICTION = { policy: 'allkeys-lru', prefixes: ['cache:'] } as const;
export const CACHE_DATA_BYTES_MAX = 512 * 1024;

const TIMEOUT_MS = 8000;
const THINK_MS = 1500;
const SHORTAGE_MS_MAX = 6000;
/** On a page, on a shelf, in blocks, and long enough to ask for memory. */
const VALUE_BYTES = [500, 3000, 20_000, 100_000];

export interface CacheWorld {
  readonly network: Network;
  readonly machines: readonly Machine[];
  readonly counters: { count(what: string): void };
}

/** No history has the writes of these keys. */
export const isCacheKey = (key: string): boolean => key.startsWith('cache:');

const keyOf = (number: number): string => `cache:${number}`;
const valueOf = (number: number): string => ''.padEnd(VALUE_BYTES[number % VALUE_BYTES.length] ?? 0, `${number},`);

export class Cache {
  readonly #world: CacheWorld;
  readonly #random: Random;
  readonly #acknowledged: number[] = [];
  #isStopped = false;

  constructor(world: CacheWorld, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  /** @throws if a value has changed, or if a write fails with OOM */
  async run(): Promise<void> {
    await Promise.all([this.#use(), this.#causeShortages()]);
  }

  stop(): void {
    this.#isStopped = true;
  }

  #anyMachine(): Machine | undefined {
    const up = this.#world.machines.filter(({ isUp }) => isUp);
    return up[this.#random.below(Math.max(1, up.length))];
  }

  async #use(): Promise<void> {
    const { network, counters } = this.#world;
    const endpoint: Endpoint = { host: 'cache-user', isAlive: true, deliver: (act) => act() };
    for (let number = 0; !this.#isStopped; number += 1) {
      await network.scheduler.sleep(this.#random.fraction() * THINK_MS);
      const machine = this.#anyMachine();
      if (machine?.node?.serving?.replica.state.eviction.isEnabled !== true) continue;
      const connection = new ClientConnection(network, endpoint, machine.name, TIMEOUT_MS);
      if (!(await connection.opened)) continue;
      const earlier = this.#acknowledged.at(-1 - this.#random.below(40));
      const [set, get] = await Promise.all(
        connection.send([
          ['SET', keyOf(number), valueOf(number)],
          ['GET', keyOf(earlier ?? number)],
        ]),
      );
      connection.close('the calls are done');
      const [written, read] = [set, get].map((outcome) => (outcome?.type === 'replied' ? outcome.reply : undefined));
      if (written?.type === 'simple') this.#acknowledged.push(number);
      if (written?.type === 'error' && written.message.startsWith('OOM') && !written.message.includes('disk'))
        throw new Error(`cache: ${written.message}`);
      if (read?.type === 'null' && earlier !== undefined) counters.count('cache: evicted keys read');
      if (read?.type !== 'bulk') continue;
      if (read.bytes.toString() !== valueOf(earlier ?? number)) throw new Error(`cache: ${keyOf(earlier ?? number)} has changed`);
      counters.count('cache: values read');
    }
  }

  /** The member has as little capacity as with data above its limit, and requests take all of that. */
  async #causeShortages(): Promise<void> {
    const { network, counters } = this.#world;
    while (!this.#isStopped) {
      const memories = [this.#anyMachine(), this.#anyMachine()].flatMap((machine) => machine?.node?.memory ?? []);
      for (const memory of memories) {
        Object.defineProperty(memory, 'capacityBytes', { value: memory.poolBytes / 2 });
        memory.addRequest(memory.poolBytes / 4);
      }
      await network.scheduler.sleep(this.#random.fraction() * SHORTAGE_MS_MAX);
      for (const memory of memories) {
        if (memory.claims.waiting > 0) counters.count('cache: requests waited for memory');
        memory.addRequest(-memory.poolBytes / 4);
      }
      await network.scheduler.sleep(this.#random.fraction() * SHORTAGE_MS_MAX);
    }
  }
}
