/** Does what the operator does for shards: observes them, and makes the calls that the real planner asks for. */
import type { NodeHttpBackend } from '../../../src/server/http-backend.ts';
import { planShards } from '../../../src/operator/plan/shards/slot-moves.ts';
import type { ShardCall, ShardGoal, ShardObservation, ShardPlan } from '../../../src/operator/plan/shards/slot-moves.ts';
import type { AdminOutcome } from '../../../src/server/http-server.ts';
import { hold } from '../../support/core-checker.ts';
import type { ShardedCluster } from './cluster.ts';

const RECONCILE_MS = 100;
const REACH_MS_MAX = 120_000;

/** Reconciles until nothing is left to do. If no move may start, the slots needn't be balanced. */
export async function reach(cluster: ShardedCluster, goal: ShardGoal, isInterrupted = (): boolean => false): Promise<void> {
  const endMs = cluster.nowMs + REACH_MS_MAX;
  for (let shard = 0; shard < goal.shards; shard += 1) if (!cluster.shards.includes(shard)) await cluster.addShard(shard);
  while (!isInterrupted()) {
    const shards = await Promise.all(cluster.shards.map((shard) => observe(cluster, shard)));
    const plan = planShards(shards, goal);
    if (plan.isDone || (goal.movesMax === 0 && isResting(shards, plan))) return;
    if (cluster.nowMs >= endMs) {
      const reports = shards.map(({ report }) => report && { ...report, load: undefined });
      hold(false, `timed out waiting for ${goal.shards} shards: ${JSON.stringify({ plan, reports })}`);
    }
    await Promise.all(plan.calls.map((call) => cluster.call(cluster.leaderOf(call.shard), (backend) => send(backend, call))));
    for (const shard of plan.removable) await cluster.removeShard(shard);
    await cluster.scheduler.sleep(RECONCILE_MS);
  }
}

function isResting(shards: readonly ShardObservation[], { calls, unclaimed }: ShardPlan): boolean {
  return calls.length + unclaimed.length === 0 && shards.every(({ report }) => report?.outgoing === null);
}

async function observe(cluster: ShardedCluster, number: number): Promise<ShardObservation> {
  const status = await cluster.call(cluster.leaderOf(number), (backend) => backend.status(true));
  const members = cluster.membersOf(number).map(({ name }) => name);
  const report = status?.confirmed === true ? (status.shard ?? null) : null;
  return {
    number,
    members,
    report,
    dataBytesMax: cluster.limits.dataBytesMax,
    featureLevel: status?.featureLevel ?? 1,
    isSettled: true,
  };
}

export function send(backend: NodeHttpBackend, call: ShardCall): Promise<AdminOutcome> {
  if (call.type === 'directory') return backend.storeDirectory(call.request);
  if (call.type === 'assign-slots') return backend.assignSlots(call.request);
  return call.type === 'move-slots' ? backend.moveSlots(call.request) : backend.cancelMove(call.request);
}
