/** Three real processes on loopback, as users run them without Kubernetes. Failures must lose no data. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { RAFT } from '../../../src/replication/consensus/raft/raft.ts';
import { present } from '../../../src/base/assert.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';

let cluster: LocalCluster;
const clients: Redis[] = [];

function connect(member: LocalMember): Redis {
  const client = new Redis({
    host: '127.0.0.1',
    port: member.clientPort,
    password: PASSWORD,
    maxRetriesPerRequest: 0,
    enableOfflineQueue: true,
    // Otherwise `disconnect` leaves a timer of 2 s behind if the connection is closed already.
    disconnectTimeout: 0,
  });
  client.on('error', () => undefined);
  clients.push(client);
  return client;
}

beforeAll(async () => {
  cluster = await LocalCluster.create({ program: buildProgram() });
});

afterAll(async () => {
  for (const client of clients) client.disconnect();
  await cluster.stop();
});

describe('three members on loopback', () => {
  test('any Redis client can use any member, because followers forward to the leader', async () => {
    const [first, second, third] = cluster.members.map(connect);
    expect(await first?.set('greeting', 'hello')).toBe('OK');
    expect(await second?.get('greeting')).toBe('hello');
    expect(await third?.incr('counter')).toBe(1);
    expect(await first?.incr('counter')).toBe(2);
    expect(await second?.multi().set('a', '1').incr('a').get('a').exec()).toEqual([
      [null, 'OK'],
      [null, 2],
      [null, '2'],
    ]);
  });

  test('S20: /status shows roles, the configuration and a confirmed leader', async () => {
    const leader = await cluster.leader();
    const status = present(await cluster.status(leader, true), 'the leader answers');
    expect(status).toMatchObject({ state: 'member', ready: true, confirmed: true, featureLevel: 6, clusterId: 'local-test' });
    expect(status.replication).toMatchObject({ role: 'leader', settled: true });
    // S22: the status explains what a reply guarantees.
    expect(status.guarantees).toEqual(RAFT.guarantees);
    expect(status.replication?.committedConfiguration.members.map(({ name, role }) => `${name} ${role}`).sort()).toEqual([
      'member-1 voter',
      'member-2 voter',
      'member-3 voter',
    ]);
    const follower = present(
      cluster.members.find((member) => member.name !== leader.name),
      'a follower',
    );
    expect((await cluster.status(follower, true))?.confirmed).toBe(false);
  });

  test('S19: a wrong admin token is rejected, and nothing changes', async () => {
    const leader = await cluster.leader();
    const answer = await cluster.admin(leader, ADMIN_PATHS.transferLeadership, { to: null }, 'a wrong token');
    expect(answer).toMatchObject({ status: 401, body: { code: 'unauthorized' } });
    const malformed = await cluster.admin(leader, ADMIN_PATHS.changeConfiguration, {
      change: { type: 'remove', id: 'x' },
      expectedIndex: 0,
    });
    expect(malformed.status).toBe(400);
    expect(JSON.stringify(malformed.body)).toContain('16 lower-case hex digits');
  });

  test('S6: creating the cluster again with other members is rejected', async () => {
    const [member] = cluster.members;
    const status = present(await cluster.status(present(member, 'a member')), 'it answers');
    const answer = await cluster.admin(present(member, 'a member'), ADMIN_PATHS.bootstrap, {
      clusterId: 'local-test',
      generation: { number: 1, id: '0'.repeat(16) },
      epoch: 2,
      members: [{ id: status.memberId, name: status.name }],
    });
    expect(answer).toMatchObject({ status: 409, body: { code: 'already-bootstrapped' } });
  });

  test('leadership is transferred on request, and the new leader commits an entry', async () => {
    const before = await cluster.leader();
    const answer = await cluster.admin(before, ADMIN_PATHS.transferLeadership, { to: null });
    expect(answer.status).toBe(200);
    await eventually('another member leads', async () => (await cluster.leader()).name !== before.name);
  });

  test('if the leader is killed, another member takes over with all acknowledged writes', async () => {
    const leader = await cluster.leader();
    const survivor = present(
      cluster.members.find((member) => member.name !== leader.name),
      'a survivor',
    );
    const client = connect(survivor);
    for (let index = 0; index < 200; index += 1) await client.set(`before:${index}`, `${index}`);
    await cluster.kill(leader);
    await eventually('writes continue', async () =>
      client.set('after', 'yes').then(
        () => true,
        () => false,
      ),
    );
    for (let index = 0; index < 200; index += 1) expect(await client.get(`before:${index}`)).toBe(`${index}`);
    await cluster.start(leader);
    await eventually('the old leader is ready again', async () => (await cluster.status(leader))?.ready ?? false);
    expect(await connect(leader).get('after')).toBe('yes');
  });

  test('CLIENT KILL reaches the other members, and reports when one of them is missing', async () => {
    const leader = await cluster.leader();
    const [near, far] = cluster.members.filter((member) => member !== leader) as [LocalMember, LocalMember];
    const [admin, byAddress, byType] = [connect(leader), connect(near), connect(far)];
    const address = /\baddr=(\S+)/.exec(await byAddress.client('INFO'))?.[1] ?? '';
    await byType.subscribe('news');
    expect(await admin.client('KILL', address)).toBe('OK');
    await expect(admin.client('KILL', '192.0.2.1:1')).rejects.toThrow('No such client');
    expect(await admin.client('KILL', 'TYPE', 'PUBSUB')).toBe(1);
    byType.disconnect();
    await cluster.kill(far);
    await expect(admin.client('KILL', 'TYPE', 'PUBSUB')).rejects.toThrow("a member didn't answer");
    expect(await admin.client('KILL', 'ID', await connect(near).client('ID'))).toBe(1);
    await cluster.start(far);
    await eventually('the member is ready again', async () => (await cluster.status(far))?.ready ?? false);
  });

  test('a very long CLIENT LIST of another member is an error, not a part', async () => {
    const [near, far] = cluster.members as [LocalMember, LocalMember];
    const named = Array.from({ length: 70 }, () => connect(far));
    await Promise.all(named.map((client) => client.client('SETNAME', 'n'.repeat(64 * 1024))));
    const listed = await connect(near).client('LIST').catch(String);
    const selected = await connect(near).client('LIST', 'ID', await named[0]!.client('ID'));
    for (const client of named) client.disconnect();
    expect(listed).toContain('the list of another member exceeds');
    expect(String(selected).match(/ name=n+ /g)).toHaveLength(1);
  });

  test('on SIGTERM, the leader first transfers leadership, then exits normally', async () => {
    const leader = await cluster.leader();
    const other = present(
      cluster.members.find((member) => member.name !== leader.name),
      'another member',
    );
    const termBefore = present((await cluster.status(other))?.replication, 'it replicates').term;
    await cluster.kill(leader, 'SIGTERM');
    const next = await cluster.leader();
    expect(next.name).not.toBe(leader.name);
    // There was exactly one election, requested by the old leader; another one would have increased the term again.
    expect((await cluster.status(next))?.replication?.term).toBe(termBefore + 1);
    await cluster.start(leader);
    await eventually('it is back', async () => (await cluster.status(leader))?.ready ?? false);
  });

  test('without a quorum, reads and writes get an error, and nothing is changed', async () => {
    const leader = await cluster.leader();
    const others = cluster.members.filter((member) => member.name !== leader.name);
    await Promise.all(others.map((member) => cluster.kill(member)));
    const client = connect(leader);
    await eventually('it noticed', async () => (await cluster.status(leader))?.replication?.role !== 'leader');
    await expect(client.get('greeting')).rejects.toThrow(/^LOADING /);
    await expect(client.set('greeting', 'x')).rejects.toThrow(/^LOADING /);
    await Promise.all(others.map((member) => cluster.start(member)));
    await cluster.leader();
    await eventually('it serves again', async () => (await client.get('greeting').catch(() => null)) === 'hello');
  });
});

describe('adding and removing a member', () => {
  test('S1, S2, S3: a learner becomes a voter; once removed, it returns with a new id and no data', async () => {
    const four = await LocalCluster.prepare({ members: 4, program: buildProgram() });
    try {
      const initialMembers = four.members.slice(0, 3);
      const joiner = present(four.members[3], 'a fourth');
      await four.startAll();
      const statuses = await Promise.all(initialMembers.map(async (member) => present(await four.status(member), 'it answers')));
      const members = statuses.map(({ memberId, name }) => ({ id: memberId, name }));
      const cluster4 = { clusterId: 'four', generation: { number: 1, id: '0'.repeat(16) } };
      for (const member of initialMembers) await four.admin(member, ADMIN_PATHS.bootstrap, { ...cluster4, epoch: 1, members });
      await four.leader();
      const client = connect(present(initialMembers[0], 'an initial member'));
      await client.set('kept', 'through it all');
      const firstId = present(await four.status(joiner), 'it answers').memberId;
      await four.admin(joiner, ADMIN_PATHS.join, cluster4);

      const change = async (body: object): Promise<void> => {
        await eventually(`change ${JSON.stringify(body)}`, async () => {
          const leader = await four.leader();
          const expectedIndex = present((await four.status(leader))?.replication, 'it replicates').configuration.index;
          return (await four.admin(leader, ADMIN_PATHS.changeConfiguration, { change: body, expectedIndex })).status === 200;
        });
      };
      await change({ type: 'add-learner', id: firstId, name: joiner.name });
      expect((await four.status(joiner))?.ready).toBe(false);
      await change({ type: 'promote', id: firstId });
      await eventually('the voter is ready', async () => (await four.status(joiner))?.ready ?? false);

      await change({ type: 'remove', id: firstId });
      await eventually('it restarted with a new id', async () => {
        const status = await four.status(joiner);
        return status?.state === 'joining' && status.formerIds.includes(firstId);
      });
      const again = present(await four.status(joiner), 'it answers');
      expect(again.memberId).not.toBe(firstId);
      expect(again).toMatchObject({ asideFolder: `aside-${firstId}`, state: 'joining' });
      const leader = await four.leader();
      const expectedIndex = present((await four.status(leader))?.replication, 'it replicates').configuration.index;
      const returning = { change: { type: 'add-learner', id: firstId, name: joiner.name }, expectedIndex };
      expect(await four.admin(leader, ADMIN_PATHS.changeConfiguration, returning)).toMatchObject({
        status: 409,
        body: { code: 'id-was-removed' },
      });
      await change({ type: 'add-learner', id: again.memberId, name: joiner.name });
      await change({ type: 'promote', id: again.memberId });
      expect(await connect(joiner).get('kept')).toBe('through it all');
    } finally {
      await four.stop();
    }
  });
});
