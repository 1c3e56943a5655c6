/** The link of a cluster with `spec.sites`: its Deployment, and the Service and NetworkPolicy through which the other site reaches it. */
import type { ShardAddresses } from '../../api/site-calls.ts';
import type { Sites } from '../../api/site-fields.ts';
import { LABEL_VALUES, LABELS, LINK_PORT, PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { present } from '../../base/assert.ts';
import type { Deployment, PodTemplateSpec } from '../../system/kubernetes/objects.ts';
import type { Shard } from '../shard.ts';
import { hashOf, renderedObject } from './applied.ts';
import type { RenderedObject } from './applied.ts';
import {
  archiveLocation,
  besideArchiver,
  companionTemplate,
  initialAddresses,
  memberAddress,
  SECRETS_PATH,
} from './companion.ts';
import type { Companion } from './companion.ts';
import { archiverLabels } from './names.ts';
import {
  markUnless,
  NETWORK_POLICY_TYPE,
  NO_OTHER_POLICIES,
  policiesSelecting,
  ruleFor,
  wantsNetworkPolicy,
} from './network-policy.ts';
import { exposedService } from './services.ts';

/** On the pod. What a pod with earlier settings reports says nothing about the current ones. */
export const LINK_ANNOTATION = 'quorate.io/link';

export function linkName(cluster: string): string {
  return `${cluster}-link`;
}

function linkLabels(cluster: string): Record<string, string> {
  return { [LABELS.cluster]: cluster, [LABELS.component]: LABEL_VALUES.componentLink };
}

/** Without `primary`, which the operator tells the running pod. */
export function linkSettingsHash({ metadata, spec: { sites } }: StorageCluster): string {
  return hashOf([metadata.uid, sites?.self, sites?.peer, sites?.keySecret]);
}

/** The operator tells these to the running pod, because a restart would lose the entries that it keeps. Only shards that have members. */
export function furtherAddresses(shards: readonly Shard[]): ShardAddresses {
  return shards.flatMap(({ cluster, number, status }) => {
    const addresses = status.configuration?.members.map(({ name }) => memberAddress(cluster, name)) ?? [];
    return number === 0 || addresses.length === 0 ? [] : { shard: number, addresses };
  });
}

/** Null if the cluster needs none now. @param members a template with which the members work */
export function linkDeployment(
  cluster: StorageCluster,
  members: PodTemplateSpec,
  current: Deployment | null = null,
): RenderedObject | null {
  const { metadata, spec, status } = cluster;
  if (spec.sites === undefined || status?.configuration === undefined || (spec.hibernate && status.replicas === 0)) return null;
  return renderedObject(
    cluster,
    { apiVersion: 'apps/v1', kind: 'Deployment', name: linkName(metadata.name) },
    {
      replicas: 1,
      strategy: { type: 'Recreate' },
      selector: { matchLabels: linkLabels(metadata.name) },
      template: companionTemplate(cluster, members, companionOf(cluster, spec.sites), current),
    },
  );
}

function companionOf(cluster: StorageCluster, sites: Sites): Companion {
  const [{ self, keySecret }, { address, archive }] = [sites, sites.peer];
  const { name, namespace } = cluster.metadata;
  const flags = { site: self, address: initialAddresses(cluster) };
  const annotations = { [LINK_ANNOTATION]: linkSettingsHash(cluster) };
  const common = { container: LABEL_VALUES.componentLink, labels: linkLabels(name), annotations, chosen: sites };
  if (archive === undefined)
    return {
      ...common,
      command: ['link', present(address, 'a peer has an address or an archive')],
      flags: { ...flags, 'key-file': `${SECRETS_PATH}/site/key` },
      secrets: { site: keySecret },
      ports: [{ name: 'link', containerPort: LINK_PORT, protocol: 'TCP' }],
    };
  const { storage } = archive;
  return {
    ...common,
    command: ['link', archiveLocation(storage, { namespace: archive.namespace ?? namespace, name: archive.cluster })],
    flags,
    archive: { storage, isReadOnly: true, podAffinity: storage.volume && besideArchiver(archiverLabels(archive.cluster)) },
  };
}

/** It stays during hibernation, so that a load balancer keeps its address. */
export function linkService(cluster: StorageCluster): RenderedObject | null {
  const [{ name }, { sites }] = [cluster.metadata, cluster.spec];
  if (sites?.peer.address === undefined) return null;
  const port = { name: 'link', port: LINK_PORT, targetPort: 'link', protocol: 'TCP', appProtocol: 'tcp' };
  return exposedService(cluster, linkName(name), linkLabels(name), [port], sites.service);
}

/** The address of the other site isn't known here, so in a closed namespace, it has to be one of the clients. Without the key, nobody gets past the handshake. */
export function linkPolicy(cluster: StorageCluster, others = NO_OTHER_POLICIES): RenderedObject | null {
  const [{ name }, { sites, networkPolicy }] = [cluster.metadata, cluster.spec];
  if (sites === undefined || !wantsNetworkPolicy(cluster)) return null;
  const isSelected = policiesSelecting(cluster, others, [linkLabels(name)]).length > 0;
  const isClosed = isSelected && !others.keepsLinkOpen;
  const ingress = [
    ruleFor(cluster, [PORTS.http], networkPolicy?.monitoring, isSelected && !others.keepsOpen),
    ruleFor(cluster, [LINK_PORT], isClosed ? networkPolicy?.clients : undefined, isClosed),
  ];
  const spec = { podSelector: { matchLabels: linkLabels(name) }, policyTypes: ['Ingress'], ingress };
  return renderedObject(cluster, { ...NETWORK_POLICY_TYPE, name: linkName(name) }, spec, markUnless(others.keepsLinkOpen));
}
