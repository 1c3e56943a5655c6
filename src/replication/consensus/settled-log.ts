/** A log that another protocol has written, in a form that every protocol accepts (rule S23). */
import type { DurableState } from './core.ts';

/**
 * Everything up to `since` was committed under an earlier protocol. Its terms and ballots no longer matter, but some protocols need terms
 * that never decrease. So these entries get the term of the entry that switched protocols.
 */
export function settledLog(state: DurableState, since: number): DurableState {
  const { entries, base, commitIndex = 0 } = state;
  const last = entries.find(({ index }) => index === since);
  if (!last) return state;
  return {
    ...state,
    base: { ...base, term: last.term },
    commitIndex: Math.max(commitIndex, since),
    entries: entries.map((entry) => {
      const { index, kind, payload } = entry;
      return index <= since ? { index, term: last.term, kind, payload } : entry;
    }),
  };
}
