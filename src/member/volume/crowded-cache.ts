/**
 * A cache evicts before a disk is full, whatever its limit says (rule S17). That limit counts uncompressed bytes, and can't follow at once
 * when new values compress worse than the evicted ones, or when objects take the space.
 */
import { PAGE_BYTES } from '../../pages/layout.ts';
import type { StateMachine } from '../../store/state-machine.ts';
import { storedBytesOf } from '../compressed-limit.ts';
import type { VolumeAccount } from './account.ts';

/** A cache leaves this many reserves spare. Below one, the disk is full. */
const SPARE_RESERVES = 2;
/** A tick asks for this share of what is missing, because the pages of the last victims may not be free yet. */
const STEP_SHARE = 1 / 2;

/** The limit for data until the next tick; Infinity if the disks have room, or if eviction wouldn't help. */
export function crowdedLimitOf(state: StateMachine, account: VolumeAccount, peersSpareBytes: number): number {
  if (!state.eviction.isEnabled || account.isOverdrawn) return Infinity;
  const { reserveBytes } = account;
  const storedBytes = storedBytesOf(state);
  // Merges will free the outdated records, but only if there are enough of them.
  const outdatedBytes = Math.min(state.pages.counts.own * PAGE_BYTES - storedBytes, reserveBytes / 2);
  const spareBytes = Math.min(account.spareBytes, peersSpareBytes);
  const missingBytes = SPARE_RESERVES * reserveBytes - spareBytes - outdatedBytes;
  if (missingBytes <= 0) return Infinity;
  const { dataBytes, evictableBytes } = state;
  const ratio = Math.max(1, dataBytes / Math.max(1, storedBytes));
  // Beside durable keys, it keeps room for some writes of its own until the disk is full.
  const leastBytes = dataBytes - evictableBytes + Math.max(reserveBytes / 4, spareBytes - reserveBytes);
  const helps = evictableBytes > reserveBytes - spareBytes;
  return helps ? Math.max(leastBytes, Math.floor(dataBytes - STEP_SHARE * ratio * missingBytes)) : Infinity;
}
