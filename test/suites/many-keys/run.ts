/**
 * `quorate serve` takes millions of small keys with 512 MiB, and is killed ten times meanwhile. Reading all keys in random order would take
 * hours. So the changed keys and a sample are read from the member, and all keys from a Redis that has loaded its export.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { freePorts } from '../../support/ports.ts';
import { startRedisServer } from '../../support/redis-server.ts';
import { table } from '../../support/report.ts';
import { countOf, PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { askStore, ServedStore } from '../../support/served-store.ts';
import { add, addChange, addRead, addWrite, CHANGE_PERIOD, keyOf, versionOf } from './keys.ts';
import type { Exchange } from './keys.ts';
import { EXCHANGES_AT_ONCE, pipeline } from './pipeline.ts';

const MEMORY_MIB = 512;
const KILLS = 10;
const BATCH_KEYS = 500;
const SAMPLE_PERIOD = 997;

export async function main(run: Run): Promise<void> {
  const count = Math.ceil(countOf('KEYS', 30_000_000, 100_000) / BATCH_KEYS) * BATCH_KEYS;
  const [home, [port = 0]] = [mkdtempSync(join(tmpdir(), 'quorate-many-')), await freePorts(1)];
  run.defer(() => rmSync(home, { recursive: true, force: true }));
  const start = async (): Promise<ServedStore> => {
    const store = new ServedStore(
      [process.execPath, resolve(PROGRAM), 'serve', '--port', String(port), '--memory', `${MEMORY_MIB}Mi`],
      home,
    );
    run.defer(() => store.stop());
    return store.ready();
  };
  let [store, written, peakMib] = [await start(), 0, 0];
  for (let kill = 1; kill <= KILLS; kill += 1) {
    const [{ child, closed }, killAt] = [store, Math.round((count * kill) / (KILLS + 0.5) / BATCH_KEYS) * BATCH_KEYS];
    const pid = memberOf(store);
    await pipeline(port, writes(written, count), () => {
      if ((written += BATCH_KEYS) !== killAt) return;
      peakMib = Math.max(peakMib, peakMibOf(pid));
      process.kill(-(child.pid ?? NaN), 'SIGKILL');
    });
    if (written < killAt) throw new Error(`the member closed the connection after ${written} keys:\n${store.output}`);
    await closed;
    say(`kill ${kill} after ${written} keys; peak memory ${peakMib} MiB`);
    store = await start();
    const readyMs = performance.now();
    await undoUnanswered(port, written);
    say(`restarted; the first writes took ${Math.round(performance.now() - readyMs)} ms`);
  }
  await complete(port, writes(written, count));
  say('reading the changed keys and a sample');
  await complete(
    port,
    reads(count, (number) => versionOf(number, count) !== 1 || number % SAMPLE_PERIOD === 0),
  );
  say('exporting');
  await run.prepare(process.execPath, [PROGRAM, 'export', `redis://127.0.0.1:${port}`, '--out', join(home, 'dump.rdb')]);
  peakMib = Math.max(peakMib, peakMibOf(memberOf(store)));
  await store.stop();
  await checkExport(run, home, count);
  run.report(table(['keys written and checked', 'kills', 'peak memory, MiB'], [[count, KILLS, peakMib]]));
  if (peakMib >= MEMORY_MIB) run.fail(`the member used more than ${MEMORY_MIB} MiB`);
}

async function checkExport(run: Run, folder: string, count: number): Promise<void> {
  say('reading all keys from the export');
  const redis = await startRedisServer(['--dir', folder]);
  run.defer(() => redis.stop());
  while ((await askStore(redis, 'PING')) !== 'PONG') await sleep(1000);
  await complete(
    redis.port,
    reads(count, () => true),
  );
}

function* writes(first: number, count: number): Generator<Exchange> {
  for (let start = first; start < count; start += BATCH_KEYS) {
    const exchange = { sent: '', expected: '' };
    for (let number = start; number < start + BATCH_KEYS; number += 1) {
      addWrite(exchange, number, 1);
      if (number % 2 === 0) addChange(exchange, number / 2, count);
    }
    yield exchange;
  }
}

/** Any of the unanswered batches may have taken effect. This restores their keys, so that they can be sent again. */
async function undoUnanswered(port: number, written: number): Promise<void> {
  const added = Array.from({ length: EXCHANGES_AT_ONCE * BATCH_KEYS }, (_, at) => written + at);
  const changed = added.map((number) => number / 2).filter((number) => versionOf(number, Infinity) !== 1);
  const exchange = { sent: '', expected: '' };
  const client = new Redis({ port, retryStrategy: () => null });
  await client.del([...added, ...changed].map(keyOf)).finally(() => client.disconnect());
  for (const number of changed) addWrite(exchange, number, 1);
  await complete(port, [exchange, sizeCheck(written)].values());
}

function* reads(count: number, isWanted: (number: number) => boolean): Generator<Exchange> {
  yield sizeCheck(count);
  for (let number = 0; number < count;) {
    const exchange = { sent: '', expected: '' };
    for (; number < count && exchange.sent.length < 64 * BATCH_KEYS; number += 1)
      if (isWanted(number)) addRead(exchange, number, count);
    if (exchange.sent !== '') yield exchange;
  }
}

function sizeCheck(count: number): Exchange {
  const exchange = { sent: '', expected: '' };
  add(exchange, ['DBSIZE'], `:${count - Math.ceil(count / 2 / CHANGE_PERIOD)}\r\n`);
  return exchange;
}

async function complete(port: number, exchanges: Iterator<Exchange>): Promise<void> {
  if (!(await pipeline(port, exchanges))) throw new Error('the server closed the connection');
}

function memberOf({ child }: ServedStore): number {
  return Number(execFileSync('pgrep', ['-P', String(child.pid), '-f', 'member-1.yaml']));
}

function peakMibOf(pid: number): number {
  return Math.ceil(Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024);
}

function say(text: string): void {
  console.log(`${process.uptime().toFixed(0).padStart(6)} s  ${text}`);
}
