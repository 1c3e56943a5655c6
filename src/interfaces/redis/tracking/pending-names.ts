import type { KeyNames } from '../../../storage/keyspace/listeners/changed-keys.ts';

/** Beyond this, all keys are invalidated instead. */
export const PENDING_NAMES_BYTES_MAX = 256 * 1024;
const NAME_OVERHEAD_BYTES = 32;

/** Names of changed keys, such as invalidations that can't be sent yet. */
export class PendingNames {
  bytes = 0;
  #names: Set<string> | null = new Set();

  get isEmpty(): boolean {
    return this.#names?.size === 0;
  }

  has(name: string): boolean {
    return this.#names?.has(name) !== false;
  }

  add(names: KeyNames): void {
    for (const name of names ?? []) {
      if (this.#names?.has(name) !== false) continue;
      this.#names.add(name);
      this.bytes += name.length + NAME_OVERHEAD_BYTES;
    }
    if (names === null || this.bytes > PENDING_NAMES_BYTES_MAX) [this.#names, this.bytes] = [null, 0];
  }

  take(): KeyNames {
    const names = this.#names && [...this.#names];
    [this.#names, this.bytes] = [new Set(), 0];
    return names;
  }
}
