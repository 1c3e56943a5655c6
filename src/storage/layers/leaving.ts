/** Removes the records that have cooled from the top. Most of them are neighbours, so this works on one leaf at a time. */
import { Cursor } from '../pages/cursor.ts';
import { numberAt, REFERENCE_BYTES, stampAt } from '../pages/layout.ts';
import type { Place } from '../pages/place.ts';
import { compareKeys } from '../pages/record.ts';
import type { Table } from './table.ts';

/** The rank of each record in the top, or null if it has changed or is gone. @param records sorted, with short keys */
export function ranksOfUnchanged({ top }: Table, records: readonly Place[]): (number | null)[] {
  if (!records[0]) return [];
  const now = Cursor.from(top, records[0].order);
  let hasMore = now.next();
  return records.map((record) => {
    for (; hasMore && now.order <= record.order; hasMore = now.next()) {
      if (now.order < record.order || now.hasLongKey) continue;
      const comparison = compareKeys(
        now.bytes,
        now.keyStart,
        now.payloadStart,
        record.bytes,
        record.keyStart,
        record.payloadStart,
      );
      if (comparison >= 0) return comparison === 0 && isSame(now, record) ? now.rank : null;
    }
    return null;
  });
}

function isSame(now: Place, { bytes, start, end }: Place): boolean {
  return compareKeys(now.bytes, now.start, now.end, bytes, start, end) === 0;
}

/**
 * @param ranks from `ranksOfUnchanged`
 * @param roomBytes even a removal can copy its page, so this stops when no room is left
 */
export function removeUnchanged(
  table: Table,
  records: readonly Place[],
  ranks: readonly (number | null)[],
  roomBytes: () => number,
): void {
  const { top } = table;
  const { size } = top;
  for (let at = 0, runEnd = 0; at < records.length && roomBytes() > 0;) {
    const rank = ranks[at] ?? null;
    if (rank === null) {
      at += 1;
      continue;
    }
    for (runEnd = Math.max(runEnd, at); ranks[runEnd] === rank + runEnd - at;) runEnd += 1;
    top.locateRank(rank - (size - top.size));
    const count = top.remove(runEnd - at);
    for (const record of records.slice(at, at + count)) onRemoved(table, record);
    at += count;
  }
}

function onRemoved(table: Table, record: Place): void {
  const { bytes, end, order, references } = record;
  table.count(order, 0, -1, -table.weigh(record));
  for (let at = end - references * REFERENCE_BYTES; at < end; at += REFERENCE_BYTES)
    table.pages.detach(numberAt(bytes, at), stampAt(bytes, at), false);
}
