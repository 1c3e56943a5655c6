import { describe, expect, test } from '@jest/globals';
import { AssertionError } from '../../../../../src/base/assert.ts';
import {
  configurationOf,
  entriesOf,
  entry,
  idOf,
  member,
  OPTIONS,
  RaftMember,
  refusal,
} from '../../../../support/raft-member.ts';

describe('a follower’s log (Raft paper §5.3)', () => {
  test('an append is accepted only if the entry before it matches', () => {
    const one = new RaftMember(1, { entries: entriesOf(1, 1) });
    one.append(2, 2, [3, 2], [entry(4, 2)]);
    one.append(2, 2, [2, 2], [entry(3, 2)]);
    expect(one.sent('append-response').map(({ accepted }) => accepted)).toEqual([false, false]);
    one.append(2, 2, [2, 1], [entry(3, 2)]);
    expect(one.status).toMatchObject({ lastIndex: 3, position: { index: 3, term: 2 } });
  });

  test('a conflicting tail is replaced in one persist', () => {
    const one = new RaftMember(1, { entries: entriesOf(1, 2, 2, 2) });
    const { persist } = one.append(2, 3, [1, 1], [entry(2, 3), entry(3, 3)]);
    expect(persist).toMatchObject({ truncateFrom: 2, hardState: { term: 3 } });
    expect(persist?.entries.map(({ index, term }) => [index, term])).toEqual([
      [2, 3],
      [3, 3],
    ]);
    expect([1, 2, 3, 4].map((index) => one.core.termAt(index))).toEqual([1, 3, 3, null]);
  });

  test('S12: the position never falls, even if a new leader first replaces the tail with older entries', () => {
    const one = new RaftMember(1, { entries: entriesOf(1, 2, 2, 2) });
    one.append(2, 3, [1, 1], [entry(2, 1)]);
    expect(one.status).toMatchObject({ lastIndex: 2, position: { index: 4, term: 2 } });
    one.append(2, 3, [2, 1], [entry(3, 3)]);
    expect(one.status).toMatchObject({ lastIndex: 3, position: { index: 3, term: 3 } });
  });

  test('a shorter append that matches truncates nothing, and acknowledges only its own entries (trap 12)', () => {
    const one = new RaftMember(1, { entries: entriesOf(1, 1, 1, 1) });
    const { persist } = one.append(2, 1, [0, 0], entriesOf(1, 1));
    expect(persist).toBeNull();
    expect(one.status.lastIndex).toBe(4);
    expect(one.sent('append-response')).toMatchObject([{ accepted: true, matchIndex: 2 }]);
  });

  test('entries are committed only as far as this append confirms them, however far the leader is', () => {
    const one = new RaftMember(1, { entries: entriesOf(1, 1, 1, 1) });
    one.append(2, 2, [0, 0], entriesOf(1, 1), 4);
    expect(one.status.commitIndex).toBe(2);
    expect(one.committed()).toEqual([1, 2]);
  });

  test('truncating a committed entry ends the process (Raft paper §5.4.3)', () => {
    const one = new RaftMember(1, { entries: entriesOf(1, 1) });
    one.append(2, 1, [2, 1], [entry(3, 1)], 2);
    expect(() => one.append(3, 2, [0, 0], [entry(1, 2), entry(2, 2), entry(3, 2)])).toThrow(AssertionError);
  });

  test('S10: an acknowledgement waits for the disk, even for entries that arrived earlier (trap 2)', () => {
    const one = new RaftMember(1, { hardState: { term: 1, vote: null } });
    const first = one.append(2, 1, [0, 0], [entry(1, 1)]);
    const repeated = one.append(2, 1, [0, 0], [entry(1, 1)]);
    for (const effects of [first, repeated]) {
      expect(effects.messages).toEqual([]);
      expect(effects.messagesAfterPersist).toMatchObject([{ message: { accepted: true, matchIndex: 1 } }]);
    }
    expect(repeated.persist).toBeNull();
  });

  test('S10: if a truncated entry reaches the disk, its replacement is not durable yet (trap 13, ABA)', () => {
    const one = new RaftMember(1, { entries: entriesOf(1) });
    const older = one.append(2, 2, [1, 1], [entry(2, 2), entry(3, 2)]);
    one.append(3, 3, [1, 1], [entry(2, 3), entry(3, 3)]);
    one.step({ type: 'persisted', sequence: older.persist?.sequence ?? 0 });
    expect(one.status).toMatchObject({ lastIndex: 3, durableIndex: 1 });
    one.persist();
    expect(one.status.durableIndex).toBe(3);
  });

  test('the hint in a rejection skips whole terms, but no committed entries (Raft paper §5.3, trap 11)', () => {
    const one = new RaftMember(1, { entries: entriesOf(1, 1, 4, 4, 4) });
    one.append(2, 6, [9, 5], []);
    one.append(2, 6, [5, 3], []);
    one.append(2, 6, [1, 1], [], 1);
    one.append(2, 6, [5, 0], []);
    expect(one.sent('append-response').filter(({ accepted }) => !accepted)).toMatchObject([
      { rejectedIndex: 9, hintIndex: 5, hintTerm: 4 },
      { rejectedIndex: 5, hintIndex: 2, hintTerm: 1 },
      { rejectedIndex: 5, hintIndex: 1, hintTerm: 1 },
    ]);
  });

  test('a heartbeat commits only entries that the leader knows to be on this member', () => {
    const one = new RaftMember(1, { entries: entriesOf(1, 1) });
    one.receive(2, { type: 'heartbeat-request', term: 1, commit: 1, context: 7 });
    one.receive(2, { type: 'heartbeat-request', term: 1, commit: 5, context: 8 });
    expect(one.status.commitIndex).toBe(1);
    expect(one.sent('heartbeat-response').map(({ context }) => context)).toEqual([7, 8]);
  });
});

