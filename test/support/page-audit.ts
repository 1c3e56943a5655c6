/** Rule S31: every page is reachable exactly once, or held for a pin, or free. */
import { reachableFrom } from '../../src/pages/references.ts';
import type { Reference } from '../../src/pages/layout.ts';
import type { Pages } from '../../src/pages/pages.ts';
import { rootsOf } from '../../src/store/checkpoint.ts';
import type { StateMachine } from '../../src/store/state-machine.ts';

/** Returns what is wrong. The pages must have no journal with changes, and their store no other version with pages of its own. */
export function pageProblems(pages: Pages, roots: readonly Reference[], pins: number): string[] {
  const [seen, problems] = [new Set<number>(), new Array<string>()];
  for (const { number } of reachableFrom(pages, [...roots, ...pages.garbage.list()])) {
    if (seen.has(number)) problems.push(`page ${number} is reached twice`);
    if (!pages.owns(number)) problems.push(`page ${number} is reached, but was replaced`);
    seen.add(number);
  }
  const { own, held, pins: found } = pages.counts;
  if (own !== seen.size) problems.push(`${own - seen.size} pages are not reached`);
  if (pages.store.allocator.count !== own + held)
    problems.push(`${pages.store.allocator.count - own - held} pages have no owner`);
  if (found !== pins) problems.push(`${found} pins are left instead of ${pins}`);
  if (found === 0 && held > 0) problems.push(`${held} pages are held without a pin`);
  return problems;
}

/** The same for a state without drafts. */
export function stateProblems(state: StateMachine, pins = 0): string[] {
  const keyspace = state.offlineKeyspace;
  keyspace.settle();
  return pageProblems(keyspace.pages, rootsOf(keyspace), pins);
}
