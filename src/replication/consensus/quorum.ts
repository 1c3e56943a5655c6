/** Quorum arithmetic, independent of the protocol. */
import { assert } from '../../base/assert.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Configuration } from './core.ts';

/** The smallest majority of `voters`: 1 of 1, 2 of 2, 2 of 3, 3 of 4, 3 of 5. */
export function quorumSize(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** Configurations never change, and a leader counts votes after each event. */
const votersOf = new WeakMap<Configuration, readonly MemberId[]>();

export function voterIds(configuration: Configuration): readonly MemberId[] {
  const known = votersOf.get(configuration);
  if (known) return known;
  const voters = configuration.members.filter((member) => member.role === 'voter').map((member) => member.id);
  votersOf.set(configuration, voters);
  return voters;
}

/** True if `has` returns true for a majority of the voters. An empty configuration has no quorum. */
export function isQuorum(configuration: Configuration, has: (id: MemberId) => boolean): boolean {
  const voters = voterIds(configuration);
  if (voters.length === 0) return false;
  let count = 0;
  for (const id of voters) if (has(id)) count += 1;
  return count >= quorumSize(voters.length);
}

/** The highest value that a majority has reached, such as the commit index from match indexes (Raft paper §5.3). */
export function quorumValue(values: readonly number[]): number {
  assert(values.length > 0, 'a quorum value needs at least one voter');
  // For a handful of values, counting is several times faster than sorting.
  let highest = Number.NEGATIVE_INFINITY;
  for (const value of values) {
    let reached = 0;
    for (const other of values) if (other >= value) reached += 1;
    if (reached >= quorumSize(values.length) && value > highest) highest = value;
  }
  return highest;
}
