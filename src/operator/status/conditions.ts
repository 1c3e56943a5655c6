/**
 * Derives all conditions from one snapshot (S20). A condition is Unknown until observed; a missing answer never makes it False.
 * `lastTransitionTime` changes only with the status.
 */
import { ACTIVE_LEVEL_MIN } from '../../base/build.ts';
import type {
  BlockingGate,
  ConditionReason,
  ConditionStatus,
  ConditionType,
  StorageClusterCondition,
} from '../../api/storage-cluster.ts';
import type { SitesStatus } from '../../api/site-fields.ts';
import { isUnderWay } from '../../api/restore-fields.ts';
import type { UserStatus } from '../../api/user-fields.ts';
import { runningTemplateOf } from '../render/running-template.ts';
import { memberName } from '../render/names.ts';
import { mayHibernate, membersLosingVolumes } from '../plan/volumes/claim-deletion.ts';
import { quorumOf, takesPart, votersOf } from '../plan/facts.ts';
import type { Facts } from '../plan/facts.ts';
import { membersToGrow } from '../plan/volumes/growth.ts';
import { awaitsLastWrites } from '../plan/backups/last-writes.ts';
import { answerOf, isEndpoint, memberNamed } from '../plan/observation.ts';
import type { MemberObservation } from '../plan/observation.ts';
import type { Plan } from '../plan/plan.ts';
import type { Gate } from '../plan/proposal.ts';
import { outdatedMembers } from '../plan/rollout/outdated.ts';
import { hasExistingData } from '../plan/members/past.ts';
import { progressText } from '../plan/backups/restore-in-place.ts';
import { votersWaitText } from '../plan/backups/voters-wait.ts';
import { convergence } from './convergence.ts';
import { lackingText, lostText } from './interfaces.ts';
import type { Outcome } from './outcome.ts';
import { siteFailure, unfinishedRole } from './sites.ts';
import { listOf, truncate } from './text.ts';
import { unfinishedTlsChange, certificateProblem } from './tls.ts';
import { archiveFailure, ARCHIVER_SILENT_MS_MAX } from './archive.ts';
import type { ArchiveStatuses } from './archive.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';
import { unfinishedVolumeChange } from '../plan/volumes/volume-change.ts';
import type { SharedObservation } from '../plan/shared/shared-observation.ts';
import { damageOf } from '../plan/members/disk-damage.ts';

export interface Finding<Type extends ConditionType> {
  readonly status: ConditionStatus;
  readonly reason: ConditionReason<Type>;
  readonly message: string;
}

const MESSAGE_CHARACTERS_MAX = 4096;

export interface Snapshot {
  readonly facts: Facts;
  readonly plan: Plan;
  readonly outcome: Outcome;
  readonly gates: readonly Gate[];
  /** Absent for a further shard. */
  readonly shared: SharedObservation | undefined;
  readonly users: readonly UserStatus[];
  readonly archive: ArchiveStatuses;
  readonly sites?: SitesStatus;
}

export function conditionsOf(snapshot: Snapshot, nowMs: number): readonly StorageClusterCondition[] {
  const { metadata } = snapshot.facts.cluster;
  const { status } = snapshot.facts.shard;
  const quorum = quorumAvailable(snapshot);
  const ready = readiness(snapshot, quorum, nowMs);
  const problem = degraded(snapshot, quorum);
  const findings: { readonly [Type in ConditionType]: Finding<Type> } = {
    Ready: ready,
    QuorumAvailable: quorum,
    Progressing: progressing(snapshot),
    Degraded: problem,
    Updated: updated(snapshot),
    ...convergence(snapshot, ready, problem, nowMs),
  };
  // For a cluster that was stopped as requested, Ready=True would be a lie, and with any other value, Flux would wait forever.
  const omitsReady =
    quorum.reason === 'Hibernated' &&
    findings.Reconciling.status === 'False' &&
    findings.Stalled.status === 'False' &&
    ready.reason === 'Hibernated';
  return Object.entries(findings)
    .filter(([type]) => type !== 'Ready' || !omitsReady)
    .map(([type, finding]) => condition(type as ConditionType, finding, status.conditions ?? [], metadata.generation, nowMs));
}

