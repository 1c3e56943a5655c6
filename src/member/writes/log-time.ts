/**
 * Log time (rule S13): the leader stamps each entry with the median of the members' clocks. In between, its own monotonic clock
 * advances the time, which only an entry sets back (time-back.ts). Each peer frame contains the sender's wall clock. We store it as an offset from
 * our monotonic clock, so a jump of our own wall clock has no effect unless it changes the median.
 */
import type { MemberId } from '../../base/ids.ts';
import type { TimeAhead } from '../../storage/keyspace/expiry/early-deadlines.ts';

/** After this time without a frame, a peer's clock no longer counts. */
export const CLOCK_SAMPLE_AGE_MS_MAX = 10_000;

/**
 * Log time can be ahead of the median, for example after clocks were set back. It then advances at this speed. If it stood still,
 * keys would not expire until the median has caught up, and at full speed, it would stay ahead.
 */
const SPEED_AHEAD = 0.75;

/** Clocks that are right can differ by this much. */
const AHEAD_MS_TOLERATED = 5000;

interface Sample {
  readonly peer: MemberId;
  offsetMs: number;
  takenAtMs: number;
}

export class LogTime {
  #samples: Sample[] = [];
  readonly #sorted: number[] = [];
  /** The latest time that was stamped or applied, and our monotonic clock at that moment. */
  #latestMs = 0;
  #latestAtMs = 0;

  /** A frame from `peer`, sent at `wallMs` on its wall clock, arrived at `monotonicMs` on our monotonic clock. */
  observe(peer: MemberId, wallMs: number, monotonicMs: number): void {
    for (const sample of this.#samples) {
      if (sample.peer !== peer) continue;
      sample.offsetMs = wallMs - monotonicMs;
      sample.takenAtMs = monotonicMs;
      return;
    }
    this.#samples.push({ peer, offsetMs: wallMs - monotonicMs, takenAtMs: monotonicMs });
  }

  /** Sets the current members. Only their clocks count. */
  keep(members: readonly MemberId[]): void {
    this.#samples = this.#samples.filter(({ peer }) => members.includes(peer));
  }

  /** The time of an applied or received entry is the minimum for all later times. */
  advanceTo(timeMs: number, monotonicMs: number): void {
    if (timeMs > this.#earliestMs(monotonicMs)) this.resetTo(timeMs, monotonicMs);
  }

  /** Like `advanceTo`, but forgets later times. */
  resetTo(timeMs: number, monotonicMs: number): void {
    this.#latestMs = timeMs;
    this.#latestAtMs = monotonicMs;
  }

  #earliestMs(monotonicMs: number): number {
    return this.#latestMs + (monotonicMs - this.#latestAtMs) * SPEED_AHEAD;
  }

  /** Milliseconds since the Unix epoch; never less than an earlier stamp or `advanceTo`. */
  nowMs(ownWallMs: number, monotonicMs: number): number {
    return Math.floor(Math.max(this.#earliestMs(monotonicMs), monotonicMs + this.#medianOffsetMs(ownWallMs, monotonicMs)));
  }

  /**
   * The time for a new entry, which is never less than that of an earlier one. Only stamps set this minimum. A member that has
   * not received a frame from any peer yet knows only its own clock; if that set the minimum too, the member would expire keys by
   * its own clock once it leads.
   */
  stampMs(ownWallMs: number, monotonicMs: number): number {
    const nowMs = this.nowMs(ownWallMs, monotonicMs);
    this.advanceTo(nowMs, monotonicMs);
    return nowMs;
  }

  /** Null unless log time is well ahead of most clocks. One of two clocks is not enough, because it may be the wrong one. */
  ahead(ownWallMs: number, monotonicMs: number): TimeAhead | null {
    const logMs = this.#earliestMs(monotonicMs);
    const clockMs = monotonicMs + this.#medianOffsetMs(ownWallMs, monotonicMs, true);
    const aheadMs = logMs - clockMs;
    return aheadMs > AHEAD_MS_TOLERATED ? { clockMs, aheadMs, caughtUpMs: clockMs + aheadMs / (1 - SPEED_AHEAD) } : null;
  }

  /** How far this member's wall clock is from the median; null if no peer has sent a frame recently. */
  ownOffsetMs(ownWallMs: number, monotonicMs: number): number | null {
    const heard = this.#samples.some((sample) => monotonicMs - sample.takenAtMs <= CLOCK_SAMPLE_AGE_MS_MAX);
    if (!heard) return null;
    return Math.round(ownWallMs - monotonicMs - this.#medianOffsetMs(ownWallMs, monotonicMs));
  }

  /**
   * The lower median of our own offset and all recent ones: with an even number of clocks, the earlier one counts, so that
   * nothing expires early. Every command asks for it, so it sorts in place.
   */
  #medianOffsetMs(ownWallMs: number, monotonicMs: number, isUpper = false): number {
    const sorted = this.#sorted;
    sorted[0] = ownWallMs - monotonicMs;
    let count = 1;
    for (const { offsetMs, takenAtMs } of this.#samples) {
      if (monotonicMs - takenAtMs > CLOCK_SAMPLE_AGE_MS_MAX) continue;
      let at = count;
      for (; at > 0 && (sorted[at - 1] ?? 0) > offsetMs; at -= 1) sorted[at] = sorted[at - 1] ?? 0;
      sorted[at] = offsetMs;
      count += 1;
    }
    return sorted[(isUpper ? count : count - 1) >>> 1] ?? 0;
  }
}
