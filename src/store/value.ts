/**
 * Strings, as commands see them. A short value is stored in the key's record, and commands get a copy. A long value is a
 * LargeValue outside the pages. It can be changed in place as long as nothing else refers to its bytes. Each key has its own
 * LargeValue, as it has after a restore from a snapshot (rule S15).
 */
import { assert } from '../base/assert.ts';
import type { Collection } from './collection.ts';
import { COMPACT_VALUE_BYTES_MAX, LONG_ARGUMENT_BYTES_MIN, VALUE_BYTES_MAX } from './limits.ts';
import { unpooled } from './record.ts';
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

/**
 * APPEND leaves spare room after a value, as a share of its length, so that repeated small appends don't copy the whole value each
 * time. The room doesn't count towards the memory limit (rule S17), so it must be small.
 */
const SPARE_FRACTION = 1 / 8;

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

  /** The sink copies the bytes, so the value can still be changed in place. */
  writeTo(out: ReplySink): void {
    out.bulk(this.#bytes, 0, this.#length);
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
    const overwritten = this.copyPart(Math.min(offset, this.#length), Math.min(offset + bytes.length, this.#length));
    const target = this.#owner === owner && length <= this.#bytes.length ? this.#bytes : this.#copy(length);
    this.#owner = null;
    if (offset > this.#length) target.fill(0, this.#length, offset);
    target.set(bytes, offset);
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
      return new LargeValue(value.#bytes, length, value.#owner === owner ? owner : null);
    };
  }

  forgetPatches(): void {
    this.#patch = null;
  }

  #copy(length: number): Buffer {
    const spare = length > this.#length ? Math.floor(length * SPARE_FRACTION) : 0;
    const bytes = Buffer.allocUnsafeSlow(Math.min(length + spare, Math.max(length, VALUE_BYTES_MAX)));
    this.#bytes.copy(bytes, 0, 0, this.#length);
    return bytes;
  }
}

/** Wraps a value that a client sent. A short value still refers to the client's buffer until `put` copies it, and a very long one keeps it. */
export function valueOf(bytes: Buffer, owner: object): StringValue {
  if (bytes.length <= COMPACT_VALUE_BYTES_MAX) return bytes;
  assert(bytes.length <= VALUE_BYTES_MAX, 'values longer than the limit are rejected earlier');
  const hasOwnMemory = bytes.length > LONG_ARGUMENT_BYTES_MIN && bytes.length >= bytes.buffer.byteLength * (1 - SPARE_FRACTION);
  return hasOwnMemory ? new LargeValue(bytes, bytes.length, null) : new LargeValue(unpooled(bytes), bytes.length, owner);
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
