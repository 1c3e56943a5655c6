/** What the operator does with the shards and the members of two sites (S28). */
import { expect, test } from '@jest/globals';
import type { NodeObjects } from '../../../../../src/api/node-status.ts';
import type { ShardReport } from '../../../../../src/api/shards.ts';
import type { LinkReport } from '../../../../../src/api/site-calls.ts';
import { succeed } from '../../../../../src/base/result.ts';
import { awaitChunkCopies } from '../../../../../src/operator/plan/members/chunk-copies.ts';
import { factsOf } from '../../../../../src/operator/plan/facts.ts';
import { planSharding } from '../../../../../src/operator/plan/shards/sharding.ts';
import { answered, healthy, nodeStatus, planOf } from '../../../../support/operator-observation.ts';
import { runningShard, shardedCluster } from '../shard-facts.ts';

const ALL: Partial<ShardReport> = { owned: [{ first: 0, last: 16_383, epoch: 0 }] };

/** The plan of the site `self` with two shards, of which the second one is new. */
function planned(self: string, shards: number, link: Partial<LinkReport>) {
  const sites = { self, primary: 'east', peer: { address: 'other:7948' }, keySecret: 'key' };
  const cluster = shardedCluster({ shards, sites });
  const plan = planOf(healthy(3));
  const both = [runningShard(0, ALL), runningShard(1, { directory: null })].map((facts) => {
    const observation = { ...facts.observation, link: succeed<LinkReport>({ state: 'Connected', ...link }) };
    return { facts: { ...facts, cluster, observation }, plan };
  });
  const { steps, blockedBy, isDone } = planSharding({
    cluster,
    shards: both,
    removing: [],
    lost: new Map(),
    unowned: [],
    taken: new Map(),
  });
  return { steps: steps.map(({ type, shard }) => `${type} ${shard}`), gates: blockedBy.map(({ message }) => message), isDone };
}

test('a new shard of a primary waits for a standby that is connected, and for no other', () => {
  const waiting = planned('east', 2, { followedShards: [0] });
  expect(waiting.gates).toEqual(['The standby does not follow shard 1 yet.']);
  expect(waiting.steps).not.toContain('directory 1');
  for (const link of [{ followedShards: [0, 1] }, { state: 'Disconnected' as const }])
    expect(planned('east', 2, link).steps).toContain('directory 1');
});

test('a standby sends no directory, and removes a shard only once its link calls it unused', () => {
  expect(planned('west', 2, { unusedShards: [1] })).toEqual({ steps: [], gates: [], isDone: true });
  expect(planned('west', 1, { unusedShards: [] })).toEqual({
    steps: [],
    gates: ['The primary may still use shard 1.'],
    isDone: false,
  });
  expect(planned('west', 1, { unusedShards: [1] }).steps).toEqual(['remove-shard 1']);
});

test.each([
  [[0, 0, 9], 0, false],
  [[0, 4, 0], 0, true],
  [[0, 0, 0], 1, true],
])('S26: a standby lacks %j chunks, as of %i configurations ago; a removal waits: %s', (missing, age, isWaiting) => {
  const objectsOf = (ordinal: number): NodeObjects => ({
    ...{ buckets: 1, objects: 9, uploads: 0, chunks: 9, chunkBytes: 9000, missingChunks: missing[ordinal]! },
    ...{ chunksLackingCopies: 0, chunksWithoutCopies: 0, needed: [], garbageBlobs: 0, isFull: false },
  });
  const current = factsOf(healthy(3)).leader!.replication;
  const committedConfiguration = { ...current.committedConfiguration, index: current.committedConfiguration.index - age };
  const replication = { ...current, role: 'follower', committedConfiguration } as const;
  const statusOf = (ordinal: number) => nodeStatus(ordinal, { objects: objectsOf(ordinal), replication });
  const facts = factsOf(healthy(3, {}, (ordinal) => ({ node: answered(statusOf(ordinal)) })));
  const leader = { ...facts.leader!, status: { ...facts.leader!.status, isStandby: true, objects: objectsOf(0) } };
  const last = leader.replication.committedConfiguration.members[2]!;
  expect(awaitChunkCopies(facts, leader, last) !== null).toBe(isWaiting);
});
