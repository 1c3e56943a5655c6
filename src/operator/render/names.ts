/** Names and labels of the child objects of a StorageCluster. They must never change. */
import { API_VERSION, KIND, LABELS, LABEL_VALUES } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { OwnerReference } from '../../system/kubernetes/objects.ts';

export const CLAIM_TEMPLATE = 'data';

/** Annotation with a hash of the applied fields, which also reveals fields that are no longer needed. */
export const APPLIED_ANNOTATION = 'quorate.io/applied';

/** On a pod: when it got the resources of its revision without a restart. */
export const RESIZED_AT_ANNOTATION = 'quorate.io/resized-at';

export const SECRET_KEYS = { client: 'password', admin: 'token', peer: 'secret' } as const;
export type SecretPurpose = keyof typeof SECRET_KEYS;

/** As much of a shard as names depend on. */
export interface ShardName {
  readonly cluster: { readonly metadata: { readonly name: string } };
  readonly number: number;
}

export function shardNamed(cluster: string, number: number): ShardName {
  return { cluster: { metadata: { name: cluster } }, number };
}

/** Also the name of the shard's StorageShard. */
export function statefulSetName({ cluster, number }: ShardName): string {
  return `${cluster.metadata.name}-shard-${number}`;
}

/** The number of the shard in a member's name, or null if it is not the name of a member of this cluster. */
export function shardOfMember(cluster: string, member: string): number | null {
  const [, name, digits] = /^(.+)-shard-(0|[1-9]\d{0,2})-(?:0|[1-9]\d{0,5})$/.exec(member) ?? [];
  return name === cluster ? Number(digits) : null;
}

/** The name of the member that would use this claim; empty for other claims. */
export function memberOfClaim(claim: string): string {
  const prefix = `${CLAIM_TEMPLATE}-`;
  return claim.startsWith(prefix) ? claim.slice(prefix.length) : '';
}

export function memberName(shard: ShardName, ordinal: number): string {
  return `${statefulSetName(shard)}-${ordinal}`;
}

export function claimName(member: string): string {
  return `${CLAIM_TEMPLATE}-${member}`;
}

export function membersServiceName(cluster: string): string {
  return `${cluster}-members`;
}

export function leaderServiceName(cluster: string): string {
  return `${cluster}-leader`;
}

export function secretName(cluster: string, purpose: SecretPurpose): string {
  return `${cluster}-${purpose}`;
}

/** The ordinal in a member's name, or null if it does not belong to this shard's StatefulSet. */
export function ordinalOf(shard: ShardName, member: string): number | null {
  const prefix = `${statefulSetName(shard)}-`;
  if (!member.startsWith(prefix)) return null;
  const digits = member.slice(prefix.length);
  return /^(0|[1-9]\d{0,5})$/.test(digits) ? Number(digits) : null;
}

/** The ordinal of the member that a claim belongs to, or null for other claims. */
export function ordinalOfClaim(shard: ShardName, claim: string): number | null {
  return ordinalOf(shard, memberOfClaim(claim));
}

/** The selector is immutable, so it only identifies the cluster and the shard. */
export function selectorLabels({ cluster, number }: ShardName): Record<string, string> {
  return { ...memberLabels(cluster.metadata.name), [LABELS.shard]: String(number) };
}

/** Selects the members of all shards. */
export function memberLabels(cluster: string): Record<string, string> {
  return { [LABELS.cluster]: cluster, [LABELS.component]: LABEL_VALUES.componentStorage };
}

/** The pod that restores and archives a cluster. It calls the members' HTTP port. */
export function archiverLabels(cluster: string, shard = 0): Record<string, string> {
  // The selector of shard 0 can't change, and must not match the others. Selectors for members use the label of the shard.
  if (shard > 0) return { [LABELS.cluster]: cluster, [LABELS.component]: `${LABEL_VALUES.componentArchiver}-${shard}` };
  return { [LABELS.cluster]: cluster, [LABELS.component]: LABEL_VALUES.componentArchiver };
}

/** As text, for the scale subresource and for lists. */
export function selectorText(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([label, value]) => `${label}=${value}`)
    .sort()
    .join(',');
}

export function childLabels(cluster: string): Record<string, string> {
  return {
    [LABELS.cluster]: cluster,
    [LABELS.name]: LABEL_VALUES.name,
    [LABELS.instance]: cluster,
    [LABELS.component]: LABEL_VALUES.componentStorage,
    [LABELS.partOf]: LABEL_VALUES.partOf,
    [LABELS.managedBy]: LABEL_VALUES.managedBy,
  };
}

export function ownerReference(cluster: StorageCluster): OwnerReference {
  const { name, uid } = cluster.metadata;
  return { apiVersion: API_VERSION, kind: KIND, name, uid, controller: true, blockOwnerDeletion: true };
}
