/**
 * Hashes: fields with values, and optionally with deadlines. Small ones keep their fields in the order in which they were added, as in
 * Redis. A stored hash still has the expired fields that the leader hasn't removed yet, so read it through `asOf`.
 */
import type { Pages } from '../../pages/pages.ts';
import type { StoredCollection } from './collection.ts';
import { Collection, portions } from './collection.ts';
import type { ElementTree, Element } from './element-tree.ts';
import { hashOf } from '../keys/key.ts';
import type { Packed } from './packed.ts';
import { present } from '../../../base/assert.ts';
import { hasPackedDeadlines, packedDeadlineAt, packedDeadlines, TreeDeadlines, withDeadlines } from './field-deadlines.ts';
import { valueBytes } from './value.ts';
import type { StringValue } from './value.ts';

export type HashField = readonly [field: Buffer, value: Buffer];

/** The header of a large hash that may have deadlines. */
const WITH_DEADLINES = Buffer.of(1);
const NO_HEADER = Buffer.alloc(0);
const NEVER = -1;

export class HashValue extends Collection {
  readonly type = 'hash';
  /** Fields with a deadline up to this time count as missing. */
  #hiddenUntilMs = NEVER;

  get size(): number {
    const hidden = this.#hiddenUntilMs === NEVER ? 0 : this.#countUntil(this.#hiddenUntilMs);
    return this.#storedSize - hidden;
  }

