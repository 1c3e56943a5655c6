/**
 * The soak test (rule S17): fills a cache, and then runs random mixes of workloads. Meanwhile, a witness on each member keeps writing
 * short values, which must all succeed and survive. The caller watches the members' memory.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { present } from '../../../src/base/assert.ts';
import { SeededRandom } from '../../../src/base/random.ts';
import { describeOutcome, RespClient } from '../resp-client.ts';
import type { RespAddress } from '../resp-client.ts';
import { LoadClient } from './load-client.ts';
import { cached, DOCUMENT, RANKING, WORKLOADS } from './workloads.ts';
import type { Episode, Workload } from './workloads.ts';

const EPISODE_MS = 6000;
const WORKLOADS_AT_ONCE = 3;
const WITNESS_PAUSE_MS = 50;

export interface SoakOptions {
  readonly addresses: readonly RespAddress[];
  readonly password: string;
  readonly seed: number;
  /** Every workload runs at least once, however short this is. */
  readonly durationMs: number;
  /** Multiplies the numbers of clients. */
  readonly scale?: number;
  /** Such as other interfaces, or restarts. */
  readonly more?: Readonly<Record<string, Workload>>;
  /** Runs only the workloads with such a name, one at a time. */
  readonly only?: RegExp | undefined;
  readonly onEpisode?: (names: readonly string[]) => void | Promise<void>;
}

export interface SoakReport {
  readonly episodes: number;
  readonly acknowledged: number;
  /** Of the witnesses' writes. */
  readonly medianWaitMs: number;
  readonly longestWaitMs: number;
  /** How often the workloads got each error. */
  readonly errors: Readonly<Record<string, number>>;
  /** What must not happen. */
  readonly faults: readonly string[];
}

export async function runSoak(options: SoakOptions): Promise<SoakReport> {
  const { addresses, password, scale = 1 } = options;
  const random = new SeededRandom(options.seed);
  const errors: Record<string, number> = {};
  const onError = (message: string): void => {
    const kind = message.replaceAll(/\d+/g, 'N');
    errors[kind] = (errors[kind] ?? 0) + 1;
  };
  let keys = 0;
  const newKey = (): string => `key:${(keys += 1)}`;
  await fill(present(addresses[0], 'a member'), password, newKey, onError);
  const witnesses = addresses.map((address, number) => new Witness(address, password, `witness:${number}`));
  const workloads = Object.entries({ ...WORKLOADS, ...options.more }).filter(([name]) => options.only?.test(name) ?? true);
  const failures: string[] = [];
  const runEpisode = async (chosen: readonly Workload[]): Promise<void> => {
    const clients: LoadClient[] = [];
    let isOver = false;
    const episodeOf = (own: SeededRandom): Episode => ({
      random: own,
      isOver: () => isOver,
      connect: () => {
        const client = new LoadClient(present(addresses[own.below(addresses.length)], 'a member'), password, onError);
        if (isOver) client.socket.destroy();
        clients.push(client);
        return client;
      },
      newKey,
      scale,
    });
    const running = chosen.map((run) =>
      run(episodeOf(new SeededRandom(random.uint32()))).catch((error: unknown) =>
        failures.push(`a workload failed: ${String(error)}`),
      ),
    );
    await sleep(EPISODE_MS);
    isOver = true;
    for (const { socket } of clients) socket.destroy();
    await Promise.all(running);
  };
  const endMs = Date.now() + options.durationMs;
  const length = options.only ? 1 : WORKLOADS_AT_ONCE;
  let episodes = 0;
  try {
    do {
      for (const left = [...workloads]; left.length > 0; episodes += 1) {
        const chosen = Array.from({ length }, () => left.splice(random.below(left.length || 1), 1)).flat();
        await runEpisode(chosen.map(([, run]) => run));
        await options.onEpisode?.(chosen.map(([name]) => name));
      }
    } while (Date.now() < endMs);
  } finally {
    await Promise.all(witnesses.map((witness) => witness.stop()));
  }
  const faults = (await Promise.all(witnesses.map((witness) => witness.faults()))).flat();
  const waitsMs = witnesses.flatMap((witness) => witness.waitsMs).sort((left, right) => left - right);
  return {
    episodes,
    acknowledged: witnesses.reduce((sum, { acknowledged }) => sum + acknowledged.length, 0),
    medianWaitMs: waitsMs[waitsMs.length >> 1] ?? 0,
    longestWaitMs: waitsMs.at(-1) ?? 0,
    errors,
    // A cache can always evict.
    faults: [...failures, ...faults, ...Object.keys(errors).filter((message) => message.includes('OOM'))],
  };
}

async function fill(address: RespAddress, password: string, newKey: () => string, onError: (message: string) => void) {
  const control = await RespClient.connect({ ...address, password, commandTimeoutMs: 60_000 });
  const client = new LoadClient(address, password, onError);
  await control.ask('CONFIG', 'SET', 'maxmemory-policy', 'volatile-lru');
  await control.ask('SET', DOCUMENT.key, Buffer.alloc(DOCUMENT.bytes, 'd'));
  for (let first = 0; first < RANKING.members; first += 2000) {
    const pairs = Array.from({ length: 2000 }, (_, at) => [first + at, `member:${first + at}`]);
    await client.run([['ZADD', RANKING.key, ...pairs.flat()]]);
  }
  const hasEvicted = async (): Promise<boolean> => {
    const info = await control.ask('INFO', 'stats');
    return info.type === 'bulk' && !info.bytes.includes('evicted_keys:0\r');
  };
  while (!(await hasEvicted()))
    if (!(await client.run(Array.from({ length: 400 }, () => cached(newKey(), 7000)))))
      throw new Error('failed to fill the cache');
  client.socket.destroy();
  control.close();
}

class Witness {
  readonly acknowledged: number[] = [];
  readonly waitsMs: number[] = [];
  readonly #connect: () => Promise<RespClient>;
  readonly #key: string;
  readonly #faults: string[] = [];
  readonly #writing: Promise<void>;
  #isOver = false;

  constructor(address: RespAddress, password: string, key: string) {
    this.#connect = () => RespClient.connect({ ...address, password, commandTimeoutMs: 60_000, connectTimeoutMs: 20_000 });
    this.#key = key;
    this.#writing = this.#write();
  }

  async #write(): Promise<void> {
    let client: RespClient | null = null;
    for (let number = 0; !this.#isOver; number += 1) {
      await sleep(WITNESS_PAUSE_MS);
      // Its member may be restarting.
      if (!client?.isOpen) client = await this.#connect().catch(() => null);
      const startMs = Date.now();
      const outcome = await client?.call('SADD', this.#key, number);
      if (outcome?.type !== 'replied') continue;
      this.waitsMs.push(Date.now() - startMs);
      if (outcome.reply.type !== 'error') this.acknowledged.push(number);
      else if (!/^(LOADING|UNKNOWNOUTCOME)/.test(outcome.reply.message)) this.#faults.push(describeOutcome(outcome));
    }
    client?.close();
  }

  stop(): Promise<void> {
    this.#isOver = true;
    return this.#writing;
  }

  async faults(): Promise<readonly string[]> {
    const stored = await this.#read();
    const lost = this.acknowledged.filter((number) => !stored.has(number));
    return [...this.#faults, ...lost.map((number) => `${this.#key} lost write ${number}`)];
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
