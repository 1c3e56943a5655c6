/**
 * Proves that one state of two sites continues another (rule S28). Counts and terms alone can't: a cluster whose volumes went back in time
 * uses both again, for other entries. But it does so in a new term, and the first entry of every term begins a branch with a new ID.
 *
 * The branches are in the text of `PrimarySite.history`, because release 0.3.0 can't change a record that has further fields:
 * `<name>.<ID>-<last count>.<ID>_<term>`, with numbers in base 36. Only the last branch is open.
 */
import type { PrimarySite } from '../../../base/primary-site.ts';
import type { ChainLink } from './entry.ts';

/** Release 0.3.0 adds the epoch, and accepts 128 characters. Older branches are dropped; at least six remain, including the open one. */
const HISTORY_CHARACTERS_MAX = 114;
const BASE = 36;
const ID_COUNT = BASE ** 6;

export interface SitePosition {
  readonly record: PrimarySite | null;
  readonly link: ChainLink;
}

/** The part that stays the same until a site writes without having all writes of the previous primary. */
export function historyName(record: PrimarySite | null | undefined): string | undefined {
  return record?.history.split('.')[0];
}

export function hasBranchOf({ history }: PrimarySite, term: number): boolean {
  return history.endsWith(`_${term.toString(BASE)}`);
}

/**
 * @param link the last entry before the new branch
 * @param seed differs between two branches that begin at the same entry
 */
export function withBranch(record: PrimarySite, link: ChainLink, term: number, seed: number): PrimarySite {
  const parts = [...endsOf({ record, link })].map(([id, count]) => `${id}-${count.toString(BASE)}`);
  parts.push(`${(seed % ID_COUNT).toString(BASE)}_${term.toString(BASE)}`);
  const history = (): string => [historyName(record), ...parts].join('.');
  while (history().length > HISTORY_CHARACTERS_MAX && parts.length > 1) parts.shift();
  return { ...record, history: history() };
}

/** Whether `later` has every entry of `earlier`. False also if that is unknown. */
export function continues(later: SitePosition, earlier: SitePosition): boolean {
  const id = openBranch(earlier);
  if (id === null || historyName(later.record) !== historyName(earlier.record)) return false;
  return (endsOf(later).get(id) ?? -1) >= earlier.link.count;
}

/** The ID of the branch with the last entry. Null after a leader of release 0.3.0, which begins none. */
function openBranch({ record, link }: SitePosition): string | null {
  return record && hasBranchOf(record, link.term) ? (/\.(\w+)_\w+$/.exec(record.history)?.[1] ?? null) : null;
}

/** The count of the last entry of each branch, oldest first. */
function endsOf(position: SitePosition): ReadonlyMap<string, number> {
  const closed = [...(position.record?.history ?? '').matchAll(/\.(\w+)-(\w+)/g)];
  const ends = new Map(closed.map(([, id = '', count = '']) => [id, Number.parseInt(count, BASE)]));
  const open = openBranch(position);
  return open === null ? ends : ends.set(open, position.link.count);
}
