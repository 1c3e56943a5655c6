/** Behavior specific to three-phase commit: converging votes, epochs, synchronized histories, and proposals that arrive in order. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { encodeConfiguration } from '../../../../src/replication/consensus/configuration.ts';
import { GaplessLog } from '../../../../src/replication/consensus/common/gapless-log.ts';
import type {
  Answer,
  Configuration,
  DurableState,
  Effects,
  Entry,
  Event,
  LogPosition,
} from '../../../../src/replication/consensus/core.ts';
import { zabCodec } from '../../../../src/replication/consensus/three-phase-commit/codec.ts';
import { agreementWith, historyOf } from '../../../../src/replication/consensus/three-phase-commit/history.ts';
import type { ZabMessage } from '../../../../src/replication/consensus/three-phase-commit/messages.ts';
import { THREE_PHASE_COMMIT } from '../../../../src/replication/consensus/three-phase-commit/three-phase-commit.ts';
import { MalformedBytesError } from '../../../../src/base/bytes.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { configurationOf, entriesOf, entry, idOf, member, OPTIONS } from '../../../support/raft-member.ts';
import { encodeMessage } from '../../../support/encoded-message.ts';

type Sent<Type extends ZabMessage['type']> = Extract<ZabMessage, { type: Type }> & { readonly to: string };

/** Member 1. Its disk completes writes immediately, and the test plays all other members. */
class One {
  readonly core;
  #sent: (ZabMessage & { readonly to: string })[] = [];
  #answers: Answer[] = [];
  #request = 0;

  constructor(durable: Partial<DurableState> = {}, configuration: Configuration = configurationOf([1, 2, 3])) {
    const base = { index: 0, term: 0, configuration };
    const term = durable.entries?.at(-1)?.term ?? durable.base?.term ?? 0;
    const state = { hardState: { term, vote: null }, base, entries: [], ...durable };
    this.core = THREE_PHASE_COMMIT.createCore({ ...OPTIONS, id: idOf(1), name: 'm-1' }, state, new SeededRandom(1));
  }

  get status() {
    return this.core.status();
  }

  step(event: Event<ZabMessage>): Effects<ZabMessage> {
    const effects = this.core.step(event);
    this.#answers.push(...effects.answers);
    for (const { to, message } of [...effects.messages, ...effects.messagesAfterPersist])
      this.#sent.push({ ...message, to: to.name });
    if (effects.persist) this.step({ type: 'persisted', sequence: effects.persist.sequence });
    return effects;
  }

  tick(count = 1): void {
    for (let tick = 0; tick < count; tick += 1) this.step({ type: 'tick' });
  }

  receive(from: number, message: ZabMessage): Effects<ZabMessage> {
    return this.step({ type: 'receive', from: member(from), message });
  }

