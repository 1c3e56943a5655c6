/**
 * What a new ballot must propose for the slots that older ballots left open. If a majority reports values for a slot, the value
 * with the newest ballot may have been chosen, so it is proposed again. A slot without a reported value gets a no-op.
 *
 * A leader proposes new values only after the last slot for which its majority reported one. So a value whose ballot is older
 * than the term of a value before it was never chosen, and is skipped. Otherwise, an old write that reached only a minority could
 * reappear after newer ones.
 */
import { EMPTY_CONFIGURATION, decodeConfiguration } from '../configuration.ts';
import type { Configuration, Entry } from '../core.ts';
import { ballotOf, withBallot } from './slots.ts';

const NO_PAYLOAD = new Uint8Array(0);

/** The term is 0, so the entry is the same no matter which leader fills the gap. */
function noopAt(index: number, ballot: number): Entry {
  return { index, term: 0, kind: 'noop', payload: NO_PAYLOAD, ballot };
}

/** Returns the one of two values for the same slot that may have been chosen. */
export function newerOf(left: Entry | undefined, right: Entry): Entry {
  return left && ballotOf(left) >= ballotOf(right) ? left : right;
}

/**
 * @param found the newest reported value of each slot
 * @param after the slot before the first open one
 * @param lastTerm term of the value there
 */
export function adopt(found: ReadonlyMap<number, Entry>, after: number, lastTerm: number, ballot: number): Entry[] {
  const adopted: Entry[] = [];
  let newestTerm = lastTerm;
  for (const index of [...found.keys()].filter((slot) => slot > after).sort((left, right) => left - right)) {
    const value = found.get(index);
    if (!value || ballotOf(value) < newestTerm) continue;
    for (let gap = after + adopted.length + 1; gap < index; gap += 1) adopted.push(noopAt(gap, ballot));
    adopted.push(withBallot(value, ballot));
    newestTerm = Math.max(newestTerm, value.term);
  }
  return adopted;
}

/** The last configuration among these values, or `before` if there is none. */
export function latestConfiguration(values: readonly Entry[], before: Configuration = EMPTY_CONFIGURATION): Configuration {
  const latest = values.findLast(({ kind }) => kind === 'configuration');
  return latest ? decodeConfiguration(latest.payload) : before;
}
