/** Two sites of real processes, directly and through their archives. test/simulation/sites has the faults. */
import { afterEach, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { EtcdClient } from '../../support/etcd-client.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { LocalSite } from '../../support/local-site.ts';
import { buildProgram } from '../../support/program.ts';
import { runProgram } from '../../support/run-program.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

function redisOf({ members }: LocalCluster): Redis {
  const client = new Redis({ host: '127.0.0.1', port: members[0]!.clientPort, password: PASSWORD, enableReadyCheck: false });
  ends.push(() => client.disconnect());
  return client.on('error', () => undefined);
}

async function siteNamed(name: string) {
  const site = await LocalSite.create(name, { program, members: 1, interfaces: ['etcd'] });
  const etcd = await new EtcdClient(site.cluster.members[0]!.etcdPort).logIn('default', PASSWORD);
  ends.push(
    () => site.stop(),
    () => etcd.session.destroy(),
  );
  return Object.assign(site, { redis: redisOf(site.cluster), etcd });
}

const arrives = (redis: Redis, key: string): Promise<void> =>
  eventually(`${key} has arrived`, async () => (await redis.exists(key).catch(() => 0)) === 1);

test('a standby gets long values and etcd keys over TLS, and its promotion moves the revision ahead', async () => {
  const [east, west] = await Promise.all([siteNamed('east'), siteNamed('west')]);
  await east.redis.set('before', '1');
  await Promise.all([east.startLink(west.linkPort), west.startLink(east.linkPort)]);
  await Promise.all([east.until('Primary', 'Connected'), west.until('Standby', 'Connected')]);
  const long = Buffer.alloc(12 * 1024 * 1024, 'more than a page');
  await east.redis.set('long', long);
  const { header } = await east.etcd.put('name', 'value');
  await east.redis.set('after', '1');
  await arrives(west.redis, 'after');
  expect([await west.redis.get('before'), (await west.redis.getBuffer('long'))?.equals(long)]).toEqual(['1', true]);
  expect((await west.etcd.range('name')).kvs[0]?.value.toString()).toBe('value');
  await expect(west.redis.set('a', '1')).rejects.toThrow(/^READONLY /);
  await expect(west.redis.eval('return redis.call("INCR", KEYS[1])', 1, 'a')).rejects.toThrow(/^READONLY /);
  await expect(west.etcd.put('name', 'other')).rejects.toThrow('READONLY');

  await east.stop();
  west.orders = { primary: 'west', promote: (await west.report())?.confirmation };
  await eventually('west is promoted', async () => (await west.report())?.role === 'Primary');
  expect(Number((await west.etcd.put('name', 'other')).header?.revision)).toBeGreaterThan(Number(header?.revision) + 1e9);
});

test('a standby follows an archive across restarts and a gap, both switch over, and a restore takes writes', async () => {
  const [east, west] = await Promise.all([siteNamed('east'), siteNamed('west')]);
  await east.redis.set('first', '1');
  await Promise.all([east.startArchiver(), west.startArchiver(), east.startLink(west.archive), west.startLink(east.archive)]);
  await Promise.all([east.until('Primary', 'ArchiveOnly'), west.until('Standby', 'Connected')]);
  await west.kill('link');
  await east.redis.set('second', '1');
  await west.startLink(east.archive);
  await arrives(west.redis, 'second');

  // A member keeps 16 MiB for its archiver.
  await east.kill('archive');
  for (let round = 0; round < 24; round += 1) await east.redis.set('long', Buffer.alloc(900_000, round));
  await east.redis.set('third', '1');
  await east.startArchiver();
  await arrives(west.redis, 'third');

  await east.redis.set('last', '1');
  east.orders = west.orders = { primary: 'west' };
  await Promise.all([west.until('Primary', 'ArchiveOnly'), east.until('Standby', 'Connected')]);
  expect(await west.redis.exists('first', 'second', 'third', 'last')).toBe(4);
  await west.redis.set('back', '1');
  await arrives(east.redis, 'back');

  const restored = await LocalCluster.prepare({ program, members: 1 });
  ends.push(() => restored.stop());
  const [file, { name, folder }] = [`${restored.folder}/saved`, restored.members[0]!];
  expect(await runProgram(program, ['archive', 'export', east.archive, '--out', file])).toMatchObject({ code: 0 });
  expect(await runProgram(program, ['snapshot', 'restore', file, '--data', folder, '--name', name])).toMatchObject({ code: 0 });
  await restored.startAll();
  await restored.leader();
  expect(await redisOf(restored).incr('first')).toBe(2);
});
