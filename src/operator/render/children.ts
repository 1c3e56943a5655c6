/** All child objects that are applied as rendered, except for the StatefulSet. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { RenderedObject } from './applied.ts';
import { networkPolicy, wantsNetworkPolicy } from './network-policy.ts';
import { clientService, leaderService, membersService } from './services.ts';
import { certificates } from './tls.ts';
import { renderedObject } from './applied.ts';
import { membersServiceName, selectorLabels, shardNumber, statefulSetName } from './names.ts';
import type { ShardName } from './names.ts';

/** In the order of creation: objects that pods need to start come first. */
export function renderedChildren(cluster: StorageCluster, keepsSentinel = false): readonly RenderedObject[] {
  const budgets = needsDisruptionBudget(cluster) ? [disruptionBudget(cluster)] : [];
  // All shards share the other children.
  if (cluster.shard !== undefined) return budgets;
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

export function disruptionBudgetName(cluster: ShardName): string {
  return shardNumber(cluster) === 0 ? membersServiceName(cluster.metadata.name) : statefulSetName(cluster);
}

/** While a cluster shrinks to one member, it still has more voters and keeps its budget. */
export function needsDisruptionBudget(cluster: StorageCluster): boolean {
  const voters = cluster.status?.configuration?.members.filter(({ role }) => role === 'voter').length ?? 0;
  return Math.max(cluster.spec.replicas, voters) > 1;
}

/**
 * Allows one disruption at a time in each shard, by node drains and by the operator (S8). Unhealthy pods may always be evicted, so that they
 * never block a drain. A cluster with a single member has no budget, which would block every drain.
 */
function disruptionBudget(cluster: StorageCluster): RenderedObject {
  return renderedObject(
    cluster,
    { ...DISRUPTION_BUDGET_TYPE, name: disruptionBudgetName(cluster) },
    { maxUnavailable: 1, unhealthyPodEvictionPolicy: 'AlwaysAllow', selector: { matchLabels: selectorLabels(cluster) } },
  );
}
