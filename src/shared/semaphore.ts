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

/** Like `Promise.all` of `map`, with at most `runningMax` calls at once. */
export function mapConcurrently<Item, Value>(
  items: readonly Item[],
  runningMax: number,
  task: (item: Item) => Promise<Value>,
): Promise<Value[]> {
  const semaphore = new Semaphore(runningMax);
  return Promise.all(items.map((item) => semaphore.run(() => task(item))));
}
