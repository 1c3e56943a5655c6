/**
 * A rebuild gives a cluster a new ID, and so does a restore in place with shards. The archivers of the old ID are gone, so its successor
 * looks after its folder. An empty object `successors/<successor>/<time>-<predecessor>` remembers that beyond the next rebuild. Its time is
 * that of the successor's first verified backup: a cluster that has written later is running elsewhere, and was not replaced.
 */
import { CHUNK_PAGES_MAX } from './archive.ts';
import type { Archive, LockedBackup } from './archive.ts';
import { expiredIn } from './timeline.ts';
import type { Timeline } from './timeline.ts';

const FOLDER = 'successors/';
const NAME = /^successors\/([^/]+)\/(\d+)-([^/]+)$/;

interface Succession {
  readonly successor: string;
  readonly sinceMs: number;
  readonly predecessor: string;
}

/** All that are linked to these, in either direction: after a restore of an earlier cluster, the later ones are replaced, too. */
function relativesOf(ids: readonly string[], successions: readonly Succession[]): ReadonlySet<string> {
  const found = new Set(ids);
  for (const id of found)
    for (const { successor, predecessor } of successions)
      if (id === successor || id === predecessor) found.add(successor).add(predecessor);
  return found;
}

export class ReplacedClusters {
  /** By cluster ID: the folders that were listed, and whose manifests could all be read. Those that the operator names come first. */
  archives: ReadonlyMap<string, Archive> = new Map();
  readonly #whole: Archive;
  /** Those of this cluster. */
  #recorded: readonly Succession[] = [];
  #named: readonly string[] = [];

  constructor(whole: Archive) {
    this.#whole = whole;
  }

  /** @param named by the operator */
  async refresh(ownId: string, named: readonly string[]): Promise<void> {
    const all = (await this.#whole.marks.list(FOLDER)).flatMap((name) => {
      const [, successor, time, predecessor = ''] = NAME.exec(name) ?? [];
      return successor === undefined ? [] : { successor, sinceMs: Number(time), predecessor };
    });
    const archives = new Map<string, Archive>();
    for (const id of relativesOf([...named, ownId], all)) {
      if (id === ownId) continue;
      const archive = this.archives.get(id) ?? this.#whole.reopened();
      const locked: LockedBackup[] = [];
      await archive.refresh(id, (backup) => locked.push(backup), CHUNK_PAGES_MAX);
      // Without its key, a manifest doesn't show whether its backup is kept.
      if (locked.length === 0) archives.set(id, archive);
    }
    this.archives = archives;
    this.#recorded = all.filter(({ successor }) => successor === ownId);
    this.#named = named.filter((id) => id !== ownId);
  }

  /**
   * Deletes all but the kept backups of each cluster whose last time is before `startMs`. Every time needs shard 0, so its archive decides.
   * @param successor the timeline that is being written
   */
  async prune(successor: Timeline, startMs: number, toKeep: readonly string[]): Promise<void> {
    const [first] = successor.backups;
    if (!first) return;
    const sinceMs = this.#recorded[0]?.sinceMs ?? Math.max(first.timeMs, first.verifiedAtMs);
    const isNew = (id: string): boolean => !this.#recorded.some(({ predecessor }) => predecessor === id);
    const added = this.#named.filter((id) => isNew(id) && this.archives.get(id)?.timelines.length !== 0);
    for (const id of added) await this.#whole.marks.put(`${FOLDER}${first.clusterId}/${sinceMs}-${id}`, Buffer.alloc(0));
    // Without a predecessor here, its relatives are clusters that were restored from it.
    if (this.#recorded.length + added.length === 0) return;
    const endMs = Math.min(startMs, sinceMs + 1);
    for (const [id, archive] of this.archives) {
      if (!archive.timelines.every((timeline) => expiredIn(timeline, endMs, true) === timeline)) continue;
      await archive.releaseHolds(toKeep);
      await archive.removeShards(id);
      await archive.prune(successor, startMs, toKeep);
    }
  }
}
