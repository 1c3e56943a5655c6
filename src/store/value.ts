/**
 * Strings, as commands see them. A short value is stored in the key's record, and commands get a copy. A long value is a
 * LargeValue in blocks outside the pages. It can be changed in place as long as nothing else refers to its bytes. Each key has its own
 * LargeValue, as it has after a restore from a snapshot (rule S15).
 */
import { assert } from '../base/assert.ts';
import type { Collection } from './collection.ts';
import { COMPACT_VALUE_BYTES_MAX, VALUE_BYTES_MAX } from './limits.ts';
import { Blocks } from './blocks/blocks.ts';
import { BLOCK_BYTES } from './blocks/shelves.ts';
import { willAllocate } from '../base/memory/allocations.ts';
import { asBuffer } from '../base/bytes.ts';
import type { EarlierValue } from './changes/undo-log.ts';
import type { Entry } from './entry.ts';
import type { ReplySink } from '../base/words.ts';

/** A string. */
export type StringValue = Buffer | LargeValue;

export type Value = StringValue | Collection;

/** A value that is stored outside the pages. */
export type ExternalValue = LargeValue | Collection;

export const EMPTY_VALUE: StringValue = Buffer.alloc(0);

/** For the bytes of a value that are used at once. */
const scratch = Buffer.allocUnsafeSlow(4 * BLOCK_BYTES);

/** Identifies a log entry while a keyspace applies it. Clones of a keyspace share values but not tokens. */
export type EntryToken = object;

/** A write into a value. */
export interface Patch {
  readonly offset: number;
  readonly bytes: Buffer;
  /** What was there before; shorter than `bytes` if the value grew. */
  readonly overwritten: Buffer;
  readonly previous: LargeValue;
}

export class LargeValue {
  /** How this value came from another one. Only known until it is stored. */
  #patch: Patch | null = null;
  /** The keyspace that may change the bytes in place; null once a reply, a copy or a snapshot refers to them. */
  #owner: object | null;
  /** They may be longer than the value. */
  readonly #blocks: Blocks;
  readonly #length: number;
  /** The log entry that last lent the bytes to a reply or copy; null if none did. */
  #lentIn: EntryToken | null = null;

  constructor(blocks: Blocks, length: number, owner: object | null) {
    this.#blocks = blocks;
    this.#length = length;
    this.#owner = owner;
  }

  get length(): number {
    return this.#length;
  }

  /** @param isKept whether the bytes never change, and fill their memory */
  static of(bytes: Buffer, owner: object | null, isKept = false): LargeValue {
    return new LargeValue(Blocks.of(bytes, isKept), bytes.length, owner);
  }

  /**
   * From now on, changes leave this value as it is.
   *
   * @param entry null for reads outside the log. Other members don't run them, so they must not affect `wasLentIn`.
   */
  freeze(entry: EntryToken | null): this {
    this.#owner = null;
    if (entry) this.#lentIn = entry;
    return this;
  }

  /** Freezes the value, and returns its bytes in one buffer. For most values, that is a copy. */
  lend(entry: EntryToken | null, start = 0, end = this.#length): Buffer {
    return this.freeze(entry).#blocks.viewOf(start, end) ?? this.copyPart(start, end);
  }

  /** Freezes the value, and returns its bytes in pieces of at most a block, without copying the whole ones. */
  pieces(start = 0, end = this.#length): Iterable<Buffer> {
    this.freeze(null);
    return this.#piecesOf(start, end);
  }

