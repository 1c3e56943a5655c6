/** All child objects that are applied as rendered, except for the StatefulSet. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { RenderedObject } from './applied.ts';
import { disruptionBudget, needsDisruptionBudget } from './disruption-budget.ts';
import { networkPolicy, wantsNetworkPolicy } from './network-policy.ts';
import { clientService, leaderService, membersService } from './services.ts';
import { certificates } from './tls.ts';

/** In the order of creation: objects that pods need to start come first. */
export function renderedChildren(cluster: StorageCluster): readonly RenderedObject[] {
  const budgets = needsDisruptionBudget(cluster) ? [disruptionBudget(cluster)] : [];
  // All shards share the other children.
  if (cluster.shard !== undefined) return budgets;
  return [
    ...certificates(cluster),
    membersService(cluster),
    ...(wantsNetworkPolicy(cluster) ? [networkPolicy(cluster)] : []),
    clientService(cluster),
    leaderService(cluster),
    ...budgets,
  ];
}
