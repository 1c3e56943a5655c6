/** Observes a cluster: its objects, its members' status, and the confirmed leader, as one immutable value. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { adminToken } from './admin-token.ts';
import type { PersistentVolumeClaim, Pod } from '../../kubernetes/objects.ts';
import { missingPodsReason } from './missing-pods.ts';
import { observeChildren, observeStatefulSet } from './children.ts';
import type { ObservedChildren } from './children.ts';
import { queryNodes } from './nodes.ts';
import type { NodeAnswers } from './nodes.ts';
import { claimObservation, podObservation, unlabelledClaims, UNKNOWN_DETAILS } from './objects.ts';
import type { ClaimDetails, ClusterObjects } from './objects.ts';
import { observeUserSecrets } from './users.ts';
import { observeVolumes } from './volumes.ts';
import type { VolumesWorld } from './volumes.ts';
import type { MemberObservation, Observation } from '../plan/observation.ts';
import { memberName, ordinalOf, ordinalOfClaim } from '../render/names.ts';
import { settingsOfCluster } from '../render/settings.ts';
import type { ReconcileContext } from '../world.ts';
import type { ShardName } from '../render/names.ts';

/** Higher ordinals are ignored: no cluster has as many members, and this limits the size of the observation. */
export const ORDINALS_MAX = 64;

export interface Observed {
  readonly observation: Observation;
  /** Token for admin calls; null while its Secret is missing. */
  readonly token: string | null;
  /** Verifies the members; null if the operator connects in plain text. */
  readonly ca: string | null;
  readonly pods: ReadonlyMap<string, Pod>;
}

/** @param cluster as read from `listed.cluster` */
export async function observe(
  world: ReconcileContext,
  listed: ClusterObjects,
  cluster: StorageCluster,
  signal: AbortSignal,
): Promise<Observed> {
  const pods = podsOf(listed, cluster);
  const [children, token, { ca, published, generationFiles, observation: tls }, unlabelled, userSecrets] = await Promise.all([
    observeChildren(world, cluster, signal),
    adminToken(world.api, cluster.metadata, signal),
    world.tls.observe(world, cluster, signal),
    unlabelledClaims(world.api, listed, cluster, signal),
    observeUserSecrets(world, cluster, signal),
  ]);
  const objects = { ...listed, claims: [...listed.claims, ...unlabelled] };
  const answers = await queryNodes(world.nodes, pods, token, signal, ca);
  const hasArchiver = cluster.spec.backup !== undefined || cluster.status?.restore?.memberId !== undefined;
  const [surroundings, podCreationFailure, archiver, link, zones] = await Promise.all([
    surroundingsOf(world, objects, cluster, answers, signal),
    missingPodsReason(world, { ...objects, pods }, signal),
    hasArchiver ? world.archivers?.report(cluster, listed.pods, token, null) : undefined,
    cluster.spec.sites && world.links?.linkReport(cluster, listed.pods, token),
    world.zones.observe(world.api, pods, signal),
  ]);
  const observation = observationOf(world, objects, cluster, { ...children, surroundings, podCreationFailure }, answers);
  const users = { secrets: userSecrets, adminToken: token, authorities: published };
  return {
    observation: { ...observation, tls, generationFiles, users, archiver, link, zones },
    token,
    ca,
    pods: new Map(pods.map((pod) => [pod.metadata.name, pod])),
  };
}

/** Observes a shard other than 0. Secrets, certificates and users belong to the whole cluster, so they are observed with shard 0. */
export async function observeShard(
  world: ReconcileContext,
  listed: ClusterObjects,
  cluster: StorageCluster,
  { token, ca, observation: { generationFiles } }: Omit<Observed, 'pods'>,
  signal: AbortSignal,
): Promise<Observed> {
  const pods = podsOf(listed, cluster);
  const [children, unlabelled, answers, podCreationFailure, zones] = await Promise.all([
    observeChildren(world, cluster, signal),
    unlabelledClaims(world.api, listed, cluster, signal),
    queryNodes(world.nodes, pods, token, signal, ca),
    missingPodsReason(world, { ...listed, pods }, signal),
    world.zones.observe(world.api, pods, signal),
  ]);
  const objects = { ...listed, claims: [...listed.claims, ...unlabelled] };
  const surroundings = await surroundingsOf(world, objects, cluster, answers, signal);
  const observation = observationOf(world, objects, cluster, { ...children, surroundings, podCreationFailure }, answers);
  return {
    observation: { ...observation, generationFiles, zones },
    token,
    ca,
    pods: new Map(pods.map((pod) => [pod.metadata.name, pod])),
  };
}

/** Only the claims that are being deleted, with their volumes. Members are not asked, because there may be no time. */
export async function observeDeletedClaims(
  world: ReconcileContext,
  objects: ClusterObjects,
  cluster: StorageCluster,
  signal: AbortSignal,
): Promise<Observed> {
  const claims = objects.claims.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
  const deleted = { ...objects, claims };
  const noAnswers: NodeAnswers = { nodes: new Map(), leader: null };
  const surroundings = await surroundingsOf(world, deleted, cluster, noAnswers, signal);
  const seen = { children: [], secrets: [], keepsSentinel: false, surroundings, podCreationFailure: null };
  return { observation: observationOf(world, deleted, cluster, seen, noAnswers), token: null, ca: null, pods: new Map() };
}

