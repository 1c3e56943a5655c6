/** `status.storage`: how full the members are, and how well their caches work. */
import * as z from 'zod';
import type { NodeStatus } from './node-status.ts';
import { field } from './schema.ts';

const percent = (description: string) => field(z.int().min(0), description, { format: 'int32' });

const storageUsage = z.object({
  volumeUsedPercent: percent('Used space on the fullest volume.'),
  dataUsedPercent: percent('Data of the fullest member, as a share of its limit. At 100, writes fail or evict keys.'),
  cacheHitPercent: percent('Share of the pages that commands found in memory during a minute, on the member with the lowest.'),
  pageWaitPercent: percent('Share of that minute in which any command waited for a page, on the member with the highest.'),
});

export type StorageUsage = Readonly<z.output<typeof storageUsage>>;

export const storageUsageField = field(
  storageUsage.optional(),
  'Usage of the volumes and caches in all shards at observedAt; absent if no member reports it. Changes appear within about a minute.',
);

/** The worst of each number. Undefined if no member reports them. */
export function storageUsageOf(members: readonly NodeStatus[]): StorageUsage | undefined {
  const shares = members.flatMap(({ cache, diskFreeBytes: free, diskTotalBytes: total, dataBytes, dataBytesMax }) =>
    cache && free !== null && total
      ? {
          volume: 1 - free / total,
          data: dataBytes / Math.max(1, dataBytesMax),
          misses: 1 - cache.hitRatio,
          wait: cache.waitShare,
        }
      : [],
  );
  if (shares.length === 0) return undefined;
  const most = (name: keyof (typeof shares)[number]): number =>
    Math.round(100 * Math.min(1, Math.max(0, ...shares.map((each) => each[name]))));
  return {
    volumeUsedPercent: most('volume'),
    dataUsedPercent: most('data'),
    cacheHitPercent: 100 - most('misses'),
    pageWaitPercent: most('wait'),
  };
}