export function condition(
  type: ConditionType,
  finding: { readonly status: ConditionStatus; readonly reason: ConditionReason; readonly message: string },
  previous: readonly StorageClusterCondition[],
  observedGeneration: number,
  nowMs: number,
): StorageClusterCondition {
  const before = previous.find((candidate) => candidate.type === type);
  const lastTransitionTime = before?.status === finding.status ? before.lastTransitionTime : timestampOf(nowMs);
  const message = truncate(finding.message, MESSAGE_CHARACTERS_MAX);
  return { type, status: finding.status, reason: finding.reason, message, lastTransitionTime, observedGeneration };
}

function gateNamed(snapshot: Snapshot, name: BlockingGate): Gate | undefined {
  return snapshot.gates.find((candidate) => candidate.gate === name && candidate.member === null);
}

function isDeleting({ facts }: Snapshot): boolean {
  return facts.cluster.metadata.deletionTimestamp !== undefined;
}

function quorumAvailable(snapshot: Snapshot): Finding<'QuorumAvailable'> {
  const { leader, identity, configuration, cluster, shard, caughtUp, observation } = snapshot.facts;
  if (isDeleting(snapshot)) return { status: 'Unknown', reason: 'Deleting', message: 'The cluster is being deleted.' };
  if (cluster.spec.hibernate && observation.members.every(({ pod }) => pod === null)) {
    const lost = votersWithoutClaim(snapshot.facts);
    const volumes = lost.length === 0 ? 'Every member has its volume claim.' : `Without a volume claim: ${listOf(lost)}.`;
    return { status: 'False', reason: 'Hibernated', message: `All pods are stopped. ${volumes}` };
  }
  if (leader !== null) {
    const obstacle = obstacleForClients(snapshot);
    if (obstacle !== null)
      return {
        status: 'False',
        reason: 'NoEndpoints',
        message: `The members have a quorum, but clients cannot connect: ${obstacle}.`,
      };
    const voters = votersOf(configuration ?? { index: 0, members: [] }).length;
    const message = `${leader.member.name} is the leader and has a quorum; ${caughtUp.size} of ${voters} voters are caught up.`;
    return { status: 'True', reason: 'QuorumConfirmed', message };
  }
  if (identity === null && hasExistingData(snapshot.facts)) return quorumWithoutLeader(snapshot, []);
  if (identity === null || (configuration === null && shard.status.bootstrap !== undefined)) {
    return { status: 'False', reason: 'NotCreated', message: 'The cluster has not been created yet.' };
  }
  return quorumWithoutLeader(snapshot, configuration === null ? [] : votersOf(configuration).map(({ name }) => name));
}

function obstacleForClients({ facts: { observation, cluster }, shared }: Snapshot): string | null {
  const { name } = cluster.metadata;
  const service = shared?.children.find((child) => child.kind === 'Service' && child.name === name);
  if (service?.state === 'missing') return `the Service ${name} is missing`;
  if (service?.state === 'taken') return `the Service ${name} belongs to another owner`;
  if (observation.otherShards?.hasReadyPod === true || observation.members.some(isEndpoint)) return null;
  const [cause = ''] = observation.members.flatMap((member) =>
    member.pod?.sidecarProblem ? ` (${member.name}: ${member.pod.sidecarProblem})` : [],
  );
  return `no pod is ready${cause}`;
}

export function votersWithoutClaim({ configuration, observation }: Facts): readonly string[] {
  return votersOf(configuration ?? { index: 0, members: [] })
    .filter(({ name }) => memberNamed(observation, name)?.claim?.terminating !== false)
    .map(({ name }) => name);
}

/**
 * Without a confirmed leader, the quorum is only reported as lost if too few voters can be running, or if all of them answered.
 */
