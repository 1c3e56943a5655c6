/** Finds and removes the expired fields of hashes. Each database lists its hashes by the earliest deadline of their fields. */
import { assert, present } from '../../../base/assert.ts';
import type { Entry } from '../keys/entry.ts';
import { Key } from '../keys/key.ts';
import type { Keyspace } from '../keyspace.ts';
import { HashValue } from '../values/hash.ts';

/** @param entry has a `fieldDeadlineMs` */
export function hashIn({ value }: Entry): HashValue {
  assert(value instanceof HashValue, 'only the fields of hashes have deadlines');
  return value;
}

/** Whether this is a hash whose fields have all expired at a time. */
export function hasNoFieldLeft(entry: Entry, momentMs: number): boolean {
  return (entry.fieldDeadlineMs ?? Infinity) <= momentMs && hashIn(entry).asOf(momentMs).size === 0;
}

/** Removes up to `countMax` expired fields from a hash that has some, or the key if no other field is left. Returns the work, in fields. */
export function removeExpiredFields(keyspace: Keyspace, key: Key, countMax: number): number {
  const { hasChanged, nowMs } = keyspace;
  const entry = present(keyspace.held(key), 'a listed hash exists');
  let count = 1;
  keyspace.notify('h', 'hexpired', key);
  if (hasNoFieldLeft(entry, nowMs)) {
    keyspace.remove(key);
    keyspace.notify('g', 'del', key);
  } else {
    const hash = keyspace.changeable(hashIn(entry));
    count = hash.removeExpired(nowMs, countMax);
    keyspace.store(key, hash, entry.deadlineMs);
  }
  keyspace.pace.count(count);
  keyspace.hasChanged = hasChanged;
  return count;
}

/** Removes up to `countMax` expired fields from a database. True if there may be more. */
export function removeExpiredFieldsIn(keyspace: Keyspace, database: number, countMax: number): boolean {
  let left = countMax;
  while (left > 0) {
    const [key] = keyspace.databaseAt(database).fieldDeadlines.expiredAt(keyspace.nowMs, 1);
    if (!key) return false;
    left -= Math.max(1, removeExpiredFields(keyspace, new Key(Buffer.from(key), database), left));
  }
  return true;
}
