/**
 * Calculates how much data a member may hold, and the size of the volume that this requires (S17). All members hold the same
 * data, so if there is too little space, all fail at the same time. That is why the CRD rejects such a spec, with the numbers in
 * this file.
 */
import { assert } from '../base/assert.ts';
import { quantityToInteger } from './quantity.ts';

const MIB = 1024 * 1024;

/** Share of the memory limit for keys and values; the rest is for copies, buffers and the log in memory. */
export const DATA_MEMORY_FRACTION = 0.4;

/**
 * The volume contains the last snapshot, the log since then (a new snapshot is taken when it is as large as the data), and a
 * reserve for writing the next snapshot: three times the data.
 */
export const VOLUME_BYTES_PER_DATA_BYTE = 3;

/**
 * Additional space, regardless of the data: preallocated segments, two more in reserve, and the minimum log size for a snapshot.
 */
export const VOLUME_BYTES_FIXED = 256 * MIB;

/** With less, a member full of data would exceed its limit, because the runtime and its buffers need about 250 MiB. */
export const MEMORY_LIMIT_MIN = '512Mi';
export const STORAGE_SIZE_MIN = '1Gi';

interface SizedSpec {
  readonly limits: { readonly dataBytesMax?: string | undefined };
  readonly podTemplate: { readonly spec: { readonly resources: { readonly limits: { readonly memory: string } } } };
}

/** Maximum size of the keys and values in a member: `spec.limits.dataBytesMax`, or a share of the memory limit. */
export function dataBytesMaxOf(spec: SizedSpec): number {
  const chosen = spec.limits.dataBytesMax;
  return chosen === undefined ? dataBytesMaxOfMemory(spec.podTemplate.spec.resources.limits.memory) : bytesOf(chosen);
}

/** The default for a memory limit such as `512Mi`. */
export function dataBytesMaxOfMemory(memoryLimit: string): number {
  return Math.floor(bytesOf(memoryLimit) * DATA_MEMORY_FRACTION);
}

/** The minimum size of a volume, in bytes, for this much data. */
export function volumeBytesMin(dataBytesMax: number): number {
  return dataBytesMax * VOLUME_BYTES_PER_DATA_BYTE + VOLUME_BYTES_FIXED;
}

/** The free space of a volume that objects may use. They leave enough for the log and the snapshots. */
export function objectFreeBytes(diskFreeBytes: number, dataBytesMax: number): number {
  return Math.max(0, diskFreeBytes - volumeBytesMin(dataBytesMax));
}

function bytesOf(quantity: string): number {
  const bytes = quantityToInteger(quantity);
  assert(bytes !== null, 'a parsed spec contains only valid quantities');
  return bytes;
}

/** Share of the memory limit for the JavaScript heap; buffers, code and the log in memory are outside of it. */
const HEAP_MEMORY_FRACTION = 0.7;

/** Young objects fill three such spaces. By default, they can take up to 192 MiB regardless of the memory limit. */
const SEMI_SPACE_SHARE_OF_MEMORY = 1 / 64;
const SEMI_SPACE_MIB_MAX = 64;

/**
 * Environment variables for a member with this memory limit (S17). Node.js would limit old objects to about half of it, which is
 * less than the data may need. The C library would keep large buffers that were freed, or map each one again. By default, the garbage
 * collector has four threads, which would take the cores of the main thread and delay replies.
 */
export function environmentOfMemory(memoryLimit: string): Readonly<Record<string, string>> {
  const memoryMib = bytesOf(memoryLimit) / MIB;
  const heapMib = Math.floor(memoryMib * HEAP_MEMORY_FRACTION);
  const semiSpaceMib = Math.min(SEMI_SPACE_MIB_MAX, Math.ceil(memoryMib * SEMI_SPACE_SHARE_OF_MEMORY));
  return {
    NODE_OPTIONS: `--max-old-space-size=${heapMib} --max-semi-space-size=${semiSpaceMib} --v8-pool-size=1`,
    MALLOC_ARENA_MAX: '1',
    MALLOC_MMAP_THRESHOLD_: String(4 * MIB),
    MALLOC_TRIM_THRESHOLD_: String(32 * MIB),
  };
}
