/**
 * Sets log time back (rule S13). The entry holds only the new time, and every member rewrites its deadlines itself, including the leader.
 * As single changes with their inverses, they could need more memory than the data.
 */
import { SPACE_NAMES } from '../../../base/space.ts';
import { TimeShift } from '../../../base/time-shift.ts';
import { waitOf } from '../commands/command.ts';
import type { Entry } from '../keys/entry.ts';
import { Key } from '../keys/key.ts';
import type { Keyspace } from '../keyspace.ts';
import { EXPIRIES_PER_TICK_MAX } from '../limits.ts';
import { SORT_KEYS } from '../../pages/slots.ts';
import { STREAM_ID_BYTES, nextId } from '../values/stream-id.ts';
import type { StreamId } from '../values/stream-id.ts';
import type { ConsumerGroups, Group, PendingEntry } from '../values/consumer-groups.ts';
import { HashValue } from '../values/hash.ts';
import { StreamValue } from '../values/stream.ts';
import { ScanBudget } from '../budgets/walk.ts';

/** A tree must not change while it is read, so it is read in batches of this many items. */
const BATCH_ITEMS = 256;

/** @param caughtUpMs see `TimeShift` */
export function setTimeBack(keyspace: Keyspace, toMs: number, caughtUpMs: number): void {
  // At the earlier time, these keys would exist again.
  while ((keyspace.expiry.deadlineAfter(-1) ?? Infinity) <= keyspace.nowMs) {
    keyspace.pace.count(EXPIRIES_PER_TICK_MAX);
    keyspace.expiry.removeExpired(EXPIRIES_PER_TICK_MAX);
    keyspace.settle();
  }
  const shift = new TimeShift(keyspace.nowMs, toMs, caughtUpMs);
  keyspace.rewindTime(toMs);
  for (const { number } of keyspace.databases) for (const key of timedKeys(keyspace, number)) shiftKey(keyspace, key, shift);
  shiftWaiters(keyspace, shift);
  for (const space of SPACE_NAMES)
    keyspace.catalog.spaces[space].setTimeBack?.({ table: (name) => keyspace.spaces.table(space, name) }, shift);
  const record = keyspace.primarySite;
  if (record?.awaits)
    keyspace.primarySite = { ...record, awaits: record.awaits.map((at) => ({ ...at, timeMs: shift.event(at.timeMs) })) };
}

function holdsTime({ deadlineMs, fieldDeadlineMs, type }: Entry): boolean {
  return deadlineMs !== null || fieldDeadlineMs !== null || type === 'stream';
}

/** Each key may be changed before the next is requested. */
function* timedKeys(keyspace: Keyspace, database: number): Generator<Key, void, undefined> {
  for (let from = 0; from < SORT_KEYS;) {
    const keys: Key[] = [];
    const entries = keyspace.entriesFrom(database, from, new ScanBudget());
    from = SORT_KEYS;
    for (const entry of entries) {
      // Several keys can have the same position.
      if (keys.length >= BATCH_ITEMS && entry.position !== keys.at(-1)?.position) {
        from = entry.position;
        break;
      }
      if (holdsTime(entry)) keys.push(new Key(Buffer.from(entry.key), database, entry.position));
    }
    yield* keys;
  }
}

function shiftKey(keyspace: Keyspace, key: Key, shift: TimeShift): void {
  const entry = keyspace.held(key);
  if (!entry) return;
  let { value } = entry;
  if (value instanceof HashValue && entry.fieldDeadlineMs !== null)
    value = shiftFields(keyspace, keyspace.changeable(value), shift);
  else if (value instanceof StreamValue) {
    const stream = (value = keyspace.changeable(value));
    const groups = Array.from(stream.groups.all(), (group) => ({ ...group, name: Buffer.from(group.name) }));
    for (const group of groups) shiftGroup(keyspace, stream.groups, group, shift);
  }
  keyspace.store(key, value, entry.deadlineMs === null ? null : shift.deadline(entry.deadlineMs));
  keyspace.settle();
}

function shiftFields({ pace }: Keyspace, hash: HashValue, shift: TimeShift): HashValue {
  for (let rank = 0; rank < hash.size; rank += BATCH_ITEMS) {
    pace.count(BATCH_ITEMS);
    for (const field of batchOf(hash.from(rank), ([name]) => Buffer.from(name))) {
      const deadlineMs = hash.deadlineOf(field);
      if (deadlineMs !== null) hash.setDeadline(field, shift.deadline(deadlineMs));
    }
  }
  return hash;
}

/** An entry that was delivered in the future would never be idle, so nobody could claim it. */
function shiftGroup({ pace }: Keyspace, groups: ConsumerGroups, group: Group, shift: TimeShift): void {
  for (const consumer of Array.from(groups.consumers(group), (each) => ({ ...each, name: Buffer.from(each.name) })))
    groups.saveConsumer(group, { ...consumer, seenMs: shift.event(consumer.seenMs), activeMs: shift.event(consumer.activeMs) });
  for (let from: StreamId | null = Buffer.alloc(STREAM_ID_BYTES); from;) {
    const batch: PendingEntry[] = batchOf(groups.pendingFrom(group, from), (pending) => ({
      ...pending,
      id: Buffer.from(pending.id),
    }));
    pace.count(batch.length);
    for (const pending of batch) groups.setPending(group, { ...pending, deliveredMs: shift.event(pending.deliveredMs) });
    const last = batch.at(-1);
    from = last ? nextId(last.id) : null;
  }
}

/** Adding all of them again keeps their order. */
function shiftWaiters({ waiters }: Keyspace, shift: TimeShift): void {
  for (const waiter of [...waiters.all()]) {
    const { retry } = waitOf(waiter.command);
    if (retry) retry.atMs = shift.event(retry.atMs);
    waiters.remove(waiter);
    waiters.add({ ...waiter, deadlineMs: waiter.deadlineMs === null ? null : shift.deadline(waiter.deadlineMs) });
  }
}

function batchOf<Item, Copy>(items: Iterable<Item>, copy: (item: Item) => Copy): Copy[] {
  const batch: Copy[] = [];
  for (const item of items) if (batch.push(copy(item)) === BATCH_ITEMS) break;
  return batch;
}
