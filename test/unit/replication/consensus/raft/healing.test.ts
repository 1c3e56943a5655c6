/**
 * Rule S11: if a member's disk lost entries that it may have acknowledged, the member takes no part in elections until its log ends with an
 * entry of a later term. By leader completeness (Raft paper §5.4), that term's leader has all entries committed earlier; by log matching
 * (§5.3), so does the member.
 */
import { describe, expect, test } from '@jest/globals';
import { entriesOf, entry, idOf, RaftMember } from '../../../../support/raft-member.ts';

/** The disk had entries up to term 4 and lost those after index 2. The member has since left term 4. */
function healing(): RaftMember {
  return new RaftMember(1, { entries: entriesOf(1, 2), hardState: { term: 5, vote: null }, lostThroughTerm: 4 });
}

const AHEAD = { term: 9, index: 100 };

describe('S11: while entries are missing, a member', () => {
  test('gives no pre-vote, not even to a longer log', () => {
    const member = healing();
    member.receive(2, { type: 'pre-vote-request', term: 6, position: AHEAD });
    expect(member.sent('pre-vote-response')).toMatchObject([{ granted: false }]);
  });

  test('gives no vote', () => {
    const member = healing();
    member.receive(2, { type: 'vote-request', term: 6, position: AHEAD, transfer: false });
    member.persist();
    expect(member.sent('vote-response')).toMatchObject([{ granted: false }]);
    expect(member.status.term).toBe(6);
  });

  test('never campaigns, neither after a long silence nor on request', () => {
    const member = healing();
    member.tick(200);
    member.append(2, 6, [2, 2], []);
    member.receive(2, { type: 'timeout-now', term: 6 });
    expect(member.status.role).toBe('follower');
    expect([...member.sent('pre-vote-request'), ...member.sent('vote-request')]).toEqual([]);
  });

  test('never campaigns, even as the only voter', () => {
    const alone = new RaftMember(1, {
      configuration: { index: 0, members: [{ id: idOf(1), name: 'm-1', role: 'voter' }], removed: [] },
      hardState: { term: 5, vote: null },
      lostThroughTerm: 4,
    });
    alone.tick(200);
    alone.persist();
    expect(alone.status).toMatchObject({ role: 'follower', healing: true });
  });

  test('makes a leader of that term step down, because it may still count the lost entries', () => {
    const member = healing();
    member.append(2, 4, [2, 2], [entry(3, 4)]);
    expect(member.sent('append-response')).toMatchObject([{ accepted: false, term: 5 }]);
    expect(member.status.lastIndex).toBe(2);
  });

  test('accepts entries, and acknowledges them once they are on its disk', () => {
    const member = healing();
    member.append(2, 6, [2, 2], [entry(3, 4)]);
    member.persist();
    expect(member.sent('append-response')).toMatchObject([{ accepted: true, matchIndex: 3 }]);
    expect(member.status.healing).toBe(true);
  });
});

describe('S11: healing ends', () => {
  test('with an entry of a later term, but not with one of the terms in which entries were lost', () => {
    const member = healing();
    member.append(2, 6, [2, 2], [entry(3, 4), entry(4, 4)], 4);
    member.persist();
    member.receive(3, { type: 'vote-request', term: 7, position: AHEAD, transfer: true });
    expect(member.sent('vote-response')).toMatchObject([{ granted: false }]);
    member.append(2, 7, [4, 4], [entry(5, 6)]);
    member.persist();
    expect(member.status.healing).toBe(false);
    member.take();
    member.receive(3, { type: 'vote-request', term: 8, position: AHEAD, transfer: true });
    member.persist();
    expect(member.sent('vote-response')).toMatchObject([{ granted: true }]);
  });

  test('with a snapshot of a later term', () => {
    const member = healing();
    const base = { index: 50, term: 6, configuration: member.status.configuration };
    member.step({ type: 'snapshot-received', from: { id: idOf(2), name: 'm-2', role: 'voter' }, leaderTerm: 6, base });
    expect(member.status.healing).toBe(false);
  });

  test('then the member may lead again', () => {
    const member = healing();
    member.append(2, 6, [2, 2], [entry(3, 6)], 3);
    member.persist();
    member.lead(2, 3);
    expect(member.status.role).toBe('leader');
  });

  test('a member that lost nothing does not need to heal', () => {
    expect(new RaftMember(1, { entries: entriesOf(1) }).status.healing).toBe(false);
  });
});
