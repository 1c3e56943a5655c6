/** The inverses of the changes that the leader has made for one entry, until that entry is committed (rule S27). */
import { copyBytes } from '../../base/bytes.ts';
import { Journal } from '../../pages/journal.ts';
import { KeyRecord } from '../entry.ts';
import { Key } from '../key.ts';
import { CURSOR_KEY_BYTES_MAX } from '../key-cursor.ts';
import type { KeyCursor } from '../key-cursor.ts';
import type { Keyspace } from '../keyspace.ts';

/** It may run more than once, on forks, so it must change nothing but the keyspace that it gets. */
type Inverse = (keyspace: Keyspace) => void;

const NO_RECORD = -1;
const KEPT_BYTES_MAX = 1024 * 1024;

/** An earlier record begins with its tag, its number of references, and the length of its payload. */
const RECORD_HEADER_BYTES = 4;

/** After this many steps, short keys are copied into the records, where they need a fraction of the memory of their objects. */
const OBJECT_STEPS_MAX = 4096;
/** Approximate memory of a place in the lists, and of a key or function in it. */
const STEP_BYTES = 30;
const OBJECT_BYTES = 200;

export class UndoLog {
  /** Keeps the pages that the earlier records refer to. */
  readonly journal = new Journal();
  /**
   * Parallel lists, so that a change creates no object. A key comes with the start of its earlier record in `#records`. A number is the
   * start of a key there.
   */
  #steps: (Key | Inverse | number)[] = [];
  #objects = 0;
  #starts: number[] = [];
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
    return this.#recordsEnd + this.length * STEP_BYTES + this.#objects * OBJECT_BYTES + this.journal.memoryBytes;
  }

  add(inverse: Inverse): void {
    this.#push(inverse, NO_RECORD);
  }

  /** Call before a key's record changes. */
  addRecord(key: Key, before: KeyRecord | undefined): void {
    const step =
      this.length > OBJECT_STEPS_MAX && key.bytes.length <= CURSOR_KEY_BYTES_MAX
        ? this.#pack(key.database, key.bytes, 0, key.bytes.length)
        : key;
    this.#push(
      step,
      before ? this.#copy(before.tag, before.references, before.bytes, before.payloadStart, before.end) : NO_RECORD,
    );
  }

  /** The same for a key that is missing or has a short string. */
  addShort(key: KeyCursor): void {
    const step = this.#pack(key.database, key.keyBytes, key.keyStart, key.keyEnd);
    this.#push(step, key.exists ? this.#copy(key.tag, 0, key.bytes, key.payloadStart, key.valueEnd) : NO_RECORD);
  }

  #copy(tag: number, references: number, bytes: Buffer, from: number, to: number): number {
    const start = this.#reserve(RECORD_HEADER_BYTES + to - from);
    const records = this.#records;
    records[start] = tag;
    records[start + 1] = references;
    records[start + 2] = to - from;
    records[start + 3] = (to - from) >>> 8;
    copyBytes(bytes, from, records, start + RECORD_HEADER_BYTES, to - from);
    return start;
  }

  #recordAt(start: number): KeyRecord {
    const [records, from] = [this.#records, start + RECORD_HEADER_BYTES];
    return new KeyRecord(
      records.readUInt8(start),
      records,
      from,
      from + records.readUInt16LE(start + 2),
      records.readUInt8(start + 1),
    );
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

  /** Undoes the changes after a position, the last one first. The log and its journal stay as they are. */
  revert(keyspace: Keyspace, position = 0): void {
    for (let at = this.length - 1; at >= position; at -= 1) {
      const [step, start = NO_RECORD] = [this.#steps[at], this.#starts[at]];
      keyspace.pace.count(1);
      if (typeof step === 'function') step(keyspace);
      else if (step !== undefined)
        keyspace.revertRecord(
          typeof step === 'number' ? this.#unpack(step) : step,
          start === NO_RECORD ? undefined : this.#recordAt(start),
        );
    }
  }

  truncate(position: number): void {
    this.#steps.length = this.#starts.length = position;
  }

  /** For the next entry. The lists are new, because old ones would move all that they refer to into the old generation of the heap. */
  clear(): void {
    this.#steps = [];
    this.#starts = [];
    this.#recordsEnd = this.#objects = 0;
    if (this.#records.length > KEPT_BYTES_MAX) this.#records = Buffer.alloc(0);
  }

  #push(step: Key | Inverse | number, start: number): void {
    if (typeof step !== 'number') this.#objects += 1;
    this.#steps.push(step);
    this.#starts.push(start);
  }
}
