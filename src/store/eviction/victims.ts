/** Chooses the keys to evict: it ranks a sample of the keys that may be evicted, and takes the worst of it. */
import type { Database } from '../database.ts';
import { Entry, entryBytes } from '../entry.ts';
import { drawFrom, Key, slotAt } from '../key.ts';
import type { Keyspace } from '../keyspace.ts';
import type { Use } from './key-usage.ts';
import type { EvictionSettings } from './settings.ts';
import { unlessDamaged } from '../../pages/page-file.ts';
import { readRemoved } from '../lookups.ts';
import { readPatiently } from '../../pages/attempts.ts';
import { placesIn, randomOrder, skippingDamage } from '../../layers/walks.ts';

const SAMPLE_KEYS = 256;
const VICTIMS_SHARE = 1 / 8;
/** A sample consists of runs of neighbours, which are much cheaper to find than single keys. */
const RUN_KEYS = 8;
const RUN_RECORDS_MAX = 128;
/** On disk, runs are longer. If few keys may be evicted, a larger share of the sample is, so that each victim costs about this many records. */
const COLD_RUN_FACTOR = 8;
const COLD_RECORDS_PER_VICTIM = 40;
const COLD_VICTIMS_SHARE_MAX = 3 / 4;
const COLD_SAMPLE_RECORDS = 2048;
const COLD_SAMPLE_KEYS_MIN = 8;
/** With fewer victims left, the next ones are chosen in the background. */
const PREPARED_VICTIMS_MIN = 64;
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

interface Sample {
  readonly candidates: Candidate[];
  /** How many records were looked at. */
  seen: number;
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
  #isPreparing = false;

  constructor(keyspace: Keyspace) {
    this.settings = keyspace.eviction;
    this.#keyspace = keyspace;
    this.#score = SCORES[this.settings.policy.split('-')[1] ?? ''] ?? (() => 0);
  }

