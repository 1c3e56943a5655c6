/** Sets. Small ones keep their members in the order in which they were added, as in Redis. */
import type { Pages } from '../../pages/pages.ts';
import type { StoredCollection } from './collection.ts';
import { Collection, portions } from './collection.ts';
import type { ElementTree } from './element-tree.ts';
import { hashOf } from '../keys/key.ts';
import type { Packed } from './packed.ts';
import { present } from '../../../base/assert.ts';

export class SetValue extends Collection {
  readonly type = 'set';

  get size(): number {
    return this.packed ? this.packed.count : this.#tree.size;
  }

  get #tree(): ElementTree {
    return present(this.trees[0], 'a set that is not packed has a tree');
  }

  protected with(pages: Pages, stored: StoredCollection): SetValue {
    return new SetValue(pages, stored);
  }

  *recreate(key: Buffer): Generator<readonly (string | Buffer)[], void, undefined> {
    for (const members of portions(this.from(), ({ length }) => length)) yield ['SADD', key, ...members];
  }

  protected unpack(packed: Packed): readonly ElementTree[] {
    const tree = this.newTree();
    for (const member of packed.from()) tree.set(hashOf(member), member);
    return [tree];
  }

  /** See `ElementTree.expect`. */
  expect(members: readonly Buffer[]): void {
    this.trees[0]?.expect(members, hashOf);
  }

  has(member: Buffer): boolean {
    return this.packed ? this.packed.indexOf(member) >= 0 : this.#tree.has(hashOf(member), member);
  }

  /** False if it was a member already. */
  add(member: Buffer): boolean {
    if (!this.packed) return !this.has(member) && this.#tree.set(hashOf(member), member);
    if (this.packed.indexOf(member) >= 0) return false;
    this.repack(this.packed.splice(this.packed.count, 0, [member]));
    return true;
  }

  delete(member: Buffer): boolean {
    if (!this.packed) return this.#tree.delete(hashOf(member), member);
    const at = this.packed.indexOf(member);
    if (at >= 0) this.repack(this.packed.splice(at, 1));
    return at >= 0;
  }

  /** The member with `rank` members before it. */
  at(rank: number): Buffer {
    const member = this.packed ? this.packed.at(rank) : this.#tree.at(rank)?.key;
    return present(member, 'the rank was checked before');
  }

  /** Members from a rank on. Don't change the set during the iteration. */
  *from(rank = 0): Generator<Buffer, void, undefined> {
    if (this.packed) yield* this.packed.from(rank);
    else for (const { key } of this.#tree.from(rank)) yield key;
  }

  /** For SSCAN: the rank of the first member whose hash is at least `position`. Small sets have no positions. */
  rankOf(position: number): number {
    return this.packed ? 0 : this.#tree.rankOf(position);
  }
}
