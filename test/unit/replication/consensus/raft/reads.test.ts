import { describe, expect, test } from '@jest/globals';
import { configurationOf, idOf, member, OPTIONS, RaftMember, refusal } from '../../../../support/raft-member.ts';

describe('linearizable reads (thesis §6.4)', () => {
  test('a read gets the commit index once a majority has confirmed the term after the read arrived', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.read();
    const [round] = one.sent('heartbeat-request');
    expect(one.answers()).toEqual([]);
    one.beat(2, round?.context ?? 0);
    expect(one.answers()).toEqual([{ type: 'read-ready', request: 1, index: 1 }]);
  });

  test('answers to heartbeats from before the read do not confirm it (trap 4, ids are never reused)', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.read();
    const context = one.sent('heartbeat-request')[0]?.context ?? 0;
    one.beat(2, context);
    one.take();
    one.read();
    one.beat(3, context);
    one.acknowledge(3, 1);
    expect(one.answers()).toEqual([]);
    one.beat(3, context + 1);
    expect(one.answers()).toMatchObject([{ type: 'read-ready', request: 2 }]);
  });

  test('reads that arrive during a round share the next one', () => {
    const one = new RaftMember(1).lead(2, 3);
    for (let count = 0; count < 5; count += 1) one.read();
    const contexts = new Set(one.sent('heartbeat-request').map(({ context }) => context));
    expect(contexts.size).toBe(1);
    const [first] = contexts;
    one.take();
    one.beat(2, first);
    expect(one.answers()).toHaveLength(1);
    one.beat(3, (first ?? 0) + 1);
    expect(one.answers()).toMatchObject([1, 2, 3, 4, 5].map((request) => ({ type: 'read-ready', request })));
  });

  test('reads wait for the no-op of the term, because the commit index may be old (trap 4, paper §8)', () => {
    const one = new RaftMember(1).elect(2, 3);
    one.read();
    one.beat(2, 99);
    expect(one.answers()).toEqual([]);
    one.persist();
    one.acknowledge(2, 1);
    one.beat(2, 99);
    expect(one.answers()).toEqual([{ type: 'read-ready', request: 1, index: 1 }]);
  });

  test('a lost round is repeated with the next heartbeat', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.read();
    const context = one.sent('heartbeat-request')[0]?.context;
    one.take();
    one.tick(OPTIONS.heartbeatTicks);
    expect(one.sent('heartbeat-request')).toMatchObject([{ context }, { context }]);
  });

  test('later rounds ask only the quickest majority, and the next tick asks the others if it is late', () => {
    const one = new RaftMember(1).lead(2, 3);
    const asked = () => one.sent('heartbeat-request').map(({ to }) => to);
    one.read();
    expect(asked()).toEqual([idOf(2), idOf(3)]);
    const context = one.sent('heartbeat-request')[0]?.context ?? 0;
    one.beat(3, context);
    one.take();
    one.read();
    expect(asked()).toEqual([idOf(3)]);
    one.take();
    one.tick(1);
    expect(asked()).toContain(idOf(2));
    one.beat(2, context + 1);
    expect(one.answers()).toMatchObject([{ type: 'read-ready', request: 2 }]);
  });

  test('a single voter confirms its own reads', () => {
    const one = new RaftMember(1, { configuration: configurationOf([1]) }).lead();
    one.persist();
    one.take();
    expect(one.read().answers).toEqual([{ type: 'read-ready', request: 1, index: 1 }]);
  });

  test('answers of learners do not count', () => {
    const one = new RaftMember(1, { configuration: configurationOf([1, 2, 3], [4]) }).lead(2, 3);
    one.read();
    one.beat(4, 99);
    expect(one.answers()).toEqual([]);
  });

  test('an isolated leader never answers a read, and rejects all waiting ones when it steps down', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.read();
    one.read();
    one.tick(OPTIONS.electionTicks + 1);
    expect(one.status.role).toBe('follower');
    expect(one.answers()).toMatchObject([
      { type: 'refused', request: 1, reason: 'not-leader' },
      { type: 'refused', request: 2, reason: 'not-leader' },
    ]);
  });

  test('the rejections name the new leader if there is one', () => {
    const one = new RaftMember(1).elect(2, 3);
    one.read();
    one.receive(2, { type: 'heartbeat-request', term: 5, commit: 0, context: 0 });
    expect(one.status.leader?.id).toBe(idOf(2));
    expect(refusal(one.read())).toBe('not-leader');
    expect(one.answers().at(-1)).toMatchObject({ leader: member(2) });
  });
});
