/** `status.localReads`: who holds a lease, and what that saves. */
import * as z from 'zod';
import type { NodeStatus } from './node-status.ts';
import { field } from './schema.ts';

/** The status has a limited size. The metrics cover every member. */
const HOLDERS_MAX = 128;

const localReads = z.object({
  leaseHolders: field(
    z.array(z.string().max(253)).max(HOLDERS_MAX),
    `Members that hold a lease, at most ${HOLDERS_MAX}. A follower has one only while clients read through it.`,
    { listType: 'atomic' },
  ),
  percent: field(
    z.int().min(0).max(100).optional(),
    'Share of the reads in one minute that needed no round trip between members; absent if there were no reads.',
    { format: 'int32' },
  ),
});

export type LocalReadsStatus = Readonly<z.output<typeof localReads>>;

export const localReadsField = field(
  localReads.optional(),
  'With spec.replication.reads: Lease, the leases and reads in all shards at observedAt. Changes appear within about a minute.',
);

/** Undefined if no member uses leases. */
export function localReadsOf(members: readonly NodeStatus[]): LocalReadsStatus | undefined {
  const reports = members.flatMap(({ name, reads }) => (reads ? { name, ...reads } : []));
  if (reports.length === 0) return undefined;
  const sum = (count: 'all' | 'local'): number => reports.reduce((total, each) => total + each[count], 0);
  return {
    leaseHolders: reports.flatMap(({ name, holdsLease }) => (holdsLease ? name : [])).slice(0, HOLDERS_MAX),
    ...(sum('all') > 0 && { percent: Math.min(100, Math.floor((100 * sum('local')) / sum('all'))) }),
  };
}