/** Only pods of this shard's members; other pods with the same label are ignored. */
export function podsOf({ pods }: Pick<ClusterObjects, 'pods'>, shard: ShardName): readonly Pod[] {
  return pods.filter((pod) => isOrdinal(ordinalOf(shard, pod.metadata.name)));
}

/** The state of the volumes of all claims in use. */
export async function surroundingsOf(
  world: VolumesWorld,
  objects: ClusterObjects,
  cluster: StorageCluster,
  answers: NodeAnswers,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, ClaimDetails>> {
  const pods = podsOf(objects, cluster);
  const isSuspect = (claim: PersistentVolumeClaim): boolean =>
    claim.metadata.deletionTimestamp !== undefined || !participates(claim, cluster, pods, answers);
  return observeVolumes(world, cluster, claimsInUse(objects, cluster), isSuspect, signal);
}

export interface SeenChildren extends ObservedChildren {
  /** The state of each claim's volume, by claim. */
  readonly surroundings: ReadonlyMap<string, ClaimDetails>;
  readonly podCreationFailure: string | null;
}

/** Combines everything that was observed into the value on which all decisions are based. */
export function observationOf(
  { settings, memory }: Pick<ReconcileContext, 'settings' | 'memory'>,
  objects: ClusterObjects,
  cluster: StorageCluster,
  { children, secrets, keepsSentinel, surroundings, podCreationFailure }: SeenChildren,
  answers: NodeAnswers,
): Observation {
  const ownSettings = settingsOfCluster(settings, cluster, objects.statefulSet, podsOf(objects, cluster));
  return {
    cluster,
    statefulSet: observeStatefulSet(objects.statefulSet, cluster, ownSettings, memory),
    children,
    secrets,
    keepsSentinel,
    members: membersOf(objects, cluster, answers, surroundings),
    podCreationFailure,
    leader: answers.leader,
  };
}

function isOrdinal(ordinal: number | null): ordinal is number {
  return ordinal !== null && ordinal < ORDINALS_MAX;
}

/** Claims of members that are wanted or have a pod, and claims that are being deleted. Other kept claims do not matter. */
function claimsInUse({ claims, statefulSet }: ClusterObjects, cluster: StorageCluster): readonly PersistentVolumeClaim[] {
  const end = Math.min(Math.max(cluster.spec.replicas, statefulSet?.spec.replicas ?? 0), ORDINALS_MAX);
  return claims.filter((claim) => {
    const ordinal = ordinalOfClaim(cluster, claim.metadata.name) ?? ORDINALS_MAX;
    return ordinal < end || (ordinal < ORDINALS_MAX && claim.metadata.deletionTimestamp !== undefined);
  });
}

/** If the pod is ready and not terminating and its member answers, its volume is fine. */
function participates(
  claim: PersistentVolumeClaim,
  cluster: StorageCluster,
  pods: readonly Pod[],
  answers: NodeAnswers,
): boolean {
  const ordinal = ordinalOfClaim(cluster, claim.metadata.name);
  if (ordinal === null) return false;
  const name = memberName(cluster, ordinal);
  const pod = pods.find(({ metadata }) => metadata.name === name);
  const node = answers.nodes.get(name);
  return pod?.metadata.deletionTimestamp === undefined && node?.kind === 'answered' && node.status.halt === null;
}

function membersOf(
  objects: ClusterObjects,
  cluster: StorageCluster,
  answers: NodeAnswers,
  surroundings: ReadonlyMap<string, ClaimDetails>,
): readonly MemberObservation[] {
  const pods = new Map(objects.pods.map((pod) => [ordinalOf(cluster, pod.metadata.name), pod]));
  const claims = new Map(objects.claims.map((claim) => [ordinalOfClaim(cluster, claim.metadata.name), claim]));
  const listed = [
    ...(cluster.status?.configuration?.members ?? []),
    ...(cluster.status?.bootstrap?.members ?? []),
    ...(answers.leader?.replication.committedConfiguration.members ?? []),
  ].map((member) => ordinalOf(cluster, member.name));
  const pastAndPresent = [...pods.keys(), ...claims.keys(), ...listed].filter(isOrdinal);
  const replicas = Math.min(Math.max(cluster.spec.replicas, objects.statefulSet?.spec.replicas ?? 0), ORDINALS_MAX);
  const ordinals = new Set([...pastAndPresent, ...Array.from({ length: replicas }, (_, ordinal) => ordinal)]);
  return [...ordinals]
    .sort((left, right) => left - right)
    .map((ordinal) => {
      const pod = pods.get(ordinal);
      const claim = claims.get(ordinal);
      const member = memberName(cluster, ordinal);
      return {
        name: member,
        ordinal,
        pod: pod === undefined ? null : podObservation(pod, objects.statefulSet),
        claim:
          claim === undefined
            ? null
            : claimObservation(claim, objects.cluster, surroundings.get(claim.metadata.name) ?? UNKNOWN_DETAILS),
        node: answers.nodes.get(member) ?? { kind: 'absent' },
      };
    });
}
