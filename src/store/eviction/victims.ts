/** Chooses the keys to evict: it ranks a sample of the keys that may be evicted, and takes the worst of it. */
import type { Database } from '../database.ts';
import { Cursor } from '../../pages/cursor.ts';
import { Entry, entryBytes } from '../entry.ts';
import { drawFrom, Key, slotAt } from '../key.ts';
import type { Keyspace } from '../keyspace.ts';
import type { Use } from './key-usage.ts';
import type { EvictionSettings } from './settings.ts';
import { unlessDamaged } from '../../pages/page-file.ts';

const SAMPLE_KEYS = 256;
const VICTIMS_SHARE = 1 / 8;
/** A sample consists of runs of neighbours, which are much cheaper to find than single keys. */
const RUN_KEYS = 8;
const RUN_RECORDS_MAX = 128;
/** If at most this many keys may be evicted, they are kept in a list. Sampling would hardly find them among many others. */
const LISTED_KEYS_MAX = 4096;
/** A key that was never used after its creation ages this much faster, so that a scan doesn't push out the keys that are in use. */
const UNUSED_AGEING = 4;

/** The key with the highest score is evicted first. With equal scores, it is the one that was changed first. */
type Score = (entry: Entry, use: Use, random: number) => number;

const SCORES: Readonly<Record<string, Score>> = {
  lru: (_entry, { idleMs, isReused }) => (isReused ? idleMs : (idleMs + 1) * UNUSED_AGEING),
  lfu: (_entry, { idleMs, frequency }) => idleMs - frequency * 2 ** 40,
  lrm: () => 0,
  random: (_entry, _use, random) => random,
  ttl: ({ deadlineMs }) => -(deadlineMs ?? 0),
};

interface Candidate {
  readonly key: Key;
  readonly revision: number;
  readonly score: number;
}

export class Victims {
  readonly settings: EvictionSettings;
  readonly #keyspace: Keyspace;
  readonly #score: Score;
  /** The worst one is last. */
  #chosen: Candidate[] = [];
  /** All keys that may be evicted, and some that are gone; null if there are many. */
  #listed: Map<string, Key> | null = null;
  #draws = 0;

  constructor(keyspace: Keyspace) {
    this.settings = keyspace.eviction;
    this.#keyspace = keyspace;
    this.#score = SCORES[this.settings.policy.split('-')[1] ?? ''] ?? (() => 0);
  }

  /** Null if no key may be evicted. */
  next(): Key | null {
    for (let chosen = this.#chosen.pop(); chosen; chosen = this.#chosen.pop()) {
      const now = this.#candidate(chosen.key);
      const isUnchanged = now?.revision === chosen.revision;
      if (isUnchanged && (now.score >= chosen.score || this.settings.policy.endsWith('random'))) return chosen.key;
    }
    const ranked = this.#sample().flatMap((key) => this.#candidate(key) ?? []);
    ranked.sort((left, right) => left.score - right.score || right.revision - left.revision);
    this.#chosen = ranked.slice(-Math.ceil(ranked.length * VICTIMS_SHARE));
    return this.#chosen.pop()?.key ?? null;
  }

  stored(key: Key, hasDeadline: boolean): void {
    if (!this.#listed || !this.#covers(key, hasDeadline)) return;
    this.#listed.set(nameOf(key), new Key(Buffer.from(key.bytes), key.database, key.position));
    if (this.#listed.size > LISTED_KEYS_MAX) this.#listed = null;
  }

  #covers(key: Key, hasDeadline: boolean): boolean {
    return this.settings.coversDatabase(key.database) && this.settings.filter.matches(key, hasDeadline);
  }

  /** Null if the key must not be evicted. One that is on its way to or from another shard stays as it is (rule S25). */
  #candidate(key: Key): Candidate | null {
    const keyspace = this.#keyspace;
    const entry = unlessDamaged(undefined, () => keyspace.held(key));
    if (!entry || !this.#covers(key, entry.deadlineMs !== null) || keyspace.shard?.serves(slotAt(key.position)) === false)
      return null;
    const use = keyspace.usage?.of(key, keyspace.nowMs);
    return use ? { key, revision: entry.revision, score: this.#score(entry, use, this.#draw(2 ** 30)) } : null;
  }

  #sample(): readonly Key[] {
    const { filter } = this.settings;
    const databases = this.#keyspace.databases.filter(
      (database) => this.settings.coversDatabase(database.number) && database.bytesMatching(filter, this.#keyspace.pace) > 0,
    );
    return this.#stillListed() ?? this.#randomKeys(databases) ?? this.#allKeys(databases);
  }

  /** Keys can also arrive without being stored, as with SWAPDB. Their size gives that away. */
  #stillListed(): Key[] | null {
    if (!this.#listed) return null;
    let bytes = 0;
    for (const [name, key] of this.#listed) {
      const entry = unlessDamaged(undefined, () => this.#keyspace.held(key));
      const hasDeadline = entry?.deadlineMs !== null;
      if (entry && this.#covers(key, hasDeadline)) bytes += entryBytes(key.bytes.length, entry.length, hasDeadline);
      else this.#listed.delete(name);
    }
    if (bytes < this.#keyspace.evictableBytes) this.#listed = null;
    return this.#listed && [...this.#listed.values()];
  }

  /** Null if it would be cheaper to look at all keys. */
  #randomKeys(databases: readonly Database[]): Key[] | null {
    const total = databases.reduce((sum, { records }) => sum + records.size, 0);
    const keys: Key[] = [];
    for (let seen = 0; seen < total / 4; seen += 1) {
      let rank = this.#draw(total);
      const database = databases.find(({ records }) => (rank -= records.size) < 0);
      if (database) seen += this.#collect(database, rank + database.records.size, RUN_RECORDS_MAX, keys, keys.length + RUN_KEYS);
      if (keys.length >= SAMPLE_KEYS) return keys;
    }
    return null;
  }

  #allKeys(databases: readonly Database[]): Key[] {
    const keys: Key[] = [];
    for (const database of databases) this.#collect(database, 0, Infinity, keys, LISTED_KEYS_MAX);
    if (keys.length < LISTED_KEYS_MAX) this.#listed = new Map(keys.map((key) => [nameOf(key), key]));
    return keys;
  }

  /** Adds matching keys from a rank on, until there are `keysMax`. Returns how many records it has looked at. */
  #collect({ records, number }: Database, rank: number, recordsMax: number, keys: Key[], keysMax: number): number {
    let seen = 0;
    for (const cursor = new Cursor(records, rank); cursor.rank + 1 < records.size;) {
      if (keys.length >= keysMax || seen++ >= recordsMax) break;
      if (seen % 16 === 1) this.#keyspace.pace.count(2);
      const entry = unlessDamaged(null, () => (cursor.next() ? new Entry(cursor, records.pages) : null));
      if (entry && this.settings.filter.matches(entry, entry.deadlineMs !== null))
        keys.push(new Key(entry.key, number, entry.position));
    }
    return seen;
  }

  #draw(count: number): number {
    return drawFrom(count, this.#keyspace.index, (this.#draws = (this.#draws + 1) | 0));
  }
}

function nameOf({ database, bytes }: Key): string {
  return `${database} ${bytes.toString('latin1')}`;
}
