/** The change that gives up what damaged pages of a database held (rule S32). It reads none of them, and has the same effect on intact members. */
import { MalformedBytesError } from '../../base/bytes.ts';
import { Tree } from '../../pages/tree.ts';
import type { TreeRoot } from '../../pages/tree.ts';
import type { ChangeReader } from '../changes/bytes.ts';
import { CHANGE } from '../changes/kinds.ts';
import type { ChangeRecorder } from '../changes/recorder.ts';
import { listedMsOf } from '../database.ts';
import { Key } from '../key.ts';
import type { Keyspace } from '../keyspace.ts';

export interface Ranks {
  readonly rank: number;
  readonly count: number;
}

/** A record among the deadlines of keys, or of fields. */
export interface Listing {
  readonly isOfFields: boolean;
  readonly order: number;
  readonly key: Buffer;
}

export interface Loss<Range extends Ranks = Ranks> {
  readonly database: number;
  /** Among the keys, their deadlines, and those of fields, each in ascending order. */
  readonly ranges: readonly (readonly Range[])[];
  /** What the lost keys have counted for, by slot. */
  readonly slotBytes: ReadonlyMap<number, number>;
  /** These are removed if their keys are gone. */
  readonly listings: readonly Listing[];
  /** These are listed again if they still exist. */
  readonly unlistedKeys: readonly Buffer[];
}

export function recordLoss(recorder: ChangeRecorder, { database, ranges, slotBytes, listings, unlistedKeys }: Loss): void {
  const { out } = recorder;
  const list = <Item>(items: readonly Item[], fieldsOf: (item: Item) => readonly (number | Buffer)[]): void => {
    for (const field of [items.length, ...items.flatMap(fieldsOf)]) {
      if (typeof field === 'number') out.number(field);
      else out.bytes(field);
    }
  };
  recorder.record(CHANGE.giveUp, database);
  for (const ofTree of ranges) list(ofTree, ({ rank, count }) => [rank, count]);
  list([...slotBytes], (pair) => pair);
  list(listings, ({ isOfFields, order, key }) => [Number(isOfFields), order, key]);
  list(unlistedKeys, (key) => [key]);
}

export function readLoss(database: number, reader: ChangeReader): Loss {
  const list = <Item>(read: () => Item): Item[] => Array.from({ length: reader.number() }, read);
  return {
    database,
    ranges: Array.from({ length: 3 }, () => list(() => ({ rank: reader.number(), count: reader.number() }))),
    slotBytes: new Map(list(() => [reader.number(), reader.number()] as const)),
    listings: list(() => ({ isOfFields: reader.number() === 1, order: reader.number(), key: reader.bytes() })),
    unlistedKeys: list(() => reader.bytes()),
  };
}

/** It is never undone. The pages below a damaged one stay in use until the member gets a new copy. */
export function applyLoss(keyspace: Keyspace, loss: Loss): void {
  // That is the feed of Redis replicas, which then start over.
  if (keyspace.pages.journal) throw new MalformedBytesError('keys were given up, whose names are unknown');
  const { database, ranges } = loss;
  keyspace.databaseAt(database).tombstones.raiseFloor(keyspace.revision);
  const { roots } = keyspace.databaseAt(database);
  if (keyspace.mayLack || ranges[0]?.some(({ rank, count }) => rank + count > roots.records.size))
    throw new MalformedBytesError('a change gives up keys that do not exist');
  const slotBytes = roots.slotBytes?.map((bytes, slot) => Math.max(0, bytes - (loss.slotBytes.get(slot) ?? 0))) ?? null;
  keyspace.openDatabase(database, {
    records: without(keyspace, roots.records, ranges[0]),
    deadlines: without(keyspace, roots.deadlines, ranges[1]),
    fieldDeadlines: without(keyspace, roots.fieldDeadlines, ranges[2]),
    tombstones: roots.tombstones,
    dataBytes: slotBytes?.reduce((sum, bytes) => sum + bytes, 0) ?? 0,
    slotBytes,
    matching: null,
  });
  const { deadlines, fieldDeadlines } = keyspace.databaseAt(database);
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
  keyspace.changedKeys?.addAll();
}

function without({ pages }: Keyspace, root: TreeRoot, ranges: readonly Ranks[] = []): TreeRoot {
  const tree = new Tree(pages, { isShadowed: true, weigh: null }, root);
  removeRanges(tree, ranges);
  return tree.root;
}

/** A range may reach beyond the end, because a standby may list fewer sweeps. */
export function removeRanges(tree: Tree, ranges: readonly Ranks[]): void {
  for (const { rank, count } of ranges.toReversed()) {
    if (rank === 0 && count >= tree.size) tree.clear();
    else if (rank < tree.size) tree.removeRange(rank, Math.min(count, tree.size - rank));
  }
}
