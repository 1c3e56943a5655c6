/** What a person can do about volumes that have lost their data. */
import { restoreSourceOf } from '../../render/restore-source.ts';
import { hasShards } from '../../render/shards.ts';
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';

/** A claim keeps its labels if a tool restores it without its content, so only the members can tell. */
export function areAllVolumesEmpty({ observation }: Facts): boolean {
  const members = observation.members.filter(({ claim }) => claim !== null);
  return members.length > 0 && members.every((member) => answerOf(member)?.clusterId === null);
}

/** Follows "If they are permanently lost". A recovery needs a member that has data. */
export function lostDataAdvice(facts: Facts): string {
  // The other shards may have their data, and shard-restores.ts offers to restore this one.
  if (hasShards(facts.cluster) && (facts.identity !== null || facts.shard.number > 0)) return recoverCommand(facts);
  const rebuild = rebuildAdvice(facts);
  if (areAllVolumesEmpty(facts)) return rebuild;
  return hasArchive(facts) ? `${recoverCommand(facts)} (if no member has data, ${rebuild})` : recoverCommand(facts);
}

export function rebuildAdvice(facts: Facts): string {
  const without = facts.cluster.spec.adoptClusterId === undefined ? '' : ' without spec.adoptClusterId';
  const result = hasArchive(facts) ? 'which restores its archive' : 'which starts empty unless spec.restoreFrom names an archive';
  return `delete this StorageCluster and its claims, and apply it again${without}, ${result}`;
}

export function hasArchive({ cluster }: Facts): boolean {
  return restoreSourceOf(cluster) !== undefined;
}

function recoverCommand({ cluster, shard }: Facts): string {
  const flag = shard.number === 0 ? '' : ` --shard ${shard.number}`;
  return `kubectl quorate recover ${cluster.metadata.name}${flag} -n ${cluster.metadata.namespace}`;
}
