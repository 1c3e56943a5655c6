/** The inverses of the changes that the leader has made for one entry, until that entry is committed (rule S27). */
import { present } from '../../../base/assert.ts';
import { willAllocate } from '../../../base/memory/allocations.ts';
import { copyBytes, keptCopy } from '../../../base/bytes.ts';
import { OWN_MEMORY_BYTES_MIN } from '../../../base/free-memory.ts';
import { Journal } from '../../pages/journal.ts';
import { KeyRecord, typeOfTag } from '../keys/entry.ts';
import type { Entry, RecordFacts } from '../keys/entry.ts';
import { Key } from '../keys/key.ts';
import { CURSOR_KEY_BYTES_MAX } from '../keys/key-cursor.ts';
import type { KeyCursor } from '../keys/key-cursor.ts';
import type { Keyspace } from '../keyspace.ts';

/** It may run more than once, on forks, so it must change nothing but the keyspace that it gets. */
type Inverse = (keyspace: Keyspace) => void;

const NO_RECORD = -1;
/** The records are in chunks, so that a large entry never needs memory for two copies of them. The first one grows to this size. */
const CHUNK_BYTES = 1024 * 1024;

/** An earlier record begins with its tag, its number of references, and the length of its payload. */
const RECORD_HEADER_BYTES = 4;
/** Instead of the number of references, for a record that stays in its layer. Its length and its two deadlines then replace the payload. */
const IS_COLD = 0xff;
const FACT_BYTES = 8;
const NO_DEADLINE = -1;

/** Approximate memory of a place in the lists, and of a key or function in it. */
const STEP_BYTES = 30;
const OBJECT_BYTES = 200;

export class UndoLog {
  /** Keeps the pages that the earlier records refer to. */
  readonly journal = new Journal();
  /**
   * Parallel lists, so that a change creates no object. A key comes with the start of its earlier record in `#chunks`. A number is the
   * start of a key there.
   */
  #steps: (Key | Inverse | number)[] = [];
  #objects = 0;
  #starts: number[] = [];
  #chunks: Buffer[] = [];
  /** The last chunk. */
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
  addRecord(key: Key, before: Entry | undefined): void {
    const step = this.#stepOf(key);
    if (!before) this.#push(step, NO_RECORD);
    else if (before.isCold)
      this.#push(step, this.#noteCold(before.tag, before.length, before.deadlineMs, before.fieldDeadlineMs));
    else this.#push(step, this.#copy(before.tag, before.references, before.bytes, before.payloadStart, before.end));
  }

  /** Copies the key, unless it is too long to share its memory with other buffers (rule S17). */
  #stepOf(key: Key): Key | number {
    const { bytes, database, position } = key;
    if (bytes.length <= CURSOR_KEY_BYTES_MAX) return this.#pack(database, bytes, 0, bytes.length);
    return bytes.length < OWN_MEMORY_BYTES_MIN ? new Key(keptCopy(bytes), database, position) : key;
  }

  /** The same as `addRecord`, for a key that is missing or has a short string. */
  addShort(key: KeyCursor): void {
    const step = this.#pack(key.database, key.keyBytes, key.keyStart, key.keyEnd);
    if (!key.exists) this.#push(step, NO_RECORD);
    else if (key.isCold) this.#push(step, this.#noteCold(key.tag, key.valueEnd - key.valueStart, key.deadlineMs, null));
    else this.#push(step, this.#copy(key.tag, 0, key.bytes, key.payloadStart, key.valueEnd));
  }

  #copy(tag: number, references: number, bytes: Buffer, from: number, to: number): number {
    const start = this.#reserve(RECORD_HEADER_BYTES + to - from);
    const records = this.#records;
    const at = start % CHUNK_BYTES;
    records[at] = tag;
    records[at + 1] = references;
    records[at + 2] = to - from;
    records[at + 3] = (to - from) >>> 8;
    copyBytes(bytes, from, records, at + RECORD_HEADER_BYTES, to - from);
    return start;
  }

  #noteCold(tag: number, length: number, deadlineMs: number | null, fieldDeadlineMs: number | null): number {
    const start = this.#reserve(2 + 3 * FACT_BYTES);
    const records = this.#records;
    let at = records.writeUInt8(IS_COLD, records.writeUInt8(tag, start % CHUNK_BYTES));
    for (const fact of [length, deadlineMs, fieldDeadlineMs]) at = records.writeDoubleLE(fact ?? NO_DEADLINE, at);
    return start;
  }

  /** The bytes from a position to the end of its chunk. */
  #bytesAt(start: number): Buffer {
    return present(this.#chunks[Math.floor(start / CHUNK_BYTES)], 'the position was reserved').subarray(start % CHUNK_BYTES);
  }

  #recordAt(start: number): KeyRecord | RecordFacts {
    const bytes = this.#bytesAt(start);
    const [tag, references] = [bytes.readUInt8(0), bytes.readUInt8(1)];
    if (references !== IS_COLD)
      return new KeyRecord(tag, bytes, RECORD_HEADER_BYTES, RECORD_HEADER_BYTES + bytes.readUInt16LE(2), references);
    const factAt = (at: number): number => bytes.readDoubleLE(2 + at * FACT_BYTES);
    const deadlineAt = (at: number): number | null => (factAt(at) === NO_DEADLINE ? null : factAt(at));
    return { type: typeOfTag(tag), length: factAt(0), deadlineMs: deadlineAt(1), fieldDeadlineMs: deadlineAt(2) };
  }

  #pack(database: number, key: Buffer, from: number, to: number): number {
    const start = this.#reserve(2 + to - from);
    const at = start % CHUNK_BYTES;
    this.#records[at] = database;
    this.#records[at + 1] = to - from;
    copyBytes(key, from, this.#records, at + 2, to - from);
    return start;
  }

  #unpack(start: number): Key {
    const bytes = this.#bytesAt(start);
    return new Key(Buffer.from(bytes.subarray(2, 2 + bytes.readUInt8(1))), bytes.readUInt8(0));
  }

  /** Returns a position in the last chunk. */
  #reserve(length: number): number {
    const used = this.#recordsEnd - Math.max(0, this.#chunks.length - 1) * CHUNK_BYTES;
    if (used + length > CHUNK_BYTES) {
      this.#recordsEnd = this.#chunks.length * CHUNK_BYTES;
      willAllocate(CHUNK_BYTES);
      this.#chunks.push((this.#records = Buffer.allocUnsafeSlow(CHUNK_BYTES)));
    } else if (used + length > this.#records.length) {
      const grown = Buffer.allocUnsafeSlow(Math.min(CHUNK_BYTES, Math.max(used + length, 2 * used, 4096)));
      this.#records.copy(grown, 0, 0, used);
      this.#chunks = [(this.#records = grown)];
    }
    this.#recordsEnd += length;
    return this.#recordsEnd - length;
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
    if (this.#chunks.length > 1) this.#chunks = [this.#records];
  }

  #push(step: Key | Inverse | number, start: number): void {
    if (typeof step !== 'number') this.#objects += 1;
    this.#steps.push(step);
    this.#starts.push(start);
  }
}
