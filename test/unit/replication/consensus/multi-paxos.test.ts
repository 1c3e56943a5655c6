/** Behavior specific to Multi-Paxos: out-of-order slots, values adopted by a later ballot, gaps, and unsupported features. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { Answer, Entry, Event, LogBase } from '../../../../src/replication/consensus/core.ts';
import { adopt, newerOf } from '../../../../src/replication/consensus/multi-paxos/adoption.ts';
import { paxosCodec } from '../../../../src/replication/consensus/multi-paxos/codec.ts';
import type { PaxosMessage } from '../../../../src/replication/consensus/multi-paxos/messages.ts';
import { MULTI_PAXOS } from '../../../../src/replication/consensus/multi-paxos/multi-paxos.ts';
import { SlotSet } from '../../../../src/replication/consensus/multi-paxos/slot-set.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { MalformedBytesError } from '../../../../src/base/bytes.ts';
import { Replay } from '../../../../src/replication/log/replay.ts';
import { configurationOf, idOf, member, OPTIONS } from '../../../support/raft-member.ts';
import { encodeMessage } from '../../../support/encoded-message.ts';

function value(index: number, term: number, ballot = term): Entry {
  const entry = { index, term, kind: 'command' as const, payload: Buffer.from(`${index}@${term}`) };
  return ballot === term ? entry : { ...entry, ballot };
}

const found = (...values: Entry[]): Map<number, Entry> => new Map(values.map((each) => [each.index, each]));
const shown = (values: readonly Entry[]): string[] =>
  values.map(({ index, term, ballot }) => `${index}@${term}/${ballot ?? term}`);

describe('what a new ballot proposes for undecided slots', () => {
  test.each([
    ['nothing, if no member accepted a value', found(), []],
    ['every value that was found, under its own ballot', found(value(4, 1), value(5, 2, 3)), ['4@1/9', '5@2/9']],
    ['a no-op in each gap', found(value(6, 2)), ['4@0/9', '5@0/9', '6@2/9']],
    ['nothing up to the last slot that is known to be chosen', found(value(2, 1), value(3, 1)), []],
    ['no value that is older than the value in an earlier slot', found(value(4, 5), value(5, 3)), ['4@5/9']],
    ['an old value that a later leader had adopted', found(value(4, 5), value(5, 3, 6)), ['4@5/9', '5@3/9']],
  ])('%s', (_, values, expected) => {
    expect(shown(adopt(values, 3, 1, 9))).toEqual(expected);
  });

  test('if a slot has two values, the one of the newer ballot counts, whoever proposed it first', () => {
    expect(newerOf(value(1, 4), value(1, 2, 5))).toEqual(value(1, 2, 5));
    expect(newerOf(value(1, 2, 5), value(1, 4))).toEqual(value(1, 2, 5));
  });
});

test('a set of slots contains what was added, in any order', async () => {
  const range = fc.tuple(fc.integer({ min: 1, max: 30 }), fc.nat(5)).map(([from, more]) => ({ from, through: from + more }));
  await fc.assert(
    fc.property(fc.nat(5), fc.array(range, { maxLength: 12 }), (start, ranges) => {
      const set = new SlotSet(start);
      const model = new Set(Array.from({ length: start }, (_, position) => position + 1));
      for (const { from, through } of ranges) {
        set.add(from, through);
        for (let slot = from; slot <= through; slot += 1) model.add(slot);
      }
      const firstMissing = (after: number): number => (model.has(after) ? firstMissing(after + 1) : after);
      for (let slot = 1; slot <= 40; slot += 1) expect(set.has(slot)).toBe(model.has(slot));
      for (let slot = 1; slot <= 40; slot += 1) expect(set.firstMissing(slot)).toBe(firstMissing(slot));
      expect(set.through).toBe(firstMissing(1) - 1);
    }),
  );
});

describe('messages', () => {
  const messages: readonly PaxosMessage[] = [
    { type: 'poll', term: 3, commit: 7, wantsSnapshot: true },
    { type: 'poll-answer', term: 3, granted: true, offersSnapshot: false },
    { type: 'prepare', term: 3, from: 8, transfer: true },
    { type: 'promise', term: 9, commit: 7, from: 8, through: 12, isLast: false, values: [value(8, 2), value(11, 3, 4)] },
    { type: 'accept', term: 9, commit: 7, entries: [value(8, 2, 9), value(9, 9)] },
    { type: 'accepted', term: 9, from: 8, through: 9, confirmed: 9 },
    { type: 'heartbeat', term: 9, commit: 9, round: 4 },
    { type: 'heartbeat-answer', term: 9, round: 4, confirmed: 9 },
    { type: 'chosen', term: 9, commit: 9 },
    { type: 'take-over', term: 9 },
    { type: 'outdated', term: 9 },
  ];

  test.each(messages)('$type is decoded as it was encoded', (message) => {
    expect(paxosCodec.decode(encodeMessage(paxosCodec, message))).toEqual(message);
  });

  test.each(messages)('$type is malformed if it is truncated or has another version', (message) => {
    const bytes = encodeMessage(paxosCodec, message);
    expect(() => paxosCodec.decode(bytes.subarray(0, -1))).toThrow(MalformedBytesError);
    expect(() => paxosCodec.decode(Buffer.concat([Buffer.from([99]), bytes.subarray(1)]))).toThrow('message version 99');
  });
});

/** Creates member 1 of three. Its disk completes writes immediately. */
function memberOne(base: LogBase = { index: 0, term: 0, configuration: configurationOf([1, 2, 3]) }) {
  const durable = { hardState: { term: base.term, vote: null }, base, entries: [] };
  const core = MULTI_PAXOS.createCore({ ...OPTIONS, id: idOf(1), name: 'm-1' }, durable, new SeededRandom(1));
  const step = (event: Event<PaxosMessage>): Answer[] => {
    const { persist, answers } = core.step(event);
    return persist ? [...answers, ...core.step({ type: 'persisted', sequence: persist.sequence }).answers] : [...answers];
  };
  const receive = (from: number, message: PaxosMessage) => step({ type: 'receive', from: member(from), message });
  const campaign = () => {
    while (core.status().role === 'follower') step({ type: 'tick' });
    receive(2, { type: 'poll-answer', term: core.status().term + 1, granted: true, offersSnapshot: false });
  };
  return { core, step, receive, campaign };
}

