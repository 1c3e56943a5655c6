/** Recommends the memory and the volume of a member. */
import { cacheBytesOf, DATA_MEMORY_FRACTION, DATA_VOLUME_FRACTION, volumeBytesMin } from '../api/sizing.ts';
import { PAGE_BYTES } from '../pages/layout.ts';
import type { Workload } from './forecast.ts';
import { hotPages, KEY_BYTES, layoutOf, missesPerRequest } from './pages.ts';

const GIB = 1024 ** 3;
const MEMORY_BYTES_MAX = 64 * GIB;
const MEMORY_SIZES = [0.5, 1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48].map((gibibytes) => gibibytes * GIB);
/** Misses may take this share of the disk. The rest is for peaks, the log, checkpoints and copies. */
const MISS_SHARE_OF_DISK = 0.25;
const COPY_SHARE_OF_DISK = 0.5;
/** Of the limit for data; below the thresholds of autoscaling and of the alerts. */
const FILL_WANTED = 0.75;
/** A new member, if the CPU is the limit (docs/how-it-works/performance.md#copies-of-large-data). */
const COPIED_BYTES_PER_MS = 62_000;

export interface DataSet {
  /** The length of all keys and values. */
  readonly bytes: number;
  /** The share of the keys that gets nearly all requests; above 0, and at most 1. */
  readonly hotShare: number;
  readonly diskIops: number;
}

/** For each member. */
export interface Sizes {
  readonly memoryBytes: number;
  readonly volumeBytes: number;
  /** What counts towards the limit for data. */
  readonly dataBytes: number;
  readonly pageBytes: number;
  readonly hotPageBytes: number;
  readonly missesPerRequest: number;
  /** What the misses cause. */
  readonly iops: number;
  /** Even with the most memory. */
  readonly isDiskTooSlow: boolean;
  /** Until a member with an empty volume has the data. */
  readonly copyMs: number;
}

export function sizesFor({ bytes, hotShare, diskIops }: DataSet, workload: Workload, members: number): Sizes {
  const layout = layoutOf(Math.ceil(bytes / (KEY_BYTES + workload.valueBytes)), workload.valueBytes);
  const { dataBytes, pages } = layout;
  // Members share the reads. Each applies every write, whose page it reads, and later writes.
  const usesPerSecond = workload.readsPerSecond / members + 2 * workload.writesPerSecond;
  const missesWith = (memoryBytes: number): number => missesPerRequest(layout, hotShare, cacheBytesOf(memoryBytes));
  const isEnough = (memoryBytes: number): boolean => usesPerSecond * missesWith(memoryBytes) <= MISS_SHARE_OF_DISK * diskIops;
  const memoryBytes = MEMORY_SIZES.find(isEnough) ?? MEMORY_BYTES_MAX;
  const volumeBytes = Math.max(
    dataBytes / FILL_WANTED / DATA_VOLUME_FRACTION,
    volumeBytesMin(Math.max(dataBytes, DATA_MEMORY_FRACTION * memoryBytes)),
  );
  // Leaves are scattered over the file, and the pages of a value follow each other.
  const coldShare = Math.max(0, 1 - cacheBytesOf(memoryBytes) / PAGE_BYTES / pages);
  const copyReads = coldShare * (layout.leaves + layout.keys * Math.min(2, layout.valuePages));
  return {
    memoryBytes,
    volumeBytes: Math.ceil(volumeBytes / GIB) * GIB,
    dataBytes,
    pageBytes: Math.ceil(pages) * PAGE_BYTES,
    hotPageBytes: Math.ceil(hotPages(layout, hotShare)) * PAGE_BYTES,
    missesPerRequest: missesWith(memoryBytes),
    iops: Math.ceil(usesPerSecond * missesWith(memoryBytes)),
    isDiskTooSlow: !isEnough(memoryBytes),
    copyMs: Math.ceil(Math.max(bytes / COPIED_BYTES_PER_MS, (1000 * copyReads) / (COPY_SHARE_OF_DISK * diskIops))),
  };
}
