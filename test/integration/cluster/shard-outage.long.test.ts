/** What clients see while a whole shard is unavailable. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Cluster, Redis } from 'ioredis';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { slotOf } from '../../../src/storage/keyspace/keys/key.ts';
import { present } from '../../../src/base/assert.ts';
import { rangeAround } from '../../../src/base/slots.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { observeShards, useShards } from '../../support/local-shards.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
/** Its slot is 3300, which the first shard keeps. */
const KEY = 'b';
/** In slot 15495. */
const OTHER_KEY = 'a';

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.create({ program, shards: 2, members: 1 });
  await useShards(cluster, 2);
}, 120_000);

afterAll(() => cluster.stop());

test.each(['SIGSTOP', 'SIGKILL'] as const)(
  'a cluster client can connect and use one shard after %s to the other',
  async (signal) => {
    const [first, second] = [present(cluster.members[0], 'two shards'), present(cluster.members[1], 'two shards')];
    process.kill(cluster.processId(second), signal);
    // ioredis waits one second for CLUSTER SLOTS. Its ready check would wait until all slots are served, as with Redis.
    const client = new Cluster([{ host: '127.0.0.1', port: first.clusterPort }], {
      redisOptions: { password: PASSWORD },
      enableReadyCheck: false,
      clusterRetryStrategy: (attempts) => (attempts < 3 ? 0 : null),
    });
    client.on('error', () => undefined);
    try {
      expect(await client.set(KEY, signal)).toBe('OK');
    } finally {
      client.disconnect();
    }
  },
  60_000,
);

test('after a while, a plain client is told which shard has no leader', async () => {
  const { clientPort: port } = present(cluster.members[0], 'two shards');
  const client = new Redis({ host: '127.0.0.1', port, password: PASSWORD });
  try {
    const error = (): Promise<unknown> => client.get(OTHER_KEY).catch(String);
    await eventually('the outage is reported', async () => /LOADING shard 1 has no leader/.test(String(await error())));
    expect(await client.get(KEY)).toBe('SIGKILL');
    await cluster.start(present(cluster.members[1], 'two shards'));
    await eventually('the shard is used again', async () => (await error()) === null);
  } finally {
    client.disconnect();
  }
});

test('a member finds a slot that has moved away from a shard that is down', async () => {
  const three = await LocalCluster.create({ program, shards: 3, members: 1 });
  const [first, source] = [present(three.members[0], 'a member'), present(three.members[1], 'another member')];
  const client = new Redis({ host: '127.0.0.1', port: first.clientPort, password: PASSWORD });
  try {
    await useShards(three, 3);
    const owned = (await observeShards(three))[1]?.report?.owned ?? [];
    const key = present(
      'a b c d e f g h'.split(' ').find((each) => rangeAround(owned, slotOf(Buffer.from(each)))),
      'a key of shard 1',
    );
    const slot = slotOf(Buffer.from(key));
    await client.set(key, 'moved');
    await three.admin(source, ADMIN_PATHS.moveSlots, { target: 2, slots: [{ first: slot, last: slot }] });
    await eventually('the slot has moved', async () => (await three.status(source))?.shard?.outgoing === null);
    await three.kill(source);
    await eventually('the key is found', async () => (await client.get(key).catch(String)) === 'moved');
  } finally {
    client.disconnect();
    await three.stop();
  }
});
