/** The change that gives up what damaged pages of a database held (rule S32). It reads none of them, and has the same effect on intact members. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import type { ChangeReader } from '../changes/bytes.ts';
import { CHANGE } from '../changes/kinds.ts';
import type { ChangeRecorder } from '../changes/recorder.ts';
import { listedMsOf } from '../keys/database.ts';
import { Key } from '../keys/key.ts';
import type { Keyspace } from '../keyspace.ts';
import type { Cut } from '../../layers/cut.ts';
import { PageDamagedError } from '../../pages/page-file.ts';
import type { Ranks } from '../../pages/remove-ranks.ts';
import { applyCut } from '../../layers/cut.ts';
import { removeRanks } from '../../pages/remove-ranks.ts';
import { accountedBytesAt } from '../keys/entry.ts';
import { SLOTS } from '../../../base/slots.ts';
import { present } from '../../../base/assert.ts';

/** A record among the deadlines of keys, or of fields. */
export interface Listing {
  readonly isOfFields: boolean;
  readonly order: number;
  readonly key: Buffer;
}

export interface Loss<Range extends Ranks = Ranks> {
  readonly database: number;
  readonly keys: Cut;
  /** Among the deadlines of keys, and those of fields, each in ascending order. A standby may list fewer sweeps. */
  readonly ranges: readonly (readonly Range[])[];
  /** What the database has afterwards. It differs on a member that has other damage among these keys. Null until it is known. */
  readonly dataBytes: number | null;
  /** These are removed if their keys are gone. */
  readonly listings: readonly Listing[];
  /** These are listed again if they still exist. */
  readonly unlistedKeys: readonly Buffer[];
}

export function recordLoss(recorder: ChangeRecorder, { database, keys, ranges, dataBytes, listings, unlistedKeys }: Loss): void {
  const { out } = recorder;
  const list = <Item>(items: readonly Item[], fieldsOf: (item: Item) => readonly (number | Buffer)[]): void => {
    for (const field of [items.length, ...items.flatMap(fieldsOf)]) {
      if (typeof field === 'number') out.number(field);
      else out.bytes(field);
    }
  };
  recorder.record(CHANGE.giveUp, database);
  for (const ofTree of ranges) list(ofTree, ({ rank, count }) => [rank, count]);
  list(keys.intervals, ({ first, last }) => [first, last]);
  list([...keys.kept], ([order, fingerprints]) => [order, fingerprints.length, ...fingerprints]);
  out.number(present(dataBytes, 'a loss is tried before it is recorded'));
  list(listings, ({ isOfFields, order, key }) => [Number(isOfFields), order, key]);
  list(unlistedKeys, (key) => [key]);
}

export function readLoss(database: number, reader: ChangeReader): Loss {
  const list = <Item>(read: () => Item): Item[] => Array.from({ length: reader.number() }, read);
  return {
    database,
    ranges: Array.from({ length: 2 }, () => list(() => ({ rank: reader.number(), count: reader.number() }))),
    keys: {
      intervals: list(() => ({ first: reader.number(), last: reader.number() })),
      kept: new Map(list(() => [reader.number(), list(() => reader.number())] as const)),
    },
    dataBytes: reader.number(),
    listings: list(() => ({ isOfFields: reader.number() === 1, order: reader.number(), key: reader.bytes() })),
    unlistedKeys: list(() => reader.bytes()),
  };
}

/** It is never undone. The pages below a damaged one stay in use until the member gets a new copy. */
export function applyLoss(keyspace: Keyspace, loss: Loss): void {
  // That is the feed of Redis replicas, which then start over.
  if (keyspace.pages.journal) throw new MalformedBytesError('keys were given up, whose names are unknown');
  keyspace.databaseAt(loss.database).tombstones.raiseFloor(keyspace.revision);
  if (keyspace.mayLack) throw new MalformedBytesError('a change gives up keys that do not exist');
  cutLoss(keyspace, loss);
  keyspace.changedKeys?.addAll();
}

/** Removes the keys and their deadlines, without counting as a change. */
export function cutLoss(keyspace: Keyspace, loss: Loss): void {
  const { database, ranges } = loss;
  cutKeys(keyspace, loss);
  const { deadlines, fieldDeadlines } = keyspace.databaseAt(database);
  for (const [at, { tree }] of [deadlines, fieldDeadlines].entries()) removeRanks(tree, ranges[at] ?? []);
  for (const { isOfFields, order, key } of loss.listings) {
    keyspace.pace.count(1);
    if (!keyspace.held(new Key(key, database))) (isOfFields ? fieldDeadlines : deadlines).move(order, null, key);
  }
  for (const key of loss.unlistedKeys) {
    keyspace.pace.count(1);
    const entry = keyspace.held(new Key(key, database));
    const [deadlineMs, listedMs] = [entry?.deadlineMs ?? null, listedMsOf(entry)];
    deadlines.move(null, deadlineMs, key);
    fieldDeadlines.move(null, listedMs, key);
  }
}

function cutKeys(keyspace: Keyspace, loss: Loss): void {
  const database = keyspace.databaseAt(loss.database);
  const slotBytes = database.roots.slotBytes?.slice() ?? new Float64Array(SLOTS);
  const bad = applyCut(database.records, loss.keys, (slot, places) => {
    let bytes = 0;
    for (const place of places) {
      bytes += accountedBytesAt(place);
      keyspace.pace.count(1);
    }
    slotBytes[slot] = bytes;
  });
  const dataBytes = slotBytes.reduce((sum, bytes) => sum + bytes, 0);
  if (bad && dataBytes !== (loss.dataBytes ?? dataBytes)) throw new PageDamagedError(bad.page.number, bad.page.stamp, bad.reason);
  keyspace.openDatabase(loss.database, { ...database.roots, dataBytes, slotBytes, matching: null });
}
