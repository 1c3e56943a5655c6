/**
 * Collects garbage before the process reaches its memory limit (rule S17). V8 lets unused buffers grow to a multiple of those in use, and
 * doesn't know that the kernel kills a pod long before that.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Clock } from '../shared/clock.ts';

const CHECK_MS = 50;
/** Below this share of the limit, V8 decides alone. */
const CROWDED_FRACTION = 0.75;
/** Buffers must have grown by this share of the limit since the last collection, so that a full member doesn't collect in vain. */
const GROWTH_FRACTION = 1 / 16;

export interface ProcessMemory {
  residentBytes(): number;
  bufferBytes(): number;
  /** Stops the thread for a full garbage collection. */
  collect(): void;
}

export const processMemory: ProcessMemory = {
  residentBytes: () => process.memoryUsage.rss(),
  bufferBytes: () => getHeapStatistics().external_memory,
  collect: () => collectorOf()(),
};

type Collector = (options?: { readonly type: 'minor' }) => void;
let collector: Collector | null = null;

function collectorOf(): Collector {
  if (collector === null) setFlagsFromString('--expose-gc');
  return (collector ??= runInNewContext('gc') as Collector);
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
  collectorOf()({ type: 'minor' });
}

/** Checks regularly, until the returned function is called. */
export function guardMemory(limitBytes: number, clock: Clock, memory = processMemory): () => void {
  let leastBytes = memory.bufferBytes();
  let cancel = (): void => undefined;
  const check = (): void => {
    const bufferBytes = memory.bufferBytes();
    leastBytes = Math.min(leastBytes, bufferBytes);
    if (bufferBytes - leastBytes >= limitBytes * GROWTH_FRACTION && memory.residentBytes() >= limitBytes * CROWDED_FRACTION) {
      memory.collect();
      leastBytes = memory.bufferBytes();
    }
    cancel = clock.schedule(CHECK_MS, check);
  };
  check();
  return () => cancel();
}
