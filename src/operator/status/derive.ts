/**
 * Derives status (S20): a pure function of an observation, its plan and the outcome of that plan. Later reconciles do not depend
 * on it, except for identity and initial members (S5, S6), which are kept and never derived from missing answers.
 */
import { BLOCKED_BY_MAX, phaseOf } from '../../api/storage-cluster.ts';
import type { BlockedBy, StorageClusterStatus } from '../../api/storage-cluster.ts';
import { localReadsOf } from '../../api/local-reads.ts';
import { storageUsageOf } from '../../api/storage-usage.ts';
import { withWithdrawals } from '../plan/annotations.ts';
import { confirmationsOf } from '../plan/confirmations.ts';
import { configurationOf, factsOf, votersOf } from '../plan/facts.ts';
import type { Facts } from '../plan/facts.ts';
import { isHandsOff } from '../plan/members/maintenance.ts';
import { answerOf } from '../plan/observation.ts';
import type { Observation } from '../plan/observation.ts';
import { isFullyScaled, isSteady } from '../plan/rollout/outdated.ts';
import type { Plan } from '../plan/plan.ts';
import { distinctGates } from '../plan/proposal.ts';
import type { Gate } from '../plan/proposal.ts';
import type { SharedObservation } from '../plan/shared/shared-observation.ts';
import { selectorLabels, selectorText } from '../render/names.ts';
import { desiredMembers, conditionsOf, isReadyMember } from './conditions.ts';
import { statusPatch } from './difference.ts';
import { differsOnlyInNumbers, endpointsOf, INTERFACES_REFRESH_MS, interfacesStatusOf } from './interfaces.ts';
import { leaderZoneOf } from './leader-zone.ts';
import { memberStatuses } from './members.ts';
import type { Outcome } from './outcome.ts';
import {
  placementWarningOf,
  crossSlotWarningOf,
  networkPolicyWarningOf,
  sentinelWarningOf,
  volumeWarningOf,
} from './warnings.ts';
import { truncate } from './text.ts';
import { tlsStatusOf } from './tls.ts';
import { usersStatusOf } from './users.ts';
import { archiveStatuses } from './archive.ts';
import { differsOnlyInLag, siteConfirmationsOf, sitesStatusOf } from './sites.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';

/** `observedAt` is refreshed this often without other changes, so that it is never older than the documented 5 minutes. */
export const OBSERVED_AT_REFRESH_MS = 285_000;
/** Limit in the CRD. */
const TEMPLATE_CHARACTERS_MAX = 65_536;

/** @param shared only for the shard whose status is the base of the cluster's */
export function deriveStatus(
  observation: Observation,
  plan: Plan,
  outcome: Outcome,
  nowMs: number,
  shared?: SharedObservation,
): StorageClusterStatus {
  const facts = factsOf(observation);
  const previous = observation.shard.status;
  const gates = distinctGates([...plan.blockedBy, ...outcome.blockedBy]);
  const ofCluster = shared ? sharedStatusOf(shared, nowMs) : {};
  const archive = archiveStatuses(facts, plan, nowMs);
  const site = sitesStatusOf(facts, nowMs);
  const conditions = conditionsOf({ facts, plan, outcome, gates, archive, ...site, shared, users: ofCluster.users ?? [] }, nowMs);
  const blockedBy = gates.slice(0, BLOCKED_BY_MAX).map((gate) => blockedByOf(gate, previous, nowMs));
  const confirmations = [...confirmationsOf(facts, nowMs), ...siteConfirmationsOf(facts.shard, site.sites, nowMs)];
  const answers = observation.members.flatMap((member) => answerOf(member) ?? []);
  const [storage, localReads] = [storageUsageOf(answers), localReadsOf(answers)];
  const next: StorageClusterStatus = {
    ...identityOf(facts, outcome),
    ...countsOf(facts),
    ...leadershipOf(facts),
    observedGeneration: observation.shard.cluster.metadata.generation,
    ...(outcome.operator === null ? {} : { operator: outcome.operator }),
    selector: selectorText(selectorLabels(observation.shard)),
    members: memberStatuses(facts),
    ...ofCluster,
    ...endpointsOf(observation),
    ...interfacesStatusOf(observation),
    ...(storage && { storage }),
    ...(localReads && { localReads }),
    ...keptOf(facts, outcome),
    ...rolledBackOf(observation, previous),
    ...provenOf(facts, previous),
    ...canaryOf(plan, previous, nowMs),
    ...archive,
    ...site,
    ...(confirmations.length === 0 ? {} : { confirmations }),
    ...placementWarningOf(facts),
    ...leaderZoneOf({ facts, plan }, outcome.triedLeaderZone === true, nowMs),
    blockedBy,
    conditions,
    phase: phaseOf(conditions),
  };
  return withObservedAt(previous, next, nowMs);
}

