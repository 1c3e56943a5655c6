/**
 * When and how often keys were used. This only guides eviction, so it is not part of the replicated state, and may be incomplete: it is a
 * table of hashes in which a new key takes the place of the longest unused one in its bucket. Evicted keys stay in it for a while, so a key that
 * returns soon has its history, as with the ghost queue of S3-FIFO (Yang et al., SOSP 2023).
 */
import { drawFrom, finalMix } from '../keys/key.ts';
import type { Key } from '../keys/key.ts';

/** As in Redis: a logarithmic counter that starts at 5, and loses one for each minute without use. */
const NEW_FREQUENCY = 5;
const FREQUENCY_MAX = 255;
const LOG_FACTOR = 10;
const DECAY_MS = 60_000;

const TIME_UNIT_MS = 10;
const BUCKET_SLOTS = 8;
/** Each part grows on its own, and their sizes differ. So one pause never covers the whole table. */
const PART_BITS = 6;
const PARTS = 2 ** PART_BITS;
const SLOTS_PER_KEY_MIN = 1.5;
const SLOT_BYTES = 9;

/** The table takes at most this share of the size of the data, in addition to it. */
export const USAGE_SHARE_MAX = 1 / 8;
/** Further uses are not reported to the other members until these were. */
export const UNSHARED_USES_MAX = 16_384;

export interface Use {
  readonly idleMs: number;
  readonly frequency: number;
  /** It was used again after it was created. */
  readonly isReused: boolean;
}

/** Identifies a key in the table and between members. Never 0. */
export function usageId({ position, database }: Pick<Key, 'position' | 'database'>): number {
  return finalMix((position >>> 0) ^ finalMix(Math.floor(position / 2 ** 32) + database * 2 ** 16)) >>> 0 || 1;
}

/** Units since a stored time, which wraps around. Other members' clocks may be ahead. */
function unitsSince(time: number, nowMs: number): number {
  return Math.max(0, (Math.floor(nowMs / TIME_UNIT_MS) - time) | 0);
}

class Part {
  readonly ids: Uint32Array;
  readonly times: Uint32Array;
  /** 0 for a key that was only created. */
  readonly frequencies: Uint8Array;

  constructor(buckets: number) {
    this.ids = new Uint32Array(buckets * BUCKET_SLOTS);
    this.times = new Uint32Array(this.ids.length);
    this.frequencies = new Uint8Array(this.ids.length);
  }

  #bucketOf(id: number): number {
    return Math.floor(((id >>> PART_BITS) / 2 ** (32 - PART_BITS)) * (this.ids.length / BUCKET_SLOTS)) * BUCKET_SLOTS;
  }

  /** -1 if the ID isn't here. */
  find(id: number): number {
    const first = this.#bucketOf(id);
    for (let at = first; at < first + BUCKET_SLOTS; at += 1) if (this.ids[at] === id) return at;
    return -1;
  }

  /** Gives the ID a free slot, or the one that is worth the least. */
  add(id: number, nowMs: number): number {
    const first = this.#bucketOf(id);
    let [chosen, longest] = [first, -1];
    for (let at = first; at < first + BUCKET_SLOTS; at += 1) {
      const idle = unitsSince(this.times[at] ?? 0, nowMs) * (this.frequencies[at] === 0 ? 4 : 1);
      if (this.ids[at] === 0) [chosen, longest] = [at, Infinity];
      else if (idle > longest) [chosen, longest] = [at, idle];
    }
    this.ids[chosen] = id;
    this.times[chosen] = nowMs / TIME_UNIT_MS;
    this.frequencies[chosen] = 0;
    return chosen;
  }

  doubled(nowMs: number): Part {
    const larger = new Part((2 * this.ids.length) / BUCKET_SLOTS);
    this.ids.forEach((id, at) => {
      if (id === 0) return;
      const to = larger.add(id, nowMs);
      larger.times[to] = this.times[at] ?? 0;
      larger.frequencies[to] = this.frequencies[at] ?? 0;
    });
    return larger;
  }
}

