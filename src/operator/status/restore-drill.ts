/** `status.restoreDrill`, and what the archiver is asked to do for drills and for a restore in place. */
import { REPLACED_CLUSTERS_MAX } from '../../api/archiver-calls.ts';
import type { ArchiverReport, CheckRequest, StandingRequests } from '../../api/archiver-calls.ts';
import type { RestoreDrillStatus } from '../../api/restore-fields.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';
import { answerOf } from '../plan/observation.ts';
import type { Observation } from '../plan/observation.ts';
import { misfitOf } from '../plan/backups/restore-fit.ts';
import type { NewMembers } from '../plan/backups/restore-fit.ts';
import { replacedClusterIds } from '../plan/backups/restore-in-place.ts';
import { nextTimeMs } from '../plan/backups/schedule.ts';
import { sizeKept } from '../plan/volumes/volume-size.ts';
import { originOf } from '../render/restore-source.ts';
import { truncate } from './text.ts';

/** A failed drill is repeated after this time, so that its alert ends soon after the repair. */
export const DRILL_RETRY_MS = 3_600_000;
const MESSAGE_CHARACTERS_MAX = 1024;

/** They follow from the resource alone, so every call to the archiver repeats them, and either side can restart. */
export function standingRequests(cluster: StorageCluster, nowMs: number): StandingRequests {
  // The archiver only finds the predecessor if that has written to the same folder.
  const predecessor = cluster.status?.restore?.state === 'Completed' ? cluster.status.restore.clusterId : undefined;
  const replacedClusters = [...new Set([...replacedClusterIds(cluster), ...(predecessor ? [predecessor] : [])])].slice(
    -REPLACED_CLUSTERS_MAX,
  );
  const isUrgent = cluster.status?.hibernation?.state === 'Archiving';
  return {
    ...checkRequests(cluster, nowMs),
    origin: originOf(cluster),
    ...(isUrgent && { isUrgent }),
    ...(replacedClusters.length > 0 && { replacedClusters }),
  };
}

function checkRequests({ spec, status = {} }: StorageCluster, nowMs: number): StandingRequests {
  const { restoreInPlace: restore, restoreDrill, backup } = status;
  if (restore && ['Checking', 'Frozen', 'Deleting'].includes(restore.state)) {
    const { finalBackupUid: uid, finalBackup: name = '' } = restore;
    const check: CheckRequest = {
      id: restore.request,
      ...restore.point,
      shards: spec.shards,
      ownClusterId: status.clusterId,
      keepsFiles: true,
    };
    return { check, ...(restore.state === 'Frozen' && uid !== undefined && { finalBackup: { uid, name } }) };
  }
  const id = spec.backup?.drill && backup?.lastBackupTime !== undefined ? restoreDrill?.nextTime : undefined;
  return id !== undefined && Date.parse(id) <= nowMs ? { check: { id, shards: spec.shards } } : {};
}

export function drillStatus(
  { shard, members }: Observation,
  report: ArchiverReport | undefined,
  nowMs: number,
): RestoreDrillStatus | undefined {
  const { cluster } = shard;
  const { spec, status } = cluster;
  const drill = spec.backup?.drill;
  if (drill === undefined) return undefined;
  // A rebuild only has the manifest, not the claims that were enlarged since.
  const rebuilt = { cluster, volumeSize: sizeKept(shard), oldMembers: members.flatMap((member) => answerOf(member) ?? []) };
  const last = lastDrill(status?.restoreDrill ?? {}, report, rebuilt);
  const endMs = last.time === undefined ? nowMs : Date.parse(last.time) + 1000 * (last.durationSeconds ?? 0);
  const next = nextTimeMs(drill, endMs, 'spec.backup.drill');
  if (!next.ok) return { result: 'Failed', message: truncate(next.reason, MESSAGE_CHARACTERS_MAX) };
  // Without an archiver, the drill would soon count as overdue.
  if (spec.hibernate) return last.time === undefined ? undefined : { ...last, nextTime: undefined };
  if (last.time === undefined) return { nextTime: last.nextTime ?? timestampOf(nowMs) };
  return { ...last, nextTime: timestampOf(Math.min(next.value, last.result === 'Failed' ? endMs + DRILL_RETRY_MS : Infinity)) };
}

function lastDrill(before: RestoreDrillStatus, report: ArchiverReport | undefined, rebuilt: NewMembers): RestoreDrillStatus {
  const check = report?.check;
  if (!check || check.id !== before.nextTime) return before;
  const { id, startedTime, durationMs, restoredTime, keys } = check;
  const misfit = misfitOf(rebuilt, check);
  const problem = check.problem ?? (misfit && `a rebuild from this manifest would fail: ${misfit}`);
  // The ID of a drill is its due time, so the next one must be later, whatever the archiver's clock says.
  const timing = {
    time: timestampOf(Math.max(Date.parse(id), Date.parse(startedTime))),
    durationSeconds: Math.ceil(durationMs / 1000),
  };
  if (problem !== null) return { result: 'Failed', message: truncate(problem, MESSAGE_CHARACTERS_MAX), ...timing };
  return { result: 'Passed', ...timing, restoredTime, keys };
}
