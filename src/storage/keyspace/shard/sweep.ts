/** Deletes the keys of slots that have moved away. A step blocks the thread, also for the disk, so it only takes a few of them. */
import { integerReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { SlotRange } from '../../../base/slots.ts';
import { Key } from '../keys/key.ts';
import type { Keyspace } from '../keyspace.ts';

const KEYS_PER_SWEEP = 2000;
/** That is 32 blocks of the layers. */
const RECORD_BYTES_PER_SWEEP = 512 * 1024;

/**
 * Deleted records stay in the layers until a merge, so a step that began at the first slot would read all those of the earlier steps again.
 *
 * @returns the position for the next step; OK if it should begin at the first slot, or isn't needed
 */
export function sweepSlots(keyspace: Keyspace, slots: readonly SlotRange[], from = 0): Reply {
  // In format 2, each member runs the step itself, and must delete the same keys as one of an earlier release.
  const { isFormat2 } = keyspace.budget;
  let last: Key | undefined;
  for (last of keysIn(keyspace, slots, KEYS_PER_SWEEP, isFormat2 ? {} : { from, bytesMax: RECORD_BYTES_PER_SWEEP })) {
    keyspace.remove(last);
    if (keyspace.isEntryLarge) break;
  }
  if (!last || isFormat2) return OK;
  return keyspace.databases.some((database) => database.keysIn(slots) > 0) ? integerReply(last.position) : OK;
}

/** The first keys in these slots, in all databases. */
export function keysIn(
  keyspace: Keyspace,
  slots: readonly SlotRange[],
  countMax: number,
  { from = 0, bytesMax = Infinity }: { readonly from?: number; readonly bytesMax?: number } = {},
): readonly Key[] {
  const keys: Key[] = [];
  let bytes = 0;
  for (const database of keyspace.databases) {
    if (database.keysIn(slots) === 0) continue;
    for (const place of database.recordsFrom(from, slots)) {
      const { order, start, end } = place;
      // A long key lies outside of its record.
      const name = place.key(keyspace.pages);
      bytes += end - start + name.length;
      if (keys.push(new Key(name, database.number, order)) === countMax || bytes >= bytesMax) return keys;
    }
  }
  return keys;
}
