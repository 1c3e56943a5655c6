/** How the bytes and the writes of a shard are spread over its slots. */
import { countSlots, SLOTS } from '../../../base/slots.ts';
import type { SlotRange } from '../../../base/slots.ts';
import type { Keyspace } from '../keyspace.ts';

/** A part has at most this share of the slots, the bytes and the writes, unless it is a single slot. */
const PART_SHARE = 1 / 16;

export interface LoadPart {
  first: number;
  last: number;
  bytes: number;
  writesPerSecond: number;
}

/**
 * Divides the slots into a few dozen parts. This runs too rarely for V8 to optimize it, so the loops create no closures, arrays or
 * fractions: with those, it paused a member for 25 ms, and for much longer during a garbage collection.
 */
export function loadOf(keyspace: Keyspace, slots: readonly SlotRange[], nowMs: number): readonly LoadPart[] {
  const { databases, shard, slotWrites } = keyspace;
  const bytes = new Array<number>(SLOTS).fill(0);
  for (const database of databases)
    for (let slot = 0; slot < SLOTS; slot += 1) bytes[slot] = (bytes[slot] ?? 0) + database.bytesIn(slot);
  const writes = shard ? slotWrites.counts : new Uint32Array(SLOTS);
  const [bytesMax, writesMax] = [shareOf(bytes, slots), shareOf(writes, slots)];
  const slotsMax = Math.ceil(countSlots(slots) * PART_SHARE);
  const factor = shard ? slotWrites.rateFactor(nowMs) : 0;
  const parts: LoadPart[] = [];
  for (const { first, last } of slots) {
    for (let slot = first; slot <= last;) {
      const part = { first: slot, last: slot, bytes: 0, writesPerSecond: 0 };
      let count = 0;
      do {
        part.bytes += bytes[slot] ?? 0;
        count += writes[slot] ?? 0;
        slot += 1;
      } while (
        slot <= last &&
        slot - part.first < slotsMax &&
        part.bytes + (bytes[slot] ?? 0) <= bytesMax &&
        count + (writes[slot] ?? 0) <= writesMax
      );
      parts.push({ ...part, last: slot - 1, writesPerSecond: count * factor });
    }
  }
  return parts;
}

function shareOf(values: ArrayLike<number>, slots: readonly SlotRange[]): number {
  let sum = 0;
  for (const { first, last } of slots) for (let slot = first; slot <= last; slot += 1) sum += values[slot] ?? 0;
  return Math.floor(sum * PART_SHARE);
}
