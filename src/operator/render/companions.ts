/** All objects of a cluster's archivers and its link. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Deployment, PodTemplateSpec } from '../../system/kubernetes/objects.ts';
import type { RenderedObject } from './applied.ts';
import { archiverDeployment, archiverName, archiverPolicy, isArchiving } from './archiver.ts';
import { linkDeployment, linkName, linkPolicy, linkService } from './link.ts';
import { wantsNetworkPolicy } from './network-policy.ts';
import type { OtherPolicies } from './network-policy.ts';

export type CompanionNoun = 'archiver' | 'link';

export interface RenderedCompanion {
  readonly noun: CompanionNoun;
  /** Of all its objects. */
  readonly name: string;
  /** Null: it must not exist. The Deployment is last, because it shows that the others may still have to be deleted. */
  readonly objects: readonly { readonly kind: string; readonly wanted: RenderedObject | null }[];
}

interface CompanionShards {
  /** That of the operator's release. */
  readonly ownImage: string | undefined;
  /** The shards that may need an archiver. */
  readonly archived: readonly number[];
  /** Shards that have an archiver, but no longer exist. */
  readonly gone: readonly number[];
  /** The existing ones, by name. */
  readonly deployments: ReadonlyMap<string, Deployment>;
  readonly otherPolicies?: OtherPolicies | undefined;
}

/** @param members a template with which the members work */
export function renderedCompanions(
  cluster: StorageCluster,
  members: PodTemplateSpec,
  { ownImage, archived, gone, deployments, otherPolicies }: CompanionShards,
): readonly RenderedCompanion[] {
  const { name } = cluster.metadata;
  const archivers = archived.map((shard) => {
    const current = deployments.get(archiverName(name, shard)) ?? null;
    const wanted = archiverDeployment(cluster, members, current, shard, ownImage);
    // One that restores has to run anyway: without its report, the cluster is never created.
    const isEarly = awaitsRole(cluster) && isArchiving(wanted) && !isArchiving(current);
    return archiver(cluster, shard, isEarly ? null : wanted, otherPolicies);
  });
  const link = [
    { kind: 'NetworkPolicy', wanted: linkPolicy(cluster, otherPolicies) },
    { kind: 'Service', wanted: linkService(cluster) },
    { kind: 'Deployment', wanted: linkDeployment(cluster, members, deployments.get(linkName(name))) },
  ];
  return [
    { noun: 'link', name: linkName(name), objects: link },
    ...archivers,
    ...gone.map((shard) => archiver(cluster, shard, null)),
  ];
}

function archiver(
  cluster: StorageCluster,
  shard: number,
  deployment: RenderedObject | null,
  others?: OtherPolicies,
): RenderedCompanion {
  const policy = deployment !== null && wantsNetworkPolicy(cluster) ? archiverPolicy(cluster, shard, others) : null;
  const objects = [
    { kind: 'NetworkPolicy', wanted: policy },
    { kind: 'Deployment', wanted: deployment },
  ];
  return { noun: 'archiver', name: archiverName(cluster.metadata.name, shard), objects };
}

/** Until its link has made it a standby, a new cluster is an empty primary, and a backup of that would hide the other site's data. */
function awaitsRole({ spec: { sites }, status }: StorageCluster): boolean {
  if (sites === undefined || sites.primary === sites.self) return false;
  const { role, state } = status?.sites ?? {};
  return role === undefined || (role === 'Primary' && state === 'Starting');
}
