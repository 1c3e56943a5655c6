/**
 * Sorted sets: members with scores, ordered by score and then by member. A small one is packed in this order. A large one has two
 * trees: one finds a member's score, the other has all members in order. A long range is only deleted from the second one at once. Its
 * members are spread over all pages of the first, where they stay as leftovers until a sweep (../sweeps.ts) reaches them.
 */
import type { Pages } from '../../pages/pages.ts';
import type { StoredCollection } from './collection.ts';
import { Collection, portions } from './collection.ts';
import type { ElementTree } from './element-tree.ts';
import type { Element } from './element-tree.ts';
import { SWEEP_LISTED_MS } from '../expiry/deadlines.ts';
import { hashOf } from '../keys/key.ts';
import type { Packed } from './packed.ts';
import { copyBytes } from '../../../base/bytes.ts';
import { present } from '../../../base/assert.ts';
import { Cursor } from '../../pages/cursor.ts';
import { BYTES_PER_ELEMENT } from '../budgets/pace.ts';
import { decodeLeftovers, encodeLeftovers, NO_LEFTOVERS, withRange } from './leftovers.ts';

export interface Scored {
  readonly member: Buffer;
  /** Never NaN. */
  readonly score: number;
}

export interface Scanned extends Scored {
  readonly isDeleted?: boolean;
}

const NO_BYTES: Buffer = Buffer.alloc(0);
const SCORE_BYTES = 8;

/** A range of up to this many members leaves no leftovers, nor does one that spares so few. */
const SEARCHES_MAX = 512;
/** A sweep reads all pages, so it waits until there is about one leftover in each. */
const SWEPT_SHARE_MIN = 1 / 64;

export class SortedSetValue extends Collection {
  readonly type = 'zset';

  get size(): number {
    return this.packed ? this.packed.count / 2 : this.#scores.size;
  }

