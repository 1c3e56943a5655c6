/** Observes a shard: its objects, its members' status, and the confirmed leader, as one immutable value. */
import type { PersistentVolumeClaim, Pod } from '../../system/kubernetes/objects.ts';
import { missingPodsReason } from './missing-pods.ts';
import { namingMissingSecret } from './archive-secrets.ts';
import { observeChildren, observeStatefulSet } from './children.ts';
import { queryNodes } from './nodes.ts';
import type { NodeAnswers } from './nodes.ts';
import { claimObservation, podObservation, unlabelledClaims, UNKNOWN_DETAILS } from './objects.ts';
import type { ClaimDetails, ShardObjects } from './objects.ts';
import { observeVolumes } from './volumes.ts';
import type { VolumesWorld } from './volumes.ts';
import type { MemberObservation, Observation } from '../plan/observation.ts';
import { memberName, ordinalOf, ordinalOfClaim } from '../render/names.ts';
import { settingsOfCluster } from '../render/settings.ts';
import type { ReconcileContext } from '../world.ts';
import type { ShardName } from '../render/names.ts';
import type { Shard } from '../shard.ts';
import { observeResizes } from './resizes.ts';

/** Higher ordinals are ignored: no cluster has as many members, and this limits the size of the observation. */
export const ORDINALS_MAX = 64;

export interface Observed {
  readonly observation: Observation;
  readonly objects: ShardObjects;
  /** Token for admin calls; null while its Secret is missing. */
  readonly token: string | null;
  /** Verifies the members; null if the operator connects in plain text. */
  readonly ca: string | null;
}

/** What the observation of a shard needs from the cluster's Secrets. */
export type MemberAccess = Pick<Observed, 'token' | 'ca'> & Pick<Observation, 'generationFiles'>;

/** @param all the shards of the cluster, for its link */
export async function observeShard(
  world: ReconcileContext,
  listed: ShardObjects,
  shard: Shard,
  { token, ca, generationFiles }: MemberAccess,
  all: readonly Shard[],
  signal: AbortSignal,
): Promise<Observed> {
  const { cluster } = shard;
  const pods = podsOf(listed, shard);
  // The pods of archivers and links belong to no shard, and no step changes them.
  const companions = (): readonly Pod[] => world.caches.pods.ofCluster(cluster.metadata.namespace, cluster.metadata.name);
  // Before the members: a final backup only counts if their terms are unchanged after its report (S29).
  const [archiver, children, unlabelled] = await Promise.all([
    hasArchiver(shard)
      ? world.archivers
          ?.report(cluster, companions(), token, null, undefined, shard)
          .then((report) => namingMissingSecret(world.api, cluster, report, signal))
      : undefined,
    observeChildren(world, shard, signal),
    unlabelledClaims(world.api, listed, shard, signal),
  ]);
  const objects = { ...listed, pods, claims: [...listed.claims, ...unlabelled] };
  const answers = await queryNodes(world.nodes, pods, token, signal, ca);
  const [surroundings, podCreationFailure, link, zones, resizes] = await Promise.all([
    surroundingsOf(world, objects, shard, answers, signal),
    missingPodsReason(world, objects, signal),
    // Shard 0 has the role of the site.
    shard.number === 0 ? cluster.spec.sites && world.links?.linkReport(cluster, companions(), token, all) : undefined,
    world.zones.observe(world, pods, cluster.spec.replication.preferredLeaderZone !== undefined, signal),
    observeResizes(world.api, objects, signal),
  ]);
  const own = observationOf(world, objects, shard, { children, surroundings, podCreationFailure }, answers);
  return {
    observation: { ...own, generationFiles, archiver, link, zones, resizes },
    objects,
    token,
    ca,
  };
}

function hasArchiver({ cluster: { spec, status }, number }: Shard): boolean {
  if (spec.backup !== undefined || status?.sharding?.restores?.some(({ shard }) => shard === number) === true) return true;
  return number === 0 && status?.restore?.memberId !== undefined;
}

/** Only the claims that are being deleted, with their volumes. Members are not asked, because there may be no time. */
export async function observeDeletedClaims(
  world: ReconcileContext,
  objects: ShardObjects,
  shard: Shard,
  signal: AbortSignal,
): Promise<Observed> {
  const claims = objects.claims.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
  const deleted = { ...objects, claims };
  const noAnswers: NodeAnswers = { nodes: new Map(), leader: null };
  const surroundings = await surroundingsOf(world, deleted, shard, noAnswers, signal);
  const seen = { children: [], surroundings, podCreationFailure: null };
  return { observation: observationOf(world, deleted, shard, seen, noAnswers), objects: deleted, token: null, ca: null };
}

/** Only pods of this shard's members; other pods with the same label are ignored. */
export function podsOf({ pods }: Pick<ShardObjects, 'pods'>, shard: ShardName): readonly Pod[] {
  return pods.filter((pod) => isOrdinal(ordinalOf(shard, pod.metadata.name)));
}

