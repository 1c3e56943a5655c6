/** Reads without a round trip: on the holders of leases, and on a single member (rules S38, S39). */
import { describe, expect, jest, test } from '@jest/globals';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import type { SpaceMachine, SpaceName } from '../../../../src/base/space.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { SpaceService } from '../../../../src/member/spaces/space-service.ts';
import { describeNode } from '../../../../src/member/status/describe.ts';
import { commandOf } from '../../../support/commands.ts';
import { NoSpaceForEntry } from '../../../../src/storage/keyspace/budgets/entry-space.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const KEY = Buffer.from('key');
const machines: Record<SpaceName, SpaceMachine> = CATALOG.spaces;
machines.objects = {
  apply(space, payload) {
    space.table('t').set(KEY, payload);
    return payload;
  },
  addsData: () => true,
};

interface Settings {
  protocol?: ProtocolName;
  level?: number;
  reads?: NodeGroup['reads'];
}

async function start(size: number, { protocol = 'Raft', level = 6, reads = 'Lease' }: Settings = {}) {
  let held: (() => void)[] | null = null;
  const hop = ({ kind }: { kind: string }): Promise<void> =>
    new Promise((resolve) => (held && kind === 'datasync' ? held.push(resolve) : resolve()));
  const group = new NodeGroup(size, {}, () => ({ hop }), protocol);
  group.reads = reads;
  await group.bootstrap(level);
  const leader = group.leader()!;
  const [follower = leader] = group.followers();
  for (const member of group.members) await group.run(member, 'GET', 'first');
  await group.time.advance(300);

  /** What a new client gets before any message can arrive at another member. */
  const atOnce = async (member: GroupMember, ...commands: string[]): Promise<string[]> => {
    const client = new MemberClient(group, member);
    client.write(...commands);
    await group.time.advance(0.5);
    return client.take();
  };
  /** Runs a write that no disk syncs, until the returned function is called. */
  const beginWrite = async (...commands: string[]): Promise<() => Promise<void>> => {
    held = [];
    await new MemberClient(group, leader).send(...commands);
    return async () => {
      const waiting = held ?? [];
      held = null;
      for (const resolve of waiting) resolve();
      await group.time.advance(100);
    };
  };
  const write = async (...commands: string[]): Promise<void> => (await beginWrite(...commands))();
  return { group, leader, follower, atOnce, beginWrite, write };
}

const members = Array.from({ length: 300 }, (_, at) => `${at} member-with-a-long-name-${at}`).join(' ');

describe.each([
  ['a single member', 1, 'Quorum', 'Raft', 'leader'],
  ['a single primary', 1, 'Quorum', 'PrimaryReplica', 'leader'],
  ['a leader with a lease', 3, 'Lease', 'Raft', 'leader'],
  ['a holder under Raft', 3, 'Lease', 'Raft', 'follower'],
  ['a holder under Multi-Paxos', 3, 'Lease', 'MultiPaxos', 'follower'],
  ['a holder under three-phase commit', 3, 'Lease', 'ThreePhaseCommit', 'follower'],
] as const)('S39: %s', (_, size, reads, protocol, role) => {
  test.each([
    [
      'SET a new',
      ['GET b', 'MGET b c', 'ZCARD z'],
      ['GET a', 'MGET b a', 'DBSIZE', 'SORT_RO l BY *', 'EVAL_RO return(1) 0', 'WATCH b'],
    ],
    ['ZADD z 1 new', ['GET a'], ['ZCARD z']],
    ['RENAME a c', ['GET b'], ['GET a', 'GET c']],
    ['DEL a', ['GET b'], ['EXISTS a']],
    ['FLUSHDB', [], ['GET b']],
    ['SWAPDB 0 1', [], ['GET b']],
  ])('answers only unconcerned reads at once during %s', async (command, unconcerned, concerned) => {
    const { atOnce, beginWrite, write, ...cluster } = await start(size, { protocol, reads });
    await write('SET a old', 'SET b old', `ZADD z ${members}`, 'RPUSH l 1');
    await beginWrite(command);
    const answered = [];
    for (const read of [...concerned, ...unconcerned]) if ((await atOnce(cluster[role], read)).length > 0) answered.push(read);
    expect(answered).toEqual(unconcerned);
  });

  test('lets no read overtake an earlier one of its connection, and holds up no other connection', async () => {
    const { group, atOnce, beginWrite, write, ...cluster } = await start(size, { protocol, reads });
    await write('SET a old', 'SET b other');
    const finish = await beginWrite('SET a new');
    const client = new MemberClient(group, cluster[role]);
    const { admission } = cluster[role].node!;
    const callsBefore = admission.calls;
    client.write('MGET a', 'MGET b');
    expect([await atOnce(cluster[role], 'GET b'), admission.calls - callsBefore]).toEqual([['other'], 2]);
    await finish();
    expect(client.take()).toEqual([role === 'leader' ? 'new' : 'old', 'other']);
  });

  // A session sorts its replies, so a client only notices the order if a write comes in between.
  test('runs the reads of a connection in their order', async () => {
    const { group, beginWrite, ...cluster } = await start(size, { protocol, reads });
    const finish = await beginWrite('SET a new');
    const handler = group.servingOf(cluster[role]).reads;
    const answered: string[] = [];
    const read = (key: string, connection: number) =>
      handler.read({ type: 'read', command: commandOf('GET', key) }, () => answered.push(key), { connection, grantedBytes: 0 });
    read('a', 1);
    read('b', 1);
    await group.time.advance(0.5);
    read('c', 1);
    read('d', 2);
    await group.time.advance(0.5);
    expect(answered).toEqual(['d']);
    await finish();
    expect(answered).toEqual(['d', 'a', 'b', 'c']);
  });
});

