/** The fields of a StorageCluster that concern its shards (docs/guides/shards.md). */
import * as z from 'zod';
import { SHARDS_MAX } from './constants.ts';
import { timeField } from './archive-fields.ts';
import { memberId } from './identity.ts';
import { field } from './schema.ts';
import type { DeepReadonly } from './schema.ts';

/** The maximum of `spec.disruptionsMax`. It also bounds the lists in `status.sharding`. */
export const DISRUPTIONS_MAX = 32;

const int32 = { format: 'int32' } as const;
const count = () => z.int().min(0);

export const shardsField = field(
  z.int().min(1).max(SHARDS_MAX).default(1),
  'Number of shards. Each is a group of spec.replicas members that holds a part of the keys. If you change it, the operator moves keys while the cluster stays available. With more than one shard, commands and transactions whose keys are in different slots fail with CROSSSLOT.',
  int32,
);

export const disruptionsMaxField = field(
  z.int().min(1).max(DISRUPTIONS_MAX).optional(),
  'With several shards: how many disruptive changes may run at the same time; 1 by default. Each shard that restarts or removes members counts as one, and so does each move of slots. Repairs of broken members never wait.',
  int32,
);

export const slotsField = field(
  count().optional(),
  'Number of slots that this shard owns, out of 16384. Absent in a cluster with one shard, and while the shard has no leader.',
  int32,
);

export const crossSlotWarningField = field(
  z.string().max(1024).optional(),
  'Present if a running member has received commands with keys in different slots. Such commands fail if there is more than one shard.',
);

const moveSchema = z.object({
  source: field(count(), 'The shard that owns the slots.', int32),
  target: field(count(), 'The shard that receives them.', int32),
  slots: field(count(), 'Number of slots.', int32),
  phase: field(
    z.string().max(32),
    'starting, copying, throttled (writes to these slots are slowed down), sealed (their commands wait for the new owner) or cancelling.',
  ),
  problem: field(z.string().max(1024).optional(), 'Why the last attempt failed. The members keep trying.'),
});

const shardRestoreSchema = z.object({
  shard: field(count(), 'Number of the shard.', int32),
  memberId: field(memberId(), 'ID of the empty member that receives the data.'),
  newClusterId: field(z.string().max(63), 'Cluster ID of the shard.'),
  clusterId: field(z.string().max(63), 'ID of the cluster that wrote the archive.'),
  time: timeField('In a restored cluster: the time that all shards are restored to.'),
  shards: field(count().optional(), 'In a restored cluster: the number of shards that share the data.', int32),
  generation: field(count().optional(), 'For a lost shard: the generation that it starts.', int32),
  owners: field(z.string().optional(), 'For a lost shard: the slots of the running shards.'),
  alsoLost: field(z.array(count()).max(SHARDS_MAX).optional(), 'For a lost shard: the other lost shards.', {
    listType: 'atomic',
  }),
});

const shardingSchema = z.object({
  shards: field(count(), 'Number of shards that exist, including those that are being added or removed.', int32),
  slotsMin: field(count().optional(), 'Slots of the shard with the fewest; absent unless all shards have a leader.', int32),
  slotsMax: field(count().optional(), 'Slots of the shard with the most; absent unless all shards have a leader.', int32),
  slotsLeft: field(count().optional(), 'Approximate number of slots that still have to move; absent if unknown.', int32),
  moves: field(z.array(moveSchema).max(DISRUPTIONS_MAX).optional(), 'The moves of slots that are in progress.', {
    listType: 'atomic',
  }),
  restores: field(z.array(shardRestoreSchema).max(SHARDS_MAX).optional(), 'The shards that are being restored from an archive.', {
    listType: 'atomic',
  }),
  lost: field(z.array(count()).max(SHARDS_MAX).optional(), 'The shards whose members all have new, empty volumes.', {
    listType: 'atomic',
  }),
  disrupted: field(
    z.array(count()).max(DISRUPTIONS_MAX).optional(),
    'The shards that may restart or remove healthy members now. The others wait (spec.disruptionsMax).',
    { listType: 'atomic' },
  ),
});

export const shardingField = field(
  shardingSchema.optional(),
  'Present while the cluster has, or should have, more than one shard. Then the conditions, phase, blockedBy, ready, quorum and version cover all shards. The other fields about members describe shard 0; each further shard has a StorageShard.',
);

export type ShardingStatus = DeepReadonly<z.output<typeof shardingSchema>>;
export type ShardRestoreStatus = DeepReadonly<z.output<typeof shardRestoreSchema>>;
export type MoveStatus = DeepReadonly<z.output<typeof moveSchema>>;
