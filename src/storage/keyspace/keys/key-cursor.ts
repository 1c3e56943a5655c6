/** A key and its record, both read in place. One cursor serves all commands in turn, so a lookup creates no object. */
import { present } from '../../../base/assert.ts';
import type { Place } from '../../pages/place.ts';
import { INTEGER_BYTES, readInteger } from '../../pages/record.ts';
import type { ValueType } from '../values/collections.ts';
import { Entry, HAS_DEADLINE, HAS_TREES, IS_LARGE, storedFieldDeadlineAt, typeOfTag, valueOffsetOf } from './entry.ts';
import type { RecordFacts } from './entry.ts';
import { hasBytesAt } from './key.ts';
import { hasPackedDeadlines } from '../values/field-deadlines.ts';
import type { Table } from '../../layers/table.ts';

/** Longer keys are only handled as objects. */
export const CURSOR_KEY_BYTES_MAX = 255;

const NO_BYTES: Buffer = Buffer.alloc(0);

/** It is valid until the pages are used for anything else (rule S30). */
export class KeyCursor {
  database = 0;
  /** See key.ts. */
  position = 0;
  keyBytes = NO_BYTES;
  keyStart = 0;
  keyEnd = 0;
  /** The fields below only describe a key that exists, even if it has expired. */
  exists = false;
  deadlineMs: number | null = null;
  tag = 0;
  /** They contain the record. */
  bytes = NO_BYTES;
  payloadStart = 0;
  valueStart = 0;
  valueEnd = 0;
  #place: Place | null = null;
  #records: Table | null = null;

  /** Null if the key doesn't exist. */
  get type(): ValueType | null {
    return this.exists ? typeOfTag(this.tag) : null;
  }

  /** Whether the key is missing, or holds a string in its record. */
  get isShortOrMissing(): boolean {
    return !this.exists || this.tag <= HAS_DEADLINE;
  }

  /** Whether the value of a key that exists is from `valueStart` to `valueEnd`. */
  get isInRecord(): boolean {
    return (this.tag & (IS_LARGE | HAS_TREES)) === 0;
  }

  /** Whether the record of a key that exists is only in a layer. */
  get isCold(): boolean {
    return this.#place?.isCold === true;
  }

  /** For a key that holds a string in its record. */
  get shortFacts(): RecordFacts {
    return { type: 'string', length: this.valueEnd - this.valueStart, deadlineMs: this.deadlineMs, fieldDeadlineMs: null };
  }

  /** For a hash that exists. */
  get hasFieldDeadlines(): boolean {
    const { bytes, valueStart } = this;
    return this.isInRecord ? hasPackedDeadlines(bytes[valueStart] ?? 0) : storedFieldDeadlineAt(bytes, valueStart) !== null;
  }

  /** For reading any other value. */
  entry(): Entry {
    return new Entry(present(this.#place, 'the key exists'), present(this.#records, 'the cursor was moved').pages);
  }

  startsWith(prefix: Buffer): boolean {
    return prefix.length <= this.keyEnd - this.keyStart && hasBytesAt(this.keyBytes, this.keyStart, prefix);
  }

  /** Otherwise the cursor would keep a long input in memory (rule S17). */
  release(): void {
    this.keyBytes = NO_BYTES;
  }

  moveTo(records: Table, database: number, position: number, key: Buffer, keyStart: number, keyEnd: number): void {
    this.database = database;
    this.position = position;
    this.keyBytes = key;
    this.keyStart = keyStart;
    this.keyEnd = keyEnd;
    this.deadlineMs = null;
    const place = records.locate(position, key, keyStart, keyEnd);
    this.exists = place !== null;
    if (!place) return;
    const { bytes, payloadStart, tag } = place;
    this.#place = place;
    this.#records = records;
    this.tag = tag;
    this.bytes = bytes;
    this.payloadStart = payloadStart;
    this.valueStart = payloadStart + valueOffsetOf(tag);
    this.valueEnd = place.end;
    if ((tag & HAS_DEADLINE) !== 0) this.deadlineMs = readInteger(bytes, payloadStart + INTEGER_BYTES);
  }
}
