/** The databases of a keyspace, and the changes that concern a whole one. Each such change returns its inverse. */
import { assert } from '../../../base/assert.ts';
import { DATABASES_MAX } from '../../../base/databases.ts';
import type { Pages } from '../../pages/pages.ts';
import { Database } from './database.ts';
import type { DatabaseRoots } from './database.ts';
import { FLUSH_TOMBSTONES_MAX } from '../limits.ts';
import { Tombstones } from './tombstones.ts';
import { unlessDamaged } from '../../pages/page-file.ts';
import { placesIn } from '../../layers/walks.ts';

/** It may run on the databases of a fork. */
export type DatabasesInverse = (databases: Databases) => void;

export class Databases {
  /** By number. Further ones are added when they are needed. */
  readonly all: Database[];
  /** The sum of theirs. */
  dataBytes = 0;
  readonly #pages: Pages;

  constructor(pages: Pages) {
    this.#pages = pages;
    this.all = [new Database(0, pages)];
  }

  at(number: number): Database {
    return this.all[number] ?? this.#addUpTo(number);
  }

  #addUpTo(last: number): Database {
    assert(last >= 0 && last < DATABASES_MAX, 'the number of a database was checked before');
    while (this.all.length <= last) this.all.push(new Database(this.all.length, this.#pages));
    return this.at(last);
  }

  /** Those that were used. */
  get used(): readonly Database[] {
    return this.all.filter(({ isUnused }) => !isUnused);
  }

  /** The pages of the database that was there must belong to something else by now. */
  open(number: number, roots?: DatabaseRoots): void {
    const database = new Database(number, this.#pages, roots);
    this.dataBytes += database.dataBytes - this.at(number).dataBytes;
    this.at(number).records.abandon();
    this.all[number] = database;
  }

  /** After a change that was interrupted. */
  recount(): void {
    this.dataBytes = this.all.reduce((sum, { dataBytes }) => sum + dataBytes, 0);
  }

  /** Call this before the tombstones of a database change. */
  inverseForTombstones(number: number): DatabasesInverse {
    const { roots } = this.at(number).tombstones;
    return (databases) => void (databases.at(number).tombstones = new Tombstones(databases.#pages, roots));
  }

  /**
   * As in Redis, watched keys that don't exist don't count as changed. If there are too many keys for tombstones, all keys do.
   * @param mayDiffer the same then holds if this member can't read them
   */
  flush(number: number, revision: number, mayDiffer: boolean): DatabasesInverse {
    const database = this.at(number);
    const { records, tombstones, roots } = database;
    const markEach = (): boolean => {
      for (const { order } of placesIn(records)) tombstones.add(order, revision);
      return true;
    };
    if (records.size > FLUSH_TOMBSTONES_MAX || !(mayDiffer ? unlessDamaged(false, markEach) : markEach()))
      tombstones.raiseFloor(revision);
    this.dataBytes -= database.dataBytes;
    database.clear();
    return (databases) => databases.open(number, roots);
  }

  /** It is its own inverse. */
  swap(first: number, second: number): void {
    const [firstRoots, secondRoots] = [this.at(first).roots, this.at(second).roots];
    this.open(first, secondRoots);
    this.open(second, firstRoots);
  }
}
