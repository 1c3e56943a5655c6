import type { Clock } from '../base/clock.ts';
import { inNextTurn } from './turns.ts';

/** A timer with a longer delay would fire at once. */
const TIMER_DELAY_MS_MAX = 2_147_483_647;

/** The clock of this machine. A delay of 0 means the next turn of the event loop, after the I/O that is already pending. */
export const systemClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  schedule(delayMs, callback) {
    if (delayMs <= 0) return inNextTurn(callback);
    const timer = setTimeout(callback, Math.min(delayMs, TIMER_DELAY_MS_MAX));
    return () => clearTimeout(timer);
  },
};
