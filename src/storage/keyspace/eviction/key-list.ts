/**
 * The keys that may be evicted, if sampling has to read many others for each of them. A search visits all keys once, starting at a random
 * position. Keys that are stored later are added, so choosing among them reads nothing.
 */
import { LAST_ORDER } from '../../layers/layer.ts';
import type { Interval } from '../../layers/layer.ts';
import { Key } from '../keys/key.ts';

/** The memory of a listed key, without its name. */
export const LISTED_KEY_BYTES = 160;

/** Positions in one database. */
export interface Stretch extends Interval {
  readonly database: number;
}

/** What the policies need of a key's record. */
export interface Version {
  readonly revision: number;
  readonly deadlineMs: number | null;
}

/** The key may have changed since, or be gone. */
interface Listed extends Version {
  readonly name: string;
}

export class KeyList {
  bytes = 0;
  readonly #listed: Listed[] = [];
  readonly #places = new Map<string, number>();
  readonly #unsearched: Stretch[];

  constructor(databases: readonly number[], start: number) {
    this.#unsearched = [
      ...databases.map((database) => ({ database, first: start, last: LAST_ORDER })),
      ...databases.map((database) => ({ database, first: 0, last: start - 1 })),
    ];
  }

  get size(): number {
    return this.#listed.length;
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

  /** Up to `count` different keys, spread evenly. @param offset any whole number */
  sample(count: number, offset: number): (Version & { readonly key: Key })[] {
    const stride = Math.max(1, this.size / count);
    return Array.from({ length: Math.min(count, this.size) }, (_, at) => (offset + Math.floor(at * stride)) % this.size)
      .flatMap((place) => this.#listed[place] ?? [])
      .map(({ name, ...version }) => ({ ...version, key: keyOf(name) }));
  }

  set(key: Key, { revision, deadlineMs }: Version): void {
    const name = nameOf(key);
    const place = this.#places.get(name) ?? this.size;
    if (place === this.size) this.bytes += LISTED_KEY_BYTES + name.length;
    this.#places.set(name, place);
    this.#listed[place] = { name, revision, deadlineMs };
  }

  delete(key: Key): void {
    const name = nameOf(key);
    const place = this.#places.get(name);
    const last = place === undefined ? undefined : this.#listed.pop();
    if (place === undefined || !last) return;
    if (place < this.size) this.#listed[place] = last;
    this.#places.set(last.name, place).delete(name);
    this.bytes -= LISTED_KEY_BYTES + name.length;
  }
}

function nameOf({ database, bytes }: Key): string {
  return String.fromCodePoint(database) + bytes.toString('latin1');
}

function keyOf(name: string): Key {
  return new Key(Buffer.from(name.slice(1), 'latin1'), name.codePointAt(0));
}
