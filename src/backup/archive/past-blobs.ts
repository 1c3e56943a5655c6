/** Follows the blobs that shard 0 had at an earlier time through its archive. It needs memory for one copy of the data. */
import type { SpaceView } from '../../base/space.ts';
import { locationOfBlob } from '../../interfaces/s3/objects/locations.ts';
import { locatedBlobs } from '../../interfaces/s3/objects/relocation.ts';
import type { LocatedBlob } from '../../interfaces/s3/objects/relocation.ts';
import type { Archive } from './archive.ts';
import { covers } from './periods.ts';
import { Replay } from './replay.ts';
import { applyLog } from './source.ts';
import { ArchiveDamagedError, KeyMissingError } from './store.ts';
import { periodsOf } from './timeline.ts';
import type { Timeline } from './timeline.ts';

export interface PastBlobs {
  /** Some of the selected blobs were in use up to this time. */
  readonly throughMs: number;
  /** Empty if all of them were deleted then. Otherwise, the log ends before that, and these may still be in use. */
  readonly left: readonly LocatedBlob[];
}

export const isInUse = (objects: SpaceView, { id, copy }: LocatedBlob): boolean => locationOfBlob(objects, id)?.copy === copy;

const isUnreadable = (error: unknown): boolean => error instanceof ArchiveDamagedError || error instanceof KeyMissingError;

/** Null if `select` returns none of the blobs of that time, or no state from then on can be restored. */
export async function followBlobs(
  archive: Archive,
  timeMs: number,
  select: (blobs: readonly LocatedBlob[]) => Promise<readonly LocatedBlob[]>,
): Promise<PastBlobs | null> {
  const timeline = archive.timelines.findLast((each) => covers(periodsOf(each), timeMs));
  const replay = timeline && (await firstStateFrom(archive, timeline, timeMs));
  if (!replay) return null;
  const left = [...(await select(locatedBlobs(replay.objects)))];
  if (left.length === 0) return null;
  let throughMs = timeMs;
  replay.onEntry = (entry) => {
    if (left.length > 0) throughMs = Math.max(throughMs, entry.timeMs - 1);
    // Only the last deletion matters, so it is enough to watch one blob at a time.
    for (let blob = left.at(-1); blob && !isInUse(replay.objects, blob); blob = left.at(-1)) left.pop();
  };
  try {
    for (const span of replay.segments(timeline)) {
      await replay.apply(span);
      if (left.length === 0) break;
    }
  } catch (error) {
    if (!isUnreadable(error)) throw error;
  }
  return { throughMs, left };
}

/** The state at this time or, if its files are damaged, that of the next backup. */
async function firstStateFrom(archive: Archive, { backups, segments }: Timeline, timeMs: number): Promise<Replay | null> {
  const first = backups.findLastIndex((backup) => backup.timeMs <= timeMs);
  for (const backup of backups.slice(Math.max(0, first))) {
    try {
      const replay = await Replay.of(archive, backup, true);
      await applyLog(replay, { backups: [backup], segments, untilMs: timeMs, lastIndex: null });
      return replay;
    } catch (error) {
      if (!isUnreadable(error)) throw error;
    }
  }
  return null;
}
