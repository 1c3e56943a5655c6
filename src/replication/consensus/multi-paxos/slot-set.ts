/** A set of slots: everything up to one slot, and separate ranges after it, which merge as gaps are filled. */
export class SlotSet {
  #through: number;
  /** Sorted ranges with gaps between them, all after `#through + 1`. */
  #ranges: { from: number; through: number }[] = [];

  constructor(through: number) {
    this.#through = through;
  }

  /** Every slot up to here is in the set. */
  get through(): number {
    return this.#through;
  }

  has(slot: number): boolean {
    return slot <= this.#through || this.#ranges.some(({ from, through }) => from <= slot && slot <= through);
  }

  /** The first slot that isn't in the set, starting at `slot`. */
  firstMissing(slot: number): number {
    let missing = Math.max(slot, this.#through + 1);
    for (const { from, through } of this.#ranges) if (from <= missing && missing <= through) missing = through + 1;
    return missing;
  }

  /** The first slot after `slot` that is in the set, or Infinity. */
  firstAfter(slot: number): number {
    return this.#ranges.find(({ from }) => from > slot)?.from ?? Number.POSITIVE_INFINITY;
  }

  addThrough(slot: number): void {
    this.add(1, slot);
  }

  add(from: number, through: number): void {
    if (through <= this.#through || through < from) return;
    let merged = { from, through };
    const disjoint: { from: number; through: number }[] = [];
    for (const range of this.#ranges) {
      if (range.through + 1 < merged.from || merged.through + 1 < range.from) disjoint.push(range);
      else merged = { from: Math.min(range.from, merged.from), through: Math.max(range.through, merged.through) };
    }
    if (merged.from <= this.#through + 1) {
      this.#through = merged.through;
      this.#ranges = disjoint.filter((range) => range.from > this.#through);
    } else this.#ranges = [...disjoint, merged].sort((left, right) => left.from - right.from);
  }
}
