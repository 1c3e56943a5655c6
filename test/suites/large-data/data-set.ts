/** Much data that can be checked, and a load that overwrites it. */
import { Redis } from 'ioredis';
import { randomInt } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { waitFor } from '../../scenarios/kubernetes.ts';
import type { RespAddress } from '../../support/resp-client.ts';
import { countOf } from '../../support/runner.ts';
import { largeValues } from './records.ts';
import type { Records } from './records.ts';

export const MIB = 1024 * 1024;
export const DATA_BYTES = countOf('DATA_MIB', 512) * MIB;
/** For each step. Only a hang takes this long. */
export const STEP_MS_MAX = 600_000 + (1000 * DATA_BYTES) / MIB;

const CONNECTIONS = 4;
/** Of the keys that were never overwritten. */
const SAMPLE_KEYS = 20_000;

export interface Access extends RespAddress {
  readonly password: string;
}

async function withClient(access: Access, use: (client: Redis) => Promise<void>): Promise<void> {
  const client = new Redis({
    ...access,
    retryStrategy: () => 200,
    maxRetriesPerRequest: 0,
    commandTimeout: 30_000,
    enableReadyCheck: false,
  });
  await use(client.on('error', () => undefined)).finally(() => client.disconnect());
}

export class DataSet {
  /** Of the load. */
  acknowledgedWrites = 0;
  readonly #records: Records;
  /** A write without a reply may take effect at any later time, so its key isn't written again. */
  readonly #doubtful = new Set<number>();
  readonly #writing = new Set<number>();
  readonly #versions: Uint32Array;
  readonly #waitsMs: number[] = [];
  #acknowledgedAtMs = 0;
  #gapMs = 0;

  constructor(records = largeValues(countOf('VALUE_BYTES', 16_384, 16), countOf('LOAD_KIB', 2048) * 1024)) {
    this.#records = records;
    this.#versions = new Uint32Array(Math.ceil(DATA_BYTES / records.bytes));
  }

  get acknowledgedBytes(): number {
    return this.acknowledgedWrites * this.#records.bytes;
  }

  get description(): string {
    return `${DATA_BYTES / MIB} MiB in ${this.#versions.length} ${this.#records.description}`;
  }

  /** The longest time without an acknowledged write since the last call. */
  takeGapMs(): number {
    this.#endGap();
    const gapMs = this.#gapMs;
    this.#gapMs = 0;
    return gapMs;
  }

  /** How long each write of the load has waited since the last call. */
  takeWaitsMs(): readonly number[] {
    return this.#waitsMs.splice(0);
  }

  async fill(access: Access): Promise<void> {
    const records = this.#records;
    await this.#inBatches(access, this.#versions.keys(), async (client, keys) => {
      const commands = keys.map((key) => ['set', records.nameOf(key), records.valueOf(key, 0)]);
      await waitFor('a batch is written', async () => {
        const replies = await client.pipeline(commands).exec();
        for (const [error] of replies ?? []) if (error) throw error;
        return replies;
      });
    });
  }

  /** Overwrites this share of the keys, as fast as possible. */
  async rewrite(access: Access, share: number): Promise<void> {
    const first = this.#versions.subarray(0, Math.ceil(share * this.#versions.length)).keys();
    await this.#inBatches(access, first, (client, keys) => Promise.all(keys.map((key) => this.#overwrite(client, key))));
  }

  /** Overwrites random keys while `act` runs, with one connection to each address. */
  async underLoad(addresses: Access | readonly Access[], act: () => Promise<void>): Promise<void> {
    const [ending, { keys, intervalMs }] = [new AbortController(), this.#records.load];
    const write = async (client: Redis): Promise<void> => {
      while (!ending.signal.aborted) {
        const chosen = Array.from({ length: client.status === 'ready' ? keys : 0 }, () => randomInt(this.#versions.length));
        await Promise.all([sleep(intervalMs), ...chosen.map((key) => this.#overwrite(client, key))]);
      }
    };
    const load = Promise.all([addresses].flat().map((access) => withClient(access, write)));
    try {
      await act();
    } finally {
      ending.abort();
      await load;
    }
  }

  async #overwrite(client: Redis, key: number): Promise<void> {
    if (this.#doubtful.has(key) || this.#writing.has(key)) return;
    const [version, startMs] = [(this.#versions[key] ?? 0) + 1, performance.now()];
    this.#writing.add(key);
    const reply = await client.set(this.#records.nameOf(key), this.#records.valueOf(key, version)).catch(() => null);
    this.#writing.delete(key);
    if (reply === null) this.#doubtful.add(key);
    else {
      this.#versions[key] = version;
      this.acknowledgedWrites += 1;
      this.#waitsMs.push(performance.now() - startMs);
      this.#endGap();
    }
  }

  #endGap(): void {
    const nowMs = performance.now();
    this.#gapMs = Math.max(this.#gapMs, nowMs - this.#acknowledgedAtMs);
    this.#acknowledgedAtMs = nowMs;
  }

  /** What is acknowledged now, for `verify`. */
  mark(): Uint32Array {
    return this.#versions.slice();
  }

  /** Reads everything. @throws unless each key has its version in `mark`, or a later one that was written */
  async verify(access: Access, mark: Uint32Array = this.#versions): Promise<void> {
    await this.#check(access, this.#versions.keys(), mark);
  }

  /** Like `verify`, but it counts the keys, and reads only those that were overwritten and a random sample of the others. */
  async verifySample(access: Access, mark: Uint32Array = this.#versions): Promise<void> {
    const wanted = this.#versions.length;
    await withClient(access, async (client) => {
      const count = await waitFor('the keys are counted', () => client.dbsize());
      if (count !== wanted) throw new Error(`the copy has ${count} keys instead of ${wanted}`);
    });
    const keys = new Set(this.#doubtful);
    for (const [key, version] of this.#versions.entries()) if (version > 0 || randomInt(wanted) < SAMPLE_KEYS) keys.add(key);
    await this.#check(access, keys.values(), mark);
  }

  async #check(access: Access, all: Iterator<number>, mark: Uint32Array): Promise<void> {
    const records = this.#records;
    await this.#inBatches(access, all, async (client, keys) => {
      const values = await waitFor('a batch is read', () =>
        Promise.all(keys.map((key) => client.getBuffer(records.nameOf(key)))),
      );
      for (const [at, key] of keys.entries()) {
        const [name, value] = [records.nameOf(key), values[at]];
        if (!value) throw new Error(`${name} is missing`);
        const version = records.versionOf(value);
        const [least, most] = [mark[key] ?? 0, (this.#versions[key] ?? 0) + Number(this.#doubtful.has(key))];
        if (version < least || version > most) throw new Error(`${name} has version ${version} instead of ${least} to ${most}`);
        if (!value.equals(records.valueOf(key, version))) throw new Error(`${name} has a value that was never written`);
      }
    });
  }

  async #inBatches(
    access: Access,
    all: Iterator<number>,
    act: (client: Redis, keys: readonly number[]) => Promise<unknown>,
  ): Promise<void> {
    const length = Math.min(500, Math.ceil(MIB / this.#records.bytes));
    const nextBatch = (): readonly number[] =>
      Array.from({ length }, () => all.next()).flatMap((next) => (next.done === true ? [] : [next.value]));
    const work = async (client: Redis): Promise<void> => {
      for (let keys = nextBatch(); keys.length > 0; keys = nextBatch()) await act(client, keys);
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, () => withClient(access, work)));
  }
}
