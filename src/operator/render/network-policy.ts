/**
 * Only members of this cluster may connect to the peer port. Clients and the operator authenticate by password and token (S19).
 * Policies are additive, so another policy cannot allow less. Where one selects the pods, ours only admits those that
 * `spec.networkPolicy` names.
 */
import { interfacesOf, sentinelPortsOf } from '../../api/interfaces.ts';
import { selects } from '../../api/label-selector.ts';
import type { Selector } from '../../api/label-selector.ts';
import type { NetworkPeer } from '../../api/network.ts';
import { ANNOTATIONS, LABEL_VALUES, LABELS, PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { renderedObject } from './applied.ts';
import type { RenderedObject } from './applied.ts';
import type { JsonObject } from '../../base/json.ts';
import { childLabels, memberName, membersServiceName, memberLabels, shardNamed } from './names.ts';

export const NETWORK_POLICY_TYPE = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy' } as const;

export interface OtherPolicies {
  /** Those in the namespace that restrict incoming connections. */
  readonly isolating: readonly { readonly name: string; readonly selector: Selector }[];
  /** A release before 0.7.0 has opened the ports regardless of them, and applications may rely on that. */
  readonly keepsOpen: boolean;
  /** The same for the port on which the other site calls the link. */
  readonly keepsLinkOpen: boolean;
}

export const NO_OTHER_POLICIES: OtherPolicies = { isolating: [], keepsOpen: false, keepsLinkOpen: false };

type PodLabels = Readonly<Record<string, string>>;

const ROLES = ['leader', 'follower', 'learner'];

export function networkPolicyName(cluster: string): string {
  return membersServiceName(cluster);
}

export function wantsNetworkPolicy({ spec }: StorageCluster): boolean {
  return spec.networkPolicy?.enabled !== false;
}

export function networkPolicy(cluster: StorageCluster, others = NO_OTHER_POLICIES): RenderedObject {
  const { name } = cluster.metadata;
  const members = { matchLabels: memberLabels(name) };
  const interfaces = interfacesOf(cluster.spec);
  const memberPorts = interfaces.includes('s3') ? [PORTS.peer, PORTS.chunk] : [PORTS.peer];
  const clientPorts = [
    PORTS.client,
    PORTS.cluster,
    ...[...interfaces, ...sentinelPortsOf(cluster.spec)].map((each) => PORTS[each]),
  ];
  const isClosed = !others.keepsOpen && policiesOfMembers(cluster, others).length > 0;
  return renderedObject(
    cluster,
    { ...NETWORK_POLICY_TYPE, name: networkPolicyName(name) },
    {
      podSelector: members,
      policyTypes: ['Ingress'],
      ingress: [
        { from: [{ podSelector: members }], ports: memberPorts.map((port) => ({ port, protocol: 'TCP' })) },
        ruleFor(cluster, clientPorts, cluster.spec.networkPolicy?.clients, isClosed),
        ruleFor(cluster, [PORTS.http], cluster.spec.networkPolicy?.monitoring, isClosed),
      ],
    },
    markUnless(others.keepsOpen),
  );
}

/** Its absence shows that a policy is from an earlier release. */
export function markUnless(keepsOpen: boolean): { readonly annotations?: Readonly<Record<string, string>> } {
  return keepsOpen ? {} : { annotations: { [ANNOTATIONS.respectsPolicies]: 'true' } };
}

/** The names of those that select a member, also if only in some role. */
export function policiesOfMembers(cluster: StorageCluster, others: OtherPolicies): readonly string[] {
  if (others.isolating.length === 0) return [];
  const { metadata, spec } = cluster;
  const ofPod = (shard: number, ordinal: number): PodLabels => ({
    [LABELS.shard]: String(shard),
    'statefulset.kubernetes.io/pod-name': memberName(shardNamed(metadata.name, shard), ordinal),
    'apps.kubernetes.io/pod-index': String(ordinal),
  });
  const pods = Array.from({ length: spec.shards * spec.replicas }, (_, at) =>
    ofPod(at % spec.shards, Math.floor(at / spec.shards)),
  );
  return policiesSelecting(cluster, others, [...pods, ...ROLES.map((role) => ({ ...pods[0], [LABELS.role]: role }))]);
}

/** @param variants the labels that the pods have besides those of all pods of the cluster, in any combination */
export function policiesSelecting(
  { metadata, spec }: StorageCluster,
  { isolating }: OtherPolicies,
  variants: readonly PodLabels[],
): readonly string[] {
  const common = { ...spec.inheritedMetadata?.labels, ...spec.podTemplate.metadata.labels, ...childLabels(metadata.name) };
  const pods = variants.map((labels) => ({ ...common, ...labels }));
  return isolating
    .filter(({ selector }) => selector.every((requirement) => pods.some((labels) => selects([requirement], labels))))
    .map(({ name }) => name);
}

/** An empty `from` would allow everyone, but it always contains the cluster's own pods, such as those that make backups. */
export function ruleFor(
  cluster: StorageCluster,
  numbers: readonly number[],
  allowed: readonly NetworkPeer[] | undefined,
  isClosed: boolean,
): JsonObject {
  const ports = numbers.map((port) => ({ port, protocol: 'TCP' }));
  if (allowed === undefined && !isClosed) return { ports };
  const ownPods = { podSelector: { matchLabels: { [LABELS.cluster]: cluster.metadata.name } } };
  return { from: [ownPods, ...operatorPeers(cluster), ...(allowed ?? [])], ports };
}

/**
 * The operator that manages the cluster, which records itself in status in its first reconcile. Anyone can give a pod these labels,
 * so they count only in its namespace.
 */
function operatorPeers({ status }: StorageCluster): readonly NetworkPeer[] {
  const namespace = status?.operator?.split('/')[0];
  if (namespace === undefined) return [];
  return [
    {
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
      podSelector: { matchLabels: { [LABELS.partOf]: LABEL_VALUES.partOf, [LABELS.component]: 'operator' } },
    },
  ];
}
