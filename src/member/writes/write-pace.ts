/** Slows writers down so that a member can catch up (src/consensus/common/catch-up.ts), which it logs, or to save memory (memory-keeper.ts). */
import { ENTRY_MEMORY_BYTES } from '../../consensus/core.ts';
import type { CoreStatus } from '../../consensus/core.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Admission } from './admission.ts';
import { HOLD_MS, TICK_MS } from '../limits.ts';
import type { Log } from '../log.ts';
import type { ReplicaComponent } from '../replica-component.ts';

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
  tick({ writeThrottle }: Pick<CoreStatus, 'writeThrottle'>, bytesPerSecondMax = Infinity, elapsedMs = TICK_MS): void {
    // However many clients write, a write waits for at most about HOLD_MS, because clients then start to give up. Only
    // a member that would run out of memory stops them.
    const waitingBytesPerTick = bytesPerSecondMax === 0 ? 0 : (this.#admission.bytes * TICK_MS) / HOLD_MS;
    const wantedBytesPerTick = Math.min(
      writeThrottle?.bytesPerTick ?? Number.POSITIVE_INFINITY,
      (bytesPerSecondMax * TICK_MS) / 1000,
    );
    const bytesPerTick = Math.max(wantedBytesPerTick, waitingBytesPerTick);
    // A large entry must not delay the next ones for longer either.
    const debtMax = (bytesPerTick * HOLD_MS) / TICK_MS;
    const bytes = bytesPerTick * Math.max(1, Math.floor(Math.min(elapsedMs, HOLD_MS) / TICK_MS));
    this.#bytesLeft = Math.min(bytes, Math.max(this.#bytesLeft, -debtMax) + bytes);
  }

  proposed(payloadBytes: number): void {
    this.#bytesLeft -= payloadBytes + ENTRY_MEMORY_BYTES;
  }
}

/** Shown to users. */
export interface WriteLimit {
  readonly member: MemberId;
  readonly bytesPerSecond: number;
}

export function writeLimit({ writeThrottle }: CoreStatus): WriteLimit | null {
  return (
    writeThrottle && { member: writeThrottle.member, bytesPerSecond: Math.round((writeThrottle.bytesPerTick * 1000) / TICK_MS) }
  );
}

export class WriteThrottleLog implements ReplicaComponent {
  readonly #log: Log;
  #slowedFor: MemberId | null = null;

  constructor(log: Log) {
    this.#log = log;
  }

  settle(status: CoreStatus): void {
    const limit = writeLimit(status);
    const slowedFor = limit?.member ?? null;
    if (slowedFor === this.#slowedFor) return;
    this.#slowedFor = slowedFor;
    if (limit) this.#log.warn({ event: 'writes-slowed', ...limit }, 'slowing writers down so that a member can catch up');
    else this.#log.info({ event: 'writes-unlimited' }, 'no longer slowing writers down');
  }
}
