/** Entries that are committed but not applied yet; after a start, the whole log since the snapshot. */
import type { Entry } from '../../replication/consensus/core.ts';
import { ENTRY_MEMORY_BYTES } from '../../replication/consensus/core.ts';

export class Backlog {
  #entries: Entry[] = [];
  #payloadBytes = 0;
  #newMemoryBytes = 0;
  readonly #replayThrough: number;

  /** `replayThrough` is the last index of the log at the start. */
  constructor(replayThrough: number) {
    this.#replayThrough = replayThrough;
  }

  /** Oldest first. */
  get entries(): readonly Entry[] {
    return this.#entries;
  }

  get payloadBytes(): number {
    return this.#payloadBytes;
  }

  get memoryBytes(): number {
    return this.#payloadBytes + this.#entries.length * ENTRY_MEMORY_BYTES;
  }

  /** Memory of the entries that arrived after the start. The replayed log is in memory anyway. */
  get newMemoryBytes(): number {
    return this.#newMemoryBytes;
  }

  add(entry: Entry): void {
    this.#entries.push(entry);
    this.#count(entry, 1);
  }

  /** Removes the oldest entries, or all of them by default. */
  remove(count = this.#entries.length): void {
    for (const entry of this.#entries.splice(0, count)) this.#count(entry, -1);
  }

  #count({ index, payload }: Entry, sign: 1 | -1): void {
    this.#payloadBytes += sign * payload.length;
    if (index > this.#replayThrough) this.#newMemoryBytes += sign * (payload.length + ENTRY_MEMORY_BYTES);
  }
}
