/**
 * The spec of a StorageCluster. Defaults and rules are defined only here: the API server applies them as CRD defaults and CEL.
 * `parseSpec` adds defaults and rejects values that the operator could not handle, because a resource may have been stored with
 * an older CRD or without validation. Features that this version does not support are rejected with a reason, never ignored.
 */
import * as z from 'zod';
import { DATABASES_MAX, DATABASES_MIN } from '../base/databases.ts';
import { PROTOCOL_CHOICE, PROTOCOL_NAMES } from '../base/protocol-name.ts';
import { READ_MODES, REPLICAS_TO_ACK_MAX, SCRIPT_SECONDS_MAX } from './constants.ts';
import { evictionField, evictionRules } from './eviction-field.ts';
import { clusterId } from './identity.ts';
import { inheritedMetadataField } from './inherited-metadata.ts';
import { interfaceRules, interfacesField } from './interfaces.ts';
import { preferredLeaderZoneField } from './leader-zone.ts';
import { networkPolicyField, serviceField } from './network.ts';
import { podTemplateSchema } from './pod-template.ts';
import { bytes } from './quantity-field.ts';
import { field } from './schema.ts';
import type { DeepReadonly, ValidationRule } from './schema.ts';
import {
  DATA_MEMORY_FRACTION,
  DATA_VOLUME_FRACTION,
  STORAGE_SIZE_MIN,
  VOLUME_BYTES_FIXED,
  VOLUME_BYTES_PER_DATA_BYTE,
} from './sizing.ts';
import { siteRules, sitesField } from './site-fields.ts';
import { backupSettingsSchema, restoreFromSchema } from './archive-fields.ts';
import { restoreInPlaceField } from './restore-fields.ts';
import { tlsSpec } from './tls.ts';
import { passwordSecretRefField, previousPasswordSecondsField, usersField } from './user-fields.ts';
import { autoscaleField } from './autoscale.ts';
import { disruptionsMaxField, shardsField } from './sharding-fields.ts';
import { maintenanceWindowsField } from './maintenance-windows.ts';

export const REPLICA_COUNTS = [1, 3, 5, 7] as const;
export const UPDATE_STRATEGIES = ['Rolling', 'OnDelete', 'Paused'] as const;
export const RETENTION_POLICIES = ['Retain', 'Delete'] as const;
export const IMAGE_PULL_POLICIES = ['Always', 'IfNotPresent', 'Never'] as const;
export const DEFAULT_STORAGE_SIZE = '10Gi';

/** The version is also the image tag, so `+` and build metadata are not allowed. */
const versionPattern = '^[0-9]+\\.[0-9]+\\.[0-9]+(-[0-9A-Za-z.-]+)?$';

const replicaRules: readonly ValidationRule[] = [
  {
    rule: 'self != 0',
    message:
      'replicas must not be 0, because no member would keep the data; to stop all pods and keep their volumes, set spec.hibernate to true',
    reason: 'FieldValueForbidden',
  },
  {
    rule: 'self == 0 || self in [1, 3, 5, 7]',
    message:
      'replicas must be 1, 3, 5 or 7: 4 members tolerate no more failures than 3, and with more than 7, each write waits for too many members',
  },
];

const storageSizeRules: readonly ValidationRule[] = [
  {
    rule: `!isQuantity(self) || quantity(self).compareTo(quantity('${STORAGE_SIZE_MIN}')) >= 0`,
    message: `storage.size must be at least ${STORAGE_SIZE_MIN}: a volume must hold the log, a snapshot, and a reserve of one more snapshot and two log segments`,
  },
];

const storageSchema = z.object({
  size: field(
    bytes().default(DEFAULT_STORAGE_SIZE),
    "Size of each member's volume, such as 10Gi. If you lower it, the members are replaced one at a time, provided that the data fits. By default, the data may fill about 70% of it after compression. Without spec.limits.dataBytesMax, it must be at least 1.2 times the memory limit plus 256Mi.",
    { rules: storageSizeRules },
  ),
  storageClassName: field(
    z.string().min(1).max(253).optional(),
    "StorageClass of the volumes; by default, the cluster's default class. If you change it, the members are replaced one at a time.",
  ),
  volumeAttributesClassName: field(
    z.string().min(1).max(253).optional(),
    'VolumeAttributesClass of the volumes, which sets their IOPS or throughput without a copy or a restart. Needs Kubernetes 1.34 and a driver that supports it. If you remove the field, existing volumes keep the class that they have by then.',
  ),
  retention: field(
    z
      .object({
        whenScaled: field(
          z.enum(RETENTION_POLICIES).default('Retain'),
          'Volumes of members removed by a scale-in. Retain: the volumes are kept; when a later scale-out uses them for new members, their old data is moved aside. Delete: each volume is deleted after its member was removed.',
        ),
        whenDeleted: field(
          z.enum(RETENTION_POLICIES).default('Retain'),
          'What happens to the volumes when this StorageCluster is deleted. Retain: the volumes are kept, and a new StorageCluster can reuse them with spec.adoptClusterId. If the namespace is deleted, they are kept for seven days by default. Delete: the volumes are deleted too.',
        ),
      })
      .prefault({}),
    'What happens to volumes that are no longer in use.',
  ),
});

