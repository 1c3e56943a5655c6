/** Recommends the memory and the volume of a member. */
import { cacheBytesOf, DATA_MEMORY_FRACTION, volumeBytesMin, volumeFilledBy } from '../../api/sizing.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { EXTENT_BYTES } from '../../storage/pages/page-copy.ts';
import type { Workload } from './forecast.ts';
import { hotPages, KEY_BYTES, layoutOf, missesPerRequest } from './pages.ts';
import { LAYERED_VALUE_BYTES_MAX, layeredFootprint } from './layers.ts';
import type { Footprint } from './layers.ts';

const GIB = 1024 ** 3;
const MEMORY_BYTES_MAX = 64 * GIB;
const MEMORY_SIZES = [0.5, 1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48].map((gibibytes) => gibibytes * GIB);
/** Misses may take this share of the disk. The rest is for peaks, the log, checkpoints and copies. */
const MISS_SHARE_OF_DISK = 0.25;
const COPY_SHARE_OF_DISK = 0.5;
/** Of the limit for data; below the thresholds of autoscaling and of the alerts. */
const FILL_WANTED = 0.75;
/** Of pages. It is what a disk with 125 MiB a second leaves a copy beside the clients. */
const COPIED_BYTES_PER_SECOND = 100e6;
/** As in storage/layers/policy.ts: once the pages take the first share of the volume, hot keys only get the second one. */
const CROWDED_SHARE = 1 / 3;
const TOP_SHARE = 1 / 12;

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

export function sizesFor({ bytes, hotShare, diskIops }: DataSet, workload: Workload, members: number, mayBeCache = true): Sizes {
  const layout = layoutOf(Math.ceil(bytes / (KEY_BYTES + workload.valueBytes)), workload.valueBytes);
  const { dataBytes, pages } = layout;
  // Members share the reads. Each applies every write, whose page it reads, and later writes.
  const usesPerSecond = workload.readsPerSecond / members + 2 * workload.writesPerSecond;
  const isLayered = workload.valueBytes <= LAYERED_VALUE_BYTES_MAX;
  const footprintWith = (cacheBytes: number): Footprint =>
    isLayered
      ? layeredFootprint(layout, workload.valueBytes, hotShare, cacheBytes)
      : {
          pageBytes: pages * PAGE_BYTES,
          hotPageBytes: hotPages(layout, hotShare) * PAGE_BYTES,
          missesPerRequest: missesPerRequest(layout, hotShare, cacheBytes),
        };
  const iopsWith = (memoryBytes: number): number => usesPerSecond * footprintWith(cacheBytesOf(memoryBytes)).missesPerRequest;
  const isEnough = (memoryBytes: number): boolean => iopsWith(memoryBytes) <= MISS_SHARE_OF_DISK * diskIops;
  const memoryBytes = MEMORY_SIZES.find(isEnough) ?? MEMORY_BYTES_MAX;
  const footprint = footprintWith(cacheBytesOf(memoryBytes));
  const volumeBytes = Math.max(
    // A cache gets an explicit limit, which doesn't count on layers.
    volumeFilledBy({ dataBytes, storedBytes: mayBeCache ? undefined : footprint.pageBytes }) / FILL_WANTED,
    volumeBytesMin(Math.max(mayBeCache ? dataBytes : 0, DATA_MEMORY_FRACTION * memoryBytes)),
    isLayered
      ? Math.min((pages * PAGE_BYTES) / CROWDED_SHARE, Math.min(footprint.hotPageBytes, cacheBytesOf(memoryBytes)) / TOP_SHARE)
      : 0,
  );
  const copiedBytesPerSecond = Math.min(COPIED_BYTES_PER_SECOND, COPY_SHARE_OF_DISK * diskIops * EXTENT_BYTES);
  return {
    memoryBytes,
    volumeBytes: Math.ceil(volumeBytes / GIB) * GIB,
    dataBytes,
    pageBytes: Math.ceil(footprint.pageBytes),
    hotPageBytes: Math.ceil(footprint.hotPageBytes),
    missesPerRequest: footprint.missesPerRequest,
    iops: Math.ceil(iopsWith(memoryBytes)),
    isDiskTooSlow: !isEnough(memoryBytes),
    copyMs: Math.ceil((1000 * footprint.pageBytes) / copiedBytesPerSecond),
  };
}
