/**
 * The one owner of the rate at which clients may write (rule S17). The memory, the cooling of data and a member that catches up each name a
 * rate and a reason, here and on the other members. The lowest rate wins. write-pace.ts enforces it.
 */
import type { WriteLimit } from '../../api/node-status.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Claims } from '../../base/memory/claims.ts';
import type { MemoryFrame } from '../../replication/peers/frame.ts';
import { REPORT_AGE_MS_MAX } from '../settings/limits.ts';
import type { Log } from '../status/log.ts';

/** Cooling comes in bursts, so the status keeps a limit for this long after its end. */
export const SHOWN_MS = 10_000;

export interface WriteRateParts {
  readonly sources: () => readonly { readonly writeLimit: WriteLimit | null }[];
  readonly claims: Pick<Claims, 'bytesPerSecondMax'>;
  readonly clock: Clock;
  readonly log: Log;
}

export class WriteRate {
  /** Infinity while nothing limits writes. */
  bytesPerSecond = Infinity;
  /** Whether one of the limits may be for lack of memory, even if another one is lower. */
  isShortOfMemory = false;
  /** The lowest limit that this member needs, and reports to the others. */
  own: WriteLimit | null = null;
  /** For the status: the limit in force, or the one that has just ended. */
  shown: WriteLimit | null = null;
  readonly #parts: WriteRateParts;
  readonly #reports = new Map<MemberId, { readonly limit: WriteLimit; readonly atMs: number }>();
  #limitedAtMs = 0;

  constructor(parts: WriteRateParts) {
    this.#parts = parts;
  }

  onReport(from: MemberId, { writeBytesPerSecondMax: bytesPerSecond, cause }: MemoryFrame): void {
    const limit = { member: from, bytesPerSecond, ...cause };
    if (bytesPerSecond === Infinity) this.#reports.delete(from);
    else this.#reports.set(from, { limit, atMs: this.#parts.clock.monotonicMs() });
  }

  onTick(nowMs: number): void {
    const { sources, claims } = this.#parts;
    const limits = sources().flatMap(({ writeLimit }) => writeLimit ?? []);
    this.own = lowestOf(limits);
    for (const [id, { limit, atMs }] of this.#reports) {
      if (nowMs - atMs > REPORT_AGE_MS_MAX) this.#reports.delete(id);
      else limits.push(limit);
    }
    const lowest = lowestOf(limits);
    claims.bytesPerSecondMax = this.bytesPerSecond = lowest?.bytesPerSecond ?? Infinity;
    this.isShortOfMemory = limits.some(({ reason = 'memory' }) => reason === 'memory');
    if (lowest) this.#limitedAtMs = nowMs;
    if (lowest || nowMs - this.#limitedAtMs >= SHOWN_MS) this.#show(lowest);
  }

  stop(): void {
    this.#parts.claims.bytesPerSecondMax = Infinity;
  }

  #show(limit: WriteLimit | null): void {
    const { log } = this.#parts;
    if (limit && !this.shown) log.warn({ event: 'writes-slowed', ...limit }, 'slowing writers down');
    if (!limit && this.shown) log.info({ event: 'writes-unlimited' }, 'no longer slowing writers down');
    this.shown = limit && { ...limit, bytesPerSecond: Math.ceil(limit.bytesPerSecond) };
  }
}

export function lowestOf(limits: readonly WriteLimit[]): WriteLimit | null {
  return limits.toSorted((left, right) => left.bytesPerSecond - right.bytesPerSecond)[0] ?? null;
}
