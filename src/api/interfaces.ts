/** The APIs that a StorageCluster serves besides the Redis protocol. Their names and keys are in shard 0, so only its members serve them. */
import * as z from 'zod';
import { MASTER_NAME, MASTER_NAMES_MAX } from './constants.ts';
import { field, objectName } from './schema.ts';
import type { DeepReadonly, ValidationRule } from './schema.ts';

export const INTERFACE_NAMES = ['s3', 'etcd'] as const;
export type InterfaceName = (typeof INTERFACE_NAMES)[number];

const interfaceSpec = z.object({ enabled: field(z.boolean().optional(), 'Whether the members serve this API.') });

const etcdSpec = interfaceSpec.extend({
  clientCASecretName: field(
    objectName().optional(),
    'Secret whose key ca.crt has the certificate authorities for client certificates. A client with such a certificate needs no password: its common name is its user. Changing the content of the Secret needs no restart.',
  ),
});

const sentinelSpec = interfaceSpec.extend({
  masterNames: field(
    z
      .array(
        z
          .string()
          .max(128)
          .regex(new RegExp(`^${MASTER_NAME}$`)),
      )
      .min(1)
      .max(MASTER_NAMES_MAX)
      .optional(),
    'The names of the master that applications use; mymaster by default. Most clients work with any name, but redis-py needs its name here.',
    { listType: 'atomic' },
  ),
});

export const interfacesField = field(
  z
    .object({
      s3: field(
        interfaceSpec.optional(),
        'Object storage with the S3 API, on port 9000. Once it is enabled, it cannot be disabled.',
      ),
      etcd: field(etcdSpec.optional(), 'A versioned key-value store with the etcd API, on port 2379.'),
      sentinel: field(
        sentinelSpec.optional(),
        'The Sentinel protocol on port 26379, for applications that are configured for Redis Sentinel. They read from replicas on port 6381.',
      ),
    })
    .optional(),
  'APIs besides the Redis protocol. The members of shard 0 serve them, with the passwords and the TLS mode of Redis clients. A change restarts these members one at a time. All shards store the content of objects, so enabling s3 restarts their members, too.',
);

interface SpecWithInterfaces {
  readonly interfaces?: DeepReadonly<z.output<typeof interfacesField>>;
}

export function interfacesOf({ interfaces }: SpecWithInterfaces): readonly InterfaceName[] {
  return INTERFACE_NAMES.filter((name) => interfaces?.[name]?.enabled === true);
}

/** Sentinel only leads to the Redis protocol. It has no data of its own, so it isn't among INTERFACE_NAMES. */
export function sentinelPortsOf({ interfaces }: SpecWithInterfaces): readonly ('sentinel' | 'replica')[] {
  return interfaces?.sentinel?.enabled === true ? ['sentinel', 'replica'] : [];
}

function isEnabled(name: InterfaceName, spec = 'self'): string {
  const path = `${spec}.interfaces.${name}`;
  return `(has(${spec}.interfaces) && has(${path}) && has(${path}.enabled) && ${path}.enabled)`;
}

/** Rules for the whole spec. */
export const interfaceRules: readonly ValidationRule[] = [
  {
    rule: `!${isEnabled('etcd')} || self.replication.protocol != 'PrimaryReplica'`,
    message:
      'interfaces.etcd cannot be used with the protocol PrimaryReplica: a failover could lose revisions that clients have seen',
    reason: 'FieldValueForbidden',
    fieldPath: '.interfaces.etcd',
  },
  {
    rule: `!${isEnabled('etcd')} || !has(self.interfaces.etcd.clientCASecretName) || (self.auth.enabled && self.tls.clients != 'Disabled')`,
    message: 'interfaces.etcd.clientCASecretName requires auth.enabled, and tls.clients must be AcceptBoth or Require',
    reason: 'FieldValueForbidden',
    fieldPath: '.interfaces.etcd.clientCASecretName',
  },
  {
    rule: `!${isEnabled('s3')} || self.replication.protocol != 'PrimaryReplica'`,
    message:
      'interfaces.s3 cannot be used with the protocol PrimaryReplica: a failover could bring back objects whose content was deleted',
    reason: 'FieldValueForbidden',
    fieldPath: '.interfaces.s3',
  },
  {
    rule: `!${isEnabled('s3', 'oldSelf')} || ${isEnabled('s3')}`,
    message: 'interfaces.s3 cannot be disabled: the members would stop repairing the content of objects',
    reason: 'FieldValueForbidden',
    fieldPath: '.interfaces.s3',
  },
];

export const endpointsField = field(
  z
    .object({
      s3: field(z.string().max(320).optional(), 'URL of the S3 API inside Kubernetes.'),
      etcd: field(z.string().max(320).optional(), 'URL of the etcd API inside Kubernetes.'),
    })
    .optional(),
  'Addresses of the APIs in spec.interfaces. Each appears once a ready member serves it.',
);

const count = (description: string) => field(z.int().min(0), description, { format: 'int64' });
const diskBytes = (description: string) => field(z.int().min(0).optional(), description, { format: 'int64' });

const s3Status = z.object({
  buckets: count('Number of buckets.'),
  objects: count('Number of objects in all buckets.'),
  uploads: count('Number of multipart uploads in progress.'),
  contentBytes: count('Size of one copy of the content of objects and uploads, in all shards together.'),
  memoryBytes: count('Size of the names, and of small objects. It counts towards spec.limits.dataBytesMax.'),
  chunksLackingCopies: count('Number of chunks that are not on a majority of the voters, including the lost ones.'),
  chunksLost: count('Number of chunks of which no member has an intact copy.'),
  freeBytes: diskBytes('Room for more objects on the fullest volume, after the reserve for the log.'),
  volumeUsedBytes: diskBytes('Used space on that volume, including the log and the snapshots.'),
  volumeBytes: diskBytes('Size of that volume.'),
});

const etcdStatus = z.object({
  keys: count('Number of keys.'),
  revision: count('Current revision.'),
  compactedRevision: count('Oldest revision that clients can read or watch; 0 before the first compaction.'),
  leases: count('Number of leases.'),
  watches: count('Number of watches on all members that answered.'),
  memoryBytes: count('Size of the keys, values and their history. It counts towards spec.limits.dataBytesMax.'),
});

export const interfacesStatusField = field(
  z
    .object({
      s3: field(s3Status.optional(), 'The data of the S3 API.'),
      etcd: field(etcdStatus.optional(), 'The data of the etcd API; also present if it has keys but is not enabled.'),
    })
    .optional(),
  'What the APIs in spec.interfaces stored at observedAt; absent while no leader is confirmed. While clients write, the numbers are refreshed about once a minute.',
);