  propose(text = 'x'): void {
    this.#request += 1;
    this.step({ type: 'propose', request: this.#request, payload: Buffer.from(text) });
  }

  /** Supports `candidate`, whose history ends at `position`. */
  notify(from: number, candidate: number, position: LogPosition, term = position.term): void {
    this.receive(from, { type: 'notification', term, candidate: idOf(candidate), position });
  }

  /** Wins an election. The first entry of the epoch is on disk, but not acknowledged. */
  elect(): this {
    while (this.status.role === 'follower') this.tick();
    this.notify(2, 1, this.status.position);
    this.receive(2, { type: 'epoch-accepted', term: this.status.term, history: [{ term: 0, index: 0 }] });
    return this;
  }

  lead(): this {
    this.elect().acknowledge(2, this.status.lastIndex);
    this.take();
    return this;
  }

  acknowledge(from: number, index: number): void {
    this.receive(from, { type: 'acknowledgement', term: this.status.term, index });
  }

  /** Has the history of leader 2 in `term`, up to these entries. */
  follow(term: number, entries: readonly Entry[], commit = 0): this {
    const nowhere = { term: 0, index: 0 };
    this.receive(2, { type: 'synchronize', term, end: nowhere, keep: nowhere, commit, entries });
    this.take();
    return this;
  }

  /** The messages of a type since the last `take`. */
  sent<Type extends ZabMessage['type']>(type: Type): Sent<Type>[] {
    return this.#sent.filter((message): message is Sent<Type> => message.type === type);
  }

  take(): { readonly answers: readonly Answer[] } {
    const answers = this.#answers;
    this.#sent = [];
    this.#answers = [];
    return { answers };
  }
}

const at = (term: number, index: number): LogPosition => ({ term, index });

describe('messages', () => {
  const entries = [entry(8, 2), entry(9, 3)];
  const messages: readonly ZabMessage[] = [
    { type: 'notification', term: 3, candidate: idOf(2), position: at(2, 8) },
    { type: 'new-epoch', term: 3, transfer: true },
    { type: 'epoch-accepted', term: 3, history: [at(1, 5), at(1, 7), at(2, 8)] },
    { type: 'join', term: 3, history: [at(0, 0)] },
    { type: 'synchronize', term: 3, end: at(2, 9), keep: at(2, 7), commit: 7, entries },
    { type: 'proposal', term: 3, commit: 7, entries },
    { type: 'acknowledgement', term: 3, index: 9 },
    { type: 'commit', term: 3, index: 9 },
    { type: 'ping', term: 3, commit: 9, round: 4 },
    { type: 'pong', term: 3, round: 4, index: 9 },
    { type: 'hand-over', term: 3 },
    { type: 'newer-epoch', term: 3 },
  ];

  test.each(messages)('$type is decoded as it was encoded', (message) => {
    expect(zabCodec.decode(encodeMessage(zabCodec, message))).toEqual(message);
  });

  test.each(messages)('$type is malformed if it is truncated or has another version', (message) => {
    const bytes = encodeMessage(zabCodec, message);
    expect(() => zabCodec.decode(bytes.subarray(0, -1))).toThrow(MalformedBytesError);
    expect(() => zabCodec.decode(Buffer.concat([Buffer.from([1]), bytes.subarray(1)]))).toThrow('message version 1;');
  });

  test.each<[string, ZabMessage]>([
    ['a proposal contains no entries', { type: 'proposal', term: 3, commit: 7, entries: [] }],
    ['the epochs of a history are out of order', { type: 'join', term: 3, history: [at(2, 5), at(1, 7)] }],
    ['the epochs of a history are out of order', { type: 'join', term: 3, history: [at(4, 5)] }],
    ['a history of 0 epochs', { type: 'join', term: 3, history: [] }],
    ['keeps entries that do not exist', { type: 'synchronize', term: 3, end: at(1, 5), keep: at(1, 7), commit: 0, entries }],
    ['an entry has a later term than its message', { type: 'proposal', term: 2, commit: 7, entries }],
  ])('%s: rejected', (reason, message) => {
    expect(() => zabCodec.decode(encodeMessage(zabCodec, message))).toThrow(reason);
  });

  test('S18: only messages with entries use the lane for large messages', () => {
    const bulk = messages.filter((message) => zabCodec.lane(message) === 'bulk').map(({ type }) => type);
    expect(bulk).toEqual(['synchronize', 'proposal']);
  });
});

test('one message is enough to find the last entry that two logs have in common', async () => {
  const epoch = fc.record({ from: fc.nat(4), keeps: fc.nat(12), adds: fc.integer({ min: 1, max: 4 }) });
  const choice = fc.record({ epoch: fc.nat(8), length: fc.nat(20) });
  await fc.assert(
    fc.property(fc.array(epoch, { minLength: 1, maxLength: 8 }), choice, choice, fc.nat(10), (epochs, one, other, committed) => {
      // Each epoch continues from a part of an earlier one. A log is a part of an epoch's history.
      const histories: number[][] = [[]];
      for (const { from, keeps, adds } of epochs)
        histories.push([
          ...(histories[Math.min(from, histories.length - 1)] ?? []).slice(0, keeps),
          ...Array<number>(adds).fill(histories.length),
        ]);
      const termsOf = ({ epoch: number, length }: { epoch: number; length: number }): number[] =>
        (histories[number % histories.length] ?? []).slice(0, length);
      const [ours, theirs] = [termsOf(one), termsOf(other)];
      let common = 0;
      while (common < ours.length && common < theirs.length && ours[common] === theirs[common]) common += 1;
      const base = { index: 0, term: 0, configuration: configurationOf([1]) };
      const [log, otherLog] = [new GaplessLog(base, entriesOf(...ours)), new GaplessLog(base, entriesOf(...theirs))];
      const history = historyOf(otherLog, Math.min(committed, common));
      expect(agreementWith(log, history)).toEqual(at(theirs[common - 1] ?? 0, common));
    }),
  );
});

describe('an election', () => {
  test('changes no epoch, and its messages contain the newest one that the member has accepted', () => {
    const one = new One({ hardState: { term: 4, vote: null } });
    one.tick(OPTIONS.electionTicks);
    expect(one.status).toMatchObject({ role: 'pre-candidate', term: 4 });
    expect(one.sent('notification')).toMatchObject([
      { to: 'm-2', term: 4, candidate: idOf(1) },
      { to: 'm-3', term: 4, candidate: idOf(1) },
    ]);
  });

  test('a member that hears from a better candidate switches, and tells the one that it supported before', () => {
    const one = new One({ entries: entriesOf(1) });
    one.notify(2, 2, at(1, 2));
    expect(one.sent('notification')).toMatchObject([{ to: 'm-2', candidate: idOf(2) }]);
    one.take();
    one.notify(3, 3, at(2, 1));
    expect(one.sent('notification')).toMatchObject([
      { to: 'm-3', candidate: idOf(3) },
      { to: 'm-2', candidate: idOf(3) },
    ]);
  });

  test('a member answers a candidate with an older history with its own candidacy', () => {
    const one = new One({ entries: entriesOf(1, 1) });
    one.notify(2, 2, at(1, 1));
    expect(one.sent('notification').map(({ to, candidate }) => [to, candidate])).toEqual([
      ['m-2', idOf(1)],
      ['m-3', idOf(1)],
    ]);
    one.take();
    one.notify(2, 2, at(1, 1));
    expect(one.sent('notification')).toMatchObject([{ to: 'm-2', candidate: idOf(1) }]);
  });

  test('a candidate from which nothing came is ignored in the next election', () => {
    const one = new One();
    one.notify(3, 3, at(1, 5));
    one.tick(OPTIONS.electionTicks);
    one.take();
    one.notify(3, 3, at(1, 5));
    expect(one.sent('notification')).toEqual([]);
    one.notify(2, 2, at(1, 4));
    expect(one.sent('notification')).toMatchObject([{ to: 'm-2', candidate: idOf(2) }]);
  });

  test('nobody takes part while the leader is active', () => {
    const one = new One().follow(1, entriesOf(1));
    one.notify(3, 3, at(5, 5));
    one.receive(3, { type: 'new-epoch', term: 9, transfer: false });
    expect([...one.sent('notification'), ...one.sent('epoch-accepted')]).toEqual([]);
    expect(one.status).toMatchObject({ role: 'follower', term: 1 });
  });

  test('starts immediately if the leader is reported as gone, but not if another member is', () => {
    const one = new One().follow(1, entriesOf(1));
    one.step({ type: 'leader-exited', id: idOf(3) });
    expect(one.status.role).toBe('follower');
    one.step({ type: 'leader-exited', id: idOf(2) });
    expect(one.sent('notification').map(({ to }) => to)).toEqual(['m-2', 'm-3']);
  });

  test('a learner supports a candidate, which may know that the learner was promoted, but never is one', () => {
    const one = new One({ entries: entriesOf(1) }, configurationOf([2, 3], [1]));
    one.notify(2, 2, at(1, 1));
    one.notify(3, 3, at(0, 0));
    expect(one.sent('notification')).toMatchObject([{ to: 'm-2', candidate: idOf(2) }]);
    one.take();
    one.tick(3 * OPTIONS.electionTicks);
    one.follow(1, []);
    one.step({ type: 'leader-exited', id: idOf(2) });
    expect(one.sent('notification')).toEqual([]);
  });
});

describe('discovery', () => {
  function candidate(entries: readonly Entry[] = []): One {
    const one = new One({ entries });
    one.tick(OPTIONS.electionTicks);
    one.notify(2, 1, at(0, 0), 6);
    return one;
  }

  test('the new epoch is above all that a quorum has accepted', () => {
    const one = candidate();
    expect(one.status).toMatchObject({ role: 'candidate', term: 7 });
    expect(one.sent('new-epoch')).toMatchObject([{ to: 'm-2', term: 7 }, { to: 'm-3' }]);
  });

  test('requests are repeated until they are answered', () => {
    const one = candidate();
    one.receive(3, { type: 'newer-epoch', term: 7 });
    one.take();
    one.tick(OPTIONS.heartbeatTicks);
    expect(one.sent('new-epoch')).toMatchObject([{ to: 'm-2' }]);
  });

  test('a member with a newer history does not count', () => {
    const one = candidate(entriesOf(1));
    one.receive(3, { type: 'epoch-accepted', term: 7, history: [at(1, 1), at(2, 2)] });
    expect(one.status.role).toBe('candidate');
    one.receive(2, { type: 'epoch-accepted', term: 7, history: [at(1, 1)] });
    expect(one.status.role).toBe('leader');
  });

  test('without a possible quorum, the next election starts on the next tick', () => {
    const one = candidate();
    one.receive(2, { type: 'newer-epoch', term: 7 });
    one.receive(3, { type: 'newer-epoch', term: 7 });
    expect(one.status.role).toBe('follower');
    one.tick();
    expect(one.status).toMatchObject({ role: 'pre-candidate', term: 7 });
  });

  test('a member accepts each epoch from one candidate only, but answers that one again', () => {
    const one = new One();
    const ask = (from: number, term: number): void => {
      one.receive(from, { type: 'new-epoch', term, transfer: false });
    };
    ask(2, 5);
    ask(3, 5);
    ask(3, 4);
    ask(2, 5);
    expect(one.sent('epoch-accepted').map(({ to }) => to)).toEqual(['m-2', 'm-2']);
    expect(one.sent('newer-epoch')).toMatchObject([
      { to: 'm-3', term: 5 },
      { to: 'm-3', term: 5 },
    ]);
  });
});

describe('a new leader', () => {
  test('accepts no write before a quorum has its history; then all of it is committed', () => {
    const one = new One({ entries: entriesOf(1, 1) }).elect();
    one.propose();
    expect(one.take().answers).toMatchObject([{ type: 'refused', reason: 'busy' }]);
    one.acknowledge(2, 2);
    expect(one.status).toMatchObject({ commitIndex: 0, settled: false });
    one.acknowledge(2, 3);
    expect(one.status).toMatchObject({ commitIndex: 3, settled: true });
    one.propose();
    expect(one.take().answers).toMatchObject([{ type: 'proposed', index: 4 }]);
  });

  test('gives up if a member has accepted a newer epoch, and tells the others', () => {
    const one = new One().lead();
    one.receive(3, { type: 'newer-epoch', term: 5 });
    expect(one.sent('newer-epoch')).toMatchObject([
      { to: 'm-2', term: 5 },
      { to: 'm-3', term: 5 },
    ]);
    one.tick();
    expect(one.status).toMatchObject({ role: 'pre-candidate', term: 5 });
  });

  test('answers messages of an older epoch with its own', () => {
    const one = new One({ hardState: { term: 5, vote: null } });
    one.receive(2, { type: 'ping', term: 4, commit: 0, round: 0 });
    one.receive(2, { type: 'pong', term: 4, index: 0, round: 0 });
    const base = { index: 9, term: 4, configuration: configurationOf([1, 2, 3]) };
    one.step({ type: 'snapshot-received', from: member(3), leaderTerm: 4, base });
    expect(one.sent('newer-epoch').map(({ to, term }) => [to, term])).toEqual([
      ['m-2', 5],
      ['m-3', 5],
    ]);
  });
});

describe('broadcast', () => {
  test('lost acknowledgements are replaced by the next pong', () => {
    const one = new One().lead();
    one.propose();
    one.receive(2, { type: 'pong', term: 1, round: 0, index: 2 });
    expect(one.status.commitIndex).toBe(2);
  });

  test('a proposal without an answer is sent again after an election timeout, when the member answers a ping', () => {
    const one = new One().lead();
    one.propose();
    one.take();
    for (let tick = 0; tick < OPTIONS.electionTicks; tick += 1) {
      one.tick();
      if (tick % 2 === 0) one.receive(2, { type: 'pong', term: 1, round: 0, index: 1 });
    }
    one.receive(2, { type: 'pong', term: 1, round: 0, index: 1 });
    expect(one.sent('proposal')).toMatchObject([{ to: 'm-2', entries: [{ index: 2 }] }]);
  });

  test('an unreachable member gets nothing until it answers, then everything that it lacks', () => {
    const one = new One().lead();
    one.step({ type: 'peer-unreachable', id: idOf(2) });
    one.propose();
    expect(one.sent('proposal')).toEqual([]);
    one.receive(2, { type: 'pong', term: 1, round: 0, index: 1 });
    expect(one.sent('proposal')).toMatchObject([{ to: 'm-2', entries: [{ index: 2 }] }]);
  });

  test('an acknowledgement beyond the log is ignored', () => {
    const one = new One().lead();
    one.acknowledge(2, 99);
    expect(one.status.progress.find(({ id }) => id === idOf(2))?.matchIndex).toBe(1);
  });

  test('a commit that overtakes its proposal applies once the proposal arrives', () => {
    const one = new One().follow(1, entriesOf(1));
    one.receive(2, { type: 'commit', term: 1, index: 2 });
    expect(one.status.commitIndex).toBe(1);
    one.receive(2, { type: 'proposal', term: 1, commit: 1, entries: [entry(2, 1)] });
    expect(one.status.commitIndex).toBe(2);
  });

  test('a read is not confirmed by the answer to an earlier ping', () => {
    const one = new One().lead();
    one.step({ type: 'read', request: 7 });
    one.receive(2, { type: 'pong', term: 1, round: 0, index: 1 });
    expect(one.take().answers).toEqual([]);
    one.receive(2, { type: 'pong', term: 1, round: 1, index: 1 });
    expect(one.take().answers).toEqual([{ type: 'read-ready', request: 7, index: 1 }]);
  });
});

describe('synchronization', () => {
  const join = (one: One, from: number, ...history: LogPosition[]): void => {
    one.receive(from, { type: 'join', term: one.status.term, history });
  };

  test('several reports of the same history get one answer, and another one only if the first must be lost', () => {
    const one = new One().lead();
    join(one, 3, at(0, 0));
    join(one, 3, at(0, 0));
    expect(one.sent('synchronize')).toMatchObject([{ to: 'm-3', end: at(0, 0), entries: [{ index: 1 }] }]);
    one.take();
    one.tick(OPTIONS.electionTicks / 2);
    join(one, 3, at(0, 0));
    expect(one.sent('synchronize')).toHaveLength(1);
  });

  test('an earlier acknowledgement does not end a synchronization', () => {
    const one = new One().lead();
    one.propose('a');
    one.propose('b');
    join(one, 2, at(1, 1));
    one.take();
    one.acknowledge(2, 1);
    expect(one.sent('proposal')).toEqual([]);
    one.acknowledge(2, 3);
    expect(one.status.progress.find(({ id }) => id === idOf(2))).toMatchObject({ state: 'replicate', matchIndex: 3 });
  });

  test('a late synchronization does not roll back what the member has acknowledged since', () => {
    const one = new One({ entries: entriesOf(1, 1) });
    const message = { type: 'synchronize', term: 1, end: at(1, 1), keep: at(0, 0), commit: 0, entries: entriesOf(1) } as const;
    one.receive(2, message);
    expect(one.status.lastIndex).toBe(2);
    expect(one.sent('join')).toMatchObject([{ to: 'm-2', history: [at(0, 0), at(1, 2)] }]);
  });

  test('a member with a former configuration rolls it back with the proposal', () => {
    const changed = configurationOf([1, 2, 3], [4], 2);
    const change = { ...entry(2, 1, '', 'configuration'), payload: encodeConfiguration(changed) };
    const one = new One({ entries: [entry(1, 1), change] });
    expect(one.status.configuration.index).toBe(2);
    const keep = at(1, 1);
    one.receive(2, { type: 'synchronize', term: 2, end: at(1, 2), keep, commit: 1, entries: [entry(2, 2)] });
    expect(one.status).toMatchObject({ lastIndex: 2, commitIndex: 1, configuration: { index: 0 } });
  });
});

describe('snapshots', () => {
  const history = [at(0, 0)];

  /** Member 3 has nothing, and the first entries are no longer in memory. */
  function compacted(): One {
    const one = new One().lead();
    for (const index of [2, 3, 4]) {
      one.propose();
      one.acknowledge(2, index);
    }
    one.step({ type: 'compact', through: 3 });
    one.take();
    return one;
  }
  const stateOfThree = (one: One) => one.status.progress.find(({ id }) => id === idOf(3))?.state;

  test('a member that lacks entries before the log in memory gets one at a time', () => {
    const one = compacted();
    const { snapshotsToSend } = one.receive(3, { type: 'join', term: 1, history });
    expect(snapshotsToSend).toMatchObject([{ to: { name: 'm-3' }, term: 1 }]);
    expect(one.receive(3, { type: 'join', term: 1, history }).snapshotsToSend).toEqual([]);
    expect(one.receive(3, { type: 'pong', term: 1, round: 0, index: 1 }).snapshotsToSend).toEqual([]);
    expect(stateOfThree(one)).toBe('snapshot');
    one.step({ type: 'snapshot-sent', to: idOf(3), index: 4, delivered: true });
    one.acknowledge(3, 4);
    expect(stateOfThree(one)).toBe('replicate');
  });

  test('a failed one is sent again when the member answers', () => {
    const one = compacted();
    one.receive(3, { type: 'join', term: 1, history });
    expect(one.step({ type: 'snapshot-sent', to: idOf(3), index: 4, delivered: false }).snapshotsToSend).toEqual([]);
    expect(one.receive(3, { type: 'join', term: 1, history }).snapshotsToSend).toHaveLength(1);
  });

  test('a synchronized member that fell behind gets one, too', () => {
    const one = compacted();
    expect(one.receive(3, { type: 'pong', term: 1, round: 0, index: 1 }).snapshotsToSend).toHaveLength(1);
  });

  test('one whose last entry is in the log only commits it; the rest of the history is reported', () => {
    const one = new One({ entries: entriesOf(1, 1, 1) });
    const base = { index: 2, term: 1, configuration: configurationOf([1, 2, 3]) };
    const { install } = one.step({ type: 'snapshot-received', from: member(2), leaderTerm: 2, base });
    expect(install).toBeNull();
    expect(one.status).toMatchObject({ term: 2, commitIndex: 2, lastIndex: 3 });
    expect(one.sent('join')).toMatchObject([{ to: 'm-2', history: [at(1, 2), at(1, 3)] }]);
  });
});

describe('S11: a member whose disk lost entries', () => {
  const healing = (): One =>
    new One({ hardState: { term: 5, vote: null }, entries: entriesOf(1), commitIndex: 9, lostThroughTerm: 4 });

  test('takes no part in elections', () => {
    const one = healing();
    one.notify(2, 2, at(9, 9));
    one.receive(2, { type: 'new-epoch', term: 9, transfer: true });
    one.tick(3 * OPTIONS.electionTicks);
    expect([...one.sent('notification'), ...one.sent('epoch-accepted')]).toEqual([]);
    expect(one.status).toMatchObject({ role: 'follower', healing: true, commitIndex: 1 });
  });

  test('has recovered once its log ends in a later epoch', () => {
    const one = healing();
    const proposal = (index: number, term: number): void => {
      one.receive(2, { type: 'proposal', term: 6, commit: 0, entries: [entry(index, term)] });
    };
    one.receive(2, { type: 'synchronize', term: 6, end: at(1, 1), keep: at(1, 1), commit: 0, entries: [entry(2, 4)] });
    expect(one.status.healing).toBe(true);
    proposal(3, 6);
    expect(one.status.healing).toBe(false);
  });
});

test('only the leader can ask a member to start an epoch, and only a voter does', () => {
  const one = new One().follow(1, entriesOf(1));
  one.receive(3, { type: 'hand-over', term: 1 });
  expect(one.status.role).toBe('follower');
  one.receive(2, { type: 'hand-over', term: 1 });
  expect(one.sent('new-epoch')).toMatchObject([{ to: 'm-2', term: 2, transfer: true }, { to: 'm-3' }]);
  const learner = new One({}, configurationOf([2, 3], [1])).follow(1, entriesOf(1));
  learner.receive(2, { type: 'hand-over', term: 1 });
  expect(learner.status.role).toBe('follower');
});
