/** Rule S15: members compare their states. A minority that differs halts; without a majority, all members report the difference. */
import { describe, expect, test } from '@jest/globals';
import { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { STATE_HASH_INTERVAL } from '../../../../src/member/integrity/state-hashes.ts';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

/** Simulates a bug in one member's build: its state hash is wrong after every entry it applies. */
function corrupt(group: NodeGroup, member: GroupMember, difference: string): void {
  const { state } = group.servingOf(member).replica;
  const apply = StateMachine.prototype.apply.bind(state);
  state.apply = (index, payload) => {
    const replies = apply(index, payload);
    Object.defineProperty(state, 'stateHash', { value: difference.repeat(16).slice(0, 16), configurable: true });
    return replies;
  };
}

async function writePastAnInterval(group: NodeGroup): Promise<void> {
  const leader = present(group.leader(), 'a leader');
  const outcomes: (() => unknown)[] = [];
  for (let position = 0; position <= STATE_HASH_INTERVAL; position += 1) {
    outcomes.push(group.begin(leader, 'SET', `k${position}`, 'x'));
    await group.time.advance(1);
  }
  await group.until('all have an outcome', () => outcomes.every((outcome) => outcome() !== null));
  await group.time.advance(500);
}

describe('S15: members with different states at one index', () => {
  test('equal members report nothing, even after a restart from a snapshot', async () => {
    const group = await NodeGroup.create(3, { keptLogBytesMax: 0, trailingEntries: 0 });
    await writePastAnInterval(group);
    const follower = present(group.followers()[0], 'a follower');
    let taken = false;
    void group
      .servingOf(follower)
      .takeSnapshot()
      .then(() => (taken = true));
    await group.until('a snapshot is taken', () => taken);
    await group.stop(follower);
    await group.start(follower);
    await group.until('it follows again', () => group.servingOf(follower).replica.status.leader !== null);
    await writePastAnInterval(group);
    for (const member of group.members) {
      expect(member.node).toMatchObject({ halt: null, divergence: null });
      expect(member.logged).not.toContain('state-differs');
    }
  });

  test('the minority halts durably, keeps evidence and does not ask for replacement; the others continue', async () => {
    const group = await NodeGroup.create(3);
    const wrong = present(group.followers()[0], 'a follower');
    corrupt(group, wrong, 'a');
    await writePastAnInterval(group);
    expect(wrong.node?.halt).toMatchObject({ reason: 'StateDiverged', needsReplacement: false });
    expect(wrong.node?.serving).toBeNull();
    const evidence = JSON.parse(wrong.disk.contents('current/divergence.json').toString()) as object;
    expect(evidence).toMatchObject({ index: STATE_HASH_INTERVAL, verdict: 'minority' });
    await group.stop(wrong);
    await group.start(wrong);
    expect(wrong.node?.halt).toMatchObject({ reason: 'StateDiverged', needsReplacement: false });
    for (const member of group.members.filter((each) => each !== wrong)) {
      expect(member.node).toMatchObject({ halt: null, divergence: null });
    }
    expect(await group.run(present(group.leader(), 'a leader'), 'GET', 'k0')).toBe('x');
  });

  test('a leader in the minority halts as well, and another one takes over', async () => {
    const group = await NodeGroup.create(3);
    const wrong = present(group.leader(), 'a leader');
    corrupt(group, wrong, 'b');
    await writePastAnInterval(group).catch(() => undefined);
    await group.until('another member leads', () => group.leader() !== null && group.leader() !== wrong);
    expect(wrong.node?.halt).toMatchObject({ reason: 'StateDiverged' });
  });

  test('without a majority nobody halts, and all report it', async () => {
    const group = await NodeGroup.create(2);
    corrupt(group, present(group.followers()[0], 'a follower'), 'c');
    await writePastAnInterval(group);
    for (const member of group.members) {
      expect(member.node?.halt).toBeNull();
      expect(member.node?.divergence).not.toBeNull();
      expect(member.disk.contents('current/divergence.json').toString()).toContain('"undecided"');
    }
  });
});
