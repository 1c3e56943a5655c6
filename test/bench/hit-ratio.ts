/**
 * Compares the hit ratio with Valkey's. Both hold the same number of keys, and get the same requests at the same pace: a GET, and after a
 * miss a SET. The popularity of the keys follows Zipf's law, and a quarter of the requests are scans over keys that nobody asks for again.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { SeededRandom } from '../../src/base/random.ts';
import { startValkey } from '../support/newer-servers.ts';
import { freePort } from '../support/redis-server.ts';
import { table } from '../support/report.ts';
import type { Row } from '../support/report.ts';
import { RespClient } from '../support/resp-client.ts';
import { chosen, countOf, PROGRAM } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';
import { ServedStore } from '../support/served-store.ts';

const VALUE = 'v'.repeat(200);
const BATCH = 250;
const ZIPF_EXPONENT = 0.9;
const KEYS_PER_CACHED_KEY = 10;
/** In each period, the requests ask for four times as many keys as the cache holds, and the last of those quarters is a scan. */
const PERIOD_QUARTERS = 4;
const WARM_UP_PERIODS = 2;

const nameOf = (kind: string, number: number): string => `${kind}:${String(number).padStart(9, '0')}`;

function zipf(keys: number, random: SeededRandom): () => string {
  const rest = 1 - ZIPF_EXPONENT;
  return () => nameOf('page', Math.floor((1 + (random.below(2 ** 30) / 2 ** 30) * (keys ** rest - 1)) ** (1 / rest)));
}

async function infoOf(client: RespClient, field: string): Promise<number> {
  const reply = await client.ask('INFO');
  return Number(
    new RegExp(`^${field}[:=](\\d+)`, 'm').exec(reply.type === 'bulk' ? String(reply.bytes).replace('db0:', '') : '')?.[1],
  );
}

/** Returns the number of hits. */
async function request(client: RespClient, keys: readonly string[]): Promise<number> {
  const reply = await client.ask('MGET', ...keys);
  const missed = keys.filter((_, at) => reply.type !== 'array' || reply.items[at]?.type !== 'bulk');
  const stored = missed.length > 0 ? await client.ask('MSET', ...missed.flatMap((key) => [key, VALUE])) : null;
  if (stored?.type === 'error') throw new Error(stored.message);
  return keys.length - missed.length;
}

/** Sets `maxmemory` to what this many keys need, and leaves the cache full of keys that nobody asks for. */
async function limit(client: RespClient, policy: string, cached: number): Promise<void> {
  await client.ask('CONFIG', 'SET', 'maxmemory', 0, 'maxmemory-policy', policy);
  await client.ask('FLUSHALL');
  for (let first = 0; first < cached; first += BATCH)
    await request(
      client,
      Array.from({ length: BATCH }, (_, at) => nameOf('fill', first + at)),
    );
  await client.ask('CONFIG', 'SET', 'maxmemory', await infoOf(client, 'used_memory'));
}

async function compare(clients: readonly RespClient[], policy: string, cached: number, periods: number): Promise<Row> {
  for (const client of clients) await limit(client, policy, cached);
  const popular = zipf(KEYS_PER_CACHED_KEY * cached, new SeededRandom(1));
  const hits = clients.map(() => 0);
  const [startMs, total] = [performance.now(), (WARM_UP_PERIODS + periods) * PERIOD_QUARTERS * cached];
  for (let first = 0; first < total; first += BATCH) {
    const isScan = Math.floor(first / cached) % PERIOD_QUARTERS === PERIOD_QUARTERS - 1;
    const keys = Array.from({ length: BATCH }, (_, at) => (isScan ? nameOf('scan', first + at) : popular()));
    const found = await Promise.all(clients.map((client) => request(client, keys)));
    if (first >= WARM_UP_PERIODS * PERIOD_QUARTERS * cached) found.forEach((count, at) => (hits[at] = (hits[at] ?? 0) + count));
  }
  const ratios = hits.map((count) => `${((100 * count) / (periods * PERIOD_QUARTERS * cached)).toFixed(1)}%`);
  const held = await Promise.all(clients.map((client) => infoOf(client, 'keys')));
  return [policy, ...ratios, held.join(' and '), ((performance.now() - startMs) / 1000).toFixed(0)];
}

export async function main(run: Run): Promise<void> {
  const [cached, periods] = [countOf('KEYS', 50_000, BATCH), countOf('ROUNDS', 4)];
  const [folder, port] = [mkdtempSync(join(tmpdir(), 'quorate-hits-')), await freePort()];
  run.defer(() => rmSync(folder, { recursive: true, force: true }));
  const store = new ServedStore([process.execPath, resolve(PROGRAM), 'serve', '--port', String(port)], folder);
  run.defer(() => store.stop());
  const valkey = await startValkey();
  run.defer(() => valkey.stop());
  await store.ready();
  const clients = await Promise.all(
    [port, valkey.port].map((each) => RespClient.connect({ host: '127.0.0.1', port: each, commandTimeoutMs: 60_000 })),
  );
  run.defer(() => clients.forEach((client) => client.close()));
  const rows: Row[] = [];
  for (const policy of chosen(['allkeys-lru', 'allkeys-lfu', 'allkeys-random']))
    rows.push(await compare(clients, policy, cached, periods));
  run.report(table(['Hit ratio', 'Quorate', 'Valkey', 'keys held', 'seconds'], rows));
}
