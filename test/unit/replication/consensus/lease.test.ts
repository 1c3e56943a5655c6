import { describe, expect, test } from '@jest/globals';
import type { ConfigurationChange } from '../../../../src/replication/consensus/core.ts';
import { PROTOCOLS } from '../../../../src/replication/consensus/protocols.ts';
import { SteppedGroup } from '../../../support/stepped-group.ts';
import type { Letter } from '../../../support/stepped-group.ts';

const LEASE_TICKS = 5;
const PROMISE_TICKS = 8;

/** For each protocol: the messages that this file forges or holds back. */
const CASES = [
  { name: 'Raft', takeOver: 'timeout-now', round: 'context', answer: { type: 'heartbeat-response' } },
  { name: 'MultiPaxos', takeOver: 'take-over', round: 'round', answer: { type: 'heartbeat-answer', confirmed: 1 } },
  { name: 'ThreePhaseCommit', takeOver: 'hand-over', round: 'round', answer: { type: 'pong', index: 1 } },
] as const;

const CLAIMS = {
  Raft: { type: 'vote-request', position: { term: 99, index: 99 }, transfer: false },
  MultiPaxos: { type: 'prepare', from: 2, transfer: false },
  ThreePhaseCommit: { type: 'new-epoch', transfer: false },
};

const fieldOf = ({ message }: Letter, name: string): unknown => Reflect.get(message as object, name);