const canarySchema = z.object({
  steadySeconds: field(
    z.int().min(0).max(3600).default(10),
    'Seconds that the canary must be ready and caught up with the leader before the next member is updated.',
    { format: 'int32' },
  ),
  deadlineSeconds: field(
    z.int().min(30).max(86_400).default(600),
    'Seconds after which the canary is rolled back if it is not healthy. They count from the creation of its pod or from the start of the update, whichever is later.',
    { format: 'int32' },
  ),
});

const featureLevelSchema = z.object({
  soakSeconds: field(
    z.int().min(0).max(2_592_000).optional(),
    'Seconds that all members must run the new version before the feature level is raised; 3600 by default. Until then, you can go back to the previous version.',
    { format: 'int32' },
  ),
  hold: field(
    z.boolean().optional(),
    'If true, the feature level is not raised, so you can still go back to the previous version.',
  ),
});

const protocolRules: readonly ValidationRule[] = [
  {
    rule: `self in [${PROTOCOL_NAMES.map((name) => `'${name}'`).join(', ')}]`,
    message: `replication.protocol must be ${PROTOCOL_CHOICE}`,
    reason: 'FieldValueForbidden',
  },
];

const memoryLimit = 'self.podTemplate.spec.resources.limits.memory';
const memoryBytes = `quantity(${memoryLimit}).asApproximateFloat()`;
const DATA_LIMITS = ['dataBytesMax', 'maxDataBytes'] as const;
const isChosen = (name: string): string => `has(self.limits.${name}) && self.limits.${name} != '0'`;
const dataBytes = `(${DATA_LIMITS.map((name) => `${isChosen(name)} ? quantity(self.limits.${name}).asApproximateFloat() : `).join('')}${memoryBytes} * ${DATA_MEMORY_FRACTION})`;
const areQuantities = `isQuantity(self.storage.size) && isQuantity(${memoryLimit}) && ${DATA_LIMITS.map((name) => `(!has(self.limits.${name}) || isQuantity(self.limits.${name}))`).join(' && ')}`;
const hasDataLimit = `(${DATA_LIMITS.map(isChosen).join(' || ')})`;
const hasPages = "!has(self.version) || !self.version.matches('^0[.][1-4][.]')";
const volumeMin = `${dataBytes} * ${VOLUME_BYTES_PER_DATA_BYTE}.0 + ${VOLUME_BYTES_FIXED}.0`;

const specRules: readonly ValidationRule[] = [
  {
    rule: '!has(self.auth.passwordSecretRef) || self.auth.enabled',
    message: 'auth.passwordSecretRef requires auth.enabled',
    fieldPath: '.auth.passwordSecretRef',
  },
  {
    rule: '!has(self.users) || size(self.users) == 0 || self.auth.enabled',
    message: 'users require auth.enabled: without it, every client has all permissions',
    fieldPath: '.users',
  },
  {
    rule: "!has(self.replication.minReplicasToAck) || self.replication.minReplicasToAck == 0 || self.replication.protocol == 'PrimaryReplica' && self.replication.minReplicasToAck * 2 < self.replicas",
    message:
      'replication.minReplicasToAck only applies to the protocol PrimaryReplica, and must be at most half of the other members',
    fieldPath: '.replication.minReplicasToAck',
  },
  {
    rule: 'has(self.version) != has(self.image)',
    message: "set either spec.version (the tag in the operator's own image repository) or spec.image, but not both",
  },
  {
    rule: `!(${areQuantities}) || ${hasPages} || ${dataBytes} <= ${memoryBytes} * ${DATA_MEMORY_FRACTION}`,
    message:
      'limits.dataBytesMax must be at most 40% of podTemplate.spec.resources.limits.memory: all members hold the same data and would run out of memory at the same time',
    fieldPath: '.limits.dataBytesMax',
  },
  {
    rule: `!(${areQuantities}) || ${hasDataLimit} && (${hasPages}) || quantity(self.storage.size).asApproximateFloat() >= ${volumeMin}`,
    message:
      'storage.size is too small for the data: it must be at least three times limits.dataBytesMax (by default 40% of the memory limit) plus 256Mi, to hold the snapshot, the log and the reserve',
    fieldPath: '.storage.size',
  },
  {
    rule: `!has(self.version) || !self.version.matches('^0[.][1-6][.]') || !(${areQuantities}) || !${hasDataLimit} || ${dataBytes} <= quantity(self.storage.size).asApproximateFloat() * ${DATA_VOLUME_FRACTION}`,
    message: 'storage.size is too small for the data: up to version 0.6, limits.dataBytesMax can be at most 40% of it',
    fieldPath: '.storage.size',
  },
  {
    rule: "!has(self.limits.dataBytesMax) || self.limits.dataBytesMax != '0' || !has(self.version) || !self.version.matches('^0[.][1-6][.]')",
    message: 'limits.dataBytesMax can only be 0 from version 0.7.0 on',
    fieldPath: '.limits.dataBytesMax',
  },
  ...interfaceRules,
  ...evictionRules,
];

