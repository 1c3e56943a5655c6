/**
 * Sorted sets: members with scores, ordered by score and then by member. A small one is packed in this order. A large one has two
 * trees: one finds a member's score, the other has all members in order.
 */
import type { Pages } from '../../pages/pages.ts';
import type { StoredCollection } from '../collection.ts';
import { Collection, portions } from '../collection.ts';
import type { ElementTree } from '../element-tree.ts';
import type { Element } from '../element-tree.ts';
import { hashOf } from '../key.ts';
import type { Packed } from '../packed.ts';
import { copyBytes } from '../../base/bytes.ts';
import { present } from '../../base/assert.ts';
import { PAGE_BYTES } from '../../pages/layout.ts';

export interface Scored {
  readonly member: Buffer;
  /** Never NaN. */
  readonly score: number;
}

const NO_MEMBER: Buffer = Buffer.alloc(0);
const SCORE_BYTES = 8;

/** The log names each member that is searched. */
const SEARCHES_MAX = 100_000;
const SEARCHED_SHARE_MAX = 1 / 16;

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

  score(member: Buffer): number | undefined {
    if (!this.packed) {
      const score = this.#members.get(hashOf(member), member);
      return score && decodeScore(score);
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

  /**
   * Removes the ranks from `start` to before `end`. Takes time for those members, or for the others if they are fewer. If both are many,
   * one pass through all pages is faster than a search for each.
   */
  deleteRange(start: number, end: number, onPage?: () => void): void {
    const fewer = Math.min(end - start, this.size - (end - start));
    if (this.packed) this.repack(this.packed.splice(2 * start, 2 * (end - start)));
    else if (fewer > Math.min(SEARCHES_MAX, this.size * SEARCHED_SHARE_MAX) && this.#members.logsRanges) {
      const boundOf = ({ member, score }: Scored): Omit<Element, 'order'> => ({
        key: member,
        value: Buffer.from(encodeScore(score)),
      });
      this.#members.deleteBetween(boundOf(this.at(start)), boundOf(this.at(end - 1)), onPage);
      this.#scores.deleteRange(start, end - start);
    } else if (end - start <= this.size / 2) {
      let left = end - start;
      for (const { member } of left > 0 ? this.from(start) : []) {
        this.#members.delete(hashOf(member), member);
        if ((left -= 1) === 0) break;
      }
      this.#scores.deleteRange(start, end - start);
    } else {
      this.#members.deleteRange(0, this.#members.size);
      this.#scores.deleteRange(start, end - start);
      for (const { member, score } of this.from()) this.#members.set(hashOf(member), member, encodeScore(score));
    }
  }

  /** Whether the disk has room for the pages that removing this many members copies. They are spread over all pages of one tree. */
  canDelete(count: number): boolean {
    const pageCount = this.packed ? 0 : (2 * this.#members.bytes) / PAGE_BYTES;
    return this.pages.store.canCopy(Math.min(count, this.size - count, pageCount));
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
  rankAfter(score: number, member = NO_MEMBER): number {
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

  /** For ZSCAN: members by hash, starting at `position`. Small sets have no positions. */
  *byPosition(position: number): Generator<Scored, void, undefined> {
    if (this.packed) yield* scoredIn(this.packed, 0);
    else {
      const members = this.#members;
      for (const { key, value } of members.from(members.rankOf(position))) yield { member: key, score: decodeScore(value) };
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

function decodeScore(encoded: Buffer): number {
  copyBytes(encoded, 0, scratchScore, 0, SCORE_BYTES);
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

function scoredOf({ order, key }: Element): Scored {
  scratchScore.writeUIntBE(order, 0, ORDER_BYTES);
  copyBytes(key, 0, scratchScore, ORDER_BYTES, PREFIX_BYTES);
  return { member: key.subarray(PREFIX_BYTES), score: decodeScore(scratchScore) };
}

function scoredIn(packed: Packed, rank: number, isBackwards = false): Generator<Scored, void, undefined> {
  return packed.pairsFrom(rank, isBackwards, (member, score) => ({ member, score: decodeScore(score) }));
}
