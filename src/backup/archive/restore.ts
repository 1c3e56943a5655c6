/** Restores an archive to a time or a backup. It only reads the archive, and fails rather than return anything but the requested data. */
import { EMPTY_ARCHIVE, EMPTY_ARCHIVE_CODE } from '../../api/archiver-calls.ts';
import { encodeBatch } from '../../store/batch-codec.ts';
import { hasContentElsewhere } from '../../s3/objects/locations.ts';
import { FEATURE_LEVEL_MAX } from '../../base/build.ts';
import { ALL_SLOTS } from '../../base/slots.ts';
import type { Archive, LockedBackup } from './archive.ts';
import type { ShardData } from './transfer.ts';
import { Replay } from './replay.ts';
import { ArchiveDamagedError } from './store.ts';
import { endsWithGap, folderOf, generationIn, periodsOf, restorablePart, runsOf, timeText } from './timeline.ts';
import type { Manifest, Timeline } from './timeline.ts';

const LISTED_BACKUPS_MAX = 5;

export const NOT_ALL_SHARDS =
  'the cluster had several shards at that time, but the archive lacks their summaries; set an earlier time';

/** Without a time and a backup: everything. */
export interface RestoreTarget {
  readonly clusterId?: string | undefined;
  readonly timeMs?: number | undefined;
  /** A name or an ID. */
  readonly backup?: string | undefined;
}

/** Pass the same value to each attempt, so that it continues with the segment at which the storage failed. */
export interface RestoreProgress {
  replay: Replay | null;
}

/** For a cluster that had one shard at that time; cluster-restore.ts handles all. */
export async function restore(
  archive: Archive,
  target: RestoreTarget,
  progress: RestoreProgress = { replay: null },
): Promise<Replay> {
  const locked: LockedBackup[] = [];
  await archive.refresh(target.clusterId, (backup) => locked.push(backup));
  const chosen = chooseBackup(archive, target, locked);
  if (progress.replay?.backup.id !== chosen.id) progress.replay = null;
  const replay = (progress.replay ??= await firstIntact(
    archive,
    chosen,
    target.backup === undefined ? substitutesFor(archive, chosen) : [],
  ));
  if (target.backup === undefined) {
    try {
      await applyLog(replay, archive.timeline(folderOf(chosen)), target.timeMs ?? Infinity);
    } catch (error) {
      // Only a failed read leaves the state as it was.
      if (error instanceof ArchiveDamagedError || replay.state.featureLevel > FEATURE_LEVEL_MAX) progress.replay = null;
      throw error;
    }
    replay.throughMs = target.timeMs ?? replay.throughMs;
  }
  progress.replay = null;
  if (replay.state.shard?.isSharded || hasContentElsewhere(replay.objects)) throw new Error(NOT_ALL_SHARDS);
  // The clients of blocked commands are gone. A restored BLPOP would take the next element, and nobody would receive it.
  const operations = [...replay.state.waitingMembers].map((member) => ({
    type: 'forget-waiters' as const,
    member,
    currentProcess: 0,
  }));
  if (operations.length > 0) replay.state.apply(++replay.index, encodeBatch({ timeMs: replay.state.timeMs, operations }));
  return replay;
}

/** If the snapshot is damaged, starts from an earlier one. So apply the log afterwards. */
export async function replayOf(archive: Archive, backup: Manifest): Promise<Replay> {
  return firstIntact(archive, backup, substitutesFor(archive, backup));
}

/** Earlier backups from which the log leads to this one, newest first. */
function substitutesFor(archive: Archive, backup: Manifest): readonly Manifest[] {
  const timeline = archive.timeline(folderOf(backup));
  const { after = backup.index } = runsOf(restorablePart(timeline)).find(({ last }) => last >= backup.index) ?? {};
  const earlier = timeline.backups.slice(0, timeline.backups.indexOf(backup));
  return earlier.filter(({ index }) => index >= after).reverse();
}

async function firstIntact(archive: Archive, backup: Manifest, [next, ...others]: readonly Manifest[]): Promise<Replay> {
  try {
    return await Replay.of(archive, backup, true);
  } catch (error) {
    if (!next || !(error instanceof ArchiveDamagedError)) throw error;
    return firstIntact(archive, next, others);
  }
}

/** Reads on to the first later entry, because a clock that was ahead makes the state look complete too early. */
export async function applyLog(replay: Replay, timeline: Timeline, untilMs: number, lastIndex = Infinity): Promise<void> {
  for (const span of replay.segments(restorablePart(timeline))) {
    const { index, throughMs } = replay;
    const looksComplete = Math.min(throughMs, span.throughMs) >= untilMs;
    if (looksComplete && span.last === index) continue;
    try {
      if (!(await replay.apply(span, untilMs, lastIndex))) return;
    } catch (error) {
      // The time just before a damaged segment must stay restorable.
      if (looksComplete && replay.index === index && error instanceof ArchiveDamagedError) return;
      throw error;
    }
  }
}

/** Nothing was ever archived there. The operator may then create an empty cluster. */
export class EmptyArchiveError extends Error {
  readonly code = EMPTY_ARCHIVE_CODE;

  constructor(location: string) {
    super(`${location} ${EMPTY_ARCHIVE}`);
  }
}

export function chooseBackup(archive: Archive, target: RestoreTarget, locked: readonly LockedBackup[] = []): Manifest {
  const fail = (reason: string): Error => new Error(`${reason}; ${contentsText(archive)}`);
  // IDs come first: whoever has the admin token can request a backup with any name.
  const identified = archive.timelines.flatMap(({ backups }) => backups).find(({ id }) => id === target.backup);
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
    throw fail('the newest writes follow a gap in the log and cannot be restored, so set a time');
  }
  return chosen;
}

/** A Backup that is deleted and created again, as by Velero or Argo CD, gets newer data under the same name. */
function requireOneRequest({ timelines }: Archive, name: string, chosen: Manifest): void {
  const uidsOf = ({ requests }: Manifest): readonly string[] => requests.flatMap((each) => (each.name === name ? each.uid : []));
  const named = timelines.flatMap(({ backups }) => backups.filter((backup) => uidsOf(backup).length > 0));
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
  if (backup !== undefined) return backups.findLast(({ requests }) => requests.some(({ name }) => name === backup));
  if (timeMs === undefined) return backups.at(-1);
  const isCovered = periodsOf(timeline).some(({ fromMs, toMs }) => fromMs <= timeMs && timeMs <= toMs);
  return isCovered ? backups.findLast((manifest) => manifest.timeMs <= timeMs) : undefined;
}

function namesText({ timelines }: Archive): string {
  const backups = timelines.flatMap((timeline) => timeline.backups).sort((left, right) => right.timeMs - left.timeMs);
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

/** The data for a cluster with one shard. */
export function dataOf(archive: Archive, { state, index, backup }: Replay): ShardData {
  return {
    first: { state, index, slots: [ALL_SLOTS] },
    readChunk: (chunk) => archive.chunks.read(folderOf(backup), chunk),
    further: [],
  };
}
