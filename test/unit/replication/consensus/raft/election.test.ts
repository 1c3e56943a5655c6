import { describe, expect, test } from '@jest/globals';
import { configurationOf, entriesOf, entry, idOf, OPTIONS, RaftMember } from '../../../../support/raft-member.ts';
import { encodeConfiguration } from '../../../../../src/replication/consensus/configuration.ts';

const AT_THE_START = { term: 0, index: 0 };

describe('elections (Raft paper §5.2)', () => {
  test('a follower without a leader asks for pre-votes, which does not increase any term (thesis §9.6)', () => {
    const one = new RaftMember(1);
    one.timeOut();
    expect(one.status).toMatchObject({ role: 'pre-candidate', term: 0 });
    expect(one.sent('pre-vote-request')).toEqual([
      { type: 'pre-vote-request', to: idOf(2), term: 1, position: AT_THE_START },
      { type: 'pre-vote-request', to: idOf(3), term: 1, position: AT_THE_START },
    ]);
  });

  test('timeouts are random, in [electionTicks, 2 * electionTicks)', () => {
    const draws = new Set<number>();
    for (let ordinal = 1; ordinal <= 40; ordinal += 1) {
      const each = new RaftMember(ordinal, { configuration: configurationOf([ordinal, 100, 101]) });
      let ticks = 0;
      while (each.status.role === 'follower') {
        each.tick();
        ticks += 1;
      }
      draws.add(ticks);
      expect(ticks).toBeGreaterThanOrEqual(OPTIONS.electionTicks);
      expect(ticks).toBeLessThan(2 * OPTIONS.electionTicks);
    }
    expect(draws.size).toBeGreaterThan(4);
  });

  test('a majority of pre-votes starts the election, and a majority of votes wins it', () => {
    const one = new RaftMember(1, { configuration: configurationOf([1, 2, 3, 4, 5]) });
    one.timeOut();
    one.receive(2, { type: 'pre-vote-response', term: 1, granted: true });
    expect(one.status.role).toBe('pre-candidate');
    one.receive(3, { type: 'pre-vote-response', term: 1, granted: true });
    expect(one.status).toMatchObject({ role: 'candidate', term: 1 });
    one.persist();
    one.receive(4, { type: 'vote-response', term: 1, granted: true });
    one.receive(4, { type: 'vote-response', term: 1, granted: true });
    expect(one.status.role).toBe('candidate');
    one.receive(5, { type: 'vote-response', term: 1, granted: true });
    expect(one.status).toMatchObject({ role: 'leader', leader: { id: idOf(1) } });
  });

  test('a majority of rejections ends a campaign, and votes of another term do not count', () => {
    const one = new RaftMember(1);
    one.timeOut();
    one.receive(2, { type: 'pre-vote-response', term: 1, granted: true });
    one.persist();
    one.receive(2, { type: 'vote-response', term: 0, granted: true });
    expect(one.status.role).toBe('candidate');
    one.receive(2, { type: 'vote-response', term: 1, granted: false });
    one.receive(3, { type: 'vote-response', term: 1, granted: false });
    expect(one.status).toMatchObject({ role: 'follower', term: 1 });
  });

  test('S10: a candidate counts its own vote only once it is on disk, even if it is the only voter (trap 2)', () => {
    const alone = new RaftMember(1, { configuration: configurationOf([1]) });
    alone.tick(2 * OPTIONS.electionTicks);
    expect(alone.status).toMatchObject({ role: 'candidate', term: 1, commitIndex: 0 });
    alone.persist();
    expect(alone.status).toMatchObject({ role: 'leader', lastIndex: 1, commitIndex: 0 });
    alone.persist();
    expect(alone.status).toMatchObject({ commitIndex: 1, settled: true });
  });

  test('S10: a write that finished before the vote does not make the vote durable', () => {
    const alone = new RaftMember(1, { configuration: configurationOf([1]) });
    const earlier = alone.append(9, 1, [0, 0], [entry(1, 1)]);
    alone.timeOut();
    expect(alone.status).toMatchObject({ role: 'candidate', term: 2 });
    alone.step({ type: 'persisted', sequence: earlier.persist?.sequence ?? 0 });
    expect(alone.status.role).toBe('candidate');
    alone.persist();
    expect(alone.status.role).toBe('leader');
  });

  test('S10: votes and vote requests are sent only after their term, vote and log are on disk', () => {
    const one = new RaftMember(1);
    const grant = one.receive(2, { type: 'vote-request', term: 4, position: AT_THE_START, transfer: false });
    expect(grant.persist?.hardState).toEqual({ term: 4, vote: idOf(2) });
    expect(grant.messages).toEqual([]);
    expect(grant.messagesAfterPersist.map(({ message }) => message)).toEqual([{ type: 'vote-response', term: 4, granted: true }]);

    const known = new RaftMember(1, { hardState: { term: 4, vote: null } });
    const inKnownTerm = known.receive(2, { type: 'vote-request', term: 4, position: AT_THE_START, transfer: false });
    expect(inKnownTerm.messages).toEqual([]);
    expect(inKnownTerm.messagesAfterPersist).toHaveLength(1);

    const two = new RaftMember(2);
    two.timeOut();
    const campaign = two.receive(3, { type: 'pre-vote-response', term: 1, granted: true });
    expect(campaign.persist?.hardState).toEqual({ term: 1, vote: idOf(2) });
    expect(campaign.messages).toEqual([]);
    expect(campaign.messagesAfterPersist).toHaveLength(2);
  });

  test('S10: no message is sent in a term that is not on disk, not even the answer to a heartbeat (trap 1)', () => {
    const one = new RaftMember(1);
    const first = one.receive(2, { type: 'heartbeat-request', term: 3, commit: 0, context: 1 });
    expect(first.messages).toEqual([]);
    expect(first.messagesAfterPersist).toHaveLength(1);
    const second = one.receive(2, { type: 'heartbeat-request', term: 3, commit: 0, context: 2 });
    expect(second.messages).toEqual([]);
    one.persist();
    const third = one.receive(2, { type: 'heartbeat-request', term: 3, commit: 0, context: 3 });
    expect(third.messages).toHaveLength(1);
  });

  test('a member votes once per term, for the first candidate that asks, which may ask again', () => {
    const one = new RaftMember(1);
    const ask = { type: 'vote-request', term: 1, position: AT_THE_START, transfer: false } as const;
    one.receive(2, ask);
    one.receive(3, ask);
    one.receive(2, ask);
    expect(one.sent('vote-response').map(({ to, granted }) => [to, granted])).toEqual([
      [idOf(2), true],
      [idOf(3), false],
      [idOf(2), true],
    ]);
  });

  test('after a restart, a member does not vote for another candidate in the same term', () => {
    const one = new RaftMember(1, { hardState: { term: 1, vote: idOf(2) } });
    one.receive(3, { type: 'vote-request', term: 1, position: AT_THE_START, transfer: false });
    expect(one.sent('vote-response')).toMatchObject([{ granted: false }]);
  });

  test.each([
    { name: 'an older last term', position: { term: 1, index: 9 }, granted: false },
    { name: 'the same last term and a shorter log', position: { term: 2, index: 2 }, granted: false },
    { name: 'the same log', position: { term: 2, index: 3 }, granted: true },
    { name: 'a newer last term and a shorter log', position: { term: 3, index: 1 }, granted: true },
  ])('a candidate with $name gets a vote: $granted (Raft paper §5.4.1)', ({ position, granted }) => {
    const one = new RaftMember(1, { entries: entriesOf(1, 2, 2) });
    one.receive(2, { type: 'pre-vote-request', term: 9, position });
    one.receive(2, { type: 'vote-request', term: 9, position, transfer: false });
    expect(one.sent('pre-vote-response')).toMatchObject([{ granted }]);
    expect(one.sent('vote-response')).toMatchObject([{ granted }]);
  });

  test('a leader that sees a higher term becomes a follower (Raft paper §5.1)', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.receive(2, { type: 'append-response', term: 7, accepted: false, rejectedIndex: 0, hintIndex: 0, hintTerm: 0 });
    expect(one.status).toMatchObject({ role: 'follower', term: 7, leader: null });
  });
});

