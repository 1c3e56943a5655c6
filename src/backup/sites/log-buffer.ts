/** The newest entries of a site, from which its standby is served. If the standby needs an older one, it copies all data. */
import { PAGE_BYTES } from '../../api/site-calls.ts';
import type { Page, Position } from '../../api/site-calls.ts';
import type { ArchivedEntry } from '../archive/archive.ts';

/** Much of it is on the heap, which is a small part of the memory. */
const ENTRY_OVERHEAD_BYTES = 512;

interface KeptEntry extends ArchivedEntry {
  /** The size of all payloads up to this one. */
  readonly endBytes: number;
}

/** How much of the buffer may be sent. */
export interface BufferEnd {
  readonly index: number;
  /** All writes that were acknowledged by this time are included; null if that isn't known. */
  readonly throughMs: number | null;
  /** The time of the site now. */
  readonly nowMs: number;
}

export class LogBuffer {
  readonly #bytesMax: number;
  /** The first one is the base: only its hash and time count. */
  readonly #entries = new Map<number, KeptEntry>();
  #baseIndex: number;
  #last: KeptEntry;
  #bytes = 0;

  constructor(base: Required<Position> & { readonly index: number }, bytesMax: number) {
    this.#bytesMax = bytesMax;
    this.#baseIndex = base.index;
    this.#last = { timeMs: 0, stateHash: base.stateHash, payload: Buffer.alloc(0), endBytes: 0 };
    this.#entries.set(base.index, this.#last);
  }

  get end(): { readonly index: number; readonly stateHash: string } {
    return { index: this.#baseIndex + this.#entries.size - 1, stateHash: this.#last.stateHash };
  }

  add(entries: readonly ArchivedEntry[]): void {
    for (const entry of entries) {
      this.#last = { ...entry, endBytes: this.#last.endBytes + entry.payload.length };
      this.#entries.set(this.#baseIndex + this.#entries.size, this.#last);
      this.#bytes += entry.payload.length + ENTRY_OVERHEAD_BYTES;
    }
    while (this.#bytes > this.#bytesMax) {
      this.#entries.delete(this.#baseIndex++);
      this.#bytes -= (this.#entries.get(this.#baseIndex)?.payload.length ?? 0) + ENTRY_OVERHEAD_BYTES;
    }
  }

  /** Null if the position isn't here. */
  pageAfter(position: Position, end: BufferEnd): Page | null {
    let index = this.#find(position, end.index);
    let last = index === null ? undefined : this.#entries.get(index);
    if (index === null || !last) return null;
    const [payloads, endBytesMax] = [[] as string[], last.endBytes + (PAGE_BYTES * 3) / 4];
    for (; index < end.index && last.endBytes < endBytesMax; index += 1) {
      last = this.#entries.get(index + 1) ?? last;
      if (last.payload.length > 0) payloads.push(last.payload.toString('base64'));
    }
    // The next entry may have the same time as the last one.
    const next = index < end.index ? this.#entries.get(index + 1) : undefined;
    const throughMs = Math.max(0, next ? next.timeMs - 1 : (end.throughMs ?? last.timeMs - 1));
    const behindBytes = (this.#entries.get(end.index)?.endBytes ?? last.endBytes) - last.endBytes;
    const behindMs = Math.max(0, Math.round(end.nowMs - throughMs));
    return { payloads, end: { index, stateHash: last.stateHash }, throughMs, behindMs, behindBytes };
  }

  /** The parts of a long entry leave the hash as it is. So without an index, all of them are sent again. */
  #find({ stateHash, index }: Position, endIndex: number): number | null {
    const hasHash = (at: number): boolean => this.#entries.get(at)?.stateHash === stateHash;
    if (index !== undefined && index <= endIndex && hasHash(index)) return index;
    let at = endIndex;
    while (at >= this.#baseIndex && !hasHash(at)) at -= 1;
    if (at < this.#baseIndex) return null;
    while (hasHash(at - 1)) at -= 1;
    return at;
  }
}
