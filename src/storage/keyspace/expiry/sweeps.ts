/** Removes the leftovers of sorted sets (values/sorted-set.ts), a slice with each tick. Clients notice nothing but the free space. */
import { SWEEP_LISTED_MS } from './deadlines.ts';
import { Key } from '../keys/key.ts';
import type { Keyspace } from '../keyspace.ts';
import { SWEPT_PER_TICK } from '../limits.ts';
import { SortedSetValue } from '../values/sorted-set.ts';

/** The set that the next tick sweeps; null if none needs it. */
export function nextToSweep({ allDatabases, pages }: Keyspace): Key | null {
  for (const { number, fieldDeadlines } of allDatabases) {
    const last = fieldDeadlines.size > 0 ? fieldDeadlines.tree.locateRank(fieldDeadlines.size - 1) : null;
    if (last?.order === SWEEP_LISTED_MS) return new Key(last.key(pages), number);
  }
  return null;
}

/** For the leader. */
export function sweepNext(keyspace: Keyspace): void {
  const key = nextToSweep(keyspace);
  const count = Math.min(SWEPT_PER_TICK, keyspace.entrySpace.upkeepCountMax + 1);
  if (!key || !sweep(keyspace, key, count)) return;
  keyspace.recordSweep(key, count);
  keyspace.settle();
}

/** False unless the key has a sorted set with trees. */
export function sweep(keyspace: Keyspace, key: Key, count: number): boolean {
  const entry = keyspace.held(key);
  const set = entry?.value;
  if (!entry?.hasTrees || !(set instanceof SortedSetValue)) return false;
  keyspace.pace.count(count);
  set.sweep(count);
  keyspace.storeUnchanged(key, entry, set);
  return true;
}
