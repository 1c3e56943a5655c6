/**
 * Strings, as commands see them. They get a copy of a short value, and give any new value as a buffer. A long value that is stored is a
 * LargeValue: whole pages, and an end in its record.
 */
import { asBuffer, copyBytes } from '../../../base/bytes.ts';
import { willAllocate } from '../../../base/memory/allocations.ts';
import type { ReplySink } from '../../../base/words.ts';
import { BLOB_PAGE_BYTES, blobByteAt, EMPTY_BLOB, readBlob, touchBlob, writeBlob, expectBlob } from '../../pages/blob.ts';
import type { Blob } from '../../pages/blob.ts';
import { NO_REFERENCE, numberAt, REFERENCE_BYTES, referenceAt, writeNumber, writeReference } from '../../pages/layout.ts';
import type { Pages } from '../../pages/pages.ts';
import { copyAll } from '../../pages/references.ts';
import type { Collection } from './collection.ts';
import type { Entry } from '../keys/entry.ts';
import { COMPACT_VALUE_BYTES_MAX } from '../limits.ts';
import { SHARED_BYTES_MIN } from '../../../base/bytes.ts';

export type StringValue = Buffer | LargeValue;

export type Value = StringValue | Collection;

export const EMPTY_VALUE: StringValue = Buffer.alloc(0);

/** A longer end gets a page of its own. With all else that a key's record has, this fits into its payload. */
const END_BYTES_MAX = 2944;
const LENGTH_BYTES = 4;

/** For the bytes of a value that are used at once. */
const scratch = Buffer.allocUnsafeSlow(64 * 1024);
/** Whole pages, and less than a chunk of a snapshot. */
const PIECE_BYTES = 15 * BLOB_PAGE_BYTES;

/** A write into a value. */
export interface Patch {
  readonly offset: number;
  readonly bytes: Buffer;
}

/** The writes that aren't stored yet. A value shares the list with the ones that it came from, which must not be read any more. */
interface Pending {
  readonly patches: Patch[];
  /** The bytes of the first `indexed` patches by position; only `byteAt` needs them. */
  bytes: Map<number, number> | null;
  indexed: number;
}

/** How much of a value of this length is in pages. */
export function blobLengthOf(length: number): number {
  const rest = length % BLOB_PAGE_BYTES;
  return rest > END_BYTES_MAX ? length : length - rest;
}

/** It is valid until the command ends, or as long as its pages are a fork (rule S30). */
export class LargeValue {
  readonly pages: Pages;
  readonly blob: Blob;
  /** What follows the blob. */
  readonly end: Buffer;
  readonly length: number;
  /** Identifies the content of a key's value before any pending write; 0 for other values. */
  readonly serial: number;
  #pending: Pending | null = null;

  constructor(pages: Pages, blob: Blob, end: Buffer, serial = 0, length = blob.length + end.length) {
    this.pages = pages;
    this.blob = blob;
    this.end = end;
    this.serial = serial;
    this.length = length;
  }

  /** Writes the bytes into new pages. The end still refers to them. */
  static store(pages: Pages, bytes: Buffer, isShadowed = true): LargeValue {
    const length = blobLengthOf(bytes.length);
    const write = { offset: 0, bytes: bytes.subarray(0, length), length, isShadowed };
    return new LargeValue(pages, length === 0 ? EMPTY_BLOB : writeBlob(pages, EMPTY_BLOB, write), bytes.subarray(length));
  }

  /** From what `encode` has written. The end is a view of those bytes. */
  static decode(pages: Pages, bytes: Buffer, start: number, end: number, serial = 0): LargeValue {
    const whole = LargeValue.lengthAt(bytes, start);
    // In a layer, the record has the whole value.
    const length = end - start - LENGTH_BYTES === whole ? 0 : blobLengthOf(whole);
    const endsAt = length === 0 ? end : end - REFERENCE_BYTES;
    const blob = length === 0 ? EMPTY_BLOB : { root: referenceAt(bytes, endsAt), length };
    return new LargeValue(pages, blob, bytes.subarray(start + LENGTH_BYTES, endsAt), serial);
  }

