/**
 * Some memory can't wait for room: output that has been created, input that has arrived, and old data that is still being read. When that
 * overdraws the budget, writes are slowed down or its holders are ended (rule S17).
 */
import type { Clock } from '../clock.ts';
import type { MemoryBudget } from './budget.ts';

export interface Holder {
  readonly bytes: number;
  end(): void;
}

/** Something that reads a clone of the data, and so keeps what writes replace. */
export interface Copy {
  /** A transfer ends by itself, and writes are slowed for it. A reader proceeds as fast as a client lets it. */
  readonly kind: 'transfer' | 'reader';
  /** Missing if it has to finish. */
  readonly end?: () => void;
}

/** An excess within the budget's margin may pass by itself. */
const TOLERATED_MS = 1000;
/** The share of the pool that clients may always hold. */
const CLIENTS_SHARE = 1 / 4;
const HOLDER_BYTES_MIN = 64 * 1024;

/** The share of the pool that may be written in a second while it is overdrawn, and when that has not helped a transfer. */
const SLOWED_SHARE = 1 / 16;
const STALLED_SHARE = 1 / 128;
/** A short write can copy a whole page. So with this share in copies, writes wait for the transfer, unless it seems to hang. */
const HELD_COPIES_SHARE = 1 / 2;
const HELD_TRANSFER_MS_MAX = { usual: 60_000, atLimit: 300_000 } as const;

export class Holders {
  /** Since the start of the process. */
  ended = 0;
  readonly #budget: MemoryBudget;
  readonly #clock: Clock;
  readonly #sources = new Set<() => Iterable<Holder>>();
  /** With the time when each began, oldest first. */
  readonly #copies = new Map<Copy, number>();
  #overdrawnSinceMs: number | null = null;
  /** The excess that was left when clients were last ended. Trying again before it has grown would sort them all for nothing. */
  #unrelievedBytes = 0;

  constructor(budget: MemoryBudget, clock: Clock) {
    this.#budget = budget;
    this.#clock = clock;
  }

  /** Adds the clients of a server. Returns a function that removes them. */
  addClients(source: () => Iterable<Holder>): () => void {
    this.#sources.add(source);
    return () => this.#sources.delete(source);
  }

  /** Call the returned function when the clone is no longer used. */
  addCopy(copy: Copy): () => void {
    this.#copies.set(copy, this.#clock.monotonicMs());
    return () => this.#copies.delete(copy);
  }

  /** Of the oldest one; null if there is none. */
  get #transferSinceMs(): number | null {
    for (const [{ kind }, sinceMs] of this.#copies) if (kind === 'transfer') return sinceMs;
    return null;
  }

  /** @param excessBytes of something else that a transfer will end */
  writeBytesPerSecondMax(excessBytes = 0): number {
    const { poolBytes, marginBytes, usableBytes } = this.#budget;
    const excess = Math.max(excessBytes, this.#budget.excessBytes);
    const sinceMs = excess > 0 ? this.#transferSinceMs : null;
    // Until its commit, a write also keeps the data that it replaces or evicts.
    if (sinceMs === null) return excess > 0 && this.#budget.isNearLimit ? poolBytes * SLOWED_SHARE : Infinity;
    const mustHold =
      this.#budget.excessBytes > 2 * marginBytes &&
      this.#budget.bytesOf('copies') > Math.min(HELD_COPIES_SHARE * poolBytes, usableBytes);
    const heldMsMax = HELD_TRANSFER_MS_MAX[this.#budget.keptShare < 1 ? 'atLimit' : 'usual'];
    if (mustHold && this.#clock.monotonicMs() - sinceMs < heldMsMax) return 0;
    return poolBytes * (excess <= marginBytes ? SLOWED_SHARE : STALLED_SHARE);
  }

  /** Whether `relieve` must not wait for the next tick. */
  get isUrgent(): boolean {
    return this.#clientsExcessBytes() > this.#unrelievedBytes + this.#budget.marginBytes;
  }

  /**
   * Ending a client frees no copy and no running request.
   *
   * @param passingBytes of the budget's excess, which nobody has to pay for
   */
  #clientsExcessBytes(passingBytes = 0): number {
    const budget = this.#budget;
    const heldBytes = budget.bytesOf('requests') + budget.bytesOf('replies') + budget.bytesOf('connections');
    const excessBytes = budget.excessBytes - budget.bytesOf('copies') - passingBytes;
    return Math.min(excessBytes, heldBytes - CLIENTS_SHARE * budget.keptShare * budget.poolBytes) - budget.runningBytes;
  }

  /** Call this regularly, and not while a command runs. */
  relieve(): void {
    const nowMs = this.#clock.monotonicMs();
    if (this.#budget.excessBytes > 0) this.#endCopies(nowMs);
    const excessBytes = this.#clientsExcessBytes();
    this.#unrelievedBytes = Math.max(0, Math.min(this.#unrelievedBytes, excessBytes));
    this.#overdrawnSinceMs = excessBytes > 0 ? (this.#overdrawnSinceMs ?? nowMs) : null;
    if (this.isUrgent || nowMs - (this.#overdrawnSinceMs ?? nowMs) >= TOLERATED_MS) this.#endClients();
  }

  #endCopies(nowMs: number): void {
    const budget = this.#budget;
    const toleratedBytes = budget.marginBytes;
    if (budget.bytesOf('copies') < toleratedBytes) return;
    const isFarOver = budget.excessBytes > 2 * toleratedBytes;
    if (!isFarOver && this.#transferSinceMs !== null) return;
    const endable = [...this.#copies].filter(([{ end }]) => end !== undefined);
    const slow = endable.filter(([{ kind }, sinceMs]) => kind === 'reader' && nowMs - sinceMs >= TOLERATED_MS);
    const ended = isFarOver ? (slow.length > 0 ? slow : endable) : slow.slice(0, Math.ceil(slow.length / 2));
    for (const [copy] of ended) {
      this.#copies.delete(copy);
      this.ended += 1;
      copy.end?.();
    }
    // Until the next measurement, nobody else is blamed for the same memory.
    if (ended.length > 0) budget.set('copies', toleratedBytes - 1);
  }

  /** The largest first, and of equal ones the newest. */
  #endClients(): void {
    const holders = [...this.#sources].flatMap((source) => [...source()]).map((holder) => ({ holder, bytes: holder.bytes }));
    // Small ones don't pay for the log, which shrinks by itself.
    const logBytes = this.#budget.bytesOf('log');
    const excess = { large: this.#clientsExcessBytes(), small: this.#clientsExcessBytes(logBytes) };
    let freedBytes = 0;
    for (const { holder, bytes } of holders.reverse().sort((left, right) => right.bytes - left.bytes)) {
      const isSmall = bytes < HOLDER_BYTES_MIN;
      // The budget learns of some memory only later, but also of some that its holder didn't know, such as tracked keys.
      const leftBytes = Math.min(
        excess[isSmall ? 'small' : 'large'] - freedBytes,
        this.#clientsExcessBytes(isSmall ? logBytes : 0),
      );
      if (leftBytes <= 0 || bytes === 0) break;
      freedBytes += bytes;
      this.ended += 1;
      holder.end();
    }
    this.#unrelievedBytes = Math.max(0, this.#clientsExcessBytes());
    this.#overdrawnSinceMs = null;
  }
}