function quorumWithoutLeader({ facts }: Snapshot, voters: readonly string[]): Finding<'QuorumAvailable'> {
  const members = voters.map((name) => memberNamed(facts.observation, name)).filter((member) => member !== null);
  const serving = members.filter(takesPart).length;
  const silent = members.filter(isSilent);
  if (voters.length > 0 && serving + silent.length < quorumOf(voters.length)) {
    const message = `At most ${serving + silent.length} of ${voters.length} voters can be running, which is less than a quorum.`;
    return { status: 'False', reason: 'QuorumLost', message };
  }
  if (voters.length > 0 && silent.length === 0) {
    return {
      status: 'False',
      reason: 'QuorumLost',
      message: 'All voters answer, but none of them is a leader with a quorum.',
    };
  }
  const names = silent.map(({ name }) => name);
  const message = names.length === 0 ? 'No leader has answered yet.' : `No leader was found. No answer from: ${listOf(names)}.`;
  return { status: 'Unknown', reason: 'MembersUnreachable', message };
}

/** The member may be running: its pod is not known to be broken or terminating. */
export function isSilent(member: MemberObservation): boolean {
  return member.node.kind === 'silent' && member.pod !== null && !member.pod.terminating && member.pod.problem === null;
}

function readiness(snapshot: Snapshot, quorum: Finding<'QuorumAvailable'>, nowMs: number): Finding<'Ready'> {
  const { facts } = snapshot;
  if (isDeleting(snapshot)) return { status: 'False', reason: 'Deleting', message: 'The cluster is being deleted.' };
  if (mayHibernate(facts) && awaitsLastWrites(facts.observation))
    return { status: 'False', reason: 'Hibernating', message: 'The members stop once the archive has their last writes.' };
  if (mayHibernate(facts)) return { status: 'False', reason: 'Hibernated', message: 'spec.hibernate is set.' };
  const foreign = gateNamed(snapshot, 'ForeignVolumes');
  if (foreign) return { status: 'False', reason: 'ForeignVolumes', message: `${foreign.message} ${foreign.unblock}` };
  const unexpected = gateNamed(snapshot, 'ExpectedVolumes');
  if (unexpected) return { status: 'False', reason: 'UnexpectedVolumes', message: `${unexpected.message} ${unexpected.unblock}` };
  const initialMembers = gateNamed(snapshot, 'InitialMembers');
  if (initialMembers)
    return { status: 'False', reason: 'InitialMembersLost', message: `${initialMembers.message} ${initialMembers.unblock}` };
  const failure = archiveFailure(snapshot.archive);
  if (failure?.reason === 'RestoreFailed') return { status: 'False', ...failure };
  const waiting = votersWaitText(facts);
  if (waiting !== null) return { status: 'False', reason: 'AwaitingCopies', message: waiting };
  const { restoreInPlace } = snapshot.archive;
  if (isUnderWay(restoreInPlace)) return { status: 'False', reason: 'Restoring', message: progressText(restoreInPlace) };
  if (quorum.reason === 'NotCreated') {
    return {
      status: 'False',
      reason: 'Bootstrapping',
      message: snapshot.plan.activity?.message ?? 'The cluster is being created.',
    };
  }
  if (quorum.status === 'Unknown') return { status: 'Unknown', reason: 'MembersUnreachable', message: quorum.message };
  if (quorum.status === 'False' && quorum.reason !== 'NoEndpoints')
    return { status: 'False', reason: 'NoQuorum', message: quorum.message };
  const lacking = desiredMembers(facts).filter((name) => !isReadyMember(facts, name));
  if (lacking.length > 0) return { status: 'False', reason: 'MembersNotReady', message: `Not ready: ${listOf(lacking)}.` };
  return (
    specMismatch(snapshot) ??
    missingRole(snapshot) ??
    missingBackup(snapshot, nowMs) ?? {
      status: 'True',
      reason: 'AllMembersReady',
      message: `All ${facts.target} members are ready.`,
    }
  );
}

