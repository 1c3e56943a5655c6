/** An element only goes to a member that has shown, since the push, that it is alive (rule S35). */
import { describe, expect, test } from '@jest/globals';
import { RAFT } from '../../../../src/replication/consensus/raft/raft.ts';
import { present } from '../../../../src/base/assert.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import { commandOf } from '../../../support/commands.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

interface Cluster {
  readonly group: NodeGroup;
  readonly leader: GroupMember;
  readonly follower: GroupMember;
  readonly other: GroupMember;
}

async function create(protocol?: ProtocolName, featureLevel?: number): Promise<Cluster> {
  const group = await NodeGroup.create(3, {}, undefined, protocol, featureLevel);
  await group.time.advance(200);
  const [follower, other] = group.followers();
  const leader = present(group.leader(), 'a leader');
  return { group, leader, follower: present(follower, 'a follower'), other: present(other, 'a second follower') };
}

/** As after a power failure, its connections stay open. */
function silence(group: NodeGroup, { name }: GroupMember): void {
  group.passes = ({ from, to }) => from !== name && to !== name;
}

const LIST = { push: 'RPUSH queue job', take: 'LPOP queue', job: 'job' };
const SORTED_SET = { push: 'ZADD queue 1 job', take: 'ZRANGE queue 0 -1', job: 'job' };
const STREAM = { push: 'XADD stream 1-1 a b', take: 'XREADGROUP GROUP g other STREAMS stream >', job: 'stream 1-1 a b' };

describe.each(PROTOCOL_NAMES)('with %s', (protocol) => {
  test.each([
    { wait: 'BLPOP queue 0', ...LIST },
    { wait: 'BRPOP queue 0', ...LIST },
    { wait: 'BLMPOP 0 1 queue LEFT', ...LIST },
    { wait: 'BLMOVE queue busy LEFT LEFT 0', ...LIST },
    { wait: 'BRPOPLPUSH queue busy 0', ...LIST },
    { wait: 'BZPOPMIN queue 0', ...SORTED_SET },
    { wait: 'BZPOPMAX queue 0', ...SORTED_SET },
    { wait: 'BZMPOP 0 1 queue MIN', ...SORTED_SET },
    { wait: 'XREADGROUP GROUP g me BLOCK 0 STREAMS stream >', ...STREAM },
    { wait: 'XREADGROUP GROUP g me BLOCK 0 NOACK STREAMS stream >', ...STREAM },
  ])('$wait takes nothing right after its member has fallen silent', async ({ wait, push, take, job }) => {
    const { group, leader, follower } = await create(protocol);
    await group.run(leader, 'XGROUP', 'CREATE', 'stream', 'g', '$', 'MKSTREAM');
    group.begin(follower, ...wait.split(' '));
    await group.time.advance(100);
    silence(group, follower);
    await group.run(leader, ...push.split(' '));
    expect(await group.run(leader, ...take.split(' '))).toBe(job);
  });
});

test.each(['from', 'to'] as const)('a member takes nothing if only the frames %s it are lost', async (direction) => {
  const { group, leader, follower } = await create();
  const outcome = group.begin(follower, 'BLPOP', 'queue', '0');
  await group.time.advance(100);
  group.passes = (sent) => sent[direction] !== follower.name;
  await group.run(leader, 'EVAL', "return redis.call('RPUSH', 'queue', 'job')", '0');
  expect(await group.run(leader, 'LLEN', 'queue')).toBe('1');
  group.passes = () => true;
  await group.until('the client has the job after all', () => outcome() !== null);
  expect(textOf(outcome())).toBe('queue job');
});

test('the clients behind those of a silent member get the elements in order, and writes run once', async () => {
  const { group, leader, follower, other } = await create();
  const outcomes: ReturnType<NodeGroup['begin']>[] = [];
  for (const member of [follower, other, follower, leader, other]) {
    outcomes.push(group.begin(member, 'BLPOP', 'queue', '0'));
    await group.time.advance(20);
  }
  silence(group, follower);
  const replies: string[] = [];
  const producer = group.connect(other);
  for (const words of ['INCR count', 'RPUSH queue a b', 'INCR count', 'RPUSH queue c d', 'LRANGE queue 0 -1']) {
    const command = commandOf(...words.split(' '));
    const request = command.action.type === 'write' ? command : ({ type: 'read-after-write', command } as const);
    producer.write(request, (outcome) => replies.push(textOf(outcome)));
    await group.time.advance(5);
  }
  await group.time.advance(1000);
  expect(replies).toEqual(['1', '2', '2', '2', 'd']);
  expect(outcomes.map((outcome) => textOf(outcome()))).toEqual(['none', 'queue a', 'none', 'queue b', 'queue c']);
});

