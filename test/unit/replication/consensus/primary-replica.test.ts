/** Behavior specific to primary-replica replication: early acknowledgements, leases, stale reads, and histories that part. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type {
  Answer,
  CoreStatus,
  DurableState,
  Effects,
  Entry,
  Event,
  LogPosition,
} from '../../../../src/replication/consensus/core.ts';
import type { CoreOptions } from '../../../../src/replication/consensus/options.ts';
import { replicationCodec } from '../../../../src/replication/consensus/primary-replica/codec.ts';
import { Epochs, EPOCHS_MAX } from '../../../../src/replication/consensus/primary-replica/epochs.ts';
import type { Ping, ReplicationMessage } from '../../../../src/replication/consensus/primary-replica/messages.ts';
import { PRIMARY_REPLICA } from '../../../../src/replication/consensus/primary-replica/primary-replica.ts';
import { MalformedBytesError } from '../../../../src/base/bytes.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { configurationOf, entriesOf, entry, idOf, member, OPTIONS } from '../../../support/raft-member.ts';
import { encodeMessage } from '../../../support/encoded-message.ts';

const PING: Omit<Ping, 'term'> = { type: 'primary-ping', commit: 0, acknowledged: 0, round: 0, sentAt: 1, echo: 0, epochs: [] };

/** One member. The test plays all others. */
class Replica {
  readonly core;
  #sequence = 0;
  #request = 0;
  effects: Effects<ReplicationMessage>[] = [];

  constructor(ordinal: number, durable: Partial<DurableState> = {}, options: Partial<CoreOptions> = {}, voters = [1, 2, 3]) {
    const base = { index: 0, term: 0, configuration: configurationOf(voters) };
    const entries = durable.entries ?? [];
    const hardState = { term: entries.at(-1)?.term ?? 0, vote: null };
    this.core = PRIMARY_REPLICA.createCore(
      { ...OPTIONS, ...options, id: idOf(ordinal), name: `m-${ordinal}` },
      { hardState, base, entries, ...durable },
      new SeededRandom(ordinal),
    );
  }

  get status(): CoreStatus {
    return this.core.status();
  }

  step(event: Event<ReplicationMessage>): Effects<ReplicationMessage> {
    const effects = this.core.step(event);
    this.#sequence = effects.persist?.sequence ?? this.#sequence;
    this.effects.push(effects);
    return effects;
  }