  *#piecesOf(start: number, end: number): Generator<Buffer, void, undefined> {
    for (let at = start; at < end;) {
      const next = Math.min(end, at - (at % BLOCK_BYTES) + BLOCK_BYTES);
      yield this.lend(null, at, next);
      at = next;
    }
  }

  /** The bytes, until the next call or change. Unlike `lend`, this allocates nothing for a value of up to 64 KiB. */
  peek(): Buffer {
    const length = this.#length;
    const view = this.#blocks.viewOf(0, length);
    if (view || length > scratch.length) return view ?? this.copyPart(0, length);
    this.#blocks.copy(0, length, scratch, 0);
    return scratch.subarray(0, length);
  }

  /** Returns a value for another key. It has the same bytes until either value changes. */
  share(entry: EntryToken): LargeValue {
    return new LargeValue(this.freeze(entry).#blocks, this.#length, null).freeze(entry);
  }

  /** Copies a part, so that the value can still be changed in place. */
  copyPart(start: number, end: number): Buffer {
    const length = Math.max(0, Math.min(end, this.#length) - start);
    willAllocate(length);
    const copy = Buffer.allocUnsafe(length);
    this.#blocks.copy(start, length, copy, 0);
    return copy;
  }

  equals(bytes: Buffer): boolean {
    if (bytes.length !== this.#length) return false;
    for (let at = 0; at < bytes.length; at += scratch.length) {
      const count = Math.min(scratch.length, bytes.length - at);
      this.#blocks.copy(at, count, scratch, 0);
      if (scratch.compare(bytes, at, at + count, 0, count) !== 0) return false;
    }
    return true;
  }

  /** The sink copies the bytes, so the value can still be changed in place. */
  writeTo(out: ReplySink): void {
    out.bulk(this.peek(), 0, this.#length);
  }

  /** Call this when its key has got another value. */
  onReplacedBy(value: Value): void {
    if (!(value instanceof LargeValue) || value.#blocks !== this.#blocks) this.#blocks.onReplaced();
  }

  /** Whether this log entry has lent the bytes, so that changing the value copies it. The result is the same on every member. */
  wasLentIn(entry: EntryToken): boolean {
    return this.#lentIn === entry;
  }

  /** 0 after the end. */
  byteAt(position: number): number {
    return position < this.#length ? this.#blocks.byteAt(position) : 0;
  }

  /** Returns the changed value. It may reuse the bytes of this one, which must not be read afterwards, except for its length. */
  write(offset: number, bytes: Uint8Array, owner: object): LargeValue {
    const length = Math.max(this.#length, offset + bytes.length);
    const overwritten = this.copyPart(Math.min(offset, this.#length), Math.min(offset + bytes.length, this.#length));
    const target = this.#owner === owner ? this.#blocks : this.#blocks.fork();
    this.#owner = null;
    if (offset > this.#length) target.write(this.#length, offset - this.#length, null);
    target.write(offset, bytes.length, asBuffer(bytes));
    const changed = new LargeValue(target, length, owner);
    changed.#patch = { offset, bytes: asBuffer(bytes), overwritten, previous: this };
    return changed;
  }

  /** The writes that turn a key's value into this one, in order; null if it didn't come from there. */
  patchesSince(before: Entry | undefined): readonly Patch[] | null {
    const patches: Patch[] = [];
    for (let patch = this.#patch; patch; patch = patch.previous.#patch) patches.push(patch);
    const first = patches.at(-1)?.previous ?? this;
    if (before?.outside === first) return patches.toReversed();
    // A short value has no object of its own.
    const start = first.length <= COMPACT_VALUE_BYTES_MAX ? first.copyPart(0, first.length) : null;
    const isSame = start && (before?.type === 'string' ? before.hasBytes(start) : start.length === 0);
    return isSame ? patches.toReversed() : null;
  }

  /** How to get the value back that this one replaces, whose memory it may have taken over. */
  inverseTo(before: Entry | undefined): EarlierValue {
    const earlier = before?.outside ?? null;
    const patches = earlier instanceof LargeValue && before?.type === 'string' ? this.patchesSince(before) : null;
    if (!earlier || !patches) return earlier;
    const { length } = earlier;
    const writes = patches.map(({ offset, overwritten }) => ({ offset, overwritten })).toReversed();
    return (current, owner) => {
      assert(current instanceof LargeValue, 'changes are undone in reverse order');
      let value = current;
      for (const { offset, overwritten } of writes) if (overwritten.length > 0) value = value.write(offset, overwritten, owner);
      // Somebody may still read the bytes after the end, unless they are ours.
      return new LargeValue(value.#blocks, length, value.#owner === owner ? owner : null);
    };
  }

  forgetPatches(): void {
    this.#patch = null;
  }
}

/** Wraps a value that a client sent. A short value still refers to the client's buffer until `put` copies it. */
export function valueOf(bytes: Buffer, owner: object): StringValue {
  if (bytes.length <= COMPACT_VALUE_BYTES_MAX) return bytes;
  assert(bytes.length <= VALUE_BYTES_MAX, 'values longer than the limit are rejected earlier');
  return LargeValue.of(bytes, owner);
}

/** The value's bytes. Later changes of the value don't affect them. */
export function valueBytes(value: StringValue, entry: EntryToken | null = null): Buffer {
  return value instanceof LargeValue ? value.lend(entry) : value;
}

/** Like `valueBytes`, in pieces that need no copy. */
export function valuePieces(value: StringValue, start = 0, end = value.length): Iterable<Buffer> {
  return value instanceof LargeValue ? value.pieces(start, end) : [value.subarray(start, end)];
}

/** 0 after the end. */
export function byteAt(value: StringValue, position: number): number {
  return value instanceof LargeValue ? value.byteAt(position) : (value[position] ?? 0);
}

/** Overwrites the value from `offset` on. Any gap between the end of the value and `offset` is filled with zeros. */
export function writeIntoValue(value: StringValue, offset: number, bytes: Uint8Array, owner: object): StringValue {
  if (value instanceof LargeValue) return value.write(offset, bytes, owner);
  const length = Math.max(value.length, offset + bytes.length);
  if (length > COMPACT_VALUE_BYTES_MAX) return LargeValue.of(value, owner).write(offset, bytes, owner);
  const whole = Buffer.alloc(length);
  whole.set(value);
  whole.set(bytes, offset);
  return whole;
}
