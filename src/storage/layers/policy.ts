/** Decides whether the hand has work, from the sizes of the cache, the volume and the data. */
import type { CoolingLimits } from './cooling.ts';
import type { LayerTotals } from './directory.ts';
import type { Hand } from './hand.ts';

/** Data that takes less than this share of the cache gets no layers. */
const CACHED_SHARE = 0.9;
/** The top and the heads of the layers share this much of the cache. The rest is for blocks, other trees, and pages that wait for a checkpoint. */
const WARM_SHARE = 0.55;
const TOP_SHARE_MIN = 1 / 8;
/** The top isn't compressed, so it gets at most this share of the volume, however large the cache is. */
const VOLUME_SHARE = 1 / 12;
/** That only applies once the pages take this share of the volume. */
const CROWDED_VOLUME_SHARE = 1 / 3;
/** On a nearly full volume, the top and the outdated records leave most of the spare space to the changes and the merges. */
const TOP_SHARE_OF_SPARE = 1 / 2;
const DEAD_SHARE_OF_SPARE = 1 / 4;
const TOP_BYTES_MIN = 128 * 1024;
/** Beyond this multiple of its limit, the top also loses records that are in use. */
const OVERFULL_FACTOR = 1.3;
const RANGE_BYTES_MAX = 8 * 1024 * 1024;
const RANGE_BYTES_MIN = 32 * 1024;
/** The share of outdated records that the layers may have, with much free space and with little. */
const DEAD_SHARE_MAX = 1 / 4;
const DEAD_SHARE_MIN = 1 / 32;
/** Below this share, merges would gain too little for their work, however full the volume is. */
const DEAD_SHARE_LEAST = 1 / 256;

export interface Room {
  readonly cacheBytes: number;
  /** What all pages may take together. */
  readonly volumeBytes: number;
  /** What the pages of this data take. */
  readonly pageBytes: number;
  /** What a round may add to them. */
  readonly freeBytes: number;
  /** Whether a fork keeps the layers that are merged. */
  readonly isHeld?: boolean;
}

/** What the records that could cool may take in the top. */
export function warmBytesMaxOf({ headBytes, rawBytes }: LayerTotals, { cacheBytes, volumeBytes, pageBytes }: Room): number {
  const isCrowded = pageBytes > CROWDED_VOLUME_SHARE * volumeBytes;
  if (rawBytes === 0 && pageBytes < CACHED_SHARE * cacheBytes && !isCrowded) return Infinity;
  return Math.min(
    Math.max(TOP_SHARE_MIN * cacheBytes, WARM_SHARE * cacheBytes - headBytes),
    isCrowded ? VOLUME_SHARE * volumeBytes : Infinity,
    isCrowded ? Math.max(TOP_BYTES_MIN, TOP_SHARE_OF_SPARE * (volumeBytes - pageBytes)) : Infinity,
  );
}

function deadShareOf(layerBytes: number, { volumeBytes, pageBytes }: Room): number {
  const usual = Math.max(DEAD_SHARE_MIN, DEAD_SHARE_MAX + Math.min(0, 1 / 2 - pageBytes / volumeBytes));
  return Math.min(usual, Math.max(DEAD_SHARE_LEAST, (DEAD_SHARE_OF_SPARE * (volumeBytes - pageBytes)) / Math.max(1, layerBytes)));
}

/** The limits for the next round; `count` if the hand should count more of the top instead; null if there is nothing to do. */
export function nextWork(totals: Hand['totals'], room: Room): CoolingLimits | 'count' | null {
  const { cacheBytes, volumeBytes, freeBytes } = room;
  const fill = totals.warmBytes / warmBytesMaxOf(totals, room);
  const deadShare = deadShareOf(totals.pageBytes, room);
  if (fill <= 1 && !totals.isCounted && warmBytesMaxOf(totals, room) < Infinity) return 'count';
  const isWasteful = totals.deadBytes > deadShare * totals.rawBytes || totals.outdatedBytes > deadShare * totals.pageBytes;
  const takesSamples = totals.needsSample && room.isHeld !== true;
  if (fill <= 1 && !isWasteful && !takesSamples) return null;
  const rangeBytesMax = Math.max(RANGE_BYTES_MIN, Math.min(RANGE_BYTES_MAX, cacheBytes / 8, volumeBytes / 128));
  return {
    rangeBytesMax,
    roundBytesMax: Math.max(RANGE_BYTES_MIN, Math.min(rangeBytesMax, freeBytes)),
    mergedBytesMax: Math.min(freeBytes, room.isHeld ? RANGE_BYTES_MAX / 32 : Infinity),
    splitBytesMax: freeBytes,
    deadShareMax: deadShare,
    takesSamples,
    cools: fill > OVERFULL_FACTOR ? 'all' : fill > 1 ? 'unused' : 'none',
  };
}
