/**
 * What leaves and branches share. After the header come the slots, sorted by (order, key). Records and keys fill the page from its end, in
 * any order. A slot begins with the 48-bit order, four bits for its kind of page, and the offset of its bytes.
 */
import type { Page } from './frames.ts';
import { KIND_AT, PAGE_BYTES } from './layout.ts';

/** Orders are integers from 0 to SORT_KEYS - 1. */
export const SORT_KEYS = 2 ** 48;

/** The kind, the height above the leaves, the number of slots, the start of the records, and the bytes of deleted ones among them. */
export const HEADER_BYTES = 24;
export const HEADER_WORDS = HEADER_BYTES / 4;
const KIND_WORD = KIND_AT / 4;
const HEAP_WORD = KIND_WORD + 1;

export const ROOM_BYTES = PAGE_BYTES - HEADER_BYTES;
export const OFFSET_MASK = 0xfff;
export const TWO_TO_16 = 2 ** 16;

export function reset({ words, base }: Page, kind: number, height: number): void {
  words[(base >>> 2) + KIND_WORD] = kind | (height << 8);
  words[(base >>> 2) + HEAP_WORD] = PAGE_BYTES;
}

/** 0 for a leaf. */
export function heightOf({ words, base }: Page): number {
  return ((words[(base >>> 2) + KIND_WORD] ?? 0) >>> 8) & 0xff;
}

export function countOf({ words, base }: Page): number {
  return (words[(base >>> 2) + KIND_WORD] ?? 0) >>> 16;
}

export function addToCount({ words, base }: Page, change: number): void {
  const at = (base >>> 2) + KIND_WORD;
  words[at] = (words[at] ?? 0) + (change << 16);
}

/** Relative to the page. */
export function heapStartOf({ words, base }: Page): number {
  return (words[(base >>> 2) + HEAP_WORD] ?? 0) & 0xffff;
}

/** Takes bytes at the start of the heap. Returns their offset in the page. */
export function growHeap({ words, base }: Page, bytes: number): number {
  const at = (base >>> 2) + HEAP_WORD;
  return (words[at] = (words[at] ?? 0) - bytes) & 0xffff;
}

export function addDeadBytes({ words, base }: Page, bytes: number): void {
  const at = (base >>> 2) + HEAP_WORD;
  words[at] = (words[at] ?? 0) + (bytes << 16);
}

/** The room between the slots and the heap. */
export function gapOf(page: Page, slotBytes: number): number {
  return heapStartOf(page) - HEADER_BYTES - countOf(page) * slotBytes;
}

/** The bytes of the slots and what they refer to. */
export function liveBytesOf(page: Page, slotBytes: number): number {
  return ROOM_BYTES - gapOf(page, slotBytes) - ((page.words[(page.base >>> 2) + HEAP_WORD] ?? 0) >>> 16);
}

/** @param word the first one of a slot */
export function orderIn({ words }: Page, word: number): number {
  return (words[word] ?? 0) * TWO_TO_16 + ((words[word + 1] ?? 0) >>> 16);
}

/** @param rest the lower 16 bits of the second word */
export function writeOrder({ words }: Page, word: number, order: number, rest: number): void {
  words[word] = Math.floor(order / TWO_TO_16);
  words[word + 1] = (order << 16) | rest;
}

/** A place in a tree that is searched for. One object serves all searches in turn. */
export class Sought {
  order = 0;
  high = 0;
  low = 0;
  /** The range of `high` in the subtree that a search has reached. Only for guesses. */
  highMin = 0;
  highMax = 0;
  key: Buffer = Buffer.alloc(0);
  start = 0;
  end = 0;

  set(order: number, key: Buffer, start: number, end: number): this {
    this.order = order;
    this.high = Math.floor(order / TWO_TO_16);
    // The same as `% TWO_TO_16`, which would be a call into the C library for such a large number.
    this.low = order & 0xffff;
    this.highMin = 0;
    this.highMax = 2 ** 32;
    this.key = key;
    this.start = start;
    this.end = end;
    return this;
  }
}