describe('members with a working leader do not vote for others (thesis §4.2.3)', () => {
  test('vote requests are ignored and do not increase the term, except during a leadership transfer (trap 9)', () => {
    const one = new RaftMember(1);
    one.append(2, 1, [0, 0], [entry(1, 1)]);
    one.persist();
    one.take();
    const position = { term: 9, index: 9 };
    one.receive(3, { type: 'pre-vote-request', term: 9, position });
    one.receive(3, { type: 'vote-request', term: 9, position, transfer: false });
    expect(one.status.term).toBe(1);
    expect(one.take().flatMap((each) => [...each.messages, ...each.messagesAfterPersist])).toEqual([]);
    one.receive(3, { type: 'vote-request', term: 9, position, transfer: true });
    expect(one.sent('vote-response')).toMatchObject([{ term: 9, granted: true }]);
  });

  test('a leader ignores vote requests, too, as long as a majority answers it', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.receive(3, { type: 'vote-request', term: 9, position: { term: 9, index: 9 }, transfer: false });
    expect(one.status).toMatchObject({ role: 'leader', term: 1 });
  });

  test('members vote again once the leader has been silent for the shortest timeout', () => {
    const one = new RaftMember(1);
    one.append(2, 1, [0, 0], [entry(1, 1)]);
    one.tick(OPTIONS.electionTicks);
    one.receive(3, { type: 'pre-vote-request', term: 2, position: { term: 1, index: 1 } });
    expect(one.sent('pre-vote-response')).toMatchObject([{ term: 2, granted: true }]);
  });

  test('a leader without answers from a majority steps down; answers to appends count (S18, thesis §6.2)', () => {
    const silent = new RaftMember(1).lead(2, 3);
    silent.tick(OPTIONS.electionTicks + 1);
    expect(silent.status).toMatchObject({ role: 'follower', leader: null, term: 1 });

    const answered = new RaftMember(1).lead(2, 3);
    for (let round = 0; round < 8; round += 1) {
      answered.tick(OPTIONS.electionTicks / 2);
      answered.acknowledge(2, 1);
    }
    expect(answered.status.role).toBe('leader');
  });

  test('a member stuck in a higher term can rejoin: its answer tells the old leader that term (trap 10)', () => {
    const stuck = new RaftMember(3, { hardState: { term: 9, vote: idOf(3) } });
    stuck.receive(1, { type: 'heartbeat-request', term: 1, commit: 0, context: 0 });
    stuck.append(1, 1, [0, 0], [entry(1, 1)]);
    expect(stuck.sent('append-response')).toMatchObject([
      { term: 9, accepted: false },
      { term: 9, accepted: false },
    ]);
    expect(stuck.status).toMatchObject({ lastIndex: 0, leader: null });
  });

  test('a pre-candidate with an old term learns the current one from a rejection', () => {
    const one = new RaftMember(1);
    one.timeOut();
    one.receive(2, { type: 'pre-vote-response', term: 6, granted: false });
    expect(one.status).toMatchObject({ role: 'follower', term: 6 });
  });
});