function sharedStatusOf(seen: SharedObservation, nowMs: number): StorageClusterStatus {
  return {
    ...tlsStatusOf(seen),
    ...usersStatusOf(seen, nowMs),
    ...crossSlotWarningOf(seen),
    ...sentinelWarningOf(seen),
    ...networkPolicyWarningOf(seen),
    ...volumeWarningOf(seen),
  };
}

export function withObservedAt(previous: StorageClusterStatus, next: StorageClusterStatus, nowMs: number): StorageClusterStatus {
  const { observedAt, interfaces, sites, storage, localReads } = previous;
  const isRecent = nowMs - Date.parse(observedAt ?? '') < INTERFACES_REFRESH_MS;
  const keepsNumbers = interfaces !== undefined && isRecent && differsOnlyInNumbers(interfaces, next.interfaces);
  const keepsLag = sites !== undefined && isRecent && differsOnlyInLag(sites, next.sites);
  const keepsUsage = storage !== undefined && isRecent && next.storage !== undefined;
  const keepsReads = localReads !== undefined && isRecent && next.localReads !== undefined;
  const unchanged = {
    ...next,
    observedAt,
    ...(keepsNumbers && { interfaces }),
    ...(keepsLag && { sites }),
    ...(keepsUsage && { storage }),
    ...(keepsReads && { localReads }),
  };
  return isFresh(previous, unchanged, nowMs) ? unchanged : { ...next, observedAt: timestampOf(nowMs) };
}

function isFresh(previous: StorageClusterStatus, next: StorageClusterStatus, nowMs: number): boolean {
  if (previous.observedAt === undefined || statusPatch(previous, next) !== null) return false;
  const ageMs = nowMs - Date.parse(previous.observedAt);
  return ageMs >= 0 && ageMs < OBSERVED_AT_REFRESH_MS;
}

/** Identity and initial members change only by an explicit record; the configuration only moves forward. */
function identityOf(facts: Facts, { recorded }: Outcome): StorageClusterStatus {
  const { clusterId, generation, bootstrap } = facts.shard.status;
  const identity = recorded ?? { clusterId, generation, bootstrap: bootstrap ?? null };
  const configuration = facts.leader === null ? facts.shard.status.configuration : configurationOf(facts.leader);
  return {
    ...(identity.clusterId === undefined ? {} : { clusterId: identity.clusterId }),
    ...(identity.generation === undefined ? {} : { generation: identity.generation }),
    ...(identity.bootstrap === null ? {} : { bootstrap: identity.bootstrap }),
    ...(configuration === undefined ? {} : { configuration }),
  };
}

/** Like the initial members, these are kept until they are explicitly removed (S9). */
function keptOf({ shard, configuration, volumeChange: change }: Facts, { written }: Outcome): StorageClusterStatus {
  const { retainedVolumes = [], replaceRequests = [], autoscale } = { ...shard.status, ...written };
  const volumeChange = written.volumeChange ?? (change?.isComplete === false ? change.record : undefined);
  const requests = withWithdrawals(replaceRequests, shard, configuration);
  return {
    ...(retainedVolumes.length === 0 ? {} : { retainedVolumes }),
    ...(volumeChange === undefined ? {} : { volumeChange }),
    ...(autoscale === undefined ? {} : { autoscale }),
    ...(requests.length === 0 ? {} : { replaceRequests: requests }),
  };
}

/**
 * The template with which all members are ready, except those in maintenance. Its image is removed while a container cannot
 * start, since another image repository may have it.
 */
function provenOf(facts: Facts, { lastHealthyTemplate }: StorageClusterStatus): StorageClusterStatus {
  const { statefulSet, observation, cluster } = facts;
  const revision = statefulSet?.updateRevision ?? null;
  const relevant = observation.members.filter(({ name, ordinal }) => ordinal < facts.target && !isHandsOff(facts, name));
  const isProven =
    revision !== null &&
    statefulSet?.heldRevision === undefined &&
    isFullyScaled(facts) &&
    relevant.length > 0 &&
    relevant.every((member) => member.pod?.revision === revision && isSteady(facts, member));
  if (isProven) {
    const image = cluster.spec.image === undefined ? (statefulSet?.image ?? null) : null;
    return { lastHealthyTemplate: { revision, ...(image === null ? {} : { image }) } };
  }
  if (lastHealthyTemplate === undefined) return {};
  const isMissing = observation.members.some(
    ({ pod }) => pod?.problem?.kind === 'waiting' && pod.revision === lastHealthyTemplate.revision,
  );
  return { lastHealthyTemplate: isMissing ? { revision: lastHealthyTemplate.revision } : lastHealthyTemplate };
}