describe('the leader’s view of its followers (Raft paper §5.3, §5.4.2)', () => {
  test('an entry is committed once a majority has it on disk, with or without the leader', () => {
    const one = new RaftMember(1).elect(2, 3);
    one.acknowledge(2, 1);
    expect(one.status.commitIndex).toBe(0);
    one.persist();
    expect(one.status.commitIndex).toBe(1);
  });

  test('a leader with a slow disk does not delay commits if two others are fast', () => {
    const one = new RaftMember(1).elect(2, 3);
    one.acknowledge(2, 1);
    one.acknowledge(3, 1);
    expect(one.status).toMatchObject({ commitIndex: 1, durableIndex: 0 });
  });

  test('figure 8: an entry of an earlier term is committed only with one of the current term (trap 3)', () => {
    const one = new RaftMember(1, { entries: entriesOf(1, 2) }).elect(2, 3);
    one.persist();
    expect(one.status).toMatchObject({ term: 3, lastIndex: 3 });
    one.acknowledge(2, 2);
    one.acknowledge(3, 2);
    expect(one.status).toMatchObject({ commitIndex: 0, settled: false });
    one.acknowledge(2, 3);
    expect(one.status).toMatchObject({ commitIndex: 3, settled: true });
    expect(one.committed()).toEqual([1, 2, 3]);
  });

  test('a new leader appends a no-op and sends it immediately (Raft paper §8)', () => {
    const one = new RaftMember(1).elect(2, 3);
    expect(one.sent('append-request')).toMatchObject([
      { to: idOf(2), previous: { index: 0 }, entries: [{ index: 1, term: 1, kind: 'noop' }] },
      { to: idOf(3), previous: { index: 0 }, entries: [{ index: 1, term: 1, kind: 'noop' }] },
    ]);
  });

  test('learners receive entries but do not count', () => {
    const one = new RaftMember(1, { configuration: configurationOf([1, 2, 3], [4]) }).elect(2, 3);
    one.persist();
    one.acknowledge(4, 1);
    expect(one.sent('append-request').map(({ to }) => to)).toContain(idOf(4));
    expect(one.status.commitIndex).toBe(0);
  });

  test('the number of unanswered appends is limited', () => {
    const one = new RaftMember(1).lead(2, 3);
    for (let count = 0; count < 10; count += 1) one.propose();
    expect(one.sent('append-request').filter(({ to }) => to === idOf(2))).toHaveLength(OPTIONS.inflightAppendsMax);
    one.take();
    one.acknowledge(2, 2);
    const sent = one.sent('append-request').filter(({ to }) => to === idOf(2));
    expect(sent).toHaveLength(1);
    // Entries that were waiting are sent together.
    expect(sent[0]?.entries.map(({ index }) => index)).toEqual([6, 7, 8, 9, 10, 11]);
  });

  test('an append contains entries up to its size limit; a single larger one is sent alone', () => {
    const one = new RaftMember(1, { options: { uncommittedBytesMax: 100_000 } }).lead(2, 3);
    for (let count = 0; count < 4; count += 1) one.propose();
    one.propose('a'.repeat(600));
    one.propose('b'.repeat(600));
    one.propose('c'.repeat(5000));
    one.take();
    one.acknowledge(2, 5);
    const lengths = one.sent('append-request').map(({ entries }) => entries.map(({ payload }) => payload.length));
    expect(lengths).toEqual([[600], [600], [5000]]);
  });

  test('hints that skip terms find the last common entry in one round per term (trap 11)', () => {
    const leaderTerms = [...Array<number>(50).fill(1), ...Array<number>(50).fill(5)];
    const one = new RaftMember(1, { entries: entriesOf(...leaderTerms) }).elect(2, 3);
    one.take();
    const rejected = { type: 'append-response', term: 6, accepted: false } as const;
    one.receive(2, { ...rejected, rejectedIndex: 100, hintIndex: 100, hintTerm: 4 });
    expect(one.sent('append-request')).toMatchObject([{ to: idOf(2), previous: { index: 50, term: 1 } }]);
  });

  test('a late rejection has no effect if the entries were acknowledged in the meantime', () => {
    const one = new RaftMember(1).lead(2, 3);
    const rejected = { type: 'append-response', term: 1, accepted: false, rejectedIndex: 0, hintIndex: 0, hintTerm: 0 } as const;
    one.receive(2, rejected);
    expect(one.status.progress[0]).toMatchObject({ matchIndex: 1, state: 'replicate' });
    expect(one.sent('append-request')).toEqual([]);
  });

  test('followers learn about a commit with the next append, or at the latest with the next tick', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.propose();
    one.persist();
    one.take();
    one.acknowledge(2, 2);
    expect(one.sent('heartbeat-request')).toEqual([]);
    one.tick();
    expect(one.sent('heartbeat-request')).toMatchObject([{ to: idOf(2), commit: 2 }]);
  });

  test('a follower with waiting reads learns about a commit immediately', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.propose();
    one.persist();
    one.acknowledge(2, 2);
    one.step({ type: 'read', request: 1 });
    one.take();
    one.acknowledge(3, 2);
    expect(one.sent('heartbeat-request')).toMatchObject([{ to: idOf(3), commit: 2 }]);
  });

  test('a heartbeat never contains a commit index that the follower may not have', () => {
    const one = new RaftMember(1).elect(2, 3);
    one.persist();
    one.acknowledge(2, 1);
    one.tick(OPTIONS.heartbeatTicks - 1);
    one.take();
    one.tick();
    expect(one.sent('heartbeat-request')).toMatchObject([
      { to: idOf(2), commit: 1 },
      { to: idOf(3), commit: 0 },
    ]);
  });

  test('lost appends are sent again if the peer was unreachable or silent for an election timeout', () => {
    for (const lose of [
      (one: RaftMember) => one.step({ type: 'peer-unreachable', id: idOf(2) }),
      (one: RaftMember) => {
        for (let round = 0; round < OPTIONS.electionTicks; round += 1) {
          one.beat(2);
          one.tick();
        }
      },
    ]) {
      const one = new RaftMember(1).lead(2, 3);
      one.propose();
      one.take();
      lose(one);
      expect(one.sent('append-request').filter(({ to }) => to === idOf(2))).toMatchObject([{ entries: [{ index: 2 }] }]);
    }
  });

  test('a probe is repeated after the answer to a heartbeat, not earlier', () => {
    const one = new RaftMember(1).elect(2, 3);
    one.take();
    one.propose();
    expect(one.sent('append-request')).toEqual([]);
    one.beat(2);
    expect(one.sent('append-request')).toMatchObject([{ to: idOf(2), entries: [{ index: 1 }, { index: 2 }] }]);
  });
});

