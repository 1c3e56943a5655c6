/**
 * Records write gaps: periods in which clients of this member wanted to write, but none of their writes was acknowledged. Time
 * without any writes is not a gap.
 */
import { WRITE_GAPS } from '../../api/constants.ts';
import type { WriteGap } from '../../api/node-status.ts';
import type { Clock } from '../../base/clock.ts';

/** A write that arrives this soon after a failed one counts as its retry, so the gap continues. */
const RETRY_MS = 1_000;

export class WriteGaps {
  /** Of all gaps since the process started. */
  totalMs = 0;
  readonly #clock: Clock;
  readonly #gaps: WriteGap[] = [];
  #acknowledgedAtMs = -Infinity;
  /** The gap that no acknowledgement has ended yet. */
  #open: { readonly fromMs: number; untilMs: number; failedWrites: number; isRecorded: boolean } | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Oldest first. */
  get latest(): readonly WriteGap[] {
    return [...this.#gaps];
  }

  /** @param arrivedAtMs on the monotonic clock */
  acknowledged(arrivedAtMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    if (this.#open !== null || nowMs - arrivedAtMs >= WRITE_GAPS.durationMsMin) this.#extend(arrivedAtMs, nowMs, 0);
    this.#open = null;
    this.#acknowledgedAtMs = nowMs;
  }

  failed(arrivedAtMs: number): void {
    this.#extend(arrivedAtMs, this.#clock.monotonicMs(), 1);
  }

  #extend(arrivedAtMs: number, nowMs: number, failedWrites: number): void {
    if (this.#open === null || arrivedAtMs > this.#open.untilMs + RETRY_MS)
      this.#open = { fromMs: Math.max(arrivedAtMs, this.#acknowledgedAtMs), untilMs: nowMs, failedWrites: 0, isRecorded: false };
    const open = this.#open;
    open.untilMs = nowMs;
    open.failedWrites += failedWrites;
    const durationMs = Math.round(nowMs - open.fromMs);
    if (durationMs < WRITE_GAPS.durationMsMin) return;
    const before = open.isRecorded ? this.#gaps.pop() : undefined;
    open.isRecorded = true;
    this.totalMs += durationMs - (before?.durationMs ?? 0);
    const startedAtMs = before?.startedAtMs ?? this.#clock.wallMs() - durationMs;
    this.#gaps.push({ startedAtMs, durationMs, failedWrites: open.failedWrites });
    if (this.#gaps.length > WRITE_GAPS.keptMax) this.#gaps.shift();
  }
}
