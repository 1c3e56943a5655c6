/** Removes what can't be read from a keyspace that no member runs, so that the rest can be saved as a snapshot. */
import type { Keyspace } from '../keyspace.ts';
import { applyLoss } from './loss.ts';
import type { ContentGap } from './walk.ts';
import { cutFor } from './find-loss.ts';
import { removeRanks } from '../../pages/remove-ranks.ts';

/**
 * Afterwards, the keyspace lists no deadlines. A snapshot has no such list.
 *
 * @param gaps all that a walk has found
 */
export function cutOut(keyspace: Keyspace, gaps: readonly ContentGap[]): void {
  const everything = [{ rank: 0, count: Infinity }];
  for (const { number: database, records } of keyspace.databases) {
    const own = gaps.filter(({ part }) => part.database === database);
    const keys = cutFor(records, own);
    if (own.length > 0)
      applyLoss(keyspace, { database, keys, ranges: [everything, everything], dataBytes: null, listings: [], unlistedKeys: [] });
  }
  for (const { tree } of keyspace.spaces.stored())
    removeRanks(
      tree.records,
      gaps.filter(({ part }) => part.tree === tree.records),
    );
  // Databases may be swapped, so this goes for all of them.
  keyspace.mayLack = (position) =>
    gaps.some(({ part, from, to }) => part.kind === 'keys' && from.order <= position && position <= (to?.order ?? Infinity));
  keyspace.settle();
}
