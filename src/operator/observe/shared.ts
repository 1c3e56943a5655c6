/** Observes the objects that all shards of a cluster share. */
import { PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Secret } from '../../system/kubernetes/objects.ts';
import { SECRETS, SERVICES } from '../../system/kubernetes/resources.ts';
import type { SecretObservation, SharedObjects } from '../plan/shared/shared-observation.ts';
import type { ChildObservation } from '../plan/observation.ts';
import { hashOf } from '../render/applied.ts';
import type { RenderedObject } from '../render/applied.ts';
import { SECRET_KEYS, secretName } from '../render/names.ts';
import type { SecretPurpose } from '../render/names.ts';
import { NETWORK_POLICY_TYPE, networkPolicyName, wantsNetworkPolicy } from '../render/network-policy.ts';
import { secretPurposes } from '../render/pod-template.ts';
import { ownersOfSecret } from '../render/secrets.ts';
import { isSentinelUndecided } from '../render/services.ts';
import { sharedChildren } from '../render/shared.ts';
import { CERTIFICATE_TYPE, tlsSecretName } from '../render/tls.ts';
import type { ReconcileContext } from '../world.ts';
import { adminToken } from './admin-token.ts';
import { childObservation, observeChild, observeUnwanted, ownershipOf, versionsOf } from './children.ts';
import type { ChildrenWorld, LookupApi, ObservedChildren, UnwantedChild } from './children.ts';
import type { MemberAccess } from './observe.ts';
import { observePolicies } from './other-policies.ts';
import type { ReadOnlyApi } from './volumes.ts';
import { observeUserSecrets } from './users.ts';

export async function observeShared(
  world: ReconcileContext,
  cluster: StorageCluster,
  signal: AbortSignal,
): Promise<{ readonly objects: SharedObjects; readonly access: MemberAccess }> {
  const [token, { ca, published, generationFiles, observation: tls }, secrets, children] = await Promise.all([
    adminToken(world.api, cluster.metadata, signal),
    world.tls.observe(world, cluster, signal),
    observeUserSecrets(world, cluster, signal),
    observeSharedChildren(world, cluster, signal),
  ]);
  const users = { secrets, adminToken: token, authorities: published };
  return { objects: { ...children, tls, users }, access: { token, ca, generationFiles } };
}

export async function observeSharedChildren(
  world: ChildrenWorld & { readonly api: ReadOnlyApi },
  cluster: StorageCluster,
  signal: AbortSignal,
): Promise<ObservedChildren> {
  const { api, clock, memory } = world;
  const purposes = secretPurposes(cluster);
  const versions = versionsOf(world, sharedChildren(cluster));
  const hash = hashOf([versions, purposes, isSentinelUndecided(cluster), cluster.metadata.generation, cluster.status?.operator]);
  const last = memory.last(cluster.metadata.uid, hash, clock.monotonicMs());
  if (last !== null) return last;
  const [keepsSentinel, { otherPolicies, own }] = await Promise.all([
    keepsSentinelPort(api, cluster, signal),
    observePolicies(api, cluster, signal),
  ]);
  const observe = async (wanted: RenderedObject): Promise<ChildObservation> =>
    wanted.kind === NETWORK_POLICY_TYPE.kind
      ? childObservation(cluster, own, wanted, memory)
      : observeChild(world, cluster, wanted, signal);
  const [children, unwanted, secrets] = await Promise.all([
    Promise.all(sharedChildren(cluster, keepsSentinel, otherPolicies).map(observe)),
    Promise.all(unwantedChildren(cluster).map((child) => observeUnwanted(api, cluster, child, signal))),
    Promise.all(purposes.map((purpose) => observeSecret(api, cluster, purpose, signal))),
  ]);
  const found = { children: [...children, ...unwanted.flat()], secrets, keepsSentinel, otherPolicies };
  memory.keep(cluster.metadata.uid, hash, clock.monotonicMs(), found);
  return found;
}

/** Release 0.3.0 published Sentinel's port without being asked. Such a Service keeps it until the user decides, or changes its type. */
export async function keepsSentinelPort(api: LookupApi, cluster: StorageCluster, signal: AbortSignal): Promise<boolean> {
  if (!isSentinelUndecided(cluster)) return false;
  const { namespace, name } = cluster.metadata;
  const { spec } = (await api.find(SERVICES, { namespace, name }, { signal })) ?? {};
  return spec?.type === cluster.spec.service?.type && spec?.ports?.some(({ port }) => port === PORTS.sentinel) === true;
}

function unwantedChildren(cluster: StorageCluster): readonly UnwantedChild[] {
  const { name } = cluster.metadata;
  // Most clusters have no cert-manager, so a Certificate is only looked for if it was used.
  const hadIssuer = cluster.status?.tls?.source === 'Issuer' && cluster.spec.tls.issuerRef === undefined;
  return [
    ...(hadIssuer ? [{ kind: CERTIFICATE_TYPE.kind, name: tlsSecretName(name, 'issued') }] : []),
    ...(wantsNetworkPolicy(cluster) ? [] : [{ kind: NETWORK_POLICY_TYPE.kind, name: networkPolicyName(name) }]),
  ];
}

/** A Secret created by the user is used unchanged; it only needs the right key. */
async function observeSecret(
  api: LookupApi,
  cluster: StorageCluster,
  purpose: SecretPurpose,
  signal: AbortSignal,
): Promise<SecretObservation> {
  const { namespace } = cluster.metadata;
  const name = secretName(cluster.metadata.name, purpose);
  const stored = await api.find(SECRETS, { namespace, name }, { signal });
  return { purpose, name, state: stateOfSecret(cluster, stored, purpose), uid: stored?.metadata.uid ?? null };
}

function stateOfSecret(cluster: StorageCluster, stored: Secret | null, purpose: SecretPurpose): SecretObservation['state'] {
  if (stored === null) return 'missing';
  if (stored.metadata.deletionTimestamp !== undefined || ownershipOf(cluster, stored) === 'earlier-life') return 'leaving';
  if ((stored.data?.[SECRET_KEYS[purpose]] ?? '') === '') return 'unusable';
  const isOwned = stored.metadata.ownerReferences?.some(({ uid }) => uid === cluster.metadata.uid) === true;
  const isWrong = ownershipOf(cluster, stored) === 'ours' && isOwned !== ownersOfSecret(cluster, purpose).length > 0;
  return isWrong ? 'misowned' : 'current';
}
