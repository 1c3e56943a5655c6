/**
 * Moves leaders to the preferred zone, and spreads those of several shards across machines. Spreading never enters or leaves that zone,
 * and only moves leadership to a machine with at least two leaders fewer. So no transfer is ever reversed by another.
 */
import { isUnderWay } from '../../../api/restore-fields.ts';
import { isChangingRole } from '../../status/sites.ts';
import type { MemberObservation } from '../observation.ts';
import { numberOf } from '../shards/sharding.ts';
import type { PlannedShard } from '../shards/sharding.ts';
import type { Step } from '../step.ts';
import { candidatesOf, isCalm, leaderOf } from './candidates.ts';
import { isDueForZone, isInPreferredZone } from './preferred-zone.ts';

export interface LeaderMove {
  readonly shard: number;
  readonly purpose: 'zone' | 'spread';
  readonly step: Step;
}

interface RatedMove extends LeaderMove {
  /** How many leaders fewer the new machine runs. */
  readonly gain: number;
}

/** The transfer that helps most; null if none helps, and while any shard is changing or unhealthy. @param nowMs wall time */
export function planLeaderMove(shards: readonly PlannedShard[], nowMs: number): LeaderMove | null {
  const cluster = shards[0]?.facts.cluster;
  if (cluster === undefined || !shards.every(isCalm)) return null;
  if (isUnderWay(cluster.status?.restoreInPlace) || isChangingRole(cluster, cluster.status?.sites)) return null;
  const counts = new Map<string | null, number>();
  for (const machine of shards.map(({ facts }) => machineOf(leaderOf(facts))))
    counts.set(machine, (counts.get(machine) ?? 0) + 1);
  const moves = shards.flatMap((shard) => movesOf(shard, counts, nowMs)).sort((left, right) => right.gain - left.gain);
  return moves.find(({ purpose }) => purpose === 'zone') ?? moves[0] ?? null;
}

/** @param counts of leaders, by machine */
function movesOf(shard: PlannedShard, counts: ReadonlyMap<string | null, number>, nowMs: number): readonly RatedMove[] {
  const { facts } = shard;
  const leader = leaderOf(facts);
  if (leader === null || machineOf(leader) === null || facts.maintenance.has(leader.name)) return [];
  const countAt = (member: MemberObservation): number => counts.get(machineOf(member)) ?? 0;
  return candidatesOf(facts, nowMs).flatMap(({ member, id }): readonly RatedMove[] => {
    const gain = countAt(leader) - countAt(member);
    const move = (purpose: LeaderMove['purpose'], reason: string): RatedMove => {
      const because = `${member.name} takes over from ${leader.name}: ${reason}`;
      const step = { type: 'transfer-leadership', leader: leader.name, member: member.name, id, because } as const;
      return { shard: numberOf(shard), purpose, step, gain };
    };
    if (isInPreferredZone(facts, member) !== isInPreferredZone(facts, leader))
      return isDueForZone(shard, nowMs) ? [move('zone', 'it runs in spec.replication.preferredLeaderZone')] : [];
    const reason = `${machineOf(leader)} runs ${countAt(leader)} leaders, and ${machineOf(member)} runs ${countAt(member)}`;
    return gain > 1 && machineOf(member) !== null ? [move('spread', reason)] : [];
  });
}

function machineOf(member: MemberObservation | null): string | null {
  return member?.pod?.nodeName ?? null;
}
