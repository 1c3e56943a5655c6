/** What a set of strings takes once its cold keys are in layers, and how often a request reads from the disk. Values are assumed not to compress. */
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { warmBytesMaxOf } from '../../storage/layers/policy.ts';
import { HOT_REQUEST_SHARE, KEY_BYTES, missesAmong } from './pages.ts';
import type { Layout } from './pages.ts';

/** Longer values keep their pages. */
export const LAYERED_VALUE_BYTES_MAX = 16 * 1024;
/** For each key: its header in a block, and its part of the filters and indexes. test/unit/tools/advisor/sizes.test.ts compares the results. */
const HEADER_BYTES = 16;
const HEAD_BYTES = 2;

export interface Footprint {
  readonly pageBytes: number;
  readonly hotPageBytes: number;
  readonly missesPerRequest: number;
}

export function layeredFootprint({ keys, pages }: Layout, valueBytes: number, hotShare: number, cacheBytes: number): Footprint {
  const [treeBytes, headBytes] = [pages * PAGE_BYTES, keys * HEAD_BYTES];
  const totals = { headBytes, rawBytes: 0, deadBytes: 0, pageBytes: 0 };
  const topBytes = warmBytesMaxOf(totals, { cacheBytes, pageBytes: treeBytes, volumeBytes: Infinity, freeBytes: Infinity });
  const hotPageBytes = hotShare * treeBytes;
  if (treeBytes <= topBytes) return { pageBytes: treeBytes, hotPageBytes, missesPerRequest: 0 };
  const hotRequests = Math.max(HOT_REQUEST_SHARE, hotShare);
  const [hotKeys, coldKeys] = [keys * hotShare, keys * (1 - hotShare)];
  // The top caches single keys instead of pages.
  const classes = [
    { pages: hotKeys, rate: hotRequests / hotKeys },
    { pages: coldKeys, rate: (1 - hotRequests) / Math.max(1, coldKeys) },
  ];
  const uncachedHeadShare = Math.max(0, 1 - (cacheBytes - topBytes) / headBytes);
  return {
    pageBytes: topBytes + headBytes + keys * (HEADER_BYTES + KEY_BYTES + valueBytes),
    hotPageBytes,
    missesPerRequest: (1 + uncachedHeadShare) * missesAmong(classes, (keys * topBytes) / treeBytes),
  };
}