export const storageClusterSpecSchema = field(
  z
    .object({
      replicas: field(
        z.literal(REPLICA_COUNTS).default(3),
        'Number of members in each shard: 1, 3, 5 or 7. The cluster tolerates the failure of fewer than half of them. Each member holds all data of its shard.',
        { rules: replicaRules, omit: ['enum'], type: 'integer', format: 'int32' },
      ),
      shards: shardsField,
      disruptionsMax: disruptionsMaxField,
      autoscale: autoscaleField,
      version: field(
        z.string().min(1).max(64).regex(new RegExp(versionPattern)).optional(),
        "Version that the members run: the tag of an image in the operator's own repository. A change is rolled out to the followers first and to the leader last. Set either this or spec.image.",
        {
          rules: [
            {
              rule: `self.matches('${versionPattern.replaceAll('\\', '\\\\')}')`,
              message:
                "version must be a release such as 0.2.0 or 0.2.0-rc.1: it is the tag of the image in the operator's own repository",
            },
          ],
          omit: ['pattern'],
        },
      ),
      image: field(
        z.string().min(1).max(512).optional(),
        'Image that the members run, with its registry and tag or digest. Set either this or spec.version.',
      ),
      imagePullPolicy: field(z.enum(IMAGE_PULL_POLICIES).default('IfNotPresent'), 'Pull policy of the image.'),
      replication: field(
        z
          .object({
            protocol: field(
              z.enum(PROTOCOL_NAMES).default('Raft'),
              `Protocol that replicates writes: ${PROTOCOL_CHOICE}. With PrimaryReplica, a write is acknowledged once the primary has it on disk, so a failover can lose the last ones. With the others, a majority of the voters must have it. You can change it while the cluster runs.`,
              { rules: protocolRules, omit: ['enum'] },
            ),
            minReplicasToAck: field(
              z.int().min(0).max(REPLICAS_TO_ACK_MAX).optional(),
              'With PrimaryReplica: how many replicas must also have a write on disk before it is acknowledged; 0 by default. With half of the other members, a failover loses nothing.',
              { format: 'int32' },
            ),
            preferredLeaderZone: preferredLeaderZoneField,
            reads: field(
              z.enum(READ_MODES).optional(),
              "How members confirm reads. Quorum (the default): with a round trip. Lease: each member by itself, which is faster, but a read can be stale if a member's clock runs more than 25% faster than another's, or stops while its machine is paused. It has no effect with PrimaryReplica; status.reads shows what the leader uses.",
            ),
          })
          .prefault({}),
        'How writes are replicated.',
      ),
      storage: field(storageSchema.prefault({}), 'The volume of each member.'),
      update: field(
        z
          .object({
            strategy: field(
              z.enum(UPDATE_STRATEGIES).default('Rolling'),
              'Rolling: the operator replaces one pod at a time, the leader last, and only while the other members have a quorum. OnDelete: a pod gets the change when you delete it. Paused: healthy members keep their pods and volumes, and new pods get the previous template, but broken ones still get the change.',
            ),
            canary: field(
              canarySchema.prefault({}),
              'With Rolling, one follower is updated first, as a canary. The other pods are updated only after it has proven to be healthy. If it fails, it is rolled back to the previous template, and the condition Updated gives the reason. The spec stays as it is. Clusters with one member have no canary.',
            ),
            featureLevel: field(
              featureLevelSchema.optional(),
              'When the formats and commands of a new version are activated. From then on, versions that cannot read them are rejected.',
            ),
          })
          .prefault({}),
        'How changes of version, image or podTemplate are rolled out.',
      ),
      maintenanceWindows: maintenanceWindowsField,
      paused: field(
        z.boolean().default(false),
        'If true, the operator changes nothing in this cluster, even if members fail. It only updates the status and the role labels of the pods. The members stay available.',
      ),
      hibernate: field(
        z.boolean().default(false),
        'If true, all pods are deleted, and the cluster is unavailable. Volumes and Services are kept. Set it to false to start all members again.',
      ),
      auth: field(
        z
          .object({
            enabled: field(
              z.boolean().default(true),
              'Whether clients must authenticate (AUTH) with the password in the Secret <name>-client. If false, anyone who can reach port 6379 can read and write. Cannot be changed.',
              {
                rules: [
                  {
                    rule: 'self == oldSelf',
                    message:
                      'auth.enabled cannot be changed: during the rollout, some members would require a password and others would not',
                    reason: 'FieldValueForbidden',
                  },
                ],
              },
            ),
            passwordSecretRef: passwordSecretRefField(
              'Where the password of the default user is. The operator copies it into the Secret <name>-client; by default, it generates one there. Changes restart no pods.',
            ),
            previousPasswordSeconds: previousPasswordSecondsField,
          })
          .prefault({}),
        'Authentication of clients.',
      ),
      users: usersField,
      interfaces: interfacesField,
      service: serviceField,
      networkPolicy: networkPolicyField,
      tls: tlsSpec,
      adoptClusterId: field(
        clusterId().optional(),
        'ID of a deleted cluster whose volumes this StorageCluster reuses. It is in status.clusterId of the deleted StorageCluster, and in the condition Ready of this one. Without it, volumes of another cluster are never touched. Can be changed until status.clusterId is set.',
        {
          rules: [
            {
              rule: "self.matches('^[A-Za-z0-9][A-Za-z0-9._-]*$')",
              message:
                'adoptClusterId must be a cluster ID, as shown in status.clusterId, with only letters, digits, ".", "_" and "-"',
            },
          ],
        },
      ),
      backup: field(
        backupSettingsSchema.optional(),
        'Archives backups and the log continuously, so that you can restore to any time in the recovery window. If the archive already has data when this StorageCluster is created, that data is restored. Changing it restarts no member.',
      ),
      restoreFrom: field(
        restoreFromSchema.optional(),
        'Creates this cluster with the data in an archive, instead of the latest data in spec.backup. It can be corrected until the restore has completed, and removed afterwards, or if it is refused. It has no effect with spec.adoptClusterId.',
      ),
      restoreInPlace: restoreInPlaceField,
      limits: field(
        z
          .object({
            dataBytesMax: field(
              bytes(true).optional(),
              'Maximum size of all keys and values in each member, uncompressed and with overhead. Above it, writes that add data fail with OOM, unless spec.eviction makes room. The default is what the volume holds, and a higher value has no effect. With spec.eviction, the default is what fits into memory, and "0" selects the whole volume. Before version 0.7.0, it must be above 0 and at most 40% of the volume.',
            ),
            clientsMax: field(
              z.int().min(1).max(100_000).optional(),
              'Maximum number of client connections per member; 10000 by default. Further connections get an error and are closed.',
              { format: 'int32' },
            ),
            scriptSecondsMax: field(
              z.int().min(1).max(SCRIPT_SECONDS_MAX).optional(),
              'Seconds after which a script is stopped and its writes are undone; 30 by default, at most 45. The scripts of a transaction get at most 10 together. Other commands wait while a script that can write runs.',
              { format: 'int32' },
            ),
            maxDataBytes: field(bytes().optional(), 'Earlier name of dataBytesMax, which takes precedence.'),
            maxClients: field(z.int().min(1).max(100_000).optional(), 'Earlier name of clientsMax, which takes precedence.', {
              format: 'int32',
            }),
          })
          .overwrite(({ maxDataBytes, maxClients, ...limits }) => ({
            ...(maxDataBytes !== undefined && { dataBytesMax: maxDataBytes }),
            ...(maxClients !== undefined && { clientsMax: maxClients }),
            ...limits,
          }))
          .prefault({}),
        'Limits of each member.',
      ),
      databases: field(
        z.int().min(DATABASES_MIN).max(DATABASES_MAX).optional(),
        'How many Redis databases clients can select; 16 by default. Lowering it deletes nothing. A change restarts the members one by one.',
        { format: 'int32' },
      ),
      eviction: evictionField,
      inheritedMetadata: inheritedMetadataField,
      sites: sitesField,
      podTemplate: field(podTemplateSchema.prefault({}), "Changes to the operator's template for the members' pods."),
    })
    .refine((spec) => spec.version !== undefined || spec.image !== undefined, {
      error: 'neither version nor image is set',
      path: ['version'],
    }),
  'The desired state.',
  { rules: [...specRules, ...siteRules] },
);

/** A parsed spec, with all defaults. */
export type StorageClusterSpec = DeepReadonly<z.output<typeof storageClusterSpecSchema>>;
/** A spec as the user writes it. */
export type StorageClusterSpecInput = DeepReadonly<z.input<typeof storageClusterSpecSchema>>;
export type PodTemplate = StorageClusterSpec['podTemplate'];
