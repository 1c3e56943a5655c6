/** Chooses the keys to evict: it ranks a sample of the keys that may be evicted, and takes the worst of it. */
import type { Database } from '../keys/database.ts';
import { Entry } from '../keys/entry.ts';
import { drawFrom, Key, slotAt } from '../keys/key.ts';
import type { Keyspace } from '../keyspace.ts';
import { LAST_ORDER } from '../../layers/layer.ts';
import type { Interval } from '../../layers/layer.ts';
import { KeyList, LISTED_KEY_BYTES } from './key-list.ts';
import type { Version } from './key-list.ts';
import type { Use } from './key-usage.ts';
import type { EvictionSettings } from './settings.ts';
import { unlessDamaged } from '../../pages/page-file.ts';
import { readRemoved } from '../keys/lookups.ts';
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
/** A command looks at no more records than this for a sample. If that finds too few keys, a search lists them. */
const SAMPLED_RECORDS_MAX = 4 * COLD_SAMPLE_RECORDS;
/** With more keys than this, a member searches in the background. */
const SEARCHED_AT_ONCE_MAX = 4 * SAMPLED_RECORDS_MAX;
const SEARCH_STEP_RECORDS = 2048;
/** Keys on disk are listed if less than this share of them may be evicted. */
const LISTED_SHARE_MAX = 1 / 8;
const LISTED_SAMPLE_KEYS = 1024;
const LIST_SHARE_OF_CACHE = 1 / 16;
const LIST_BYTES_MIN = 4 * 1024 * 1024;
/** A list is given up if this many samples in a row have only outdated keys. */
const LISTED_ROUNDS_MAX = 32;
/** It is also renewed after this many victims for each of its keys, because an undo can bring back keys that it lacks. */
const LIST_TURNOVERS_MAX = 64;
/** A key that was never used after its creation ages this much faster, so that a scan doesn't push out the keys that are in use. */
const UNUSED_AGEING = 4;

/** The key with the highest score is evicted first. With equal scores, it is the one that was changed first. */
type Score = (entry: Version, use: Use, random: number) => number;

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
  /** The deleted keys between them. Until their layers are merged, they cost as much to pass. */
  marks: number;
}

function emptySample(): Sample {
  return { candidates: [], seen: 0, marks: 0 };
}

function addTo(sample: Sample, { candidates, seen, marks }: Sample): void {
  sample.candidates.push(...candidates);
  sample.seen += seen;
  sample.marks += marks;
}

interface Run extends Sample {
  /** Including those that can't be evicted at the moment. */
  readonly keys: (Version & { readonly key: Key })[];
  /** The position of the next record; null if there is none. */
  readonly end: number | null;
}

export class Victims {
  readonly settings: EvictionSettings;
  readonly #keyspace: Keyspace;
  readonly #score: Score;
  /** The worst one is last. */
  #chosen: Candidate[] = [];
  /** Null while sampling finds enough keys. */
  #list: KeyList | null = null;
  #listedTables: ReadonlyMap<number, Database['records']> = new Map();
  #listedVictims = 0;
  /** The search finds keys so often that it only advances as victims are needed, if necessary within a command. */
  #findsSoon = false;
  /** What the search has found since it last chose victims. */
  #found = emptySample();
  #draws = 0;
  #isPreparing = false;

  constructor(keyspace: Keyspace) {
    this.settings = keyspace.eviction;
    this.#keyspace = keyspace;
    this.#score = SCORES[this.settings.policy.split('-')[1] ?? ''] ?? (() => 0);
    // The count of the evictable bytes reads all keys anyway, so a search that keeps step with it needs no reads of its own.
    if (keyspace.isCountingEvictable && keyspace.expiry.isSliced && !keyspace.pages.isCached) this.#beginList(0);
  }

  /** Its owner must then call `search` between commands. */
  get isSearching(): boolean {
    const isAhead = this.#findsSoon && this.#chosen.length >= PREPARED_VICTIMS_MIN && !this.#keyspace.isCountingEvictable;
    return this.#isListing && !isAhead;
  }

