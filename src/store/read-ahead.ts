/**
 * Finds the pages that commands or entries are going to need, and loads them while the thread does other work. It only guesses: a page
 * that it misses is read when it is needed.
 */
import { missingInBlob } from '../pages/blob.ts';
import { PAGE_BYTES } from '../pages/layout.ts';
import type { Reference } from '../pages/layout.ts';
import { KEY_HEAD_BYTES } from '../pages/leaf.ts';
import type { Tree } from '../pages/tree.ts';
import { SORT_KEYS } from '../pages/slots.ts';
import { Collection } from './collection.ts';
import { orderOf } from './deadlines.ts';
import type { ElementTree } from './element-tree.ts';
import { Entry, HAS_DEADLINE, HAS_TREES, IS_LARGE } from './entry.ts';
import { hashOf } from './key.ts';
import type { Keyspace } from './keyspace.ts';
import { LargeValue } from './value.ts';
import type { Command } from './command.ts';

/** A round reads one level of each tree: that of the keys, and those of a value. */
const ROUNDS_MAX = 8;
/** Pages that were read ahead must stay until they are used. */
const CACHE_SHARE = 1 / 16;
const PAGES_MAX = 1024;
/** Of a long value. */
const VALUE_PAGES_MAX = 64;
/** Looking ahead takes time, so it ends after this many operations on trees without a read from the disk. */
const WARM_STEPS = 50_000;

export class ReadAhead {
  readonly #keyspace: Keyspace;
  #missing: Reference[] = [];

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Whether commands are likely to wait for the disk. */
  get isWorthwhile(): boolean {
    const { pages } = this.#keyspace;
    return pages.cache.step - pages.cache.readAtStep < WARM_STEPS && !pages.isCached;
  }

  /** Whether a search should end, because more pages might displace the first ones. */
  get isFull(): boolean {
    return this.#missing.length >= Math.min(PAGES_MAX, (this.#keyspace.pages.cache.bytesMax * CACHE_SHARE) / PAGE_BYTES);
  }

  /**
   * @param search calls the methods below. It is repeated whenever pages have arrived
   * @returns null if nothing is missing. The promise never rejects
   */
  load(search: () => void): Promise<void> | null {
    const missing = this.#search(search);
    return missing.length === 0 ? null : this.#loadAll(missing, search);
  }

  async #loadAll(first: readonly Reference[], search: () => void): Promise<void> {
    const { background } = this.#keyspace.pages.store;
    for (let [missing, round] = [first, 1]; missing.length > 0; round += 1) {
      await background.load(missing);
      missing = round < ROUNDS_MAX ? this.#search(search) : [];
    }
  }

  #search(search: () => void): readonly Reference[] {
    const missing: Reference[] = (this.#missing = []);
    if (this.#keyspace.pages.isOpen) search();
    return missing;
  }

  /** A key, and the start of a long value. Returns its collection, if that has trees and the key is cached. */
  key(database: number, position: number, bytes: Buffer, start: number, end: number, isWrite: boolean): Collection | null {
    const { records, deadlines } = this.#keyspace.databaseAt(database);
    const isCached = this.#path(records, position, bytes, start, end) && end - start <= KEY_HEAD_BYTES;
    const place = isCached ? records.locate(position, bytes, start, end) : null;
    if (!place || (place.tag & (IS_LARGE | HAS_TREES | (isWrite ? HAS_DEADLINE : 0))) === 0) return null;
    const entry = new Entry(place, records.pages);
    if (isWrite && entry.deadlineMs !== null) this.#path(deadlines.tree, orderOf(entry.deadlineMs), bytes, start, end);
    const value = entry.hasTrees ? entry.value : entry.storedBytes(records.pages);
    if (value instanceof LargeValue && (!isWrite || entry.type !== 'string'))
      missingInBlob(records.pages, value.blob, 0, value.length, this.#missing, this.#missing.length + VALUE_PAGES_MAX);
    return value instanceof Collection ? value : null;
  }

  command({ keys, action, arguments: words }: Command): void {
    for (const { database, bytes, position } of keys) {
      const collection = this.isFull ? null : this.key(database, position, bytes, 0, bytes.length, action.type === 'write');
      if (collection) this.elements(collection, words[2], words.length > 2 ? words.at(-1) : undefined);
    }
  }

  /** What most commands need of a collection, given their first and last argument after the key. */
  elements({ type, trees }: Collection, first: Buffer | undefined, last: Buffer | undefined): void {
    const [byName, name] = type === 'zset' ? [trees[1], last] : [trees[0], type === 'hash' ? first : last];
    if (type === 'list' || type === 'stream' || type === 'zset') for (const tree of trees.slice(0, 1)) this.ends(tree);
    if (byName && name && (type === 'hash' || type === 'set' || type === 'zset')) this.element(byName, hashOf(name), name);
  }

  element({ records }: ElementTree, order: number, key: Buffer): void {
    this.#path(records, order, key, 0, key.length);
  }

  ends({ records }: ElementTree): void {
    for (const order of [-1, SORT_KEYS]) this.#path(records, order, NO_KEY, 0, 0);
  }

  /** True if all its pages are cached. */
  #path(tree: Tree, order: number, key: Buffer, start: number, end: number): boolean {
    const page = tree.missingFor(order, key, start, end);
    if (page) this.#missing.push(page);
    return page === null;
  }
}

const NO_KEY = Buffer.alloc(0);