  get #storedSize(): number {
    if (this.packed) return this.packed.count >>> 1;
    return this.header.length > 0 ? this.#deadlines.fields : this.#tree.size;
  }

  get #tree(): ElementTree {
    return present(this.trees[0], 'a hash that is not packed has a tree');
  }

  get #deadlines(): TreeDeadlines {
    return new TreeDeadlines(this.#tree);
  }

  /** If false, no field has a deadline. */
  get mayHaveDeadlines(): boolean {
    return this.packed ? hasPackedDeadlines(this.packed.count) : this.header.length > 0;
  }

  override get firstDeadlineMs(): number | null {
    if (!this.mayHaveDeadlines) return null;
    return this.packed ? packedDeadlineAt(this.packed, this.#storedSize) : this.#deadlines.after(NEVER);
  }

  protected with(pages: Pages, stored: StoredCollection): HashValue {
    const copy = new HashValue(pages, stored);
    copy.#hiddenUntilMs = this.#hiddenUntilMs;
    return copy;
  }

  /** The hash without the fields that have expired at this time. Only for reading, and only until the hash changes. */
  asOf(nowMs: number): HashValue {
    return this.mayHaveDeadlines ? new HashValue(this.pages, this).expireAt(nowMs) : this;
  }

  /** Like `asOf`, for a hash that may be changed. It holds until the hash is stored. */
  expireAt(nowMs: number): this {
    this.#hiddenUntilMs = (this.firstDeadlineMs ?? Infinity) <= nowMs ? nowMs : NEVER;
    return this;
  }

  override onStored(): void {
    this.#hiddenUntilMs = NEVER;
    super.onStored();
  }

  *recreate(key: Buffer): Generator<readonly (string | Buffer)[], void, undefined> {
    for (const fields of portions(this.from(), ([field, value]) => field.length + value.length)) {
      yield ['HSET', key, ...fields.flat()];
      for (const [field] of fields) {
        const deadlineMs = this.deadlineOf(field);
        if (deadlineMs !== null) yield ['HPEXPIREAT', key, String(deadlineMs), 'FIELDS', '1', field];
      }
    }
  }

  protected unpack(packed: Packed): readonly ElementTree[] {
    const [tree, deadlines] = [this.newTree(), packedDeadlines(packed)];
    let rank = 0;
    for (const [field, value] of packed.pairsFrom(0, false, fieldOf)) {
      tree.set(hashOf(field), field, value);
      const deadlineMs = deadlines[rank++];
      if (deadlineMs) new TreeDeadlines(tree).set(field, deadlineMs);
    }
    if (deadlines.length > 0) this.header = WITH_DEADLINES;
    return [tree];
  }

  /** See `ElementTree.expect`. */
  expect(fields: readonly Buffer[]): void {
    this.trees[0]?.expect(fields, hashOf);
  }

  has(field: Buffer): boolean {
    return (this.packed ? indexIn(this.packed, field) >= 0 : this.#tree.has(hashOf(field), field)) && !this.#isHidden(field);
  }

  get(field: Buffer): Buffer | undefined {
    const value = this.getStored(field);
    return value && valueBytes(value);
  }

  /** Like `get`, without reading a long value. */
  getStored(field: Buffer): StringValue | undefined {
    if (this.#isHidden(field)) return undefined;
    if (!this.packed) return this.#tree.getStored(hashOf(field), field);
    const at = indexIn(this.packed, field);
    return at < 0 ? undefined : this.packed.at(at + 1);
  }

  /** True if the field is new. Otherwise it loses its deadline, unless `keepsDeadline` is set. */
  set(field: Buffer, value: Buffer, keepsDeadline = false): boolean {
    if (this.#isHidden(field)) this.#remove(field);
    else if (!keepsDeadline && this.mayHaveDeadlines) this.setDeadline(field, null);
    const { packed } = this;
    if (!packed) return this.#tree.set(hashOf(field), field, value);
    const at = indexIn(packed, field);
    if (at >= 0) this.repack(packed.splice(at + 1, 1, [value]));
    else if (!this.mayHaveDeadlines) this.repack(packed.splice(packed.count, 0, [field, value]));
    else this.repack(withDeadlines(packed.splice(packed.count - 1, 0, [field, value]), [...packedDeadlines(packed), 0]));
    return at < 0;
  }

  /** False if the field was missing or had expired. Nothing has changed then. */
  delete(field: Buffer): boolean {
    return !this.#isHidden(field) && this.#remove(field);
  }

  #remove(field: Buffer): boolean {
    const { packed, mayHaveDeadlines } = this;
    if (!packed) {
      if (mayHaveDeadlines) this.setDeadline(field, null);
      return this.#tree.delete(hashOf(field), field);
    }
    const at = indexIn(packed, field);
    if (at < 0) return false;
    const rest = packed.splice(at, 2);
    this.repack(mayHaveDeadlines ? withDeadlines(rest, packedDeadlines(packed).toSpliced(at / 2, 1)) : rest);
    return true;
  }

  /** Milliseconds since the Unix epoch; null if the field doesn't expire, or is not stored. */
  deadlineOf(field: Buffer): number | null {
    if (!this.mayHaveDeadlines) return null;
    if (!this.packed) return this.#deadlines.get(field);
    const at = indexIn(this.packed, field);
    const deadlineMs = at < 0 ? 0 : packedDeadlineAt(this.packed, at / 2);
    return deadlineMs === 0 ? null : deadlineMs;
  }

  /** @param deadlineMs above 0, for a field that exists; null removes the deadline */
  setDeadline(field: Buffer, deadlineMs: number | null): void {
    const { packed } = this;
    if (this.deadlineOf(field) === deadlineMs) return;
    if (packed) {
      const deadlines = this.mayHaveDeadlines ? packedDeadlines(packed) : new Array<number>(this.#storedSize).fill(0);
      this.repack(withDeadlines(packed, deadlines.with(indexIn(packed, field) / 2, deadlineMs ?? 0)));
    } else {
      this.#deadlines.set(field, deadlineMs);
      this.header = deadlineMs !== null || this.#deadlines.fields < this.#tree.size ? WITH_DEADLINES : NO_HEADER;
    }
  }

  /** The first deadline of a field after a time; null if there is none. */
  deadlineAfter(momentMs: number): number | null {
    if (!this.packed) return this.#deadlines.after(momentMs);
    const later = packedDeadlines(this.packed).filter((deadlineMs) => deadlineMs > Math.max(0, momentMs));
    return later.length > 0 ? Math.min(...later) : null;
  }

  /** Removes up to `countMax` fields that have expired at a time, and returns their number. */
  removeExpired(momentMs: number, countMax: number): number {
    const { packed } = this;
    const due = packed
      ? packedDeadlines(packed).flatMap((deadlineMs, rank) => (isDue(deadlineMs, momentMs) ? [packed.at(2 * rank)] : []))
      : this.#deadlines.expiredAt(momentMs, countMax);
    for (const field of due.slice(0, countMax)) this.#remove(field);
    return Math.min(due.length, countMax);
  }

  #countUntil(momentMs: number): number {
    if (!this.packed) return this.#deadlines.countUntil(momentMs);
    return packedDeadlines(this.packed).filter((deadlineMs) => isDue(deadlineMs, momentMs)).length;
  }

  #isHidden(field: Buffer): boolean {
    return this.#hiddenUntilMs !== NEVER && isDue(this.deadlineOf(field) ?? 0, this.#hiddenUntilMs);
  }

  /** A hash with the same visible fields that supports `at`. It takes time for the hidden ones. */
  ranked(): this {
    if (this.#hiddenUntilMs === NEVER) return this;
    const copy = this.temporaryCopy();
    copy.#hiddenUntilMs = NEVER;
    copy.removeExpired(this.#hiddenUntilMs, Infinity);
    return copy;
  }

  /** The field with `rank` stored fields before it. Without `withValue`, its value may be left empty. */
  at(rank: number, withValue = true): HashField {
    if (this.packed) return [this.packed.at(2 * rank), this.packed.at(2 * rank + 1)];
    const { key, value } = present(this.#tree.at(rank, withValue ? undefined : 0), 'the rank was checked before');
    return [key, value];
  }

  /** Fields from a rank on. Don't change the hash during the iteration. Without `withValues`, values may be left empty. */
  *from(rank = 0, withValues = true): Generator<HashField, void, undefined> {
    if (this.packed) {
      for (const field of this.packed.pairsFrom(rank, false, fieldOf)) if (!this.#isHidden(field[0])) yield field;
      return;
    }
    for (const element of this.elementsFrom(rank, withValues)) if (!this.hasExpired(element)) yield [element.key, element.value];
  }

  /**
   * Like `from`, but a long value is only read if it is used, and a large hash includes its expired fields. The order of an element is the
   * hash of its field.
   */
  *elementsFrom(rank: number, withValues: boolean): Generator<Element, void, undefined> {
    if (this.packed) {
      for (const [key, value] of this.from(rank)) yield { order: hashOf(key), key, value };
      return;
    }
    let left = this.#storedSize - rank;
    for (const element of this.#tree.from(rank, false, withValues ? undefined : 0)) {
      if (left-- <= 0) return;
      yield element;
    }
  }

  hasExpired({ key }: Element): boolean {
    return this.#isHidden(key);
  }

  /** For HSCAN: the rank of the first field whose hash is at least `position`. Small hashes have no positions. */
  rankOf(position: number): number {
    return this.packed ? 0 : this.#tree.rankOf(position);
  }
}

function fieldOf(field: Buffer, value: Buffer): HashField {
  return [field, value];
}

/** The last element may be the deadlines, which are no field. */
function indexIn(packed: Packed, field: Buffer): number {
  const at = packed.indexOf(field, 2);
  return at === packed.count - 1 ? -1 : at;
}

function isDue(deadlineMs: number, momentMs: number): boolean {
  return deadlineMs !== 0 && deadlineMs <= momentMs;
}