describe('proposals', () => {
  test('a proposal becomes one entry of the current term, and the answer has its index', () => {
    const one = new RaftMember(1).lead(2, 3);
    const { answers, persist } = one.propose('hello');
    expect(answers).toMatchObject([{ type: 'proposed', index: 2, term: 1 }]);
    expect(persist?.entries).toMatchObject([{ index: 2, term: 1, kind: 'command' }]);
  });

  test('a member that does not lead rejects proposals and names the leader (trap 24)', () => {
    const one = new RaftMember(1);
    expect(one.propose().answers).toMatchObject([{ type: 'refused', reason: 'not-leader', leader: null }]);
    one.append(2, 1, [0, 0], []);
    expect(one.propose().answers).toMatchObject([{ reason: 'not-leader', leader: member(2) }]);
    expect(one.status.lastIndex).toBe(0);
  });

  test('the size of uncommitted entries is limited, but one proposal always fits', () => {
    const one = new RaftMember(1).lead(2, 3);
    expect(refusal(one.propose('a'.repeat(5000)))).toBeUndefined();
    expect(refusal(one.propose())).toBe('busy');
    one.persist();
    one.acknowledge(2, 2);
    expect(one.status.uncommittedBytes).toBe(0);
    expect(refusal(one.propose())).toBeUndefined();
  });
});
