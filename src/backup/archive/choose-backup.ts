/** Finds the backup of shard 0 that a restore starts from. It fails rather than choose anything but the requested data. */
import { EMPTY_ARCHIVE_CODE } from '../../api/archiver-calls.ts';
import type { Archive, LockedBackup } from './archive.ts';
import { allBackupsOf, endsWithGap, folderOf, generationIn, periodsOf, timeText } from './timeline.ts';
import type { Manifest, Timeline } from './timeline.ts';

const LISTED_BACKUPS_MAX = 5;

/** Without a time and a backup: everything. */
export interface RestoreTarget {
  readonly clusterId?: string | undefined;
  readonly timeMs?: number | undefined;
  /** A name or an ID. */
  readonly backup?: string | undefined;
}

/** Nothing was ever archived there. The operator may then create an empty cluster. */
export class EmptyArchiveError extends Error {
  readonly code = EMPTY_ARCHIVE_CODE;

  constructor(location: string) {
    super(`${location} has no verified backup; check the storage and the name of the cluster`);
  }
}

export function chooseBackup(archive: Archive, target: RestoreTarget, locked: readonly LockedBackup[] = []): Manifest {
  const fail = (reason: string): Error => new Error(`${reason}; ${contentsText(archive)}`);
  // IDs come first: whoever has the admin token can request a backup with any name.
  const identified = archive.timelines.flatMap(allBackupsOf).find(({ id }) => id === target.backup);
  if (identified) return identified;
  const last = target.backup === undefined && target.timeMs === undefined ? lastCluster(archive) : null;
  const candidates = archive.timelines
    .flatMap((timeline) => baseIn(timeline, target) ?? [])
    .filter(({ clusterId }) => last === null || clusterId === last.clusterId);
  // After a recovery, the newer generation decides what happened.
  const chosen = candidates
    .sort((left, right) => left.generation.number - right.generation.number || left.timeMs - right.timeMs)
    .at(-1);
  const needed = locked.find(
    ({ folder, startedAtMs }) =>
      !chosen || startedAtMs >= (generationIn(folder, chosen.clusterId) === null ? (last?.verifiedAtMs ?? 0) : chosen.timeMs),
  );
  if (needed) throw needed.error;
  if (archive.timelines.length === 0) throw new EmptyArchiveError(archive.location);
  if (archive.timelines.every(({ backups }) => backups.length === 0))
    throw new Error(`${archive.location} has no verified backup, but files of damaged or unfinished ones`);
  if (!chosen && target.backup !== undefined)
    throw fail(`backup ${target.backup} not found; check restoreFrom.backup (${namesText(archive)})`);
  if (!chosen)
    throw fail(
      target.timeMs === undefined
        ? 'nothing to restore'
        : `cannot restore to ${timeText(target.timeMs)}: restoreFrom.time (--time) is outside the archive`,
    );
  if (candidates.some(({ clusterId }) => clusterId !== chosen.clusterId))
    throw fail('several clusters match, so set the cluster ID in restoreFrom.clusterId (--cluster-id)');
  if (target.backup !== undefined) requireOneRequest(archive, target.backup, chosen);
  const later = last && laterClusterWithoutBackup(archive, chosen);
  if (later) throw fail(`cluster ${later} wrote last, but has no intact backup; to restore an earlier one, set its cluster ID`);
  if (target.backup === undefined && target.timeMs === undefined && hasUnreachableLog(archive, chosen)) {
    const time = timeText(periodsOf(archive.timeline(folderOf(chosen))).at(-1)?.toMs ?? chosen.timeMs);
    throw fail(
      `the writes after ${time} follow a gap in the log and cannot be restored; to restore without them, set a time in restoreFrom.time (--time)`,
    );
  }
  return chosen;
}

