import { expect, test } from '@jest/globals';
import { present } from '../../../../../src/base/assert.ts';
import { memberStatuses } from '../../../../../src/operator/status/members.ts';
import { factsOf } from '../../../../../src/operator/plan/facts.ts';
import type { Observation } from '../../../../../src/operator/plan/observation.ts';
import { answered, healthy, leaderOf, nodeStatus, planOf, voter } from '../../../../support/operator-observation.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';

/** @param reported the number that status already contains */
function afterFailover(discardedCommands: number, reported?: number): Observation {
  const { replication } = leaderOf({ members: [voter(0), voter(1), voter(2)] });
  const observation = healthy(3, {}, (ordinal) =>
    ordinal === 1
      ? { node: answered(nodeStatus(1, { replication: { ...replication, role: 'follower', discardedCommands } })) }
      : {},
  );
  const members = memberStatuses(factsOf(observation)).map((member) =>
    member.discardedWrites === undefined ? member : { ...member, discardedWrites: reported },
  );
  return {
    ...observation,
    shard: firstShard({ ...observation.shard.cluster, status: { ...observation.shard.cluster.status, members } }),
  };
}

test('status and one event say that a failover has lost writes', () => {
  const { events } = planOf(afterFailover(3));
  expect(events).toMatchObject([{ type: 'Warning', reason: 'WritesDiscarded' }]);
  expect(present(events[0], 'an event').note).toContain('had 3 log entries that the new primary had not received');
  expect(memberStatuses(factsOf(afterFailover(3)))[1]).toMatchObject({ discardedWrites: 3 });
  expect(planOf(afterFailover(3, 3)).events).toEqual([]);
  expect(planOf(afterFailover(4, 3)).events).toHaveLength(1);
  expect(planOf(afterFailover(0)).events).toEqual([]);
});
