/**
 * Facts derived from an observation before any decision: identity, the valid leader, which members are caught up, and the minimum
 * number of pods. They are computed once for each reconcile, so that all parts of the planner agree.
 */
import { MEMBERS_MAX } from '../../api/storage-cluster.ts';
import type { ConfigurationStatus, StorageCluster } from '../../api/storage-cluster.ts';
import type { ShardReport } from '../../api/shards.ts';
import { sameGeneration } from '../../base/ids.ts';
import type { ClusterId, Generation, MemberId } from '../../base/ids.ts';
import { isAsynchronous } from '../../base/protocol-name.ts';
import { ordinalOf } from '../render/names.ts';
import { maintenanceOf, requestedReplacements } from './annotations.ts';
import type { MaintenanceMode } from './annotations.ts';
import { answerOf } from './observation.ts';
import type { ConfirmedLeader, MemberObservation, Observation, StatefulSetObservation } from './observation.ts';
import type { Shard } from '../shard.ts';
import { volumeChangeOf } from './volumes/unfit-volumes.ts';
import type { VolumeChange } from './volumes/unfit-volumes.ts';

export interface Identity {
  readonly clusterId: ClusterId;
  readonly generation: Generation;
}

export interface Facts {
  readonly observation: Observation;
  readonly shard: Shard;
  /** For its spec and its name. The shard's own records are in `shard.status`. */
  readonly cluster: StorageCluster;
  /** As recorded in status (S5); null before the cluster is created, and when status was erased. */
  readonly identity: Identity | null;
  /** The cluster id of volumes that may be opened: the one in status, else the one to adopt, else the UID of this resource. */
  readonly expectedClusterId: string;
  /**
   * Number of the newest generation that status or a claim names; 0 if none does. After `quorate recover`, a claim knows it first. Then no
   * member of the generation in status may serve, lead or replace others (S5).
   */
  readonly newestGeneration: number;
  /** A confirmed leader with exactly this identity, which is the newest. */
  readonly leader: ConfirmedLeader | null;
  /**
   * Ids of voters of the committed configuration that run, are not terminating, and are caught up according to the leader (S8).
   */
  readonly caughtUp: ReadonlySet<MemberId>;
  /** The last committed configuration that is known: the leader's, or the one in status. */
  readonly configuration: ConfigurationStatus | null;
  /** Status contains the leader's committed configuration, and no change is pending: another change may start. */
  readonly configurationRecorded: boolean;
  /** Minimum number of pods (S7). */
  readonly podsMin: number;
  /**
   * Desired number of members: `spec.replicas`, or the current number while all members need an update before others join. One more while
   * they move to new volumes.
   */
  readonly target: number;
  readonly volumeChange: VolumeChange | null;
  /** Null unless it exists, belongs to us, and is in its desired state. */
  readonly statefulSet: StatefulSetObservation | null;
  /** Ids of members whose replacement was requested (S9). */
  readonly replaceRequested: ReadonlySet<MemberId>;
  /** By member name: pods that the operator must not touch, and members that must not lead. */
  readonly maintenance: ReadonlyMap<string, MaintenanceMode>;
}

export function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

export function factsOf(observation: Observation): Facts {
  const { shard } = observation;
  const identity = identityOf(shard);
  const expectedClusterId = identity?.clusterId ?? shard.clusterId;
  const newestGeneration = newestGenerationOf(observation, identity, expectedClusterId);
  const leader = identity?.generation.number === newestGeneration ? leaderOf(observation, identity) : null;
  const recorded = shard.status.configuration ?? null;
  const statefulSet = observation.statefulSet;
  const configuration = leader === null ? recorded : configurationOf(leader);
  const volumeChange = volumeChangeOf(observation, configuration);
  const target = targetOf(observation, configuration, leader);
  return {
    observation,
    shard,
    cluster: shard.cluster,
    identity,
    expectedClusterId,
    newestGeneration,
    leader,
    caughtUp: leader === null ? new Set() : caughtUpVoters(observation, leader),
    configuration,
    configurationRecorded: leader !== null && isSettled(leader, recorded),
    podsMin: podsFloorOf(observation, identity, leader),
    target: volumeChange?.needsExtraMember === true && target === shard.cluster.spec.replicas ? target + 1 : target,
    volumeChange,
    statefulSet: statefulSet?.state === 'current' ? statefulSet : null,
    replaceRequested: requestedReplacements(observation, configuration),
    maintenance: maintenanceOf(observation),
  };
}

/**
 * If more members and a higher `minReplicasToAck` are requested together, the current members are updated first. Otherwise, a failover
 * could lose writes until then. Members never wait for more replicas than a majority needs, so the higher number is safe for them.
 * For the same reason, a cluster leaves PrimaryReplica before it grows: new members would start without `minReplicasToAck`.
 */