describe.each(CASES)('$name with reads under a lease', ({ name, takeOver, round, answer }) => {
  const start = (readsUnderLease = true) => new SteppedGroup(PROTOCOLS[name], { readsUnderLease, mayHavePromised: true });

  /** Stops right after a heartbeat was answered. */
  function afterHeartbeat(): SteppedGroup {
    const group = start();
    const types = new Set<unknown>();
    group.holds = (letter) => {
      types.add(fieldOf(letter, 'type'));
      return false;
    };
    while (!types.has(answer.type)) group.tick();
    return group;
  }

  function change(group: SteppedGroup, wanted: ConfigurationChange): void {
    const expectedIndex = group.status.configuration.index;
    const answers = group.step(group.leader, { type: 'change-configuration', request: 1000, change: wanted, expectedIndex });
    expect(answers).toMatchObject([{ type: 'configuration-appended' }]);
  }

  test('the leader answers every read at once, also under a steady load of writes', () => {
    const group = start();
    for (let tick = 0; tick < 30; tick += 1) {
      group.step(group.leader, { type: 'propose', request: 1000 + tick, payload: Buffer.from('x') });
      group.tick();
      expect(group.readsAtOnce()).toBe(true);
      expect(group.answers.at(-1)).toMatchObject({ type: 'read-ready', index: group.status.lastIndex });
    }
  });

  test('without the setting, a read needs a round', () => {
    const group = start(false);
    expect(group.readsAtOnce()).toBe(false);
    expect(group.answers).toMatchObject([{ type: 'read-ready' }]);
  });

  test('the lease ends by the clock, although a suspended leader gets no ticks', () => {
    const group = afterHeartbeat();
    group.isolate(group.leader);
    group.leader.isPaused = true;
    group.tick(LEASE_TICKS - 1);
    expect(group.readsAtOnce()).toBe(true);
    group.tick();
    expect(group.readsAtOnce()).toBe(false);
  });

  test('the lease counts from when the heartbeat was sent, so late answers renew nothing', () => {
    const group = start();
    group.holds = ({ to }) => to === group.leader;
    group.tick(2);
    const late = group.held.splice(0);
    group.tick(LEASE_TICKS);
    for (const letter of late) group.deliver(letter);
    expect(late).not.toEqual([]);
    expect(group.readsAtOnce()).toBe(false);
  });

  test('a member that only returns the round, as 0.2.0 does, confirms reads but gives no lease', () => {
    const group = start();
    group.isolate(group.leader);
    const echo = (): void => {
      for (const letter of group.held.splice(0).filter(({ from }) => from === group.leader)) {
        const message = { ...answer, term: group.status.term, [round]: fieldOf(letter, round) };
        if (fieldOf(letter, round) !== undefined) group.deliver({ from: letter.to, to: group.leader, message });
      }
    };
    group.tick(LEASE_TICKS);
    echo();
    expect(group.readsAtOnce()).toBe(false);
    echo();
    expect(group.answers).toMatchObject([{ type: 'read-ready' }]);
    expect(group.readsAtOnce()).toBe(false);
  });

  test('busy followers do not extend the lease', () => {
    const group = afterHeartbeat();
    group.isolate(group.leader);
    group.tick(LEASE_TICKS);
    for (const { member } of group.followers) group.step(group.leader, { type: 'peer-busy', id: member.id });
    expect(group.readsAtOnce()).toBe(false);
  });

  test('a wrong report that the leader has exited takes effect only when the promises end', () => {
    const group = afterHeartbeat();
    group.isolate(group.leader);
    for (const each of group.followers) group.step(each, { type: 'leader-exited', id: group.leader.member.id });
    group.tick(PROMISE_TICKS - 1);
    expect(group.followers.map(({ core }) => core.status().leader)).toEqual([group.leader.member, group.leader.member]);
    group.tick();
    expect(group.followers.map(({ core }) => core.status().leader)).not.toContainEqual(group.leader.member);
    group.tick(4);
    expect(group.leaders()).toHaveLength(2);
  });

  test.each(['a newer term', 'a restart'])('a member keeps its promise after %s', (cause) => {
    const group = afterHeartbeat();
    const [voter, candidate] = group.followers;
    const newerTerm = group.status.term + 1;
    // Three-phase commit never accepts a claim for the epoch that a member is already in.
    const term = name === 'ThreePhaseCommit' ? newerTerm + 1 : newerTerm;
    group.holds = () => true;
    if (cause === 'a restart') group.restart(voter);
    else group.deliver({ from: candidate, to: voter, message: { ...answer, term: newerTerm, [round]: 0 } });
    const getsVote = (): boolean => {
      group.deliver({ from: candidate, to: voter, message: { ...CLAIMS[name], term } });
      return voter.disk.hardState.term === term && voter.disk.hardState.vote === candidate.member.id;
    };
    group.tick(PROMISE_TICKS - 1);
    expect(getsVote()).toBe(false);
    group.tick();
    expect(getsVote()).toBe(true);
  });

  test('a transfer does not wait for the promises', () => {
    const group = start();
    group.step(group.leader, { type: 'transfer-leadership', request: 1000, to: group.followers[0].member.id });
    expect(group.leaders()).toEqual([group.followers[0]]);
  });

  test('after a failed transfer, the leader uses no lease, because its order may still arrive', () => {
    const group = start();
    group.holds = (letter) => fieldOf(letter, 'type') === takeOver;
    group.step(group.leader, { type: 'transfer-leadership', request: 1000, to: group.followers[0].member.id });
    group.tick(50);
    expect(group.answers).toMatchObject([{ type: 'refused', reason: 'transfer-failed' }]);
    group.isolate(group.leader);
    for (const letter of group.held.splice(0)) group.deliver(letter);
    expect(group.leaders()).toHaveLength(2);
    expect(group.readsAtOnce()).toBe(false);
  });

  test('the leader uses no lease until a change of members is committed', () => {
    const group = start();
    group.isolate(group.leader);
    change(group, { type: 'remove', id: group.followers[0].member.id });
    expect(group.readsAtOnce()).toBe(false);
    group.holds = () => false;
    for (const letter of group.held.splice(0)) group.deliver(letter);
    expect(group.readsAtOnce()).toBe(true);
  });

  test('the last entry of a protocol ends the lease', () => {
    const group = start();
    change(group, { type: 'switch-protocol', protocol: 'PrimaryReplica' });
    expect(group.status.commitIndex).toBe(group.status.lastIndex);
    expect(group.readsAtOnce()).toBe(false);
  });
});
