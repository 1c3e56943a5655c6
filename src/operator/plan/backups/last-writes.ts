/**
 * Before a hibernation stops the members, the archive gets their last writes. The members are frozen, and the operator waits until the
 * archive can be restored to that time. If it can't, they stop anyway, and `status.hibernation` says what is missing.
 */
import { bucketOf } from '../../../api/archive-fields.ts';
import type { HibernationStatus } from '../../../api/archive-fields.ts';
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import { refuse } from '../../../base/result.ts';
import { timestampOf } from '../../../system/kubernetes/time.ts';
import { hashOf } from '../../render/applied.ts';
import { truncate } from '../../status/text.ts';
import { combinedReport } from './archivers.ts';
import { mayHibernate } from '../volumes/claim-deletion.ts';
import type { ClusterObservation } from '../cluster-observation.ts';
import { factsOf } from '../facts.ts';
import { oldMembersOf } from '../rollout/full-stop.ts';
import { frozenTermsOf } from './freeze.ts';
import type { Observation } from '../observation.ts';
import type { PlannedEvent } from '../proposal.ts';

export const LAST_WRITES_WAIT_MS = 300_000;
/** Archivers up to 0.4.0 don't hurry: the upload, its margin, and the summaries of other shards can each take one interval. */
const LOG_INTERVALS_AWAITED = 3;
/** Members up to 0.4.0 don't report their log time, which may be ahead of the operator's clock. */
const CLOCK_MARGIN_MS = 5000;
/** Members that don't support this level can't be frozen. */
const FREEZE_LEVEL = 2;
const MESSAGE_CHARACTERS_MAX = 1024;

/** Whether the members of this shard keep running for the archive, although `spec.hibernate` is set. */
export function awaitsLastWrites({ shard: { cluster }, statefulSet }: Observation): boolean {
  const isFinished = (cluster.status?.hibernation?.state ?? 'Archiving') !== 'Archiving';
  return hibernatesWithArchive(cluster) && !isFinished && (statefulSet?.replicas ?? 0) > 0;
}

function hibernatesWithArchive({ spec, status }: StorageCluster): boolean {
  return spec.hibernate && spec.backup !== undefined && status?.configuration !== undefined;
}

/** The operator records it before it acts on it. */
export function nextHibernationState(seen: ClusterObservation, nowMs: number): HibernationStatus | undefined {
  const { cluster, shards } = seen;
  const before = cluster.status?.hibernation;
  if (cluster.spec.paused || cluster.metadata.deletionTimestamp !== undefined) return before;
  if (!hibernatesWithArchive(cluster)) return undefined;
  // Members that can't stop yet take writes again, so the wait has to start over.
  if (shards.some((shard) => (shard.statefulSet?.replicas ?? 0) > 0 && !mayHibernate(factsOf(shard)))) return undefined;
  if (before?.state === 'Archived' && before.archive !== archiveOf(cluster))
    return {
      state: 'Incomplete',
      since: timestampOf(nowMs),
      message: `${missingWritesText(undefined)}: spec.backup.storage has changed`,
    };
  if (before !== undefined) return before.state === 'Archiving' ? followArchive(seen, before, nowMs) : before;
  return shards.some(awaitsLastWrites)
    ? followArchive(seen, { state: 'Archiving', since: timestampOf(nowMs) }, nowMs)
    : undefined;
}

function archiveOf({ spec }: StorageCluster): string {
  const { s3, volume, prefix } = spec.backup?.storage ?? {};
  const bucket = spec.backup && bucketOf(spec.backup.storage);
  // The hash is stored, so a bucket of S3 keeps its bare name.
  return hashOf([bucket?.endpoint ?? null, s3?.bucket ?? bucket?.address ?? null, volume?.claimName ?? null, prefix ?? null]);
}

function followArchive(seen: ClusterObservation, before: HibernationStatus, nowMs: number): HibernationStatus {
  const { spec, status } = seen.cluster;
  const frozen = withFrozenTime(seen, before, nowMs);
  const report = combinedReport(seen.shards) ?? refuse('the archiver has not started yet');
  const latest = (report.ok ? report.value.recoverable : undefined)?.latestRecoverableTime;
  const ended = { since: timestampOf(nowMs), frozenTime: frozen.frozenTime };
  if (Date.parse(latest ?? '') >= Date.parse(frozen.frozenTime ?? ''))
    return { state: 'Archived', ...ended, archive: archiveOf(seen.cluster) };
  const waitMs = LAST_WRITES_WAIT_MS + LOG_INTERVALS_AWAITED * 1000 * (spec.backup?.logIntervalSeconds ?? 0);
  const isOverdue = nowMs - Date.parse(before.since ?? '') >= waitMs;
  const silence = report.ok ? '' : ` (${report.reason})`;
  const obstacle = obstacleOf(seen) ?? (isOverdue ? `it did not catch up within ${waitMs / 1000} s${silence}` : null);
  if (obstacle === null) return frozen;
  const message = `${missingWritesText(latest ?? status?.backup?.latestRecoverableTime)}: ${obstacle}`;
  return { state: 'Incomplete', ...ended, message: truncate(message, MESSAGE_CHARACTERS_MAX) };
}

/** A deletion never waits (S4), so the operator can only say what is missing. Null if nothing is. */
export function deletionWarning({ spec, status }: StorageCluster): PlannedEvent | null {
  if (spec.backup === undefined || status?.configuration === undefined || status.hibernation?.state === 'Archived') return null;
  const note = `The cluster was deleted, and ${missingWritesText(status.backup?.latestRecoverableTime)}`;
  return { type: 'Warning', reason: 'ArchiveIncomplete', action: 'Delete', note };
}

function missingWritesText(latestRecoverableTime: string | undefined): string {
  return `the archive may lack ${latestRecoverableTime === undefined ? 'all writes' : `the writes after ${latestRecoverableTime}`}`;
}

/** A leader that was elected meanwhile may have accepted writes before it was frozen, so new terms need a new time. */
function withFrozenTime({ shards, sharding }: ClusterObservation, before: HibernationStatus, nowMs: number): HibernationStatus {
  const formed = shards.filter(({ shard }) => shard.status.configuration !== undefined);
  const terms = frozenTermsOf(formed, [...(sharding?.list.lost.keys() ?? [])]);
  if (!terms.ok) return { state: 'Archiving', since: before.since, message: terms.reason };
  const frozenTerms = hashOf([terms.value]);
  if (frozenTerms === before.frozenTerms) return before;
  const timesMs = formed.map(({ leader }) => leader?.status.logTimeMs ?? nowMs + CLOCK_MARGIN_MS);
  const frozenTime = new Date(Math.max(...timesMs)).toISOString();
  const message = `rejecting writes, and waiting until the archive reaches ${frozenTime}`;
  return { state: 'Archiving', since: before.since, message, frozenTime, frozenTerms };
}

/** Why waiting would not help; null if it may. */
function obstacleOf({ cluster: { spec, status }, shards }: ClusterObservation): string | null {
  const link = shards[0]?.link;
  const role = link?.ok === true ? link.value.role : status?.sites?.role;
  if (spec.sites !== undefined && (role === 'Standby' || role === 'Fenced')) return 'this site is not the primary';
  const old = shards.flatMap(oldMembersOf).find(({ featureLevelMax }) => featureLevelMax < FREEZE_LEVEL);
  if (old !== undefined) return `members of version ${old.version} cannot reject writes while it catches up`;
  const report = combinedReport(shards);
  if (report?.ok !== true) return status?.backup?.state === 'Failing' ? (report?.reason ?? 'archiving is failing') : null;
  return report.value.problem;
}
