/** Finds the state of each shard that a restore to a time or a backup needs. One shard is a list of one. */
import { ALL_SLOTS } from '../../base/slots.ts';
import type { Archive, LockedBackup } from './archive.ts';
import { chooseBackup } from './choose-backup.ts';
import type { RestoreTarget } from './choose-backup.ts';
import { Cuts, historiesOf, holdingsOf } from './cut.ts';
import { covers } from './periods.ts';
import { foldersOf, ShardArchives } from './shard-archives.ts';
import type { SourcedPiece } from './shard-archives.ts';
import { endOf } from './shard-ledger.ts';
import type { Summary } from './shard-summary.ts';
import { sourceAfter, sourceOfBackup } from './source.ts';
import type { Source } from './source.ts';
import { folderOf, periodsOf, timeText } from './timeline.ts';
import type { Manifest } from './timeline.ts';

/** A restore of everything fails if it would drop more than this of one shard's archive, besides two intervals between uploads. */
const DROPPED_MS_MAX = 60_000;

/** A consistent state of a whole cluster. */
export interface Cut {
  /** The backup of shard 0 that identifies the cluster. */
  readonly backup: Manifest;
  readonly timeMs: number;
  /** The first one is shard 0, with the names of objects and the keys of etcd. */
  readonly pieces: readonly SourcedPiece[];
  readonly hasContentElsewhere: boolean;
  /** Above all epochs in the archive, which a cluster that is restored in place continues. 1 if there are none. */
  readonly epoch: number;
  readonly archives: ShardArchives;
  /**
   * If the cluster never had several shards: exactly the backup, or the whole log, even where a wrong clock has given entries other
   * times. Several new shards can't use it, because they only agree on a time.
   */
  readonly exact: Source | null;
}

/** Fails rather than leave out a shard. */
export async function findCut(archive: Archive, target: RestoreTarget): Promise<Cut> {
  const locked: LockedBackup[] = [];
  await archive.refresh(target.clusterId, (backup) => locked.push(backup));
  const held = heldAt(archive, target);
  const backup = held ?? (await chooseOrExplain(archive, target, locked));
  const { clusterId } = backup;
  const summaries = await archive.readSummaries(clusterId);
  const epoch = epochAfter(summaries);
  if (held || (target.backup !== undefined && archive.holds.has(backup))) {
    const hold = await archive.holds.read(backup);
    const archives = new ShardArchives(archive, clusterId, hold.content);
    return { ...hold, backup, epoch: Math.max(epoch, hold.epoch), archives, exact: null };
  }
  const cuts = new Cuts(summaries);
  const timeline = archive.timeline(folderOf(backup));
  const namedMs = target.backup === undefined ? target.timeMs : (backup.whole ?? backup).timeMs;
  const timeMs = namedMs ?? (summaries.length > 0 ? latestMs(archive, summaries, cuts) : periodsOf(timeline).at(-1)?.toMs) ?? 0;
  const pieces = cuts.piecesAt(timeMs);
  if (pieces) {
    const archives = new ShardArchives(archive, clusterId, foldersOf(summaries));
    return { backup, timeMs, pieces, epoch, hasContentElsewhere: cuts.hasContentAt(timeMs), archives, exact: null };
  }
  // The state itself shows whether shard 0 was alone before its summary begins.
  if (historiesOf(summaries, 0).some(({ periods }) => (periods[0]?.fromMs ?? Infinity) <= timeMs))
    throw cannotRestore(archive, summaries, cuts, timeMs);
  const exact =
    target.backup === undefined ? sourceAfter(timeline, backup, target.timeMs ?? null, null) : sourceOfBackup(timeline, backup);
  return {
    backup,
    timeMs,
    pieces: [{ shard: 0, folder: timeline.folder, slots: [ALL_SLOTS], timeMs, lastIndex: null }],
    epoch,
    hasContentElsewhere: false,
    archives: new ShardArchives(archive, clusterId, []),
    exact: summaries.length === 0 ? exact : null,
  };
}

export function epochAfter(summaries: readonly Summary[]): number {
  return summaries.length === 0 ? 1 : (holdingsOf(summaries)[0]?.epoch ?? 0) + 2;
}

/** Further shards are restored to the time that shard 0 has reported, also if that is of a kept backup outside the window. */
function heldAt({ timelines, holds }: Archive, { backup, timeMs }: RestoreTarget): Manifest | undefined {
  if (backup !== undefined || timeMs === undefined) return undefined;
  return timelines.flatMap(({ backups }) => backups).find((each) => each.whole?.timeMs === timeMs && holds.has(each));
}

/** The times that shard 0 covers say nothing about the cluster, so the error for a time must not name them. */
async function chooseOrExplain(archive: Archive, target: RestoreTarget, locked: readonly LockedBackup[]): Promise<Manifest> {
  const { timeMs } = target;
  if (timeMs !== undefined && locked.length === 0 && !covers(archive.timelines.flatMap(periodsOf), timeMs)) {
    const backups = archive.timelines.flatMap((timeline) => timeline.backups);
    const newest = backups.sort((left, right) => right.verifiedAtMs - left.verifiedAtMs)[0];
    const summaries = newest ? await archive.readSummaries(newest.clusterId) : [];
    if (summaries.length > 0) throw cannotRestore(archive, summaries, new Cuts(summaries), timeMs);
  }
  return chooseBackup(archive, target, locked);
}

function latestMs(archive: Archive, summaries: readonly Summary[], cuts: Cuts): number {
  const timeMs = cuts.periods.at(-1)?.toMs;
  const newestMs = Math.max(...summaries.map(endOf));
  if (timeMs === undefined)
    throw cannotRestore(
      archive,
      summaries,
      cuts,
      Math.min(...summaries.filter(({ number }) => number === 0).map(endOf), newestMs),
    );
  const shard = cuts.lackingShardAt(timeMs + 1);
  const droppedMsMax = DROPPED_MS_MAX + 2 * Math.max(...summaries.map(({ logIntervalMs }) => logIntervalMs));
  if (newestMs - timeMs <= droppedMsMax && summaries.some(({ number }) => number === shard)) return timeMs;
  throw new Error(
    `cannot restore the writes after ${timeText(timeMs)}: ${lackText(archive, summaries, shard)}; to restore all shards without them, set restoreFrom.time (--time)`,
  );
}

function lackText({ location }: Archive, summaries: readonly Summary[], shard: number | null): string {
  if (shard === null) return 'no archived shard has some of the slots';
  if (summaries.some(({ number }) => number === shard)) return `the archive of shard ${shard} does not cover that time`;
  return `shard ${shard} is missing in ${location}`;
}

function cannotRestore(archive: Archive, summaries: readonly Summary[], cuts: Cuts, timeMs: number): Error {
  const periods = cuts.periods.map(({ fromMs, toMs }) => `${timeText(fromMs)} to ${timeText(toMs)}`);
  const advice =
    periods.length === 0 ? 'no time has all shards' : `restoreFrom.time (--time) must be within ${periods.join(', ')}`;
  return new Error(
    `cannot restore to ${timeText(timeMs)}: ${lackText(archive, summaries, cuts.lackingShardAt(timeMs))}; ${advice}`,
  );
}
