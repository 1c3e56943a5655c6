import { describe, expect, test } from '@jest/globals';
import { configurationOf, entry, idOf, OPTIONS, RaftMember, refusal } from '../../../../support/raft-member.ts';

describe('leadership transfer (thesis §3.10)', () => {
  test('a target that is up to date is told to campaign immediately', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.transfer(3);
    expect(one.sent('timeout-now')).toMatchObject([{ to: idOf(3), term: 1 }]);
    expect(one.status.transferTarget).toBe(idOf(3));
  });

  test('a target that lags first catches up; meanwhile, proposals and membership changes are rejected', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.propose();
    one.transfer(3);
    expect(one.sent('timeout-now')).toEqual([]);
    expect(refusal(one.propose())).toBe('transferring');
    expect(refusal(one.change({ type: 'remove', id: idOf(2) }))).toBe('transferring');
    expect(refusal(one.transfer(2))).toBe('transferring');
    one.acknowledge(3, 2);
    expect(one.sent('timeout-now')).toMatchObject([{ to: idOf(3) }]);
  });

  test('the target campaigns without a pre-vote, and its requests say that the leader asked for it', () => {
    const two = new RaftMember(2);
    two.append(1, 1, [0, 0], [entry(1, 1)]);
    two.persist();
    two.take();
    two.receive(1, { type: 'timeout-now', term: 1 });
    expect(two.status).toMatchObject({ role: 'candidate', term: 2 });
    expect(two.sent('vote-request')).toMatchObject([{ transfer: true }, { transfer: true }]);
  });

  test('only the leader of the term can tell a member to campaign, and only voters obey', () => {
    const two = new RaftMember(2);
    two.append(1, 1, [0, 0], [entry(1, 1)]);
    two.receive(3, { type: 'timeout-now', term: 1 });
    two.receive(1, { type: 'timeout-now', term: 0 });
    expect(two.status).toMatchObject({ role: 'follower', term: 1 });
    const learner = new RaftMember(4, { configuration: configurationOf([1, 2, 3], [4]) });
    learner.append(1, 1, [0, 0], [entry(1, 1)]);
    learner.receive(1, { type: 'timeout-now', term: 1 });
    expect(learner.status.role).toBe('follower');
  });

  test('the transfer succeeds once the target leads', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.transfer(3);
    one.receive(3, { type: 'vote-request', term: 2, position: { term: 1, index: 1 }, transfer: true });
    expect(one.sent('vote-response')).toMatchObject([{ to: idOf(3), granted: true }]);
    expect(one.answers()).toEqual([]);
    one.receive(3, { type: 'heartbeat-request', term: 2, commit: 0, context: 0 });
    expect(one.answers()).toEqual([{ type: 'transferred', request: 1 }]);
  });

  test('if a member other than the target becomes leader, the transfer fails', () => {
    for (const [asked, answer] of [
      [3, 'refused'],
      [null, 'transferred'],
    ] as const) {
      const one = new RaftMember(1).lead(2, 3);
      one.transfer(asked);
      one.receive(2, { type: 'heartbeat-request', term: 2, commit: 0, context: 0 });
      expect(one.answers()).toMatchObject([{ type: answer }]);
    }
  });

  test('a transfer is given up after transferTicks; then proposals are accepted again', () => {
    const one = new RaftMember(1, { options: { transferTicks: 6 } }).lead(2, 3);
    one.propose();
    one.transfer(3);
    for (let tick = 0; tick < 6; tick += 1) {
      one.tick();
      one.beat(2);
    }
    expect(one.answers()).toMatchObject([{}, { type: 'refused', reason: 'transfer-failed' }]);
    expect(one.status).toMatchObject({ role: 'leader', transferTarget: null });
    expect(refusal(one.propose())).toBeUndefined();
  });

  test('without a target, the leader picks the voter that answers and is least behind', () => {
    const one = new RaftMember(1, { configuration: configurationOf([1, 2, 3], [4]) }).lead(2, 3);
    one.propose();
    one.acknowledge(4, 2);
    one.acknowledge(3, 2);
    one.transfer(null);
    expect(one.status.transferTarget).toBe(idOf(3));
  });

  test.each([
    { to: 9, reason: 'unknown-member' },
    { to: 4, reason: 'transfer-failed' },
  ])('a transfer to member $to is rejected: $reason', ({ to, reason }) => {
    const one = new RaftMember(1, { configuration: configurationOf([1, 2, 3], [4]) }).lead(2, 3);
    expect(refusal(one.transfer(to))).toBe(reason);
  });

  test('a transfer to the leader itself succeeds immediately; other members reject transfers', () => {
    expect(new RaftMember(1).lead(2, 3).transfer(1).answers).toEqual([{ type: 'transferred', request: 1 }]);
    expect(refusal(new RaftMember(1).transfer(2))).toBe('not-leader');
  });
});

