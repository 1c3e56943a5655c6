/** Lets committed entries wait until their pages are cached, so that the thread doesn't wait for the disk once for each key. */
import type { Entry } from '../../replication/consensus/core.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { isPart } from '../../storage/keyspace/changes/entry.ts';
import type { Attempts } from '../../storage/pages/attempts.ts';

/** One search ends after this much, even if all was cached. */
const SEARCHED_BYTES_MAX = 256 * 1024;
/** Or after this many cold keys, so that their pages stay in the cache until they are used. */
const COLD_KEYS_MAX = 256;
/** A search may only continue once the key of a collection has arrived. */
const SEARCHES_MAX = 32;

export class ColdEntries {
  readonly #onLoaded: () => void;
  #searchedThrough = 0;
  #isLoading = false;

  constructor(onLoaded: () => void) {
    this.#onLoaded = onLoaded;
  }

  /** The last index that should be applied now. If that is none of these entries, `onLoaded` follows. */
  readyThrough(state: StateMachine, entries: readonly Entry[]): number {
    const { readAhead, drafts, pages } = state;
    // A leader has made these changes already.
    if (!drafts.isEmpty) return Infinity;
    if (this.#isLoading || (entries[0]?.index ?? 0) <= this.#searchedThrough) return this.#searchedThrough;
    if (!readAhead.isNeeded) return Infinity;
    const searched: Entry[] = [];
    const attempts = readAhead.patiently(undefined, () => {
      let bytes = 0;
      for (const entry of entries) {
        // The last part of a long entry can only be searched once the others are applied.
        if (searched.length > 0 && isPart(entry.payload)) break;
        searched.push(entry);
        search(state, entry);
        bytes += entry.payload.length;
        if (readAhead.coldCount >= Math.min(COLD_KEYS_MAX, pages.cache.expectedCountMax) || bytes >= SEARCHED_BYTES_MAX) break;
      }
    });
    if (attempts) void this.#load(state, searched, attempts);
    else this.#searchedThrough = searched.at(-1)?.index ?? 0;
    return this.#searchedThrough;
  }

  async #load(state: StateMachine, entries: readonly Entry[], attempts: Attempts): Promise<void> {
    this.#isLoading = true;
    for (let left = SEARCHES_MAX; left > 0; left -= 1) {
      await attempts.load();
      if (!state.pages.isOpen || attempts.areSpent) break;
      if (!state.readAhead.patiently(attempts, () => entries.forEach((entry) => search(state, entry)))) break;
    }
    this.#isLoading = false;
    this.#searchedThrough = entries.at(-1)?.index ?? 0;
    this.#onLoaded();
  }
}

function search(state: StateMachine, { kind, payload }: Entry): void {
  if (kind === 'command') state.searchEntry(payload);
}
