/** Limits how many tasks run at once. The others wait in order; the caller limits how many there can be. */
export class Semaphore {
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(runningMax: number) {
    this.#free = runningMax;
  }

  async run<Value>(task: () => Promise<Value>): Promise<Value> {
    if (this.#free > 0) this.#free -= 1;
    else await new Promise<void>((resolve) => this.#waiting.add(resolve));
    try {
      return await task();
    } finally {
      const [next] = this.#waiting;
      if (next) this.#waiting.delete(next);
      else this.#free += 1;
      next?.();
    }
  }
}

/** Like `Promise.all` with `map`, but with at most `runningMax` calls at once. After a failure, it starts nothing new, and rejects once the rest has finished. */
export async function mapConcurrently<Item, Value>(
  items: readonly Item[],
  runningMax: number,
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
  await Promise.all(Array.from({ length: Math.min(runningMax, items.length) }, worker));
  if (errors.length > 0) throw errors[0];
  return values;
}
