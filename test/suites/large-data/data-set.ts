/** Much data that is quick to write and to check, and a load that overwrites it. Each value names its key and its version. */
import { Redis } from 'ioredis';
import { randomBytes, randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { waitFor } from '../../scenarios/kubernetes.ts';
import type { RespAddress } from '../../support/resp-client.ts';
import { countOf } from '../../support/runner.ts';

export const MIB = 1024 * 1024;
export const DATA_BYTES = countOf('DATA_MIB', 512) * MIB;
const VALUE_BYTES = countOf('VALUE_BYTES', 16_384, 16);
const LOAD_BYTES_PER_SECOND = countOf('LOAD_KIB', 2048) * 1024;
/** For each step. Only a hang takes this long. */
export const STEP_MS_MAX = 600_000 + (1000 * DATA_BYTES) / MIB;
export const SETTINGS_TEXT = `${DATA_BYTES / MIB} MiB in values of ${VALUE_BYTES} bytes, ${LOAD_BYTES_PER_SECOND / 1024} KiB of writes a second, members of 512Mi.`;

const KEYS = Math.ceil(DATA_BYTES / VALUE_BYTES);
const BATCH_KEYS = Math.min(500, Math.ceil(MIB / VALUE_BYTES));
const CONNECTIONS = 4;
const LOAD_BATCH_KEYS = Math.ceil(LOAD_BYTES_PER_SECOND / VALUE_BYTES / 10);
/** Text that compresses to about half. */
const FILLER = Buffer.from(randomBytes(MIB + VALUE_BYTES).toString('hex'));

export interface Access extends RespAddress {
  readonly password: string;
}

function valueOf(key: number, version: number): Buffer {
  const start = (key * 104_729 + version * 7919) % MIB;
  const value = Buffer.from(FILLER.subarray(start, start + VALUE_BYTES));
  value.writeUInt32LE(key, value.writeUInt32LE(version));
  return value;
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
  acknowledgedBytes = 0;
  /** A write without a reply may take effect at any later time, so its key isn't written again. */
  readonly #doubtful = new Set<number>();
  readonly #versions = new Uint32Array(KEYS);

  async fill(access: Access): Promise<void> {
    await this.#inBatches(access, async (client, keys) => {
      await waitFor('a batch is written', () => Promise.all(keys.map((key) => client.set(`big:${key}`, valueOf(key, 0)))));
    });
  }

  /** Overwrites this much, as fast as possible. */
  async rewrite(access: Access, bytes: number): Promise<void> {
    for (let left = Math.ceil(bytes / VALUE_BYTES); left > 0; left -= KEYS)
      await this.#inBatches(
        access,
        (client, keys) => Promise.all(keys.map((key) => this.#overwrite(client, key))),
        Math.min(left, KEYS),
      );
  }

  /** Overwrites random keys while `act` runs. */
  async underLoad(access: Access, act: () => Promise<void>): Promise<void> {
    const ending = new AbortController();
    const load = withClient(access, async (client) => {
      while (!ending.signal.aborted) {
        const keys = new Set(Array.from({ length: client.status === 'ready' ? LOAD_BATCH_KEYS : 0 }, () => randomInt(KEYS)));
        await Promise.all([sleep(100), ...[...keys].map((key) => this.#overwrite(client, key))]);
      }
    });
    try {
      await act();
    } finally {
      ending.abort();
      await load;
    }
  }

  async #overwrite(client: Redis, key: number): Promise<void> {
    if (this.#doubtful.has(key)) return;
    const version = (this.#versions[key] ?? 0) + 1;
    if ((await client.set(`big:${key}`, valueOf(key, version)).catch(() => null)) === null) this.#doubtful.add(key);
    else {
      this.#versions[key] = version;
      this.acknowledgedBytes += VALUE_BYTES;
    }
  }

  /** What is acknowledged now, for `verify`. */
  mark(): Uint32Array {
    return this.#versions.slice();
  }

  /** Reads everything. @throws unless each key has its version in `mark`, or a later one that was written */
  async verify(access: Access, mark: Uint32Array = this.#versions): Promise<void> {
    await this.#inBatches(access, async (client, keys) => {
      const values = await waitFor('a batch is read', () => Promise.all(keys.map((key) => client.getBuffer(`big:${key}`))));
      for (const [at, key] of keys.entries()) {
        const version = values[at]?.readUInt32LE() ?? -1;
        const [least, most] = [mark[key] ?? 0, (this.#versions[key] ?? 0) + Number(this.#doubtful.has(key))];
        if (version < least || version > most)
          throw new Error(`big:${key} has version ${version} instead of ${least} to ${most}`);
        if (!values[at]?.equals(valueOf(key, version))) throw new Error(`big:${key} has a value that was never written`);
      }
    });
  }

  async #inBatches(
    access: Access,
    act: (client: Redis, keys: readonly number[]) => Promise<unknown>,
    count = KEYS,
  ): Promise<void> {
    let next = 0;
    const work = async (client: Redis): Promise<void> => {
      while (next < count)
        await act(
          client,
          Array.from({ length: Math.min(BATCH_KEYS, count - next) }, () => next++),
        );
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, () => withClient(access, work)));
  }
}
