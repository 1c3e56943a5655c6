/**
 * Remembers how much of the log other members had on disk (rule S12): a leader learns this from each acknowledgement. Changes are
 * saved with the next write of the log, whenever that happens. They need not be exact: a disk that has lost any remembered
 * position is detected.
 */
import { comparePositions } from '../../replication/consensus/core.ts';
import type { CoreStatus, LogPosition } from '../../replication/consensus/core.ts';
import type { MemberId } from '../../base/ids.ts';
import type { PeerRecord } from '../../replication/log/types.ts';
import type { AcknowledgedPosition } from '../../replication/peers/handshake.ts';

/** Maximum number of members to remember; beyond it, the least recently updated is dropped. */
export const MEMORIES_MAX = 64;

const LOG_START: LogPosition = { term: 0, index: 0 };

export class PeerRecords {
  readonly #known = new Map<MemberId, PeerRecord>();
  #changed: MemberId[] = [];

  constructor(recovered: readonly PeerRecord[]) {
    for (const memory of recovered.slice(-MEMORIES_MAX)) this.#known.set(memory.id, memory);
  }

  of(id: MemberId): AcknowledgedPosition | null {
    const memory = this.#known.get(id);
    return memory ? { term: memory.term, position: memory.position } : null;
  }

  /**
   * Records the progress of all members on a leader. On a follower, records the leader's term, which the leader had on disk
   * before it asked for votes.
   */
  observe(status: CoreStatus): void {
    if (status.role !== 'leader') {
      if (status.leader) this.#rememberTerm(status.leader.id, status.term);
      return;
    }
    for (const { id, position } of status.progress) {
      if (id !== status.id && position !== null) this.#remember({ id, term: status.term, position });
    }
  }

  /**
   * Followers do not know how much of the log the leader has on disk, so they only remember its term. What it acknowledged in an
   * earlier term may have been replaced since.
   */
  #rememberTerm(id: MemberId, term: number): void {
    const known = this.#known.get(id);
    if (!known || known.term < term) this.#remember({ id, term, position: LOG_START });
  }

  #remember(memory: PeerRecord): void {
    const known = this.#known.get(memory.id);
    if (known && known.term >= memory.term && comparePositions(known.position, memory.position) >= 0) return;
    // The order only decides who is dropped, and changing it for each acknowledgement would rebuild the map again and again.
    if (this.#known.size >= MEMORIES_MAX / 2) this.#known.delete(memory.id);
    this.#known.set(memory.id, memory);
    if (!this.#changed.includes(memory.id)) this.#changed.push(memory.id);
    if (this.#known.size <= MEMORIES_MAX) return;
    const oldest = this.#known.keys().next().value;
    if (oldest !== undefined) this.#known.delete(oldest);
  }

  /** Returns the changes since the last call, to be written to disk. */
  takeChanges(): PeerRecord[] {
    const changes: PeerRecord[] = [];
    if (this.#changed.length === 0) return changes;
    for (const id of this.#changed) {
      const record = this.#known.get(id);
      if (record) changes.push(record);
    }
    this.#changed = [];
    return changes;
  }
}

export interface OwnDisk {
  readonly term: number;
  readonly termAtStart: number;
  /** The highest position since the start. */
  readonly last: LogPosition;
}

/**
 * True if `own` is older than what a peer remembers: the disk was restored to an earlier state (rule S12). A disk that already had
 * a later term at the start is newer than the acknowledgement. Its log can still end before that position, because a new leader
 * replaces entries that were not committed, and may begin with old ones.
 */
export function isOutdatedVolume(own: OwnDisk, remembered: AcknowledgedPosition): boolean {
  if (remembered.term > own.term) return true;
  return remembered.term >= own.termAtStart && comparePositions(remembered.position, own.last) > 0;
}
