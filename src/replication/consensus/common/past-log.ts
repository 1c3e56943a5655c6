/**
 * The committed entries that have left memory, but that the host still has on disk. Only their terms are here. An index and a term
 * identify an entry, so an entry that was replaced on disk is never sent.
 */
import { present } from '../../../base/assert.ts';
import type { Entry, LogPosition } from '../core.ts';
import type { Log } from './log.ts';

export class PastLog {
  /** The first entry of each run with the same term, oldest first. The last run reaches the base of the log in memory. */
  #runs: LogPosition[] = [];
  #lastIndex = 0;
  #keptAfter = Number.POSITIVE_INFINITY;
  #unreadableThrough = 0;

  constructor(base: LogPosition) {
    this.reset(base);
  }

  /** All entries after this index can be sent. A member that lacks an earlier one needs a snapshot. */
  get floor(): number {
    return Math.min(this.#lastIndex, Math.max(this.#runs[0]?.index ?? 0, this.#keptAfter, this.#unreadableThrough));
  }

  reset({ term, index }: LogPosition): void {
    this.#runs = [{ term, index }];
    this.#lastIndex = index;
  }

  /** Call this before the log drops its entries up to `through`. */
  extend(log: Log, through: number): void {
    for (let index = this.#lastIndex + 1; index <= through; index += 1) {
      const term = present(log.termAt(index), 'committed entries have no gaps');
      if (term !== this.#runs.at(-1)?.term) this.#runs.push({ term, index });
    }
    this.#lastIndex = through;
    while (this.#runs[1] && this.#runs[1].index <= this.floor) this.#runs.shift();
  }

  keepAfter(index: number): void {
    this.#keptAfter = index;
  }

  /** Null before the floor, and after the base of the log in memory. */
  termAt(index: number): number | null {
    if (index < this.floor || index > this.#lastIndex) return null;
    return this.#runs.findLast((run) => run.index <= index)?.term ?? null;
  }

  /** Like `GaplessLog.lastIndexWithTermAtMost`. The result is before the floor if no entry qualifies. */
  lastIndexWithTermAtMost(index: number, term: number): number {
    return Math.min(index, (this.#runs.find((run) => run.term > term)?.index ?? Number.POSITIVE_INFINITY) - 1);
  }

  /** The committed ones among the entries that the host has read. If there are none, the floor rises to `from`. */
  verified(from: number, entries: readonly Entry[]): readonly Entry[] {
    const wrong = entries.findIndex(({ index, term }, at) => index !== from + at || this.termAt(index) !== term);
    const right = wrong === -1 ? entries : entries.slice(0, wrong);
    if (right.length === 0) this.#unreadableThrough = Math.max(this.#unreadableThrough, from);
    return right;
  }
}
