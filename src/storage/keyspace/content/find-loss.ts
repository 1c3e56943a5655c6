/** Works out a `Loss`. What a damaged page holds can't change, so a slow walk through a fork finds all of it, apart from the final ranks. */
import type { Place } from '../../pages/place.ts';
import type { Tree } from '../../pages/tree.ts';
import { readAtOnce } from '../../pages/walk-reads.ts';
import { TREE_START, walkTree } from '../../pages/walk.ts';
import type { Gap, Reading } from '../../pages/walk.ts';
import { listedMsOf } from '../keys/database.ts';
import type { Database } from '../keys/database.ts';
import { orderOf } from '../expiry/deadlines.ts';
import { Key } from '../keys/key.ts';
import type { Listing, Loss } from './loss.ts';
import type { Table } from '../../layers/table.ts';
import { findCut, fingerprintOf, isLostIn } from '../../layers/cut.ts';
import type { Cut } from '../../layers/cut.ts';
import type { Keyspace } from '../keyspace.ts';
import { walkContent, walkRecords } from './walk.ts';
import type { ContentGap } from './walk.ts';
import { INTEGER_BYTES } from '../../pages/record.ts';
import { intervalOf } from '../../layers/checked-sources.ts';
import { recordAt } from '../keys/entry.ts';

const NAME_OVERHEAD_BYTES = 12;

/** All that can't be read in a keyspace. */
export interface Survey {
  readonly gaps: readonly ContentGap[];
  /** Of the databases with a gap in one of their trees. Damage within a value doesn't count: deleting its key ends that. */
  readonly losses: readonly Loss<Gap>[];
  /** False if a loss was left out, because it has too many names. */
  readonly hasAllLosses: boolean;
}

/** @param nameBytesMax for each loss */
export function* surveyDamage(keyspace: Keyspace, nameBytesMax: number): Reading<Survey> {
  const survey = { gaps: new Array<ContentGap>(), losses: new Array<Loss<Gap>>(), hasAllLosses: true };
  yield* walkContent(keyspace, { gap: (gap) => survey.gaps.push(gap) });
  for (const database of keyspace.databases) {
    const gaps = survey.gaps.filter(({ part, isInRecord }) => part.database === database.number && !isInRecord);
    if (gaps.length === 0) continue;
    const loss = yield* findLoss(database, cutFor(database.records, gaps), nameBytesMax);
    if (loss) survey.losses.push(loss);
    else survey.hasAllLosses = false;
  }
  return survey;
}

/** The cut for these gaps of one database. It includes the keys whose values have one. */
export function cutFor(records: Table, gaps: readonly ContentGap[]): Cut {
  const ofKeys = gaps.filter(({ part }) => part.kind === 'keys');
  const { intervals, kept } = findCut(records, ofKeys.map(intervalOf));
  for (const { from } of ofKeys.filter(({ isInRecord }) => isInRecord))
    kept.set(from.order, kept.get(from.order)?.filter((fingerprint) => fingerprint !== fingerprintOf(from.key)) ?? []);
  return { intervals, kept };
}

/** Null if it has too many names. */
function* findLoss(database: Database, keys: Cut, nameBytesMax: number): Reading<Loss<Gap> | null> {
  const { number, records, deadlines, fieldDeadlines } = database;
  const [ranges, listings, unlistedKeys] = [new Array<Gap[]>(), new Array<Listing>(), new Array<Buffer>()];
  let nameBytes = keys.kept.size * 2 * INTEGER_BYTES;
  const fits = (keyLength: number): boolean => (nameBytes += keyLength + NAME_OVERHEAD_BYTES) <= nameBytesMax;
  for (const { tree } of [deadlines, fieldDeadlines]) {
    ranges.push(
      yield* gapsOf(tree, (place) => {
        const listing = { isOfFields: tree !== deadlines.tree, order: place.order, key: place.key(tree.pages) };
        if (isLostIn(keys, new Key(listing.key, number).position, fingerprintOf(listing.key)) && fits(listing.key.length))
          listings.push(listing);
      }),
    );
  }
  const [ofDeadlines = [], ofFields = []] = ranges;
  if (ofDeadlines.length + ofFields.length > 0) {
    yield* gapsOf(records, (place) => {
      const record = recordAt(place);
      const isUnlisted = mayHold(ofDeadlines, record.deadlineMs) || mayHold(ofFields, listedMsOf(record));
      if (isUnlisted && fits(place.keyLength)) unlistedKeys.push(place.key(records.pages));
    });
  }
  return nameBytes > nameBytesMax ? null : { database: number, keys, ranges, dataBytes: null, listings, unlistedKeys };
}

/** With the keys that are readable now, and the ranks that its gaps have now; null if one of those is gone. */
export function currentLoss(loss: Loss<Gap>, { records, deadlines, fieldDeadlines }: Database): Loss<Gap> | null {
  const trees = [deadlines.tree, fieldDeadlines.tree];
  const ranges = loss.ranges.map((gaps, at) => gaps.flatMap((gap) => (trees[at] ? sameGapsIn(trees[at], gap) : [])));
  return ranges.flat().length === loss.ranges.flat().length
    ? { ...loss, ranges, keys: findCut(records, loss.keys.intervals) }
    : null;
}

function sameGapsIn(tree: Tree, { from, page }: Gap): readonly Gap[] {
  const found: Gap[] = [];
  const gap = (each: Gap): void => {
    if (each.page.number === page.number && each.page.stamp === page.stamp) found.push(each);
  };
  readAtOnce(
    tree.pages,
    walkTree(tree, { ...from, skip: 0 }, { gap, record: ({ order }) => found.length === 0 && order === from.order }),
  );
  return found;
}

function* gapsOf(tree: Tree | Table, visit: (place: Place) => void): Reading<Gap[]> {
  const gaps: Gap[] = [];
  yield* walkRecords(tree, TREE_START, {
    gap: (gap) => gaps.push(gap),
    record: (place) => {
      visit(place);
      return true;
    },
  });
  return gaps;
}

function mayHold(gaps: readonly Gap[], order: number | null): boolean {
  return order !== null && gaps.some(({ from, to }) => from.order <= orderOf(order) && orderOf(order) <= (to?.order ?? Infinity));
}
