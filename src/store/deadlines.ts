/** Keys with a deadline, ordered by deadline. */
import { rangeAround } from '../base/slots.ts';
import type { SlotRange } from '../base/slots.ts';
import { slotOf } from './key.ts';
import { SORT_KEYS } from './page.ts';
import { beginRecord } from './record.ts';
import { RecordTree } from './record-tree.ts';

/** Deadlines after the year 10889 compare as equal, which doesn't matter in practice. */
function orderOf(deadlineMs: number): number {
  return Math.min(deadlineMs, SORT_KEYS - 1);
}

export class Deadlines {
  #tree = new RecordTree();

  get size(): number {
    return this.#tree.size;
  }

  add(deadlineMs: number, key: Buffer, start = 0, end = key.length): void {
    this.#tree.locate(orderOf(deadlineMs), key, start, end);
    this.#tree.setLocated(orderOf(deadlineMs), beginRecord(0, key, 0, start, end));
  }

  remove(deadlineMs: number, key: Buffer, start = 0, end = key.length): void {
    if (this.#tree.locate(orderOf(deadlineMs), key, start, end)) this.#tree.deleteLocated();
  }

  /** The first deadline after a time; null if there is none. */
  after(momentMs: number): number | null {
    const place = this.#tree.firstFrom(momentMs + 1);
    return place && place.page.sortKeyAt(place.at);
  }

  /**
   * Counts the deadlines up to a time, until `canContinue` returns false.
   *
   * @param slots counts only their keys
   */
  countUntil(momentMs: number, canContinue: () => boolean, slots?: readonly SlotRange[]): number {
    let count = 0;
    for (const { page, at } of this.#tree.recordsFrom(0)) {
      if (page.sortKeyAt(at) > momentMs || !canContinue()) break;
      if (!slots || rangeAround(slots, slotOf(page.keyAt(at)))) count += 1;
    }
    return count;
  }

  /** The keys whose deadline is at or before a time, the earliest first. */
  expiredAt(momentMs: number, countMax: number): Buffer[] {
    const due: Buffer[] = [];
    // Every entry asks, and mostly nothing is due.
    const first = this.#tree.placeAt(0);
    if (!first || first.page.sortKeyAt(first.at) > momentMs) return due;
    for (const { page, at } of this.#tree.recordsFrom(0)) {
      if (page.sortKeyAt(at) > momentMs || due.length === countMax) break;
      due.push(page.keyAt(at));
    }
    return due;
  }

  clone(): Deadlines {
    const copy = new Deadlines();
    copy.#tree = this.#tree.clone();
    return copy;
  }
}
