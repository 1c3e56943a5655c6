/** A key and its record, both read in place. One cursor serves all commands in turn, so a lookup creates no object. */
import { TYPES } from './collections.ts';
import type { ValueType } from './collections.ts';
import { HAS_DEADLINE } from './entry.ts';
import { hasBytesAt } from './key.ts';
import { INTEGER_BYTES, lengthBytes, readInteger, readLength } from './record.ts';
import type { RecordTree } from './record-tree.ts';
import type { ExternalValue } from './value.ts';

/** Longer keys are only handled as objects. */
export const CURSOR_KEY_BYTES_MAX = 255;

const NO_BYTES: Buffer = Buffer.alloc(0);

/** It is valid until the keyspace changes, or is searched for another key. */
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
  outside: ExternalValue | null = null;
  /** The page. The record ends with the value, unless that is outside. */
  bytes = NO_BYTES;
  recordStart = 0;
  valueStart = 0;
  valueEnd = 0;
  #first = 0;

  /** Null if the key doesn't exist. */
  get type(): ValueType | null {
    return this.exists ? (TYPES[this.#first >>> 4] ?? null) : null;
  }

  /** Whether the key is missing, or holds a string in its record. */
  get isShortOrMissing(): boolean {
    return !this.exists || this.#first <= HAS_DEADLINE;
  }

  startsWith(prefix: Buffer): boolean {
    return prefix.length <= this.keyEnd - this.keyStart && hasBytesAt(this.keyBytes, this.keyStart, prefix);
  }

  /** Otherwise the cursor would keep a long input or a deleted value in memory (rule S17). */
  release(): void {
    this.keyBytes = this.bytes = NO_BYTES;
    this.outside = null;
  }

  moveTo(records: RecordTree, database: number, position: number, key: Buffer, keyStart: number, keyEnd: number): void {
    this.database = database;
    this.position = position;
    this.keyBytes = key;
    this.keyStart = keyStart;
    this.keyEnd = keyEnd;
    this.deadlineMs = this.outside = null;
    this.exists = records.locate(position, key, keyStart, keyEnd);
    if (!this.exists) return;
    const page = records.locatedPage;
    const { bytes } = page;
    const start = page.startAt(records.locatedAt);
    const first = bytes[start] ?? 0;
    const lengthAt = start + 1 + lengthBytes(keyEnd - keyStart);
    const payloadLength = readLength(bytes, lengthAt);
    const payloadStart = lengthAt + lengthBytes(payloadLength) + keyEnd - keyStart;
    const hasDeadline = (first & HAS_DEADLINE) !== 0;
    this.#first = first;
    this.bytes = bytes;
    this.recordStart = start;
    this.valueStart = payloadStart + (hasDeadline ? 2 * INTEGER_BYTES : INTEGER_BYTES);
    this.valueEnd = payloadStart + payloadLength;
    if (hasDeadline) this.deadlineMs = readInteger(bytes, payloadStart + INTEGER_BYTES);
    if (first > HAS_DEADLINE) this.outside = page.externalAt(records.locatedAt);
  }
}
