/**
 * Leases, in three tables: `leases` (ID → TTL and deadline), `lease-keys` (ID and key), and `deadlines` (deadline and ID).
 * Deadlines are in log time (rule S13). A lease exists until an entry revokes it, so all members agree on when its keys disappear.
 */
import { NO_BYTES } from '../messages/schema.ts';
import { LEASE_EXISTS, LEASE_NOT_FOUND, NO_MEMORY_FOR_HISTORY, LEASE_TOO_LONG, NO_SPACE } from './errors.ts';
import { prefixRange } from './key-range.ts';
import { EXPIRY_STEP_ROWS, LEASE_GRACE_MS_MAX, LEASE_SECONDS_MAX, LEASE_SECONDS_MIN } from './limits.ts';
import { countRows, leaseKey, NUMBER_BYTES, numberBytes } from './store.ts';
import type { Store, StoreView } from './store.ts';
import type { SpaceTables, SpaceView } from '../../../base/space.ts';
import type { TimeShift } from '../../../base/time-shift.ts';

export interface Lease {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** Doesn't include the extension after an election: see `expiryMs`. */
  readonly deadlineMs: number;
}

export function findLease({ space }: { readonly space: Pick<SpaceView, 'table'> }, id: bigint): Lease | null {
  const row = space.table('leases').get(leaseKey(id));
  return row ? { id, ttlSeconds: row.readUIntBE(0, NUMBER_BYTES), deadlineMs: row.readUIntBE(NUMBER_BYTES, NUMBER_BYTES) } : null;
}

export function leaseCount({ space }: StoreView): number {
  return space.table('leases').size;
}

export function leaseIds({ space }: { readonly space: Pick<SpaceView, 'table'> }): bigint[] {
  return Array.from(space.table('leases').range(null, null), ({ key }) => key.readBigInt64BE());
}

/** The keys attached to a lease, in order. */
export function* keysOf({ space }: StoreView, id: bigint): Generator<Buffer, void, undefined> {
  const { from, to } = prefixRange(leaseKey(id));
  for (const { key } of space.table('lease-keys').range(from, to)) yield key.subarray(from.length);
}

export function keyCountOf({ space }: StoreView, id: bigint): number {
  const { from, to } = prefixRange(leaseKey(id));
  return countRows(space.table('lease-keys'), from, to);
}

/** Clients can't renew leases while there is no leader. So, as in etcd, each new leader restarts their TTL. */
export function expiryMs(store: StoreView, { ttlSeconds, deadlineMs }: Lease): number {
  return Math.max(deadlineMs, store.number('leaderSinceMs') + Math.min(ttlSeconds * 1000, LEASE_GRACE_MS_MAX));
}

/** No lease expires before this time; null if there are none. */
export function firstDeadlineMs({ space }: StoreView): number | null {
  return space.table('deadlines').at(0)?.key.readUIntBE(0, NUMBER_BYTES) ?? null;
}

/** Returns the granted TTL. @throws EtcdError */
export function grant(store: Store, id: bigint, requestedSeconds: number): number {
  if (id === 0n) throw LEASE_NOT_FOUND;
  if (requestedSeconds > LEASE_SECONDS_MAX) throw LEASE_TOO_LONG;
  if (findLease(store, id)) throw LEASE_EXISTS;
  if (!store.space.hasRoom(1)) throw NO_SPACE;
  const ttlSeconds = Math.max(requestedSeconds, LEASE_SECONDS_MIN);
  insert(store, { id, ttlSeconds, deadlineMs: store.space.timeMs + ttlSeconds * 1000 });
  return ttlSeconds;
}

/** Returns the TTL; 0 if the lease doesn't exist. */
export function renew(store: Store, id: bigint): number {
  const lease = findLease(store, id);
  if (lease) reschedule(store, lease, store.space.timeMs + lease.ttlSeconds * 1000);
  return lease?.ttlSeconds ?? 0;
}

