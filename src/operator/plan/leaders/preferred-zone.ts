/** Whether a shard's leader runs in `spec.replication.preferredLeaderZone`, and when it may move there. status/leader-zone.ts keeps the record. */
import type { LeaderZoneStatus } from '../../../api/leader-zone.ts';
import type { Facts } from '../facts.ts';
import type { MemberObservation } from '../observation.ts';
import type { PlannedShard } from '../shards/sharding.ts';
import { isCalm, leaderOf, objectionTo } from './candidates.ts';

/** How long a shard must have been calm under one leader. */
const CALM_MS = 30_000;

export type ZoneVerdict = { readonly state: 'Met' | 'Waiting' } | { readonly state: 'Blocked'; readonly reason: string };

export function isInPreferredZone(facts: Facts, member: MemberObservation): boolean {
  return zoneOf(facts, member) === facts.cluster.spec.replication.preferredLeaderZone;
}

function zoneOf({ observation }: Facts, { pod }: MemberObservation): string | null {
  return observation.zones?.get(pod?.nodeName ?? '') ?? null;
}

export function zoneVerdictOf(shard: PlannedShard): ZoneVerdict {
  const leader = leaderOf(shard.facts);
  if (leader !== null && isInPreferredZone(shard.facts, leader)) return { state: 'Met' };
  const reason = leader === null ? 'no leader is confirmed' : obstacleOf(shard, leader);
  return reason === null ? { state: 'Waiting' } : { state: 'Blocked', reason };
}

function obstacleOf(shard: PlannedShard, leader: MemberObservation): string | null {
  const { facts } = shard;
  const there = facts.observation.members.filter((member) => isInPreferredZone(facts, member));
  if (there.length === 0) return absenceOf(facts);
  const objections = there.map((member) => objectionTo(facts, member));
  if (!objections.includes(null)) return there.map(({ name }, at) => `${name} ${objections[at]}`).join(', and ');
  if (facts.cluster.spec.paused) return 'spec.paused is set';
  if (facts.maintenance.has(leader.name)) return `${leader.name} is in maintenance`;
  return isCalm(shard) ? null : 'a change is in progress, or another member is not healthy';
}

function absenceOf(facts: Facts): string {
  const zones = new Set(facts.observation.members.flatMap((member) => zoneOf(facts, member) ?? []));
  return zones.size === 0
    ? "the members' nodes have no label topology.kubernetes.io/zone, or the operator may not read nodes"
    : `no member runs there; they run in ${[...zones].sort().join(', ')}`;
}

/** Undefined if there is none for the zone that is preferred now. */
export function zoneRecordOf({ cluster, shard }: Facts): LeaderZoneStatus | undefined {
  const { leaderZone } = shard.status;
  return leaderZone?.zone === cluster.spec.replication.preferredLeaderZone ? leaderZone : undefined;
}

export function hasRecordedTerm({ shard, leader }: Facts): boolean {
  return leader !== null && shard.status.term === leader.replication.term;
}

/** @param nowMs wall time */
export function isBackingOff({ notBefore }: Pick<LeaderZoneStatus, 'notBefore'>, nowMs: number): boolean {
  return notBefore !== undefined && nowMs < Date.parse(notBefore);
}

/** @param nowMs wall time */
export function isDueForZone(shard: PlannedShard, nowMs: number): boolean {
  const record = zoneRecordOf(shard.facts);
  if (record?.state !== 'Waiting' || !hasRecordedTerm(shard.facts) || isBackingOff(record, nowMs)) return false;
  return nowMs - Date.parse(record.since) >= CALM_MS && zoneVerdictOf(shard).state === 'Waiting';
}