/** The state of the volumes of all claims in use. */
export async function surroundingsOf(
  world: VolumesWorld,
  objects: ShardObjects,
  shard: Shard,
  answers: NodeAnswers,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, ClaimDetails>> {
  const pods = podsOf(objects, shard);
  const isSuspect = (claim: PersistentVolumeClaim): boolean =>
    claim.metadata.deletionTimestamp !== undefined || !participates(claim, shard, pods, answers);
  return observeVolumes(
    world,
    shard.cluster,
    claimsInUse(objects, shard),
    isSuspect,
    signal,
    shard.status.volumeChange?.formerClasses,
  );
}

export interface SeenChildren extends Pick<Observation, 'children'> {
  /** The state of each claim's volume, by claim. */
  readonly surroundings: ReadonlyMap<string, ClaimDetails>;
  readonly podCreationFailure: string | null;
}

/** Combines everything that was observed into the value on which all decisions are based. */
export function observationOf(
  { settings, memory }: Pick<ReconcileContext, 'settings' | 'memory'>,
  objects: ShardObjects,
  shard: Shard,
  { children, surroundings, podCreationFailure }: SeenChildren,
  answers: NodeAnswers,
): Observation {
  const ownSettings = settingsOfCluster(settings, shard.cluster, objects.statefulSet, podsOf(objects, shard));
  return {
    shard,
    statefulSet: observeStatefulSet(objects.statefulSet, shard, ownSettings, memory),
    children,
    members: membersOf(objects, shard, answers, surroundings),
    podCreationFailure,
    exceedsQuota: podCreationFailure?.includes('exceeded quota') === true,
    leader: answers.leader,
  };
}

function isOrdinal(ordinal: number | null): ordinal is number {
  return ordinal !== null && ordinal < ORDINALS_MAX;
}

/** Claims of members that are wanted or have a pod, and claims that are being deleted. Other kept claims do not matter. */
function claimsInUse({ claims, statefulSet }: ShardObjects, shard: Shard): readonly PersistentVolumeClaim[] {
  const end = Math.min(Math.max(shard.cluster.spec.replicas, statefulSet?.spec.replicas ?? 0), ORDINALS_MAX);
  return claims.filter((claim) => {
    const ordinal = ordinalOfClaim(shard, claim.metadata.name) ?? ORDINALS_MAX;
    return ordinal < end || (ordinal < ORDINALS_MAX && claim.metadata.deletionTimestamp !== undefined);
  });
}

/** If the pod is ready and not terminating and its member answers, its volume is fine. */
function participates(claim: PersistentVolumeClaim, shard: Shard, pods: readonly Pod[], answers: NodeAnswers): boolean {
  const ordinal = ordinalOfClaim(shard, claim.metadata.name);
  if (ordinal === null) return false;
  const name = memberName(shard, ordinal);
  const pod = pods.find(({ metadata }) => metadata.name === name);
  const node = answers.nodes.get(name);
  return pod?.metadata.deletionTimestamp === undefined && node?.kind === 'answered' && node.status.halt === null;
}

function membersOf(
  objects: ShardObjects,
  shard: Shard,
  answers: NodeAnswers,
  surroundings: ReadonlyMap<string, ClaimDetails>,
): readonly MemberObservation[] {
  const pods = new Map(objects.pods.map((pod) => [ordinalOf(shard, pod.metadata.name), pod]));
  const claims = new Map(objects.claims.map((claim) => [ordinalOfClaim(shard, claim.metadata.name), claim]));
  const listed = [
    ...(shard.status.configuration?.members ?? []),
    ...(shard.status.bootstrap?.members ?? []),
    ...(answers.leader?.replication.committedConfiguration.members ?? []),
  ].map((member) => ordinalOf(shard, member.name));
  const pastAndPresent = [...pods.keys(), ...claims.keys(), ...listed].filter(isOrdinal);
  const replicas = Math.min(Math.max(shard.cluster.spec.replicas, objects.statefulSet?.spec.replicas ?? 0), ORDINALS_MAX);
  const ordinals = new Set([...pastAndPresent, ...Array.from({ length: replicas }, (_, ordinal) => ordinal)]);
  return [...ordinals]
    .sort((left, right) => left - right)
    .map((ordinal) => {
      const pod = pods.get(ordinal);
      const claim = claims.get(ordinal);
      const member = memberName(shard, ordinal);
      return {
        name: member,
        ordinal,
        pod: pod === undefined ? null : podObservation(pod, objects.statefulSet),
        claim:
          claim === undefined
            ? null
            : claimObservation(claim, shard.cluster, surroundings.get(claim.metadata.name) ?? UNKNOWN_DETAILS),
        node: answers.nodes.get(member) ?? { kind: 'absent' },
      };
    });
}
