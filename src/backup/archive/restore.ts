/** Restores an archive to a time or a backup. It only reads the archive, and fails rather than return anything but the requested data. */
import { createHash } from 'node:crypto';
import { ADMIN_PATHS, RESTORE_DATA_BYTES } from '../../api/admin-calls.ts';
import type { RestoreRequest } from '../../api/admin-calls.ts';
import { EMPTY_ARCHIVE } from '../../api/archiver-calls.ts';
import { chunksOf, nameOf } from '../../s3/chunks/blocks.ts';
import { encodeBatch } from '../../store/batch-codec.ts';
import { applyOffline, removalOperations } from '../offline-spaces.ts';
import { blobPages, blobText, ownersOf } from '../../s3/objects/contents.ts';
import type { BlobOwner } from '../../s3/objects/contents.ts';
import { hasContentElsewhere } from '../../s3/objects/locations.ts';
import { FEATURE_LEVEL_MAX } from '../../base/build.ts';
import { mapConcurrently } from '../../base/semaphore.ts';
import type { Archive, LockedBackup } from './archive.ts';
import { CHUNKS_IN_TRANSIT_MAX } from './chunk-copier.ts';
import type { MemberClient } from './member-client.ts';
import { Replay } from './replay.ts';
import { ArchiveDamagedError } from './store.ts';
import { endsWithGap, folderOf, generationIn, periodsOf, restorablePart, runsOf, timeText } from './timeline.ts';
import type { Manifest, Timeline } from './timeline.ts';

const LISTED_BACKUPS_MAX = 5;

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
      await applyLog(replay, restorablePart(archive.timeline(folderOf(chosen))), target.timeMs ?? Infinity);
    } catch (error) {
      // Only a failed read leaves the state as it was.
      if (error instanceof ArchiveDamagedError || replay.state.featureLevel > FEATURE_LEVEL_MAX) progress.replay = null;
      throw error;
    }
    replay.throughMs = target.timeMs ?? replay.throughMs;
  }
  progress.replay = null;
  if (replay.state.shard?.isSharded || hasContentElsewhere(replay.objects))
    throw new Error('the cluster had several shards at that time, and the archive has only the first');
  // The clients of blocked commands are gone. A restored BLPOP would take the next element, and nobody would receive it.
  const operations = [...replay.state.waitingMembers].map((member) => ({
    type: 'forget-waiters' as const,
    member,
    currentProcess: 0,
  }));
  if (operations.length > 0) replay.state.apply(++replay.index, encodeBatch({ timeMs: replay.state.timeMs, operations }));
  return replay;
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
    return await Replay.of(archive, backup);
  } catch (error) {
    if (!next || !(error instanceof ArchiveDamagedError)) throw error;
    return firstIntact(archive, next, others);
  }
}

/** Reads on to the first later entry, because a clock that was ahead makes the state look complete too early. */
async function applyLog(replay: Replay, timeline: Timeline, untilMs: number): Promise<void> {
  for (const span of replay.segments(timeline)) {
    const { index, throughMs } = replay;
    const looksComplete = Math.min(throughMs, span.throughMs) >= untilMs;
    if (looksComplete && span.last === index) continue;
    try {
      if (!(await replay.apply(span, untilMs))) return;
    } catch (error) {
      // The time just before a damaged segment must stay restorable.
      if (looksComplete && replay.index === index && error instanceof ArchiveDamagedError) return;
      throw error;
    }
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
  if (archive.timelines.length === 0) throw new Error(`${archive.location} ${EMPTY_ARCHIVE}`);
  if (archive.timelines.every(({ backups }) => backups.length === 0))
    throw new Error(`${archive.location} has no verified backup, but files of damaged or unfinished ones`);
  if (!chosen && target.backup !== undefined) throw fail(`backup ${target.backup} not found (${namesText(archive)})`);
  if (!chosen) throw fail(target.timeMs === undefined ? 'nothing to restore' : `cannot restore to ${timeText(target.timeMs)}`);
  if (candidates.some(({ clusterId }) => clusterId !== chosen.clusterId))
    throw fail('several clusters match, so set the cluster ID');
  const later = last && laterClusterWithoutBackup(archive, chosen);
  if (later) throw fail(`cluster ${later} wrote last, but has no intact backup; to restore an earlier one, set its cluster ID`);
  if (target.backup === undefined && target.timeMs === undefined && hasUnreachableLog(archive, chosen)) {
    throw fail('the newest writes follow a gap in the log and cannot be restored, so set a time');
  }
  return chosen;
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

type NewCluster = Pick<RestoreRequest, 'memberId' | 'clusterId' | 'protocol'>;

export interface ChunkTransfer {
  readonly archive: Archive;
  readonly member: MemberClient;
  readonly cluster: NewCluster;
  readonly skipsDamaged: boolean;
  /** The chunks that the member already has. A retry continues with the others. */
  readonly sent: Set<string>;
}

/** Sends the content of all objects. Returns the damaged objects, which it has removed from the state. */
export async function sendChunks(replay: Replay, transfer: ChunkTransfer): Promise<readonly BlobOwner[]> {
  const { archive, member, cluster, skipsDamaged, sent } = transfer;
  const [{ memberId, clusterId }, { state, objects }] = [cluster, replay];
  if (objects.table('blobs').size === 0) return [];
  // Fail before the long transfer if the member has too little memory.
  await member.post(ADMIN_PATHS.restoreData, { memberId, dataBytes: state.dataBytes, offset: 0, bytes: '' });
  const damaged = new Set<string>();
  for (const blobs of blobPages(objects)) {
    const chunks = blobs.flatMap(chunksOf).filter((chunk) => !sent.has(nameOf(chunk)));
    await mapConcurrently(chunks, CHUNKS_IN_TRANSIT_MAX, async (chunk) => {
      try {
        await member.restoreChunk({ memberId, clusterId, ...chunk }, await archive.chunks.read(folderOf(replay.backup), chunk));
        sent.add(nameOf(chunk));
      } catch (cause) {
        if (!(cause instanceof ArchiveDamagedError)) throw cause;
        damaged.add(chunk.blob);
        if (skipsDamaged) return;
        const advice = 'to restore the other objects, set damagedObjects (--damaged-objects) to Skip';
        throw new Error(`cannot restore ${blobText(objects, chunk.blob)}: ${cause.message}; ${advice}`, { cause });
      }
    });
  }
  if (damaged.size === 0) return [];
  const skipped = ownersOf(objects, (id) => damaged.has(id));
  applyOffline(state, ++replay.index, removalOperations(skipped));
  return skipped;
}

/** Makes an empty member the only member of a new cluster with this data. Call `sendChunks` first. */
export async function sendToMember({ state, index }: Replay, member: MemberClient, cluster: NewCluster): Promise<void> {
  const digest = createHash('sha256');
  let offset = 0;
  for (const chunk of state.chunks()) {
    digest.update(chunk);
    for (let at = 0; at < chunk.length; at += RESTORE_DATA_BYTES) {
      const bytes = chunk.toString('base64', at, at + RESTORE_DATA_BYTES);
      await member.post(ADMIN_PATHS.restoreData, {
        memberId: cluster.memberId,
        dataBytes: state.dataBytes,
        offset: offset + at,
        bytes,
      });
    }
    offset += chunk.length;
  }
  await member.post(ADMIN_PATHS.restore, { ...cluster, index, sha256: digest.digest('hex') });
}
