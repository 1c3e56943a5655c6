import { describe, expect, test } from '@jest/globals';
import { PROTOCOLS } from '../../../../src/replication/consensus/protocols.ts';
import { SteppedGroup } from '../../../support/stepped-group.ts';
import type { Letter, SteppedMember } from '../../../support/stepped-group.ts';

const hasEntries = ({ message }: Letter): boolean => ((message as { entries?: unknown[] }).entries?.length ?? 0) > 0;
const holdsLease = ({ core }: SteppedMember): boolean => core.localReadIndex() !== null;

function renew(group: SteppedGroup, holder: SteppedMember, ticks = 1): void {
  for (let tick = 0; tick < ticks; tick += 1) {
    group.tick();
    group.step(holder, { type: 'renew-lease' });
  }
}

/** Returns the entry's index. */
function write(group: SteppedGroup): number {
  group.step(group.leader, { type: 'propose', request: 1000 + group.status.lastIndex, payload: Buffer.from('x') });
  return group.status.lastIndex;
}

/** Counts ticks until it holds. */
function ticksUntil(holds: () => boolean, tick: () => void): number {
  let ticks = 0;
  for (; !holds() && ticks < 10_000; ticks += 1) tick();
  return ticks;
}

function deliverHeld(group: SteppedGroup): void {
  group.holds = () => false;
  for (const letter of group.held.splice(0)) group.deliver(letter);
}

