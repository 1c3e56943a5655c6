/**
 * Replaces what damaged pages held with the excerpts of other members (rule S32). The counts aren't in those pages, and every key of an excerpt
 * exists. So if the counts are the same afterwards, nothing is missing. The content doesn't change, so no entry is logged.
 */
import type { Interval } from '../../layers/layer.ts';
import { placesIn } from '../../layers/walks.ts';
import { unlessDamaged } from '../../pages/page-file.ts';
import { removeRanks } from '../../pages/remove-ranks.ts';
import type { Ranks } from '../../pages/remove-ranks.ts';
import { readAtOnce } from '../../pages/walk-reads.ts';
import type { Gap } from '../../pages/walk.ts';
import { Entry } from '../keys/entry.ts';
import { Key } from '../keys/key.ts';
import type { Keyspace } from '../keyspace.ts';
import type { StoredTable } from '../spaces/spaces.ts';
import { currentLoss, cutFor } from './find-loss.ts';
import type { Survey } from './find-loss.ts';
import { cutLoss } from './loss.ts';
import type { Loss } from './loss.ts';
import type { ContentGap } from './walk.ts';
import { coversRow, rangesAround, walkRows } from './wanted.ts';

/** If a database or table stays incomplete, this many of its pages are tried one by one. */
const SINGLE_PAGES_MAX = 16;

/**
 * Leaves the gaps that would lose anything. Returns how many it has closed.
 *
 * @param excerpts as of the entry that the keyspace has applied last
 * @throws a page error, and the keyspace is unusable
 */
export function refill(keyspace: Keyspace, { gaps, losses }: Survey, excerpts: readonly Keyspace[]): number {
  const close = (some: readonly ContentGap[], loss?: Loss<Gap>): number => {
    const trial = keyspace.fork();
    trial.pace.supervisor = keyspace.pace.supervisor;
    try {
      if (!unlessDamaged(false, () => replace(trial, some, loss, excerpts))) return 0;
    } finally {
      trial.end();
    }
    replace(keyspace, some, loss, excerpts);
    keyspace.settle();
    return some.length;
  };
  let count = 0;
  for (const together of groupsOf(gaps, ({ part }) => part.database ?? part.id)) {
    const loss = losses.find(({ database }) => database === together[0]?.part.database);
    const withoutLists = together.filter(({ part }) => part.kind !== 'deadlines' && part.kind !== 'field deadlines');
    const closed = close(loss ? together : withoutLists, loss);
    const ofPages = closed > 0 ? [] : groupsOf(withoutLists, ({ page }) => page.number);
    count += ofPages.slice(0, SINGLE_PAGES_MAX).reduce((sum, some) => sum + close(some), closed);
  }
  return count;
}

function groupsOf(gaps: readonly ContentGap[], nameOf: (gap: ContentGap) => number | string): ContentGap[][] {
  return [...new Set(gaps.map(nameOf))].map((name) => gaps.filter((gap) => nameOf(gap) === name));
}

/** False if something is missing afterwards. @param gaps of one database or table */
function replace(
  keyspace: Keyspace,
  gaps: readonly ContentGap[],
  loss: Loss<Gap> | undefined,
  excerpts: readonly Keyspace[],
): boolean {
  const { table = null, database = null } = gaps[0]?.part ?? {};
  if (table) return replaceRows(keyspace, table, gaps, excerpts);
  if (database === null) return false;
  const countsNow = (): string => {
    const { records, deadlines, dataBytes } = keyspace.databaseAt(database);
    return [records.size, deadlines.size, dataBytes].join();
  };
  const [before, own] = [countsNow(), keyspace.databaseAt(database)];
  const lists = loss ? currentLoss(loss, own) : { ranges: [], listings: [], unlistedKeys: [] };
  if (!lists) return false;
  const keys = cutFor(own.records, gaps);
  if (gaps.some(({ part }) => part.kind === 'young tombstones' || part.kind === 'old tombstones'))
    own.tombstones.raiseFloor(keyspace.revision);
  cutLoss(keyspace, { ...lists, database, keys, dataBytes: null });
  putBack(keyspace, database, keys.intervals, excerpts);
  return countsNow() === before;
}

/** Adds the keys of the excerpts that these intervals of a database lack. They keep their revisions. */
export function putBack(
  keyspace: Keyspace,
  database: number,
  intervals: readonly Interval[],
  excerpts: readonly Keyspace[],
  onKey?: (key: Key, entry: Entry) => void,
): void {
  for (const excerpt of excerpts) {
    for (const { first, last } of intervals) {
      for (const place of placesIn(excerpt.databaseAt(database).records, first, last)) {
        const entry = new Entry(place, excerpt.pages);
        const key = new Key(entry.key, database, entry.position);
        keyspace.pace.count(1);
        if (keyspace.held(key)) continue;
        onKey?.(key, entry);
        keyspace.restoreEntry(key, entry.value, entry.deadlineMs, entry.revision);
      }
    }
  }
}

function replaceRows(
  keyspace: Keyspace,
  { space, name }: Pick<StoredTable, 'space' | 'name'>,
  gaps: readonly ContentGap[],
  excerpts: readonly Keyspace[],
): boolean {
  const [{ tree }, { rows }] = [keyspace.spaces.table(space, name), rangesAround(gaps)];
  const [{ size, bytes }, lost] = [tree, new Map<number, Ranks>()];
  const onRow = (rank: number, head: Buffer): void => {
    if (gaps.some(({ isInRecord, from }) => isInRecord && from.key.equals(head))) lost.set(rank, { rank, count: 1 });
  };
  for (const range of rows)
    readAtOnce(
      keyspace.pages,
      walkRows(tree.records, range, onRow, (gap) => lost.set(gap.rank, gap)),
    );
  removeRanks(
    tree.records,
    [...lost.values()].sort((left, right) => left.rank - right.rank),
  );
  for (const { spaces } of excerpts) {
    for (const row of spaces.table(space, name).tree.from()) {
      keyspace.pace.count(1);
      if (coversRow(rows, space, { table: name, key: row.key }) && !tree.has(row.order, row.key))
        tree.set(row.order, row.key, row.value);
    }
  }
  return tree.size === size && tree.bytes === bytes;
}
