/** Rule S18: a member that runs a slow command gets no ticks and sends nothing. The others excuse its silence. */
import { describe, expect, test } from '@jest/globals';
import { PROTOCOLS } from '../../../../src/replication/consensus/protocols.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import { SteppedGroup } from '../../../support/stepped-group.ts';
import type { SteppedMember } from '../../../support/stepped-group.ts';

/** @param excused the members for which the others get `peer-busy` */
function pause(group: SteppedGroup, paused: readonly SteppedMember[], ticks: number, excused = paused): void {
  group.holds = ({ from, to }) => paused.includes(from) || paused.includes(to);
  for (const one of paused) one.isPaused = true;
  for (let tick = 0; tick < ticks; tick += 1) {
    for (const one of group.members.filter(({ isPaused }) => !isPaused))
      for (const { member } of excused) group.step(one, { type: 'peer-busy', id: member.id });
    group.tick();
  }
}

function resume(group: SteppedGroup): void {
  group.holds = () => false;
  for (const one of group.members) one.isPaused = false;
  for (const letter of group.held.splice(0)) group.deliver(letter);
  group.tick(2);
}

function ticksToReplaceLeader(group: SteppedGroup): number {
  let ticks = 0;
  for (; ticks < 100 && !group.leaders().some((one) => one !== group.leader); ticks += 1) pause(group, [group.leader], 1, []);
  return ticks;
}

describe.each(PROTOCOL_NAMES)('%s', (name) => {
  const isAsynchronous = PROTOCOLS[name].isAsynchronous === true;

  test('a busy leader stays in office, loses its lease, and gets it back', () => {
    const group = new SteppedGroup(PROTOCOLS[name], { readsUnderLease: !isAsynchronous });
    const { term } = group.status;
    pause(group, [group.leader], 200);
    expect(group.readsAtOnce(isAsynchronous)).toBe(false);
    resume(group);
    expect(group.readsAtOnce(isAsynchronous)).toBe(true);
    group.step(group.leader, { type: 'propose', request: 1000, payload: Buffer.from('x') });
    expect(group.status).toMatchObject({ role: 'leader', term, commitIndex: 2 });
  });

  test('a leader keeps its quorum while its followers are busy, but confirms no read', () => {
    const group = new SteppedGroup(PROTOCOLS[name]);
    pause(group, group.followers, 1);
    group.readsAtOnce();
    pause(group, group.followers, 200);
    expect(group.status.role).toBe('leader');
    expect(group.answers).toEqual([]);
    pause(group, group.followers, 21, []);
    expect(group.status.role).not.toBe('leader');
  });

  test('a busy follower does not excuse a silent leader', () => {
    const group = new SteppedGroup(PROTOCOLS[name]);
    pause(group, [group.leader], 60, group.followers);
    expect(group.leaders()).toHaveLength(2);
  });

  test('a leader that was busy is replaced as quickly as any other when it fails', () => {
    const usualTicks = ticksToReplaceLeader(new SteppedGroup(PROTOCOLS[name]));
    const group = new SteppedGroup(PROTOCOLS[name]);
    pause(group, [group.leader], 24);
    resume(group);
    expect(ticksToReplaceLeader(group)).toBeLessThanOrEqual(usualTicks + 2);
  });
});
