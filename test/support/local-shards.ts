/** Does for the shards of a LocalCluster what the operator does: observes them, and makes the calls that the planner asks for. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ADMIN_PATHS } from '../../src/api/admin-calls.ts';
import { planShards } from '../../src/operator/plan/shards/slot-moves.ts';
import type { ShardObservation, ShardPlan } from '../../src/operator/plan/shards/slot-moves.ts';
import type { LocalCluster, LocalMember } from './local-cluster.ts';

const PATHS = {
  directory: ADMIN_PATHS.directory,
  'move-slots': ADMIN_PATHS.moveSlots,
  'cancel-move': ADMIN_PATHS.cancelMove,
  'assign-slots': ADMIN_PATHS.assignSlots,
};

export interface LocalShard extends ShardObservation {
  readonly leader: LocalMember | null;
}

export async function observeShards(cluster: LocalCluster): Promise<readonly LocalShard[]> {
  const statuses = await Promise.all(cluster.members.map((member) => cluster.status(member, true)));
  return [...new Set(cluster.members.map(({ shard }) => shard))].map((number) => {
    const at = cluster.members.findIndex(({ shard }, index) => shard === number && statuses[index]?.confirmed);
    const members = cluster.members.filter(({ shard }) => shard === number).map(({ name }) => name);
    const { shard: report = null, dataBytesMax = 0, featureLevel = 5 } = statuses[at] ?? {};
    return { number, members, report, dataBytesMax, featureLevel, isSettled: true, leader: cluster.members[at] ?? null };
  });
}

/** Spreads the slots over the first `count` shards. The others keep running without slots. */
export async function useShards(cluster: LocalCluster, count: number, timeoutMs = 60_000): Promise<void> {
  let plan: ShardPlan | null = null;
  for (const endMs = Date.now() + timeoutMs; Date.now() < endMs;) {
    await sleep(50);
    const shards = await observeShards(cluster);
    plan = planShards(shards, { shards: count, movesMax: 1 });
    const isMoving = shards.some(({ report }) => report?.outgoing);
    if (plan.calls.length === 0 && plan.slotsLeft === 0 && !isMoving && plan.removable.length === shards.length - count) return;
    for (const { shard, type, request } of plan.calls) {
      const leader = shards[shard]?.leader;
      // A leader may be killed at any time; the next round repeats the call.
      if (leader) await cluster.admin(leader, PATHS[type], request).catch(() => null);
    }
  }
  throw new Error(`timed out waiting for ${count} shards: ${JSON.stringify([plan, await observeShards(cluster)])}`);
}
