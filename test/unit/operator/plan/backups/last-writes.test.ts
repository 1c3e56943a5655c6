import { expect, test } from '@jest/globals';
import type { NodeStatus } from '../../../../../src/api/node-status.ts';
import type { StorageClusterSpecInput } from '../../../../../src/api/storage-cluster.ts';
import { succeed } from '../../../../../src/base/result.ts';
import { NO_COMPANIONS } from '../../../../../src/operator/plan/cluster-observation.ts';
import { nextHibernationState } from '../../../../../src/operator/plan/backups/last-writes.ts';
import type { Observation } from '../../../../../src/operator/plan/observation.ts';
import { deriveStatus } from '../../../../../src/operator/status/derive.ts';
import { NOTHING_DONE } from '../../../../../src/operator/status/outcome.ts';
import { answered, claimOf, healthy, nodeStatus, NOW_MS, planOf } from '../../../../support/operator-observation.ts';
import { NO_SHARED_OBJECTS } from '../../../../../src/operator/plan/shared/shared-observation.ts';

const hibernating = { hibernate: true, backup: { storage: { volume: { claimName: 'archive' } } } };
const timeAt = (laterMs: number): string => new Date(NOW_MS + laterMs).toISOString();
const archiver = succeed({
  task: 'archive' as const,
  problem: null,
  check: null,
  recoverable: { latestRecoverableTime: timeAt(0) },
});

function reporting(spec: StorageClusterSpecInput, reported: Partial<NodeStatus>): Observation {
  const observation = healthy(3, spec, (ordinal) => ({ node: answered(nodeStatus(ordinal, reported)) }));
  const leader = observation.leader && { ...observation.leader, status: { ...observation.leader.status, ...reported } };
  return { ...observation, leader, archiver };
}

function next(observation: Observation) {
  const seen = {
    cluster: observation.shard.cluster,
    shared: NO_SHARED_OBJECTS,
    shards: [observation],
    sharding: null,
    companions: NO_COMPANIONS,
  };
  return nextHibernationState(seen, NOW_MS);
}

test.each<[string, Partial<NodeStatus>, object]>([
  ['not frozen', { logTimeMs: NOW_MS - 1 }, { state: 'Archiving' }],
  ['frozen before the end of the archive', { isFrozen: true, logTimeMs: NOW_MS - 1 }, { state: 'Archived' }],
  ['frozen, with a log time that is ahead', { isFrozen: true, logTimeMs: NOW_MS + 60_000 }, { frozenTime: timeAt(60_000) }],
  ['frozen, and too old to report their log time', { isFrozen: true }, { state: 'Archiving', frozenTime: timeAt(5000) }],
])('members that are %s decide the time that the archive must reach', (_name, reported, expected) => {
  expect(next(reporting(hibernating, reported))).toMatchObject(expected);
});

test('a standby stops at once, because the writes of its primary never end', () => {
  const sites = { self: 'west', primary: 'east', peer: { address: 'orders-link.east.svc:7948' }, keySecret: 'site-key' };
  const link = succeed({ state: 'Connected', role: 'Standby' } as const);
  expect(next({ ...reporting({ ...hibernating, sites }, {}), link })?.state).toBe('Incomplete');
});

test('a cluster that cannot hibernate yet keeps taking writes', () => {
  const losingVolume = healthy(3, hibernating, (ordinal) => ({ claim: claimOf(ordinal, { terminating: ordinal === 2 }) }));
  expect(next({ ...losingVolume, archiver })).toBeUndefined();
});

function withState(observation: Observation, hibernation: ReturnType<typeof next>): Observation {
  const { cluster } = observation.shard;
  const status = cluster.status && { ...cluster.status, hibernation };
  return { ...observation, shard: { ...observation.shard, cluster: { ...cluster, status } } };
}

const FROZEN = { isFrozen: true, logTimeMs: NOW_MS - 1 };

test('members that have to keep running after all are no longer archived', () => {
  const archived = next(reporting(hibernating, FROZEN));
  const losingVolume = healthy(3, hibernating, (ordinal) => ({ claim: claimOf(ordinal, { terminating: ordinal === 2 }) }));
  expect(next(withState(reporting(hibernating, FROZEN), archived))).toEqual(archived);
  expect(next(withState({ ...losingVolume, archiver }, archived))).toBeUndefined();
});

test('another archive does not have the writes of a hibernated cluster', () => {
  const moved = reporting({ ...hibernating, backup: { storage: { volume: { claimName: 'other' } } } }, FROZEN);
  expect(next(withState(moved, next(reporting(hibernating, FROZEN))))?.state).toBe('Incomplete');
});

test('a cluster is not ready while its members are still frozen', () => {
  const observation = reporting({}, { isFrozen: true });
  expect(deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS).phase).toBe('Updating');
});
