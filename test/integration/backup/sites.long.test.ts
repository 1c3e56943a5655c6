/** Two sites of real processes, directly and through their archives. test/simulation/sites has the faults. */
import { afterEach, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { restore } from '../../../src/backup/archive/restore.ts';
import { folderOf } from '../../../src/backup/archive/timeline.ts';
import { buildRelease } from '../../releases/releases.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { archiverOf, seedMember } from '../../support/local-archiver.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalClusterOptions } from '../../support/local-cluster.ts';
import { LocalSite } from '../../support/local-site.ts';
import { buildProgram } from '../../support/program.ts';
import { runProgram } from '../../support/run-program.ts';
import { eventually } from '../../support/system.ts';
import type { ClusterId } from '../../../src/base/ids.ts';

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

async function siteNamed(name: string, options: Partial<LocalClusterOptions> = {}) {
  const site = await LocalSite.create(name, { program, members: 1, interfaces: ['etcd'], ...options });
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
  expect(await west.redis.eval('for n = 1, 3e7 do end return redis.call("GET", KEYS[1])', 1, 'after')).toBe('1');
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
  expect(await runProgram(program, ['archive', 'export', ...east.archive, '--out', file])).toMatchObject({ code: 0 });
  expect(await runProgram(program, ['snapshot', 'restore', file, '--data', folder, '--name', name])).toMatchObject({ code: 0 });
  await restored.startAll();
  await restored.leader();
  expect(await redisOf(restored).incr('first')).toBe(2);
});

test.each([
  ['with keys', ['kept']],
  ['without keys', []],
])('a primary that is restored in place %s takes writes, and its standby asks before it follows', async (_name, keys) => {
  const [west, east] = await Promise.all([siteNamed('west'), siteNamed('east')]);
  east.orders = west.orders = { primary: 'west' };
  await Promise.all([east.startLink(west.linkPort), west.startLink(east.linkPort)]);
  await Promise.all([west.until('Primary', 'Connected'), east.until('Standby', 'Connected')]);
  east.orders = west.orders = { primary: 'east' };
  await Promise.all([east.until('Primary', 'Connected'), west.until('Standby', 'Connected')]);
  for (const key of keys) await east.redis.set(key, '1');
  const { parts, round } = archiverOf(east.cluster);
  await round();
  await east.redis.set('unwanted', '1');
  await arrives(west.redis, 'unwanted');
  const { epoch } = await east.until('Primary', 'Connected');
  await east.kill('link');

  const restored = await LocalSite.of('east', program, await LocalCluster.prepare({ program, members: 1, interfaces: ['etcd'] }));
  ends.push(() => restored.stop());
  const [member] = restored.cluster.members;
  await restored.cluster.startAll();
  const { memberId } = (await restored.cluster.status(member!))!;
  await seedMember(parts.archive, {}, member!, {
    memberId,
    clusterId: 'east' as ClusterId,
    generation: { number: 2, id: '0123456789abcdef' },
    protocol: 'Raft',
  });
  await restored.cluster.leader();
  restored.orders = { primary: 'east', restoredEpoch: epoch };
  await Promise.all([restored.startLink(west.linkPort), west.startLink(restored.linkPort)]);
  const [{ confirmation }] = await Promise.all([west.until('Standby', 'Diverged'), restored.until('Primary', 'Disconnected')]);
  expect(await restored.report()).toMatchObject({ role: 'Primary', epoch: 2 });
  await redisOf(restored.cluster).set('new', '1');
  expect((await west.redis.keys('*')).sort()).toEqual([...keys, 'unwanted']);

  west.orders = { primary: 'east', discard: confirmation };
  await west.until('Standby', 'Connected');
  await arrives(west.redis, 'new');
  expect((await west.redis.keys('*')).sort()).toEqual([...keys, 'new']);
});

