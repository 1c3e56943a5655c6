/**
 * Which writes are pending and which are on disk (rule S10). An entry can be replaced before its first write completes, so only the last
 * write of an index counts. Otherwise, a late completion would confirm an entry that it didn't write.
 */
import { assert } from '../../../base/assert.ts';
import type { Entry, HardState } from '../core.ts';
import { totalBytes } from './log.ts';

interface OutstandingPersist {
  readonly sequence: number;
  readonly hardState: HardState;
  readonly indexes: readonly number[];
  readonly bytes: number;
}

export class DiskLedger {
  #outstanding: OutstandingPersist[] = [];
  /** Indexes with a pending write, and the sequence of the last persist that writes each. */
  readonly #pending = new Map<number, number>();
  #firstPending = Number.POSITIVE_INFINITY;
  #expected: number[] = [];
  #sequence = 0;
  #pendingBytes = 0;
  #durableHardState: HardState;
  #newestHardState: HardState;

  constructor(hardState: HardState) {
    this.#durableHardState = hardState;
    this.#newestHardState = hardState;
  }

  get durableHardState(): HardState {
    return this.#durableHardState;
  }

  /** The last hard state that was written, whether it is on disk yet or not. */
  get newestHardState(): HardState {
    return this.#newestHardState;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  isDurable(index: number): boolean {
    return !this.#pending.has(index);
  }

  /** The highest index, at most `lastIndex`, up to which no write is pending. */
  durableThrough(lastIndex: number): number {
    return Math.min(lastIndex, this.#firstPending - 1);
  }

  /** Marks what the next persist will write: an entry, or a snapshot, which starts at `index`. */
  expect(index: number): void {
    this.#pending.set(index, this.#sequence + 1);
    this.#firstPending = Math.min(this.#firstPending, index);
    this.#expected.push(index);
  }

  issue(hardState: HardState, entries: readonly Entry[]): number {
    this.#sequence += 1;
    this.#newestHardState = hardState;
    const bytes = totalBytes(entries);
    this.#pendingBytes += bytes;
    this.#outstanding.push({ sequence: this.#sequence, hardState, indexes: this.#expected, bytes });
    this.#expected = [];
    return this.#sequence;
  }

  complete(sequence: number): void {
    assert(sequence <= this.#sequence, 'only persists that were issued can be durable');
    let completed = 0;
    for (const persist of this.#outstanding) {
      if (persist.sequence > sequence) break;
      for (const index of persist.indexes) if (this.#pending.get(index) === persist.sequence) this.#pending.delete(index);
      this.#durableHardState = persist.hardState;
      this.#pendingBytes -= persist.bytes;
      completed += 1;
    }
    this.#outstanding.splice(0, completed);
    this.#firstPending = Number.POSITIVE_INFINITY;
    for (const index of this.#pending.keys()) this.#firstPending = Math.min(this.#firstPending, index);
  }
}