function targetOf(
  { shard, members, statefulSet }: Observation,
  configuration: ConfigurationStatus | null,
  leader: ConfirmedLeader | null,
): number {
  const { replicas, replication } = shard.cluster.spec;
  const current = configuration?.members.length ?? 0;
  const isGrowing = current > 0 && current < replicas;
  if (!isGrowing || statefulSet?.state !== 'current' || statefulSet.replicas !== current) return replicas;
  if (isAsynchronous(leader?.status.guarantees.protocol) && !isAsynchronous(replication.protocol)) return current;
  const isRaised = (replication.minReplicasToAck ?? 0) * 2 >= current;
  const isUpdated = members.every(({ pod }) => pod === null || pod.revision === statefulSet.updateRevision);
  return isRaised && !isUpdated ? current : replicas;
}

function identityOf(shard: Shard): Identity | null {
  const { clusterId, generation } = shard.status;
  return clusterId === undefined || generation === undefined ? null : { clusterId, generation };
}

function newestGenerationOf({ members }: Observation, identity: Identity | null, clusterId: string): number {
  const claims = members.flatMap(({ claim }) => (claim?.clusterId === clusterId ? [claim.generation] : []));
  return Math.max(identity?.generation.number ?? 0, ...claims);
}

/** Whether a member that answers belongs to this cluster and generation. */
export function belongsTo(identity: Identity, status: { clusterId: ClusterId | null; generation: Generation | null }): boolean {
  return (
    status.clusterId === identity.clusterId &&
    status.generation !== null &&
    sameGeneration(status.generation, identity.generation)
  );
}

function leaderOf(observation: Observation, identity: Identity): ConfirmedLeader | null {
  const { leader } = observation;
  return leader !== null && belongsTo(identity, leader.status) ? leader : null;
}

/** The committed configuration of a confirmed leader, in the form stored in status. */
export function configurationOf(leader: ConfirmedLeader): ConfigurationStatus {
  const { index, members } = leader.replication.committedConfiguration;
  return { index, members: members.map(({ id, name, role }) => ({ id, name, role })) };
}

function isSettled(leader: ConfirmedLeader, recorded: ConfigurationStatus | null): boolean {
  const { configuration, committedConfiguration } = leader.replication;
  return configuration.index === committedConfiguration.index && recorded?.index === committedConfiguration.index;
}

function caughtUpVoters(observation: Observation, leader: ConfirmedLeader): ReadonlySet<MemberId> {
  const voters = leader.replication.committedConfiguration.members.filter(({ role }) => role === 'voter');
  const caughtUp = new Set(leader.replication.progress.filter((progress) => progress.caughtUp).map(({ id }) => id));
  const counted = voters.filter(({ id, name }) => {
    const member = observation.members.find((candidate) => candidate.name === name);
    if (member === undefined || !takesPart(member) || hasLostLeader(member)) return false;
    return answerOf(member)?.memberId === id && (id === leader.member.id || caughtUp.has(id));
  });
  return new Set(counted.map(({ id }) => id));
}

/** Its pod exists and is not terminating, and it reports that it is a member, has not halted, and votes (S11). */
export function takesPart(member: MemberObservation): boolean {
  const status = answerOf(member);
  if (member.pod === null || member.pod.terminating || status?.state !== 'member') return false;
  return status.halt === null && (status.healing ?? null) === null;
}

/** The running and caught-up voters of the committed configuration, not counting this one (S8). */
export function marginWithout(facts: Facts, id: MemberId): number {
  return facts.caughtUp.size - (facts.caughtUp.has(id) ? 1 : 0);
}

/** Null without a confirmed leader, and if its version has no shards. */
export function reportOf({ shard, leader }: Facts): ShardReport | null {
  const report = leader?.status.shard ?? null;
  return report?.number === shard.number ? report : null;
}

export function votersOf(configuration: ConfigurationStatus): ConfigurationStatus['members'] {
  return configuration.members.filter(({ role }) => role === 'voter');
}

/**
 * Rule S7: enough pods for the highest ordinal in the last committed configuration. Before there is one, the initial members
 * count; if status was erased, the labelled claims. Uses the maximum of status and leader, because a committed change may not be
 * recorded yet. Ordinals that no cluster has are ignored, or one hostile member could make Kubernetes create a million pods.
 */
function podsFloorOf(observation: Observation, identity: Identity | null, leader: ConfirmedLeader | null): number {
  const { shard, members } = observation;
  const { status } = shard;
  const podsFor = (names: readonly { readonly name: string }[]): number =>
    Math.max(0, ...names.map(({ name }) => (ordinalOf(shard, name) ?? -1) + 1).filter((pods) => pods <= MEMBERS_MAX));
  const configured = Math.max(
    podsFor(status.configuration?.members ?? []),
    podsFor(leader?.replication.committedConfiguration.members ?? []),
  );
  if (configured > 0) return configured;
  if (status.bootstrap !== undefined) return podsFor(status.bootstrap.members);
  const expected = identity?.clusterId ?? shard.clusterId;
  return podsFor(members.filter(({ claim }) => claim?.clusterId === expected));
}

/** A late answer can look recent to the leader, although the member has lost contact. */
export function hasLostLeader(member: MemberObservation): boolean {
  return answerOf(member)?.replication?.leader === null;
}
