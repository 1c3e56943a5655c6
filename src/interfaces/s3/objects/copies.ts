/** Counts the copies of chunks (rule S26). Blobs are grouped by their holders, so counting reads only a few rows. */
import type { SpaceView } from '../../../base/space.ts';
import { GROUP_KEY_LENGTH, holdersOf } from './blobs.ts';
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

/**
 * Chunks that no majority of the other voters holds. They count even if this member isn't one of their holders: it may have the only
 * intact blocks of a damaged file, or files under its former ID.
 */
export function lackingCopiesWithout(view: SpaceView, voters: readonly string[], member: string): number {
  const others = voters.filter((id) => id !== member);
  return lackingCopies(view, others);
}

/** `lost`: no member has an intact copy of one of the blobs. `reduced`: one of them is not on a majority of the voters. */
export type Redundancy = 'full' | 'reduced' | 'lost';

export function redundancyOf(
  view: SpaceView,
  blobs: readonly Pick<Blob, 'id'>[],
  voters: readonly string[],
  members: readonly string[],
): Redundancy {
  const copies = blobs.map(({ id }) => holdersOf(view, id) ?? []);
  if (copies.some((holders) => !members.some((id) => holders.includes(id)))) return 'lost';
  return copies.every((holders) => hasMajority(holders, voters)) ? 'full' : 'reduced';
}

export interface PlacedBlob extends Blob {
  /** Pass it to `blobsMissingOn` to continue after this blob. */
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
