/** The state of a whole cluster as observed in one reconcile. Immutable. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { PodTemplateSpec } from '../../system/kubernetes/objects.ts';
import type { RenderedObject } from '../render/applied.ts';
import type { CompanionNoun } from '../render/companions.ts';
import type { Shard } from '../shard.ts';
import type { ChildObservation, Observation } from './observation.ts';
import type { SharedObjects } from './shared/shared-observation.ts';
import type { ShardingObservation } from './shards/sharding.ts';
import type { Remains } from './shards/teardown.ts';

export interface ClusterObservation {
  readonly cluster: StorageCluster;
  readonly shared: SharedObjects;
  /** In order, starting with shard 0. Empty while a restore in place leaves the cluster without members. */
  readonly shards: readonly Observation[];
  /** Null if shard 0 is alone, and will stay alone. */
  readonly sharding: SeveralShards | null;
  readonly companions: CompanionsObservation;
  /** Enough time has passed since the last transfer that placed a leader. */
  readonly mayMoveLeaders?: boolean;
  /** Only while a restore in place deletes the members. */
  readonly remains?: Remains | undefined;
}

export interface ShardList extends Pick<ShardingObservation, 'lost' | 'unowned' | 'taken'> {
  /** In order, starting with shard 0. */
  readonly shards: readonly Shard[];
  /** Those that are being deleted. They are not in `shards`. */
  readonly removing: readonly Shard[];
}

export interface SeveralShards {
  readonly list: ShardList;
  /** Of the first shards in `list.removing`, by number. */
  readonly remains: ReadonlyMap<number, Remains>;
}

export interface CompanionsObservation {
  /** The archivers and the link, each with those of its objects that are not in their desired state. */
  readonly companions: readonly { readonly noun: CompanionNoun; readonly objects: readonly CompanionObject[] }[];
  /** The members' last healthy template, from which theirs is derived. */
  readonly provenTemplate?: PodTemplateSpec;
  /** Why Kubernetes creates no pods for their Deployments. */
  readonly rejections: readonly string[];
  /** Why they could not be read. */
  readonly failure: string | null;
}

export interface CompanionObject extends ChildObservation {
  readonly wanted: RenderedObject | null;
}

export const NO_COMPANIONS: CompanionsObservation = { companions: [], rejections: [], failure: null };
