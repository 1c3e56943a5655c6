/** The feature level at which a data folder was last used. It reads a few headers, and changes and locks nothing. */
import { ACTIVE_LEVEL_MIN, FEATURE_LEVEL_MIN } from '../base/build.ts';
import { WAL_FOLDER } from '../replication/log/data-folder.ts';
import type { Disk } from '../replication/log/disk.ts';
import { pathIn } from '../replication/log/durable-file.ts';
import { SavedStates } from '../replication/log/saved-states.ts';
import { readSegmentHeader, SEGMENT_HEADER_BYTES, SEGMENT_SUFFIX } from '../replication/log/segment.ts';

export interface FolderLevel {
  /** The highest that its member had applied. One that was behind, or had just joined, has a lower one than its cluster. */
  readonly featureLevel: number;
  /** A member of this version converts the folder when it starts. No earlier release may open it afterwards. */
  readonly needsConversion: boolean;
}

/** Null if the folder has no readable log or saved state, or doesn't exist. @throws DiskError */
export async function readFolderLevel(disk: Disk): Promise<FolderLevel | null> {
  // A raise takes no checkpoint, and a received snapshot begins no segment, so either may be behind.
  const featureLevel = Math.max(await logLevel(disk), await savedLevel(disk));
  return featureLevel === 0 ? null : { featureLevel, needsConversion: featureLevel < ACTIVE_LEVEL_MIN };
}

async function logLevel(disk: Disk): Promise<number> {
  for (const name of (await disk.list(WAL_FOLDER)).filter((each) => each.endsWith(SEGMENT_SUFFIX)).reverse()) {
    const file = await disk.open(pathIn(WAL_FOLDER, name));
    try {
      const reading = readSegmentHeader(await file.read(0, SEGMENT_HEADER_BYTES), { min: FEATURE_LEVEL_MIN, max: Infinity });
      if (reading.type === 'header') return reading.header.featureLevel;
    } finally {
      await file.close();
    }
  }
  return 0;
}

/** As in `SavedStates.newest`, a checkpoint only counts once the snapshot with its index is gone. */
async function savedLevel(disk: Disk): Promise<number> {
  const saved = new SavedStates(disk, () => undefined);
  const [checkpoint, snapshot] = [await saved.checkpoints.newestHeader(), await saved.snapshots.newestHeader()];
  return (checkpoint && checkpoint.base.index > (snapshot?.base.index ?? -1) ? checkpoint : snapshot)?.featureLevel ?? 0;
}
