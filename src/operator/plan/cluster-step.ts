/** The steps that concern a cluster as a whole, or that outlast the members of a shard. None of them disrupts members that serve. */
import type { HibernationStatus } from '../../api/archive-fields.ts';
import type { RestoreInPlaceStatus } from '../../api/restore-fields.ts';
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import type { RenderedObject } from '../render/applied.ts';
import type { CompanionNoun } from '../render/companions.ts';
import type { StatusHolder } from '../shard.ts';
import type { EmptyShardCall } from './backups/shard-restores.ts';
import type { ShardCall } from './shards/slot-moves.ts';
import type { Remnant } from './shards/teardown.ts';

export type MemberCall = (ShardCall & { readonly member: string }) | EmptyShardCall;

export type ClusterAction =
  | MemberCall
  /** `clusterId` null: the executor chooses a new one. */
  | { readonly type: 'add-shard'; readonly shard: number; readonly clusterId: string | null }
  /** `remove-shard` records the decision in the StorageShard. */
  | { readonly type: 'own-shard' | 'remove-shard'; readonly shard: number; readonly name: string; readonly uid: string }
  /** Settle the reclaim policy of the volumes, then delete the object. That of `delete-shard` is a StorageShard. */
  | ({ readonly type: 'tear-down' | 'delete-shard'; readonly keepsVolumes: boolean } & Omit<Remnant, 'isLeaving'>)
  /** `uid` null: it must not exist yet. */
  | {
      readonly type: 'apply-companion';
      readonly noun: CompanionNoun;
      readonly object: RenderedObject;
      readonly uid: string | null;
    }
  | {
      readonly type: 'delete-companion';
      readonly noun: CompanionNoun;
      readonly kind: string;
      readonly name: string;
      readonly uid: string;
    }
  /** These only succeed if the resource is unchanged. */
  | { readonly type: 'forget-template'; readonly holder: StatusHolder }
  | { readonly type: 'record-hibernation'; readonly hibernation: HibernationStatus | undefined }
  | { readonly type: 'record-autoscale'; readonly decisions: NonNullable<StorageClusterStatus['autoscale']> }
  | {
      readonly type: 'record-restore';
      /** Undefined: the request was withdrawn. */
      readonly restore: RestoreInPlaceStatus | undefined;
      /** The old members are gone. From now on, the cluster is created like a new one (`parseStorageCluster`). */
      readonly erasesIdentity: boolean;
    };
