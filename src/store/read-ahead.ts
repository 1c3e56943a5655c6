/**
 * Finds the pages that commands or entries are going to need, and loads them while the thread does other work. The pages of named
 * keys and elements are looked up. A command that may need others is then rehearsed. A page that both miss is read when it is needed.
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
import { hashOf, Key } from './key.ts';
import type { Keyspace } from './keyspace.ts';
import { LargeValue } from './value.ts';
import type { Command } from './command.ts';
import type { SpaceName } from '../base/space.ts';
import { attempt, Attempts } from '../pages/attempts.ts';
import { EXPIRIES_PER_ENTRY_MAX, SWEPT_PER_TICK } from './limits.ts';
import { rehearse } from './rehearsal.ts';
import type { Rehearsed } from './rehearsal.ts';
import { nextToSweep } from './sweeps.ts';
import { SortedSetValue } from './values/sorted-set.ts';
import { unlessDamaged } from '../pages/page-file.ts';

/** A round reads one level of each tree: that of the keys, and those of a value. */
const ROUNDS_MAX = 12;
/** Pages that were read ahead must stay until they are used. */
const CACHE_SHARE = 1 / 16;
const PAGES_MAX = 1024;
/** Of a long value. */
const VALUE_PAGES_MAX = 64;
/** Looking ahead takes time, so it ends after this many operations on trees without a read from the disk. */
const WARM_STEPS = 50_000;

/** Their pages must fit into the cache together. */
const REHEARSALS_MAX = 16;
/** A longer operation mostly brings its own data, which isn't worth storing twice. */
const REHEARSED_BYTES_MAX = 256 * 1024;

export class ReadAhead {
  /** Whether this member leads. The others don't rehearse writes. */
  runsWrites = false;
  readonly #keyspace: Keyspace;
  #missing: Reference[] = [];
  #rehearsed: Rehearsed[] = [];
  /** The last command may need pages that `key` doesn't look up. */
  #hasMore = false;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Whether commands are likely to wait for the disk. */
  get isWorthwhile(): boolean {
    const { pages } = this.#keyspace;
    return pages.cache.step - pages.cache.readAtStep < WARM_STEPS && !pages.isCached;
  }

  /** Whether a command that reads many pages may wait for the disk, even if none has done so lately. */
  get hasColdPages(): boolean {
    return !this.#keyspace.pages.isCached;
  }

  /** Whether further commands should wait for the next search. */
  get hasManyRehearsals(): boolean {
    return this.#rehearsed.length >= REHEARSALS_MAX;
  }

  /** Whether a search should end, because more pages might displace the first ones. */
  get isFull(): boolean {
    return this.#missing.length >= this.#pagesMax;
  }

