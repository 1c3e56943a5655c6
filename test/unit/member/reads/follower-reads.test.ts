/** Reads on followers (Raft thesis §6.4): the follower asks the leader for a ReadIndex and replies from its own state. */
import { describe, expect, test } from '@jest/globals';
import { RAFT } from '../../../../src/replication/consensus/raft/raft.ts';
import { READ_TIMEOUT_MS } from '../../../../src/member/settings/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember, SentFrame } from '../../../support/node-group.ts';

async function threeMembers(): Promise<{
  readonly group: NodeGroup;
  readonly leader: GroupMember;
  readonly follower: GroupMember;
  readonly other: GroupMember;
  readonly frames: SentFrame[];
}> {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'there is a leader');
  const [follower, other] = group.followers();
  const frames: SentFrame[] = [];
  group.passes = (sent) => {
    frames.push(sent);
    return true;
  };
  return { group, leader, follower: present(follower, 'a follower'), other: present(other, 'a follower'), frames };
}

describe('followers answer reads from their own data', () => {
  test('§6.4: a read sees everything that was acknowledged before, and is not forwarded', async () => {
    const { group, leader, follower, frames } = await threeMembers();
    expect(await group.run(leader, 'SET', 'a', '1')).toBe('OK');
    frames.length = 0;
    expect(await group.run(follower, 'GET', 'a')).toBe('1');
    expect(frames.some(({ frame }) => frame.type === 'forward-request')).toBe(false);
    expect(frames.filter(({ frame }) => frame.type === 'read-index-request')).toHaveLength(1);
  });

  test('§6.4: it waits until the follower has applied the index that the leader confirmed', async () => {
    const { group, leader, follower } = await threeMembers();
    // The follower receives no entries, so its state falls behind while the other two members commit.
    const entriesTo = ({ from, to, frame }: SentFrame): boolean =>
      from === leader.name && to === follower.name && frame.type === 'protocol' && frame.bytes.length > 60;
    group.passes = (sent) => !entriesTo(sent);
    expect(await group.run(leader, 'SET', 'a', '2')).toBe('OK');
    const read = group.begin(follower, 'GET', 'a');
    await group.time.advance(300);
    expect(read()).toBeNull();
    group.passes = () => true;
    await group.until('the read is answered', () => read() !== null);
    expect(textOf(read())).toBe('2');
  });

  test('§6.4: a leader that no quorum confirms returns no index', async () => {
    const group = await NodeGroup.create(5);
    const leader = present(group.leader(), 'there is a leader');
    const [follower, ...others] = group.followers();
    for (const other of others) group.cut(leader, other);
    const read = group.begin(follower!, 'GET', 'a');
    await group.time.advance(200);
    expect(read()).toBeNull();
  });

  test('S14: the request of a follower confirms its own reads, but not those of the leader', async () => {
    const { group, leader, follower, other } = await threeMembers();
    expect(await group.run(leader, 'SET', 'a', '1')).toBe('OK');
    group.cut(leader, other);
    // The follower can still ask the leader, but the leader gets no replies to its heartbeats.
    group.passes = ({ from, to, frame }) => !(from === follower.name && to === leader.name && frame.type === 'protocol');
    const reads = [group.begin(follower, 'GET', 'a'), group.begin(leader, 'GET', 'a')];
    await group.time.advance(500);
    expect(reads.map((read) => textOf(read()))).toEqual(['1', 'none']);
  });

  test('S14: a new leader returns no index until it has committed an entry', async () => {
    const { group, leader, follower, other } = await threeMembers();
    // The followers get the write, but not the news that it is committed.
    const written = group.begin(leader, 'SET', 'a', '1');
    group.passes = ({ from }) => from !== leader.name || written() === null;
    await group.until('the write is acknowledged', () => written() !== null);
    await group.kill(leader);
    group.passes = ({ frame }) => frame.type !== 'protocol' || RAFT.codec.decode(frame.bytes).type !== 'append-response';
    await group.until('both know a new leader', () => {
      const name = group.leader()?.name;
      return [follower, other].every((member) => name && group.servingOf(member).replica.status.leader?.name === name);
    });
    const read = group.begin(group.followers()[0]!, 'GET', 'a');
    await group.time.advance(100);
    expect(read()).toBeNull();
    group.passes = () => true;
    await group.until('the read is answered', () => read() !== null);
    expect(textOf(read())).toBe('1');
  });

  test('trap 4: request numbers are never reused, and answers to old ones are ignored', async () => {
    const { group, follower, frames } = await threeMembers();
    group.passes = (sent) => {
      frames.push(sent);
      return sent.frame.type !== 'read-index-answer';
    };
    const read = group.begin(follower, 'GET', 'a');
    await group.time.advance(1200);
    const numbers = frames.flatMap(({ frame }) => (frame.type === 'read-index-request' ? [frame.request] : []));
    expect(numbers.length).toBeGreaterThan(2);
    expect(new Set(numbers).size).toBe(numbers.length);
    const { reads, replica } = group.servingOf(follower);
    const { term, leader } = replica.status;
    const answer = { type: 'read-index-answer', term, index: 0, timeMs: 0 } as const;
    const leaderId = present(leader, 'the leader is known').id;
    reads.onIndexAnswer(leaderId, { ...answer, request: numbers[0] ?? 0 });
    await group.time.advance(20);
    expect(read()).toBeNull();
    reads.onIndexAnswer(leaderId, { ...answer, term: term - 1, request: numbers.at(-1) ?? 0 });
    await group.time.advance(20);
    expect(read()).toBeNull();
    group.passes = () => true;
    await group.until('the read is answered', () => read() !== null);
  });

  test('S14: reads of one connection get replies in order, whichever answer arrives first', async () => {
    const { group, follower } = await threeMembers();
    let lost = 0;
    group.passes = ({ frame }) => frame.type !== 'read-index-answer' || (lost += 1) > 1;
    const order: string[] = [];
    const first = group.begin(follower, 'GET', 'first');
    await group.time.advance(20);
    const second = group.begin(follower, 'GET', 'second');
    await group.until('both are answered', () => {
      if (first() && !order.includes('first')) order.push('first');
      if (second() && !order.includes('second')) order.push('second');
      return order.length === 2;
    });
    expect(order).toEqual(['first', 'second']);
  });

  test('a read survives a change of leader, because the follower asks the next one', async () => {
    const { group, leader, follower } = await threeMembers();
    expect(await group.run(leader, 'SET', 'a', '3')).toBe('OK');
    group.passes = ({ frame }) => frame.type !== 'read-index-answer';
    const read = group.begin(follower, 'GET', 'a');
    await group.time.advance(100);
    group.passes = () => true;
    void group.servingOf(leader).admin.transferLeadership(null);
    await group.until('the read is answered', () => read() !== null);
    expect(textOf(read())).toBe('3');
  });

  test('without a leader, a read is rejected: at once if none is known, otherwise after a timeout', async () => {
    const { group, follower } = await threeMembers();
    group.passes = ({ frame }) => frame.type !== 'read-index-answer';
    const read = group.begin(follower, 'GET', 'a');
    await group.time.advance(READ_TIMEOUT_MS + 100);
    expect(textOf(read())).toBe('LOADING');
    group.isolate(follower);
    await group.until('no leader is known there', () => group.servingOf(follower).replica.status.leader === null);
    expect(await group.run(follower, 'GET', 'a')).toBe('LOADING');
  });

  test('S13: a read of an expired key makes the leader append a tick, and waits for it', async () => {
    const { group, leader, follower, frames } = await threeMembers();
    expect(await group.run(leader, 'SET', 'a', '1', 'PX', '100000')).toBe('OK');
    expect(Number(await group.run(follower, 'PTTL', 'a'))).toBeGreaterThan(90_000);
    // The leader has no tick in between, so it has not removed the expired key yet.
    group.time.suspend(200_000);
    frames.length = 0;
    expect(await group.run(follower, 'GET', 'a')).toBe('null');
    expect(await group.run(leader, 'GET', 'a')).toBe('null');
    expect(group.servingOf(follower).replica.state.keys).toBe(0);
  });

  test('S13: keys that expire all the time delay neither DBSIZE nor later reads', async () => {
    const { group, leader, follower } = await threeMembers();
    const fromMs = group.time.wallMs() + 200;
    for (let key = 0; key < 1000; key += 1) group.begin(leader, 'SET', `key-${key}`, 'x', 'PXAT', String(fromMs + key));
    await group.time.advance(400);
    const [size, behind] = [group.begin(follower, 'DBSIZE'), group.begin(follower, 'GET', 'plain')];
    await group.time.advance(50);
    expect(Number(textOf(size()))).toBeGreaterThan(500);
    expect(textOf(behind())).toBe('null');
  });

  test('S13: if the leader is lost before it advances log time, the follower asks the next one', async () => {
    const { group, leader, follower } = await threeMembers();
    await group.run(leader, 'SET', 'session', 'x', 'PX', '100');
    const seen = { request: false };
    group.passes = ({ from, to, frame }) => {
      seen.request ||= from === follower.name && frame.type === 'forward-request';
      return !seen.request || (from !== leader.name && to !== leader.name);
    };
    while (!seen.request) {
      group.begin(follower, 'GET', 'session');
      await group.time.advance(1);
    }
    await group.until('the follower knows another leader', () => {
      const { leader: known } = group.servingOf(follower).replica.status;
      return known !== null && known.name !== leader.name;
    });
    await group.time.advance(300);
    const read = group.begin(follower, 'GET', 'session');
    await group.time.advance(20);
    expect(textOf(read())).toBe('null');
  });
});

test('reads of the whole keyspace alternate with other work', async () => {
  const { group, leader, follower } = await threeMembers();
  for (const part of ['a', 'b', 'c', 'd']) {
    await group.run(leader, 'MSET', ...Array.from({ length: 5000 }, (_, at) => [`key:${part}:${at}`, '']).flat());
  }
  const walks = Array.from({ length: 5 }, () => group.begin(follower, 'KEYS', '*nothing'));
  const answered: number[] = [];
  group
    .servingOf(follower)
    .replica.register({ settle: () => void answered.push(walks.filter((outcome) => outcome() !== null).length) });
  await group.until('all are answered', () => walks.every((outcome) => outcome() !== null));
  expect([...new Set(answered)].filter((count) => count > 0)).toEqual([1, 2, 3, 4, 5]);
});
