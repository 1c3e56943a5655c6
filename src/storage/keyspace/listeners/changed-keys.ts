/** The names of the keys that one entry has changed, for client-side caching. They aren't part of the state. */

/** An entry with more counts as a change of all keys. */
const CHANGED_KEYS_BYTES_MAX = 4 * 1024 * 1024;
const NAME_OVERHEAD_BYTES = 32;

/** Names in Latin-1, whatever their database, and once for each change. Null stands for all keys. */
export type KeyNames = readonly string[] | null;

export class ChangedKeys {
  #names: string[] | null = [];
  #bytes = 0;

  get names(): KeyNames {
    return this.#names;
  }

  add(key: Buffer): void {
    this.#bytes += key.length + NAME_OVERHEAD_BYTES;
    if (this.#bytes > CHANGED_KEYS_BYTES_MAX) this.addAll();
    this.#names?.push(key.toString('latin1'));
  }

  addAll(): void {
    this.#names = null;
  }

  /** Forgets the changes after the first `count`, which were undone. */
  truncate(count: number): void {
    this.#names?.splice(count);
  }
}
