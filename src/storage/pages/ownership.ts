/** Rule S31: each page is reached exactly once. Only a walk through a whole version that doesn't change can tell. */
import { Bitmap } from './bitmap.ts';
import { Page } from './frames.ts';
import { isBare } from './layout.ts';
import type { Pages } from './pages.ts';
import { forEachReference } from './references.ts';
import { readAtOnce } from './walk-reads.ts';
import type { Reading } from './walk.ts';

export interface Ownership<Value> {
  readonly value: Value;
  /** Numbers of pages. Those below a damaged one can't be reached. */
  readonly reached: number;
  readonly garbage: number;
  readonly unreached: number;
  /** What is wrong with the garbage. The walk itself learns of its other bad pages. */
  readonly problems: readonly string[];
}

/**
 * Blocks the thread. The version must not be a fork, and have no uncommitted changes.
 *
 * @param reading a walk from all roots
 * @param onPage for a display of the progress
 */
export function readOwned<Value>(pages: Pages, reading: Reading<Value>, onPage?: () => void): Ownership<Value> {
  const seen = new Bitmap();
  const claim = (number: number): string | null => {
    onPage?.();
    if (!pages.owns(number)) return 'it has been replaced';
    return seen.add(number) ? null : 'it has two owners';
  };
  const value = readAtOnce(pages, reading, claim);
  const reached = seen.count;
  const problems = readAtOnce(pages, walkGarbage(pages, claim));
  return { value, reached, garbage: seen.count - reached, unreached: pages.counts.own - seen.count, problems };
}

/** Nobody needs its content, so damage is no problem. */
function* walkGarbage({ garbage }: Pages, claim: (number: number) => string | null): Reading<string[]> {
  const [stack, target, problems] = [garbage.list(), Page.withMemory(), new Array<string>()];
  for (let page = stack.pop(); page; page = stack.pop()) {
    const problem = claim(page.number);
    if (problem !== null) problems.push(`page ${page.number} is garbage, but ${problem}`);
    else if (!isBare(page.stamp) && (yield { page, siblings: [], target }) === null)
      forEachReference(target, (number, stamp) => stack.push({ number, stamp }));
  }
  return problems;
}
