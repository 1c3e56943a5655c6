/**
 * Collects garbage before the process reaches its memory limit (rule S17). V8 lets unused buffers grow to a multiple of those in use, and
 * doesn't know that the kernel kills a pod long before that.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Clock } from '../base/clock.ts';
import { watchAllocations } from '../base/memory/allocations.ts';
import type { MemoryBudget } from '../base/memory/budget.ts';
import { residentBytes } from './resident.ts';

const CHECK_MS = 50;
const CROWDED_CHECK_MS = 5;
/** Near the limit, the garbage may be this share of the usual. */
const TIGHT_GARBAGE_SHARE = 1 / 2;
/** The compiled code, and the objects that a member needs for its work. */
const WORKING_BYTES = 12 * 1024 * 1024;
/** About how long a full collection takes. */
const COLLECT_MS_PER_HEAP_BYTE = 2 / (1024 * 1024);

export interface ProcessMemory {
  residentBytes(): number;
  /** Of objects and buffers, including the garbage. */
  usedBytes(): number;
  /** Stops the thread for a garbage collection. `minor` only frees what was created since the last two. */
  collect(type: 'minor' | 'major'): void;
}

/** @param expectWork called before each full collection, with its likely duration in milliseconds */
export function processMemory(expectWork: (ms: number) => void = () => undefined): ProcessMemory {
  // Only a process that couldn't restart with its flags sets these two late (v8-flags.ts).
  if (!globalThis.gc) setFlagsFromString('--no-concurrent-array-buffer-sweeping');
  return {
    residentBytes,
    usedBytes: () => {
      const { used_heap_size: objectBytes, external_memory: bufferBytes } = getHeapStatistics();
      return objectBytes + bufferBytes;
    },
    collect: (type) => {
      if (type === 'major') expectWork(getHeapStatistics().used_heap_size * COLLECT_MS_PER_HEAP_BYTE);
      collect(type);
    },
  };
}

let collector: ((options?: { readonly type: 'minor' }) => void) | null = null;

function collect(type: 'minor' | 'major'): void {
  if (collector === null && !globalThis.gc) setFlagsFromString('--expose-gc');
  collector ??= runInNewContext('gc') as () => void;
  if (type === 'minor') collector({ type });
  else collector();
}

/** With 8 MiB, V8 still collected the whole heap after every second time. */
const STREAMED_BYTES_MAX = 2 * 1024 * 1024;
let streamedBytes = 0;

/**
 * Counts buffers that are only used for a moment. A stream creates so few other objects that V8 would not collect the young ones, but
 * the whole heap, which took most of the CPU time of an upload.
 */
export function countStreamed(bytes: number): void {
  streamedBytes += bytes;
  if (streamedBytes < STREAMED_BYTES_MAX) return;
  streamedBytes = 0;
  collect('minor');
}

export interface GuardedShares {
  readonly limitBytes: number;
  readonly dataBytesMax: number;
  readonly garbageBytes: number;
}

/** Checks regularly, and before long allocations, until it is stopped. */
export class MemoryGuard {
  /** Null until the process has a member. */
  budget: MemoryBudget | null = null;
  readonly #limitBytes: number;
  readonly #garbageBytes: number;
  readonly #clock: Clock;
  readonly #memory: ProcessMemory;
  readonly #idleBytes: number;
  /** Garbage may fill the memory for data, which gets it back. */
  readonly #crowdedBytes: number;
  /** The least that was used since the last full collection. */
  #leastBytes: number;
  /** What survived the last full collection, apart from all that the budget counts. */
  #unexplainedBytes = 0;
  #isTight = false;
  #cancel: () => void = () => undefined;

  constructor(shares: GuardedShares, clock: Clock, memory = processMemory()) {
    this.#limitBytes = shares.limitBytes;
    this.#garbageBytes = shares.garbageBytes;
    this.#clock = clock;
    this.#memory = memory;
    memory.collect('major');
    this.#leastBytes = memory.usedBytes();
    this.#idleBytes = this.#leastBytes + WORKING_BYTES;
    this.#crowdedBytes = this.#leastBytes + shares.dataBytesMax;
    watchAllocations((bytes) => void this.#makeRoom(bytes));
    this.#check();
  }

  stop(): void {
    this.#cancel();
    watchAllocations(() => undefined);
  }

  #check(): void {
    const { budget } = this;
    const untouchedBytes = this.#limitBytes - 2 * this.#garbageBytes - this.#memory.residentBytes();
    this.#isTight = untouchedBytes < -this.#garbageBytes / 2;
    if (budget) {
      budget.untouchedBytes = untouchedBytes;
      budget.isNearLimit = untouchedBytes < -this.#garbageBytes;
      this.#unexplainedBytes = Math.min(this.#unexplainedBytes, this.#uncounted(budget));
      if (this.#isTight) this.#collectUnexplained(budget);
      budget.holders.relieve();
    }
    const isCrowded = this.#makeRoom(0);
    this.#cancel = this.#clock.schedule(isCrowded ? CROWDED_CHECK_MS : CHECK_MS, () => this.#check());
  }

  /** What ended clients have held becomes garbage without any growth. */
  #collectUnexplained(budget: MemoryBudget): void {
    const bytesMax = this.#unexplainedBytes + this.#garbageBytes * TIGHT_GARBAGE_SHARE;
    if (this.#uncounted(budget) <= bytesMax) return;
    this.#memory.collect('minor');
    if (this.#uncounted(budget) > bytesMax) this.#collectAll();
  }

  #uncounted(budget: MemoryBudget): number {
    const { log, requests, replies, connections } = budget.report();
    return Math.max(0, this.#memory.usedBytes() - this.#idleBytes - budget.cacheBytes - log - requests - replies - connections);
  }

  /** Collects if the garbage would be too much after an allocation. Returns whether that can happen soon. */
  #makeRoom(comingBytes: number): boolean {
    const usedBytes = this.#memory.usedBytes();
    this.#leastBytes = Math.min(this.#leastBytes, usedBytes);
    const garbageBytes = this.#garbageBytes * (this.#isTight ? TIGHT_GARBAGE_SHARE : 1);
    const bytesMax = Math.max(this.#isTight ? 0 : this.#crowdedBytes, this.#leastBytes + garbageBytes);
    if (usedBytes + comingBytes > bytesMax) {
      this.#memory.collect('minor');
      if (this.#memory.usedBytes() + comingBytes > bytesMax - garbageBytes / 4) this.#collectAll();
    }
    return this.#isTight || usedBytes + 2 * garbageBytes > this.#crowdedBytes;
  }

  #collectAll(): void {
    this.#memory.collect('major');
    this.#leastBytes = this.#memory.usedBytes();
    this.#unexplainedBytes = this.budget ? this.#uncounted(this.budget) : 0;
  }
}
