/** A leader runs commands before they are committed. Nobody may notice that, whatever happens to it (rule S27). */
import { describe, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { digestOf } from '../../../simulation/replay-checker.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember, SentFrame } from '../../../support/node-group.ts';
import { MemberClient as Client } from '../../../support/member-client.ts';
import { ORPHAN_WAIT_MS } from '../../../../src/member/settings/limits.ts';

function leaderOf(group: NodeGroup): GroupMember {
  return present(group.leader(), 'there is a leader');
}

function countTo(last: number): string[] {
  return Array.from({ length: last }, (_, at) => `:${at + 1}`);
}

function stateOf(group: NodeGroup, member: GroupMember) {
  return group.servingOf(member).replica.state;
}

function contentOf(group: NodeGroup, member: GroupMember): string {
  const state = stateOf(group, member);
  return `${state.stateHash} ${digestOf(state.chunks())}`;
}

function carries({ frame }: SentFrame, text: string): boolean {
  return frame.type === 'protocol' && Buffer.from(frame.bytes).includes(text);
}

async function successorOf(group: NodeGroup, former: GroupMember): Promise<GroupMember> {
  await group.until('another member leads', () => ![null, former].includes(group.leader()));
  return leaderOf(group);
}

async function takeSnapshot(group: NodeGroup, member: GroupMember): Promise<void> {
  const taken = group.servingOf(member).takeSnapshot();
  await group.until('it has a snapshot', () => member.logged.includes('snapshot-taken'));
  await taken;
}

/** Repairs the network, and checks that all members end with the same bytes. */
async function heal(group: NodeGroup): Promise<void> {
  group.heal();
  group.passes = () => true;
  await group.time.advance(2000);
  expect(group.members.flatMap(({ fatal }) => fatal)).toEqual([]);
  expect(new Set(group.running().map((member) => contentOf(group, member))).size).toBe(1);
}

describe.each(['Raft', 'MultiPaxos', 'ThreePhaseCommit'] as const)('%s', (protocol) => {
  const create = (): Promise<NodeGroup> => NodeGroup.create(3, {}, undefined, protocol);

  test('a write that arrives after EXEC does not abort the transaction', async () => {
    const group = await create();
    const [watcher, writer] = [new Client(group, leaderOf(group)), new Client(group, leaderOf(group))];
    for (const line of ['WATCH n', 'MULTI', 'INCR n']) await watcher.send(line);
    watcher.write('EXEC');
    await writer.send('INCR n');
    await group.time.advance(100);
    expect([watcher.take(), writer.take()]).toEqual([['+OK', '+OK', '+QUEUED', ':1'], [':2']]);
  });

  test('nobody sees the uncommitted writes of a leader, and its successor runs each of them once', async () => {
    const group = await create();
    const leader = leaderOf(group);
    const connect = (...commands: string[]): Promise<Client> => new Client(group, leader).send(...commands);
    const waiting = [
      await connect('CONFIG SET notify-keyspace-events E$', 'SUBSCRIBE __keyevent@0__:incrby'),
      await connect('XREAD BLOCK 0 STREAMS stream 0'),
      await connect('BLPOP jobs 0'),
    ];
    for (const client of waiting) client.take();
    const before = contentOf(group, leader);
    group.passes = ({ from, to }) => from !== leader.name && to !== leader.name;
    const writer = await connect('INCR n', 'GET n', 'INCR n', 'XADD stream 1-1 a b');
    await writer.send('RPUSH jobs job');
    const reader = await connect('GET n');
    const watcher = await connect('WATCH n');
    expect(stateOf(group, leader).drafts.isEmpty).toBe(false);
    expect(contentOf(group, leader)).toBe(before);

    expect(await group.run(await successorOf(group, leader), 'SET', 'n', '100')).toBe('OK');
    expect([writer, reader, watcher, ...waiting].flatMap((client) => client.take())).toEqual([]);
    await heal(group);
    expect(writer.take()).toEqual([':101', '101', ':102', '1-1', ':1']);
    expect(reader.take()).toEqual([expect.stringMatching(/^10[012]$/)]);
    const event = ['message', '__keyevent@0__:incrby', 'n'];
    expect(waiting.map((client) => client.take())).toEqual([
      [...event, ...event],
      ['stream', '1-1', 'a', 'b'],
      ['jobs', 'job'],
    ]);
  });

  test('a leader that stays cut off tells its clients that the outcome is unknown', async () => {
    const group = await create();
    const leader = leaderOf(group);
    group.passes = ({ from, to }) => from !== leader.name && to !== leader.name;
    const writer = await new Client(group, leader).send('INCR n');
    await group.time.advance(ORPHAN_WAIT_MS);
    expect(writer.take()).toEqual([]);
    await group.time.advance(ORPHAN_WAIT_MS);
    expect(writer.take()).toEqual([expect.stringMatching(/^-UNKNOWNOUTCOME this member lost its leadership/)]);
  });

  test('a confirmed read waits for the commit of the write that it has seen', async () => {
    const group = await create();
    const leader = leaderOf(group);
    group.passes = (sent) => !carries(sent, 'uncommitted');
    await new Client(group, leader).send('SET a uncommitted');
    const read = group.begin(leader, 'GET', 'a');
    await group.time.advance(100);
    expect(textOf(read())).toBe('none');
    await heal(group);
    expect(textOf(read())).toBe('uncommitted');
  });

  test('a deposed leader resends a whole pipeline, even if the new log stays shorter than its own', async () => {
    const group = await create();
    const leader = leaderOf(group);
    group.passes = ({ from, to }) => from !== leader.name && to !== leader.name;
    const client = new Client(group, leader);
    for (let count = 0; count < 4; count += 1) await client.send('INCR n');
    await successorOf(group, leader);
    await heal(group);
    expect(client.take()).toEqual([':1', ':2', ':3', ':4']);
  });

  test('a deposed leader does not repeat the writes that its successor commits', async () => {
    const group = await create();
    const leader = leaderOf(group);
    const [local, remote] = [new Client(group, leader), new Client(group, present(group.followers()[0], 'a follower'))];
    group.passes = ({ to, frame }) => to !== leader.name || frame.type !== 'protocol';
    await local.send('INCR n', 'GET n');
    await remote.send('INCR n');
    expect([...local.take(), ...remote.take()]).toEqual([]);
    group.isolate(leader);
    await successorOf(group, leader);
    await heal(group);
    expect([local.take(), remote.take()]).toEqual([[':1', expect.stringMatching(/^[12]$/)], [':2']]);
    expect(await group.run(leader, 'GET', 'n')).toBe('2');
  });

  test('a leader that steps down undoes every kind of change', async () => {
    const group = await create();
    const leader = leaderOf(group);
    const many = Array.from({ length: 600 }, (_, number) => `${number} m${number}`).join(' ');
    const client = new Client(group, leader);
    await client.send(`HSET hash ${many}`, `ZADD sorted ${many}`, `RPUSH list ${many}`, 'SADD set a b', 'XADD stream 1-1 a b');
    await client.send(`SET long ${'x'.repeat(100_000)}`, 'SET brief v EX 1000', 'XGROUP CREATE stream group 0');
    await new Client(group, leader).send('BLPOP jobs 0');
    const before = contentOf(group, leader);
    group.passes = ({ from }) => from !== leader.name;
    for (const commands of [
      ['HSET hash 1 new', 'HDEL hash 2', 'ZINCRBY sorted 5 m1', 'ZREMRANGEBYRANK sorted 0 300', 'LTRIM list 10 20', 'SPOP set'],
      ['APPEND long y', 'SETRANGE long 5 z', 'RENAME long moved', 'APPEND moved y', 'COPY hash copy', 'HSET copy 3 new'],
      ['PERSIST brief', 'EXPIRE hash 50', 'XREADGROUP GROUP group c STREAMS stream >', 'RPUSH jobs job', 'SCRIPT LOAD return(1)'],
      ['SWAPDB 0 1', 'SET hash v', 'FLUSHALL', 'SET list v', 'CONFIG SET notify-keyspace-events KA'],
    ]) {
      for (const command of commands) await new Client(group, leader).send(command);
      expect(contentOf(group, leader)).toBe(before);
    }
    expect(stateOf(group, leader).keys).toBe(1);
    await group.until('it steps down', () => group.servingOf(leader).replica.status.role !== 'leader');
    expect(stateOf(group, leader).keys).toBe(7);
    expect(contentOf(group, leader)).toBe(before);
    await heal(group);
  });

  test('a pipeline that continues in the middle of a turn gets all its replies', async () => {
    const group = await create();
    const [near, far] = [new Client(group, leaderOf(group)), new Client(group, present(group.followers()[0], 'a follower'))];
    near.write(...new Array<string>(1000).fill('INCR near'));
    for (let step = 0; step < 40; step += 1) {
      far.write('INCR far');
      await group.time.advance(1);
    }
    await heal(group);
    expect([near.take(), far.take()]).toEqual([countTo(1000), countTo(40)]);
  });

  test('a transfer of leadership that fails leaves no hole in a pipeline', async () => {
    const group = await create();
    const { replica } = group.servingOf(leaderOf(group));
    const [follower, absent] = [present(group.followers()[0], 'a follower'), present(group.followers()[1], 'another one')];
    const client = await new Client(group, follower).send('PING');
    client.take();
    // While the disk syncs, commands gather in an entry that isn't proposed yet.
    let step = 0;
    Object.defineProperty(replica, 'isWriting', { get: () => step > 1 && step < 9 });
    group.passes = ({ from, to }) => from !== absent.name && to !== absent.name;
    for (; step < 12; step += 1) {
      client.write('INCR n');
      if (step === 5) replica.enqueue({ type: 'transfer-leadership', request: 999_999, to: group.idOf(absent) });
      await group.time.advance(1);
    }
    await group.time.advance(3000);
    expect(client.take()).toEqual(countTo(12));
  });

  test('a leader saves none of its uncommitted writes', async () => {
    const group = await create();
    const leader = leaderOf(group);
    await group.run(leader, 'SET', 'a', 'committed');
    group.passes = ({ from }) => from !== leader.name;
    await new Client(group, leader).send('SET a uncommitted');
    void group.servingOf(leader).takeSnapshot();
    await group.time.advance(200);
    expect(stateOf(group, leader).drafts.isEmpty).toBe(false);
    await group.kill(leader);
    await successorOf(group, leader);
    await group.start(leader);
    await heal(group);
    expect(await group.run(leader, 'GET', 'a')).toBe('committed');
  });
});

test('a commit announces its own changes, and not those of later entries', async () => {
  const group = await NodeGroup.create(3);
  const leader = leaderOf(group);
  const subscriber = await new Client(group, leader).send('CONFIG SET notify-keyspace-events E$', 'SUBSCRIBE __keyevent@0__:set');
  await group.time.advance(100);
  subscriber.take();
  group.passes = (sent) => !carries(sent, 'uncommitted');
  new Client(group, leader).write('SET committed 1');
  await group.time.advance(1);
  await new Client(group, leader).send('SET uncommitted 1');
  await group.time.advance(100);
  expect(subscriber.take()).toEqual(['message', '__keyevent@0__:set', 'committed']);
});

test.each(['leader', 'follower'])(
  'a stall of the leader does not shorten the time to live of a later write on a %s',
  async (role) => {
    const group = await NodeGroup.create(3);
    const leader = leaderOf(group);
    await group.time.advance(100);
    const client = new Client(group, role === 'leader' ? leader : present(group.followers()[0], 'a follower'));
    const stall = (): void => {
      new Client(group, leader).write('SET a 1');
      expect(stateOf(group, leader).drafts.isOpen).toBe(true);
      leader.busyMs += 500;
    };
    const { commands } = group.servingOf(leader);
    const receive = commands.onForwardRequest.bind(commands);
    commands.onForwardRequest = (from, bytes) => {
      stall();
      receive(from, bytes);
    };
    if (role === 'leader') stall();
    await client.send('SET lock v PX 300');
    expect(client.take()).toEqual(['+OK']);
    expect(Number(await group.run(leader, 'PTTL', 'lock'))).toBeGreaterThan(250);
  },
);

test('Multi-Paxos: an entry has no effect if the one before it was dropped', async () => {
  const group = await NodeGroup.create(3, {}, undefined, 'MultiPaxos');
  const leader = leaderOf(group);
  const { replica } = group.servingOf(leader);
  group.passes = (sent) => !carries(sent, 'first');
  const client = await new Client(group, leader).send('SET a first');
  await client.send('INCR n', 'COPY a b');
  const { lastIndex, term } = replica.status;
  group.isolate(leader);
  const successor = await successorOf(group, leader);
  expect(await group.run(successor, 'EXISTS', 'a', 'b', 'n')).toBe('0');
  expect([lastIndex - 1, lastIndex].map((index) => group.servingOf(successor).replica.termAt(index))).toEqual([0, term]);
  await heal(group);
  expect(client.take()).toEqual(['+OK', ':1', ':1']);
  expect(await group.run(leader, 'MGET', 'a', 'b', 'n')).toBe('first first 1');
});

test('Multi-Paxos: a long entry has no effect if one of its parts was dropped, although the last one was kept', async () => {
  const group = await NodeGroup.create(3, { entryBytesMax: 256 * 1024 }, undefined, 'MultiPaxos');
  const leader = leaderOf(group);
  group.passes = (sent) => !carries(sent, 'MIDDLE');
  const script = "return(redis.call('APPEND',KEYS[1],('x'):rep(300000)..('middle'):upper()..('x'):rep(300000)))";
  const client = await new Client(group, leader).send(`EVAL ${script} 1 long`);
  const { lastIndex, term } = group.servingOf(leader).replica.status;
  group.isolate(leader);
  const successor = await successorOf(group, leader);
  expect(await group.run(successor, 'APPEND', 'long', 'y')).toBe('1');
  expect(group.servingOf(successor).replica.termAt(lastIndex)).toBe(term);
  await heal(group);
  expect(client.take()).toEqual([':600007']);
});

describe.each(['Raft', 'MultiPaxos', 'ThreePhaseCommit'] as const)('%s with an entry in several parts', (protocol) => {
  const script = "return(redis.call('APPEND',KEYS[1],string.rep('x',600000)..string.upper('the-end')))";

  /** The followers have applied the first parts of a write, and don't get the last one. */
  async function halfway() {
    const group = await NodeGroup.create(3, { entryBytesMax: 256 * 1024 }, undefined, protocol);
    const [leader, follower] = [leaderOf(group), present(group.followers()[0], 'a follower')];
    group.passes = (sent) => sent.from !== leader.name || !carries(sent, 'THE-END');
    const client = await new Client(group, follower).send(`EVAL ${script} 1 long`);
    await group.until('the first parts are applied', () => group.followers().every((each) => stateOf(group, each).hasParts), 500);
    expect([stateOf(group, follower).keys, client.take()]).toEqual([0, []]);
    return { group, leader, follower, client };
  }

  test('if the leader fails between the parts, they have no effect, and the command runs once on its successor', async () => {
    const { group, leader, client } = await halfway();
    await group.kill(leader);
    await successorOf(group, leader);
    await group.start(leader);
    await heal(group);
    if (protocol === 'MultiPaxos') {
      // A log with gaps can't rule out a forwarded command, so the client has to decide.
      expect(client.take()).toEqual([expect.stringMatching(/^-UNKNOWNOUTCOME/)]);
      await client.send(`EVAL ${script} 1 long`);
      await heal(group);
    }
    expect(client.take()).toEqual([':600007']);
    expect(await group.run(leader, 'STRLEN', 'long')).toBe('600007');
    expect(stateOf(group, leader).hasParts).toBe(false);
  });

  test('a member that restarts from a snapshot between the parts applies the whole entry', async () => {
    const { group, follower } = await halfway();
    await takeSnapshot(group, follower);
    expect(stateOf(group, follower).hasParts).toBe(true);
    await group.kill(follower);
    await group.start(follower);
    await heal(group);
    expect(await group.run(follower, 'STRLEN', 'long')).toBe('600007');
  });
});

test('a follower waits for the reply of a leader that says that it is busy', async () => {
  const group = await NodeGroup.create(3);
  const [leader, follower] = [leaderOf(group), present(group.followers()[0], 'a follower')];
  const client = new Client(group, follower);
  const requests: (() => void)[] = [];
  const { commands } = group.servingOf(leader);
  const receive = commands.onForwardRequest.bind(commands);
  commands.onForwardRequest = (from, bytes) => void requests.push(() => receive(from, bytes));
  await client.send('INCR n');
  group.servingOf(follower).watchdog.onBusy(group.idOf(leader), 20_000);
  await group.time.advance(18_000);
  for (const request of requests) request();
  await group.time.advance(100);
  expect(client.take()).toEqual([':1']);
});
