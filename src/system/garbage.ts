/** Runs the garbage collector. V8 lets unused buffers grow to a multiple of those in use. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** About how long a full collection takes. */
const COLLECT_MS_PER_HEAP_BYTE = 2 / (1024 * 1024);

/** V8 keeps the pages that a collection frees, where no buffer can use them. Only its slowest kind of collection returns them. */
const POOLED_BYTES_MAX = 32 * 1024 * 1024;

export interface Heap {
  /** Of objects and buffers, including the garbage. */
  usedBytes(): number;
  /** Stops the thread for a garbage collection. `minor` only frees what was created since the last two. */
  collect(type: 'minor' | 'major'): void;
}

/** @param expectWork called before each full collection, with its likely duration in milliseconds */
export function processHeap(expectWork: (ms: number) => void = () => undefined): Heap {
  // Only a process that couldn't restart with its flags sets these two late (v8-flags.ts).
  if (!globalThis.gc) setFlagsFromString('--no-concurrent-array-buffer-sweeping');
  /** The largest size of the heap since it last returned its pages. */
  let peakBytes = 0;
  return {
    usedBytes: () => {
      const { used_heap_size: objectBytes, external_memory: bufferBytes, total_heap_size: heapBytes } = getHeapStatistics();
      peakBytes = Math.max(peakBytes, heapBytes);
      return objectBytes + bufferBytes;
    },
    collect: (type) => {
      if (type === 'major') expectWork(getHeapStatistics().used_heap_size * COLLECT_MS_PER_HEAP_BYTE);
      collect(type);
      if (type === 'minor' || peakBytes - getHeapStatistics().total_heap_size < POOLED_BYTES_MAX) return;
      peakBytes = 0;
      collector?.({ type, execution: 'sync', flavor: 'last-resort' });
    },
  };
}

let collector: ((options?: Readonly<Record<string, string>>) => void) | null = null;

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