/** A Backup that is deleted and created again, as by Velero or Argo CD, gets newer data under the same name. */
function requireOneRequest({ timelines }: Archive, name: string, chosen: Manifest): void {
  const uidsOf = ({ requests }: Manifest): readonly string[] => requests.flatMap((each) => (each.name === name ? each.uid : []));
  const named = timelines.flatMap(allBackupsOf).filter((backup) => uidsOf(backup).length > 0);
  // Two archivers may answer the same request, and either backup will do.
  if (named.every((backup) => uidsOf(backup).some((uid) => uidsOf(chosen).includes(uid)))) return;
  const choices = named
    .sort((left, right) => left.timeMs - right.timeMs)
    .map((backup) => `${backup.id} (${timeText((backup.whole ?? backup).timeMs)})`);
  throw new Error(
    `${named.length} backups have the name ${name}; set restoreFrom.backup (--backup) to one of the IDs ${choices.join(', ')}`,
  );
}

/**
 * The first backup of the cluster that began after all others had ended, as each rebuild does. Null if the last two wrote at the
 * same time: then only a person knows which one counts.
 */
function lastCluster({ timelines }: Archive): Manifest | null {
  const backups = timelines.flatMap((timeline) => timeline.backups).sort((left, right) => left.verifiedAtMs - right.verifiedAtMs);
  const first = backups.find(({ clusterId }) => clusterId === backups.at(-1)?.clusterId);
  if (first === undefined) return null;
  const others = timelines.filter(({ folder }) => generationIn(folder, first.clusterId) === null);
  return others.flatMap(periodsOf).every(({ toMs }) => toMs <= first.verifiedAtMs) ? first : null;
}

/** Restoring the cluster before it would silently go back in time. */
function laterClusterWithoutBackup({ timelines }: Archive, chosen: Manifest): string | undefined {
  const isChosen = ({ folder }: Timeline): boolean => generationIn(folder, chosen.clusterId) !== null;
  const endOf = ({ segments }: Timeline): number => segments.reduce((latest, { throughMs }) => Math.max(latest, throughMs), 0);
  const chosenEndMs = Math.max(chosen.verifiedAtMs, ...timelines.filter(isChosen).map(endOf));
  return timelines.find((timeline) => !isChosen(timeline) && endOf(timeline) > chosenEndMs)?.folder.split('/')[0];
}

/** After a recovery, the log of the new generation is archived before its first backup. */
function hasUnreachableLog(archive: Archive, newest: Manifest): boolean {
  const isLater = ({ folder }: Timeline): boolean => (generationIn(folder, newest.clusterId) ?? 0) > newest.generation.number;
  return endsWithGap(archive.timeline(folderOf(newest))) || archive.timelines.some(isLater);
}

function baseIn(timeline: Timeline, { backup, timeMs }: RestoreTarget): Manifest | undefined {
  const { backups } = timeline;
  if (backup !== undefined)
    return allBackupsOf(timeline).findLast(({ requests }) => requests.some(({ name }) => name === backup));
  if (timeMs === undefined) return backups.at(-1);
  const isCovered = periodsOf(timeline).some(({ fromMs, toMs }) => fromMs <= timeMs && timeMs <= toMs);
  return isCovered ? backups.findLast((manifest) => manifest.timeMs <= timeMs) : undefined;
}

function namesText({ timelines }: Archive): string {
  const backups = timelines.flatMap(allBackupsOf).sort((left, right) => right.timeMs - left.timeMs);
  const names = backups.flatMap(({ id, requests }) => (requests.length === 0 ? id : requests.map(({ name }) => name)));
  return `the newest are ${names.slice(0, LISTED_BACKUPS_MAX).join(', ')}`;
}

function contentsText({ timelines, location }: Archive): string {
  const periods = timelines.flatMap((timeline) =>
    periodsOf(timeline).map(
      ({ fromMs, toMs }) => `${timeText(fromMs)} to ${timeText(toMs)} of cluster ${timeline.backups[0]?.clusterId ?? ''}`,
    ),
  );
  return periods.length === 0 ? `${location} has no verified backup` : `the archive covers ${periods.join(', ')}`;
}