test('a command that is still on its way when its member fails takes nothing', async () => {
  const { group, leader, follower } = await create();
  const push = commandOf('RPUSH', 'queue', 'job');
  group.begin(follower, 'BLPOP', 'queue', '0');
  group.passes = ({ frame }) => {
    if (frame.type !== 'forward-request') return true;
    silence(group, follower);
    group.time.schedule(0, () => group.connect(leader).write(push, () => undefined));
    return true;
  };
  await group.time.advance(1000);
  expect(await group.run(leader, 'LLEN', 'queue')).toBe('1');
});

test('the clients of an earlier process take nothing, although their member answers', async () => {
  const { group, follower } = await create();
  group.begin(follower, 'BLPOP', 'queue', '0');
  await group.time.advance(100);
  for (const member of group.members) await group.kill(member);
  // Otherwise, the member would remove them itself within a tick.
  group.passes = ({ frame }) => frame.type !== 'forward-request';
  for (const member of group.members.filter((each) => each !== follower)) await group.start(member);
  while (group.leader() === null) await group.time.advance(1);
  await group.start(follower);
  const leader = present(group.leader(), 'a leader');
  await group.until('it follows', () => group.servingOf(follower).replica.status.leader !== null);
  await group.run(leader, 'RPUSH', 'queue', 'job');
  expect(await group.run(leader, 'LLEN', 'queue')).toBe('1');
});

test('a member that answers, but gets no entries, takes nothing', async () => {
  const { group, leader, follower } = await create();
  group.begin(follower, 'BLPOP', 'queue', '0');
  await group.time.advance(100);
  group.passes = ({ to, frame }) =>
    to !== follower.name || frame.type !== 'protocol' || RAFT.codec.decode(frame.bytes).type !== 'append-request';
  await group.run(leader, 'SET', 'key', 'value');
  await group.time.advance(2100);
  await group.run(leader, 'RPUSH', 'queue', 'job');
  expect(await group.run(leader, 'LLEN', 'queue')).toBe('1');
});

test('a leader that is deposed while it waits for an answer loses no element', async () => {
  const { group, leader, follower, other } = await create();
  const outcome = group.begin(follower, 'BLPOP', 'queue', '0');
  await group.time.advance(100);
  silence(group, leader);
  const push = group.begin(leader, 'RPUSH', 'queue', 'unacknowledged');
  await group.until('another member leads', () => ![null, leader].includes(group.leader()));
  await group.time.advance(100);
  await group.run(other, 'RPUSH', 'queue', 'job');
  group.passes = () => true;
  await group.time.advance(1000);
  expect([textOf(push()), textOf(outcome())]).toEqual(['LOADING', 'queue job']);
});

test('a member of an earlier release gets elements while it runs, and none afterwards', async () => {
  const { group, leader, follower } = await create('Raft', 5);
  group.servingOf(leader).replica.network.supportedLevels = () => ({ min: 1, max: 5 });
  const types = new Set<string>();
  group.passes = ({ frame }) => types.add(frame.type).size > 0;
  const outcomes = [group.begin(follower, 'BLPOP', 'queue', '0'), group.begin(follower, 'BLPOP', 'queue', '0')];
  await group.time.advance(1000);
  await group.run(leader, 'RPUSH', 'queue', 'first');
  await group.time.advance(10);
  silence(group, follower);
  await group.run(leader, 'RPUSH', 'queue', 'second');
  expect(outcomes.map((outcome) => textOf(outcome()))).toEqual(['queue first', 'none']);
  expect(await group.run(leader, 'LPOP', 'queue')).toBe('second');
  expect(types.has('waiter-probe')).toBe(false);
});