/** All members are ready, but the cluster does not match its spec yet, so deployment tools must wait. */
function specMismatch(snapshot: Snapshot): Finding<'Ready'> | null {
  const { cluster, statefulSet, observation } = snapshot.facts;
  const taken = gateNamed(snapshot, 'NameTaken');
  if (taken) return { status: 'False', reason: 'NameTaken', message: `${taken.message} ${taken.unblock}` };
  const children = [...(snapshot.shared?.children ?? []), ...observation.children];
  const missing = children.filter(({ state }) => state === 'missing').map(({ kind, name }) => `${kind} ${name}`);
  if (missing.length > 0) return { status: 'False', reason: 'Updating', message: `Not created yet: ${listOf(missing)}.` };
  if (cluster.spec.paused) return null;
  const invalid = gateNamed(snapshot, 'ValidUsers');
  if (invalid) return { status: 'False', reason: 'InvalidUsers', message: `The cluster is available. ${invalid.message}` };
  const unfinished =
    unfinishedThaw(snapshot.facts) ??
    unfinishedScaleIn(snapshot.facts) ??
    unfinishedGrowth(snapshot) ??
    (snapshot.shared && unfinishedTlsChange(snapshot.shared)) ??
    unfinishedUsers(snapshot) ??
    unfinishedRestore(snapshot.facts);
  if (unfinished !== null) return updating(unfinished);
  const update = updated(snapshot);
  if (update.status !== 'False' || waitsForUser.has(update.reason)) return null;
  if (update.reason === 'RolledBack') return { status: 'False', reason: 'RolledBack', message: update.message };
  // Right after a write, Kubernetes has no revision to compare with, so keep the previous result for this generation.
  if (statefulSet !== null && statefulSet.updateRevision === null && wasTrue(snapshot.facts, 'Ready')) return null;
  return updating(update.message);
}

function missingRole({ facts, sites }: Snapshot): Finding<'Ready'> | null {
  const failure = siteFailure(sites);
  if (failure !== null) return { status: 'False', reason: 'SiteFailing', message: failure };
  // A restart of the link takes only seconds, and Failing follows if it doesn't.
  const unfinished = sites?.state === 'Starting' && wasTrue(facts, 'Ready') ? null : unfinishedRole(facts.cluster, sites);
  return unfinished === null ? null : { status: 'False', reason: 'Updating', message: unfinished };
}

function missingBackup({ archive }: Snapshot, nowMs: number): Finding<'Ready'> | null {
  const failure = archiveFailure(archive);
  if (failure) return { status: 'False', reason: failure.reason, message: `The cluster is available. ${failure.message}` };
  const { backup } = archive;
  // A large archive and hanging storage look the same for a long time.
  const isSlow = backup?.state === 'Starting' && nowMs - Date.parse(backup.since ?? '') >= ARCHIVER_SILENT_MS_MAX;
  return backup && (backup.lastBackupTime === undefined || isSlow)
    ? updating(`Waiting for a verified backup: ${backup.message ?? ''}`)
    : null;
}

function updating(message: string): Finding<'Ready'> {
  return { status: 'False', reason: 'Updating', message: `The cluster is available. ${message}` };
}

/** Members start frozen after a hibernation. */
function unfinishedThaw({ observation }: Facts): string | null {
  const frozen = observation.members.filter((member) => answerOf(member)?.isFrozen === true).map(({ name }) => name);
  return frozen.length === 0 ? null : `Still rejecting writes: ${listOf(frozen)}.`;
}

function unfinishedScaleIn(facts: Facts): string | null {
  const asked = new Set(desiredMembers(facts));
  const leaving = (facts.configuration?.members ?? []).filter(({ name }) => !asked.has(name)).map(({ name }) => name);
  return leaving.length === 0
    ? null
    : `Still to be removed: ${listOf(leaving)} (spec.replicas is ${facts.cluster.spec.replicas}).`;
}

/** Only until the spec has been applied: a later change of a password does not make the cluster unready. */
function unfinishedUsers({ facts, users }: Snapshot): string | null {
  const names = users.filter(({ state }) => state !== 'Applied').map(({ name }) => name);
  return names.length === 0 || wasTrue(facts, 'Ready') ? null : `Users still to be updated: ${listOf(names)}.`;
}

/** Only the first member receives the objects of a restore. Lost chunks don't count, because waiting doesn't bring them back. */
function unfinishedRestore(facts: Facts): string | null {
  const { chunksLackingCopies = 0, chunksWithoutCopies = 0 } = facts.leader?.status.objects ?? {};
  const chunks = chunksLackingCopies - chunksWithoutCopies;
  const isWaiting =
    chunks > 0 &&
    facts.shard.number === 0 &&
    (facts.cluster.spec.restoreFrom ?? facts.shard.status.restore) !== undefined &&
    !wasTrue(facts, 'Ready');
  return isWaiting ? lackingText(chunks) : null;
}

