/** A read-only view of the keyspace at a given time. */
import { errorReply } from '../../../base/reply.ts';
import type { Budget } from '../budgets/budget.ts';
import type { KeyspaceView, WholeKeyspaceView } from './command.ts';
import { Entry } from '../keys/entry.ts';
import type { KeyUsage } from '../eviction/key-usage.ts';
import type { EvictionSettings } from '../eviction/settings.ts';
import { drawFrom, hashOf } from '../keys/key.ts';
import type { Key } from '../keys/key.ts';
import type { Keyspace } from '../keyspace.ts';
import type { Scripts } from './scripts.ts';
import { LargeValue, valueBytes } from '../values/value.ts';
import type { StringValue } from '../values/value.ts';
import { ScanBudget } from '../budgets/walk.ts';
import type { Reply } from '../../../base/reply.ts';
import { KeyListing } from './key-listing.ts';
import type { Pages } from '../../pages/pages.ts';
import { expectWalk } from '../../layers/walks.ts';

export class ReadView implements WholeKeyspaceView {
  readonly budget: Budget;
  /** Counts the steps of scans. */
  readonly walk: ScanBudget;
  database = 0;
  nowMs = 0;
  mayStream = false;
  prefersRetry = false;
  /** Keys that were looked up by name and exist, and those that don't. */
  found = 0;
  missed = 0;
  callFromScript: KeyspaceView['callFromScript'] = () => errorReply('ERR scripts cannot run here');
  directFromScript: KeyspaceView['directFromScript'] = () => false;
  readonly #keyspace: Keyspace;
  #draws = 0;

  constructor(keyspace: Keyspace, budget: Budget, walk = new ScanBudget()) {
    this.#keyspace = keyspace;
    this.budget = budget;
    this.walk = walk;
  }

  begin(database: number, nowMs: number): this {
    this.database = database;
    this.nowMs = nowMs;
    return this;
  }

  /** Differs for each read and each command of a transaction. */
  randomPosition(): number {
    const { readAhead } = this.#keyspace;
    if (readAhead.isAttempting) return this.#keyspace.positionBy(this.database, readAhead.draw(2 ** 32));
    const seed = `${this.#keyspace.index} ${this.walk.steps} ${this.#draws++}`;
    return this.#keyspace.positionBy(this.database, hashOf(Buffer.from(seed)));
  }

  get databaseCount(): number {
    return this.#keyspace.databaseCount;
  }

  get pages(): Pages {
    return this.#keyspace.pages;
  }

  get scripts(): Scripts {
    return this.#keyspace.scripts;
  }

  get eviction(): EvictionSettings {
    return this.#keyspace.eviction;
  }

  get usage(): KeyUsage | null {
    return this.#keyspace.usage;
  }

  draw(count: number): number {
    if (this.#keyspace.readAhead.isAttempting) return this.#keyspace.readAhead.draw(count);
    return drawFrom(count, this.nowMs, ++this.#draws);
  }

  get liveKeys(): number {
    return this.#keyspace.expiry.liveKeys(this.database, this.walk);
  }

  find(key: Key): Entry | undefined {
    const entry = this.#keyspace.find(key);
    if (entry) this.found += 1;
    else this.missed += 1;
    return entry;
  }

  bytesOf(value: StringValue): Buffer {
    return valueBytes(value);
  }

  partOf(value: StringValue, start: number, end: number): Buffer {
    return value instanceof LargeValue ? value.copyPart(start, end) : value.subarray(start, end);
  }

  streamedKeys(matches: (key: Buffer) => boolean): Reply {
    const copy = this.#keyspace.fork();
    copy.pace.supervisor = this.#keyspace.pace.supervisor;
    return new KeyListing(copy, this.database, matches);
  }

  expectEntries(position: number, count: number): void {
    expectWalk(this.#keyspace.databaseAt(this.database).records, position, count);
  }

  entriesFrom(position: number, prefix?: Buffer): Iterable<Entry> {
    return this.#keyspace.entriesFrom(this.database, position, this.walk, prefix);
  }

  *heldFrom(position: number): Iterable<Entry> {
    const keyspace = this.#keyspace;
    for (const place of keyspace.databaseAt(this.database).recordsFrom(position, keyspace.shard?.served)) {
      keyspace.pace.count(1);
      yield new Entry(place, keyspace.pages);
    }
  }

  isExpired(entry: Entry): boolean {
    return this.#keyspace.isExpired(entry);
  }
}