test('reads that wait for the memory of uncommitted replies keep their order, so that none starves', async () => {
  const { group, leader, beginWrite } = await start(1, { reads: 'Quorum' });
  const value = 'x'.repeat(200_000);
  const finish = await beginWrite(`SET a ${value}`);
  const { reads } = group.servingOf(leader);
  const command = commandOf('GET', 'a');
  const answered: number[] = [];
  const turns = [0, 1, 2, 3];
  for (const turn of turns) {
    for (let bytes = 0; bytes <= leader.node!.memory.poolBytes / 8; bytes += value.length)
      reads.read({ type: 'read', command }, () => answered.push(turn));
    await group.time.advance(1);
  }
  await finish();
  expect([...new Set(answered)]).toEqual(turns);
});

test.each([
  ['has run', true],
  ['has just arrived', false],
])('S14: if the write that a read has seen is undone, the next read of its pipeline waits, whether it %s', async (_, hasRun) => {
  const { group, leader, beginWrite, write } = await start(1, { reads: 'Quorum' });
  await write('SET a old', 'SET b other');
  const finish = await beginWrite();
  const [writer, reader] = [new MemberClient(group, leader), new MemberClient(group, leader)];
  const { drafts } = group.servingOf(leader).replica.state;
  // With an earlier entry, the undone one runs again only after that is committed.
  if (hasRun) writer.write('SET x y');
  else jest.spyOn(group.servingOf(leader).replica, 'isWriting', 'get').mockReturnValue(true);
  await group.time.advance(0.1);
  writer.write('SET a new');
  reader.write('MGET a');
  await group.time.advance(0.1);
  jest.spyOn(drafts, 'run').mockImplementationOnce(() => {
    throw new NoSpaceForEntry(true);
  });
  writer.write('MSET c d');
  reader.write('MGET b');
  await group.time.advance(0.1);
  jest.restoreAllMocks();
  await finish();
  await group.time.advance(500);
  expect(reader.take()).toEqual(['new', 'other']);
});