describe('promises', () => {
  test('a promise in several parts counts only once all of them have arrived', () => {
    const { core, receive, campaign } = memberOne();
    campaign();
    receive(2, { type: 'promise', term: 1, commit: 0, from: 1, through: 1, isLast: false, values: [value(1, 0)] });
    receive(2, { type: 'promise', term: 1, commit: 0, from: 3, through: 3, isLast: true, values: [value(3, 0)] });
    expect(core.status().role).toBe('candidate');
    receive(2, { type: 'promise', term: 1, commit: 0, from: 2, through: 2, isLast: false, values: [value(2, 0)] });
    expect(core.status()).toMatchObject({ role: 'leader', lastIndex: 4 });
  });

  test('a member does not promise slots that are no longer in memory', () => {
    const base = { index: 5, term: 2, configuration: configurationOf([1, 2, 3]) };
    const prepare = (from: number) => {
      const message: PaxosMessage = { type: 'prepare', term: 3, from, transfer: false };
      return memberOne(base).core.step({ type: 'receive', from: member(2), message }).messagesAfterPersist.length;
    };
    expect([prepare(5), prepare(6)]).toEqual([0, 1]);
  });
});

test('a read is not confirmed by the answer to an earlier heartbeat', () => {
  const { core, step, receive, campaign } = memberOne();
  campaign();
  receive(2, { type: 'promise', term: 1, commit: 0, from: 1, through: 0, isLast: true, values: [] });
  receive(2, { type: 'accepted', term: 1, from: 1, through: 1, confirmed: 1 });
  expect(core.status().settled).toBe(true);
  step({ type: 'read', request: 1 });
  expect(receive(2, { type: 'heartbeat-answer', term: 1, round: 0, confirmed: 1 })).toEqual([]);
  expect(receive(2, { type: 'heartbeat-answer', term: 1, round: 1, confirmed: 1 })).toEqual([
    { type: 'read-ready', request: 1, index: 1 },
  ]);
});

