/** How many copies the chunks have (rule S26). There are few groups, so these counts take no time. */
import type { SpaceView } from '../shared/space.ts';
import { GROUP_KEY_LENGTH } from './blobs.ts';
import { rowsOf } from './records.ts';
import type { Blob, Group } from './records.ts';

export function hasMajority(holders: readonly string[], voters: readonly string[]): boolean {
  return 2 * voters.filter((id) => holders.includes(id)).length > voters.length;
}

export function sumOver(view: SpaceView, what: 'chunks' | 'bytes', selects: (group: Group) => boolean = () => true): number {
  return [...rowsOf(view, 'groups')].reduce((sum, [, group]) => sum + (selects(group) ? group[what] : 0), 0);
}

/** Chunks that no majority of the voters holds. */
export function lackingCopies(view: SpaceView, voters: readonly string[]): number {
  return sumOver(view, 'chunks', ({ holders }) => !hasMajority(holders, voters));
}

/** Chunks of this member that no majority of the other voters holds. */
export function lackingCopiesWithout(view: SpaceView, voters: readonly string[], member: string): number {
  const others = voters.filter((id) => id !== member);
  return sumOver(view, 'chunks', ({ holders }) => holders.includes(member) && !hasMajority(holders, others));
}

export interface PlacedBlob extends Blob {
  /** Where `blobsMissingOn` continues after this blob. */
  readonly cursor: string;
}

/** The blobs that this member doesn't hold, after a cursor or ''. Don't change the tables during the iteration. */
export function* blobsMissingOn(view: SpaceView, member: string, after: string): Generator<PlacedBlob, void, undefined> {
  for (const [group, { holders }] of rowsOf(view, 'groups', '', after.slice(0, GROUP_KEY_LENGTH))) {
    if (holders.includes(member)) continue;
    for (const [cursor, size] of rowsOf(view, 'placement', group, after > group ? `${after}\0` : group))
      yield { id: cursor.slice(GROUP_KEY_LENGTH), size, cursor };
  }
}
