/** The child objects that all shards of a cluster share, apart from its Secrets. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { RenderedObject } from './applied.ts';
import { networkPolicy, NO_OTHER_POLICIES, wantsNetworkPolicy } from './network-policy.ts';
import { clientService, leaderService, membersService } from './services.ts';
import { certificates } from './tls.ts';

/** In the order of creation: objects that pods need to start come first. */
export function sharedChildren(
  cluster: StorageCluster,
  keepsSentinel = false,
  others = NO_OTHER_POLICIES,
): readonly RenderedObject[] {
  return [
    ...certificates(cluster),
    membersService(cluster),
    ...(wantsNetworkPolicy(cluster) ? [networkPolicy(cluster, others)] : []),
    clientService(cluster, keepsSentinel),
    leaderService(cluster),
  ];
}
