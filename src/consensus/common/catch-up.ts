/**
 * Throttles writes so that a lagging member can catch up.
 *
 * A member that is far behind receives a snapshot, then the entries written since, which the leader keeps in memory. If clients
 * write more than fits in memory during the transfer, the member needs another snapshot and might never catch up. The leader then
 * knows how long a transfer takes, and limits writes to what fits in memory for that long.
 *
 * A slow or dead member can't stall writes: the limit is never below `throttledBytesPerTickMin`, and if a member would need a lower
 * one, writes are not throttled at all. Throttling ends after a few transfers, and starts again for the same member only after a
 * pause ten times as long.
 */
import type { MemberId } from '../../base/ids.ts';
import type { WriteThrottle } from '../core.ts';
import type { CoreOptions } from '../options.ts';

const THROTTLED_TRANSFERS_MAX = 3;
const THROTTLE_PAUSE_FACTOR = 10;
/** A member that has been silent for this many election timeouts is considered dead. */
export const SILENT_TIMEOUTS_MAX = 10;

/** Times are ticks. */
interface Throttle {
  readonly bytesPerTick: number;
  readonly since: number;
  readonly until: number;
}

/** How one member catches up, as its leader sees it. */
export class CatchUp {
  /** The last snapshot that the member needed; null once it has caught up. */
  #lastSnapshot: { readonly neededAt: number; delivered: boolean } | null = null;
  /** The current write limit for this member, if any. */
  #throttle: Throttle | null = null;
  /** Writes are not throttled for this member again before this tick. */
  #nextThrottleAt = 0;

  /** Null if writes are not throttled for this member. */
  get bytesPerTick(): number | null {
    return this.#throttle?.bytesPerTick ?? null;
  }

  /** Call this whenever the member needs a snapshot. */
  snapshotNeeded(now: number, options: CoreOptions): void {
    const before = this.#lastSnapshot;
    this.#lastSnapshot = { neededAt: now, delivered: false };
    // A failed transfer doesn't mean that clients write too fast.
    if (!before?.delivered || now < this.#nextThrottleAt) return;
    const ticks = Math.max(1, now - before.neededAt);
    // Half of the log in memory: the next transfer may take longer, and then the member still needs what was written meanwhile.
    const bytesPerTick = options.logBytesMax / 2 / ticks;
    if (bytesPerTick < options.throttledBytesPerTickMin) this.#endThrottle(now);
    else this.#throttle = { bytesPerTick, since: this.#throttle?.since ?? now, until: now + THROTTLED_TRANSFERS_MAX * ticks };
  }

  snapshotSent(delivered: boolean): void {
    if (this.#lastSnapshot) this.#lastSnapshot.delivered = delivered;
  }

  /** Advances by one tick. `isOver` is true if the member has caught up, is being removed, or is considered dead. */
  tick(now: number, isOver: boolean): void {
    if (isOver) this.#lastSnapshot = null;
    if (isOver || (this.#throttle && now >= this.#throttle.until)) this.#endThrottle(now);
  }

  #endThrottle(now: number): void {
    if (this.#throttle) this.#nextThrottleAt = now + THROTTLE_PAUSE_FACTOR * (now - this.#throttle.since);
    this.#throttle = null;
  }
}

/** Returns the lowest limit that any member needs. */
export function writeThrottle(members: Iterable<readonly [MemberId, { readonly catchUp: CatchUp }]>): WriteThrottle | null {
  let slowest: WriteThrottle | null = null;
  for (const [member, { catchUp }] of members) {
    const { bytesPerTick } = catchUp;
    if (bytesPerTick !== null && bytesPerTick < (slowest?.bytesPerTick ?? Number.POSITIVE_INFINITY))
      slowest = { member, bytesPerTick };
  }
  return slowest;
}
