/**
 * Tells the budget what the kernel charges, regularly and before long allocations (rule S17). V8 doesn't know the memory limit, so close
 * to it, this collects the garbage first.
 */
import type { Clock } from '../base/clock.ts';
import { watchAllocations } from '../base/memory/allocations.ts';
import type { Measurement, MemoryBudget, MemoryShares } from '../base/memory/budget.ts';
import type { Charge, ChargedMemory } from './charged-memory.ts';
import type { ShrinkableHeap } from './garbage.ts';

const CHECK_MS = 50;
const STALE_MS = 1000;
/** The process aims to stay below this share of its limit, less what may arrive between two checks. */
const TARGET_SHARE = 0.9;
const BURST_BYTES = 24 * 1024 * 1024;
/** The cache leaves this share of the limit below the target for garbage. Less isn't worth a collection. */
const GARBAGE_SHARE = 1 / 32;
/** A large heap takes long to shrink, and the member stops meanwhile. */
const SHRINKING_TIME_SHARE = 1 / 10;

export class MemoryMeter {
  readonly #charged: ChargedMemory;
  readonly #heap: ShrinkableHeap;
  readonly #clock: Clock;
  #member: { readonly budget: MemoryBudget; readonly sharesOf: (limitBytes: number) => MemoryShares } | null = null;
  #charge: Charge;
  /** The least that the heap has used since its last full collection. */
  #leastBytes = 0;
  #collectedAtMs = -Infinity;
  #nextShrinkMs = -Infinity;
  #endedHolders = 0;
  #cancel: () => void = () => undefined;

  constructor(charged: ChargedMemory, heap: ShrinkableHeap, clock: Clock) {
    [this.#charged, this.#heap, this.#clock] = [charged, heap, clock];
    this.#charge = charged.cgroup();
    watchAllocations((bytes) => void this.#headroomAfter(bytes));
    this.#check();
  }

  reportTo(budget: MemoryBudget, sharesOf: (limitBytes: number) => MemoryShares): void {
    this.#member = { budget, sharesOf };
  }

  stop(): void {
    this.#cancel();
    watchAllocations(() => undefined);
  }

  #check(): void {
    const { limitBytes } = (this.#charge = this.#charged.cgroup());
    const headroomBytes = this.#headroomAfter(0);
    if (this.#member) {
      const { budget, sharesOf } = this.#member;
      budget.shares = sharesOf(limitBytes);
      // What clients have held becomes garbage without any growth. Nobody is ended for that, and the cache doesn't stay small.
      const isStale = budget.holders.ended !== this.#endedHolders || this.#clock.monotonicMs() - this.#collectedAtMs > STALE_MS;
      this.#endedHolders = budget.holders.ended;
      budget.measured = this.#measurementOf(headroomBytes < 0 && isStale ? this.#collect('major') : headroomBytes);
      if (budget.overrunBytes > 0 && this.#mayShrink()) budget.measured = this.#measurementOf(this.#shrink());
      budget.relieve();
    }
    this.#cancel = this.#clock.schedule(headroomBytes < BURST_BYTES ? CHECK_MS / 5 : CHECK_MS, () => this.#check());
  }

  #measurementOf(headroomBytes: number): Measurement {
    const { limitBytes, socketBytes } = this.#charge;
    const garbageBytes = Math.max(0, Math.min(headroomBytes, GARBAGE_SHARE * limitBytes));
    return { socketBytes, headroomBytes: headroomBytes - garbageBytes };
  }

  #mayShrink(): boolean {
    const isRested = this.#clock.monotonicMs() > this.#nextShrinkMs;
    return isRested && this.#heap.spareBytes() >= GARBAGE_SHARE * this.#charge.limitBytes;
  }

  /**
   * The last step before writers are slowed and clients are ended. Neither frees the gaps that a burst leaves between buffers, so the
   * process could otherwise stay above its target for good. Returns the new headroom.
   */
  #shrink(): number {
    const startedMs = this.#clock.monotonicMs();
    this.#heap.shrink();
    this.#leastBytes = this.#heap.usedBytes();
    const nowMs = (this.#collectedAtMs = this.#clock.monotonicMs());
    this.#nextShrinkMs = nowMs + Math.max(STALE_MS, (nowMs - startedMs) / SHRINKING_TIME_SHARE);
    return this.#headroomBytes();
  }

  #headroomAfter(comingBytes: number): number {
    let bytes = this.#headroomBytes();
    for (const type of ['minor', 'major'] as const) {
      const usedBytes = this.#heap.usedBytes();
      this.#leastBytes = Math.min(this.#leastBytes, usedBytes);
      if (bytes >= comingBytes || usedBytes + comingBytes - this.#leastBytes < GARBAGE_SHARE * this.#charge.limitBytes) break;
      bytes = this.#collect(type);
    }
    if (this.#member) this.#member.budget.isNearLimit = bytes - comingBytes < -BURST_BYTES;
    return bytes - comingBytes;
  }

  #headroomBytes(): number {
    const { limitBytes, kernelBytes } = this.#charge;
    return TARGET_SHARE * limitBytes - BURST_BYTES - kernelBytes - this.#charged.processBytes();
  }

  /** Returns the new headroom. */
  #collect(type: 'minor' | 'major'): number {
    this.#heap.collect(type);
    if (type === 'major') [this.#leastBytes, this.#collectedAtMs] = [this.#heap.usedBytes(), this.#clock.monotonicMs()];
    return this.#headroomBytes();
  }
}
