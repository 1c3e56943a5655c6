/**
 * Calculates how much data a member may hold, and the size of the volume that this requires (S17). All members hold the same
 * data, so if there is too little space, all fail at the same time. That is why the CRD rejects such a spec, with the numbers in
 * this file.
 */
import { assert } from '../base/assert.ts';
import { quantityToInteger } from './quantity.ts';

const MIB = 1024 * 1024;

/** The share of the memory limit that keys and values always get, and the most before release 0.4.0. Every volume has room for it. */
export const DATA_MEMORY_FRACTION = 0.4;

/** The default limit for data is at least this share of the volume. */
export const DATA_VOLUME_FRACTION = 0.4;
/** The same share of what a member sees, because a file system keeps up to 7% of its volume. */
export const DATA_SHARE_OF_FILE_SYSTEM = 0.43;
/** Pages are about two thirds full. */
export const PAGE_BYTES_PER_DATA_BYTE = 1.5;

/**
 * Data is compressed, and its pages may take these shares of the file system. Writes are refused between `full` and
 * `tolerated`. A restore or a standby accepts more, because its pages differ from those of the original.
 */
export const STORED_SHARE = { full: 0.7, tolerated: 0.75, incoming: 0.85 } as const;

/** The size of some data. `storedBytes` is what it takes on disk. Old archives don't say. */
export interface DataSize {
  readonly dataBytes: number;
  readonly storedBytes?: number | undefined;
}

/** The size of the volume on which this data would reach the default limit. */
export function volumeFilledBy({ dataBytes, storedBytes = Infinity }: DataSize): number {
  return Math.min(dataBytes, (storedBytes / STORED_SHARE.full) * DATA_SHARE_OF_FILE_SYSTEM) / DATA_VOLUME_FRACTION;
}

/** In memory, the most for keys and values is a share of the memory limit, less a fixed part: 40% of 512Mi, 56% of 1Gi, 64% of 2Gi, and 70% from 8Gi on. */
export const DATA_SHARE = { most: 0.7, slope: 0.72, fixedBytes: 164 * MIB } as const;

export function mostDataBytesOf(memoryBytes: number): number {
  const bytes = Math.min(DATA_SHARE.most * memoryBytes, DATA_SHARE.slope * memoryBytes - DATA_SHARE.fixedBytes);
  return Math.floor(Math.max(DATA_MEMORY_FRACTION * memoryBytes, bytes));
}

/** The least memory for that much data. */
export function memoryBytesFor(dataBytes: number): number {
  const bytes = Math.max(dataBytes / DATA_SHARE.most, (dataBytes + DATA_SHARE.fixedBytes) / DATA_SHARE.slope);
  return Math.min(dataBytes / DATA_MEMORY_FRACTION, bytes);
}

/** The default size of the cache: half of 512Mi, and three quarters from 2Gi on. It is smaller while the pool needs the memory. */
export function cacheBytesOf(memoryBytes: number): number {
  const share = 0.5 + 0.125 * Math.log2(memoryBytes / (512 * MIB));
  return Math.floor(memoryBytes * Math.min(0.75, Math.max(0.5, share)));
}

/** Node.js, the program with its compiled code and working objects, and the stacks of its threads. */
const PROGRAM_BYTES = 125 * MIB;
/** Freed memory that the C library keeps between buffers that are in use. */
const GAPS_SHARE = 1 / 16;
/** Enough for a command of 32 MiB. */
const POOL_BYTES_MIN = 100 * MIB;
/** Below MEMORY_LIMIT_MIN, the pool mostly borrows what the data doesn't use. */
const SMALL_POOL_BYTES_MIN = 24 * MIB;

/** The garbage that a process may have when its memory is full. */
const GARBAGE_SHARE = 1 / 20;

/** How a member divides its memory (base/memory/budget.ts). No process fits into less than the accepted minimum. */
export function sharesOf(
  memoryBytes: number,
  cachedBytesMax = Infinity,
): Readonly<Record<'limitBytes' | 'cacheShareBytes' | 'poolBytes', number>> {
  const limitBytes = Math.max(memoryBytes, bytesOf(MEMORY_LIMIT_ACCEPTED_MIN));
  const poolBytesMin = limitBytes < bytesOf(MEMORY_LIMIT_MIN) ? SMALL_POOL_BYTES_MIN : POOL_BYTES_MIN;
  const cacheShareBytes = Math.min(cachedBytesMax, mostDataBytesOf(limitBytes));
  const garbageBytes = GARBAGE_SHARE * limitBytes;
  const runtimeBytes = PROGRAM_BYTES + 3 * semiSpaceMibOf(limitBytes) * MIB + garbageBytes + GAPS_SHARE * limitBytes;
  return {
    limitBytes,
    cacheShareBytes,
    poolBytes: Math.floor(Math.max(poolBytesMin, limitBytes - runtimeBytes - cacheShareBytes)),
  };
}

/**
 * The volume contains the pages, which are about two thirds full, those that a checkpoint or reader still needs, and a snapshot for
 * another member or a backup: three times the data.
 */
export const VOLUME_BYTES_PER_DATA_BYTE = 3;

/**
 * Additional space, regardless of the data: preallocated segments, two more in reserve, and the minimum log size for a snapshot.
 */
export const VOLUME_BYTES_FIXED = 256 * MIB;

/** With less, the runtime and the pool would leave little for data. */
export const MEMORY_LIMIT_MIN = '512Mi';
/** Manifests for version 0.1.0 may have this limit. */
export const MEMORY_LIMIT_ACCEPTED_MIN = '256Mi';
export const STORAGE_SIZE_MIN = '1Gi';