describe('who can campaign, and whose messages count (thesis §4.1, §4.2.2)', () => {
  test('learners and non-members never campaign, but they forget a leader that is silent', () => {
    for (const ordinal of [4, 9]) {
      const other = new RaftMember(ordinal, { configuration: configurationOf([1, 2, 3], [4]) });
      other.append(1, 1, [0, 0], [entry(1, 1)]);
      expect(other.status.leader?.id).toBe(idOf(1));
      other.tick(5 * OPTIONS.electionTicks);
      expect(other.status).toMatchObject({ role: 'follower', term: 1, leader: null });
      expect(other.sent('pre-vote-request')).toEqual([]);
    }
  });

  test('members vote for candidates and accept appends from leaders outside their configuration (trap 9)', () => {
    const one = new RaftMember(1);
    one.receive(9, { type: 'vote-request', term: 1, position: AT_THE_START, transfer: false });
    one.append(9, 1, [0, 0], [entry(1, 1)]);
    expect(one.sent('vote-response')).toMatchObject([{ granted: true }]);
    expect(one.status).toMatchObject({ lastIndex: 1, leader: { id: idOf(9) } });
  });

  test('votes from learners and from outside the configuration do not count', () => {
    const one = new RaftMember(1, { configuration: configurationOf([1, 2, 3], [4]) });
    one.timeOut();
    for (const from of [4, 9]) one.receive(from, { type: 'pre-vote-response', term: 1, granted: true });
    expect(one.status.role).toBe('pre-candidate');
  });

  test('a member whose removal is uncommitted may campaign for the others, but does not count itself', () => {
    const removal = entry(2, 1, '', 'configuration');
    const payload = encodeConfiguration(configurationOf([2, 3], [], 2));
    const one = new RaftMember(1, { entries: [entry(1, 1), { ...removal, payload }] });
    one.timeOut();
    expect(one.status.role).toBe('pre-candidate');
    one.receive(2, { type: 'pre-vote-response', term: 2, granted: true });
    expect(one.status.role).toBe('pre-candidate');
    one.receive(3, { type: 'pre-vote-response', term: 2, granted: true });
    expect(one.status.role).toBe('candidate');
  });

  test('a candidate gives way to the leader of its own term (Raft paper §5.2)', () => {
    const one = new RaftMember(1);
    one.timeOut();
    one.receive(2, { type: 'pre-vote-response', term: 1, granted: true });
    one.receive(3, { type: 'heartbeat-request', term: 1, commit: 0, context: 0 });
    expect(one.status).toMatchObject({ role: 'follower', term: 1, leader: { id: idOf(3) } });
  });

  test('a campaign that still waits for the disk does not start a second one', () => {
    const one = new RaftMember(1);
    one.timeOut();
    one.receive(2, { type: 'pre-vote-response', term: 1, granted: true });
    one.tick(10 * OPTIONS.electionTicks);
    expect(one.status).toMatchObject({ role: 'candidate', term: 1 });
  });
});

