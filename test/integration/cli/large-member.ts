/** One member with more data than memory, which is killed under load. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { freePorts } from '../../support/ports.ts';
import { buildProgram } from '../../support/program.ts';
import { ServedStore } from '../../support/served-store.ts';

const MIB = 1024 * 1024;
const MEMORY_MIB = 512;
const KILLS = 10;

interface Kind {
  /** For each GiB of data. */
  readonly count: number;
  readonly bytes: number;
  readonly write: (number: number, value: string) => string[];
  /** Its reply must contain the value. */
  readonly read: (number: number) => string[];
}

/** @param mib its part of 5 GiB */
const kind = (mib: number, bytes: number, write: Kind['write'], read: Kind['read']): Kind => ({
  ...{ count: Math.ceil((mib * MIB) / 5 / bytes), bytes, write, read },
});

// prettier-ignore
const KINDS = {
  long: kind(3000, 200_000, (n, value) => ['SET', `long:${n}`, value], (n) => ['GET', `long:${n}`]),
  short: kind(200, 900, (n, value) => ['SET', `short:${n}`, value], (n) => ['GET', `short:${n}`]),
  hashes: kind(400, 8000, (n, value) => ['HSET', `hash:${n % 100}`, `f${n}`, value], (n) => ['HGET', `hash:${n % 100}`, `f${n}`]),
  list: kind(400, 16_000, (_, value) => ['RPUSH', 'list', value], (n) => ['LINDEX', 'list', `${n}`]),
  // Each member is stored twice.
  sorted: kind(280, 2000, (n, value) => ['ZADD', 'sorted', `${n}`, value], (n) => ['ZRANGE', 'sorted', `${n}`, `${n}`, 'BYSCORE']),
  stream: kind(600, 8000, (n, value) => ['XADD', 'stream', `${n + 1}-0`, 'f', value], (n) => ['XRANGE', 'stream', `${n + 1}`, `${n + 1}`]),
};

const valueOf = (name: string, number: number, bytes: number): string => ''.padEnd(bytes, `${name} ${number};`);

let home: string;
let store: ServedStore | undefined;

afterEach(async () => {
  await store?.stop();
  rmSync(home, { recursive: true, force: true });
});

async function start(port: number): Promise<{ client: Redis; pid: number }> {
  const words = `serve --port ${port} --memory ${MEMORY_MIB}Mi --maxmemory 8gb`.split(' ');
  store = await new ServedStore([process.execPath, buildProgram(), ...words], home).ready();
  const client = new Redis({ port, retryStrategy: () => null, maxRetriesPerRequest: 0 }).on('error', () => undefined);
  return { client, pid: Number(execFileSync('pgrep', ['-P', String(store.child.pid), '-f', 'member-1.yaml'])) };
}

const peakMibOf = (pid: number): number => Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
const call = (client: Redis, [name = '', ...words]: string[]): Promise<unknown> => client.call(name, ...words);

async function inBatches(count: number, size: number, act: (number: number) => Promise<unknown>): Promise<void> {
  for (let first = 0; first < count; first += size)
    await Promise.all(Array.from({ length: Math.min(size, count - first) }, (_, at) => act(first + at)));
}

export function testLargeMember(gib: number): void {
  test(
    `512 MiB hold ${gib} GiB of mixed types, and ten kills under load lose no acknowledged write`,
    () => survivesKills(gib),
    1_800_000,
  );
}

async function survivesKills(gib: number): Promise<void> {
  // /tmp may be in memory.
  home = mkdtempSync(join('/var/tmp', 'quorate-large-'));
  const [port = 0] = await freePorts(1);
  let { client, pid } = await start(port);
  for (const [name, { count, bytes, write }] of Object.entries(KINDS))
    await inBatches(gib * count, Math.ceil((2 * MIB) / bytes), (n) => call(client, write(n, valueOf(name, n, bytes))));
  expect(Number(/used_memory:(\d+)/.exec(await client.info('memory'))?.[1])).toBeGreaterThan(gib * 1024 * MIB);
  for (const key of ['sorted', 'stream']) expect(await client.memory('USAGE', key)).toBeGreaterThan((gib * MEMORY_MIB * MIB) / 5);

  const acknowledged: number[] = [];
  const peaks: number[] = [];
  let next = 0;
  const spread = (number: number): string => `${(number * 7919) % (gib * KINDS.sorted.count)}.5`;
  for (let kill = 0; kill < KILLS; kill += 1) {
    const writer = async (own: Redis): Promise<void> => {
      for (let n = next++; ; n = next++) {
        const writes = own
          .multi()
          .set(`new:${n}`, valueOf('new', n, 3000))
          .hset(`hash:${n % 100}`, `new${n}`, n);
        const replies = await writes.zadd('late', spread(n), `new${n}`).exec();
        if (replies?.every(([error]) => !error)) acknowledged.push(n);
      }
    };
    const writers = Promise.allSettled(Array.from({ length: 20 }, () => writer(client)));
    const before = acknowledged.length;
    while (acknowledged.length < before + 200 + 150 * kill) await sleep(20);
    peaks.push(peakMibOf(pid));
    process.kill(-(store?.child.pid ?? NaN), 'SIGKILL');
    await Promise.all([writers, store?.closed]);
    ({ client, pid } = await start(port));
  }

  await inBatches(acknowledged.length, 200, async (at) => {
    const n = acknowledged[at] ?? 0;
    const found = [client.get(`new:${n}`), client.hget(`hash:${n % 100}`, `new${n}`), client.zscore('late', `new${n}`)];
    expect(await Promise.all(found)).toEqual([valueOf('new', n, 3000), `${n}`, spread(n)]);
  });
  for (const [name, { count, bytes, read }] of Object.entries(KINDS)) {
    await inBatches(gib * count, Math.ceil((2 * MIB) / bytes), async (n) => {
      const reply = [await call(client, read(n))].flat(3);
      if (reply.at(-1) !== valueOf(name, n, bytes)) throw new Error(`${read(n).join(' ')} has another value`);
    });
  }
  expect(Math.max(...peaks, peakMibOf(pid))).toBeLessThan(MEMORY_MIB);
  client.disconnect();
}
