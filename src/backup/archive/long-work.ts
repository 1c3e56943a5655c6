/** Work on all data of a shard can take hours. It shows that it advances, and waits for the storage instead of starting again. */
import type { Clock } from '../../base/clock.ts';
import { pause } from '../../base/timing.ts';
import { StorageUnavailableError } from './store.ts';

export const OUTAGE_MS_MAX = 10 * 60_000;
const RETRY_MS = 2000;

export class LongWork {
  /** On the monotonic clock. */
  advancedAtMs = -Infinity;
  #watcher: { readonly clock: Clock; readonly signal: AbortSignal } | null = null;

  /** Without this call, nothing is recorded and nothing waits. @param signal ends all waiting */
  watch(clock: Clock, signal: AbortSignal): void {
    this.#watcher = { clock, signal };
  }

  advance(): void {
    if (this.#watcher) this.advancedAtMs = this.#watcher.clock.monotonicMs();
  }

  /** Repeats the call while the storage is unavailable. */
  async step<Value>(call: () => Promise<Value>): Promise<Value> {
    for (let failedAtMs: number | undefined; ;) {
      try {
        const value = await call();
        this.advance();
        return value;
      } catch (error) {
        if (!this.#watcher || !(error instanceof StorageUnavailableError)) throw error;
        const { clock, signal } = this.#watcher;
        failedAtMs ??= clock.monotonicMs();
        const isOver = clock.monotonicMs() - Math.max(failedAtMs, this.advancedAtMs) >= OUTAGE_MS_MAX;
        if (isOver || !(await pause(clock, RETRY_MS, signal))) throw error;
      }
    }
  }
}
