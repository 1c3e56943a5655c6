/** How the bytes and the writes of a shard are spread over its slots. */
import { countSlots } from '../../shared/slots.ts';
import type { SlotRange } from '../../shared/slots.ts';
import type { Keyspace } from '../keyspace.ts';

/** A part has at most this share of the slots, the bytes and the writes, unless it is a single slot. */
const PART_SHARE = 1 / 16;

export interface LoadPart {
  first: number;
  last: number;
  bytes: number;
  writesPerSecond: number;
}

/** Divides the slots into a few dozen parts. */
export function loadOf(keyspace: Keyspace, slots: readonly SlotRange[], nowMs: number): readonly LoadPart[] {
  const { databases, shard } = keyspace;
  const factor = shard ? keyspace.slotWrites.rateFactor(nowMs) : 0;
  const bytesOf = (slot: number): number => databases.reduce((sum, database) => sum + database.bytesIn(slot), 0);
  const writesOf = (slot: number): number => (shard ? (keyspace.slotWrites.counts[slot] ?? 0) * factor : 0);
  let [bytesMax, writesMax] = [0, 0];
  for (const { first, last } of slots) {
    for (let slot = first; slot <= last; slot += 1) {
      bytesMax += bytesOf(slot) * PART_SHARE;
      writesMax += writesOf(slot) * PART_SHARE;
    }
  }
  const slotsMax = countSlots(slots) * PART_SHARE;
  const parts: LoadPart[] = [];
  for (const { first, last } of slots) {
    let part: LoadPart | null = null;
    for (let slot = first; slot <= last; slot += 1) {
      const [bytes, writes] = [bytesOf(slot), writesOf(slot)];
      if (!part || slot - part.first >= slotsMax || part.bytes + bytes > bytesMax || part.writesPerSecond + writes > writesMax)
        parts.push((part = { first: slot, last: slot, bytes: 0, writesPerSecond: 0 }));
      part.last = slot;
      part.bytes += bytes;
      part.writesPerSecond += writes;
    }
  }
  return parts;
}