  get #pagesMax(): number {
    return Math.min(PAGES_MAX, Math.ceil((this.#keyspace.pages.cache.bytesMax * CACHE_SHARE) / PAGE_BYTES));
  }

  /**
   * @param search calls the methods below. It is repeated whenever pages have arrived
   * @returns null if nothing is missing. The promise never rejects
   */
  load(search: () => void): Promise<void> | null {
    const missing = this.#search(search);
    return missing.length === 0 ? this.#rehearseAll() : this.#loadAll(missing, search);
  }

  async #loadAll(first: readonly Reference[], search: () => void): Promise<void> {
    const { background } = this.#keyspace.pages.store;
    for (let [missing, round] = [first, 1]; missing.length > 0; round += 1) {
      await background.load(missing, false, true);
      if (round === ROUNDS_MAX) return;
      missing = this.#search(search);
    }
    await this.#rehearseAll();
  }

  #search(search: () => void): readonly Reference[] {
    const missing: Reference[] = (this.#missing = []);
    if (this.#keyspace.pages.isOpen) unlessDamaged(undefined, () => this.#keyspace.pages.cache.uncounted(search));
    if (missing.length > 0) this.#rehearsed = [];
    return missing;
  }

  /** For the operations of the last search. */
  #rehearseAll(): Promise<void> | null {
    if (this.#rehearsed.length === 0) return null;
    const keyspace = this.#keyspace;
    const attempts = new Attempts(keyspace.pages.store);
    const round = (operations: readonly Rehearsed[]): Promise<void> | null => {
      const abandoned = operations.filter(
        (each) =>
          keyspace.pages.isOpen &&
          !attempts.areSpent &&
          !attempts.run(() => keyspace.pages.cache.uncounted(() => rehearse(keyspace, each))),
      );
      return abandoned.length === 0 ? null : attempts.load().then(() => round(abandoned) ?? undefined);
    };
    return round(this.#rehearsed.splice(0));
  }

  commands(commands: Iterable<Command>): void {
    for (const command of commands) this.command(command);
  }

  /** It is rehearsed once all else that the search has named is cached. */
  rehearse(operation: Rehearsed): void {
    const parts = operation.type === 'space' ? [operation.payload] : operation.arguments;
    const isWrite = operation.type === 'space' || operation.action.type === 'write';
    if (isWrite && (!this.runsWrites || this.#keyspace.isStandby)) return;
    if (parts.reduce((sum, { length }) => sum + length, 0) <= REHEARSED_BYTES_MAX) this.#rehearsed.push(operation);
  }

  /** Like `load`, for the keys that a tick at this time removes, and the set that it sweeps. */
  loadForTick(nowMs: number): Promise<void> | null {
    const keyspace = this.#keyspace;
    const search = (): void => {
      const swept = this.#attempt(() => nextToSweep(keyspace));
      if (swept) this.sweep(this.#changed(swept), SWEPT_PER_TICK);
      for (const { number, deadlines, fieldDeadlines } of keyspace.databases) {
        const due = this.#attempt(() => [
          ...deadlines.expiredAt(nowMs, Math.min(keyspace.expiry.sliceCount, this.#pagesMax)),
          ...fieldDeadlines.expiredAt(nowMs, EXPIRIES_PER_ENTRY_MAX),
        ]);
        for (const name of due ?? []) if (!this.isFull) this.#changed(new Key(name, number));
      }
    };
    return this.hasColdPages ? this.load(search) : null;
  }

  #changed({ database, position, bytes }: Key): Collection | null {
    return this.key(database, position, bytes, 0, bytes.length, true);
  }

  sweep(set: Collection | null, count: number): void {
    if (set instanceof SortedSetValue) this.#attempt(() => set.nextLeftovers(count));
  }

  row(space: SpaceName, table: string, key: Buffer): void {
    this.#attempt(() => this.#keyspace.spaces.table(space, table).has(key));
  }

  /** Null if the read has missed a page. */
  #attempt<Value>(read: () => Value): Value | null {
    const result = attempt(this.#keyspace.pages.cache, read);
    if ('value' in result) return result.value;
    this.#missing.push(...result.missing.slice(-1), ...result.missing.slice(0, -1).slice(0, this.#pagesMax));
    return null;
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
      missingInBlob(
        records.pages,
        value.blob,
        0,
        Math.min(value.length, 2 * VALUE_PAGES_MAX * PAGE_BYTES),
        this.#missing,
        this.#missing.length + VALUE_PAGES_MAX,
      );
    this.#hasMore ||=
      entry.hasTrees || (!entry.isShort && (isWrite ? entry.type === 'string' : entry.length > VALUE_PAGES_MAX * PAGE_BYTES));
    return value instanceof Collection ? value : null;
  }

  command(command: Command): void {
    const { keys, action, arguments: words } = command;
    this.#hasMore = usesUnnamedKeys(command);
    for (const { database, bytes, position } of keys) {
      const collection = this.isFull ? null : this.key(database, position, bytes, 0, bytes.length, action.type === 'write');
      if (collection) this.elements(collection, words[2], words.length > 2 ? words.at(-1) : undefined);
    }
    if (this.#hasMore) this.rehearse(command);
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

  rank({ records }: ElementTree, rank: number): void {
    this.#attempt(() => records.locateRank(Math.min(rank, records.size)));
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

function usesUnnamedKeys({ keys, action, definition, arguments: words }: Command): boolean {
  if (definition.isScript || definition.patternOptionOf?.(words)) return true;
  return action.type === 'read' ? action.wholeKeyspace : keys.length === 0 && definition.categories.includes('keyspace');
}

const NO_KEY = Buffer.alloc(0);
