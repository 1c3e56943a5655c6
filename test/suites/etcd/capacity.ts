/** Stores more than etcd's suggested maximum of 8 GiB in one member of 512Mi, kills it, and checks every value. */
import { randomBytes } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { assert, present } from '../../../src/base/assert.ts';
import { mapConcurrently } from '../../../src/base/semaphore.ts';
import * as api from '../../../src/interfaces/etcd/messages/messages.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { memoryMibOf } from '../../support/process-usage.ts';
import { countOf } from '../../support/runner.ts';
import { eventually } from '../../support/system.ts';
import { txn } from './suite.ts';
import type { Suite } from './suite.ts';

const MIB = 1024 * 1024;
const DATA_MIB = countOf('DATA_MIB', 9 * 1024);
const VALUE_BYTES = 16_384;
/** One transaction, or one page of a range. */
const BATCH_KEYS = MIB / VALUE_BYTES;
const BATCHES = Array.from({ length: DATA_MIB }, (_, batch) => batch * BATCH_KEYS);
const KEYS = DATA_MIB * BATCH_KEYS;
const FILLER = randomBytes(MIB + VALUE_BYTES);

const keyOf = (number: number): string => `/registry/${String(number).padStart(9, '0')}`;
const valueOf = (number: number): Buffer => FILLER.subarray((number * 104_729) % MIB).subarray(0, VALUE_BYTES);

async function secondsOf(act: () => Promise<unknown>): Promise<string> {
  const startedMs = performance.now();
  await act();
  return `${((performance.now() - startedMs) / 1000).toFixed(1)} s`;
}

async function write(client: EtcdClient, first: number): Promise<void> {
  const puts = Array.from({ length: BATCH_KEYS }, (_, at) => ({
    requestPut: { key: Buffer.from(keyOf(first + at)), value: valueOf(first + at) },
  }));
  await txn(client, { success: puts });
}

async function check(client: EtcdClient, first: number): Promise<void> {
  const { kvs, count } = await client.range(keyOf(first), keyOf(KEYS), { limit: BATCH_KEYS });
  assert(count === KEYS - first && kvs.length === BATCH_KEYS, `the range from ${keyOf(first)} has ${count} keys`);
  for (const [at, { key, value }] of kvs.entries())
    assert(String(key) === keyOf(first + at) && valueOf(first + at).equals(value), `${keyOf(first + at)} has its value`);
}

/** An old revision stays readable, and watches get its successor, until a compaction. */
async function useHistory(client: EtcdClient): Promise<void> {
  const { revision } = present((await client.put(keyOf(0), 'new')).header, 'a response has a header');
  const [old] = (await client.range(keyOf(0), '', { revision: revision - 1 })).kvs;
  assert(old !== undefined && valueOf(0).equals(old.value), 'the previous revision has the old value');
  const watch = client.watch(keyOf(0), keyOf(KEYS), { startRevision: revision });
  await eventually('the watch gets the write', () => watch.responses.some(({ events }) => events.length > 0));
  await client.call('KV/Compact', [api.CompactionRequest, api.EmptyResponse], { revision });
  await check(client, KEYS - BATCH_KEYS);
}

export async function runCapacity(suite: Suite): Promise<void> {
  const cluster = await suite.quorate({ members: 1, memoryLimit: '512Mi', limits: { dataBytesMax: 2 * DATA_MIB * MIB } });
  const member = await cluster.leader();
  const step = async (what: string, act: (client: EtcdClient) => Promise<unknown>): Promise<void> => {
    const client = new EtcdClient(member.etcdPort);
    const seconds = await secondsOf(() => act(client)).finally(() => client.session.destroy());
    const peakMib = memoryMibOf(cluster.processId(member), 'VmHWM');
    suite.report(what, `${seconds}; at most ${peakMib.toFixed(0)} MiB`, peakMib < 512);
  };
  await step(`Writing ${DATA_MIB} MiB in ${KEYS} keys`, (client) => mapConcurrently(BATCHES, 4, (first) => write(client, first)));
  await cluster.kill(member);
  await step('A restart after a kill', () => cluster.start(member).then(() => cluster.leader()));
  await step('Reading and checking all values', (client) => mapConcurrently(BATCHES, 4, (first) => check(client, first)));
  await step('An old revision, a watch and a compaction', useHistory);
}
