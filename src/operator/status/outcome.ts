/** The outcome of a plan, as far as status reports it. */
import type { BootstrapStatus, StorageClusterStatus } from '../../api/storage-cluster.ts';
import type { Gate } from '../plan/proposal.ts';

/** Stored explicitly, never derived: volumes of replaced members, the orders to replace them, and a change of all volumes. */
export type WrittenLists = Pick<StorageClusterStatus, 'retainedVolumes' | 'replaceRequests' | 'volumeChange'>;

export interface Outcome {
  /** The operator that manages the cluster; null if it has no name. */
  readonly operator: string | null;
  /** Identity and initial members that were written to status while executing the plan (S6); null: none. */
  readonly recorded: {
    readonly clusterId: NonNullable<StorageClusterStatus['clusterId']>;
    readonly generation: NonNullable<StorageClusterStatus['generation']>;
    readonly bootstrap: BootstrapStatus | null;
  } | null;
  /** Lists that were written to status while executing the plan (S9); absent: unchanged. */
  readonly written: WrittenLists;
  /** A transfer to the preferred zone was requested, with whatever result. */
  readonly triedLeaderZone?: boolean;
  /** Why steps had to wait. */
  readonly blockedBy: readonly Gate[];
  /** The failed step and its error, unless the next reconcile will resolve it. */
  readonly failure: string | null;
}

export const NOTHING_DONE: Outcome = { operator: null, recorded: null, written: {}, blockedBy: [], failure: null };
