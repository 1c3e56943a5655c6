/** The PodDisruptionBudget of a shard. */
import type { RenderedObject } from './applied.ts';
import { renderedObject } from './applied.ts';
import { memberName, membersServiceName, selectorLabels, statefulSetName } from './names.ts';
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
    { ...limitOf(shard), unhealthyPodEvictionPolicy: 'AlwaysAllow', selector: { matchLabels: selectorLabels(shard) } },
  );
}

/** The extra pod of a volume change would use up `maxUnavailable` for as long as it can't start. It is listed before it can be ready. */
function limitOf(shard: Shard): { readonly maxUnavailable: number } | { readonly minAvailable: number } {
  const { volumeChange, configuration, blockedBy = [] } = shard.status;
  const { replicas } = shard.cluster.spec;
  const extra = memberName(shard, replicas);
  const listed = configuration?.members ?? [];
  const isOutside = volumeChange !== undefined && listed.length === replicas && listed.every(({ name }) => name !== extra);
  const isStuck = blockedBy.some(({ gate, member }) => gate === 'ExtraMember' || (gate === 'PodStart' && member === extra));
  return isOutside && isStuck ? { minAvailable: replicas - 1 } : { maxUnavailable: 1 };
}
