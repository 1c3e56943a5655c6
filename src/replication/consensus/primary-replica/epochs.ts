/**
 * The epochs of a log, each with its last index. Like the replication ID and offset of Redis, they show where two histories diverge: an
 * epoch has one primary, so two logs that contain it are equal up to the point where the epoch ends in one of them.
 */
import type { LogPosition } from '../core.ts';

/** Older epochs are forgotten. A member that is so far behind gets a snapshot. */
export const EPOCHS_MAX = 32;

export class Epochs {
  /** Oldest first. The last one is the end of the log. */
  #ends: LogPosition[] = [];

  constructor(positions: readonly LogPosition[]) {
    for (const position of positions) this.extend(position);
  }

  get ends(): readonly LogPosition[] {
    return this.#ends;
  }

  /** An entry was appended at this position. */
  extend({ term, index }: LogPosition): void {
    if (this.#ends.at(-1)?.term === term) this.#ends.pop();
    this.#ends.push({ term, index });
    if (this.#ends.length > EPOCHS_MAX) this.#ends.shift();
  }

  /** The log now ends at this position, which it already contained. */
  cutAfter({ term, index }: LogPosition): void {
    this.#ends = this.#ends.filter((end) => end.index < index);
    this.extend({ term, index });
  }

  /** Replaces everything, because a snapshot replaced the log. */
  reset(position: LogPosition): void {
    this.#ends = [];
    this.extend(position);
  }

  /**
   * The last index at which this log and that of the primary of epoch `term` agree; null if it is unknown. All of our entries from the
   * current epoch came from that primary, even if its list of epochs predates them.
   */
  commonIndex(ofPrimary: readonly LogPosition[], term: number): number | null {
    for (const own of this.#ends.toReversed()) {
      const other = ofPrimary.find((end) => end.term === own.term);
      if (other) return own.term === term ? own.index : Math.min(own.index, other.index);
    }
    return null;
  }
}
