/** `status.backup` and `status.restore`, from the archiver's report. Without a report, archiving never counts as working (S20). */
import { bucketOf, GAPS_MAX, recoverableSchema } from '../../api/archive-fields.ts';
import type { ArchiveStatus, ArchiveStorage, Recoverable, RestoreStatus } from '../../api/archive-fields.ts';
import { KEY_MISSING_CODE } from '../../api/archiver-calls.ts';
import type { ArchiverReport, Repetition } from '../../api/archiver-calls.ts';
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import { mayHibernate } from '../plan/volumes/claim-deletion.ts';
import type { Facts } from '../plan/facts.ts';
import { awaitsLastWrites } from '../plan/backups/last-writes.ts';
import type { Plan } from '../plan/plan.ts';
import { drillStatus } from './restore-drill.ts';
import { truncate } from './text.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';
import { copyAllowanceMs } from '../plan/backups/copy-time.ts';
import { withNeededSize } from '../plan/backups/restore-size.ts';
import { hashOf } from '../render/applied.ts';
import { dueSurveyOf, requestOf, restoresFromOwnArchive } from '../render/restore-source.ts';

/** How long the archiver may be without an answer, as during a restart. */
export const ARCHIVER_SILENT_MS_MAX = 120_000;
/** How long it may need to verify the archive after a start. */
const ARCHIVER_STARTING_MS_MAX = 3_600_000;
const COPYING_TEXT = 'the archiver is taking or verifying a backup';
const MESSAGE_CHARACTERS_MAX = 1024;

export type ArchiveStatuses = Pick<
  StorageClusterStatus,
  'backup' | 'hibernation' | 'restore' | 'restoreInPlace' | 'restoreDrill'
>;

/** Beyond the time for a copy of the data. */
const COPYING_MS_MAX = 12 * 3_600_000;

export function archiveStatuses(facts: Facts, plan: Plan, nowMs: number): ArchiveStatuses {
  // They concern the whole cluster.
  if (facts.shard.number > 0) return {};
  const restore = restoreStatus(facts, plan, nowMs);
  const restoreDrill = drillStatus(facts.observation, reportOf(facts, 'archive').report, nowMs);
  const { hibernation, restoreInPlace } = facts.shard.status;
  return {
    ...(facts.cluster.spec.backup && { backup: backupStatus(facts, facts.cluster.spec.backup.storage, nowMs) }),
    ...(hibernation && { hibernation }),
    ...(restore && { restore }),
    ...(restoreInPlace && { restoreInPlace }),
    ...(restoreDrill && { restoreDrill }),
  };
}

/** For the conditions Ready and Degraded. */
export function archiveFailure({
  backup,
  restore,
}: ArchiveStatuses): { readonly reason: 'RestoreFailed' | 'ArchivingFailed'; readonly message: string } | null {
  if (restore?.state === 'Refused')
    return { reason: 'RestoreFailed', message: `The restore is refused: ${restore.message ?? ''}` };
  if (restore?.state === 'Failing')
    return { reason: 'RestoreFailed', message: `The restore is failing: ${restore.message ?? ''}` };
  return backup?.state === 'Failing'
    ? { reason: 'ArchivingFailed', message: `Archiving is failing: ${backup.message ?? ''}` }
    : null;
}

function reportOf(
  { observation: { archiver } }: Facts,
  task: ArchiverReport['task'],
): { report?: ArchiverReport; silence?: string } {
  if (archiver?.ok === true && archiver.value.task === task) return { report: archiver.value };
  return { silence: archiver?.ok === false ? archiver.reason : 'the archiver has not started yet' };
}

/** A new spec may be the fix, or name another archive. Then the previous state says nothing. */
function statusOfThisSpec({ cluster: { status, metadata } }: Facts): ArchiveStatuses {
  return status?.observedGeneration === metadata.generation ? status : {};
}

export function stateOf<State extends string>(
  previous: ArchiveStatus | RestoreStatus | undefined,
  state: State,
  message: string | null,
  nowMs: number,
) {
  const since = previous?.state === state ? previous.since : timestampOf(nowMs);
  return { state, since, ...(message === null ? {} : { message: truncate(message, MESSAGE_CHARACTERS_MAX) }) };
}

/** The same for all credentials and keys. */
function archiveIdOf(storage: ArchiveStorage): string {
  const { address, endpoint } = bucketOf(storage) ?? {};
  return hashOf([address, endpoint, storage.volume?.claimName, storage.prefix]);
}

/** A new spec takes no time out of the archive. But it has yet to show that it can verify a backup. */
function knownTimes(previous: ArchiveStatus | undefined, stored: ArchiveStatus | undefined, archive: string): Recoverable {
  if (previous !== undefined || stored?.archive !== archive) return recoverableSchema.parse(previous ?? {});
  return recoverableSchema.omit({ lastBackupTime: true, lastVerifiedTime: true }).parse(stored);
}

function timesOf(report: ArchiverReport | undefined, known: Recoverable): Recoverable {
  if (report?.problemCode === KEY_MISSING_CODE) return {};
  const times = report?.recoverable ?? known;
  if (report?.gapSince === undefined) return times;
  const gaps = [...(times.gaps ?? []).filter(({ to }) => to !== undefined), { from: report.gapSince }];
  // Omitting the oldest gap would report its times as recoverable.
  return { ...times, gaps: gaps.slice(-GAPS_MAX).map((gap, at) => (at === 0 ? { ...gap, from: gaps[0]?.from } : gap)) };
}

