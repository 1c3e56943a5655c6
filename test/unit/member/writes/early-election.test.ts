import { describe, expect, test } from '@jest/globals';
import { CORE_OPTIONS_DEFAULT } from '../../../../src/replication/consensus/options.ts';
import { TICK_MS } from '../../../../src/member/settings/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';

test('a killed leader is replaced before the shortest election timeout', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const { term } = group.servingOf(leader).replica.status;
  await group.kill(leader);
  const startedMs = group.time.monotonicMs();
  await group.until('another member leads', () => group.leader() !== null);
  expect(group.time.monotonicMs() - startedMs).toBeLessThan((CORE_OPTIONS_DEFAULT.electionTicks * TICK_MS) / 2);
  expect(group.servingOf(present(group.leader(), 'a leader')).replica.status.term).toBe(term + 1);
});

describe("Kubernetes reports that the leader's pod is gone", () => {
  test('members elect a new leader before the shortest election timeout', async () => {
    const group = await NodeGroup.create(3);
    const leader = present(group.leader(), 'a leader');
    const id = group.idOf(leader);
    const before = group.servingOf(leader).replica.status.term;
    group.isolate(leader);
    const startedMs = group.time.monotonicMs();
    for (const follower of group.followers()) group.servingOf(follower).replica.enqueue({ type: 'leader-exited', id });
    await group.until('another member leads', () => (group.leader() ?? leader) !== leader);
    expect(group.time.monotonicMs() - startedMs).toBeLessThan((CORE_OPTIONS_DEFAULT.electionTicks * TICK_MS) / 2);
    expect(group.servingOf(present(group.leader(), 'a leader')).replica.status.term).toBe(before + 1);
  });

  test('if only one member gets the report and the leader is alive, nothing changes', async () => {
    const group = await NodeGroup.create(3);
    const leader = present(group.leader(), 'a leader');
    const { term } = group.servingOf(leader).replica.status;
    const [follower] = group.followers();
    group.servingOf(present(follower, 'a follower')).replica.enqueue({ type: 'leader-exited', id: group.idOf(leader) });
    await group.time.advance(5000);
    expect(group.leader()).toBe(leader);
    expect(group.servingOf(leader).replica.status.term).toBe(term);
    expect(group.servingOf(present(follower, 'a follower')).replica.status.leader?.id).toBe(group.idOf(leader));
  });
});
