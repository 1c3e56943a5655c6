/**
 * Frees space in a checkpoint whose pages fill the whole volume, as release 0.6.0 could leave it (docs/how-it-works/layers.md#space). Cooling
 * needs room first, and all that is left is what a start keeps for a segment of the log. So this runs before the log is opened. Each step
 * ends with a checkpoint of the same content, and after a crash, the next start continues.
 */
import { DiskError } from '../../replication/log/disk.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { removeTemporaries } from '../../replication/log/durable-file.ts';
import type { StoredSnapshot } from '../../replication/log/snapshot-files.ts';
import type { Deflate } from '../../storage/layers/block.ts';
import { Hand } from '../../storage/layers/hand.ts';
import { nextWork } from '../../storage/layers/policy.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { isPageError } from '../../storage/pages/page-file.ts';
import { tidy } from '../../storage/pages/tidy.ts';
import type { Bookmark } from '../../storage/pages/tidy.ts';
import { weighElement } from '../../storage/keyspace/values/element-tree.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { Log } from '../status/log.ts';
import type { MemberPages } from '../cache/member-pages.ts';

/** If the file of pages takes less of the file system, other files are the cause. */
const FILE_SHARE_MIN = 0.8;
/** In segments of the log. With less room than the first, a running member can't cool. From the second on, it does the rest itself. */
const STUCK_SEGMENTS = 2.5;
const FREED_SEGMENTS = 6;
const LAPS_MAX = 3;
/** The next checkpoint may be this much longer than the last one. */
const CHECKPOINT_GROWTH_BYTES = 64 * 1024;
/** A merge may read this share of the room. It writes less than that. */
const MERGED_SHARE = 3 / 4;
const TIDIED_PAGES_MAX = 64;

export interface RescueParts {
  readonly disk: Disk;
  readonly logFolder: string;
  readonly pages: MemberPages;
  readonly state: StateMachine;
  /** The checkpoint that the state is from. No later one may be on disk, not even a damaged one. */
  readonly source: StoredSnapshot;
  readonly segmentBytes: number;
  readonly deflate: Deflate;
  readonly log: Log;
}

/**
 * False if it has failed halfway. The last checkpoint is intact then, but the pages must be opened again before anything uses them (rule S10).
 * @throws DiskError
 */
export async function rescueFullVolume(parts: RescueParts): Promise<boolean> {
  const { disk, pages, segmentBytes, log } = parts;
  const space = pages.keepsOverwritten ? null : await disk.space().catch(() => null);
  if (!space || pages.store.fileBytes < FILE_SHARE_MIN * space.totalBytes) return true;
  await removeTemporaries(disk, parts.logFolder);
  const bytesBefore = pages.store.usedBytes;
  try {
    if ((await fileBytesMaxOf(parts)) - bytesBefore < STUCK_SEGMENTS * segmentBytes) await cool(parts);
    await shorten(parts);
  } catch (error) {
    if (!(error instanceof DiskError || isPageError(error))) throw error;
    log.warn({ event: 'volume-not-rescued', error: error.message }, 'failed to free space on a full volume');
    return false;
  }
  const bytes = pages.store.usedBytes;
  if (bytes < bytesBefore)
    log.warn({ event: 'volume-rescued', bytesBefore, bytes }, 'compressed keys to free space on a full volume');
  return true;
}

/** How long the file of pages can get while a checkpoint still fits. */
async function fileBytesMaxOf({ disk, pages, source }: RescueParts): Promise<number> {
  return pages.occupiedBytes() + (await disk.space()).freeBytes - source.fileBytes - CHECKPOINT_GROWTH_BYTES;
}

async function cool(parts: RescueParts): Promise<void> {
  const { state, segmentBytes, deflate } = parts;
  const { store, cache } = state.pages;
  let fileBytesMax = await fileBytesMaxOf(parts);
  const roomBytes = (): number => fileBytesMax - store.usedBytes;
  const hand = new Hand({
    pages: state.pages,
    tables: () => state.tables,
    deflate,
    roomBytes,
    whenSettled: async (work) => work(),
  });
  while (hand.laps < LAPS_MAX && roomBytes() > 0 && roomBytes() < FREED_SEGMENTS * segmentBytes) {
    const room = { cacheBytes: cache.bytesMax, volumeBytes: fileBytesMax, pageBytes: store.usedBytes };
    const work = nextWork(hand.totals, { ...room, freeBytes: MERGED_SHARE * roomBytes() });
    if (!work) return;
    await (work === 'count' ? hand.countMore() : hand.round(work));
    await save(parts);
    fileBytesMax = await fileBytesMaxOf(parts);
  }
}

/** Gives the log its room back. */
async function shorten(parts: RescueParts): Promise<void> {
  const { disk, state, segmentBytes } = parts;
  const { store } = state.pages;
  const end = Math.max(store.allocator.count + 1, Math.floor(((await fileBytesMaxOf(parts)) - segmentBytes) / PAGE_BYTES));
  if ((await disk.space()).freeBytes >= segmentBytes + CHECKPOINT_GROWTH_BYTES || store.allocator.end <= end) return;
  for (const tree of state.trees.filter(({ size }) => size > 0)) {
    let from: Bookmark | null = null;
    do {
      from = tidy({ tree, weighNested: weighElement, from, end, pagesMax: TIDIED_PAGES_MAX }).next;
      if (store.allocator.lowestFree + 2 * TIDIED_PAGES_MAX >= end) await save(parts);
    } while (from);
  }
  await save(parts);
}

async function save({ pages, state, source }: RescueParts): Promise<void> {
  state.pages.garbage.free(Infinity, true);
  if (state.pages.heldCount > 0) await pages.save(state.checkpoint(), source.header.base);
  while (pages.store.trimFile());
}
