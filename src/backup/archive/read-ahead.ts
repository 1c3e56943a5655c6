/** Reads objects before they are needed, because most of the time of a call to a distant server is spent waiting. */
export class ReadAhead<Key, Value> {
  readonly #read: (key: Key) => Promise<Value>;
  readonly #started = new Map<Key, Promise<Value>>();

  constructor(read: (key: Key) => Promise<Value>) {
    this.#read = read;
  }

  /** Starts to read these objects, and drops all others. */
  expect(keys: readonly Key[]): void {
    for (const key of this.#started.keys()) if (!keys.includes(key)) this.#started.delete(key);
    for (const key of keys.filter((each) => !this.#started.has(each))) {
      const value = this.#read(key);
      // `take` reports a failure. It doesn't matter for an object that is never needed.
      value.catch(() => undefined);
      this.#started.set(key, value);
    }
  }

  take(key: Key): Promise<Value> {
    const value = this.#started.get(key) ?? this.#read(key);
    this.#started.delete(key);
    return value;
  }
}