function unfinishedGrowth(snapshot: Snapshot): string | null {
  const refusal = gateNamed(snapshot, 'VolumeSize') ?? gateNamed(snapshot, 'VolumeExpansion');
  if (refusal) return `${refusal.message} ${refusal.unblock}`;
  const isBeginning = snapshot.plan.steps.some(({ type }) => type === 'record-volume-change');
  const change = isBeginning ? 'moving to new volumes' : unfinishedVolumeChange(snapshot.facts);
  if (change !== null) return `It is ${change}.`;
  const modifying = snapshot.gates.find(({ gate }) => gate === 'VolumeAttributes');
  if (modifying) return modifying.message;
  const growing = membersToGrow(snapshot.facts).map(({ name }) => name);
  return growing.length === 0
    ? null
    : `Volumes still to be enlarged to ${snapshot.facts.cluster.spec.storage.size}: ${listOf(growing)}.`;
}

const waitsForUser: ReadonlySet<ConditionReason> = new Set(['UpdatePaused', 'AwaitingPodDeletion', 'AwaitingMaintenanceWindow']);

export function desiredMembers(facts: Facts): readonly string[] {
  return Array.from({ length: facts.target }, (_, ordinal) => memberName(facts.shard, ordinal));
}

/** The leader lists the member as a voter under the id that it reports, and its pod is ready and not terminating. */
export function isReadyMember(facts: Facts, name: string): boolean {
  const member = memberNamed(facts.observation, name);
  const voter = votersOf(facts.configuration ?? { index: 0, members: [] }).find((candidate) => candidate.name === name);
  if (member === null || voter === undefined || !takesPart(member)) return false;
  return member.pod?.ready === true && answerOf(member)?.memberId === voter.id;
}

function progressing({ plan, gates }: Snapshot): Finding<'Progressing'> {
  if (plan.activity !== null) {
    const { reason, message } = plan.activity;
    return { status: 'True', reason, message };
  }
  const paused = gates.find(({ gate }) => gate === 'Paused');
  if (paused !== undefined) return { status: 'False', reason: 'Paused', message: paused.message };
  if (gates.length > 0) return { status: 'False', reason: 'Blocked', message: gates.map(({ message }) => message).join(' ') };
  return { status: 'False', reason: 'Stable', message: 'No changes are in progress.' };
}

const ALL_UPDATED: Finding<'Updated'> = {
  status: 'True',
  reason: 'AllMembersUpdated',
  message: 'Every pod runs the current template.',
};

/** Whether the condition was already True for this generation. */
export function wasTrue({ shard }: Pick<Facts, 'shard'>, type: ConditionType): boolean {
  const before = shard.status.conditions?.find((condition) => condition.type === type);
  return before?.status === 'True' && before.observedGeneration === shard.cluster.metadata.generation;
}

