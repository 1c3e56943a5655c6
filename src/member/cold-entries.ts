/** Lets committed entries wait until their pages are cached, so that the thread doesn't wait for the disk once for each key. */
import type { Entry } from '../consensus/core.ts';
import { searchEntry } from '../store/changes/read-ahead.ts';
import type { StateMachine } from '../store/state-machine.ts';

/** One search ends after this much, even if all was cached. */
const SEARCHED_BYTES_MAX = 256 * 1024;

export class ColdEntries {
  readonly #onLoaded: () => void;
  #searchedThrough = 0;
  #isLoading = false;

  constructor(onLoaded: () => void) {
    this.#onLoaded = onLoaded;
  }

  /** The last index that should be applied now. If that is none of these entries, `onLoaded` follows. */
  readyThrough({ readAhead, drafts }: StateMachine, entries: readonly Entry[]): number {
    // A leader has made these changes already.
    if (!drafts.isEmpty) return Infinity;
    if (this.#isLoading || (entries[0]?.index ?? 0) <= this.#searchedThrough) return this.#searchedThrough;
    if (!readAhead.isWorthwhile) return Infinity;
    let searched: readonly Entry[] | null = null;
    const loading = readAhead.load(() => {
      let [count, bytes] = [0, 0];
      for (const { kind, payload } of searched ?? entries) {
        if (kind === 'command') searchEntry(readAhead, payload);
        [count, bytes] = [count + 1, bytes + payload.length];
        if (readAhead.isFull || bytes >= SEARCHED_BYTES_MAX) break;
      }
      searched = (searched ?? entries).slice(0, count);
    });
    const end = (): number => (this.#searchedThrough = searched?.at(-1)?.index ?? 0);
    if (!loading) return end();
    this.#isLoading = true;
    void loading.then(() => {
      this.#isLoading = false;
      end();
      this.#onLoaded();
    });
    return this.#searchedThrough;
  }
}