function canaryOf({ canary: member }: Plan, previous: StorageClusterStatus, nowMs: number): StorageClusterStatus {
  if (member === undefined) return {};
  const before = previous.canary;
  return { canary: { member, since: before?.member === member ? before.since : timestampOf(nowMs) } };
}

/** As long as the StatefulSet exists, its annotation decides; afterwards, status is the only record. */
function rolledBackOf({ statefulSet }: Observation, { rolledBack }: StorageClusterStatus): StorageClusterStatus {
  if (statefulSet === null || statefulSet.state === 'leaving') return rolledBack === undefined ? {} : { rolledBack };
  const { template, note } = statefulSet.keptTemplate ?? {};
  const text = JSON.stringify(template);
  return note === undefined || text.length > TEMPLATE_CHARACTERS_MAX ? {} : { rolledBack: { note, template: text } };
}

function countsOf(facts: Facts): StorageClusterStatus {
  const pods = facts.observation.members.flatMap(({ pod }) => (pod === null ? [] : [pod]));
  const revision = facts.observation.statefulSet?.updateRevision ?? null;
  const counted = [...desiredMembers(facts), ...membersToRemove(facts)];
  const ready = counted.filter((name) => isReadyMember(facts, name)).length;
  return {
    replicas: pods.length,
    readyReplicas: pods.filter((pod) => pod.ready && !pod.terminating).length,
    updatedReplicas: revision === null ? 0 : pods.filter((pod) => pod.revision === revision).length,
    ready: `${ready}/${counted.length}`,
  };
}

/** Members that are no longer desired, but are still listed or have a pod. */
function membersToRemove({ observation, configuration, target }: Facts): readonly string[] {
  const listed = new Set((configuration?.members ?? []).map(({ name }) => name));
  return observation.members
    .filter(({ name, ordinal, pod }) => ordinal >= target && (pod !== null || listed.has(name)))
    .map(({ name }) => name);
}

function leadershipOf(facts: Facts): StorageClusterStatus {
  const { leader, shard, caughtUp, configuration } = facts;
  const version = lowestVersion(facts);
  const featureLevel = leader?.status.featureLevel ?? shard.status.featureLevel;
  const protocol = leader?.status.guarantees.protocol ?? shard.status.protocol;
  const contentComparedAt = leader?.status.check?.comparedAt ?? shard.status.contentComparedAt;
  const reads = readsOf(facts);
  return {
    ...(leader === null ? {} : { leader: leader.member.name, term: leader.replication.term }),
    ...(leader === null || configuration === null ? {} : { quorum: `${caughtUp.size}/${votersOf(configuration).length}` }),
    ...(version === null ? {} : { version }),
    ...(protocol === undefined ? {} : { protocol: truncate(protocol, 64) }),
    ...(reads === undefined ? {} : { reads }),
    ...(featureLevel === undefined ? {} : { featureLevel }),
    ...(contentComparedAt === undefined ? {} : { contentComparedAt }),
  };
}

/** Rule S22. The leader's pod may not have the setting yet, so only its report counts. */
function readsOf({ leader, cluster, shard }: Facts): string | undefined {
  if (leader === null) return shard.status.reads;
  const { assumes, consistency } = leader.status.guarantees;
  if (assumes !== undefined) return 'Lease';
  return cluster.spec.replication.reads === 'Lease' && consistency === 'linearizable' ? 'Quorum' : undefined;
}

/** Computed from the members that answer; null if none does. */
function lowestVersion(facts: Facts): string | null {
  const versions = facts.observation.members.flatMap((member) => answerOf(member)?.version ?? []);
  const [first = null] = versions.sort((left, right) => left.localeCompare(right, 'en', { numeric: true }));
  return first === null ? null : truncate(first, 64);
}

export function blockedByOf({ gate, member, message, unblock }: Gate, previous: StorageClusterStatus, nowMs: number): BlockedBy {
  const before = previous.blockedBy?.find((candidate) => candidate.gate === gate && (candidate.member ?? null) === member);
  return {
    gate,
    ...(member === null ? {} : { member }),
    since: before?.since ?? timestampOf(nowMs),
    message: truncate(message, 1024),
    unblock: truncate(unblock, 1024),
  };
}
