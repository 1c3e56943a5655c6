/** Decides which records belong in the top of a table. It isn't stored, and differs between members. */
import { mix } from './filter.ts';
import type { Pages } from '../pages/pages.ts';

const REUSED = 0x80;
/** Limits the pending copies, because each keeps its block in memory. */
const FOUND_MAX = 256;

const ALWAYS = (): boolean => true;
const warmths = new WeakMap<Pages, Warmth>();

export class Warmth {
  /** Whether records that are found in layers may be copied into the top. That takes disk space, and never happens in a fork. */
  mayCopy = false;
  /** The changes that have needed a record from the layers. Its user resets it. */
  coldChanges = 0;
  /** What changes have left for the hand to cool, in total. A short change of a cold key counts with its whole value. */
  changedBytes = 0;
  /** For each hash of an order: the moment of its last use, and whether it was also used at an earlier one. */
  #uses = new Uint8Array(0);
  #moment = 1;
  #copies: (() => void)[] = [];

  /** All tables of one version of the data share it. */
  static of(pages: Pages): Warmth {
    const warmth = warmths.get(pages) ?? new Warmth();
    warmths.set(pages, warmth);
    return warmth;
  }

  /** Uses are only noted after the first call. One command looks up its key several times, so uses between two calls count as one. */
  nextMoment(slots: number): void {
    if (this.#uses.length === 0) this.#uses = new Uint8Array(slots);
    this.#moment = (this.#moment % (REUSED - 1)) + 1;
  }

  onAdded(order: number): void {
    if (this.#uses.length > 0) this.#uses[this.#slotOf(order)] = this.#moment;
  }

  onUsed(order: number): void {
    if (this.#uses.length === 0) return;
    const slot = this.#slotOf(order);
    if (this.#uses[slot] !== this.#moment) this.#uses[slot] = REUSED;
  }

  isReused(order: number): boolean {
    return this.#uses.length > 0 && this.#uses[this.#slotOf(order)] === REUSED;
  }

  forget(order: number): void {
    if (this.#uses.length > 0) this.#uses[this.#slotOf(order)] = 0;
  }

  #slotOf(order: number): number {
    return mix(order, 0) % this.#uses.length;
  }

  /** A command may be walking through the top, so the copy has to wait. */
  copyLater(copy: () => void): void {
    if (this.#copies.length < FOUND_MAX) this.#copies.push(copy);
  }

  /** Call this between commands. @param hasRoom is asked before each copy, because a burst of reads could fill the disk */
  copyFound(hasRoom: () => boolean = ALWAYS): void {
    if (this.#copies.length > 0) for (const copy of this.#copies.splice(0)) if ((this.mayCopy &&= hasRoom())) copy();
  }
}
