/** What the members of a restore in place inherit from the old ones, which is deleted with them: their template and the size of their volumes. */
import { KEPT_TEMPLATE_CHARACTERS_MAX } from '../../../api/restore-fields.ts';
import type { RestoreInPlaceStatus } from '../../../api/restore-fields.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import { podSpecIdOf, withLimitsOf } from '../../render/running-template.ts';
import { hasShards } from '../../render/shards.ts';
import type { ClusterObservation } from '../cluster-observation.ts';
import { answerOf } from '../observation.ts';
import type { Observation } from '../observation.ts';
import type { NewMembers } from './restore-fit.ts';
import { largestOf, newVolumeSize } from '../volumes/volume-size.ts';

const UNFINISHED_UPDATE =
  'the members do not run the version and podTemplate of the spec yet; finish that update, or take it back';

export interface Successors extends NewMembers {
  readonly kept: NonNullable<RestoreInPlaceStatus['kept']>;
}

/** The reason says why they might not start. Null until their template is known. */
export function successorsOf({ cluster, shards, companions }: ClusterObservation): Result<Successors, string> | null {
  const [first] = shards;
  if (!first?.statefulSet?.updateRevision) return null;
  const members = shards.flatMap((shard) => shard.members);
  const { storageClassName } = cluster.spec.storage;
  const classes = members.flatMap(({ claim }) => (claim?.volumeName ? [claim.storageClassName] : []));
  if (storageClassName !== undefined && classes.length > 0 && !classes.includes(storageClassName))
    return refuse(`no member has a volume of the StorageClass ${storageClassName} yet; finish that change, or take it back`);
  const volumeSize = largestOf(shards.map(newVolumeSize));
  const oldMembers = members.flatMap((member) => answerOf(member) ?? []);
  const kept = { volumeSize };
  if (cluster.keptImage !== undefined) return refuse(UNFINISHED_UPDATE);
  if (!hasUnprovenTemplate(first)) return succeed({ cluster, volumeSize, oldMembers, kept });
  if (companions.provenTemplate === undefined) return null;
  const template = JSON.stringify(companions.provenTemplate);
  // The pods of further shards differ, and the restore may create more of them.
  if (hasShards(cluster) || template.length > KEPT_TEMPLATE_CHARACTERS_MAX) return refuse(UNFINISHED_UPDATE);
  return succeed({
    cluster: withLimitsOf(cluster, companions.provenTemplate),
    volumeSize,
    oldMembers,
    kept: { ...kept, template, podSpec: podSpecIdOf(cluster) },
  });
}

function hasUnprovenTemplate({ shard, statefulSet }: Observation): boolean {
  const proven = shard.status.lastHealthyTemplate?.revision;
  if (proven === undefined) return false;
  return (statefulSet?.rolledBack ?? null) !== null || proven !== statefulSet?.updateRevision;
}

/** From then on, the members show what `kept` has recorded, and a failed update can be rolled back. */
export function areSuccessorsHealthy({ cluster, shards }: ClusterObservation): boolean {
  const isHealthy = ({ shard, statefulSet, members }: Observation): boolean =>
    shard.status.lastHealthyTemplate?.revision === (statefulSet?.updateRevision ?? null) &&
    members.filter(({ pod }) => pod?.ready === true).length >= cluster.spec.replicas;
  return shards.length > 0 && shards.every(isHealthy);
}