/** Deletes the lease and its keys in one revision. @throws EtcdError */
export function revoke(store: Store, id: bigint): void {
  const lease = findLease(store, id);
  if (!lease) throw LEASE_NOT_FOUND;
  if (!store.reserveHistory(keysOf(store, id))) throw NO_MEMORY_FOR_HISTORY;
  remove(store, lease);
}

/** Returns the number of keys. @param mayPause if the disk has no room for all at once, the rest follows as after `removeSomeKeys` */
function remove(store: Store, lease: Lease, mayPause = false): number {
  const { id } = lease;
  const count = keyCountOf(store, id);
  // One at a time, because copies of all keys could take as much memory as the data.
  for (let [key] = keysOf(store, id); key; [key] = keysOf(store, id)) {
    store.delete({ key, lease: id });
    if (mayPause && store.space.isEntryLarge) break;
  }
  store.endRevision();
  if (keyCountOf(store, id) > 0) {
    reschedule(store, { ...lease, ttlSeconds: 0 }, lease.deadlineMs);
    return count;
  }
  store.space.table('deadlines').delete(deadlineKey(lease));
  store.space.table('leases').delete(leaseKey(id));
  return count;
}

/**
 * Revokes some of the leases that have expired.
 *
 * @param leadership unique for each leader and term. A new value extends all leases without rewriting them
 */
export function expire(store: Store, leadership: number): void {
  const { timeMs } = store.space;
  if (leadership !== store.number('leadership')) {
    store.setNumber('leadership', leadership);
    store.setNumber('leaderSinceMs', timeMs);
  }
  for (let rows = 0; rows < EXPIRY_STEP_ROWS && (rows === 0 || !store.space.isEntryLarge); rows += 1) {
    const first = store.space.table('deadlines').at(0)?.key;
    const lease = first && findLease(store, first.readBigInt64BE(NUMBER_BYTES));
    if (!lease || lease.deadlineMs > timeMs) return;
    const extendedMs = expiryMs(store, lease);
    if (extendedMs > timeMs) reschedule(store, lease, extendedMs);
    else if (store.reserveHistory(keysOf(store, lease.id))) rows += remove(store, lease, true);
    else {
      if (rows === 0) removeSomeKeys(store, lease);
      return;
    }
  }
}

/** For an expired lease whose values don't fit into the memory at once. Without a TTL, it can't be renewed until the rest follows. */
function removeSomeKeys(store: Store, lease: Lease): void {
  const { id } = lease;
  reschedule(store, { ...lease, ttlSeconds: 0 }, lease.deadlineMs);
  let leftBytes = store.space.workingBytes;
  for (let [key] = keysOf(store, id); key && leftBytes > 0; [key] = keysOf(store, id)) {
    leftBytes -= store.bytesToReplace(key);
    store.delete({ key, lease: id });
    if (store.space.isEntryLarge) break;
  }
  store.endRevision();
}

/** Each lease keeps its remaining time. The leader then extends them, as after an election (upkeep.ts). */
export function setTimeBack(space: SpaceTables, shift: TimeShift): void {
  for (const id of leaseIds({ space })) {
    const lease = findLease({ space }, id);
    if (lease) reschedule({ space }, lease, shift.deadline(lease.deadlineMs));
  }
}

function reschedule(store: { readonly space: SpaceTables }, lease: Lease, deadlineMs: number): void {
  store.space.table('deadlines').delete(deadlineKey(lease));
  insert(store, { ...lease, deadlineMs });
}

function insert({ space }: { readonly space: SpaceTables }, lease: Lease): void {
  space.table('leases').set(leaseKey(lease.id), Buffer.concat([numberBytes(lease.ttlSeconds), numberBytes(lease.deadlineMs)]));
  space.table('deadlines').set(deadlineKey(lease), NO_BYTES);
}

function deadlineKey({ id, deadlineMs }: Lease): Buffer {
  return Buffer.concat([numberBytes(deadlineMs), leaseKey(id)]);
}