export class KeyUsage {
  readonly #parts = Array.from({ length: PARTS }, (_, at) => new Part(Math.round(16 * 2 ** (at / PARTS))));
  /** Keys that aren't in the table count as unused since then. */
  #sinceMs = 0;
  #partSlotsWanted = 0;
  #draws = 0;
  readonly #unshared = new Uint32Array(UNSHARED_USES_MAX);
  #unsharedCount = 0;

  /** Call this now and then. The table never shrinks. */
  resize(keys: number, dataBytes: number): void {
    // A part grows to twice its size.
    this.#partSlotsWanted = Math.min(keys * SLOTS_PER_KEY_MIN, (dataBytes * USAGE_SHARE_MAX) / SLOT_BYTES / 2) / PARTS;
  }

  /** A client of this member, or a command that runs here, has used a key. */
  use(key: Pick<Key, 'position' | 'database'>, nowMs: number): void {
    const id = usageId(key);
    this.count(id, nowMs);
    if (this.#unsharedCount < UNSHARED_USES_MAX) this.#unshared[this.#unsharedCount++] = id;
  }

  /** The IDs of the uses since the last call, for `count` on the other members. They are valid until the next use. */
  takeUnshared(): Uint32Array {
    const ids = this.#unshared.subarray(0, this.#unsharedCount);
    this.#unsharedCount = 0;
    return ids;
  }

  count(id: number, nowMs: number): void {
    const part = this.#partFor(id, nowMs);
    const found = part.find(id);
    const at = found < 0 ? part.add(id, nowMs) : found;
    const { frequency } = useAt(part, at, nowMs);
    const odds = Math.max(0, frequency - NEW_FREQUENCY) * LOG_FACTOR + 1;
    const rises = frequency < FREQUENCY_MAX && drawFrom(odds, id, (this.#draws = (this.#draws + 1) | 0)) === 0;
    part.frequencies[at] = frequency + Number(rises);
    part.times[at] = nowMs / TIME_UNIT_MS;
  }

  /** Every member sees this in the log, so it isn't shared. */
  created(key: Key, nowMs: number): void {
    const id = usageId(key);
    const part = this.#partFor(id, nowMs);
    if (part.find(id) < 0) part.add(id, nowMs);
    else this.count(id, nowMs);
  }

  /** The key was deleted or has expired. */
  forget(key: Key): void {
    const id = usageId(key);
    const part = this.#parts[id % PARTS];
    const at = part?.find(id) ?? -1;
    if (part && at >= 0) part.ids[at] = 0;
  }

  of(key: Key, nowMs: number): Use {
    const id = usageId(key);
    const part = this.#partFor(id, nowMs);
    const at = part.find(id);
    if (at >= 0) return useAt(part, at, nowMs);
    const idleMs = Math.max(0, nowMs - this.#sinceMs);
    return { idleMs, frequency: decayed(NEW_FREQUENCY, idleMs), isReused: false };
  }

  #partFor(id: number, nowMs: number): Part {
    this.#sinceMs ||= nowMs;
    let part = this.#parts[id % PARTS] as Part;
    while (part.ids.length < this.#partSlotsWanted) part = this.#parts[id % PARTS] = part.doubled(nowMs);
    return part;
  }
}

function useAt({ times, frequencies }: Part, at: number, nowMs: number): Use {
  const idleMs = unitsSince(times[at] ?? 0, nowMs) * TIME_UNIT_MS;
  const counted = frequencies[at] ?? 0;
  return { idleMs, frequency: decayed(counted === 0 ? NEW_FREQUENCY : counted, idleMs), isReused: counted > 0 };
}

function decayed(frequency: number, idleMs: number): number {
  return Math.max(0, frequency - Math.floor(idleMs / DECAY_MS));
}
