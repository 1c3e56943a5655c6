/** With a small memory limit, transfers give up some speed to stay within it. */
import { processHeap } from '../../system/garbage.ts';
import type { Heap } from '../../system/garbage.ts';

const MIB = 1024 * 1024;
const GARBAGE_BYTES_MAX = 16 * MIB;

export const HAS_LITTLE_MEMORY = process.constrainedMemory() > 0 && process.constrainedMemory() < 384 * MIB;

/** The buffers of a call to a bucket live long enough to need a full collection, and V8 lets many of them pile up before it runs one. */
export function garbageLimiter(heap: Heap): () => void {
  let leastBytes = Infinity;
  return () => {
    const usedBytes = heap.usedBytes();
    leastBytes = Math.min(leastBytes, usedBytes);
    if (usedBytes - leastBytes < GARBAGE_BYTES_MAX) return;
    heap.collect('major');
    leastBytes = heap.usedBytes();
  };
}

let limiter: (() => void) | null = null;

export function limitGarbage(): void {
  if (HAS_LITTLE_MEMORY) (limiter ??= garbageLimiter(processHeap()))();
}
