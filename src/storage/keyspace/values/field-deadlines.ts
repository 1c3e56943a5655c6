/** How the two stored forms of a hash keep the deadlines of its fields. A hash without deadlines stores nothing for them. */
import type { ElementTree } from './element-tree.ts';
import { hashOf } from '../keys/key.ts';
import type { Packed } from './packed.ts';
import { SORT_KEYS } from '../../pages/slots.ts';
import { INTEGER_BYTES, readInteger, writeInteger } from '../../pages/record.ts';

/** Whether the packed hash with this first byte has deadlines: its number of elements is odd. */
export function hasPackedDeadlines(firstByte: number): boolean {
  return (firstByte & 1) === 1;
}

/**
 * A packed hash with deadlines has one more element after its fields and values: the deadline of each field (0 for none), and then the
 * earliest one. Returns them by rank; empty if there are none.
 */
export function packedDeadlines(packed: Packed): number[] {
  if (!hasPackedDeadlines(packed.count)) return [];
  const count = packed.count >>> 1;
  const start = packed.bytes.length - (count + 1) * INTEGER_BYTES;
  return Array.from({ length: count }, (_, rank) => readInteger(packed.bytes, start + rank * INTEGER_BYTES));
}

/** Like `packedDeadlines`, for one field of a hash that has deadlines. The rank after the last field gives the earliest one. */
export function packedDeadlineAt({ bytes, count }: Packed, rank: number): number {
  return readInteger(bytes, bytes.length - ((count >>> 1) + 1 - rank) * INTEGER_BYTES);
}

/** Replaces the deadlines of a packed hash. */
export function withDeadlines(packed: Packed, deadlines: readonly number[]): Packed {
  const earliest = deadlines.reduce((least, each) => (each === 0 ? least : Math.min(least, each)), Infinity);
  const before = packed.count & 1;
  if (earliest === Infinity) return before === 0 ? packed : packed.splice(packed.count - 1, 1);
  const bytes = Buffer.allocUnsafe((deadlines.length + 1) * INTEGER_BYTES);
  [...deadlines, earliest].forEach((each, rank) => writeInteger(bytes, rank * INTEGER_BYTES, each));
  return packed.splice(packed.count - before, before, [bytes]);
}

/** The tree of a hash has three ranges of orders: values by the hash of their field, deadlines by that hash, and fields by deadline. */
const BY_FIELD = 2 ** 34;
const BY_DEADLINE = 2 * BY_FIELD;

/** Deadlines after the year 10888 compare as equal. */
function orderOf(deadlineMs: number): number {
  return Math.min(BY_DEADLINE + deadlineMs, SORT_KEYS - 1);
}

/** The deadlines in the tree of a large hash. */
export class TreeDeadlines {
  readonly #tree: ElementTree;

  constructor(tree: ElementTree) {
    this.#tree = tree;
  }

  /** The number of fields, with or without a deadline. */
  get fields(): number {
    return this.#tree.rankOf(BY_FIELD);
  }

  get(field: Buffer): number | null {
    const bytes = this.#tree.get(BY_FIELD + hashOf(field), field);
    return bytes ? readInteger(bytes, 0) : null;
  }

  set(field: Buffer, deadlineMs: number | null): void {
    const [before, order] = [this.get(field), BY_FIELD + hashOf(field)];
    if (before === deadlineMs) return;
    if (before !== null) this.#tree.delete(orderOf(before), field);
    if (deadlineMs === null) {
      this.#tree.delete(order, field);
      return;
    }
    const bytes = Buffer.allocUnsafe(INTEGER_BYTES);
    writeInteger(bytes, 0, deadlineMs);
    this.#tree.set(order, field, bytes);
    this.#tree.set(orderOf(deadlineMs), field);
  }

  countUntil(momentMs: number): number {
    return this.#tree.rankOf(orderOf(momentMs + 1)) - this.#tree.rankOf(BY_DEADLINE);
  }

  after(momentMs: number): number | null {
    const next = this.#tree.at(this.#tree.rankOf(orderOf(momentMs + 1)));
    return next ? next.order - BY_DEADLINE : null;
  }

  /** The earliest first. */
  expiredAt(momentMs: number, countMax: number): Buffer[] {
    const due: Buffer[] = [];
    for (const { order, key } of this.#tree.from(this.#tree.rankOf(BY_DEADLINE))) {
      if (order > orderOf(momentMs) || due.length === countMax) break;
      due.push(Buffer.from(key));
    }
    return due;
  }
}
