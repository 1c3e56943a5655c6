/** A database that clients select with SELECT: its keys, their deadlines, and when deleted keys were last changed. */
import { assert } from '../shared/assert.ts';
import { Deadlines } from './deadlines.ts';
import { Entry, entryBytes } from './entry.ts';
import type { Key } from './key.ts';
import { copyBytes, scratchRecord } from './record.ts';
import { RecordTree } from './record-tree.ts';
import { Tombstones } from './tombstones.ts';

export const DATABASES = 16;

export class Database {
  readonly number: number;
  records = new RecordTree();
  deadlines = new Deadlines();
  tombstones = new Tombstones();
  /** Accounted size of all keys and values (rule S17). */
  dataBytes = 0;

  constructor(number: number) {
    this.number = number;
  }

  /** Whether the database is indistinguishable from a new one. */
  get isUnused(): boolean {
    return this.records.size === 0 && this.tombstones.isEmpty;
  }

  /** Adds a valid record of a snapshot that contains its value. Returns its accounted size. */
  restoreRecord(key: Key, bytes: Buffer, start: number, length: number): number {
    const { size } = this.records;
    const { length: valueLength, deadlineMs } = new Entry(bytes, start, key.position, null);
    if (deadlineMs !== null) this.deadlines.add(deadlineMs, key.bytes);
    copyBytes(bytes, start, scratchRecord, 0, length);
    this.records.set(key.position, key.bytes, length);
    assert(this.records.size > size, 'a snapshot has each key once');
    const accounted = entryBytes(key.bytes.length, valueLength, deadlineMs !== null);
    this.dataBytes += accounted;
    return accounted;
  }

  clone(number = this.number): Database {
    const copy = new Database(number);
    copy.records = this.records.clone();
    copy.deadlines = this.deadlines.clone();
    copy.tombstones = this.tombstones.clone();
    copy.dataBytes = this.dataBytes;
    return copy;
  }
}
