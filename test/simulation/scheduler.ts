/**
 * Virtual time. Events run in the order of their time, then of their creation. All promises are settled between two events, so a
 * seed always leads to the same order. Nothing waits for real time.
 */
interface Scheduled {
  readonly dueMs: number;
  readonly number: number;
  act: (() => void) | null;
}

export class Scheduler {
  /** After this many steps, the real event loop gets a turn: for signals, unhandled rejections, and code that waits for `setImmediate`. */
  stepsBetweenTurns = 4096;
  readonly #heap: Scheduled[] = [];
  #made = 0;
  #nowMs = 0;
  #steps = 0;
  #hash = 0x811c9dc5;

  /** Milliseconds since the start of the simulation. */
  get nowMs(): number {
    return this.#nowMs;
  }

  get steps(): number {
    return this.#steps;
  }

  /** A hash of everything that has happened so far. The same seed always has the same hash. */
  get traceHash(): string {
    return this.#hash.toString(16).padStart(8, '0');
  }

  mix(value: number): void {
    this.#hash = (Math.imul(this.#hash ^ (value | 0), 0x01000193) ^ (this.#hash >>> 15)) >>> 0;
  }

  after(delayMs: number, act: () => void): () => void {
    const scheduled: Scheduled = { dueMs: this.#nowMs + Math.max(0, delayMs), number: this.#made, act };
    this.#made += 1;
    this.#push(scheduled);
    return () => {
      scheduled.act = null;
    };
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve));
  }

  /** Rejects if an event throws. `settled` is called after each event, once all its promises have settled. */
  run(endMs: number, settled: () => void): Promise<void> {
    return new Promise((resolve, reject) => {
      const step = (): void => {
        try {
          settled();
          const next = this.#next(endMs);
          if (!next?.act) {
            this.#nowMs = Math.max(this.#nowMs, endMs);
            resolve();
            return;
          }
          this.#nowMs = Math.max(this.#nowMs, next.dueMs);
          this.mix(next.number);
          this.#steps += 1;
          next.act();
        } catch (error) {
          reject(error instanceof Error ? error : new Error(String(error)));
          return;
        }
        // `nextTick` from a microtask runs when no microtasks are left, so everything has settled by then.
        if (this.#steps % this.stepsBetweenTurns === 0) setImmediate(step);
        else queueMicrotask(() => process.nextTick(step));
      };
      // The caller's last actions may still have to schedule their first event.
      queueMicrotask(() => process.nextTick(step));
    });
  }

  #next(endMs: number): Scheduled | null {
    for (;;) {
      const first = this.#heap[0];
      if (!first || first.dueMs > endMs) return null;
      this.#pop();
      if (first.act) return first;
    }
  }

  #push(scheduled: Scheduled): void {
    const heap = this.#heap;
    let at = heap.length;
    heap.push(scheduled);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!isBefore(scheduled, heap[parent]!)) break;
      heap[at] = heap[parent]!;
      at = parent;
    }
    heap[at] = scheduled;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop()!;
    if (heap.length === 0) return;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child += 1;
      if (!isBefore(heap[child]!, last)) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = last;
  }
}

function isBefore(left: Scheduled, right: Scheduled): boolean {
  return left.dueMs < right.dueMs || (left.dueMs === right.dueMs && left.number < right.number);
}