  static lengthAt(bytes: Buffer, start: number): number {
    return numberAt(bytes, start);
  }

  /** How many references its record ends with. */
  get references(): number {
    return this.blob.length === 0 ? 0 : 1;
  }

  get encodedLength(): number {
    return LENGTH_BYTES + this.end.length + this.references * REFERENCE_BYTES;
  }

  /** The length, the end, and the root if there are pages. It uses no pages, so it can write into a leaf. */
  encode(target: Buffer, start: number): void {
    const { end, blob } = this;
    copyBytes(end, 0, target, writeNumber(target, start, this.length), end.length);
    if (blob.length > 0) writeReference(target, start + LENGTH_BYTES + end.length, blob.root.number, blob.root.stamp);
  }

  /** The same value in a fork of its pages. */
  openIn(pages: Pages): LargeValue {
    return new LargeValue(pages, this.blob, Buffer.from(this.end));
  }

  /** The same with pages of its own. */
  copyInto(pages: Pages, onPage: () => void): LargeValue {
    const blob = { root: copyAll(this.pages, this.blob.root, pages, onPage), length: this.blob.length };
    const copy = new LargeValue(pages, blob, this.end, 0, this.length);
    copy.#pending = this.#pending;
    return copy;
  }

  /** Whether it comes from a layer, and needs pages before its record fits into a leaf. */
  get lacksPages(): boolean {
    return this.end.length > END_BYTES_MAX;
  }

  get hasPatches(): boolean {
    return this.#pending !== null;
  }

