/** Enforces the rate of write-rate.ts. The leader delays the writes, and every member leaves the rest of a pipeline in its connection. */
import { ENTRY_MEMORY_BYTES } from '../../replication/consensus/core.ts';
import type { Admission } from './admission.ts';
import { HOLD_MS, TICK_MS } from '../settings/limits.ts';

/** A member takes in the writes for this long. Those of seven members then still pass within HOLD_MS. */
const BACKLOG_MS = 250;

/** In the top, a short value takes up to this many times its bytes in the log. */
const CHANGED_BYTES_PER_LOGGED_BYTE = 2;

export class WriteThrottler {
  readonly #admission: Admission;
  /** How much may still be proposed in this tick; negative after an entry that was larger than that. */
  #bytesLeft = Number.POSITIVE_INFINITY;

  constructor(admission: Admission) {
    this.#admission = admission;
  }

  get isSpent(): boolean {
    return this.#bytesLeft <= 0;
  }

  /** @param elapsedMs since the last tick. A busy member has fewer ticks, which must not slow its writes even further */
  tick(bytesPerSecondMax: number, elapsedMs = TICK_MS): void {
    this.#admission.backlogBytesMax = (bytesPerSecondMax * BACKLOG_MS) / 1000;
    // Each connection may still have one write. However many there are, it waits for at most about HOLD_MS, because clients then start to
    // give up. Only a member that would run out of memory stops them.
    const waitingBytesPerTick = bytesPerSecondMax === 0 ? 0 : (this.#admission.bytes * TICK_MS) / HOLD_MS;
    const bytesPerTick = Math.max((bytesPerSecondMax * TICK_MS) / 1000, waitingBytesPerTick);
    // A large entry must not delay the next ones for longer either.
    const debtMax = (bytesPerTick * HOLD_MS) / TICK_MS;
    const bytes = bytesPerTick * Math.max(1, Math.floor(Math.min(elapsedMs, HOLD_MS) / TICK_MS));
    this.#bytesLeft = Math.min(bytes, Math.max(this.#bytesLeft, -debtMax) + bytes);
  }

  /** @param changedBytes see `Warmth.changedBytes`. A few bytes in the log can make every member rewrite a long value */
  proposed(payloadBytes: number, changedBytes = 0): void {
    this.#bytesLeft -= Math.max(payloadBytes, changedBytes / CHANGED_BYTES_PER_LOGGED_BYTE) + ENTRY_MEMORY_BYTES;
  }
}
