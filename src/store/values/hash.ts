/** Hashes: fields with values. Small ones keep their fields in the order in which they were added, as in Redis. */
import { Collection, portions } from '../collection.ts';
import { ElementTree } from '../element-tree.ts';
import { hashOf } from '../key.ts';
import type { Packed } from '../packed.ts';
import { present } from '../../base/assert.ts';

export type HashField = readonly [field: Buffer, value: Buffer];

export class HashValue extends Collection {
  readonly type = 'hash';

  get size(): number {
    return this.packed ? this.packed.count / 2 : this.#tree.size;
  }

  get #tree(): ElementTree {
    return present(this.trees[0], 'a hash that is not packed has a tree');
  }

  clone(): HashValue {
    return new HashValue(this.shared());
  }

  *recreate(key: Buffer): Generator<readonly (string | Buffer)[], void, undefined> {
    for (const fields of portions(this.from(), ([field, value]) => field.length + value.length))
      yield ['HSET', key, ...fields.flat()];
  }

  protected unpack(packed: Packed): readonly ElementTree[] {
    const tree = new ElementTree();
    let field: Buffer | null = null;
    for (const element of packed.from()) {
      if (field) tree.set(hashOf(field), field, element);
      field = field ? null : element;
    }
    return [tree];
  }

  has(field: Buffer): boolean {
    return this.packed ? this.packed.indexOf(field, 2) >= 0 : this.#tree.has(hashOf(field), field);
  }

  get(field: Buffer): Buffer | undefined {
    if (!this.packed) return this.#tree.get(hashOf(field), field);
    const at = this.packed.indexOf(field, 2);
    return at < 0 ? undefined : this.packed.at(at + 1);
  }

  /** True if the field is new. */
  set(field: Buffer, value: Buffer): boolean {
    if (!this.packed) return this.#tree.set(hashOf(field), field, value);
    const at = this.packed.indexOf(field, 2);
    if (at >= 0) this.repack(this.packed.splice(at + 1, 1, [value]));
    else this.repack(this.packed.splice(this.packed.count, 0, [field, value]));
    return at < 0;
  }

  delete(field: Buffer): boolean {
    if (!this.packed) return this.#tree.delete(hashOf(field), field);
    const at = this.packed.indexOf(field, 2);
    if (at >= 0) this.repack(this.packed.splice(at, 2));
    return at >= 0;
  }

  /** The field with `rank` fields before it. */
  at(rank: number): HashField {
    if (this.packed) return [this.packed.at(2 * rank), this.packed.at(2 * rank + 1)];
    const { key, value } = present(this.#tree.at(rank), 'the rank was checked before');
    return [key, value];
  }

  /** Fields from a rank on. Don't change the hash during the iteration. */
  *from(rank = 0): Generator<HashField, void, undefined> {
    if (!this.packed) {
      for (const { key, value } of this.#tree.from(rank)) yield [key, value];
      return;
    }
    let field: Buffer | null = null;
    for (const element of this.packed.from(2 * rank)) {
      if (field) yield [field, element];
      field = field ? null : element;
    }
  }

  /** For HSCAN: the rank of the first field whose hash is at least `position`. Small hashes have no positions. */
  rankOf(position: number): number {
    return this.packed ? 0 : this.#tree.rankOf(position);
  }
}