  persist(): Effects<ReplicationMessage> {
    return this.step({ type: 'persisted', sequence: this.#sequence });
  }

  tick(count = 1): void {
    for (let tick = 0; tick < count; tick += 1) this.step({ type: 'tick' });
  }

  receive(from: number, message: ReplicationMessage): Effects<ReplicationMessage> {
    return this.step({ type: 'receive', from: member(from), message });
  }

  propose(): Effects<ReplicationMessage> {
    this.#request += 1;
    return this.step({ type: 'propose', request: this.#request, payload: Buffer.from('x') });
  }

  read(mayBeStale = true): readonly Answer[] {
    this.#request += 1;
    return this.step({ type: 'read', request: this.#request, mayBeStale }).answers;
  }

  /** Answers the last ping to this member. */
  pong(from: number): Effects<ReplicationMessage> {
    const ping = this.sent('primary-ping').findLast(({ to }) => to === idOf(from));
    return this.receive(from, {
      type: 'replica-pong',
      term: this.status.term,
      round: ping?.round ?? 0,
      sentAt: 7,
      echo: ping?.sentAt ?? 0,
    });
  }

  /** Becomes primary with the support of these members, which then have everything. */
  lead(...supporters: number[]): this {
    this.takeOver(...supporters);
    for (const from of supporters)
      this.receive(from, { type: 'received', term: this.status.term, through: this.status.lastIndex });
    for (const from of supporters) this.pong(from);
    return this;
  }

  takeOver(...supporters: number[]): this {
    while (this.status.role === 'follower') this.tick();
    for (const from of supporters)
      this.receive(from, {
        type: 'failover-report',
        term: this.status.term + 1,
        isWilling: true,
        position: { term: 0, index: 0 },
      });
    this.tick(OPTIONS.heartbeatTicks);
    this.persist();
    for (const from of supporters) this.receive(from, { type: 'failover-support', term: this.status.term, isGranted: true });
    this.persist();
    return this;
  }

  sent<Type extends ReplicationMessage['type']>(type: Type) {
    const all = this.effects.flatMap(({ messages, messagesAfterPersist }) => [...messages, ...messagesAfterPersist]);
    return all.flatMap(({ to, message }) =>
      message.type === type ? [{ ...(message as Extract<ReplicationMessage, { type: Type }>), to: to.id }] : [],
    );
  }
}

const indexes = ({ committed }: Effects<ReplicationMessage>): number[] => committed.map(({ index }) => index);

describe('a write is acknowledged early', () => {
  test('once it is on the disk of the primary, although no replica has it', () => {
    const one = new Replica(1).lead(2, 3);
    expect(indexes(one.propose())).toEqual([]);
    expect(indexes(one.persist())).toEqual([2]);
    expect(one.status).toMatchObject({ commitIndex: 1, lastIndex: 2 });
  });

  test.each([
    [1, [3]],
    [2, [3, 5]],
    // More than a majority would add nothing.
    [3, [3, 5]],
  ])('with minReplicasToAck: %i, once the replicas %j have it', (minReplicasToAck, replicas) => {
    const one = new Replica(1, {}, { minReplicasToAck }, [1, 2, 3, 4, 5]).lead(2, 3, 4);
    one.propose();
    const applied = [one.persist(), ...replicas.map((from) => one.receive(from, { type: 'received', term: 1, through: 2 }))];
    expect(applied.map(indexes)).toEqual([...replicas.map(() => []), [2]]);
  });

  test('but not before a majority has the first entry of the epoch, so that discarded writes never return', () => {
    const one = new Replica(1).takeOver(2, 3);
    one.pong(2);
    one.propose();
    expect(indexes(one.persist())).toEqual([]);
    expect(indexes(one.receive(2, { type: 'received', term: 1, through: 1 }))).toEqual([1, 2]);
  });

  test('but not while no majority has confirmed the primary for three quarters of an election timeout', () => {
    const one = new Replica(1).lead(2, 3);
    one.tick(7);
    one.propose();
    expect(indexes(one.persist())).toEqual([2]);
    one.tick();
    one.propose();
    expect(indexes(one.persist())).toEqual([]);
    expect(indexes(one.pong(2))).toEqual([3]);
  });

  test('nor after the process was suspended, until a majority confirms it again (trap 15)', () => {
    const one = new Replica(1).lead(2, 3);
    one.step({ type: 'clock', ticks: 1000 });
    one.propose();
    expect(indexes(one.persist())).toEqual([]);
    expect(one.read()).toEqual([]);
  });

  test('but a membership change, and every write after it, needs a majority', () => {
    const one = new Replica(1).lead(2, 3);
    one.step({
      type: 'change-configuration',
      request: 99,
      change: { type: 'add-learner', id: idOf(4), name: 'm-4' },
      expectedIndex: 0,
    });
    one.propose();
    expect(indexes(one.persist())).toEqual([]);
    expect(indexes(one.receive(2, { type: 'received', term: 1, through: 2 }))).toEqual([2, 3]);
  });
});

describe('failover', () => {
  const report = (index: number) =>
    ({ type: 'failover-report', term: 2, isWilling: true, position: { term: 1, index } }) as const;

  test('a member whose log goes further is asked to take over', () => {
    const one = new Replica(1, { entries: entriesOf(1, 1) });
    while (one.status.role === 'follower') one.tick();
    one.receive(2, report(2));
    expect(one.sent('failover-claim')).toEqual([]);
    one.receive(3, report(3));
    expect(one.sent('failover-order')).toEqual([{ type: 'failover-order', to: idOf(3), term: 1, isPlanned: false }]);
  });

  test('a member that does not answer is awaited for one heartbeat interval', () => {
    const one = new Replica(1, { entries: entriesOf(1, 1) });
    while (one.status.role === 'follower') one.tick();
    one.receive(2, report(2));
    one.tick(OPTIONS.heartbeatTicks);
    one.persist();
    expect(one.status).toMatchObject({ role: 'candidate', term: 2 });
  });

  test('an empty member never replaces existing data (trap 36)', () => {
    const one = new Replica(1, { entries: entriesOf(1, 1) });
    one.tick(OPTIONS.electionTicks);
    one.receive(2, { type: 'failover-claim', term: 2, position: { term: 0, index: 0 }, isPlanned: false });
    expect(one.sent('failover-support')).toMatchObject([{ isGranted: false }]);
  });

  test('members with an active primary support nobody else, unless it hands over', () => {
    const one = new Replica(1);
    one.receive(2, { ...PING, term: 1 });
    one.persist();
    const claim = { type: 'failover-claim', term: 2, position: { term: 9, index: 9 } } as const;
    one.receive(3, { type: 'failover-inquiry', term: 2 });
    one.receive(3, { ...claim, isPlanned: false });
    expect(one.sent('failover-report')).toMatchObject([{ isWilling: false }]);
    expect(one.status.term).toBe(1);
    one.receive(3, { ...claim, isPlanned: true });
    expect(one.sent('failover-support')).toMatchObject([{ term: 2, isGranted: true }]);
  });

  test('a restarted replica supports nobody until the lease that it may have confirmed has ended', () => {
    const one = new Replica(1, { entries: entriesOf(1, 1) });
    const claim = { type: 'failover-claim', term: 2, position: { term: 1, index: 9 }, isPlanned: false } as const;
    one.tick(OPTIONS.electionTicks - 1);
    one.receive(3, { type: 'failover-inquiry', term: 2 });
    one.receive(3, { type: 'failover-order', term: 1, isPlanned: false });
    one.receive(3, claim);
    expect(one.sent('failover-report')).toMatchObject([{ isWilling: false }]);
    expect(one.status).toMatchObject({ role: 'follower', term: 1 });
    one.tick();
    one.receive(3, claim);
    expect(one.sent('failover-support')).toMatchObject([{ isGranted: true }]);
  });

  test('an order to take over is ignored while the primary is active', () => {
    const one = new Replica(1);
    one.receive(2, { ...PING, term: 1 });
    one.receive(3, { type: 'failover-order', term: 1, isPlanned: false });
    expect(one.status.role).toBe('follower');
  });
});

test('a replica reports entries only once they are on disk', () => {
  const one = new Replica(1);
  const previous = { term: 0, index: 0 };
  one.receive(2, { ...PING, term: 1 });
  one.persist();
  const { messages, messagesAfterPersist } = one.receive(2, {
    type: 'stream',
    ...{ term: 1, previous, commit: 0, acknowledged: 0, entries: entriesOf(1) },
  });
  expect(messages).toEqual([]);
  expect(messagesAfterPersist).toMatchObject([{ message: { type: 'received', through: 1 } }]);
});

describe('resynchronization', () => {
  const history = (...ends: [number, number][]): LogPosition[] => ends.map(([term, index]) => ({ term, index }));

  test('a replica discards what the primary lacks, and tells it where to continue', () => {
    const one = new Replica(1, { entries: entriesOf(1, 1, 1, 2, 2) });
    const effects = one.receive(2, { ...PING, term: 3, epochs: history([1, 3], [3, 4]) });
    expect(effects.persist).toMatchObject({ truncateFrom: 4 });
    expect(one.sent('received')).toMatchObject([{ through: 3 }]);
    expect(one.status).toMatchObject({ discardedCommands: 2, lastIndex: 3 });
  });

  test('a replica whose history is too old to compare keeps its log until the snapshot arrives', () => {
    const one = new Replica(1, { entries: entriesOf(1, 1, 1) });
    const effects = one.receive(2, { ...PING, term: 3, epochs: history([2, 8], [3, 9]) });
    expect(effects.persist).toMatchObject({ truncateFrom: null });
    expect(one.sent('received')).toMatchObject([{ through: 0 }]);
    expect(one.status.lastIndex).toBe(3);
  });

  test('if the replica has applied it, the host must apply the log again', () => {
    const one = new Replica(1);
    one.receive(2, {
      type: 'stream',
      term: 1,
      previous: { term: 0, index: 0 },
      commit: 1,
      acknowledged: 3,
      entries: entriesOf(1, 1, 1),
    });
    const effects = one.receive(3, { ...PING, term: 2, epochs: history([1, 2], [2, 3]) });
    expect(effects).toMatchObject({ mustRestart: true, persist: { truncateFrom: null } });
    expect(one.sent('received')).toMatchObject([{ term: 1 }]);
  });

  test('a late ping with an old history does not make a replica discard entries of the current epoch', () => {
    const one = new Replica(1);
    one.receive(2, {
      type: 'stream',
      term: 1,
      previous: { term: 0, index: 0 },
      commit: 0,
      acknowledged: 0,
      entries: entriesOf(1, 1, 1),
    });
    one.receive(2, { ...PING, term: 1, epochs: history([1, 1]) });
    expect(one.status.lastIndex).toBe(3);
  });

  test('a replica applies nothing of an earlier primary because the new one has acknowledged that index', () => {
    const one = new Replica(1, { entries: entriesOf(1, 1, 1) });
    expect(indexes(one.receive(2, { ...PING, term: 2, acknowledged: 3, commit: 3 }))).toEqual([]);
  });

  test('a snapshot replaces a log that ends earlier; a newer state with discarded entries is applied again first', () => {
    const base = { index: 3, term: 2, configuration: configurationOf([1, 2, 3]) };
    const snapshot = { type: 'snapshot-received', from: member(2), leaderTerm: 2, base } as const;
    const behind = new Replica(1, { entries: entriesOf(1, 1) });
    expect(behind.step(snapshot)).toMatchObject({ install: base, mustRestart: false });
    const ahead = new Replica(1);
    const stream = { type: 'stream', term: 1, previous: { term: 0, index: 0 }, commit: 1, acknowledged: 4 } as const;
    ahead.receive(3, { ...stream, entries: entriesOf(1, 1, 1, 1) });
    expect(ahead.step(snapshot)).toMatchObject({ install: null, mustRestart: true });
  });
});

describe('reads', () => {
  /** Tells the replica that its own clock value, sent `ago` ticks earlier, has reached the primary. */
  function hear(one: Replica, ago: number): Effects<ReplicationMessage> {
    one.receive(2, { ...PING, term: 1 });
    one.persist();
    one.receive(2, { ...PING, term: 1 });
    const clock = one.sent('replica-pong').at(-1)?.sentAt ?? 0;
    return one.receive(2, { ...PING, term: 1, acknowledged: 8, echo: clock - ago });
  }

  test('the primary answers at once, without asking the replicas', () => {
    expect(new Replica(1).lead(2, 3).read()).toEqual([{ type: 'read-ready', request: 1, index: 1 }]);
  });

  test('the operator gets an answer only from a primary that a majority confirms after the request (S1)', () => {
    const one = new Replica(1).lead(2, 3);
    expect(one.read(false)).toEqual([]);
    expect(one.pong(3).answers).toEqual([{ type: 'read-ready', request: 1, index: 1 }]);
  });

  test('a replica answers with what was acknowledged at most one election timeout ago', () => {
    const one = new Replica(1);
    hear(one, OPTIONS.electionTicks);
    expect(one.read()).toEqual([{ type: 'read-ready', request: 1, index: 8 }]);
  });

  test('if it knows only older data, it waits for the next ping, or until the primary is gone', () => {
    const one = new Replica(1);
    hear(one, OPTIONS.electionTicks + 1);
    expect(one.read()).toEqual([]);
    expect(hear(one, 1).answers).toEqual([{ type: 'read-ready', request: 1, index: 8 }]);
    one.step({ type: 'clock', ticks: 1000 });
    expect(one.read()).toEqual([]);
    expect(one.step({ type: 'leader-exited', id: idOf(2) }).answers).toMatchObject([{ type: 'refused', reason: 'not-leader' }]);
  });

  test('a clock value from before a restart proves nothing', () => {
    const one = new Replica(1);
    hear(one, -5);
    expect(one.read()).toEqual([]);
  });
});

describe('the epochs of two logs', () => {
  const terms = fc
    .array(fc.integer({ min: 1, max: 6 }), { maxLength: 20 })
    .map((each) => each.sort((left, right) => left - right));

  test('tell where their histories part', async () => {
    await fc.assert(
      fc.property(terms, terms, terms, (shared, own, others) => {
        // Each epoch has one primary. So after the logs part, they have no epoch in common.
        const last = shared.at(-1) ?? 0;
        const one = [...shared, ...own.map((term) => last + 2 * term)];
        const other = [...shared, ...others.map((term) => last + 2 * term + 1)];
        const epochsOf = (log: readonly number[]): Epochs =>
          new Epochs([{ term: 0, index: 0 }, ...log.map((term, at) => ({ term, index: at + 1 }))]);
        expect(epochsOf(one).commonIndex(epochsOf(other).ends, 99)).toBe(shared.length);
      }),
    );
  });

  test('are the same after a part of the log was cut off as before it was appended', async () => {
    await fc.assert(
      fc.property(terms, fc.nat(20), (log, length) => {
        const positions = [{ term: 0, index: 0 }, ...log.map((term, at) => ({ term, index: at + 1 }))];
        const kept = positions.slice(0, length + 1);
        const epochs = new Epochs(positions);
        epochs.cutAfter(kept.at(-1) ?? { term: 0, index: 0 });
        expect(epochs.ends).toEqual(new Epochs(kept).ends);
      }),
    );
  });

  test('are unknown if the newest common one was forgotten', () => {
    const epochs = new Epochs(Array.from({ length: EPOCHS_MAX + 1 }, (_, at) => ({ term: at + 1, index: at + 1 })));
    expect(epochs.commonIndex([{ term: 1, index: 1 }], 99)).toBeNull();
  });
});

describe('messages', () => {
  const position = { term: 3, index: 7 };
  const entries: Entry[] = [entry(8, 3), entry(9, 4)];
  const messages: readonly ReplicationMessage[] = [
    { type: 'failover-inquiry', term: 4 },
    { type: 'failover-report', term: 4, isWilling: true, position },
    { type: 'failover-order', term: 4, isPlanned: true },
    { type: 'failover-claim', term: 4, position, isPlanned: false },
    { type: 'failover-support', term: 4, isGranted: true },
    { ...PING, term: 4, commit: 7, acknowledged: 9, echo: 5, epochs: [position, { term: 4, index: 9 }] },
    { type: 'replica-pong', term: 4, round: 2, sentAt: 5, echo: 6 },
    { type: 'stream', term: 4, previous: position, commit: 7, acknowledged: 7, entries },
    { type: 'received', term: 4, through: 9 },
    { type: 'resync', term: 4 },
    { type: 'old-epoch', term: 4 },
  ];

  test.each(messages)('$type is decoded as it was encoded', (message) => {
    expect(replicationCodec.decode(encodeMessage(replicationCodec, message))).toEqual(message);
  });

  test.each(messages)('$type is malformed if it is truncated or has another version', (message) => {
    const bytes = encodeMessage(replicationCodec, message);
    expect(() => replicationCodec.decode(bytes.subarray(0, -1))).toThrow(MalformedBytesError);
    expect(() => replicationCodec.decode(Buffer.concat([Buffer.from([99]), bytes.subarray(1)]))).toThrow('message version 99');
  });

  test('a ping is malformed if its epochs are out of order', () => {
    const ping = { ...PING, term: 4, epochs: [{ term: 4, index: 9 }, position] };
    expect(() => replicationCodec.decode(encodeMessage(replicationCodec, ping))).toThrow('the epochs of a ping are out of order');
  });
});
