/**
 * The soak test (rule S17): fills a cache, and then runs random mixes of workloads. Meanwhile, a witness on each member keeps writing
 * short values, which must not wait too long, and must survive. The caller watches the members' memory.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { present } from '../../../src/base/assert.ts';
import { SeededRandom } from '../../../src/base/random.ts';
import { RespClient } from '../resp-client.ts';
import type { RespAddress } from '../resp-client.ts';
import { LoadClient } from './load-client.ts';
import type { Progress } from './witness.ts';
import { WitnessThread } from './witness-thread.ts';
import type { Testimony } from './witness-thread.ts';
import { cached, DOCUMENT, RANKING, WORKLOADS } from './workloads.ts';
import type { Episode, Workload } from './workloads.ts';

const EPISODE_MS = 6000;
const WORKLOADS_AT_ONCE = 3;
/** The longest time without an acknowledgement. A member that restarts has to load its data and catch up under the same load. */
const WAIT_MS_MAX = { running: 60_000, restarted: 180_000 } as const;
const EPISODES_PER_WRITE_MAX = 2;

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
  /** Whether one of `more` has restarted the member at this position of `addresses`. */
  readonly wasRestarted?: (position: number) => boolean;
  /** Runs only the workloads with such a name, one at a time. */
  readonly only?: RegExp | undefined;
  readonly onEpisode?: (names: readonly string[], longestWaitsMs: readonly number[]) => void | Promise<void>;
}

export interface SoakReport {
  readonly episodes: number;
  readonly acknowledged: number;
  /** In the order of the addresses. */
  readonly acknowledgedByMember: readonly number[];
  /** Of the witnesses' writes, including their failed attempts. */
  readonly medianWaitMs: number;
  readonly longestWaitMs: number;
  /** The 99th percentiles, in the order of the addresses. */
  readonly p99WaitMsByMember: readonly number[];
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
  const witnesses = new WitnessThread({ addresses, password });
  const workloads = Object.entries({ ...WORKLOADS, ...options.more }).filter(([name]) => options.only?.test(name) ?? true);
  const failures: string[] = [];
  const runEpisode = async (chosen: readonly Workload[]): Promise<void> => {
    const clients: LoadClient[] = [];
    let isOver = false;
    const episodeOf = (own: SeededRandom): Episode => ({
      random: own,
      isOver: () => isOver,
      connect: (secureContext) => {
        const client = new LoadClient(
          present(addresses[own.below(addresses.length)], 'a member'),
          password,
          onError,
          secureContext,
        );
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
  const requiredOf = (position: number): Progress =>
    options.wasRestarted?.(position) === true
      ? { writesMin: 1, waitMsMax: WAIT_MS_MAX.restarted }
      : { writesMin: Math.ceil(episodes / EPISODES_PER_WRITE_MAX), waitMsMax: WAIT_MS_MAX.running };
  try {
    do {
      for (const left = [...workloads]; left.length > 0; episodes += 1) {
        const chosen = Array.from({ length }, () => left.splice(random.below(left.length || 1), 1)).flat();
        const before = await witnesses.soFar();
        await runEpisode(chosen.map(([, run]) => run));
        await options.onEpisode?.(
          chosen.map(([name]) => name),
          (await witnesses.soFar()).map(({ waitsMs }, at) => Math.max(0, ...waitsMs.slice(before[at]?.waitsMs.length))),
        );
      }
    } while (Date.now() < endMs);
    const testimonies = await witnesses.finish(addresses.map((_, position) => requiredOf(position)));
    // A cache can always evict.
    const refusals = Object.keys(errors).filter((message) => message.includes('OOM'));
    const faults = [...failures, ...testimonies.flatMap((each) => each.faults), ...refusals];
    return { episodes, ...waitsOf(testimonies), errors, faults };
  } finally {
    await witnesses.close();
  }
}

function waitsOf(testimonies: readonly Testimony[]): Omit<SoakReport, 'episodes' | 'errors' | 'faults'> {
  const waitsMs = testimonies.flatMap((each) => each.waitsMs).sort((left, right) => left - right);
  return {
    acknowledged: testimonies.reduce((sum, { acknowledged }) => sum + acknowledged, 0),
    acknowledgedByMember: testimonies.map(({ acknowledged }) => acknowledged),
    medianWaitMs: waitsMs[waitsMs.length >> 1] ?? 0,
    longestWaitMs: waitsMs.at(-1) ?? 0,
    p99WaitMsByMember: testimonies.map(
      (each) => each.waitsMs.toSorted((left, right) => right - left)[Math.floor(each.waitsMs.length / 100)] ?? 0,
    ),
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