describe('S38: the holder of a lease', () => {
  test('asks for one entry to remove an expired key, however many reads overtake the one that waits for it', async () => {
    const { group, leader, follower, atOnce, write, beginWrite } = await start(3);
    await write('SET a old PX 200');
    const finish = await beginWrite();
    // Otherwise the holder would find the key in the leader's next entry, and ask the leader.
    await group.time.advance(70);
    group.passes = ({ frame }) => frame.type !== 'protocol';
    await group.time.advance(25);
    const { replica } = group.servingOf(leader);
    const { lastIndex } = replica;
    const expired = group.begin(follower, 'EXISTS', 'a');
    await group.time.advance(0.5);
    for (let count = 0; count < 20; count += 1) expect(await atOnce(follower, 'EXISTS b')).toEqual([':0']);
    // The leader may have added one by itself.
    expect(replica.lastIndex - lastIndex).toBeLessThanOrEqual(2);
    expect(expired()).toBeFalsy();
    group.passes = () => true;
    await finish();
  });

  test('sees every acknowledged write, although it has not learned of the commit', async () => {
    const { group, leader, follower } = await start(3);
    for (let count = 1; count <= 20; count += 1) {
      const written = group.begin(leader, 'INCR', 'a');
      while (!written()) await group.time.advance(0.5);
      expect(await group.run(follower, 'GET', 'a')).toBe(String(count));
    }
  });

  test('asks the leader while a long entry arrives in parts', async () => {
    const { group, leader, follower, atOnce, beginWrite } = await start(3);
    await beginWrite();
    group.begin(leader, 'SET', 'long', 'x'.repeat(3 * 1024 * 1024));
    await group.time.advance(20);
    expect(await atOnce(follower, 'STRLEN long')).toEqual([]);
  });

  test('checks its clock after the read has arrived, so a pause ends its lease', async () => {
    const { follower, atOnce } = await start(3);
    expect(await atOnce(follower, 'EXISTS a')).toEqual([':0']);
    follower.busyMs += 200;
    expect(await atOnce(follower, 'EXISTS a')).toEqual([]);
  });

  test("counts TTLs by the leader's time, and shows no key after its deadline", async () => {
    const { group, follower, atOnce, write } = await start(3);
    // It now knows only its own clock and the leader's, and would take the earlier one.
    group.cut(
      follower,
      group.followers().find((each) => each !== follower)!,
    );
    follower.clockErrorMs = -3_600_000;
    await write('SET a old PX 20000');
    await group.time.advance(19_800);
    const [left = ''] = await atOnce(follower, 'PTTL a');
    expect(Math.abs(Number(left.slice(1)) - 90)).toBeLessThan(20);
    await group.time.advance(100);
    expect(await group.run(follower, 'EXISTS', 'a')).toBe('0');
  });

  test('does not show a key that the time of a received entry hides', async () => {
    const { group, leader, follower, atOnce, write, beginWrite } = await start(3);
    await write(...Array.from({ length: 2000 }, (_, at) => `SET k${at} v PX 30000`));
    await write('SET last v PX 31000');
    // The clocks jump, and the holder's next question about the time gets no answer.
    group.passes = ({ frame }) => frame.type !== 'read-index-answer';
    await beginWrite();
    for (const member of group.members) member.clockErrorMs = 60_000;
    await group.until('the leader expires the first keys', () => !group.servingOf(leader).replica.state.drafts.isEmpty);
    await group.time.advance(10);
    expect([await atOnce(leader, 'EXISTS last'), await atOnce(follower, 'EXISTS last')]).toEqual([[], []]);
  });

  test('reads a space at once, unless that space is being written', async () => {
    const { group, leader, follower, beginWrite } = await start(3);
    const readsAtOnce = async (space: 'etcd' | 'objects'): Promise<boolean> => {
      let isRead = false;
      void new SpaceService(follower.node!).read(space, () => (isRead = true));
      await group.time.advance(0.5);
      return isRead;
    };
    await beginWrite('SET a new');
    expect(await readsAtOnce('objects')).toBe(true);
    void new SpaceService(leader.node!).write('objects', Buffer.from('value'));
    await group.time.advance(20);
    expect([await readsAtOnce('objects'), await readsAtOnce('etcd')]).toEqual([false, true]);
  });

  test('pauses writes for at most 400 ms when it freezes, and not at all when it is stopped', async () => {
    const { group, leader } = await start(5);
    const [frozen, stopped] = group.followers();
    const writeMs = async (): Promise<number> => {
      const startMs = group.time.monotonicMs();
      expect(await group.run(leader, 'SET', 'a', 'b')).toBe('OK');
      return group.time.monotonicMs() - startMs;
    };
    await group.stop(stopped!);
    expect(await writeMs()).toBe(10);
    group.passes = ({ from, to }) => ![from, to].includes(frozen!.name);
    const pauseMs = await writeMs();
    expect([pauseMs > 150, pauseMs <= 400, await writeMs()]).toEqual([true, true, 10]);
  });

  test('reports its lease and its local reads, and returns the lease when no client reads', async () => {
    const { group, follower, atOnce } = await start(3);
    await atOnce(follower, 'GET a', 'GET b', 'GET c');
    expect(describeNode(follower.node!, false).reads).toEqual({ holdsLease: true, all: 4, local: 3 });
    await group.time.advance(62_000);
    expect(describeNode(follower.node!, false).reads).toEqual({ holdsLease: false, all: 0, local: 0 });
  });

  test('sends no message about leases at the feature level of release 0.6.0', async () => {
    const { group, follower, atOnce } = await start(3, { level: 5 });
    const types = new Set<string>();
    group.passes = ({ frame }) => Boolean(types.add(frame.type));
    await group.time.advance(500);
    expect([await atOnce(follower, 'EXISTS a'), types.has('protocol'), types.has('lease')]).toEqual([[], true, false]);
  });
});
