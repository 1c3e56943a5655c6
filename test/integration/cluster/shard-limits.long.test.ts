/** Two shards in real processes, at their limits and in failures. */
import { afterEach, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { slotOf } from '../../../src/storage/keyspace/keys/key.ts';
import { present } from '../../../src/base/assert.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalClusterOptions, LocalMember } from '../../support/local-cluster.ts';
import { observeShards, useShards } from '../../support/local-shards.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
/** In slots 3300 and 15495. */
const [ON_FIRST, ON_SECOND] = ['b', 'a'];
const MIB = 1024 * 1024;

let cluster: LocalCluster;
let clients: Redis[] = [];

async function start(options: Partial<LocalClusterOptions> = {}): Promise<readonly [LocalMember, LocalMember]> {
  cluster = await LocalCluster.create({ program, shards: 2, members: 1, ...options });
  await useShards(cluster, 2);
  return [await cluster.leader(0), await cluster.leader(1)];
}

function connect({ clientPort: port }: LocalMember): Redis {
  const client = new Redis({ host: '127.0.0.1', port, password: PASSWORD, maxRetriesPerRequest: 0, enableReadyCheck: false });
  clients.push(client.on('error', () => undefined));
  return client;
}

async function moveToSecond(source: LocalMember, key: string): Promise<void> {
  const slot = slotOf(Buffer.from(key));
  const answer = await cluster.admin(source, ADMIN_PATHS.moveSlots, { target: 1, slots: [{ first: slot, last: slot }] });
  expect(answer.status).toBe(200);
}

async function untilMoved(): Promise<void> {
  await eventually('the move has ended', async () => (await observeShards(cluster))[0]?.report?.outgoing === null);
}

afterEach(async () => {
  for (const client of clients) client.disconnect();
  clients = [];
  await cluster.stop();
});

test('a member that stops without a leader does not answer forwarded commands with nil', async () => {
  const [first, second] = await start({ members: 2 });
  const client = connect(first);
  await client.set(ON_SECOND, 'value');
  await cluster.kill(
    present(
      cluster.members.find((member) => member.shard === 1 && member !== second),
      'a follower',
    ),
  );
  await eventually('the shard has no leader', async () => (await cluster.status(second))?.replication?.leader === null);
  const replies = Promise.allSettled([client.get(ON_SECOND), connect(first).set(ON_SECOND, 'new')]);
  await connect(first).get(ON_FIRST);
  await cluster.kill(second, 'SIGTERM');
  expect((await replies).map(({ status }) => status)).toEqual(['rejected', 'rejected']);
}, 120_000);

test('two members that are at their limit of commands still serve each other, and release blocked clients', async () => {
  const [first, second] = await start({ limits: { requestsMax: 5 } });
  const writes = Array.from({ length: 10 }, () => [connect(first).set(ON_SECOND, 'x'), connect(second).set(ON_FIRST, 'x')]);
  expect(new Set(await Promise.all(writes.flat()))).toEqual(new Set(['OK']));
  const queue = `{${ON_SECOND}}queue`;
  const popped = Promise.all(Array.from({ length: 5 }, () => connect(first).blpop(queue, 0)));
  const client = connect(first);
  await eventually('all are blocked', async () => (await client.info('clients')).includes('blocked_clients:5'));
  await client.rpush(queue, 1, 2, 3, 4, 5);
  expect(await popped).toHaveLength(5);
}, 120_000);

test('a pipeline of forwarded reads may return more than a client may leave unread', async () => {
  const [first] = await start({ limits: { clientUnreadBytesMax: 32 * MIB } });
  const client = connect(first);
  await client.set(ON_SECOND, Buffer.alloc(MIB));
  // Short replies let many reads start at once.
  await Promise.all(Array.from({ length: 40 }, () => client.get(`{${ON_SECOND}}missing`)));
  const lengths = await Promise.all(Array.from({ length: 150 }, async () => (await client.getBuffer(ON_SECOND))?.length));
  expect(new Set(lengths)).toEqual(new Set([MIB]));
}, 120_000);

test('a move to a shard without room is rolled back', async () => {
  const [first] = await start({ limits: { dataBytesMax: 4 * MIB } });
  const client = connect(first);
  await Promise.all([ON_FIRST, ON_SECOND].map((key) => client.set(key, Buffer.alloc(3 * MIB))));
  await moveToSecond(first, ON_FIRST);
  await untilMoved();
  expect([await client.strlen(ON_FIRST), (await cluster.status(first))?.keys]).toEqual([3 * MIB, 1]);
}, 120_000);

test('FLUSHDB of another database does not keep a move from ending', async () => {
  const [first] = await start();
  const [client, flusher] = [connect(first), connect(first)];
  await client.rpush(ON_FIRST, ...new Array<Buffer>(100).fill(Buffer.alloc(64 * 1024)));
  await flusher.select(9);
  await moveToSecond(first, ON_FIRST);
  const state = { isMoving: true };
  const moved = untilMoved().then(() => (state.isMoving = false));
  while (state.isMoving) expect(await flusher.flushdb()).toBe('OK');
  await moved;
  expect(await client.llen(ON_FIRST)).toBe(100);
}, 120_000);

test('a further shard accepts no key before it has a directory', async () => {
  cluster = await LocalCluster.prepare({ program, shards: 2, members: 1 });
  await cluster.startAll();
  const client = connect(present(cluster.members[1], 'the second shard'));
  await client.ping();
  const write = client.set(ON_FIRST, 'early').catch((error: unknown) => String(error));
  await cluster.createCluster();
  expect(await write).toContain('LOADING');
}, 120_000);
