/**
 * Only members of this cluster may connect to the peer port. Clients and the operator authenticate by password and token (S19).
 * Policies are additive, so another policy cannot allow less: `spec.networkPolicy` narrows this one.
 */
import { interfacesOf, sentinelPortsOf } from '../../api/interfaces.ts';
import type { NetworkPeer } from '../../api/network.ts';
import { LABEL_VALUES, LABELS, PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { renderedObject } from './applied.ts';
import type { RenderedObject } from './applied.ts';
import type { JsonObject } from '../../base/json.ts';
import { membersServiceName, memberLabels } from './names.ts';

export const NETWORK_POLICY_TYPE = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy' } as const;

export function networkPolicyName(cluster: string): string {
  return membersServiceName(cluster);
}

export function wantsNetworkPolicy({ spec }: StorageCluster): boolean {
  return spec.networkPolicy?.enabled !== false;
}

export function networkPolicy(cluster: StorageCluster): RenderedObject {
  const { name } = cluster.metadata;
  const members = { matchLabels: memberLabels(name) };
  const interfaces = interfacesOf(cluster.spec);
  const memberPorts = interfaces.includes('s3') ? [PORTS.peer, PORTS.chunk] : [PORTS.peer];
  const clientPorts = [
    PORTS.client,
    PORTS.cluster,
    ...[...interfaces, ...sentinelPortsOf(cluster.spec)].map((each) => PORTS[each]),
  ];
  return renderedObject(
    cluster,
    { ...NETWORK_POLICY_TYPE, name: networkPolicyName(name) },
    {
      podSelector: members,
      policyTypes: ['Ingress'],
      ingress: [
        { from: [{ podSelector: members }], ports: memberPorts.map((port) => ({ port, protocol: 'TCP' })) },
        ruleFor(cluster, clientPorts, cluster.spec.networkPolicy?.clients),
        ruleFor(cluster, [PORTS.http], cluster.spec.networkPolicy?.monitoring),
      ],
    },
  );
}

/** An empty `from` would allow everyone, but it always contains the cluster's own pods, such as those that make backups. */
export function ruleFor(
  cluster: StorageCluster,
  numbers: readonly number[],
  allowed: readonly NetworkPeer[] | undefined,
): JsonObject {
  const ports = numbers.map((port) => ({ port, protocol: 'TCP' }));
  if (allowed === undefined) return { ports };
  const ownPods = { podSelector: { matchLabels: { [LABELS.cluster]: cluster.metadata.name } } };
  return { from: [ownPods, ...operatorPeers(cluster), ...allowed], ports };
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
