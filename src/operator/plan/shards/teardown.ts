/** Deletes members together with their data: those of a removed shard (S25), or all before a restore in place (S29). */
import type { RetainedVolume } from '../../../api/storage-cluster.ts';
import { listOf } from '../../status/text.ts';
import type { Step } from '../step.ts';

export interface Remnant {
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  /** Kubernetes is already deleting it. */
  readonly isLeaving: boolean;
  /** The volumes that nothing refers to once it is gone. */
  readonly volumes: readonly Pick<RetainedVolume, 'volume' | 'member'>[];
}

export interface Remains {
  readonly statefulSets: readonly Remnant[];
  readonly pods: readonly Remnant[];
  /** Their Deployments. */
  readonly archivers: readonly Remnant[];
  readonly archiverPods: readonly Remnant[];
  readonly claims: readonly Remnant[];
  /** Budgets and policies. */
  readonly children: readonly Remnant[];
  /** Their StorageShards. */
  readonly shards: readonly Remnant[];
}

export interface Teardown {
  /** Independent of each other. */
  readonly steps: readonly Step[];
  /** What follows when these objects are gone. */
  readonly later: readonly Step[];
  /** Null if nothing is left. */
  readonly awaited: string | null;
}

/**
 * Each kind of object is deleted only when the previous one is gone, so that nothing creates it again.
 * - An archiver that outlived its members would report their absence as a failure of the next ones.
 * - A StorageShard goes last. Until then, it prevents a new shard with its number, so that one never finds the old volumes (S25).
 * @param keepsVolumes for good; otherwise they get their original reclaim policy
 */
export function planTeardown(remains: Remains, keepsVolumes: boolean, because: string): Teardown {
  const { statefulSets, pods, archivers, archiverPods, claims, children, shards } = remains;
  const [current, ...rest] = [statefulSets, pods, archivers, archiverPods, claims, children, shards].filter(
    ({ length }) => length > 0,
  );
  const stepsOf = (stage: readonly Remnant[]): readonly Step[] => {
    const type = stage === shards ? 'delete-shard' : 'tear-down';
    return stage.flatMap(({ isLeaving, ...object }) => (isLeaving ? [] : { type, ...object, keepsVolumes, because }));
  };
  if (current === undefined) return { steps: [], later: [], awaited: null };
  const kind = current[0]?.kind;
  const names = current.filter((object) => object.kind === kind).map(({ name }) => name);
  return {
    steps: stepsOf(current),
    later: rest.flatMap(stepsOf),
    awaited: `waiting for the deletion of ${kind} ${listOf(names)}`,
  };
}

export function teardownOfRestore(remains: Remains): Teardown {
  return planTeardown(remains, true, 'the restore in place replaces all members');
}
