/**
 * Spreads the leaders of the shards across machines. Leadership only moves to a machine with at least two leaders fewer. So each
 * transfer makes the distribution more even, and none is ever reversed.
 */
import { answerOf } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';
import { isSettled, numberOf } from './sharding.ts';
import type { PlannedShard } from './sharding.ts';
import type { Step } from '../step.ts';

/** A member that has only just become ready may fail again. */
const READY_BEFORE_LEADING_MS = 60_000;

export interface LeaderTransfer {
  readonly shard: number;
  readonly step: Step;
}

/** The transfer that helps most; null if none helps, and while any shard is changing or unhealthy. */
export function planLeaderSpread(shards: readonly PlannedShard[], nowMs: number): LeaderTransfer | null {
  if (!shards.every((shard) => isSettled(shard) && shard.plan.activity === null && !shard.facts.cluster.spec.paused)) return null;
  const leaders = new Map<string | null, number>();
  for (const shard of shards) leaders.set(machineOf(leaderOf(shard)), (leaders.get(machineOf(leaderOf(shard))) ?? 0) + 1);
  const countAt = (member: MemberObservation | undefined): number => leaders.get(machineOf(member)) ?? 0;
  let best: (LeaderTransfer & { readonly gain: number }) | null = null;
  for (const shard of shards) {
    const { observation, maintenance, caughtUp } = shard.facts;
    const leader = leaderOf(shard);
    if (leader === undefined || machineOf(leader) === null || maintenance.has(leader.name)) continue;
    for (const member of observation.members) {
      const id = answerOf(member)?.memberId;
      const isProven = nowMs - (member.pod?.readySinceMs ?? nowMs) >= READY_BEFORE_LEADING_MS;
      if (id === undefined || !caughtUp.has(id) || !isProven || maintenance.has(member.name) || machineOf(member) === null)
        continue;
      const gain = countAt(leader) - countAt(member);
      if (gain <= (best?.gain ?? 1)) continue;
      const because = `${member.name} takes over from ${leader.name}: ${machineOf(leader)} runs ${countAt(leader)} leaders, and ${machineOf(member)} runs ${countAt(member)}`;
      const step = { type: 'transfer-leadership', leader: leader.name, member: member.name, id, because } as const;
      best = { shard: numberOf(shard), step, gain };
    }
  }
  return best && { shard: best.shard, step: best.step };
}

function leaderOf({ facts }: PlannedShard): MemberObservation | undefined {
  return facts.observation.members.find(({ name }) => name === facts.leader?.member.name);
}

function machineOf(member: MemberObservation | undefined): string | null {
  return member?.pod?.nodeName ?? null;
}
