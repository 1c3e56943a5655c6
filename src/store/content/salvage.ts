/** Removes what can't be read from a keyspace that no member runs, so that the rest can be saved as a snapshot. */
import type { Keyspace } from '../keyspace.ts';
import { applyLoss, removeRanges } from './loss.ts';
import type { ContentGap } from './walk.ts';

/**
 * Afterwards, the keyspace lists no deadlines, and counts its bytes wrongly. A snapshot has neither.
 *
 * @param gaps all that a walk has found
 */
export function cutOut(keyspace: Keyspace, gaps: readonly ContentGap[]): void {
  const everything = [{ rank: 0, count: Infinity }];
  for (const { number: database } of keyspace.databases) {
    const own = gaps.filter(({ part }) => part.database === database);
    const ranges = [own.filter(({ part }) => part.kind === 'keys'), everything, everything];
    if (own.length > 0) applyLoss(keyspace, { database, ranges, slotBytes: new Map(), listings: [], unlistedKeys: [] });
  }
  for (const { tree } of keyspace.spaces.stored())
    removeRanges(
      tree.records,
      gaps.filter(({ part }) => part.tree === tree.records),
    );
  // Databases may be swapped, so this goes for all of them.
  keyspace.mayLack = (position) =>
    gaps.some(({ part, from, to }) => part.kind === 'keys' && from.order <= position && position <= (to?.order ?? Infinity));
  keyspace.settle();
}
