/**
 * Strings, as commands see them. A short value is stored in the key's record, and commands get a copy. A long value is a
 * LargeValue outside the pages. It can be changed in place as long as nothing else refers to its bytes. Each key has its own
 * LargeValue, as it has after a restore from a snapshot (rule S15).
 */
import { assert } from '../shared/assert.ts';
import type { Collection } from './collection.ts';
import { COMPACT_VALUE_BYTES_MAX, VALUE_BYTES_MAX } from './limits.ts';
import { unpooled } from './record.ts';

/** A string. */
export type StringValue = Buffer | LargeValue;

export type Value = StringValue | Collection;

/** A value that is stored outside the pages. */
export type ExternalValue = LargeValue | Collection;

export const EMPTY_VALUE: StringValue = Buffer.alloc(0);

/**
 * APPEND leaves spare room after a value, as a share of its length, so that repeated small appends don't copy the whole value each
 * time. The room doesn't count towards the memory limit (rule S17), so it must be small.
 */
const SPARE_FRACTION = 1 / 8;

/** Identifies a log entry while a keyspace applies it. Clones of a keyspace share values but not tokens. */
export type EntryToken = object;

export class LargeValue {
  /** The keyspace that may change the bytes in place; null once a reply, a copy or a snapshot refers to them. */
  #owner: object | null;
  readonly #bytes: Buffer;
  readonly #length: number;
  /** The log entry that last lent the bytes to a reply or copy; null if none did. */
  #lentIn: EntryToken | null = null;

  constructor(bytes: Buffer, length: number, owner: object | null) {
    this.#bytes = bytes;
    this.#length = length;
    this.#owner = owner;
  }

  get length(): number {
    return this.#length;
  }

  /**
   * Returns a view of the bytes. From now on, changes copy the value first, so the view never changes.
   *
   * @param entry null for reads outside the log. Other members don't run them, so they must not affect `wasLentIn`.
   */
  lend(entry: EntryToken | null): Buffer {
    this.#owner = null;
    if (entry) this.#lentIn = entry;
    return this.#bytes.subarray(0, this.#length);
  }

  /** Returns a value for another key. It has the same bytes until either value changes. */
  share(entry: EntryToken): LargeValue {
    const copy = new LargeValue(this.lend(entry), this.#length, null);
    copy.#lentIn = entry;
    return copy;
  }

  /** Copies a part, so that the value can still be changed in place. */
  copyPart(start: number, end: number): Buffer {
    return Buffer.from(this.#bytes.subarray(start, end));
  }

  /** Whether this log entry has lent the bytes, so that changing the value copies it. The result is the same on every member. */
  wasLentIn(entry: EntryToken): boolean {
    return this.#lentIn === entry;
  }

  /** 0 after the end. */
  byteAt(position: number): number {
    return position < this.#length ? (this.#bytes[position] ?? 0) : 0;
  }

  /** Returns the changed value. It may reuse the bytes of this one, which must not be read afterwards, except for its length. */
  write(offset: number, bytes: Uint8Array, owner: object): LargeValue {
    const length = Math.max(this.#length, offset + bytes.length);
    const target = this.#owner === owner && length <= this.#bytes.length ? this.#bytes : this.#copy(length);
    this.#owner = null;
    if (offset > this.#length) target.fill(0, this.#length, offset);
    target.set(bytes, offset);
    return new LargeValue(target, length, owner);
  }

  #copy(length: number): Buffer {
    const spare = length > this.#length ? Math.floor(length * SPARE_FRACTION) : 0;
    const bytes = Buffer.allocUnsafeSlow(Math.min(length + spare, VALUE_BYTES_MAX));
    this.#bytes.copy(bytes, 0, 0, this.#length);
    return bytes;
  }
}

/** Wraps a value that a client sent. A short value still refers to the client's buffer until `put` copies it. */
export function valueOf(bytes: Buffer, owner: object): StringValue {
  if (bytes.length <= COMPACT_VALUE_BYTES_MAX) return bytes;
  assert(bytes.length <= VALUE_BYTES_MAX, 'values longer than the limit are rejected earlier');
  return new LargeValue(unpooled(bytes), bytes.length, owner);
}

/** The value's bytes. Later changes of the value don't affect them. */
export function valueBytes(value: StringValue, entry: EntryToken | null = null): Buffer {
  return value instanceof LargeValue ? value.lend(entry) : value;
}

/** 0 after the end. */
export function byteAt(value: StringValue, position: number): number {
  return value instanceof LargeValue ? value.byteAt(position) : (value[position] ?? 0);
}

/** Overwrites the value from `offset` on. Any gap between the end of the value and `offset` is filled with zeros. */
export function writeIntoValue(value: StringValue, offset: number, bytes: Uint8Array, owner: object): StringValue {
  if (value instanceof LargeValue) return value.write(offset, bytes, owner);
  const length = Math.max(value.length, offset + bytes.length);
  if (length > COMPACT_VALUE_BYTES_MAX)
    return new LargeValue(Buffer.from(value), value.length, owner).write(offset, bytes, owner);
  const whole = Buffer.alloc(length);
  whole.set(value);
  whole.set(bytes, offset);
  return whole;
}
