/** Lists. The elements of a large one have no stored positions: the tree counts them, so an insert changes no other element. */
import type { Pages } from '../../pages/pages.ts';
import type { StoredCollection } from './collection.ts';
import { Collection, portions } from './collection.ts';
import type { ElementTree } from './element-tree.ts';
import type { Packed } from './packed.ts';
import { present } from '../../../base/assert.ts';

export type End = 'left' | 'right';

export class ListValue extends Collection {
  readonly type = 'list';

  get size(): number {
    return this.packed ? this.packed.count : this.#tree.size;
  }

  get #tree(): ElementTree {
    return present(this.trees[0], 'a list that is not packed has a tree');
  }

  protected with(pages: Pages, stored: StoredCollection): ListValue {
    return new ListValue(pages, stored);
  }

  *recreate(key: Buffer): Generator<readonly (string | Buffer)[], void, undefined> {
    for (const elements of portions(this.from(), ({ length }) => length)) yield ['RPUSH', key, ...elements];
  }

  protected unpack(packed: Packed): readonly ElementTree[] {
    const tree = this.newTree();
    for (const element of packed.from()) tree.insertAt(tree.size, element);
    return [tree];
  }

  at(index: number): Buffer | undefined {
    if (index < 0 || index >= this.size) return undefined;
    return this.packed ? this.packed.at(index) : this.#tree.at(index)?.value;
  }

  /** Elements from an index on, forwards or backwards. Don't change the list during the iteration. */
  *from(index = 0, isBackwards = false): Generator<Buffer, void, undefined> {
    if (!this.packed) for (const { value } of this.#tree.from(index, isBackwards)) yield value;
    else if (!isBackwards) yield* this.packed.from(index);
    else yield* this.packed.backFrom(index);
  }

  push(end: End, element: Buffer): void {
    this.insert(end === 'left' ? 0 : this.size, element);
  }

  pop(end: End): Buffer | undefined {
    const index = end === 'left' ? 0 : this.size - 1;
    const element = this.at(index);
    if (element) this.delete(index);
    return element;
  }

  replace(index: number, element: Buffer): void {
    if (this.packed) this.repack(this.packed.splice(index, 1, [element]));
    else this.#tree.replaceAt(index, element);
  }

  /** Inserts an element in front of the one at `index`, which may also be the end of the list. */
  insert(index: number, element: Buffer): void {
    if (this.packed) this.repack(this.packed.splice(index, 0, [element]));
    else this.#tree.insertAt(index, element);
  }

  delete(index: number): void {
    if (this.packed) this.repack(this.packed.splice(index, 1));
    else this.#tree.deleteAt(index);
  }

  /** Neighbours go together. @param indexes from the highest down, so that the others stay valid */
  deleteAll(indexes: readonly number[]): void {
    let count = 0;
    for (const [at, index] of indexes.entries()) {
      count += 1;
      if (!this.packed && this.#tree.logsRanges && indexes[at + 1] === index - 1) continue;
      if (count === 1) this.delete(index);
      else this.#tree.deleteRange(index, count, true);
      count = 0;
    }
  }

  /** Keeps the elements from `start` up to, but not including, `end`. */
  trim(start: number, end: number): void {
    if (this.packed) {
      this.repack(this.packed.splice(end, this.packed.count - end).splice(0, start));
      return;
    }
    const tree = this.#tree;
    tree.deleteRange(end, tree.size - end, true);
    tree.deleteRange(0, Math.min(start, tree.size), true);
  }

  /** The indexes of this element among the first `lengthMax` ones from this end. Don't change the list during the iteration. */
  indexesOf(element: Buffer, end: End, lengthMax = Infinity): Iterable<number> {
    const isBackwards = end === 'right';
    if (!this.packed) return this.#tree.ranksOf(element, isBackwards, lengthMax);
    // Queues such as BullMQ mostly look for elements that aren't there.
    if (this.packed.indexOf(element) < 0) return [];
    const found = [...this.packed.from()].flatMap((each, at) => (each.equals(element) ? [at] : []));
    return isBackwards ? found.filter((at) => at >= this.size - lengthMax).toReversed() : found.filter((at) => at < lengthMax);
  }
}
