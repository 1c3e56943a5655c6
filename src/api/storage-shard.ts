/**
 * The StorageShard resource: the identity and the status of one shard of a StorageCluster. Only the operator writes it. Shard 0 has
 * none, because the StorageCluster has its status.
 */
import * as z from 'zod';
import { SHARDS_MAX } from './constants.ts';
import { resourceDefinition, structuralSchema } from './custom-resource-definition.ts';
import type { JsonObject } from './custom-resource-definition.ts';
import { clusterId } from './identity.ts';
import { field } from './schema.ts';
import type { DeepReadonly } from './schema.ts';
import { storageClusterStatusSchema } from './storage-cluster-status.ts';

export const STORAGE_SHARD_NAMES = { kind: 'StorageShard', plural: 'storageshards', shortName: 'stsh' } as const;

const storageShardSpecSchema = field(
  z.object({
    cluster: field(z.string().min(1).max(253), 'Name of the StorageCluster.'),
    shard: field(
      z
        .int()
        .min(1)
        .max(SHARDS_MAX - 1),
      'Number of the shard.',
      { format: 'int32' },
    ),
    clusterId: field(clusterId(), 'ID that its members write to their volumes. A shard that is added again gets a new one.'),
    removing: field(z.boolean().optional(), 'True once the shard owns no slots, and its pods and claims are being deleted.'),
  }),
  'The identity of the shard. Only the operator writes it; all settings are in the StorageCluster.',
  {
    rules: [
      {
        rule: 'self.cluster == oldSelf.cluster && self.shard == oldSelf.shard && self.clusterId == oldSelf.clusterId',
        message: 'cluster, shard and clusterId cannot be changed',
        reason: 'FieldValueForbidden',
      },
      {
        rule: '!has(oldSelf.removing) || !oldSelf.removing || has(self.removing) && self.removing',
        message: 'removing cannot be undone: the volumes of the shard may already be deleted',
        reason: 'FieldValueForbidden',
      },
    ],
  },
);
export type StorageShardSpec = DeepReadonly<z.output<typeof storageShardSpecSchema>>;

/** Fields of a StorageCluster's status that concern all its shards. */
export const CLUSTER_WIDE_STATUS = {
  operator: true,
  selector: true,
  tls: true,
  backup: true,
  restore: true,
  sites: true,
  hibernation: true,
  restoreInPlace: true,
  restoreDrill: true,
  binding: true,
  interfaces: true,
  storage: true,
  localReads: true,
  users: true,
  sharding: true,
  crossSlotWarning: true,
  sentinelWarning: true,
  networkPolicyWarning: true,
  volumeWarning: true,
  autoscale: true,
  founding: true,
  keptVolumes: true,
} as const;

export function storageShardDefinition(): JsonObject {
  const status = field(
    storageClusterStatusSchema.omit(CLUSTER_WIDE_STATUS),
    'The observed state, with the same fields as in a StorageCluster. observedGeneration refers to the StorageCluster.',
  );
  const properties = {
    apiVersion: { description: 'Version of this resource.', type: 'string' },
    kind: { description: `${STORAGE_SHARD_NAMES.kind}.`, type: 'string' },
    metadata: { type: 'object' },
    spec: structuralSchema(storageShardSpecSchema),
    status: structuralSchema(status),
  };
  const description = 'A further shard of a StorageCluster. The operator creates and deletes it according to spec.shards.';
  return resourceDefinition(STORAGE_SHARD_NAMES, {
    additionalPrinterColumns: [
      { name: 'Ready', type: 'string', jsonPath: '.status.ready' },
      { name: 'Leader', type: 'string', jsonPath: '.status.leader' },
      { name: 'Slots', type: 'integer', jsonPath: '.status.slots' },
      { name: 'Version', type: 'string', jsonPath: '.status.version' },
      { name: 'Phase', type: 'string', jsonPath: '.status.phase' },
      { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
    ],
    schema: { openAPIV3Schema: { description, type: 'object', properties, required: ['spec'] } },
    subresources: { status: {} },
  });
}
