/** Decides how much of the log stays on disk for other members, the archiver and the link (rule S17), and reads it for the core. */
import type { NodeLimits } from '../../api/node-settings.ts';
import type { MemberId } from '../../base/ids.ts';
import type { EntriesToRead } from '../../replication/consensus/core.ts';
import { DiskError } from '../../replication/log/disk.ts';
import type { WriteAheadLog } from '../../replication/log/types.ts';
import type { Log } from '../status/log.ts';
import type { Replica } from '../replica/replica.ts';
import type { CopySources } from './sources.ts';
import type { BackgroundSpace } from '../volume/space.ts';

/** Beyond this many segments and twice the data, a snapshot is faster. */
const WORTHWHILE_SEGMENTS = 64;
/** A follower doesn't know when a member that was away has caught up, but may become its leader. */
const RETURNED_MS = 60_000;

export interface LogKeeperParts {
  readonly replica: Replica;
  readonly kept: WriteAheadLog['kept'];
  readonly copies: CopySources;
  readonly space: BackgroundSpace;
  readonly limits: NodeLimits;
  readonly log: Log;
}

export class LogKeeper {
  readonly #parts: LogKeeperParts;
  /** Where the log in memory began when a member went away, and when it was last missed. */
  readonly #absences = new Map<MemberId, { readonly after: number; readonly atMs: number }>();
  #isTrimming = false;

  constructor(parts: LogKeeperParts) {
    this.#parts = parts;
  }

  get bytesMax(): number {
    return Math.min(this.wantedBytesMax, this.#parts.space.roomFor('kept-log'));
  }

  /** What it would keep if the volume had enough free space. */
  get wantedBytesMax(): number {
    const { limits, replica } = this.#parts;
    return Math.min(this.#allowedBytes, Math.max(WORTHWHILE_SEGMENTS * limits.segmentBytes, 2 * replica.state.dataBytes));
  }

  get #allowedBytes(): number {
    const { limits, space } = this.#parts;
    return Math.min(limits.keptLogBytesMax, space.roomFor('kept-log-at-most'));
  }

  /** The entries after this index are in memory or on disk. */
  get floor(): number {
    const { kept, limits, replica } = this.#parts;
    return Math.min(replica.status.firstIndex - 1, limits.keptLogBytesMax > 0 ? kept.floor : Infinity);
  }

  onTick(nowMs: number): void {
    const { replica, kept, limits, copies, space } = this.#parts;
    if (limits.keptLogBytesMax > 0) replica.enqueue({ type: 'log-kept', after: kept.floor });
    this.#noteAbsences(nowMs);
    const { firstIndex, progress } = replica.status;
    const needs = [
      ...progress.map(({ matchIndex }) => matchIndex),
      ...[...this.#absences.values()].map(({ after }) => after),
      ...copies.indexes,
    ];
    if (this.#isTrimming) return;
    this.#isTrimming = true;
    const after = Math.min(firstIndex - 1, ...needs.filter((index) => index >= this.floor));
    // No snapshot replaces the log in an archive, so a hold is worthwhile however small the data is.
    void kept
      .keep(after, this.bytesMax, Math.min(this.#allowedBytes, space.roomFor('kept-log')))
      .catch((error: unknown) => this.#report(error))
      .finally(() => (this.#isTrimming = false));
  }

  #noteAbsences(nowMs: number): void {
    const { replica, kept } = this.#parts;
    const { status, network } = replica;
    for (const { id } of status.configuration.members) {
      const progress = status.progress.find((each) => each.id === id);
      const isAway = progress
        ? !progress.active || progress.state === 'probe'
        : id !== status.id && network.isConnected?.(id) === false;
      const earlier = this.#absences.get(id);
      if (isAway) this.#absences.set(id, { after: earlier?.after ?? Math.max(kept.floor, status.firstIndex - 1), atMs: nowMs });
      else if (progress?.caughtUp || (earlier && earlier.after < kept.floor)) this.#absences.delete(id);
    }
    for (const [id, { atMs }] of this.#absences) if (nowMs - atMs > RETURNED_MS) this.#absences.delete(id);
  }

  /** If that fails, the member gets a snapshot. */
  async read(wanted: EntriesToRead): Promise<void> {
    const { kept, replica } = this.#parts;
    const entries = await kept.read(wanted.from).catch((error: unknown) => this.#report(error));
    replica.enqueue({ type: 'entries-read', ...wanted, entries: entries ?? [] });
  }

  #report(error: unknown): undefined {
    if (!(error instanceof DiskError)) throw error;
    this.#parts.log.warn(
      { event: 'log-not-kept', error: error.message },
      'failed to read or delete the log that is kept for other members',
    );
  }
}
