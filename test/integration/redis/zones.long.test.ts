/** Two shards with a member in each of three zones. The test tells each member the zones of its shard, as the operator does. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { present } from '../../../src/base/assert.ts';
import { buildRelease } from '../../releases/releases.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { useShards } from '../../support/local-shards.ts';
import { buildProgram } from '../../support/program.ts';
import { pythonWithRedis } from '../../support/python-redis.ts';
import { describeReply, RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';

const run = promisify(execFile);
const ZONES = ['zone-a', 'zone-b', 'zone-c'];
const KEYS = Array.from({ length: 40 }, (_, number) => `key:${number}`);

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.create({ program: buildProgram(), shards: 2, featureLevels: [5, 5] });
  await useShards(cluster, 2);
});
afterAll(() => cluster.stop());

function usualZone(member: LocalMember): string {
  return present(ZONES[cluster.members.indexOf(member) % ZONES.length], 'a zone for each member');
}

async function tellZones(zoneOf = usualZone, told = cluster.members): Promise<void> {
  for (const member of told) {
    const zones = cluster.members
      .filter(({ shard }) => shard === member.shard)
      .map((each) => ({ name: each.name, zone: zoneOf(each) }));
    expect(await cluster.admin(member, ADMIN_PATHS.zones, { zones })).toMatchObject({ status: 200 });
  }
}

async function ask({ clusterPort: port }: LocalMember, ...words: readonly string[]): Promise<string> {
  const client = await RespClient.connect({ host: '127.0.0.1', port, password: PASSWORD });
  try {
    const reply = await client.ask(...words);
    return reply.type === 'bulk' ? reply.bytes.toString() : describeReply(reply);
  } finally {
    client.close();
  }
}

/** Waits until CLUSTER SLOTS and CLUSTER SHARDS of `asked` have these zones where Valkey has them. */
async function expectListed(asked: LocalMember, zoneOf = usualZone): Promise<void> {
  await eventually(`${asked.name} lists all zones`, async () => {
    const [slots, shards] = [await ask(asked, 'CLUSTER', 'SLOTS'), await ask(asked, 'CLUSTER', 'SHARDS')];
    return cluster.members.every((member) => {
      const field = `"availability-zone", "${zoneOf(member)}"\\]`;
      const inSlots = new RegExp(`, ${member.clusterPort}, "\\w{40}", \\[${field}`);
      return inSlots.test(slots) && new RegExp(`"port", ${member.clusterPort}, [^\\]]*"online", ${field}`).test(shards);
    });
  });
}

test('without a zone, INFO and CONFIG GET have an empty one, and HELLO and CLUSTER have none', async () => {
  const member = cluster.member('member-1');
  expect(await ask(member, 'INFO', 'server')).toContain('\r\navailability_zone:\r\n');
  expect(await ask(member, 'CONFIG', 'GET', 'availability-zone')).toBe('["availability-zone", ""]');
  for (const words of [['HELLO'], ['CLUSTER', 'SLOTS'], ['CLUSTER', 'SHARDS']])
    expect(await ask(member, ...words)).not.toContain('zone');
});

test('a zone that could break the lines of INFO is rejected', async () => {
  const zones = [{ name: 'member-1', zone: 'a\r\nrole:slave' }];
  expect(await cluster.admin(cluster.member('member-1'), ADMIN_PATHS.zones, { zones })).toMatchObject({ status: 400 });
});

test('every member reports its own zone, and lists those of all shards', async () => {
  await tellZones();
  for (const member of cluster.members) {
    const zone = usualZone(member);
    expect(await ask(member, 'INFO', 'server')).toContain(`\r\navailability_zone:${zone}\r\n`);
    expect(await ask(member, 'HELLO')).toContain(`"modules", [], "availability_zone", "${zone}"]`);
    expect(await ask(member, 'CONFIG', 'GET', 'availability-zone')).toBe(`["availability-zone", "${zone}"]`);
    await expectListed(member);
  }
});

test.each(ZONES)('Valkey GLIDE in %s reads its own writes from the members in that zone', async (zone) => {
  await tellZones();
  for (const member of cluster.members) await ask(member, 'CONFIG', 'RESETSTAT');
  const words = ['test/integration/redis/zone_affinity.py', String(cluster.member('member-1').clusterPort), zone, ...KEYS];
  const { stdout } = await run(await pythonWithRedis(), words, { env: { ...process.env, REDIS_PASSWORD: PASSWORD } });
  expect(JSON.parse(stdout)).toEqual(KEYS.map(() => zone));
  const statistics = await Promise.all(cluster.members.map((member) => ask(member, 'INFO', 'commandstats')));
  const readers = cluster.members.filter((_, at) => statistics[at]?.includes('cmdstat_get:'));
  expect(readers).toEqual(cluster.members.filter((member) => usualZone(member) === zone));
});

test('a member keeps the zones through a restart, and other shards learn when it has moved', async () => {
  const moved = cluster.member('member-5');
  await tellZones();
  await cluster.kill(moved, 'SIGTERM');
  await cluster.start(moved);
  await eventually('it is ready', async () => (await cluster.status(moved))?.ready === true);
  await expectListed(moved);
  const zoneOf = (member: LocalMember): string => (member === moved ? 'zone-d' : usualZone(member));
  await tellZones(zoneOf);
  expect(await ask(moved, 'INFO', 'server')).toContain('availability_zone:zone-d');
  await expectListed(cluster.member('member-1'), zoneOf);
});

test('S16: a member that is rolled back to 0.6.0 still forwards to a shard that sends zones', async () => {
  const old = cluster.member('member-2');
  await tellZones();
  await cluster.kill(old, 'SIGTERM');
  await cluster.start(old, buildRelease('0.6.0'));
  await eventually('it is ready', async () => (await cluster.status(old))?.ready === true);
  const client = await RespClient.connect({ host: '127.0.0.1', port: old.clientPort, password: PASSWORD });
  const replies = await Promise.all(KEYS.map((key) => client.ask('SET', key, 'old'))).finally(() => client.close());
  expect(replies.map(describeReply)).toEqual(KEYS.map(() => 'OK'));
  await expectListed(cluster.member('member-1'));
});
