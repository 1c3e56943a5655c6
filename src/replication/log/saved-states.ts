/** The files from which a member's log continues: checkpoints, and the snapshots of earlier releases. Both have the same framing. */
import { SNAPSHOTS_FOLDER } from './data-folder.ts';
import type { Disk } from './disk.ts';
import { openSnapshotFiles, SnapshotFiles } from './snapshot-files.ts';
import type { SnapshotFilesOptions, StoredSnapshot } from './snapshot-files.ts';

export const CHECKPOINT_SUFFIX = '.checkpoint';

export class SavedStates {
  readonly snapshots: SnapshotFiles;
  readonly checkpoints: SnapshotFiles;
  /** Only the header of a state that was deleted to make room for a copy, until that has arrived. */
  readonly discarded: SnapshotFiles;

  /** This changes nothing on disk. */
  constructor(disk: Disk, damaged: NonNullable<SnapshotFilesOptions['damaged']>) {
    this.snapshots = new SnapshotFiles({ disk, folder: SNAPSHOTS_FOLDER, damaged });
    this.checkpoints = new SnapshotFiles({ disk, folder: SNAPSHOTS_FOLDER, damaged, suffix: CHECKPOINT_SUFFIX });
    this.discarded = new SnapshotFiles({ disk, folder: SNAPSHOTS_FOLDER, damaged, suffix: '.discarded' });
  }

  /** For the member itself: it first deletes what a crash has left. */
  static async open(disk: Disk, damaged: NonNullable<SnapshotFilesOptions['damaged']>): Promise<SavedStates> {
    await openSnapshotFiles({ disk, folder: SNAPSHOTS_FOLDER });
    return new SavedStates(disk, damaged);
  }

  /** Of two with the same index, the snapshot counts: it may have come to replace damaged pages. @throws DiskError */
  async newest(): Promise<{ readonly source: StoredSnapshot | null; readonly isCheckpoint: boolean }> {
    const [checkpoint, snapshot] = [await this.checkpoints.newest(), await this.snapshots.newest()];
    const isCheckpoint = checkpoint !== null && checkpoint.header.base.index > (snapshot?.header.base.index ?? -1);
    return { source: isCheckpoint ? checkpoint : snapshot, isCheckpoint };
  }
}
