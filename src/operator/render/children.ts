/** All child objects that are applied as rendered, except for the StatefulSet. */
import type { RenderedObject } from './applied.ts';
import { networkPolicy, wantsNetworkPolicy } from './network-policy.ts';
import { clientService, leaderService, membersService } from './services.ts';
import { certificates } from './tls.ts';
import { renderedObject } from './applied.ts';
import { membersServiceName, selectorLabels, statefulSetName } from './names.ts';
import type { ShardName } from './names.ts';
import type { Shard } from '../shard.ts';

/** In the order of creation: objects that pods need to start come first. */
export function renderedChildren(shard: Shard, keepsSentinel = false): readonly RenderedObject[] {
  const { cluster } = shard;
  const budgets = needsDisruptionBudget(shard) ? [disruptionBudget(shard)] : [];
  // All shards share the other children.
  if (shard.number > 0) return budgets;
  return [
    ...certificates(cluster),
    membersService(cluster),
    ...(wantsNetworkPolicy(cluster) ? [networkPolicy(cluster)] : []),
    clientService(cluster, keepsSentinel),
    leaderService(cluster),
    ...budgets,
  ];
}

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
function disruptionBudget(shard: Shard): RenderedObject {
  return renderedObject(
    shard.cluster,
    { ...DISRUPTION_BUDGET_TYPE, name: disruptionBudgetName(shard) },
    { maxUnavailable: 1, unhealthyPodEvictionPolicy: 'AlwaysAllow', selector: { matchLabels: selectorLabels(shard) } },
  );
}