describe.each(['Raft', 'MultiPaxos', 'ThreePhaseCommit'] as const)('S38: a follower with a lease under %s', (name) => {
  function start() {
    const group = new SteppedGroup(PROTOCOLS[name], { readsUnderLease: true, mayHavePromised: true });
    const [holder, other] = group.followers;
    renew(group, holder, 3);
    expect(holdsLease(holder)).toBe(true);
    return { group, holder, other };
  }

  test('keeps it under a steady load, and knows every committed entry', () => {
    const { group, holder, other } = start();
    for (let tick = 0; tick < 50; tick += 1) {
      const index = write(group);
      group.tick();
      expect([group.status.commitIndex, holder.core.localReadIndex(), holdsLease(other)]).toEqual([index, index, false]);
      group.step(holder, { type: 'renew-lease' });
    }
  });

  test('gets none without the setting', () => {
    const group = new SteppedGroup(PROTOCOLS[name]);
    renew(group, group.followers[0], 10);
    expect(group.members.filter(holdsLease)).toEqual([]);
  });

  test('only has to receive an entry, not to sync it', () => {
    const { group, holder } = start();
    group.holds = ({ from, lease }) => from === holder && !lease;
    expect(write(group)).toBe(group.status.commitIndex);
  });

  test('holds up writes when it falls silent, until its lease has ended on the slowest clock, and only once', () => {
    const { group, holder } = start();
    group.isolate(holder);
    const index = write(group);
    let leaseTicks = 0;
    const pauseTicks = ticksUntil(
      () => group.status.commitIndex === index,
      () => {
        if (holdsLease(holder)) leaseTicks += 1;
        group.tick();
      },
    );
    // The lease may have been granted at the end of the leader's tick.
    expect([leaseTicks, pauseTicks]).toEqual([4, 1 + 4 * 1.25]);
    expect(write(group)).toBe(group.status.commitIndex);
  });

  test('gets no more time than the leader has', () => {
    const { group, holder } = start();
    group.holds = ({ to, lease }) => to === group.leader && !lease;
    const ticks = ticksUntil(
      () => !holdsLease(group.leader),
      () => renew(group, holder),
    );
    expect([ticks, holdsLease(holder)]).toEqual([5, false]);
  });

  test('counts from when it asked, so a late grant gives nothing', () => {
    const { group, holder } = start();
    group.holds = ({ lease }) => lease?.type === 'grant';
    renew(group, holder);
    group.tick(4);
    expect(group.held).toHaveLength(1);
    deliverHeld(group);
    expect(holdsLease(holder)).toBe(false);
  });

  test('has none after a restart, and takes no grant of its earlier process', () => {
    const { group, holder } = start();
    group.holds = ({ lease }) => lease?.type === 'grant';
    renew(group, holder);
    const [late] = group.held.splice(0);
    group.restart(holder);
    renew(group, holder, 3);
    group.deliver(late!);
    expect(holdsLease(holder)).toBe(false);
  });

  test('gets none before it has all committed entries', () => {
    const { group, other } = start();
    group.holds = (letter) => letter.to === other && hasEntries(letter);
    write(group);
    group.step(other, { type: 'renew-lease' });
    const [first] = group.held.splice(0);
    const index = write(group);
    group.deliver(first!);
    expect([group.status.commitIndex, holdsLease(other)]).toEqual([index, false]);
    deliverHeld(group);
    expect(other.core.localReadIndex()).toBe(index);
  });

  test('does not confirm entries after a gap', () => {
    const { group, holder } = start();
    const { commitIndex } = group.status;
    group.holds = (letter) => letter.to === holder && hasEntries(letter);
    write(group);
    write(group);
    group.deliver(group.held.pop()!);
    expect([group.status.commitIndex, holder.core.localReadIndex()]).toEqual([commitIndex, commitIndex]);
  });

  test('cannot renew it while it gets no entries, even if its recall is lost', () => {
    const { group, holder } = start();
    group.holds = (letter) => letter.to === holder && (hasEntries(letter) || letter.lease?.type === 'recall');
    const index = write(group);
    const ticks = ticksUntil(
      () => group.status.commitIndex === index,
      () => renew(group, holder),
    );
    expect([ticks, holdsLease(holder)]).toEqual([6, false]);
  });

  test('does not keep it by announcing slow work', () => {
    const { group, holder } = start();
    group.isolate(holder);
    const index = write(group);
    for (let tick = 0; tick < 6; tick += 1) {
      group.step(group.leader, { type: 'peer-busy', id: holder.member.id });
      group.tick();
    }
    expect(group.status.commitIndex).toBe(index);
  });

  test('gets none for longer each time that it keeps writes waiting', () => {
    const { group, holder } = start();
    const barredTicks = [1, 2, 3].map(() => {
      group.isolate(holder);
      write(group);
      group.tick(6);
      deliverHeld(group);
      return ticksUntil(
        () => holdsLease(holder),
        () => renew(group, holder),
      );
    });
    expect(barredTicks.map((ticks) => Math.round(ticks / 20))).toEqual([5, 10, 20]);
  });

  test('holds up nothing once it has returned the lease, and ignores a grant that was on its way', () => {
    const { group, holder } = start();
    group.holds = ({ lease }) => lease?.type === 'grant';
    renew(group, holder);
    group.step(holder, { type: 'return-lease' });
    deliverHeld(group);
    group.isolate(holder);
    expect([write(group), holdsLease(holder)]).toEqual([group.status.commitIndex, false]);
  });

  test('a leader that steps down does not vote while its grants run', () => {
    const { group, holder, other } = start();
    const term = group.status.term + 1;
    const [newer, claim] = {
      Raft: [
        { type: 'vote-response', granted: false },
        { type: 'vote-request', position: { term: 99, index: 99 } },
      ],
      MultiPaxos: [{ type: 'outdated' }, { type: 'prepare', from: 2 }],
      ThreePhaseCommit: [{ type: 'newer-epoch' }, { type: 'new-epoch' }],
    }[name];
    group.holds = () => true;
    group.deliver({ from: other, to: group.leader, message: { ...newer, term } });
    group.deliver({ from: other, to: group.leader, message: { ...claim, term: term + 1, transfer: false } });
    expect([group.status.role, group.leader.disk.hardState.vote, holdsLease(holder)]).toEqual(['follower', null, true]);
  });

  test.each([
    ['returns it', 0],
    ['is silent', 6],
  ])('a transfer waits while it %s', (_, ticks) => {
    const { group, holder, other } = start();
    if (ticks > 0) group.isolate(holder);
    group.step(group.leader, { type: 'transfer-leadership', request: 1, to: other.member.id });
    const waited = ticksUntil(
      () => group.leaders().includes(other),
      () => renew(group, holder),
    );
    expect([waited, holdsLease(holder)]).toEqual([ticks, false]);
  });

  test.each(['remove', 'switch-protocol'] as const)('the change "%s" waits for its lease', (type) => {
    const { group, holder } = start();
    const change = type === 'remove' ? { type, id: holder.member.id } : ({ type, protocol: 'PrimaryReplica' } as const);
    const ask = (request: number) =>
      group.step(group.leader, { type: 'change-configuration', request, change, expectedIndex: 0 });
    group.isolate(holder);
    expect([ask(1), ask(2)]).toMatchObject([[], [{ type: 'refused', reason: 'change-in-flight' }]]);
    const waited = ticksUntil(
      () => group.status.configuration.index > 0,
      () => group.tick(),
    );
    expect([waited, group.answers.at(-1)]).toMatchObject([6, { type: 'configuration-appended', request: 1 }]);
  });

  test('a change that waits is refused if the leader steps down', () => {
    const { group, holder } = start();
    group.isolate(group.leader);
    group.step(group.leader, {
      type: 'change-configuration',
      request: 1,
      change: { type: 'remove', id: holder.member.id },
      expectedIndex: 0,
    });
    for (let tick = 0; tick < 25; tick += 1) group.step(group.leader, { type: 'tick' });
    expect(group.answers).toMatchObject([{ type: 'refused', request: 1, reason: 'not-leader' }]);
  });
});