  get #scores(): ElementTree {
    return present(this.trees[0], 'a sorted set that is not packed has a tree of scores');
  }

  get #members(): ElementTree {
    return present(this.trees[1], 'a sorted set that is not packed has a tree of members');
  }

  protected with(pages: Pages, stored: StoredCollection): SortedSetValue {
    return new SortedSetValue(pages, stored);
  }

  *recreate(key: Buffer): Generator<readonly (string | Buffer)[], void, undefined> {
    for (const members of portions(this.from(), ({ member }) => member.length))
      yield ['ZADD', key, ...members.flatMap(({ member, score }) => [String(score), member])];
  }

  protected unpack(packed: Packed): readonly ElementTree[] {
    const trees = [this.newTree(), this.newTree()] as const;
    for (const scored of scoredIn(packed, 0)) addTo(trees, scored);
    return trees;
  }

  /** See `ElementTree.expect`. */
  expect(members: readonly Buffer[]): void {
    this.trees[1]?.expect(members, hashOf);
  }

  score(member: Buffer): number | undefined {
    if (!this.packed) {
      const encoded = this.#members.get(hashOf(member), member);
      const score = encoded && decodeScore(encoded);
      return score === undefined || this.#isLeftover(member, score) ? undefined : score;
    }
    const at = this.packed.indexOf(member, 2);
    return at < 0 ? undefined : decodeScore(this.packed.at(at + 1));
  }

  /** Returns the member's previous score; undefined if the member is new. */
  set(member: Buffer, score: number): number | undefined {
    if (this.packed) return this.#setPacked(this.packed, member, score);
    const before = this.score(member);
    if (before === score) return before;
    if (before !== undefined) this.#deleteScore(before, member);
    addTo([this.#scores, this.#members], { member, score });
    return before;
  }

  #setPacked(packed: Packed, member: Buffer, score: number): number | undefined {
    const at = packed.indexOf(member, 2);
    const before = at < 0 ? undefined : decodeScore(packed.at(at + 1));
    if (before === score) return before;
    const others = at < 0 ? packed : packed.splice(at, 2);
    const encoded = encodeScore(score);
    this.repack(others.splice(2 * others.rankBySecond(member, encoded), 0, [member, encoded]));
    return before;
  }

  #deleteScore(score: number, member: Buffer): void {
    const { order, key } = placeOf(score, member);
    this.#scores.delete(order, key);
  }

  /** How many members `deleteRange` has to search for a range of this length. */
  searchesToDelete(count: number): number {
    const fewer = Math.min(count, this.size - count);
    return this.packed || this.#leavesLeftovers(count) ? 0 : fewer;
  }

  /** Releases whose log has no ranges would take leftovers for members (rule S16). */
  #leavesLeftovers(count: number): boolean {
    return Math.min(count, this.size - count) > SEARCHES_MAX && this.#scores.logsRanges;
  }

  /** Removes the ranks from `start` to before `end`. */
  deleteRange(start: number, end: number): void {
    if (this.packed) this.repack(this.packed.splice(2 * start, 2 * (end - start)));
    else if (this.#leavesLeftovers(end - start)) {
      const earlier = this.#leftoverCount > 0 ? decodeLeftovers(this.header) : NO_LEFTOVERS;
      this.header = encodeLeftovers(withRange(earlier, [this.at(start).score, this.at(end - 1).score]));
      this.#scores.deleteRange(start, end - start);
    } else if (end - start <= this.size / 2) {
      for (const members of portions(this.#between(start, end), ({ length }) => length)) {
        this.expect(members);
        for (const member of members) this.#members.delete(hashOf(member), member);
      }
      this.#scores.deleteRange(start, end - start);
    } else {
      this.header = NO_BYTES;
      this.#members.deleteRange(0, this.#members.size);
      this.#scores.deleteRange(start, end - start);
      for (const { member, score } of this.from()) this.#members.set(hashOf(member), member, encodeScore(score));
    }
  }

  *#between(start: number, end: number): Generator<Buffer, void, undefined> {
    let left = end - start;
    for (const { member } of left > 0 ? this.from(start) : []) {
      yield member;
      if ((left -= 1) === 0) return;
    }
  }

  get #leftoverCount(): number {
    return (this.trees[1]?.size ?? 0) - (this.trees[0]?.size ?? 0);
  }

  /** For a record of the tree of members. */
  #isLeftover(member: Buffer, score: number): boolean {
    if (this.#leftoverCount === 0) return false;
    const { order, key } = placeOf(score, member);
    return !this.#scores.has(order, key);
  }

  override get firstDeadlineMs(): number | null {
    const count = this.#leftoverCount;
    const isDue = count > 0 && (count > this.size * SWEPT_SHARE_MIN || decodeLeftovers(this.header).position > 0);
    return isDue ? SWEEP_LISTED_MS : null;
  }

  /** The leftovers that `sweep` would remove, and where it would continue. Neither depends on the pages, which differ between members. */
  nextLeftovers(count: number): { readonly members: readonly Buffer[]; readonly position: number } {
    const { position, ranges } = decodeLeftovers(this.header);
    const cursor = new Cursor(this.#members.records, this.#members.rankOf(position));
    const suspects: Scored[] = [];
    for (let [left, last] = [count, -1]; cursor.next() && (left > 0 || cursor.order === last); last = cursor.order) {
      left -= 1 + Math.floor(cursor.keyLength / BYTES_PER_ELEMENT);
      const score = decodeScore(cursor.bytes, cursor.payloadStart);
      if (ranges.some((range) => score >= range[0] && score <= range[1]))
        suspects.push({ member: cursor.key(this.pages), score });
    }
    for (const { member, score } of this.pages.cache.wanted ? suspects : []) {
      const { order, key } = placeOf(score, member);
      this.#scores.records.expect(order, key);
    }
    const members = suspects.filter(({ member, score }) => this.#isLeftover(member, score)).map(({ member }) => member);
    return { members, position: cursor.rank < this.#members.size ? cursor.order : 0 };
  }

  /** Removes the leftovers among the next `count` records. Long ones count several times. */
  sweep(count: number): void {
    const { members, position } = this.nextLeftovers(count);
    for (const member of members) this.#members.records.delete(hashOf(member), member);
    this.header = this.#leftoverCount > 0 ? encodeLeftovers({ ...decodeLeftovers(this.header), position }) : NO_BYTES;
  }

  /** Returns the member's score; undefined if there was no such member. */
  delete(member: Buffer): number | undefined {
    const score = this.score(member);
    if (score === undefined) return undefined;
    if (this.packed) this.repack(this.packed.splice(this.packed.indexOf(member, 2), 2));
    else {
      this.#deleteScore(score, member);
      this.#members.delete(hashOf(member), member);
    }
    return score;
  }

  /** The number of members before this one; undefined if it isn't a member. */
  rankOf(member: Buffer): number | undefined {
    if (this.packed) {
      const at = this.packed.indexOf(member, 2);
      return at < 0 ? undefined : at / 2;
    }
    const score = this.score(member);
    return score === undefined ? undefined : this.rankAfter(score, member);
  }

  /** The number of members that come before (score, member). Without a member, those with a lower score. */
  rankAfter(score: number, member = NO_BYTES): number {
    if (this.packed) return this.packed.rankBySecond(member, encodeScore(score));
    const { order, key } = placeOf(score, member);
    return this.#scores.rankOf(order, key);
  }

  /** The rank of the first member for which `isAfter` is true; it must be true for all members after that one. */
  firstRank(isAfter: (scored: Scored) => boolean): number {
    let low = 0;
    let high = this.size;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isAfter(this.at(middle))) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  at(rank: number): Scored {
    if (this.packed) return { member: this.packed.at(2 * rank), score: decodeScore(this.packed.at(2 * rank + 1)) };
    return scoredOf(present(this.#scores.at(rank), 'the rank was checked before'));
  }

  /** Members from a rank on, forwards or backwards. Don't change the set during the iteration. */
  *from(rank = 0, isBackwards = false): Generator<Scored, void, undefined> {
    if (!this.packed) for (const element of this.#scores.from(rank, isBackwards)) yield scoredOf(element);
    else yield* scoredIn(this.packed, rank, isBackwards);
  }

  /** For ZSCAN: members and leftovers by hash, starting at `position`. Small sets have no positions. */
  *byPosition(position: number): Generator<Scanned, void, undefined> {
    if (this.packed) yield* scoredIn(this.packed, 0);
    else {
      const members = this.#members;
      for (const { key, value } of members.from(members.rankOf(position))) {
        const score = decodeScore(value);
        yield { member: key, score, isDeleted: this.#isLeftover(key, score) };
      }
    }
  }
}

function addTo([scores, members]: readonly [ElementTree, ElementTree], { member, score }: Scored): void {
  const { order, key } = placeOf(score, member);
  scores.set(order, key);
  members.set(hashOf(member), member, encodeScore(score));
}

/** Scores are converted here, because a new buffer for each would take longer than the change of a tree. */
const scratchScore = Buffer.alloc(SCORE_BYTES);
const scratchView = new DataView(scratchScore.buffer, scratchScore.byteOffset, SCORE_BYTES);

/**
 * Eight bytes that are ordered like the scores: those of the double, with the sign bit inverted for positive numbers, and all bits
 * for negative ones. The result is only valid until the next score is encoded or decoded.
 */
function encodeScore(score: number): Buffer {
  // Minus zero equals zero.
  scratchView.setFloat64(0, score === 0 ? 0 : score);
  invertBits(score < 0);
  return scratchScore;
}

function decodeScore(encoded: Buffer, start = 0): number {
  copyBytes(encoded, start, scratchScore, 0, SCORE_BYTES);
  invertBits(scratchView.getInt8(0) >= 0);
  return scratchView.getFloat64(0);
}

function invertBits(isNegative: boolean): void {
  scratchView.setInt32(0, scratchView.getInt32(0) ^ (isNegative ? -1 : 1 << 31));
  if (isNegative) scratchView.setInt32(4, ~scratchView.getInt32(4));
}

/** The first six bytes of the score are the order in the tree; the key starts with the other two. */
const ORDER_BYTES = 6;
const PREFIX_BYTES = SCORE_BYTES - ORDER_BYTES;

function placeOf(score: number, member: Buffer): Pick<Element, 'order' | 'key'> {
  const encoded = encodeScore(score);
  const key = Buffer.allocUnsafe(PREFIX_BYTES + member.length);
  copyBytes(encoded, ORDER_BYTES, key, 0, PREFIX_BYTES);
  copyBytes(member, 0, key, PREFIX_BYTES, member.length);
  return { order: encoded.readUIntBE(0, ORDER_BYTES), key };
}

/** The member in a key of the tree of scores. */
export function memberIn(key: Buffer): Buffer {
  return key.subarray(PREFIX_BYTES);
}

function scoredOf({ order, key }: Element): Scored {
  scratchScore.writeUIntBE(order, 0, ORDER_BYTES);
  copyBytes(key, 0, scratchScore, ORDER_BYTES, PREFIX_BYTES);
  return { member: memberIn(key), score: decodeScore(scratchScore) };
}

function scoredIn(packed: Packed, rank: number, isBackwards = false): Generator<Scored, void, undefined> {
  return packed.pairsFrom(rank, isBackwards, (member, score) => ({ member, score: decodeScore(score) }));
}