describe('S18: a leader that has work but commits nothing gives up leadership', () => {
  /** Followers respond to heartbeats but not to appends, so only the commit index shows the problem. */
  function stall(one: RaftMember, ticks: number, ...alive: number[]): void {
    for (let tick = 0; tick < ticks; tick += 1) {
      one.tick();
      for (const from of alive) if (one.status.role === 'leader') one.beat(from);
    }
  }

  test('it transfers leadership to the best voter that answers, and steps down if that fails', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.propose();
    stall(one, OPTIONS.stallTicks, 2, 3);
    expect(one.status).toMatchObject({ role: 'leader', transferTarget: idOf(2) });
    one.acknowledge(2, 1);
    stall(one, OPTIONS.transferTicks, 2, 3);
    expect(one.status).toMatchObject({ role: 'follower', leader: null });
  });

  test('a single voter steps down if its disk does not respond', () => {
    const one = new RaftMember(1, { configuration: configurationOf([1]) }).lead();
    one.persist();
    one.propose();
    stall(one, OPTIONS.stallTicks);
    expect(one.status.role).not.toBe('leader');
  });

  test('a leader with a hanging disk hands over, and accepts only what it can hold until then', () => {
    const one = new RaftMember(1).lead(2, 3);
    one.propose('a'.repeat(OPTIONS.uncommittedBytesMax));
    one.acknowledge(2, one.status.lastIndex);
    one.acknowledge(3, one.status.lastIndex);
    expect(one.status.commitIndex).toBe(one.status.lastIndex);
    expect(one.propose().answers).toMatchObject([{ type: 'refused', reason: 'busy' }]);
    stall(one, OPTIONS.stallTicks + 1, 2, 3);
    expect(one.status).toMatchObject({ role: 'leader', transferTarget: idOf(2) });
  });

  test('a leader whose disk is slow but keeps up remains leader', () => {
    const one = new RaftMember(1).lead(2, 3);
    for (let round = 0; round < 4; round += 1) {
      one.propose();
      one.acknowledge(2, one.status.lastIndex);
      stall(one, OPTIONS.stallTicks - 5, 2, 3);
      one.persist();
    }
    expect(one.status).toMatchObject({ role: 'leader', transferTarget: null });
  });

  test('a leader without work, or with some progress, remains leader', () => {
    const idle = new RaftMember(1).lead(2, 3);
    stall(idle, 3 * OPTIONS.stallTicks, 2, 3);
    expect(idle.status).toMatchObject({ role: 'leader', transferTarget: null });
    const busy = new RaftMember(1).lead(2, 3);
    for (let round = 0; round < 4; round += 1) {
      busy.propose();
      busy.propose();
      stall(busy, OPTIONS.stallTicks - 5, 2, 3);
      busy.persist();
      busy.acknowledge(2, busy.status.lastIndex - 1);
    }
    expect(busy.status).toMatchObject({ role: 'leader', transferTarget: null });
  });
});
