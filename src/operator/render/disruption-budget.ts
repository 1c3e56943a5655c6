/** The PodDisruptionBudget of a shard. */
import type { RenderedObject } from './applied.ts';
import { renderedObject } from './applied.ts';
import { membersServiceName, selectorLabels, statefulSetName } from './names.ts';
import type { ShardName } from './names.ts';
import type { Shard } from '../shard.ts';

export const DISRUPTION_BUDGET_TYPE = { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget' } as const;

export function disruptionBudgetName(shard: ShardName): string {
  return shard.number === 0 ? membersServiceName(shard.cluster.metadata.name) : statefulSetName(shard);
}

/** While a cluster shrinks to one member, it still has more voters and keeps its budget. */
export function needsDisruptionBudget(shard: Shard): boolean {
  const voters = shard.status.configuration?.members.filter(({ role }) => role === 'voter').length ?? 0;
  return Math.max(shard.cluster.spec.replicas, voters) > 1;
}

/**
 * Allows one disruption at a time in each shard, by node drains and by the operator (S8). Unhealthy pods may always be evicted, so that they
 * never block a drain. A cluster with a single member has no budget, which would block every drain.
 */
export function disruptionBudget(shard: Shard): RenderedObject {
  return renderedObject(
    shard.cluster,
    { ...DISRUPTION_BUDGET_TYPE, name: disruptionBudgetName(shard) },
    { maxUnavailable: 1, unhealthyPodEvictionPolicy: 'AlwaysAllow', selector: { matchLabels: selectorLabels(shard) } },
  );
}
