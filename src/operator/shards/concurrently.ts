import { mapConcurrently } from '../../base/semaphore.ts';

/** Maximum number of shards that are observed or changed at the same time. Each has up to seven members to ask. */
export const SHARDS_AT_ONCE = 64;

export function mapShards<Item, Value>(items: readonly Item[], work: (item: Item) => Promise<Value>): Promise<readonly Value[]> {
  return mapConcurrently(items, SHARDS_AT_ONCE, work);
}