  /** Null if no key may be evicted. */
  next(): Key | null {
    const { expiry, pages } = this.#keyspace;
    if (expiry.isSliced && !pages.isCached && !this.#listed && !this.#isPreparing && this.#chosen.length < PREPARED_VICTIMS_MIN)
      void this.#prepare();
    for (let chosen = this.#chosen.pop(); chosen; chosen = this.#chosen.pop()) {
      const now = this.#candidate(chosen.key);
      const isUnchanged = now?.revision === chosen.revision;
      if (isUnchanged && (now.score >= chosen.score || this.settings.policy.endsWith('random'))) return chosen.key;
    }
    this.#chosen = this.#worstOf(this.#sample());
    // Look up the victims while their blocks are cached, so that evicting them needs no second read.
    if (!pages.isCached) for (const { key } of this.#chosen) unlessDamaged(undefined, () => this.#keyspace.held(key));
    return this.#chosen.pop()?.key ?? null;
  }

  #worstOf({ candidates, seen }: Sample): Candidate[] {
    candidates.sort((left, right) => left.score - right.score || right.revision - left.revision);
    const affordable = this.#keyspace.pages.isCached
      ? 0
      : Math.min(candidates.length * COLD_VICTIMS_SHARE_MAX, seen / COLD_RECORDS_PER_VICTIM);
    return candidates.slice(-Math.ceil(Math.max(affordable, candidates.length * VICTIMS_SHARE)));
  }

  /** Chooses victims and loads their pages while the thread does other work. */
  async #prepare(): Promise<void> {
    const keyspace = this.#keyspace;
    const sample: Sample = { candidates: [], seen: 0 };
    this.#isPreparing = true;
    // The current command has to end first.
    await Promise.resolve();
    while (keyspace.pages.isOpen && !this.#isEnough(sample) && sample.seen < 2 * COLD_SAMPLE_RECORDS) {
      const draw = this.#draw(2 ** 32);
      await readPatiently(keyspace.pages.store, () => keyspace.pages.isOpen && this.#addRun(sample, draw), true);
    }
    const chosen = this.#isEnough(sample) ? this.#worstOf(sample) : [];
    await keyspace.readAhead.load(() => chosen.forEach(({ key }) => keyspace.readAhead.has(() => readRemoved(keyspace, key))));
    this.#chosen.unshift(...chosen);
    this.#isPreparing = false;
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
  #candidate(key: Key, entry = unlessDamaged(undefined, () => this.#keyspace.held(key))): Candidate | null {
    const keyspace = this.#keyspace;
    if (!entry || !this.#covers(key, entry.deadlineMs !== null) || keyspace.shard?.serves(slotAt(key.position)) === false)
      return null;
    const use = keyspace.usage?.of(key, keyspace.nowMs);
    return use ? { key, revision: entry.revision, score: this.#score(entry, use, this.#draw(2 ** 30)) } : null;
  }

  #sample(): Sample {
    const listed = this.#stillListed();
    if (listed) return { candidates: listed.flatMap((key) => this.#candidate(key) ?? []), seen: 0 };
    return this.#randomKeys() ?? this.#allKeys();
  }

  get #databases(): readonly Database[] {
    return this.#keyspace.databases.filter(
      (database) => this.settings.coversDatabase(database.number) && database.bytesMatching(this.settings.filter) > 0,
    );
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
  #randomKeys(): Sample | null {
    const total = this.#databases.reduce((sum, { records }) => sum + records.size, 0);
    for (const sample: Sample = { candidates: [], seen: 0 }; sample.seen < total / 4;) {
      this.#addRun(sample, this.#draw(2 ** 32));
      if (this.#isEnough(sample)) return sample;
    }
    return null;
  }

  #isEnough({ candidates, seen }: Sample): boolean {
    const isCostly = seen >= COLD_SAMPLE_RECORDS && !this.#keyspace.pages.isCached;
    return candidates.length >= (isCostly ? COLD_SAMPLE_KEYS_MIN : SAMPLE_KEYS);
  }

  /** It can run as an attempt. */
  #addRun(sample: Sample, draw: number): void {
    const databases = this.#databases;
    let rank = drawFrom(
      databases.reduce((sum, { records }) => sum + records.size, 0),
      draw,
      0,
    );
    const database = databases.find(({ records }) => (rank -= records.size) < 0);
    const factor = this.#keyspace.pages.isCached ? 1 : COLD_RUN_FACTOR;
    const position = database ? unlessDamaged(0, () => randomOrder(database.records, draw)) : 0;
    const run =
      database &&
      this.#collect(
        database,
        position,
        factor > 1 ? COLD_SAMPLE_RECORDS - (sample.seen % COLD_SAMPLE_RECORDS) : RUN_RECORDS_MAX,
        factor * RUN_KEYS,
      );
    sample.candidates.push(...(run?.candidates ?? []));
    sample.seen += 1 + (run?.seen ?? RUN_RECORDS_MAX);
  }

  #allKeys(): Sample {
    const [keys, candidates] = [new Array<Key>(), new Array<Candidate>()];
    for (const database of this.#databases)
      candidates.push(...this.#collect(database, 0, Infinity, LISTED_KEYS_MAX, keys).candidates);
    if (keys.length < LISTED_KEYS_MAX) this.#listed = new Map(keys.map((key) => [nameOf(key), key]));
    return { candidates, seen: 0 };
  }

  /** Adds the matching keys from a position on to `keys`, until there are `keysMax`. */
  #collect({ records, number }: Database, position: number, recordsMax: number, keysMax: number, keys: Key[] = []): Sample {
    const sample: Sample = { candidates: [], seen: 0 };
    for (const place of skippingDamage(position, (order) => placesIn(records, order))) {
      if (keys.length >= keysMax || sample.seen++ >= recordsMax) break;
      if (sample.seen % 16 === 1) this.#keyspace.pace.count(2);
      const entry = new Entry(place, records.pages);
      const name = unlessDamaged(null, () => (this.settings.filter.matches(entry, entry.deadlineMs !== null) ? entry.key : null));
      if (!name) continue;
      const key = new Key(Buffer.from(name), number, entry.position);
      const candidate = this.#candidate(key, entry);
      keys.push(key);
      if (candidate) sample.candidates.push(candidate);
    }
    return sample;
  }

  #draw(count: number): number {
    return drawFrom(count, this.#keyspace.index, (this.#draws = (this.#draws + 1) | 0));
  }
}

function nameOf({ database, bytes }: Key): string {
  return `${database} ${bytes.toString('latin1')}`;
}