  get #isListing(): boolean {
    return this.#list?.next !== undefined;
  }

  /** Null if no key may be evicted, or if it `isSearching` for one. */
  next(): Key | null {
    const { expiry, pages } = this.#keyspace;
    if (this.#list && !this.#isListCurrent) this.#list = null;
    const isLow = this.#chosen.length < Math.min(PREPARED_VICTIMS_MIN, ((this.#list?.size ?? Infinity) * VICTIMS_SHARE) / 2);
    if (expiry.isSliced && !pages.isCached && isLow && !this.#isPreparing && !this.#isListing) void this.#prepare();
    for (let round = 0; round < LISTED_ROUNDS_MAX; round += 1) {
      const key = this.#takeChosen();
      if (key) return key;
      if (this.#isListing) {
        if (!this.#findsSoon) return null;
        this.search(COLD_SAMPLE_RECORDS / 4);
        this.#keyspace.countEvictable(COLD_SAMPLE_RECORDS / 4);
        continue;
      }
      this.#chosen = this.#worstOf(this.#sampleOfList());
      if (!this.#list?.size) break;
      if (this.#chosen.length === 0) return null;
    }
    if (this.#isListing) return null;
    this.#chosen = this.#worstOf(this.#sample());
    // Look up the victims while their blocks are cached, so that evicting them needs no second read.
    if (!pages.isCached) for (const { key } of this.#chosen) unlessDamaged(undefined, () => this.#keyspace.held(key));
    return this.#chosen.pop()?.key ?? null;
  }

  /** The worst chosen key that hasn't been changed or used since. It corrects the list with what it reads. */
  #takeChosen(): Key | null {
    for (let chosen = this.#chosen.pop(); chosen; chosen = this.#chosen.pop()) {
      const { key } = chosen;
      const entry = unlessDamaged(undefined, () => this.#keyspace.held(key));
      if (entry && this.#covers(key, entry.deadlineMs !== null)) this.#note(key, entry);
      else this.#list?.delete(key);
      const now = entry && this.#candidate(key, entry);
      if (now && now.revision <= chosen.revision && (now.score >= chosen.score || this.settings.policy.endsWith('random'))) {
        this.#listedVictims += 1;
        this.#list?.delete(key);
        return key;
      }
    }
    return null;
  }

  /** Keys can also arrive without being stored, as with SWAPDB. */
  get #isListCurrent(): boolean {
    const isOld = this.#listedVictims > LIST_TURNOVERS_MAX * Math.max(SAMPLE_KEYS, this.#list?.size ?? 0);
    return !isOld && this.#databases.every(({ number, records }) => this.#listedTables.get(number) === records);
  }

  get #listBytesMax(): number {
    return Math.max(LIST_BYTES_MIN, LIST_SHARE_OF_CACHE * this.#keyspace.pages.cache.bytesMax);
  }

  #worstOf({ candidates, seen, marks }: Sample): Candidate[] {
    candidates.sort((left, right) => left.score - right.score || right.revision - left.revision);
    const affordable = this.#keyspace.pages.isCached
      ? 0
      : Math.min(candidates.length * COLD_VICTIMS_SHARE_MAX, (seen + marks) / COLD_RECORDS_PER_VICTIM);
    return candidates.slice(-Math.ceil(Math.max(affordable, candidates.length * VICTIMS_SHARE)));
  }

  /** Chooses victims and loads their pages while the thread does other work. */
  async #prepare(): Promise<void> {
    const keyspace = this.#keyspace;
    const sample = emptySample();
    this.#isPreparing = true;
    // The current command has to end first.
    await Promise.resolve();
    while (!this.#list && keyspace.pages.isOpen && !this.#isEnough(sample) && sample.seen < 2 * COLD_SAMPLE_RECORDS) {
      const draw = this.#draw(2 ** 32);
      await readPatiently(keyspace.pages.store, () => keyspace.pages.isOpen && this.#addRun(sample, draw), true);
    }
    if (keyspace.pages.isOpen && this.#isWorthListing(sample)) this.#beginList();
    const chosen = this.#isEnough(sample) ? this.#worstOf(sample) : this.#worstOf(this.#sampleOfList());
    await this.#load(chosen.map(({ key }) => key));
    this.#chosen.unshift(...chosen);
    this.#isPreparing = false;
  }

  async #load(keys: readonly Key[]): Promise<void> {
    const keyspace = this.#keyspace;
    await keyspace.readAhead.load(() => keys.forEach((key) => keyspace.readAhead.has(() => readRemoved(keyspace, key))));
  }

  /** One step of the search, which chooses victims as it finds keys. It can run as an attempt. */
  search(recordsMax: number): void {
    const [found, run] = [this.#found, this.#searchNext(recordsMax)];
    addTo(found, run);
    if (found.seen >= SAMPLED_RECORDS_MAX) this.#findsSoon = false;
    if (this.#isListing && (found.candidates.length < COLD_SAMPLE_KEYS_MIN || found.seen < COLD_SAMPLE_RECORDS)) return;
    // The complete list offers a better choice.
    if (this.#chosen.length < PREPARED_VICTIMS_MIN) this.#chosen.unshift(...this.#worstOf(found));
    this.#found = emptySample();
  }

  #searchNext(recordsMax: number): Sample {
    const list = this.#list;
    if (!list?.next) return emptySample();
    const run = this.#collect(this.#keyspace.databaseAt(list.next.database), list.next, recordsMax, Infinity);
    list.advanceTo(run.end);
    for (const { key, ...version } of run.keys) this.#note(key, version);
    return run;
  }

  /** The deadline isn't known here. With the earliest one, the key is soon looked up if that matters. */
  stored(key: Key, hasDeadline: boolean): void {
    if (!this.#list) return;
    if (this.#covers(key, hasDeadline))
      this.#note(key, { revision: this.#keyspace.revision, deadlineMs: hasDeadline ? 0 : null });
    else this.#list.delete(key);
  }

  #note(key: Key, version: Version): void {
    this.#list?.set(key, version);
    if (this.#list && this.#list.bytes > this.#listBytesMax) this.#list = null;
  }

  #covers(key: Key, hasDeadline: boolean): boolean {
    return this.settings.coversDatabase(key.database) && this.settings.filter.matches(key, hasDeadline);
  }

  /** Null if the key must not be evicted. One that is on its way to or from another shard stays as it is (rule S25). */
  #candidate(key: Key, entry: Version): Candidate | null {
    const keyspace = this.#keyspace;
    if (!this.#covers(key, entry.deadlineMs !== null) || keyspace.shard?.serves(slotAt(key.position)) === false) return null;
    const use = keyspace.usage?.of(key, keyspace.nowMs);
    return use ? { key, revision: entry.revision, score: this.#score(entry, use, this.#draw(2 ** 30)) } : null;
  }

  #sample(): Sample {
    const total = this.#recordCount;
    const sample = emptySample();
    while (!this.#isEnough(sample) && sample.seen < Math.min(SAMPLED_RECORDS_MAX, total / 4))
      this.#addRun(sample, this.#draw(2 ** 32));
    if (this.#isEnough(sample)) {
      if (this.#keyspace.expiry.isSliced && !this.#keyspace.pages.isCached && this.#isWorthListing(sample)) this.#beginList();
      return sample;
    }
    this.#beginList();
    this.#findsSoon = false;
    if (this.#keyspace.expiry.isSliced && total > SEARCHED_AT_ONCE_MAX) return sample;
    const all = emptySample();
    while (this.#isListing) all.candidates.push(...this.#searchNext(SEARCH_STEP_RECORDS).candidates);
    return all;
  }

  get #databases(): readonly Database[] {
    return this.#keyspace.databases.filter(
      (database) => this.settings.coversDatabase(database.number) && database.bytesMatching(this.settings.filter) > 0,
    );
  }

  get #recordCount(): number {
    return this.#databases.reduce((sum, { records }) => sum + records.size, 0);
  }

  /** Whether most of what was read for this sample is durable or deleted, and the evictable keys would fit into a list. */
  #isWorthListing({ candidates, seen, marks }: Sample): boolean {
    const bytes = candidates.reduce((sum, { key }) => sum + LISTED_KEY_BYTES + key.bytes.length, 0);
    const isSparse = candidates.length < LISTED_SHARE_MAX * (seen + marks);
    return !this.#list && isSparse && (bytes / seen) * this.#recordCount < this.#listBytesMax / 2;
  }

  /**
   * A top that exceeds the cache, as after a start with less memory, is being cooled from its first key on. Behind that walk, the search
   * finds compressed layers instead of reading the same pages again.
   */
  get #searchStart(): number {
    const warmBytes = this.#databases.reduce((sum, { records }) => sum + records.warm.bytes, 0);
    return warmBytes > this.#keyspace.pages.cache.bytesMax ? 0 : Math.floor((this.#draw(2 ** 32) / 2 ** 32) * LAST_ORDER);
  }

  #beginList(start = this.#searchStart): void {
    this.#findsSoon = true;
    const databases = this.#databases;
    const numbers = databases.map(({ number }) => number);
    this.#list = new KeyList(numbers, start);
    this.#listedTables = new Map(databases.map(({ number, records }) => [number, records]));
    this.#listedVictims = 0;
  }

  /** It reads nothing. Empty unless the list is complete. */
  #sampleOfList(): Sample {
    const listed = this.#isListing ? [] : (this.#list?.sample(LISTED_SAMPLE_KEYS, this.#draw(2 ** 32)) ?? []);
    return { ...emptySample(), candidates: listed.flatMap(({ key, ...version }) => this.#candidate(key, version) ?? []) };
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
        { first: position, last: LAST_ORDER },
        factor > 1 ? COLD_SAMPLE_RECORDS - (sample.seen % COLD_SAMPLE_RECORDS) : RUN_RECORDS_MAX,
        factor * RUN_KEYS,
      );
    if (run) addTo(sample, run);
    sample.seen += 1 + (run ? 0 : RUN_RECORDS_MAX);
  }

  /** The matching keys in an interval, until there are `keysMax`. */
  #collect({ records, number }: Database, { first, last }: Interval, recordsMax: number, keysMax: number): Run {
    const run: Run = { ...emptySample(), keys: [], end: null };
    const onMark = (): void => {
      if (run.marks++ % 16 === 0) this.#keyspace.pace.count(2);
    };
    for (const place of skippingDamage(first, (order) => placesIn(records, order, last, onMark))) {
      if ((run.keys.length >= keysMax || run.seen >= recordsMax) && place.order > first) return { ...run, end: place.order };
      if (run.seen++ % 16 === 0) this.#keyspace.pace.count(2);
      const entry = new Entry(place, records.pages);
      const name = unlessDamaged(null, () => (this.settings.filter.matches(entry, entry.deadlineMs !== null) ? entry.key : null));
      if (!name) continue;
      const key = new Key(Buffer.from(name), number, entry.position);
      const candidate = this.#candidate(key, entry);
      run.keys.push({ key, revision: entry.revision, deadlineMs: entry.deadlineMs });
      if (candidate) run.candidates.push(candidate);
    }
    return run;
  }

  #draw(count: number): number {
    return drawFrom(count, this.#keyspace.index, (this.#draws = (this.#draws + 1) | 0));
  }
}
