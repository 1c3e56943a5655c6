/** Keys with a deadline, ordered by deadline. */
import { rangeAround } from '../../../base/slots.ts';
import type { SlotRange } from '../../../base/slots.ts';
import { Cursor } from '../../pages/cursor.ts';
import type { Pages } from '../../pages/pages.ts';
import { SORT_KEYS } from '../../pages/slots.ts';
import { NO_KEY, Tree } from '../../pages/tree.ts';
import type { TreeKind, TreeRoot } from '../../pages/tree.ts';
import { slotOf } from '../keys/key.ts';
import { PageDamagedError } from '../../pages/page-file.ts';
import { ABANDONED } from '../../pages/cache.ts';
import type { Steps } from '../../../base/steps.ts';
import { DeadlineSorter } from './deadline-sorter.ts';

/** The undo log restores the records of keys, and with them their deadlines. */
const UNDONE_BY_RECORD: TreeKind = { isShadowed: false, weigh: null };

/** A sorted set that needs a sweep is listed after the hashes whose fields expire, at a time that never comes. */
export const SWEEP_LISTED_MS = SORT_KEYS - 1;

/** Deadlines after the year 10889 compare as equal, which doesn't matter in practice. */
export function orderOf(deadlineMs: number): number {
  return Math.min(deadlineMs, SORT_KEYS - 1);
}

export class Deadlines {
  readonly tree: Tree;
  /** Keys up to here have expired, but their pages are damaged, so they can't be removed. Null if there is none. */
  #skipped: { readonly order: number; readonly key: Buffer } | null = null;
  /** The record of this key has another deadline, but it is still listed here. */
  #unmoved: { readonly order: number | null; readonly key: Buffer } | null = null;
  #sorter: DeadlineSorter | null = null;
  readonly #listings: Steps<void>[] = [];

  constructor(pages: Pages, root: TreeRoot) {
    this.tree = new Tree(pages, UNDONE_BY_RECORD, root);
  }

  get size(): number {
    return this.tree.size;
  }

  /** Until `endLoad`, keys are only added. They are missing from the tree until `listLoaded` has returned false. */
  beginLoad(): void {
    this.#sorter = new DeadlineSorter(this.tree);
  }

  endLoad(): void {
    if (this.#sorter) this.#listings.push(this.#sorter.finish());
    this.#sorter = null;
  }

  /** Moves some of the loaded keys into the tree. Returns whether any are left. */
  listLoaded(): boolean {
    while (this.#listings[0]?.next().done === true) this.#listings.shift();
    return this.#listings.length > 0;
  }

  /** After damage or an abandoned attempt, nothing has changed, and the next move of this key is its undo. @param beforeMs null if the key had none. @param afterMs null if it has none now */
  move(beforeMs: number | null, afterMs: number | null, key: Buffer, start = 0, end = key.length): void {
    const { tree } = this;
    let before = beforeMs === null ? null : orderOf(beforeMs);
    const after = afterMs === null ? null : orderOf(afterMs);
    if (this.#unmoved?.key.compare(key, start, end) === 0) [before, this.#unmoved] = [this.#unmoved.order, null];
    if (before === after) return;
    if (this.#sorter && after !== null) {
      this.#sorter.add(after, key.subarray(start, end));
      return;
    }
    const { size } = tree;
    try {
      // In this order, because a damaged page may take over the range of a leaf that becomes empty.
      if (after !== null && !tree.locate(after, key, start, end)) tree.put(0, 0);
      if (before !== null) tree.delete(before, key, start, end);
    } catch (error) {
      if (!(error instanceof PageDamagedError) && error !== ABANDONED) throw error;
      if (after !== null && tree.size > size) tree.delete(after, key, start, end);
      this.#unmoved = { order: before, key: Buffer.from(key.subarray(start, end)) };
      throw error;
    }
  }

  get hasSkipped(): boolean {
    return this.#skipped !== null;
  }

  /** From now on, `after` and `expiredAt` leave out the key that would be their first. */
  skipFirst(): void {
    const place = this.tree.locateRank(this.#skippedCount);
    if (place) this.#skipped = { order: place.order, key: Buffer.concat([place.key(this.tree.pages), Buffer.of(0)]) };
  }

  skipNone(): void {
    this.#skipped = null;
  }

  get #skippedCount(): number {
    return this.#skipped ? this.tree.rankOf(this.#skipped.order, this.#skipped.key) : 0;
  }

  /** The first deadline after a time; null if there is none. */
  after(momentMs: number): number | null {
    return this.tree.locateRank(this.#countUntil(momentMs))?.order ?? null;
  }

  #countUntil(momentMs: number): number {
    if (momentMs < 0) return this.#skippedCount;
    return momentMs >= SORT_KEYS - 1 ? this.size : this.tree.rankOf(momentMs + 1, NO_KEY);
  }

  /**
   * Counts the deadlines up to a time, until `canContinue` returns false.
   *
   * @param slots counts only their keys
   */
  countUntil(momentMs: number, canContinue: () => boolean, slots?: readonly SlotRange[]): number {
    let count = 0;
    for (const cursor = new Cursor(this.tree, 0); cursor.next() && cursor.order <= momentMs && canContinue();)
      if (!slots || rangeAround(slots, slotOf(cursor.key(this.tree.pages)))) count += 1;
    return count;
  }

  /** The keys whose deadline is at or before a time, the earliest first. */
  expiredAt(momentMs: number, countMax: number): Buffer[] {
    const due: Buffer[] = [];
    const first = this.#skippedCount;
    // Every entry asks, and mostly nothing is due.
    if ((this.tree.locateRank(first)?.order ?? Infinity) > momentMs) return due;
    for (const cursor = new Cursor(this.tree, first); due.length < countMax && cursor.next() && cursor.order <= momentMs;)
      due.push(cursor.key(this.tree.pages));
    return due;
  }
}
