/** Maximum number of shards that are observed or changed at the same time. Each has up to seven members to ask. */
export const SHARDS_AT_ONCE = 64;

/** Like `Promise.all` with `map`. After a failure, it starts nothing new, and rejects once the rest has finished. */
export async function mapConcurrently<Item, Value>(
  items: readonly Item[],
  work: (item: Item) => Promise<Value>,
): Promise<readonly Value[]> {
  const values: Value[] = [];
  const errors: unknown[] = [];
  const entries = items.entries();
  const worker = async (): Promise<void> => {
    for (const [index, item] of entries) {
      if (errors.length > 0) return;
      try {
        values[index] = await work(item);
      } catch (error) {
        errors.push(error);
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(SHARDS_AT_ONCE, items.length) }, worker));
  if (errors.length > 0) throw errors[0];
  return values;
}
