/** Keeps writing new keys and objects to whichever site takes them, and finds those that a site lacks. */
import { setTimeout as sleep } from 'node:timers/promises';
import { RespClient } from '../../support/resp-client.ts';
import { responseOf } from '../../support/s3-client.ts';
import type { Endpoints } from './site.ts';

export const BUCKET = 'orders';
const OBJECT_BYTES = 100_000;
const CALL_MS = 5000;
const PAUSE_MS = { key: 10, object: 300 } as const;
const READS_AT_ONCE = 500;
const READ_ATTEMPTS_MAX = 3;

export interface Write {
  readonly kind: keyof typeof PAUSE_MS;
  readonly name: string;
  readonly site: string;
  readonly acknowledgedAtMs: number;
}

export const contentOf = (name: string): Buffer => Buffer.alloc(OBJECT_BYTES, `${name} `);

export class Load {
  readonly writes: Write[] = [];
  readonly #writers: readonly Promise<void>[];
  #count = 0;
  #isStopped = false;

  constructor(sites: readonly Endpoints[]) {
    this.#writers = sites.flatMap((site) => [this.#writeKeys(site), this.#writeObjects(site)]);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#writers);
  }

  async #writeKeys({ site, redis }: Endpoints): Promise<void> {
    let client: RespClient | null = null;
    await this.#repeat('key', site, async (name) => {
      if (!client?.isOpen) client = await RespClient.connect({ ...redis, commandTimeoutMs: CALL_MS, connectTimeoutMs: CALL_MS });
      const outcome = await client.call('INCR', name);
      return outcome.type === 'replied' && outcome.reply.type === 'integer';
    });
  }

  async #writeObjects({ site, s3 }: Endpoints): Promise<void> {
    await this.#repeat('object', site, async (name) => {
      const request = { method: 'PUT', body: contentOf(name), signal: AbortSignal.timeout(CALL_MS) };
      return (await responseOf(await s3.signer.fetch(`${s3.endpoint}/${BUCKET}/${name}`, request))).status === 200;
    });
  }

  async #repeat(kind: Write['kind'], site: string, write: (name: string) => Promise<boolean>): Promise<void> {
    while (!this.#isStopped) {
      const name = `${kind}-${(this.#count += 1)}`;
      const isAcknowledged = await write(name).catch(() => false);
      if (isAcknowledged) this.writes.push({ kind, name, site, acknowledgedAtMs: Date.now() });
      await sleep(isAcknowledged ? PAUSE_MS[kind] : 200);
    }
  }
}

/** A member holds a read only for a short time, which a busy machine can exceed. A slot that stays unavailable still fails the run. */
async function read(client: RespClient, key: string, attempt = 1): ReturnType<RespClient['ask']> {
  const startMs = Date.now();
  try {
    return await client.ask('GET', key);
  } catch (error) {
    if (attempt === READ_ATTEMPTS_MAX || !String(error).includes('-LOADING')) throw error;
    console.log(`reading ${key} again after ${Date.now() - startMs} ms: ${String(error)}`);
    return read(client, key, attempt + 1);
  }
}

/** @throws if the site has a key that was counted twice, or an object with the wrong content */
export async function missingIn({ redis, s3 }: Endpoints, writes: readonly Write[]): Promise<readonly Write[]> {
  const client = await RespClient.connect({ ...redis, commandTimeoutMs: 60_000 });
  const exists = async ({ kind, name }: Write): Promise<boolean> => {
    if (kind === 'key') {
      const reply = await read(client, name);
      if (reply.type === 'bulk' && reply.bytes.toString() !== '1') throw new Error(`${name} is ${reply.bytes.toString()}`);
      return reply.type === 'bulk';
    }
    const { outcome, bytes } = await s3.ask(`GET /${BUCKET}/${name}`);
    if (outcome === 'NoSuchKey') return false;
    if (!bytes.equals(contentOf(name))) throw new Error(`${name} lacks its content: ${outcome}`);
    return true;
  };
  const missing: Write[] = [];
  const check = async (write: Write): Promise<void> => {
    if (!(await exists(write))) missing.push(write);
  };
  try {
    const keys = writes.filter(({ kind }) => kind === 'key');
    while (keys.length > 0) await Promise.all(keys.splice(0, READS_AT_ONCE).map(check));
    for (const write of writes) if (write.kind === 'object') await check(write);
  } finally {
    client.close();
  }
  return missing;
}
