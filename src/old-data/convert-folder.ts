/**
 * Replaces the saved state of a folder below feature level 5 with a checkpoint of that level, with the same content and index. The log stays
 * as it is: a member doesn't know which of its entries are committed. The old state is deleted last, and counts until then, so after a
 * crash, the next start repeats the conversion.
 */
import { PAGE_BYTES_PER_DATA_BYTE } from '../api/sizing.ts';
import { MalformedBytesError } from '../base/bytes.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import { CURRENT_FOLDER } from '../replication/log/data-folder.ts';
import { DiskError } from '../replication/log/disk.ts';
import { SavedStates } from '../replication/log/saved-states.ts';
import type { FolderDamage } from '../replication/log/types.ts';
import { MemberPages, removeOutdatedPages } from '../member/cache/member-pages.ts';
import type { MemberPagesParts } from '../member/cache/member-pages.ts';
import { isPageError } from '../storage/pages/page-file.ts';

export interface ConversionParts extends Omit<MemberPagesParts, 'saved' | 'failed'> {
  /** The log needs room for one when it opens. */
  readonly segmentBytes: number;
}

/** The folder must be locked. After a refusal, the release that wrote it can still open it. */
export async function convertFolder(parts: ConversionParts): Promise<Result<null, FolderDamage>> {
  try {
    await convert(parts);
    return succeed(null);
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof MalformedBytesError || isPageError(error))) throw error;
    const message = `failed to convert the data of an earlier release, and nothing is lost: ${error.message}; see docs/guides/update.md`;
    return refuse({ type: 'damaged', file: CURRENT_FOLDER, message });
  }
}

async function convert(parts: ConversionParts): Promise<void> {
  const { disk, segmentBytes } = parts;
  // The member reports damaged files, and decides what becomes of them (rule S11).
  const saved = await SavedStates.open(disk, () => undefined);
  const { source, isCheckpoint } = await saved.newest();
  if (!source || (await (isCheckpoint ? saved.checkpoints : saved.snapshots).hasLater(source))) return;
  if (!isCheckpoint) await removeOutdatedPages(disk, saved);
  const neededBytes = isCheckpoint ? source.fileBytes : Math.ceil(PAGE_BYTES_PER_DATA_BYTE * source.fileBytes) + segmentBytes;
  const { freeBytes } = await disk.space();
  if (freeBytes < neededBytes)
    throw new DiskError('ENOSPC', `it needs ${neededBytes} free bytes (got ${freeBytes}); enlarge the volume`);
  const { pages, state } = await MemberPages.open({ ...parts, saved, failed: () => undefined });
  try {
    await pages.save(state.checkpoint(), source.header.base);
  } finally {
    await pages.close();
  }
}
