/** Finds the NetworkPolicies of others in a cluster's namespace, and what an earlier release has opened in spite of them (S19). */
import { labelSelectorOf } from '../../api/label-selector.ts';
import { ANNOTATIONS, LABEL_VALUES, LABELS, PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { listAt, numberAt, objectAt } from '../../base/json.ts';
import type { KubernetesObject } from '../../system/kubernetes/objects.ts';
import { NETWORK_POLICIES } from '../../system/kubernetes/resources.ts';
import { linkName } from '../render/link.ts';
import { networkPolicyName, NO_OTHER_POLICIES, wantsNetworkPolicy } from '../render/network-policy.ts';
import type { OtherPolicies } from '../render/network-policy.ts';
import { ownershipOf } from './children.ts';
import type { ReadOnlyApi } from './volumes.ts';

interface ObservedPolicies {
  readonly otherPolicies: OtherPolicies;
  /** The policy of the members, as it is stored. */
  readonly own: KubernetesObject | null;
}

export async function observePolicies(api: ReadOnlyApi, cluster: StorageCluster, signal: AbortSignal): Promise<ObservedPolicies> {
  if (!wantsNetworkPolicy(cluster)) return { otherPolicies: NO_OTHER_POLICIES, own: null };
  const { namespace, name } = cluster.metadata;
  const find = (policy: string) => api.find(NETWORK_POLICIES, { namespace, name: policy }, { signal });
  const [{ items }, own, link] = await Promise.all([
    api.list(NETWORK_POLICIES, namespace, { labelSelector: `${LABELS.managedBy}!=${LABEL_VALUES.managedBy}`, signal }),
    find(networkPolicyName(name)),
    cluster.spec.sites === undefined ? null : find(linkName(name)),
  ]);
  const isolating = items
    .filter((policy) => ownershipOf(cluster, policy) !== 'ours' && listAt(policy, 'spec', 'policyTypes').includes('Ingress'))
    .map((policy) => ({ name: policy.metadata.name, selector: labelSelectorOf(objectAt(policy, 'spec', 'podSelector')) ?? [] }));
  const keepsOpen = isOfEarlierRelease(cluster, own) && !hasJustChosenClients(cluster, own);
  return { otherPolicies: { isolating, keepsOpen, keepsLinkOpen: isOfEarlierRelease(cluster, link) }, own };
}

function isOfEarlierRelease(cluster: StorageCluster, policy: KubernetesObject | null): boolean {
  if (policy === null || ownershipOf(cluster, policy) !== 'ours') return false;
  return policy.metadata.annotations?.[ANNOTATIONS.respectsPolicies] === undefined;
}

/** A list of clients from before the upgrade doesn't count: its author may rely on the open port for monitoring. */
function hasJustChosenClients({ spec }: StorageCluster, policy: KubernetesObject | null): boolean {
  const opensClientPort = (rule: unknown): boolean =>
    listAt(rule, 'from').length === 0 && listAt(rule, 'ports').some((port) => numberAt(port, 'port') === PORTS.client);
  return spec.networkPolicy?.clients !== undefined && listAt(policy, 'spec', 'ingress').some(opensClientPort);
}
