/** Rule S17: a write with a long reply has no effect until its member has room for that reply. */
import { describe, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup } from '../../../support/node-group.ts';

type Role = 'leader' | 'follower';

const LONG = 'x'.repeat(100_000);
const POP_SCRIPT = "return{redis.call('INCR','count'),redis.call('LPOP','jobs')}";

/** The member of the client has no room for long replies until `makeRoom` is called. */
async function crowded(role: Role, unreadMib = 50) {
  const group = await NodeGroup.create(3, { segmentBytes: 4 * 1024 * 1024 });
  const leader = present(group.leader(), 'a leader');
  const member = role === 'leader' ? leader : present(group.followers()[0], 'a follower');
  await group.run(leader, 'RPUSH', 'jobs', LONG, 'second');
  await group.run(leader, 'SET', 'text', LONG);
  const client = new MemberClient(group, member);
  // Short replies open the window.
  await client.send(...Array.from({ length: 30 }, () => 'GET warm'));
  client.take();
  const { replies } = present(member.node, 'a running member').memory;
  replies.configuredBytes = 64 * 1024 * 1024;
  const slow = { unreadBytes: () => unreadMib * 1024 * 1024, disconnectSlowReader: () => undefined };
  replies.readers.add(slow);
  replies.count();
  await group.time.advance(200);
  const makeRoom = async (): Promise<void> => {
    replies.readers.delete(slow);
    replies.proceed();
    await group.time.advance(500);
  };
  const take = (): string[] => client.take().map((line) => (line === LONG ? 'long' : line));
  return { group, leader, member, client, makeRoom, take };
}

describe.each(['leader', 'follower'] as const)('on a %s without room', (role) => {
  test.each([
    { commands: ['LPOP jobs'], replies: ['long'] },
    { commands: ['BLPOP jobs 0'], replies: ['jobs', 'long'] },
    { commands: [`EVAL ${POP_SCRIPT} 0`], replies: [':1', 'long'] },
    { commands: ['MULTI', 'INCR count', 'LPOP jobs', 'EXEC'], replies: ['+OK', '+QUEUED', '+QUEUED', ':1', 'long'] },
  ])('$commands waits without effect, and then runs once', async ({ commands, replies }) => {
    const { group, member, client, makeRoom, take } = await crowded(role);
    await client.send(...commands);
    await group.time.advance(20_000);
    expect([await group.run(member, 'LLEN', 'jobs'), await group.run(member, 'EXISTS', 'count')]).toEqual(['2', '0']);
    await makeRoom();
    expect(take()).toEqual(replies);
    expect(await group.run(member, 'LLEN', 'jobs')).toBe('1');
  });

  test('later commands of the connection wait behind a long reply, and those of others do not', async () => {
    const { group, member, client, makeRoom, take } = await crowded(role);
    await client.send('INCR count', 'GETSET text short', 'INCR count', 'MSET a 1 count 7', 'GETDEL text', 'INCR count');
    const other = await new MemberClient(group, member).send('RPOP jobs', 'GET count');
    await group.time.advance(100);
    expect([take(), other.take()]).toEqual([[':1'], ['second', '1']]);
    await makeRoom();
    expect(take()).toEqual(['long', ':2', '+OK', 'short', ':8']);
  });

  test('the write of a client that leaves while it waits never runs', async () => {
    const { group, member, client, makeRoom } = await crowded(role);
    await client.send('LPOP jobs');
    client.session.disconnect();
    await makeRoom();
    expect(await group.run(member, 'LLEN', 'jobs')).toBe('2');
  });
});

test('a slow reader holds up no write whose reply still fits', async () => {
  const { group, client, take } = await crowded('follower', 20);
  await client.send('LPOP jobs');
  await group.time.advance(20);
  expect(take()).toEqual(['long']);
});

test('a write that waits for room runs once under the next leader', async () => {
  const { group, leader, client, makeRoom, take } = await crowded('follower');
  await client.send('LPOP jobs', 'LLEN jobs');
  await group.kill(leader);
  await group.until('there is a leader', () => group.leader() !== null);
  await group.time.advance(500);
  expect(take()).toEqual([]);
  await makeRoom();
  expect(take()).toEqual(['long', ':1']);
});