test("a standby's archive offers no time whose writes it lacks, and its backups have the time of their data", async () => {
  const limits = { trailingBytesMax: 1024 * 1024 };
  const [east, west] = await Promise.all([siteNamed('east', { limits }), siteNamed('west')]);
  await Promise.all([east.startLink(west.linkPort), west.startLink(east.linkPort)]);
  await Promise.all([east.until('Primary', 'Connected'), west.until('Standby', 'Connected')]);
  const { archive, parts, shipper, verifier } = archiverOf(west.cluster);
  const latestMs = async (...names: readonly string[]): Promise<number> => {
    await verifier.run(
      folderOf(await shipper.ship(true)),
      names.map((name) => ({ uid: name, name })),
    );
    return Date.parse(verifier.recoverable?.latestRecoverableTime ?? '');
  };
  const reachesNow = async (): Promise<number> => {
    const nowMs = parts.clock.wallMs();
    await eventually('the present is recoverable, also without writes', async () => (await latestMs()) > nowMs);
    return nowMs;
  };
  await east.redis.set('first', '1');
  await reachesNow();
  const beforeMs = await reachesNow();

  await east.kill('link');
  await east.redis.set('order', 'paid');
  const orderMs = Date.now();
  await west.until('Standby', 'Disconnected');
  expect(await latestMs('manual')).toBeLessThan(orderMs);
  expect(archive.timelines[0]?.backups.at(-1)).toMatchObject({ requests: [{ name: 'manual' }], keys: 1 });
  expect(archive.timelines[0]?.backups.at(-1)?.timeMs).toBeLessThan(orderMs);
  await expect(restore(archive, { timeMs: orderMs })).rejects.toThrow('outside the archive');

  // The primary forgets the entry, so the standby gets it with a copy.
  for (const member of east.cluster.members)
    await east.cluster.admin(member, ADMIN_PATHS.log, { after: null, hold: { reader: 'link', after: null } });
  for (let round = 0; round < 3; round += 1) await east.redis.set('long', Buffer.alloc(900_000, round));
  await east.startLink(west.linkPort);
  await west.until('Standby', 'Connected');
  await reachesNow();
  await expect(restore(archive, { timeMs: orderMs })).rejects.toThrow('outside the archive');
  expect((await restore(archive, { timeMs: beforeMs })).state.keys).toBe(1);
  expect((await restore(archive, {})).state.keys).toBe(3);
});

test.each(['0.3.0', '0.4.0', '0.5.0'] as const)('a standby of this build follows a primary of release %s', async (release) => {
  const [east, west] = await Promise.all([siteNamed('east', { program: buildRelease(release) }), siteNamed('west')]);
  await Promise.all([east.startLink(west.linkPort), west.startLink(east.linkPort)]);
  await Promise.all([east.until('Primary', 'Connected'), west.until('Standby', 'Connected')]);
  expect(await east.redis.incr('rounds')).toBe(1);
  west.orders = east.orders = { primary: 'west' };
  // A link gets its orders with the call for its report.
  await eventually(
    'the standby is the primary',
    async () => (await east.report()) !== null && (await west.report())?.role === 'Primary',
  );
  expect(await west.redis.incr('rounds')).toBe(2);
});

test.each(['0.6.0'] as const)(
  'a site of release %s and one of this build follow each other, and switch over both ways',
  async (release) => {
    const [east, west] = await Promise.all([siteNamed('east', { program: buildRelease(release) }), siteNamed('west')]);
    await Promise.all([east.startLink(west.linkPort), west.startLink(east.linkPort)]);
    for (const [round, [primary, standby]] of (
      [
        [east, west],
        [west, east],
        [east, west],
      ] as const
    ).entries()) {
      east.orders = west.orders = { primary: primary.name };
      await Promise.all([primary.until('Primary', 'Connected'), standby.until('Standby', 'Connected')]);
      expect(await primary.redis.incr('rounds')).toBe(round + 1);
    }
  },
);
