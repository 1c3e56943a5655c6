/** The inverses of the changes that the leader has made for one entry, until that entry is committed (rule S27). */
import { Key } from '../key.ts';
import type { Keyspace } from '../keyspace.ts';
import { copyBytes } from '../record.ts';
import type { RecordLocation } from '../record-tree.ts';
import type { ExternalValue } from '../value.ts';
import { CURSOR_KEY_BYTES_MAX } from '../key-cursor.ts';
import type { KeyCursor } from '../key-cursor.ts';

/** It may run more than once, on clones, so it must change nothing but the keyspace that it gets. */
type Inverse = (keyspace: Keyspace) => void;

/** The value outside a key's record before a change; or, if the change reused its memory, how to get it from the value afterwards. */
export type EarlierValue = ExternalValue | null | ((current: ExternalValue | null, owner: object) => ExternalValue | null);

const NO_RECORD = -1;
const KEPT_BYTES_MAX = 1024 * 1024;

/** After this many steps, short keys are copied into the records, where they need a fraction of the memory of their objects. */
const OBJECT_STEPS_MAX = 4096;
/** Approximate memory of a place in the lists, and of a key or function in it. */
const STEP_BYTES = 30;
const OBJECT_BYTES = 200;

export class UndoLog {
  /**
   * Parallel lists, so that a change creates no object. A key comes with the start of its earlier record in `#records`. A number from 0 is
   * the start of a key there. A negative one is the complement of a database, and comes with the position of a new tombstone.
   */
  #steps: (Key | Inverse | number)[] = [];
  #objects = 0;
  #keptBytes = 0;
  #starts: number[] = [];
  #values: EarlierValue[] = [];
  #records = Buffer.alloc(0);
  #recordsEnd = 0;

  /** A position to which `revert` can go back. */
  get length(): number {
    return this.#steps.length;
  }

  /** The memory of the copied records. */
  get bytes(): number {
    return this.#recordsEnd;
  }

  /** Approximate memory of all steps. */
  get memoryBytes(): number {
    return this.#recordsEnd + this.length * STEP_BYTES + this.#objects * OBJECT_BYTES + this.#keptBytes;
  }

  /** For a value that only this log keeps in memory. */
  countKept(bytes: number): void {
    this.#keptBytes += bytes;
  }

  /** For a position that had no tombstone in the young generation. */
  addTombstone({ database, position }: Key): void {
    this.#push(~database, position, null);
  }

  add(inverse: Inverse): void {
    this.#push(inverse, NO_RECORD, null);
  }

  /** Call before a key's record changes. @param place null if there is none yet */
  addRecord(key: Key, place: RecordLocation | null, value: EarlierValue): void {
    const step =
      this.length > OBJECT_STEPS_MAX && key.bytes.length <= CURSOR_KEY_BYTES_MAX
        ? this.#pack(key.database, key.bytes, 0, key.bytes.length)
        : key;
    if (!place) {
      this.#push(step, NO_RECORD, null);
      return;
    }
    const { page, at } = place;
    const length = page.lengthAt(at);
    const start = this.#reserve(length);
    copyBytes(page.bytes, page.startAt(at), this.#records, start, length);
    this.#push(step, start, value);
  }

  /** The same for a key that is missing or has a short string. */
  addShort(key: KeyCursor): void {
    const step = this.#pack(key.database, key.keyBytes, key.keyStart, key.keyEnd);
    const length = key.valueEnd - key.recordStart;
    const start = key.exists ? this.#reserve(length) : NO_RECORD;
    if (key.exists) copyBytes(key.bytes, key.recordStart, this.#records, start, length);
    this.#push(step, start, null);
  }

  #pack(database: number, key: Buffer, from: number, to: number): number {
    const start = this.#reserve(2 + to - from);
    this.#records[start] = database;
    this.#records[start + 1] = to - from;
    copyBytes(key, from, this.#records, start + 2, to - from);
    return start;
  }

  #unpack(start: number): Key {
    const end = start + 2 + this.#records.readUInt8(start + 1);
    return new Key(Buffer.from(this.#records.subarray(start + 2, end)), this.#records.readUInt8(start));
  }

  #reserve(length: number): number {
    const start = this.#recordsEnd;
    if (start + length > this.#records.length) {
      const grown = Buffer.allocUnsafeSlow(Math.max(start + length, 2 * start, 4096));
      this.#records.copy(grown, 0, 0, start);
      this.#records = grown;
    }
    this.#recordsEnd += length;
    return start;
  }

  /** Undoes the changes after a position, the last one first. The log stays as it is. */
  revert(keyspace: Keyspace, position = 0): void {
    for (let at = this.length - 1; at >= position; at -= 1) {
      const [step, start = NO_RECORD] = [this.#steps[at], this.#starts[at]];
      keyspace.pace.count(1);
      if (typeof step === 'function') step(keyspace);
      else if (typeof step === 'number' && step < 0) keyspace.databaseAt(~step).tombstones.removeYoung(start);
      else if (step !== undefined) {
        const key = typeof step === 'number' ? this.#unpack(step) : step;
        keyspace.revertRecord(key, start === NO_RECORD ? null : this.#records, start, this.#values[at] ?? null);
      }
    }
  }

  truncate(position: number): void {
    this.#steps.length = this.#starts.length = this.#values.length = position;
  }

  /** For the next entry. The lists are new, because old ones would move all that they refer to into the old generation of the heap. */
  clear(): void {
    this.#steps = [];
    this.#starts = [];
    this.#values = [];
    this.#recordsEnd = this.#objects = this.#keptBytes = 0;
    if (this.#records.length > KEPT_BYTES_MAX) this.#records = Buffer.alloc(0);
  }

  #push(step: Key | Inverse | number, start: number, value: EarlierValue): void {
    if (typeof step !== 'number') this.#objects += 1;
    if (value) this.#objects += 1;
    this.#steps.push(step);
    this.#starts.push(start);
    this.#values.push(value);
  }
}
