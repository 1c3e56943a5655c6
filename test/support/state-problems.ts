import { readOwned } from '../../src/storage/pages/ownership.ts';
import type { Pages } from '../../src/storage/pages/pages.ts';
import type { Reading } from '../../src/storage/pages/walk.ts';
import { walkContent } from '../../src/storage/keyspace/content/walk.ts';
import type { StateMachine } from '../../src/storage/keyspace/state-machine.ts';

/** What a walk finds, and pages or pins that were leaked. The store must have no other version with pages of its own. */
export function pageProblems(
  pages: Pages,
  walk: (gap: (bad: { reason: string }) => void) => Reading<unknown>,
  pins: number,
): string[] {
  const found: string[] = [];
  const { unreached, problems } = readOwned(
    pages,
    walk(({ reason }) => found.push(reason)),
  );
  const { own, held, pins: left } = pages.counts;
  const leaks = {
    unreached,
    ownerless: pages.store.allocator.count - own - held,
    pins: left - pins,
    held: left === 0 ? held : 0,
  };
  return [...found, ...problems, ...Object.entries(leaks).flatMap(([name, count]) => (count === 0 ? [] : `${name}: ${count}`))];
}

/** The same for a state without drafts. */
export function stateProblems(state: StateMachine, pins = 0): string[] {
  const keyspace = state.offlineKeyspace;
  keyspace.settle();
  return pageProblems(keyspace.pages, (gap) => walkContent(keyspace, { gap }), pins);
}
