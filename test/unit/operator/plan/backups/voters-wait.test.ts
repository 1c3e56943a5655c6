import { describe, expect, test } from '@jest/globals';
import { factsOf } from '../../../../../src/operator/plan/facts.ts';
import { votersWaitText } from '../../../../../src/operator/plan/backups/voters-wait.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';
import {
  answered,
  clusterOf,
  formedStatus,
  healthy,
  leaderOf,
  learner,
  nameOf,
  nodeStatus,
  stepsOf,
  voters,
} from '../../../../support/operator-observation.ts';

/** `told` has what each member reports. Those after the voters are learners that have caught up. */
function restored(replicas: 1 | 3 | 5, voterCount: number, told: number[], spec = {}) {
  const members = told.map((_, ordinal) => voters(voterCount)[ordinal] ?? learner(ordinal));
  return {
    ...healthy(told.length, { replicas }, (ordinal) => ({ node: answered(nodeStatus(ordinal, { votersMin: told[ordinal] })) })),
    shard: firstShard(clusterOf({ replicas, ...spec }, formedStatus(members))),
    leader: leaderOf({ members, status: { votersMin: told[0] } }),
  };
}

const relevant = (steps: readonly string[]) => steps.filter((step) => /^(await-voters|promote)/.test(step));
const tell = (ordinal: number, votersMin: number) => `await-voters ${nameOf(ordinal)} ${votersMin}`;

describe('S37: writes wait for a majority of spec.replicas', () => {
  test('no learner is promoted before it and the leader know the majority', () => {
    expect(relevant(stepsOf(restored(5, 1, [2, 0])))).toEqual([tell(0, 3), tell(1, 3)]);
    expect(relevant(stepsOf(restored(5, 1, [3, 0])))).toEqual([tell(1, 3)]);
    expect(relevant(stepsOf(restored(5, 1, [3, 3])))).toEqual([expect.stringMatching(/^promote/)]);
  });

  test('the wait lasts until that many vote', () => {
    expect(relevant(stepsOf(restored(5, 2, [3, 3])))).toEqual([]);
    expect(votersWaitText(factsOf(restored(5, 2, [3, 3])))).toMatch(/until 3 of 5 .*now 2.*lower spec.replicas/);
    expect(relevant(stepsOf(restored(5, 3, [3, 3, 3])))).toEqual([tell(0, 0), tell(1, 0), tell(2, 0)]);
    expect(votersWaitText(factsOf(restored(5, 3, [3, 3, 3])))).toBeNull();
  });

  test.each([{}, { paused: true }])('lowering spec.replicas ends it: %j', (spec) => {
    expect(relevant(stepsOf(restored(1, 1, [2], spec)))).toEqual([tell(0, 0)]);
    expect(relevant(stepsOf(restored(3, 2, [3, 3], spec)))).toEqual([tell(0, 0), tell(1, 0)]);
  });

  test('scaling out starts no wait, even if a member has missed the end of an earlier one', () => {
    expect(relevant(stepsOf(restored(3, 1, [0])))).toEqual([]);
    expect(relevant(stepsOf(restored(5, 2, [2, 0])))).toEqual([tell(0, 0)]);
  });

  test('nothing ends the wait without a confirmed leader', () => {
    expect(relevant(stepsOf({ ...restored(3, 3, [2, 0, 0]), leader: null }))).toEqual([]);
  });
});