test('a voter polls the others immediately if its leader is reported as gone', () => {
  const { core, receive } = memberOne();
  receive(3, { type: 'heartbeat', term: 1, commit: 0, round: 0 });
  expect(core.step({ type: 'leader-exited', id: idOf(2) }).messages).toEqual([]);
  const { messages } = core.step({ type: 'leader-exited', id: idOf(3) });
  expect(messages.map(({ to, message }) => [to.name, message.type])).toEqual([
    ['m-2', 'poll'],
    ['m-3', 'poll'],
  ]);
});

test('an unreachable member gets no values until it answers, then all that are missing', () => {
  const { core, receive, campaign } = memberOne();
  campaign();
  receive(2, { type: 'promise', term: 1, commit: 0, from: 1, through: 0, isLast: true, values: [] });
  receive(3, { type: 'accepted', term: 1, from: 1, through: 1, confirmed: 1 });
  core.step({ type: 'peer-unreachable', id: idOf(2) });
  const sentToTwo = (event: Event<PaxosMessage>) =>
    core
      .step(event)
      .messages.flatMap(({ to, message }) => (to.name === 'm-2' && message.type === 'accept' ? message.entries : []));
  expect(sentToTwo({ type: 'propose', request: 1, payload: Buffer.from('x') })).toEqual([]);
  const message: PaxosMessage = { type: 'heartbeat-answer', term: 1, round: 0, confirmed: 0 };
  expect(sentToTwo({ type: 'receive', from: member(2), message }).map(({ index }) => index)).toEqual([1, 2]);
});

describe('while the disk hangs', () => {
  const receiver = () => {
    const { core } = memberOne();
    return (message: PaxosMessage) => core.step({ type: 'receive', from: member(2), message });
  };

  test('S17: a member accepts only a limited number of bytes', () => {
    const receive = receiver();
    const payload = Buffer.alloc(OPTIONS.uncommittedBytesMax / 4);
    const written = Array.from({ length: 20 }, (_, at) =>
      receive({ type: 'accept', term: 1, commit: at, entries: [{ ...value(at + 1, 1), payload }] }),
    ).flatMap(({ persist }) => persist?.entries ?? []);
    expect(written.length).toBeLessThanOrEqual(5);
  });

  test('a repeated request does not queue the promise again', () => {
    const receive = receiver();
    const answers = [1, 2].map(() => receive({ type: 'prepare', term: 1, from: 1, transfer: false }).messagesAfterPersist.length);
    expect(answers).toEqual([1, 0]);
  });

  test('nor does it if the round was on disk before the promise', () => {
    const base = { index: 0, term: 0, configuration: configurationOf([1, 2, 3]) };
    const durable = { hardState: { term: 2, vote: null }, base, entries: [] };
    const core = MULTI_PAXOS.createCore({ ...OPTIONS, id: idOf(1), name: 'm-1' }, durable, new SeededRandom(1));
    const message = { type: 'prepare', term: 2, from: 1, transfer: false } as const;
    const answers = [1, 2].map(() => core.step({ type: 'receive', from: member(2), message }).messagesAfterPersist.length);
    expect(answers).toEqual([1, 0]);
  });
});

test('a leader installs no snapshot, because a later ballot may have chosen other values than its own', () => {
  const { core, step, receive, campaign } = memberOne();
  campaign();
  receive(2, { type: 'promise', term: 1, commit: 0, from: 1, through: 0, isLast: true, values: [] });
  const base = { index: 9, term: 3, configuration: configurationOf([1, 2, 3]) };
  step({ type: 'snapshot-received', from: member(3), leaderTerm: 0, base });
  expect(core.status()).toMatchObject({ role: 'leader', commitIndex: 0 });
});

