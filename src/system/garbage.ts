/** Runs the garbage collector. V8 lets unused buffers grow to a multiple of those in use. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** About how long a full collection takes. */
const COLLECT_MS_PER_HEAP_BYTE = 2 / (1024 * 1024);
/** To shrink the heap, V8 usually runs this many of them. */
const SHRINK_COLLECTIONS = 2;

/** V8 keeps the pages that a collection frees, where no buffer can use them. Only its slowest kind of collection returns them. */
const POOLED_BYTES_MAX = 32 * 1024 * 1024;

const SWEEP_AT_ONCE = '--no-concurrent-array-buffer-sweeping';

export interface Heap {
  /** Of objects and buffers, including the garbage. */
  usedBytes(): number;
  /** Stops the thread for a garbage collection. `minor` only frees what was created since the last two. */
  collect(type: 'minor' | 'major'): void;
}

export interface ShrinkableHeap extends Heap {
  /** About how much V8 keeps for future objects, and could return. */
  spareBytes(): number;
  /** Returns that to the kernel. It takes as long as a few full collections. */
  shrink(): void;
}

/** @param expectWork called before each full collection, with its likely duration in milliseconds */
export function processHeap(expectWork: (ms: number) => void = () => undefined): ShrinkableHeap {
  // Only a process that couldn't restart with its flags sets these two late (v8-flags.ts).
  if (!process.execArgv.includes(SWEEP_AT_ONCE)) setFlagsFromString(SWEEP_AT_ONCE);
  /** The largest size of the heap since it last returned its pages. */
  let peakBytes = 0;
  const shrink = (): void => {
    peakBytes = 0;
    expectWork(SHRINK_COLLECTIONS * getHeapStatistics().used_heap_size * COLLECT_MS_PER_HEAP_BYTE);
    getCollector()({ type: 'major', execution: 'sync', flavor: 'last-resort' });
  };
  return {
    usedBytes: () => {
      const { used_heap_size: objectBytes, external_memory: bufferBytes, total_heap_size: heapBytes } = getHeapStatistics();
      peakBytes = Math.max(peakBytes, heapBytes);
      return objectBytes + bufferBytes;
    },
    collect: (type) => {
      if (type === 'major') expectWork(getHeapStatistics().used_heap_size * COLLECT_MS_PER_HEAP_BYTE);
      collect(type);
      if (type === 'major' && peakBytes - getHeapStatistics().total_heap_size >= POOLED_BYTES_MAX) shrink();
    },
    spareBytes: () => {
      const { used_heap_size: objectBytes, total_heap_size: heapBytes } = getHeapStatistics();
      return Math.max(peakBytes, heapBytes) - objectBytes;
    },
    shrink,
  };
}

type Collector = (options?: Readonly<Record<string, string>>) => void;
let collector: Collector | null = null;

function getCollector(): Collector {
  if (collector === null && !globalThis.gc) setFlagsFromString('--expose-gc');
  return (collector ??= runInNewContext('gc') as Collector);
}

function collect(type: 'minor' | 'major'): void {
  if (type === 'minor') getCollector()({ type });
  else getCollector()();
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