/** From the status of a member. */
export interface SizedMember {
  readonly dataBytesMax: number;
  readonly isLimitedByVolume?: boolean | undefined;
  readonly storedBytes?: number | undefined;
  readonly diskTotalBytes?: number | null;
  readonly diskReserveBytes?: number | undefined;
}

interface SizedSpec {
  readonly limits: { readonly dataBytesMax?: string | undefined };
  readonly podTemplate: { readonly spec: { readonly resources: { readonly limits: { readonly memory: string } } } };
}

/** Whether the spec names a size. With 0, the limit follows the volume, even that of a cache. */
export function hasDataLimit({ limits: { dataBytesMax } }: Pick<SizedSpec, 'limits'>): boolean {
  return dataBytesMax !== undefined && dataBytesMax !== '0';
}

/** Whether the spec names a size that its volumes hold however badly the data compresses. A higher one only caps what they hold. */
export function promisesDataLimit(spec: SizedSpec & { readonly storage: { readonly size: string } }): boolean {
  return hasDataLimit(spec) && dataBytesMaxOf(spec) <= DATA_VOLUME_FRACTION * bytesOf(spec.storage.size);
}

/**
 * Maximum size of the keys and values in a member: `spec.limits.dataBytesMax`, or a share of the volume or of the memory limit.
 *
 * @param members those that run. Their default also depends on their release and their volume
 */
export function dataBytesMaxOf(spec: SizedSpec, members: readonly SizedMember[] = []): number {
  if (hasDataLimit(spec)) return bytesOf(spec.limits.dataBytesMax ?? '');
  const reported = members.map(({ dataBytesMax }) => dataBytesMax);
  if (members.some(({ isLimitedByVolume }) => isLimitedByVolume)) return Math.min(...reported);
  const { memory } = spec.podTemplate.spec.resources.limits;
  const least = reported.length === 0 ? 0 : Math.min(mostDataBytesOf(bytesOf(memory)), ...reported);
  return Math.max(dataBytesMaxOfMemory(memory), least);
}

/** The least default for a memory limit such as `512Mi`. */
export function dataBytesMaxOfMemory(memoryLimit: string): number {
  return Math.floor(bytesOf(memoryLimit) * DATA_MEMORY_FRACTION);
}

/** The minimum size of a volume, in bytes, for this much data. */
export function volumeBytesMin(dataBytesMax: number): number {
  return dataBytesMax * VOLUME_BYTES_PER_DATA_BYTE + VOLUME_BYTES_FIXED;
}

/** What a member of a release up to 0.4.0 needs for its upgrade: pages that may be half full, another snapshot, and a few segments. */
export function freeBytesForPages(dataBytes: number): number {
  return 3 * dataBytes + 64 * MIB;
}

/** The most data that a volume has room for. */
export function dataBytesOfVolume(volumeBytes: number): number {
  return Math.floor((volumeBytes - VOLUME_BYTES_FIXED) / VOLUME_BYTES_PER_DATA_BYTE);
}

/** The free space of a member's volume that objects may use. Up to release 0.4.0, members don't report their reserve. */
export function objectFreeBytes(diskFreeBytes: number, { dataBytesMax, diskReserveBytes }: SizedMember): number {
  return Math.max(0, diskFreeBytes - (diskReserveBytes ?? volumeBytesMin(dataBytesMax)));
}

function bytesOf(quantity: string): number {
  const bytes = quantityToInteger(quantity);
  assert(bytes !== null, 'a parsed spec contains only valid quantities');
  return bytes;
}

/** Share of the memory limit for the JavaScript heap; buffers, code and the log in memory are outside of it. */
const HEAP_MEMORY_FRACTION = 0.7;

/** All that a member could use with the memory limit for which its heap was sized. The limit may have grown since. */
export function heapBoundBytesOf(heapLimitBytes: number): number {
  const { cacheShareBytes, poolBytes } = sharesOf(heapLimitBytes / HEAP_MEMORY_FRACTION);
  return cacheShareBytes + poolBytes;
}

/** Young objects fill three such spaces. By default, they can take up to 192 MiB regardless of the memory limit. */
const SEMI_SPACE_SHARE_OF_MEMORY = 1 / 64;
const SEMI_SPACE_MIB_MAX = 64;

function semiSpaceMibOf(memoryBytes: number): number {
  return Math.min(SEMI_SPACE_MIB_MAX, Math.ceil((memoryBytes / MIB) * SEMI_SPACE_SHARE_OF_MEMORY));
}

/**
 * Environment variables for a member with this memory limit (S17). Node.js would limit old objects to about half of it, which is
 * less than the data may need. The C library would keep large buffers that were freed, or map each one again. By default, the garbage
 * collector has four threads, which would take the cores of the main thread and delay replies.
 */
export function environmentOfMemory(memoryLimit: string): Readonly<Record<string, string>> {
  const memoryMib = bytesOf(memoryLimit) / MIB;
  const heapMib = Math.floor(memoryMib * HEAP_MEMORY_FRACTION);
  const semiSpaceMib = semiSpaceMibOf(memoryMib * MIB);
  return {
    NODE_OPTIONS: `--max-old-space-size=${heapMib} --max-semi-space-size=${semiSpaceMib} --v8-pool-size=1`,
    MALLOC_ARENA_MAX: '1',
    MALLOC_MMAP_THRESHOLD_: String(4 * MIB),
    MALLOC_TRIM_THRESHOLD_: String(32 * MIB),
  };
}

/**
 * Makes the C library return long buffers to the kernel as soon as they are freed, so that they leave no gaps between the blocks of data.
 * It overrides two settings above. The image sets it, because a new variable in the pods would restart the members of older releases.
 */
export const MALLOC_TUNABLES = {
  GLIBC_TUNABLES: 'glibc.malloc.mmap_threshold=131072:glibc.malloc.trim_threshold=8388608',
} as const;