describe('a leader that is reported as gone (an early pre-vote, thesis §9.6, which still needs a quorum)', () => {
  /** Returns a follower of member 2 in term 1. */
  function following(ordinal: number, voters = [1, 2, 3]): RaftMember {
    const follower = new RaftMember(ordinal, { configuration: configurationOf(voters) });
    follower.append(2, 1, [0, 0], []);
    follower.persist();
    follower.take();
    return follower;
  }

  test('its follower asks for pre-votes in the same step', () => {
    const follower = following(1);
    follower.step({ type: 'leader-exited', id: idOf(2) });
    expect(follower.sent('pre-vote-request').map(({ to, term }) => [to, term])).toEqual([
      [idOf(2), 2],
      [idOf(3), 2],
    ]);
    expect(follower.status).toMatchObject({ role: 'pre-candidate', term: 1, leader: null });
  });

  test('without a quorum of pre-votes, no term increases and nobody becomes leader', () => {
    const follower = following(1);
    follower.step({ type: 'leader-exited', id: idOf(2) });
    follower.tick(100);
    expect(follower.status).toMatchObject({ role: 'pre-candidate', term: 1 });
  });

  test('if the leader still exists, it is followed again', () => {
    const follower = following(1);
    follower.step({ type: 'leader-exited', id: idOf(2) });
    follower.receive(2, { type: 'heartbeat-request', term: 1, commit: 0, context: 0 });
    expect(follower.status).toMatchObject({ role: 'follower', term: 1, leader: { id: idOf(2) } });
  });

  test('members with the same report grant the pre-vote immediately; others do not answer', () => {
    const request = { type: 'pre-vote-request', term: 2, position: { term: 1, index: 5 } } as const;
    const told = following(3);
    told.step({ type: 'leader-exited', id: idOf(2) });
    told.receive(1, request);
    expect(told.sent('pre-vote-response')).toMatchObject([{ granted: true }]);
    const untold = following(3);
    untold.receive(1, request);
    expect(untold.sent('pre-vote-response')).toEqual([]);
  });

  test('a member that gets the report shortly after a pre-vote request answers it then', () => {
    const late = following(3);
    late.receive(1, { type: 'pre-vote-request', term: 2, position: { term: 1, index: 5 } });
    late.step({ type: 'leader-exited', id: idOf(2) });
    expect(late.sent('pre-vote-response')).toMatchObject([{ to: idOf(1), granted: true }]);
  });

  test('a pre-vote request from before the leader’s last message is not answered later', () => {
    const late = following(3);
    late.receive(1, { type: 'pre-vote-request', term: 2, position: { term: 1, index: 5 } });
    late.receive(2, { type: 'heartbeat-request', term: 1, commit: 0, context: 0 });
    late.step({ type: 'leader-exited', id: idOf(2) });
    expect(late.sent('pre-vote-response')).toEqual([]);
  });

  test('of three voters, the one that rejects a shorter log campaigns immediately, because only it can win', () => {
    const longer = following(3);
    longer.append(2, 1, [0, 0], entriesOf(1));
    longer.persist();
    longer.step({ type: 'leader-exited', id: idOf(2) });
    longer.receive(1, { type: 'pre-vote-request', term: 2, position: { term: 0, index: 0 } });
    expect(longer.sent('pre-vote-response')).toMatchObject([{ granted: false }]);
    expect(longer.sent('pre-vote-request').map(({ to }) => to)).toEqual([idOf(1), idOf(2)]);
  });

  test('of five voters, the one that rejects a shorter log waits for its turn, because others can still win', () => {
    const longer = following(3, [1, 2, 3, 4, 5]);
    longer.append(2, 1, [0, 0], entriesOf(1));
    longer.persist();
    longer.step({ type: 'leader-exited', id: idOf(2) });
    longer.receive(1, { type: 'pre-vote-request', term: 2, position: { term: 0, index: 0 } });
    expect(longer.sent('pre-vote-request')).toEqual([]);
  });

  test('after a split vote, the next attempt follows within a few heartbeats', () => {
    const one = following(1);
    one.step({ type: 'leader-exited', id: idOf(2) });
    one.receive(3, { type: 'pre-vote-response', term: 2, granted: true });
    one.persist();
    one.take();
    one.receive(3, { type: 'vote-response', term: 2, granted: false });
    one.tick(OPTIONS.heartbeatTicks);
    expect(one.sent('pre-vote-request').map(({ term }) => term)).toEqual([3, 3]);
  });

  test('members wait a full election timeout for heartbeats of the next leader', () => {
    const second = following(3);
    second.step({ type: 'leader-exited', id: idOf(2) });
    second.receive(1, { type: 'heartbeat-request', term: 2, commit: 0, context: 0 });
    second.tick(OPTIONS.electionTicks - 1);
    expect(second.status).toMatchObject({ role: 'follower', leader: { id: idOf(1) } });
  });

  test('voters take turns: the second one asks one heartbeat interval after the first, and soon asks again', () => {
    const second = following(3);
    second.step({ type: 'leader-exited', id: idOf(2) });
    expect(second.sent('pre-vote-request')).toEqual([]);
    second.tick(OPTIONS.heartbeatTicks);
    expect(second.sent('pre-vote-request')).toHaveLength(2);
    second.tick(3 * OPTIONS.heartbeatTicks);
    expect(second.sent('pre-vote-request')).toHaveLength(4);
  });

  test('the report has no effect if that member does not lead, or on a member that must not campaign', () => {
    const follower = following(1);
    follower.step({ type: 'leader-exited', id: idOf(3) });
    expect(follower.status.leader?.id).toBe(idOf(2));
    const learner = new RaftMember(4, { configuration: configurationOf([1, 2, 3], [4]) });
    learner.append(2, 1, [0, 0], []);
    learner.step({ type: 'leader-exited', id: idOf(2) });
    expect(learner.sent('pre-vote-request')).toEqual([]);
  });
});
