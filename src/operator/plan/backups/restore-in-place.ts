/**
 * The states of a restore in place (S29). Until `Deleting` is recorded, the data is unchanged, and every problem ends in `Refused`. That
 * is final: a request that could wait, such as one for tomorrow's time, would surprise everyone when it starts.
 */
import { REPLACED_CLUSTERS_MAX } from '../../../api/archiver-calls.ts';
import type { ArchiverReport, CheckResult } from '../../../api/archiver-calls.ts';
import { confirmationOf, isUnderWay, restorePointSchema } from '../../../api/restore-fields.ts';
import type { RestoreInPlace, RestoreInPlaceStatus, RestorePoint } from '../../../api/restore-fields.ts';
import { conditionOf } from '../../../api/storage-cluster.ts';
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import { present } from '../../../base/assert.ts';
import { parseClusterId } from '../../../base/ids.ts';
import type { ClusterId } from '../../../base/ids.ts';
import type { Result } from '../../../base/result.ts';
import { timestampOf } from '../../../system/kubernetes/time.ts';
import { hashOf } from '../../render/applied.ts';
import { hasShards } from '../../render/shards.ts';
import { truncate } from '../../status/text.ts';
import type { Facts } from '../facts.ts';
import { freezeSteps, frozenTermsOf } from './freeze.ts';
import { proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import { refuse } from '../../../base/result.ts';
import type { ClusterObservation } from '../cluster-observation.ts';
import type { LinkReport } from '../../../api/site-calls.ts';
import { copyAllowanceMs } from './copy-time.ts';
import { misfitOf } from './restore-fit.ts';
import { areSuccessorsHealthy, successorsOf } from './successors.ts';
import type { Successors } from './successors.ts';

/** How long writes may be rejected for the final backup of small data. */
export const FROZEN_MS_MAX = 3_600_000;
/** Members report the generation, so it must not decide how much the operator computes. */
const GENERATIONS_SEARCHED_MAX = 1000;
const MESSAGE_CHARACTERS_MAX = 1024;
const WITHOUT_FINAL_BACKUP = 'to restore without the last writes, set restoreInPlace.finalBackup to false (--no-final-backup)';
const NOT_THE_PRIMARY =
  'this site is not the primary, and only gets its data from the other site; restore the primary, or make this site the primary first';

interface Evidence {
  readonly report: Result<ArchiverReport, string>;
  /** The terms of the leaders of all shards if these are frozen, or what is missing. Read after the report. */
  readonly frozenTerms: Result<string, string>;
  /** Absent without `spec.sites`. */
  readonly link: Result<LinkReport, string> | undefined;
  readonly successors: Result<Successors, string> | null;
  readonly allowanceMs?: number;
}

export function requestIdOf(request: RestoreInPlace): string {
  return hashOf(request);
}

export function withState(
  restore: RestoreInPlaceStatus,
  state: RestoreInPlaceStatus['state'],
  message: string | null,
  nowMs: number,
): RestoreInPlaceStatus {
  const since = restore.state === state && restore.since !== undefined ? restore.since : timestampOf(nowMs);
  return { ...restore, state, since, message: message === null ? undefined : truncate(message, MESSAGE_CHARACTERS_MAX) };
}

/** Whether members must be neither observed nor created. Without an archive, the planner would create an empty cluster. */
export function hasNoMembers({ metadata, spec, status }: StorageCluster): boolean {
  if (spec.paused || metadata.deletionTimestamp !== undefined) return false;
  const state = status?.restoreInPlace?.state;
  return state === 'Deleting' || (state === 'Restoring' && spec.backup === undefined && status?.clusterId === undefined);
}

/** The state that follows from the observation, up to the deletion of the members and after it. */
export function nextRestoreState(seen: ClusterObservation, nowMs: number): RestoreInPlaceStatus | undefined {
  const { cluster, shards, sharding } = seen;
  const before = cluster.status?.restoreInPlace;
  if (cluster.spec.paused || cluster.metadata.deletionTimestamp !== undefined) return before;
  const restore = followRequest(cluster, nowMs);
  if (restore?.state === 'Completed' && areSuccessorsHealthy(seen)) return { ...restore, kept: undefined };
  const report = shards[0]?.archiver;
  if (restore !== before || report === undefined || (restore?.state !== 'Checking' && restore?.state !== 'Frozen'))
    return restore;
  const frozenTerms =
    restore.state === 'Frozen' ? frozenTermsOf(shards, [...(sharding?.list.lost.keys() ?? [])]) : refuse('freezing the members');
  const link = cluster.spec.sites && (shards[0]?.link ?? refuse('the link has not started yet'));
  const allowanceMs = copyAllowanceMs(shards.flatMap(({ members }) => members));
  return followEvidence(cluster, restore, { report, allowanceMs, frozenTerms, successors: successorsOf(seen), link }, nowMs);
}

/** The state that follows from the resource alone: a request begins, changes, is withdrawn, or has been carried out. */
export function followRequest(cluster: StorageCluster, nowMs: number): RestoreInPlaceStatus | undefined {
  const [request, restore] = [cluster.spec.restoreInPlace, cluster.status?.restoreInPlace];
  if (restore?.state === 'Deleting') return restore;
  if (restore?.state === 'Restoring') return whileRestoring(cluster, restore, nowMs);
  if (restore?.state === 'Completed' && (request === undefined || request.confirm === restore.confirm)) return restore;
  if (request === undefined) return undefined;
  const begun = {
    state: 'Checking',
    request: requestIdOf(request),
    confirm: request.confirm,
    point: restorePointSchema.parse(request),
  } as const;
  const current =
    restore?.request === begun.request
      ? restore
      : withState(begun, 'Checking', 'restoring the data in the archiver first', nowMs);
  const obstacle = isUnderWay(current) ? obstacleOf(cluster, request) : null;
  return obstacle === null ? current : withState(current, 'Refused', obstacle, nowMs);
}

function obstacleOf({ metadata, spec, status }: StorageCluster, { confirm }: RestoreInPlace): string | null {
  const expected = confirmationOf(metadata.uid, status?.generation);
  if (confirm !== expected)
    return `restoreInPlace.confirm is not meant for this cluster and generation (got ${confirm}); remove restoreInPlace${expected === null ? '' : `, or confirm with ${expected}`}`;
  if (spec.backup === undefined) return 'restoreInPlace needs the archive of spec.backup';
  if (spec.sites !== undefined && spec.sites.primary !== spec.sites.self) return NOT_THE_PRIMARY;
  return spec.hibernate ? 'the archiver does not run while spec.hibernate is set' : null;
}

function whileRestoring({ spec, status }: StorageCluster, restore: RestoreInPlaceStatus, nowMs: number): RestoreInPlaceStatus {
  // `status.restore` only covers shard 0.
  const isServing = conditionOf(status?.conditions ?? [], 'QuorumAvailable')?.status === 'True';
  if (status?.restore?.state === 'Completed' && isServing) return withState(restore, 'Completed', null, nowMs);
  const request = spec.restoreInPlace;
  const isCorrected =
    status?.restore?.state === 'Failing' && request?.confirm === restore.confirm && requestIdOf(request) !== restore.request;
  const point = isCorrected && { ...restorePointSchema.parse(request), clusterId: request.clusterId ?? restore.point.clusterId };
  const message =
    spec.backup === undefined
      ? 'spec.backup was removed, but it has the data; add it again'
      : 'restoring the archive into new members';
  return withState(point ? { ...restore, point, request: requestIdOf(request) } : restore, 'Restoring', message, nowMs);
}

/** The state after `Checking` or `Frozen`. */
function followEvidence(
  cluster: StorageCluster,
  restore: RestoreInPlaceStatus,
  evidence: Evidence,
  nowMs: number,
): RestoreInPlaceStatus {
  const { report, frozenTerms, link, successors, allowanceMs = 0 } = evidence;
  const is = (state: RestoreInPlaceStatus['state'], message: string): RestoreInPlaceStatus =>
    withState(restore, state, message, nowMs);
  if (restore.state === 'Frozen' && nowMs - Date.parse(restore.since ?? '') >= FROZEN_MS_MAX + allowanceMs)
    return is(
      'Refused',
      `no final backup within an hour${allowanceMs > 0 ? ` and ${allowanceMs / 60_000} min` : ''} (${restore.message ?? ''}); ${WITHOUT_FINAL_BACKUP}`,
    );
  const siteEpoch = link?.ok === true ? link.value.epoch : undefined;
  const doubt = link && doubtAboutRole(cluster, link);
  if (doubt) return is(doubt.isFinal ? 'Refused' : restore.state, doubt.message);
  if (!report.ok) return is(cluster.status?.backup?.state === 'Failing' ? 'Refused' : restore.state, report.reason);
  const { check, problem, backups = [] } = report.value;
  // An archiver that has restarted checks again, because it may have deleted expired files before it got the request.
  if (check?.id !== restore.request) return is(restore.state, 'restoring the data in the archiver first');
  if (check.problem !== null) return is('Refused', check.problem.replaceAll('restoreFrom.', 'restoreInPlace.'));
  if (successors === null) return is(restore.state, 'reading the template of the members');
  if (!successors.ok) return is('Refused', successors.reason);
  // The new members would reject such data, but only after the old ones are gone.
  const misfit = misfitOf(successors.value, check);
  const isHeldBack = successors.value.kept.template !== undefined;
  if (misfit !== null) return is('Refused', `${misfit}${isHeldBack ? ', and let that update finish first' : ''}`);
  const accepted = { ...restore, siteEpoch, kept: successors.value.kept };
  if (cluster.spec.restoreInPlace?.finalBackup === false) return deleting(cluster, accepted, check, nowMs);
  if (problem !== null) return is('Refused', `the last writes cannot be archived: ${problem}; ${WITHOUT_FINAL_BACKUP}`);
  if (restore.state === 'Checking' || !frozenTerms.ok)
    return is('Frozen', frozenTerms.ok ? 'rejecting writes' : frozenTerms.reason);
  // A leader that was elected meanwhile may have accepted writes before it was frozen, so each term needs its own backup.
  const finalBackupUid = hashOf([restore.request, restore.since, frozenTerms.value]);
  if (backups.some(({ uid }) => uid === finalBackupUid)) return deleting(cluster, accepted, check, nowMs);
  const finalBackup = `before-restore-${(restore.since ?? '').replaceAll(/\D/g, '')}`;
  return { ...is('Frozen', `rejecting writes, and taking the backup ${finalBackup}`), finalBackup, finalBackupUid };
}

/** Null if this site is the primary. Only the link knows: the spec may name a site that has not taken over yet, or was replaced (S28). */
function doubtAboutRole(
  { status }: StorageCluster,
  link: Result<LinkReport, string>,
): { readonly isFinal: boolean; readonly message: string } | null {
  const unknown = (reason: string) => ({
    isFinal: status?.sites?.state === 'Failing',
    message: `the link has not confirmed that this site is the primary: ${reason}`,
  });
  if (!link.ok) return unknown(link.reason);
  const { role, epoch, state, message } = link.value;
  if (role === 'Standby' || role === 'Fenced') return { isFinal: true, message: NOT_THE_PRIMARY };
  if (state === 'TwoPrimaries')
    return { isFinal: true, message: 'both sites take writes; resolve that first (see status.sites)' };
  return epoch === undefined ? unknown(message ?? 'it is starting') : null;
}

function deleting(
  cluster: StorageCluster,
  restore: RestoreInPlaceStatus,
  check: CheckResult,
  nowMs: number,
): RestoreInPlaceStatus {
  // By the time of the restore, a name could stand for a newer backup.
  const point = { ...restore.point, clusterId: check.clusterId, backup: restore.point.backup && check.backupId };
  const generation = (cluster.status?.generation?.number ?? 1) + 1;
  // Within one cluster ID, the archive orders the owners of a slot by epochs, and a restore starts these over.
  const isNewCluster = check.hasShards === true || hasShards(cluster);
  const clusterId = isNewCluster ? restoredClusterId(cluster, generation) : cluster.status?.clusterId;
  return withState({ ...restore, point, clusterId, generation }, 'Deleting', 'stopping the members', nowMs);
}

function restoredClusterId({ metadata }: StorageCluster, generation: number): ClusterId {
  return present(parseClusterId(hashOf([metadata.uid, generation])), 'a hash is a valid cluster ID');
}

/** Set if the cluster's data is that of a restore in place, before which it was the primary of two sites. */
export function restoredEpochOf({ status }: StorageCluster): number | undefined {
  const restore = status?.restoreInPlace;
  const isRestored =
    restore?.state === 'Restoring' || (restore?.state === 'Completed' && restore.generation === status?.generation?.number);
  return isRestored ? restore.siteEpoch : undefined;
}

/** The IDs that the cluster may have had before restores in place gave it the current one: the first one, and the latest others. */
export function replacedClusterIds(cluster: StorageCluster): readonly ClusterId[] {
  const { metadata, spec, status } = cluster;
  const generations = Math.min(status?.generation?.number ?? 1, GENERATIONS_SEARCHED_MAX);
  const restored = Array.from({ length: generations - 1 }, (_, at) => restoredClusterId(cluster, at + 2));
  const current = restored.findIndex((id) => id === status?.clusterId);
  const first = parseClusterId(spec.adoptClusterId ?? metadata.uid);
  return current < 0 || first === null ? [] : [first, ...restored.slice(0, current).slice(1 - REPLACED_CLUSTERS_MAX)];
}

export function planFreeze(facts: Facts): Proposal {
  const steps = freezeSteps(facts);
  const restore = facts.shard.status.restoreInPlace;
  return proposal({ steps, activity: isUnderWay(restore) ? { reason: 'Restoring', message: progressText(restore) } : null });
}

export function pointText({ time, backup }: Pick<RestorePoint, 'time' | 'backup'>): string {
  if (backup !== undefined) return `the backup ${backup}`;
  return time === undefined ? 'the latest data in the archive' : `the data of ${time}`;
}

export function progressText({ point, message = '' }: RestoreInPlaceStatus): string {
  return `restoring ${pointText(point)} in place: ${message}`;
}