  /** Applies the pending writes to the pages, which must be the caller's. */
  withPatchesStored(): LargeValue {
    const { pages } = this;
    const length = blobLengthOf(this.length);
    const end = Buffer.alloc(this.length - length);
    let { blob } = this;
    for (const { offset, bytes } of [{ offset: blob.length, bytes: this.end }, ...(this.#pending?.patches ?? [])]) {
      const inBlob = Math.max(0, Math.min(bytes.length, length - offset));
      blob = writeBlob(pages, blob, { offset, bytes: bytes.subarray(0, inBlob), length, isShadowed: true });
      if (inBlob < bytes.length) end.set(bytes.subarray(inBlob), offset + inBlob - length);
    }
    return new LargeValue(pages, blob, end);
  }

  copyTo(start: number, end: number, target: Buffer, to: number): void {
    const { blob } = this;
    if (start < blob.length) readBlob(this.pages, blob, start, Math.min(end, blob.length), target, to);
    const storedEnd = Math.min(end, blob.length + this.end.length);
    const from = Math.max(start, blob.length);
    if (from < storedEnd) copyBytes(this.end, from - blob.length, target, to + from - start, storedEnd - from);
    if (!this.#pending) return;
    target.fill(0, to + Math.max(0, storedEnd - start), to + end - start);
    for (const { offset, bytes } of this.#pending.patches) {
      const [first, last] = [Math.max(start, offset), Math.min(end, offset + bytes.length)];
      if (first < last) copyBytes(bytes, first - offset, target, to + first - start, last - first);
    }
  }

  /** Later changes don't affect the result. */
  copyPart(start: number, end: number): Buffer {
    const length = Math.max(0, Math.min(end, this.length) - start);
    if (this.blob.length === 0 && !this.#pending) return this.end.subarray(start, start + length);
    willAllocate(length);
    const copy = Buffer.allocUnsafe(length);
    if (length > 0) this.copyTo(start, start + length, copy, 0);
    return copy;
  }

  /** Copies, each of at most 60 KiB. */
  *pieces(start = 0, end = this.length): Generator<Buffer, void, undefined> {
    let at = start;
    this.pages.onWalk?.((bytes) => touchBlob(this.pages, this.blob, at, Math.min(end, at + SHARED_BYTES_MIN + bytes)));
    while (at < end) {
      const next = Math.min(end, at - (at % PIECE_BYTES) + PIECE_BYTES);
      yield this.copyPart(at, next);
      at = next;
    }
  }

  /** Like `pieces`, but each is only valid until any value is read again. */
  *peekedPieces(): Generator<Buffer, void, undefined> {
    for (let at = 0; at < this.length; at += PIECE_BYTES) yield this.peek(at, Math.min(at + PIECE_BYTES, this.length));
  }

  /** A part, until the next call. That allocates nothing for up to 64 KiB. */
  peek(start = 0, end = this.length): Buffer {
    if (this.blob.length === 0 || end - start > scratch.length) return this.copyPart(start, end);
    this.copyTo(start, end, scratch, 0);
    return scratch.subarray(0, end - start);
  }

  equals(bytes: Buffer): boolean {
    if (bytes.length !== this.length) return false;
    for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
      const end = Math.min(at + PIECE_BYTES, bytes.length);
      if (this.peek(at, end).compare(bytes, at, end) !== 0) return false;
    }
    return true;
  }

  writeTo(out: ReplySink): void {
    out.bulk(this.peek(), 0, this.length);
  }

  /** 0 after the end. */
  byteAt(position: number): number {
    const { blob } = this;
    const patched = this.#pending && patchedByteAt(this.#pending, position);
    return patched ?? (position < blob.length ? blobByteAt(this.pages, blob, position) : (this.end[position - blob.length] ?? 0));
  }

  /** Returns the changed value. The pages only change when that is stored. The bytes must stay as they are until then. */
  write(offset: number, bytes: Uint8Array): LargeValue {
    const changed = new LargeValue(this.pages, this.blob, this.end, this.serial, Math.max(this.length, offset + bytes.length));
    changed.#pending = this.#pending ?? { patches: [], bytes: null, indexed: 0 };
    changed.#pending.patches.push({ offset, bytes: asBuffer(bytes) });
    return changed;
  }

  /** The writes that turn a key's value into this one, in order; null if it didn't come from there. */
  patchesSince(before: Entry | undefined): readonly Patch[] | null {
    const patches = this.#pending?.patches ?? [];
    if (this.serial !== 0) return this.serial === before?.serial ? patches : null;
    if (this.blob.root !== NO_REFERENCE || this.end.length > COMPACT_VALUE_BYTES_MAX) return null;
    return (before?.type === 'string' ? before.hasBytes(this.end) : this.end.length === 0) ? patches : null;
  }
}

function patchedByteAt(pending: Pending, position: number): number | null {
  const known = (pending.bytes ??= new Map<number, number>());
  for (const { offset, bytes } of pending.patches.slice(pending.indexed))
    bytes.forEach((byte, at) => known.set(offset + at, byte));
  pending.indexed = pending.patches.length;
  return known.get(position) ?? null;
}

/** The value's bytes. Later changes of the value don't affect them. */
export function valueBytes(value: StringValue): Buffer {
  return value instanceof LargeValue ? value.copyPart(0, value.length) : value;
}

/** Call this for many values before reading them, so that an attempt (storage/pages/attempts.ts) misses their pages together. */
export function expectValue(value: StringValue | undefined): void {
  if (value instanceof LargeValue) expectBlob(value.pages, value.blob);
}

/** Like `valueBytes`, in pieces. */
export function valuePieces(value: StringValue, start = 0, end = value.length): Iterable<Buffer> {
  return value instanceof LargeValue ? value.pieces(start, end) : [value.subarray(start, end)];
}

/** 0 after the end. */
export function byteAt(value: StringValue, position: number): number {
  return value instanceof LargeValue ? value.byteAt(position) : (value[position] ?? 0);
}

/** Overwrites the value from `offset` on. Any gap between the end of the value and `offset` is filled with zeros. */
export function writeIntoValue(value: StringValue, offset: number, bytes: Uint8Array, pages: Pages): StringValue {
  if (value instanceof LargeValue) return value.write(offset, bytes);
  const length = Math.max(value.length, offset + bytes.length);
  if (length > COMPACT_VALUE_BYTES_MAX) return new LargeValue(pages, EMPTY_BLOB, value).write(offset, bytes);
  const whole = Buffer.alloc(length);
  whole.set(value);
  whole.set(bytes, offset);
  return whole;
}
