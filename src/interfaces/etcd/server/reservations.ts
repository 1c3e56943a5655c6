/** A fixed amount of memory that tasks reserve while they run. They start in order, so small ones can't starve a large one. */
export class Reservations {
  readonly #waiting = new Set<{ readonly bytes: number; readonly start: () => void }>();
  #freeBytes: number;

  constructor(totalBytes: number) {
    this.#freeBytes = totalBytes;
  }

  /** @param bytes at most the total; a task that needs none never waits */
  async run<Value>(bytes: number, task: () => Promise<Value>): Promise<Value> {
    if (bytes === 0) return task();
    await new Promise<void>((start) => {
      this.#waiting.add({ bytes, start });
      this.#startWaiting();
    });
    try {
      return await task();
    } finally {
      this.#freeBytes += bytes;
      this.#startWaiting();
    }
  }

  #startWaiting(): void {
    for (const next of this.#waiting) {
      if (next.bytes > this.#freeBytes) return;
      this.#freeBytes -= next.bytes;
      this.#waiting.delete(next);
      next.start();
    }
  }
}
