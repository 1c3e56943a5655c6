/**
 * Whether writes are refused for lack of space (rule S17). The data stops below its limit by up to the size of a write, so only the refusals
 * show that. After one, the answer stays for a while, so that it doesn't flap while deletes make room for single writes.
 */
export type Fullness = 'no' | 'memory' | 'disk';

/** How long the answer outlasts its cause, unless there is plenty of room. */
export const FULL_HOLD_MS = 10_000;
/** This share of the limit is plenty. */
const ROOMY_SHARE = 1 / 16;

export interface Room {
  readonly limitBytes: number;
  /** The data that can't be evicted. */
  readonly keptBytes: number;
  /** Changes whenever a write finds no room below the limit. */
  readonly lastShortage: { readonly neededBytes: number } | null;
  /** `tight` is only a little better than full. */
  readonly disk: 'full' | 'tight' | 'roomy';
}

export class FullnessWatch {
  #seen: Room['lastShortage'] = null;
  #refusal: { readonly neededBytes: number; readonly keptBytes: number; readonly atMs: number } | null = null;
  #diskFullAtMs = -Infinity;

  /** Call this on every tick, too. */
  at(nowMs: number, room: Room): Fullness {
    if (room.disk !== 'tight') this.#diskFullAtMs = room.disk === 'full' ? nowMs : -Infinity;
    if (this.#isAtLimit(nowMs, room)) return 'memory';
    return nowMs - this.#diskFullAtMs < FULL_HOLD_MS ? 'disk' : 'no';
  }

  #isAtLimit(nowMs: number, { limitBytes, keptBytes, lastShortage }: Room): boolean {
    const freeBytes = limitBytes - keptBytes;
    const isNew = lastShortage !== null && lastShortage !== this.#seen;
    // A write that exceeds the whole limit says nothing about the room.
    if (isNew && lastShortage.neededBytes <= limitBytes)
      this.#refusal = { neededBytes: lastShortage.neededBytes, keptBytes, atMs: nowMs };
    this.#seen = lastShortage;
    const refusal = this.#refusal;
    if (!refusal) return freeBytes <= 0;
    const roomyBytes = ROOMY_SHARE * limitBytes;
    const isRecent = nowMs - refusal.atMs < FULL_HOLD_MS && freeBytes < refusal.neededBytes + roomyBytes;
    // Clients may have given up. Data that grows shows that only large writes fail.
    const wouldRepeat = freeBytes < Math.min(refusal.neededBytes, roomyBytes) && keptBytes <= refusal.keptBytes;
    if (!isRecent && !wouldRepeat) this.#refusal = null;
    return isRecent || wouldRepeat || freeBytes <= 0;
  }
}