test('a new member takes values and a snapshot without visiting every slot before them', () => {
  // Visiting them would take days.
  const index = 2 ** 45;
  const { core, step, receive } = memberOne();
  const large = { ...value(index + 2, 1), payload: Buffer.alloc(OPTIONS.logBytesMax) };
  receive(2, { type: 'accept', term: 1, commit: index + 2, entries: [value(index, 1), value(index + 1, 1), large] });
  step({ type: 'tick' });
  const base = { index, term: 1, configuration: configurationOf([1, 2, 3]) };
  step({ type: 'snapshot-received', from: member(2), leaderTerm: 1, base });
  receive(2, { type: 'chosen', term: 1, commit: index + 2 });
  expect(core.status()).toMatchObject({ firstIndex: index + 1, commitIndex: index + 2 });

  const replay = new Replay(0, { isGapless: false });
  replay.apply({ type: 'entries', entries: [value(index, 1)] });
  replay.apply({ type: 'entries', entries: [value(7, 1)] });
  expect(shown(replay.entries)).toEqual(['7@1/1', `${index}@1/1`]);
});

describe('S11: a member whose disk lost values', () => {
  function healing() {
    const base = { index: 0, term: 0, configuration: configurationOf([1, 2, 3]) };
    const durable = { hardState: { term: 5, vote: null }, base, entries: [value(1, 1)], lostThroughTerm: 4 };
    return MULTI_PAXOS.createCore({ ...OPTIONS, id: idOf(1), name: 'm-1' }, durable, new SeededRandom(1));
  }

  test('gives and requests no promises', () => {
    const core = healing();
    const message: PaxosMessage = { type: 'prepare', term: 6, from: 1, transfer: true };
    const effects = core.step({ type: 'receive', from: member(2), message });
    expect([...effects.messages, ...effects.messagesAfterPersist]).toEqual([]);
    for (let tick = 0; tick < 100; tick += 1) core.step({ type: 'tick' });
    expect(core.status()).toMatchObject({ role: 'follower', healing: true });
  });

  test('has recovered once a value that a later leader proposed is chosen', () => {
    const core = healing();
    const accept = (commit: number, ...entries: Entry[]): void => {
      core.step({ type: 'receive', from: member(2), message: { type: 'accept', term: 6, commit, entries } });
    };
    accept(2, value(1, 1, 6), value(2, 3, 6));
    expect(core.status()).toMatchObject({ commitIndex: 2, healing: true });
    accept(3, value(3, 6));
    expect(core.status()).toMatchObject({ commitIndex: 3, healing: false });
  });
});

describe('a snapshot without a leader', () => {
  test('a candidate asks only one member, and another one if that stops answering', () => {
    const { core, receive } = memberOne();
    const pollWithOffersOf = (...offering: number[]): string => {
      for (;;) {
        const { messages } = core.step({ type: 'tick' });
        if (messages.length === 0) continue;
        for (const from of offering) receive(from, { type: 'poll-answer', term: 0, granted: false, offersSnapshot: true });
        return messages.flatMap(({ to, message }) => (message.type === 'poll' && message.wantsSnapshot ? to.name : [])).join();
      }
    };
    expect([pollWithOffersOf(2, 3), pollWithOffersOf(3, 2), pollWithOffersOf(3, 2)]).toEqual(['', 'm-2', 'm-2']);
    expect(Array.from({ length: 5 }, () => pollWithOffersOf(3))).toEqual(['m-2', 'm-2', 'm-2', '', 'm-3']);
  });

  test('a member sends one at a time, pauses after a failure, and sends none while it has a leader', () => {
    const { core, receive } = memberOne({ index: 5, term: 2, configuration: configurationOf([1, 2, 3]) });
    const message = { type: 'poll', term: 3, commit: 1, wantsSnapshot: true } as const;
    const ask = (): number => core.step({ type: 'receive', from: member(2), message }).snapshotsToSend.length;
    const finish = (delivered: boolean): unknown => core.step({ type: 'snapshot-sent', to: idOf(2), index: 5, delivered });
    expect([ask(), ask()]).toEqual([1, 0]);
    finish(false);
    expect(ask()).toBe(0);
    for (let tick = 0; tick < 8 * OPTIONS.electionTicks; tick += 1) core.step({ type: 'tick' });
    expect(ask()).toBe(1);
    finish(true);
    receive(3, { type: 'heartbeat', term: 2, commit: 5, round: 0 });
    expect(ask()).toBe(0);
  });
});
