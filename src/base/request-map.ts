/** A new Map is started after this many deletions, plus two for each entry that has to be copied. */
const DELETIONS_MIN = 32;

/**
 * A map for requests in flight, whose entries come and go all the time.
 *
 * When V8 rebuilds the table of a Map, the old table keeps its entries and points to the new one. Once one table has become an old object,
 * every later one and all their entries count as alive until the next full collection. So each request would be copied twice by the
 * garbage collector, and fill the heap. This map starts a new Map from time to time, which ends that chain.
 */
export class RequestMap<Key, Value> {
  #entries = new Map<Key, Value>();
  #deletions = 0;

  get size(): number {
    return this.#entries.size;
  }

  get(key: Key): Value | undefined {
    return this.#entries.get(key);
  }

  set(key: Key, value: Value): void {
    this.#entries.set(key, value);
  }

  /** Removes an entry, and returns its value. */
  take(key: Key): Value | undefined {
    const value = this.#entries.get(key);
    if (!this.#entries.delete(key)) return undefined;
    this.#deletions += 1;
    if (this.#deletions >= DELETIONS_MIN + 2 * this.#entries.size) {
      this.#entries = new Map(this.#entries);
      this.#deletions = 0;
    }
    return value;
  }

  /** In the order of insertion. Later changes don't affect the result. */
  entries(): [Key, Value][] {
    return [...this.#entries];
  }

  /** Like `entries`. */
  values(): Value[] {
    return [...this.#entries.values()];
  }
}
