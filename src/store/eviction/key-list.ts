/** The keys that may be evicted, if sampling hardly finds them among the others. A search visits all keys once, starting at a random position. */
import { LAST_ORDER } from '../../layers/layer.ts';
import type { Interval } from '../../layers/layer.ts';
import { Key } from '../key.ts';

const KEYS_MAX = 4096;

/** Positions in one database. */
export interface Stretch extends Interval {
  readonly database: number;
}

export class KeyList {
  /** Some may be gone. */
  readonly #keys = new Map<string, Key>();
  readonly #unsearched: Stretch[];

  constructor(databases: readonly number[], start: number) {
    this.#unsearched = [
      ...databases.map((database) => ({ database, first: start, last: LAST_ORDER })),
      ...databases.map((database) => ({ database, first: 0, last: start - 1 })),
    ];
  }

  get keys(): Key[] {
    return [...this.#keys.values()];
  }

  get size(): number {
    return this.#keys.size;
  }

  /** Then it is of no further use. */
  get isFull(): boolean {
    return this.#keys.size > KEYS_MAX;
  }

  /** What the search has to look at next; undefined once it has ended. */
  get next(): Stretch | undefined {
    return this.#unsearched[0];
  }

  /** @param position where the search continues; null at the end of the stretch */
  advanceTo(position: number | null): void {
    const stretch = this.#unsearched.shift();
    if (stretch && position !== null) this.#unsearched.unshift({ ...stretch, first: position });
  }

  add(key: Key): void {
    this.#keys.set(nameOf(key), new Key(Buffer.from(key.bytes), key.database, key.position));
  }

  delete(key: Key): void {
    this.#keys.delete(nameOf(key));
  }
}

function nameOf({ database, bytes }: Key): string {
  return `${database} ${bytes.toString('latin1')}`;
}
