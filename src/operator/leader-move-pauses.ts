/** Spaces out the transfers that place the leaders of a cluster: each pauses the writes of a shard for a moment. */
import type { Clock } from '../base/clock.ts';

const PAUSE_MS = { done: 10_000, failed: 600_000 } as const;
const CLUSTERS_MAX = 10_000;

export class LeaderMovePauses {
  readonly #clock: Clock;
  /** Monotonic times, by cluster UID. */
  readonly #endsAtMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  isDue(clusterUid: string): boolean {
    return this.#clock.monotonicMs() >= (this.#endsAtMs.get(clusterUid) ?? -Infinity);
  }

  pause(clusterUid: string, outcome: keyof typeof PAUSE_MS): void {
    if (this.#endsAtMs.size >= CLUSTERS_MAX) this.#endsAtMs.clear();
    this.#endsAtMs.set(clusterUid, this.#clock.monotonicMs() + PAUSE_MS[outcome]);
  }
}
