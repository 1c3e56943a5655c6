/** Every writing command runs on many cold values, on nearly full volumes (rule S17). `QUORATE_PROGRAM` names another build to test. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, test } from '@jest/globals';
import type { Redis } from 'ioredis';
import { groupsOf } from '../../simulation/volumes/writes.ts';
import { callsOf, COLD_CASES, copiesFor, LAST_COMMAND, POOLS } from '../../support/cold-commands.ts';
import type { ColdCase, Words } from '../../support/cold-commands.ts';
import { takePeakMib } from '../../support/memory-peaks.ts';
import { buildProgram } from '../../support/program.ts';
import { SmallVolumes } from '../../support/small-volumes.ts';
import { eventually } from '../../support/system.ts';

const MIB = 2 ** 20;
const [MEMORY_MIB, VOLUME_BYTES] = [512, 96 * MIB];
/** They don't compress, and take half of the volume. With the top and the pools, the members are close to their limit for data. */
const [IMAGES, IMAGE_BYTES] = [180, MIB / 4];
const PIPELINE = 500;
/** A connection runs one blocking command at a time. */
const CONNECTIONS = 10;
/** The limit for data counts the top, so a write that adds data may have to be repeated until that has cooled. So may any on a busy machine. */
const REFUSED_MS_MAX = 60_000;
const WAIT_MS = 120_000;
const TOO_MUCH = /no room to change this much|no memory to work on|not an integer|not a valid float/;

let volumes: SmallVolumes | undefined;
afterAll(() => volumes?.stop());

async function errorsOf(client: Redis, calls: readonly Words[]): Promise<(string | null)[]> {
  const errorOf = ([name = '', ...words]: Words): Promise<string | null> =>
    client.callBuffer(String(name), ...words).then(() => null, String);
  return Promise.all(calls.map(errorOf));
}

/** Returns the distinct errors that remain. */
async function send(client: Redis, calls: readonly Words[]): Promise<string[]> {
  const remaining = new Set<string>();
  for (let group of groupsOf(calls, PIPELINE)) {
    for (const endMs = Date.now() + REFUSED_MS_MAX; group.length > 0;) {
      const errors = await errorsOf(client, group);
      const isRepeated = (error: string | null): boolean =>
        /OOM command not allowed|LOADING|UNKNOWNOUTCOME/.test(error ?? '') && Date.now() < endMs;
      for (const error of errors) if (error !== null && !isRepeated(error)) remaining.add(error);
      group = group.filter((_, at) => isRepeated(errors[at] ?? null));
      if (group.length > 0) await sleep(100);
    }
    if ([...remaining].some((error) => !TOO_MUCH.test(error))) break;
  }
  return [...remaining];
}

async function fill(client: Redis, pool: string): Promise<void> {
  await client.del('template');
  expect(await send(client, [...(POOLS[pool]?.create('template') ?? [])])).toEqual([]);
  expect(await send(client, copiesFor(pool))).toEqual([]);
}

async function run([client, ...others]: readonly [Redis, ...Redis[]], each: ColdCase): Promise<readonly string[]> {
  if (each.needsFilling) await fill(client, each.pool);
  const dumping = each.name.startsWith('function') ? ['FUNCTION', 'DUMP'] : ['DUMP', 'template'];
  const dump = each.text.includes('<dump>') ? await client.callBuffer(dumping[0] ?? '', dumping[1] ?? '') : undefined;
  const calls = callsOf(each, Buffer.isBuffer(dump) ? dump : undefined);
  const parts = groupsOf(calls, Math.ceil(calls.length / CONNECTIONS));
  const errors = await Promise.all(parts.map((part, at) => send(others[at] ?? client, part)));
  return [...new Set(errors.flat())].filter((error) => !each.mayBeRefused || !TOO_MUCH.test(error));
}

test('S17: after any write on cold values, members are within their memory, and take writes once half of the data is deleted', async () => {
  const own = await SmallVolumes.prepare(process.env['QUORATE_PROGRAM'] ?? buildProgram(), 2, VOLUME_BYTES);
  const { cluster } = (volumes = own);
  await cluster.startAll();
  await cluster.createCluster();
  const leader = await cluster.leader();
  let client = await own.connect(leader);
  const others = await Promise.all(Array.from({ length: CONNECTIONS }, () => own.connect(leader)));
  const statusesOf = () => Promise.all(cluster.members.map((member) => cluster.status(member)));
  const expectWithinLimits = async (after: string, errors: readonly string[] = []): Promise<void> => {
    // The follower's memory counts too. And the leader can't commit anything without it while it applies a large entry.
    const isApplied = async (): Promise<boolean> => new Set((await statusesOf()).map((status) => status?.dataBytes)).size === 1;
    await eventually(`both members have applied ${after}`, isApplied, WAIT_MS);
    const statuses = await statusesOf();
    const stopped = statuses.flatMap((status) => status?.writesStopped ?? []);
    const excessMib = Math.max(0, takePeakMib(cluster) - MEMORY_MIB);
    expect({ after, errors, stopped, excessMib }).toEqual({ after, errors: [], stopped: [], excessMib: 0 });
  };
  const images = Array.from({ length: IMAGES }, (_, at) => `image:${at}`);
  for (const key of images) expect(await send(client, [['SET', key, randomBytes(IMAGE_BYTES)]])).toEqual([]);

  for (const pool of Object.keys(POOLS)) {
    for (const each of COLD_CASES.filter((one) => one.pool === pool))
      await expectWithinLimits(`${pool}: ${each.text}`, await run([client, ...others], each));
    // Two pools together would exceed the limit for data.
    expect(await send(client, callsOf({ pool, text: 'del [@]500' }))).toEqual([]);
  }

  const renewals = callsOf({ pool: 'string', text: 'expire @ 90000' });
  const evicted = renewals.map(([, key = '']) => key);
  await fill(client, 'string');
  expect(await send(client, renewals)).toEqual([]);
  await client.call('CONFIG', 'SET', 'maxmemory', IMAGES * IMAGE_BYTES, 'maxmemory-policy', 'volatile-random');
  await eventually('keys are evicted', async () => (await client.exists(evicted)) < evicted.length / 4, WAIT_MS);
  await client.call('CONFIG', 'SET', 'maxmemory', '0', 'maxmemory-policy', 'noeviction');
  await expectWithinLimits('eviction');

  await fill(client, 'string');
  await expectWithinLimits('the writes to replay', await send(client, renewals));
  const keys = await client.dbsize();
  for (const member of cluster.members) await cluster.kill(member);
  await cluster.startAll();
  for (const member of cluster.members) expect(await (client = await own.connect(member)).dbsize()).toBe(keys);
  await expectWithinLimits('a replay');

  const half = (await client.keys('*')).toSorted().filter((_, at) => at % 2 === 0);
  const deletes = [...groupsOf(half, 100)].map((group) => ['DEL', ...group]);
  await expectWithinLimits('deleting half', await send(client, deletes));
  const writes = images.slice(0, IMAGES / 4).map((key) => ['SET', `new:${key}`, randomBytes(IMAGE_BYTES)]);
  await expectWithinLimits('new writes', await send(client, writes));
  await expectWithinLimits(LAST_COMMAND, await send(client, [[LAST_COMMAND], ['SAVE']]));
}, 1_200_000);
