/**
 * Collects garbage before the process reaches its memory limit (rule S17). V8 lets unused buffers grow to a multiple of those in use, and
 * doesn't know that the kernel kills a pod long before that.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Clock } from '../base/clock.ts';

const CHECK_MS = 50;
/** Below this share of the limit, V8 decides alone. */
const CROWDED_FRACTION = 0.75;
/** Buffers must have grown by this share of the limit since the last collection, so that a full member doesn't collect in vain. */
const GROWTH_FRACTION = 1 / 16;
/** Above this share, less growth is enough if the process grew too, because the leader would soon refuse writes (data-limit.ts). */
const TIGHT_FRACTION = 0.82;
const TIGHT_GROWTH_FRACTION = 1 / 64;
const TIGHT_CHECK_MS = 5;
/** Deleted values become garbage without any growth. */
const TIGHT_COLLECT_MS = 10_000;

/** The runtime needs much of this, so a lower setting can only be meant to scale the other limits. */
const ENFORCED_LIMIT_BYTES_MIN = 512 * 1024 * 1024;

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

/** About how long a full collection takes. */
const COLLECT_MS_PER_HEAP_BYTE = 2 / (1024 * 1024);

/** Like `processMemory`. @param expectWork called before each collection, with its likely duration in milliseconds */
export function announcingMemory(expectWork: (ms: number) => void): ProcessMemory {
  const collect = (): void => {
    expectWork(getHeapStatistics().used_heap_size * COLLECT_MS_PER_HEAP_BYTE);
    processMemory.collect();
  };
  return { ...processMemory, collect };
}

export function residentMemory(
  limitBytes: number,
  memory = processMemory,
): Omit<ProcessMemory, 'bufferBytes'> & { readonly limitBytes: number } {
  return {
    limitBytes: Math.max(limitBytes, ENFORCED_LIMIT_BYTES_MIN),
    residentBytes: () => memory.residentBytes(),
    collect: () => {
      memory.collect();
      // Another thread frees the buffers, and the next collection waits for it.
      collectorOf()({ type: 'minor' });
    },
  };
}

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
  let leastResidentBytes = memory.residentBytes();
  let collectedAtMs = clock.monotonicMs();
  let cancel = (): void => undefined;
  const check = (): void => {
    const [bufferBytes, residentBytes] = [memory.bufferBytes(), memory.residentBytes()];
    leastBytes = Math.min(leastBytes, bufferBytes);
    leastResidentBytes = Math.min(leastResidentBytes, residentBytes);
    const isCrowded = residentBytes >= limitBytes * CROWDED_FRACTION && bufferBytes - leastBytes >= limitBytes * GROWTH_FRACTION;
    const hasGrown = residentBytes - leastResidentBytes >= limitBytes * TIGHT_GROWTH_FRACTION;
    const isOverdue = clock.monotonicMs() - collectedAtMs >= TIGHT_COLLECT_MS;
    const isTight = residentBytes >= limitBytes * TIGHT_FRACTION;
    if (isCrowded || (isTight && (hasGrown || isOverdue))) {
      memory.collect();
      [leastBytes, leastResidentBytes, collectedAtMs] = [memory.bufferBytes(), memory.residentBytes(), clock.monotonicMs()];
    }
    cancel = clock.schedule(isTight ? TIGHT_CHECK_MS : CHECK_MS, check);
  };
  check();
  return () => cancel();
}
