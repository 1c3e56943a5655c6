/** A restore in place gives a cluster with shards a new ID. The archivers of the old ID are gone, so its successor looks after its folder. */
import { CHUNK_PAGES_MAX } from './archive.ts';
import type { Archive, LockedBackup } from './archive.ts';
import { expiredIn } from './timeline.ts';
import type { Timeline } from './timeline.ts';

export class ReplacedClusters {
  /** By cluster ID: the folders that were listed, and whose manifests could all be read. */
  readonly archives = new Map<string, Archive>();
  readonly #whole: Archive;

  constructor(whole: Archive) {
    this.#whole = whole;
  }

  async refresh(clusterIds: readonly string[]): Promise<void> {
    for (const id of this.archives.keys()) if (!clusterIds.includes(id)) this.archives.delete(id);
    for (const id of clusterIds) {
      const archive = this.archives.get(id) ?? this.#whole.reopened();
      const locked: LockedBackup[] = [];
      await archive.refresh(id, (backup) => locked.push(backup), CHUNK_PAGES_MAX);
      // Without its key, a manifest doesn't show whether its backup is kept.
      if (locked.length === 0) this.archives.set(id, archive);
      else this.archives.delete(id);
    }
  }

  /**
   * Deletes all but the kept backups of each cluster whose last time is before `startMs`. Every time needs shard 0, so its archive decides.
   * @param successor the timeline that is being written
   */
  async prune(successor: Timeline, startMs: number, toKeep: readonly string[]): Promise<void> {
    if (successor.backups.length === 0) return;
    for (const [id, archive] of this.archives) {
      if (!archive.timelines.every((timeline) => expiredIn(timeline, startMs, true) === timeline)) continue;
      await archive.releaseHolds(toKeep);
      await archive.removeShards(id);
      await archive.prune(successor, startMs, toKeep);
    }
  }
}
