/**
 * Counts the keys that a walk passes, and compares them with the counts of their slots (rule S41). Members take the leader's word for what a
 * write has replaced, so their counts could all be wrong in the same way. Each slot is counted by the range in which it begins.
 */
import { SLOTS } from '../../../base/slots.ts';
import { claimedCountIn, walkTable } from '../../layers/checked-walk.ts';
import type { Place } from '../../pages/place.ts';
import { TREE_START } from '../../pages/walk.ts';
import type { Reading } from '../../pages/walk.ts';
import type { Database } from '../keys/database.ts';
import { accountedBytesAt } from '../keys/entry.ts';
import { positionOfSlot, slotAt } from '../keys/key.ts';

/** A range reads on to the end of its last slot, unless that has more keys. It would hold its fork for too long. */
const SLOT_KEYS_MAX = 1_000_000;

/** By how much the counts of some slots exceed their content. */
export interface Miscount {
  readonly database: number;
  readonly firstSlot: number;
  readonly lastSlot: number;
  readonly keys: number;
  readonly bytes: number;
}

export class Recount {
  readonly #database: Database;
  readonly #firstSlot: number;
  /** Of the slots before `#slot`, and of that one. */
  readonly #passed = { keys: 0, bytes: 0 };
  #open = { keys: 0, bytes: 0 };
  #slot: number;

  /** @param fromOrder where the walk continues; null if it begins */
  constructor(database: Database, fromOrder: number | null) {
    this.#database = database;
    this.#slot = this.#firstSlot = fromOrder === null ? 0 : slotAt(fromOrder) + 1;
  }

  add(place: Place): void {
    const slot = slotAt(place.order);
    if (slot < this.#firstSlot) return;
    this.#moveTo(slot);
    this.#open.keys += 1;
    this.#open.bytes += accountedBytesAt(place);
  }

  #moveTo(slot: number): void {
    if (slot === this.#slot) return;
    this.#passed.keys += this.#open.keys;
    this.#passed.bytes += this.#open.bytes;
    [this.#open, this.#slot] = [{ keys: 0, bytes: 0 }, slot];
  }

  /** Null if the counts are right, or a page is bad. @param endOrder where the walk has ended; null at the end of the table */
  *finish(endOrder: number | null): Reading<Miscount | null> {
    const [database, firstSlot] = [this.#database, this.#firstSlot];
    const endSlot = endOrder === null ? SLOTS : slotAt(endOrder);
    if (endSlot < firstSlot) return null;
    this.#moveTo(endSlot);
    const lastSlot = endSlot < SLOTS && (yield* this.#countWhole(endSlot)) ? endSlot : endSlot - 1;
    const claimedKeys = yield* claimedCountIn(database.records, firstSlot, lastSlot);
    if (claimedKeys === null) return null;
    const keys = claimedKeys - this.#passed.keys;
    let bytes = -this.#passed.bytes;
    for (let slot = firstSlot; slot <= lastSlot; slot += 1) bytes += database.bytesIn(slot);
    return keys === 0 && bytes === 0 ? null : { database: database.number, firstSlot, lastSlot, keys, bytes };
  }

  /** False if the slot has to be left out. */
  *#countWhole(slot: number): Reading<boolean> {
    const { records } = this.#database;
    if (((yield* claimedCountIn(records, slot, slot)) ?? Infinity) > SLOT_KEYS_MAX) return false;
    const [order, end, found] = [positionOfSlot(slot), positionOfSlot(slot + 1), { hasGap: false }];
    const record = (place: Place): boolean => {
      if (place.order < end) this.add(place);
      return place.order < end;
    };
    this.#open = { keys: 0, bytes: 0 };
    yield* walkTable(records, { ...TREE_START, order }, { record, gap: () => void (found.hasGap = true) });
    if (!found.hasGap) this.#moveTo(slot + 1);
    return !found.hasGap;
  }
}
