/**
 * Some memory can't wait for room: output that has been created, and input that has arrived. When that
 * overdraws the budget, writes are slowed down or its holders are ended (rule S17).
 */
import type { Clock } from '../clock.ts';
import type { MemoryBudget } from './budget.ts';

export interface Holder {
  readonly bytes: number;
  end(): void;
}

/** An excess within the budget's margin may pass by itself. */
const TOLERATED_MS = 1000;
/** The share of the pool that clients may always hold. */
const CLIENTS_SHARE = 1 / 4;
const HOLDER_BYTES_MIN = 64 * 1024;

/** The share of the pool that may be written in a second while it is overdrawn, and when that has not helped. */
const SLOWED_SHARE = 1 / 16;
const STALLED_SHARE = 1 / 128;

export class Holders {
  /** Since the start of the process. */
  ended = 0;
  readonly #budget: MemoryBudget;
  readonly #clock: Clock;
  readonly #sources = new Set<() => Iterable<Holder>>();
  readonly #readers = new Set<() => void>();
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

  /** For something that holds a fork of the data for as long as it likes. Call the returned function when it has ended. */
  addReader(end: () => void): () => void {
    this.#readers.add(end);
    return () => this.#readers.delete(end);
  }

  /** Forks keep replaced pages, so a full disk ends them. */
  endReaders(): void {
    for (const end of [...this.#readers]) {
      this.#readers.delete(end);
      end();
    }
  }

  /** @param unreplayableBytes how far the log since the last checkpoint or snapshot exceeds what a start could read */
  writeBytesPerSecondMax(unreplayableBytes = 0): number {
    const { poolBytes, marginBytes, excessBytes, isNearLimit } = this.#budget;
    if (unreplayableBytes > 0) return poolBytes * (unreplayableBytes <= marginBytes ? SLOWED_SHARE : STALLED_SHARE);
    return excessBytes > 0 && isNearLimit ? poolBytes * SLOWED_SHARE : Infinity;
  }

  /** Whether `relieve` must not wait for the next tick. */
  get isUrgent(): boolean {
    return this.#clientsExcessBytes() > this.#unrelievedBytes + this.#budget.marginBytes;
  }

  /**
   * Ending a client frees no running request.
   *
   * @param passingBytes of the budget's excess, which nobody has to pay for
   */
  #clientsExcessBytes(passingBytes = 0): number {
    const budget = this.#budget;
    const heldBytes = budget.bytesOf('requests') + budget.bytesOf('replies') + budget.bytesOf('connections');
    const excessBytes = budget.excessBytes - passingBytes;
    return Math.min(excessBytes, heldBytes - CLIENTS_SHARE * budget.keptShare * budget.poolBytes) - budget.runningBytes;
  }

  /** Call this regularly, and not while a command runs. */
  relieve(): void {
    const nowMs = this.#clock.monotonicMs();
    const excessBytes = this.#clientsExcessBytes();
    this.#unrelievedBytes = Math.max(0, Math.min(this.#unrelievedBytes, excessBytes));
    this.#overdrawnSinceMs = excessBytes > 0 ? (this.#overdrawnSinceMs ?? nowMs) : null;
    if (this.isUrgent || nowMs - (this.#overdrawnSinceMs ?? nowMs) >= TOLERATED_MS) this.#endClients();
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