function backupStatus(facts: Facts, storage: ArchiveStorage, nowMs: number): ArchiveStatus {
  const isStopped = (mayHibernate(facts) && !awaitsLastWrites(facts.observation)) || facts.configuration === null;
  const previous = isStopped || mayHibernate(facts) ? facts.shard.status.backup : statusOfThisSpec(facts).backup;
  const { report, silence } = reportOf(facts, 'archive');
  const stored = facts.shard.status.backup;
  // While the cluster is stopped, the times stay those of the archive that was written last.
  const archive = (previous && !report?.recoverable ? previous.archive : undefined) ?? archiveIdOf(storage);
  const warning = report?.recoverable ? report.warning : previous?.warning;
  const is = (state: ArchiveStatus['state'], message: string | null): ArchiveStatus => ({
    ...stateOf(previous, state, message, nowMs),
    ...(warning !== undefined && { warning: truncate(warning, MESSAGE_CHARACTERS_MAX) }),
    archive,
    ...timesOf(report, knownTimes(previous, stored, archive)),
  });
  if (isStopped) return is('Stopped', stoppedText(facts.shard.status));
  if (report && report.problem !== null) return is('Failing', report.problem);
  if (report?.recoverable) return is('Archiving', null);
  const startingMs = previous?.state === 'Starting' ? nowMs - Date.parse(previous.since ?? '') : 0;
  if (report?.isCopying === true) {
    const isEndless = startingMs >= COPYING_MS_MAX + copyAllowanceMs(facts.observation.members);
    // An archiver that is killed during each start always makes progress.
    return is(isEndless || previous?.state === 'Failing' ? 'Failing' : 'Starting', COPYING_TEXT);
  }
  const silentSince = previous?.message === COPYING_TEXT ? timestampOf(nowMs) : previous?.silentSince;
  if (!report && previous?.state === 'Starting' && nowMs - Date.parse(silentSince ?? '') < ARCHIVER_SILENT_MS_MAX)
    return { ...is('Starting', silence ?? null), silentSince };
  const isOverdue =
    previous?.state === 'Failing' ||
    startingMs >= (report ? ARCHIVER_STARTING_MS_MAX + copyAllowanceMs(facts.observation.members) : ARCHIVER_SILENT_MS_MAX);
  return is(isOverdue ? 'Failing' : 'Starting', silence ?? 'the archiver has not verified a backup yet');
}

function stoppedText({ hibernation }: StorageClusterStatus): string {
  return `the cluster is not running${hibernation?.state === 'Incomplete' ? `, and ${hibernation.message ?? ''}` : ''}`;
}

function restoreStatus(facts: Facts, { activity, steps }: Plan, nowMs: number): RestoreStatus | undefined {
  const before = facts.shard.status.restore;
  if (before?.state === 'Completed') return before;
  const memberId = activity?.restoreInto ?? before?.memberId;
  const startsEmpty = facts.shard.status.bootstrap !== undefined || steps.some(({ type }) => type === 'record-bootstrap');
  if (memberId === undefined || startsEmpty) return undefined;
  const { report, silence } = reportOf(facts, 'restore');
  const previous = statusOfThisSpec(facts).restore;
  const time = report?.restoredTime ?? previous?.time;
  const clusterId = report?.restoredClusterId ?? previous?.clusterId;
  if (facts.identity !== null) return { ...stateOf(previous, 'Completed', null, nowMs), time, clusterId, origin: before?.origin };
  const known = { memberId, time, clusterId, origin: requestOf(facts.cluster), surveyed: before?.surveyed };
  const [survey, due] = [reportOf(facts, 'survey').report, dueSurveyOf(facts.cluster)];
  if (survey !== undefined && due !== null) return { ...known, ...surveyStatus(facts, survey, due, nowMs) };
  // Without a message, the previous call was answered, so the silence begins now.
  if (silence !== undefined && previous?.message === undefined)
    return { ...stateOf(undefined, 'Restoring', silence, nowMs), ...known };
  if (silence !== undefined && previous?.state === 'Refused') return { ...previous, ...known };
  const isOverdue = previous?.state === 'Failing' || nowMs - Date.parse(previous?.since ?? '') >= ARCHIVER_SILENT_MS_MAX;
  const isFailing = report ? report.problem !== null : isOverdue && !mayHibernate(facts);
  const problem = report?.problem && withNeededSize(facts.cluster.spec, report.problem);
  return { ...stateOf(previous, isFailing ? 'Failing' : 'Restoring', problem ?? silence ?? null, nowMs), ...known };
}

function surveyStatus(facts: Facts, { problem, repetition }: ArchiverReport, due: string, nowMs: number): RestoreStatus {
  const [{ cluster }, previous] = [facts, statusOfThisSpec(facts).restore];
  const other = restoresFromOwnArchive(cluster) ? '' : 'cannot check the archive of spec.backup for newer data: ';
  if (problem !== null) return stateOf(previous, 'Failing', other + problem, nowMs);
  if (repetition === undefined)
    return stateOf(previous, 'Restoring', 'checking the archive of spec.backup for newer data', nowMs);
  if (repetition !== null && repetition.lastClusterId !== cluster.spec.restoreFrom?.replaces)
    return stateOf(previous, 'Refused', refusalText(repetition), nowMs);
  return { ...stateOf(undefined, 'Restoring', null, nowMs), surveyed: due };
}

function refusalText({ lastClusterId, lastTime, isCertain }: Repetition): string {
  return (
    `spec.restoreFrom ${isCertain ? 'was' : 'may have been'} restored before, and cluster ${lastClusterId} has archived data since, until ${lastTime}. ` +
    `To continue with that data, remove spec.restoreFrom. To drop it and go back, set spec.restoreFrom.replaces to ${lastClusterId}`
  );
}
