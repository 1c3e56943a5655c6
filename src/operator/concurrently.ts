/** Limits the work on clusters with many shards. */
import type { Random } from '../base/random.ts';
import { mapConcurrently } from '../base/semaphore.ts';

/** Maximum number of shards that are observed or changed at the same time. Each has up to seven members to ask. */
export const SHARDS_AT_ONCE = 64;

export function mapShards<Item, Value>(items: readonly Item[], work: (item: Item) => Promise<Value>): Promise<readonly Value[]> {
  return mapConcurrently(items, SHARDS_AT_ONCE, work);
}

/** Starts at a random place, so that shards whose steps keep failing never crowd out the others. */
export function someOf<Item>(random: Pick<Random, 'hex'>, items: readonly Item[], countMax: number): readonly Item[] {
  if (items.length <= countMax) return items;
  const start = Number.parseInt(random.hex(8), 16) % items.length;
  return [...items.slice(start), ...items.slice(0, start)].slice(0, countMax);
}