function updated(snapshot: Snapshot): Finding<'Updated'> {
  const { facts } = snapshot;
  const { statefulSet, members } = facts.observation;
  if (mayHibernate(facts)) return { status: 'Unknown', reason: 'Hibernated', message: 'spec.hibernate is set.' };
  if (statefulSet === null) return { status: 'Unknown', reason: 'NotObserved', message: 'There is no StatefulSet yet.' };
  const rolledBack = gateNamed(snapshot, 'RolledBack');
  if (rolledBack) return { status: 'False', reason: 'RolledBack', message: `${rolledBack.message} ${rolledBack.unblock}` };
  if (facts.cluster.keptImage !== undefined) {
    const message = `The members keep the image ${facts.cluster.keptImage} until every shard has feature level ${ACTIVE_LEVEL_MIN}, or all members are stopped.`;
    return { status: 'False', reason: 'UpdateBlocked', message };
  }
  if (runningTemplateOf(facts.shard) !== null)
    return {
      status: 'False',
      reason: 'UpdateInProgress',
      message: 'The update continues once the restored members are healthy.',
    };
  const outdated = outdatedMembers(facts);
  const { canary } = snapshot.plan;
  if (outdated?.length === 0 && canary !== undefined)
    return { status: 'False', reason: 'UpdateInProgress', message: `${canary} is not healthy with the new template yet.` };
  // A restarted pod has the same template, so the update and its timers do not start over (S16).
  if ((outdated === null ? facts.statefulSet !== null : outdated.length === 0) && wasTrue(facts, 'Updated')) return ALL_UPDATED;
  if (outdated === null)
    return { status: 'False', reason: 'UpdateInProgress', message: 'The StatefulSet has not processed the change yet.' };
  if (outdated.length === 0) {
    const missing = members.filter(({ pod, ordinal }) => pod === null && ordinal < facts.target).map(({ name }) => name);
    if (missing.length === 0) return ALL_UPDATED;
    return { status: 'False', reason: 'UpdateInProgress', message: `No pod yet: ${listOf(missing)}.` };
  }
  const message = `Still on the previous template: ${listOf(outdated.map(({ name }) => name))}.`;
  if (gateNamed(snapshot, 'UpdatePaused')) return { status: 'False', reason: 'UpdatePaused', message };
  if (gateNamed(snapshot, 'PodDeletion')) return { status: 'False', reason: 'AwaitingPodDeletion', message };
  const closed = gateNamed(snapshot, 'MaintenanceWindow');
  if (closed) return { status: 'False', reason: 'AwaitingMaintenanceWindow', message: closed.message };
  const isBlocked = snapshot.gates.some(({ gate }) => gatesOfUpdates.has(gate));
  return { status: 'False', reason: isBlocked ? 'UpdateBlocked' : 'UpdateInProgress', message };
}

const gatesOfUpdates: ReadonlySet<BlockingGate> = new Set([
  'QuorumMargin',
  'ConfirmedLeader',
  'LeadershipTransfer',
  'Eviction',
  'FeatureLevel',
  'StateHash',
  'PodStart',
  'Maintenance',
  'ClaimDeletion',
  'ValidWindows',
]);

/** A clock that differs from the cluster's log time by more than this is reported (S13). */
const CLOCK_OFFSET_MAX_MS = 5000;

/** The condition Degraded: the cluster may be available, but something is wrong. Reports the most serious finding. */
function degraded(
  { shared, facts, outcome, gates, archive, sites }: Snapshot,
  quorum: Finding<'QuorumAvailable'>,
): Finding<'Degraded'> {
  const worst = (reason: Finding<'Degraded'>['reason'], message: string): Finding<'Degraded'> => ({
    status: 'True',
    reason,
    message,
  });
  if (quorum.reason === 'QuorumLost') return worst('NoQuorum', quorum.message);
  const { members } = facts.observation;
  const said = (select: (member: MemberObservation) => string | null): string =>
    members.flatMap((member) => select(member) ?? []).join('; ');
  const diverged = said((member) => haltOf(member, (reason) => reason === 'StateDiverged') ?? divergenceOf(member));
  if (diverged !== '') return worst('StateDiverged', diverged);
  const losing = membersLosingVolumes(facts).map(({ name }) => name);
  if (losing.length > 0) {
    return worst(
      'VolumesTerminating',
      `The claims of ${listOf(losing)} were deleted: these members cannot start again once their pods stop.`,
    );
  }
  const halted = said((member) => haltOf(member, () => true));
  if (halted !== '') return worst('MembersHalted', halted);
  const { chunksLackingCopies = 0, chunksWithoutCopies = 0 } = facts.leader?.status.objects ?? {};
  if (chunksWithoutCopies > 0) return worst('ChunksLost', lostText(chunksWithoutCopies));
  const damaged = said((member) => prefixed(`${member.name}: `, damageOf(member)));
  if (damaged !== '') return worst('DiskDamaged', damaged);
  const stopped = said((member) => prefixed(`${member.name} cannot write: `, answerOf(member)?.writesStopped));
  if (stopped !== '') return worst('WritesStopped', stopped);
  const full = said((member) => fullOf(member));
  if (full !== '') return worst('Full', full);
  if (chunksLackingCopies > 0) return worst('ChunksLackCopies', lackingText(chunksLackingCopies));
  const certificate = certificateProblem(shared, facts.observation.members);
  if (certificate !== null) return worst('CertificateInvalid', certificate);
  const invalidUsers = gates.find(({ gate }) => gate === 'ValidUsers');
  if (invalidUsers) return worst('InvalidUsers', invalidUsers.message);
  const skewed = said((member) => skewOf(member));
  if (skewed !== '') return worst('ClockSkew', skewed);
  if (outcome.failure !== null) return worst('ReconcileFailed', outcome.failure);
  const failure = archiveFailure(archive);
  if (failure) return worst(failure.reason, failure.message);
  const ofSite = siteFailure(sites);
  if (ofSite !== null) return worst('SiteFailing', ofSite);
  const fullStop = gates.find(({ gate }) => gate === 'FullStop');
  if (fullStop) return worst('UpgradeRequired', `${fullStop.message} ${fullStop.unblock}`);
  if (mayHibernate(facts) && votersWithoutClaim(facts).length > 0) {
    return worst('MembersNotReady', `The volume claims of ${listOf(votersWithoutClaim(facts))} were deleted.`);
  }
  if (mayHibernate(facts)) return { status: 'False', reason: 'AsExpected', message: 'spec.hibernate is set.' };
  if (quorum.reason === 'NotCreated' || quorum.status === 'Unknown') {
    return { status: 'Unknown', reason: 'NotObserved', message: 'No leader has answered yet.' };
  }
  const voters = votersOf(facts.configuration ?? { index: 0, members: [] }).map(({ name }) => name);
  const lacking = voters.filter((name) => !isReadyMember(facts, name));
  // A replaced member is no longer a voter, but its successor may be unable to start.
  const missing = desiredMembers(facts).filter((name) => !voters.includes(name) && gates.some((gate) => gate.member === name));
  if (lacking.length === 0 && missing.length > 0) return worst('MembersNotReady', `Cannot join the cluster: ${listOf(missing)}.`);
  const invalidWindows = gates.find(({ gate }) => gate === 'ValidWindows');
  if (lacking.length === 0 && invalidWindows) return worst('InvalidWindows', invalidWindows.message);
  if (lacking.length === 0) return { status: 'False', reason: 'AsExpected', message: 'Every voter is ready.' };
  const silent = members.filter((member) => lacking.includes(member.name) && isSilent(member)).map(({ name }) => name);
  if (silent.length > 0) return worst('MembersUnreachable', `No answer from: ${listOf(silent)}.`);
  return worst('MembersNotReady', `Not ready: ${listOf(lacking)}.`);
}

function prefixed(prefix: string, text: string | null | undefined): string | null {
  return text ? prefix + text : null;
}

function haltOf(member: MemberObservation, selects: (reason: string) => boolean): string | null {
  const halt = answerOf(member)?.halt ?? null;
  return halt !== null && selects(halt.reason) ? `${member.name} halted (${halt.reason}): ${halt.message}` : null;
}

function divergenceOf(member: MemberObservation): string | null {
  const divergence = answerOf(member)?.divergence ?? null;
  return divergence === null ? null : `${member.name} reports that its data differs from that of other members: ${divergence}`;
}

function fullOf(member: MemberObservation): string | null {
  const full = answerOf(member)?.full ?? 'no';
  if (full === 'no' && answerOf(member)?.objects?.isFull === true)
    return `the disk of ${member.name} has no room for more objects`;
  if (full === 'memory' && answerOf(member)?.isLimitedByVolume === true)
    return `the data of ${member.name} fills its share of the volume, so it rejects writes that add data`;
  const cause = full === 'disk' ? 'a disk is full' : 'the data has reached its limit';
  return full === 'no' ? null : `${member.name} rejects writes that add data, because ${cause}`;
}

/** Rounded to minutes: the exact offset would change the message in every reconcile. */
function skewOf(member: MemberObservation): string | null {
  const offset = answerOf(member)?.clockOffsetMs ?? null;
  if (offset === null || Math.abs(offset) <= CLOCK_OFFSET_MAX_MS) return null;
  const minutes = Math.floor(Math.abs(offset) / 60_000);
  const away = minutes === 0 ? 'more than 5 s' : `more than ${minutes} min`;
  return `the clock of ${member.name} is ${away} ${offset > 0 ? 'ahead of' : 'behind'} the others`;
}
