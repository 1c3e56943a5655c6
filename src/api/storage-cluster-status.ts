/**
 * The status of a StorageCluster (S20): observations, not the state of a state machine. Absent fields were never observed. Only
 * `clusterId`, `generation` (S5), `bootstrap` (S6), `restoreInPlace` (S29) and `hibernation` are records that must survive the operator.
 */
import * as z from 'zod';
import { confirmationsField } from './confirmation-fields.ts';
import type { MemberId } from '../base/ids.ts';
import { CONDITION_STATUSES, PHASES } from './conditions.ts';
import type { BlockingGate, ConditionReason, ConditionStatus, ConditionType } from './conditions.ts';
import { clusterId, memberId } from './identity.ts';
import { endpointsField, interfacesStatusField } from './interfaces.ts';
import { localReadsField } from './local-reads.ts';
import { leaderZoneStatusField, leaderZoneWarningField } from './leader-zone.ts';
import { storageUsageField } from './storage-usage.ts';
import { field } from './schema.ts';
import type { DeepReadonly } from './schema.ts';
import { sitesStatusSchema } from './site-fields.ts';
import { archiveStatusSchema, hibernationStatusSchema, restoreStatusSchema } from './archive-fields.ts';
import { restoreDrillStatusField, restoreInPlaceStatusField } from './restore-fields.ts';
import { tlsStatus } from './tls.ts';
import { bindingField, userStatusesField } from './user-fields.ts';
import { autoscaleStatusField } from './autoscale.ts';
import { crossSlotWarningField, shardingField, slotsField } from './sharding-fields.ts';
import { volumeChangeField } from './volume-change.ts';

/** `NonMember`: the node responds, but no configuration lists it. `Unknown`: it doesn't respond. */
export const MEMBER_ROLES = ['Leader', 'Follower', 'Learner', 'NonMember', 'Unknown'] as const;
export type MemberRole = (typeof MEMBER_ROLES)[number];

/**
 * At most 7 voters and as many learners or pods that have not joined yet, with some reserve. All lists in the status are bounded.
 */
export const MEMBERS_MAX = 16;
export const INITIAL_MEMBERS_MAX = 7;
export const REPLACE_REQUESTS_MAX = 32;
export const BLOCKED_BY_MAX = 32;
export const CONDITIONS_MAX = 16;

const count = () => z.int().min(0);
const timestamp = () => z.iso.datetime({ offset: true });

const generationSchema = z.object({
  number: field(z.int().min(1), 'Number of the generation. A member halts when it learns of a higher one.', {
    format: 'int64',
  }),
  id: field(z.string().length(16), 'Distinguishes two recoveries with the same number; zeros in the first generation.'),
});

const bootstrapSchema = z.object({
  epoch: field(
    z.int().min(1),
    'Number of the attempt to create the cluster. Starts at 1 and increases each time a user requests a new attempt.',
    {
      format: 'int64',
    },
  ),
  members: field(
    z
      .array(
        z.object({
          id: field(memberId(), 'ID of the member.'),
          name: field(z.string().max(253), 'Name of the member.'),
        }),
      )
      .max(INITIAL_MEMBERS_MAX),
    'The initial members. A majority of them is needed to create the cluster.',
    { listType: 'map', listMapKeys: ['id'] },
  ),
});

const configurationSchema = z.object({
  index: field(
    count(),
    'Index of the log entry with this configuration. Every change must specify the index that it is based on.',
    {
      format: 'int64',
    },
  ),
  members: field(
    z
      .array(
        z.object({
          id: field(memberId(), 'ID of the member. IDs are never reused.'),
          name: field(z.string().max(253), 'Name of the member and of its pod.'),
          role: field(
            z.enum(['voter', 'learner']),
            'voter: counts towards the quorum. learner: receives the log but does not vote yet.',
          ),
        }),
      )
      .max(MEMBERS_MAX),
    'The members.',
    { listType: 'map', listMapKeys: ['id'] },
  ),
});

const memberStatusSchema = z.object({
  name: field(z.string().max(253), 'Name of the member and of its pod.'),
  memberId: field(
    memberId().optional(),
    'Random ID that the member generated when it formatted its empty disk; absent until the member has answered.',
  ),
  role: field(
    z.enum(MEMBER_ROLES),
    'Leader, Follower or Learner. NonMember if it answers but is not part of the cluster. Unknown if it does not answer.',
  ),
  ready: field(z.boolean(), 'Whether its pod is ready.'),
  version: field(z.string().max(64).optional(), 'Version that it runs.'),
  lag: field(count().optional(), 'Number of log entries that it is behind the leader, rounded up to a power of ten.', {
    format: 'int64',
  }),
  damagesFound: field(count().optional(), 'Number of damaged pages and files that it has found since its start.', {
    format: 'int64',
  }),
  discardedWrites: field(
    count().optional(),
    'With PrimaryReplica: number of log entries with writes that it discarded after the last failover, because the new primary had not received them.',
    { format: 'int64' },
  ),
  node: field(z.string().max(253).optional(), 'Kubernetes node that its pod runs on.'),
  volumeUid: field(
    z.string().max(64).optional(),
    "UID of the volume bound to its claim. A volume with another UID is no longer this member's disk, even if it has the same name.",
  ),
  volumeSize: field(
    z.string().max(64).optional(),
    'Actual size of its volume. If it differs from spec.storage.size, the volume is still growing, or blockedBy gives the reason.',
  ),
  message: field(z.string().max(1024).optional(), 'Why the member is not active in the cluster.'),
});

const retainedVolumeSchema = z.object({
  volume: field(z.string().min(1).max(253), 'Name of the PersistentVolume.'),
  member: field(z.string().max(253), 'Name of the member that it belonged to.'),
  memberId: field(memberId().optional(), 'ID of the member that wrote to it; absent if unknown.'),
});

const replaceRequestSchema = z.object({
  request: field(z.string().min(1).max(320), 'The request, as written in the annotation quorate.io/replace.'),
  memberId: field(
    memberId(),
    'ID of the member that the request referred to when the operator first read it. Only this member is replaced, not a later one with the same name.',
  ),
  withdrawn: field(
    z.boolean().optional(),
    'True if the request was removed from the annotation. If it is added again, it has no effect.',
  ),
});

const lastHealthyTemplateSchema = z.object({
  revision: field(z.string().min(1).max(253), 'Revision of the StatefulSet; a failed update is rolled back to it.'),
  image: field(
    z.string().min(1).max(512).optional(),
    "Image that spec.version stands for. It stays the same even if the operator's own image repository changes. Absent if spec.image is set, and while an image cannot be pulled.",
  ),
});

const canarySchema = z.object({
  member: field(z.string().min(1).max(253), 'Name of the first member with the new template.'),
  since: field(timestamp(), 'When its trial began. spec.update.canary.deadlineSeconds counts from then.', {
    format: 'date-time',
  }),
});

const rolledBackSchema = z.object({
  note: field(z.string().max(2048), 'The annotation quorate.io/rolled-back of the StatefulSet: the update, and why it failed.'),
  template: field(z.string().max(65_536), 'The pod template in use, as JSON.'),
});

const blockedBySchema = z.object({
  gate: field(z.string().min(1).max(64), 'Name of the gate, such as QuorumMargin.'),
  member: field(z.string().max(253).optional(), 'The member that the step is about; absent if the whole cluster is blocked.'),
  since: field(timestamp(), 'When the gate started to block.', { format: 'date-time' }),
  message: field(z.string().max(1024), 'What is blocked, and why.'),
  unblock: field(z.string().max(1024), 'How to unblock it: a command to run, or what the operator is waiting for.'),
});

const conditionSchema = z.object({
  type: field(
    z.string().min(1).max(316),
    'Ready (all requested members are active and ready), QuorumAvailable (a leader has confirmed its leadership with a quorum, and clients can connect), Progressing (a change is in progress), Degraded (something is wrong, but the cluster may still be available), Updated (every pod has the current template and version), Reconciling (the spec is not reached yet), Stalled (waiting is unlikely to help).',
  ),
  status: field(z.enum(CONDITION_STATUSES), 'True, False, or Unknown if it could not be observed.'),
  reason: field(z.string().min(1).max(1024), 'Stable code for scripts and alerts.'),
  message: field(z.string().max(32_768), 'Explanation for people. It can change between versions.'),
  lastTransitionTime: field(timestamp(), 'When status last changed.', { format: 'date-time' }),
  observedGeneration: field(count().optional(), 'metadata.generation that this condition refers to.', { format: 'int64' }),
});

export const storageClusterStatusSchema = field(
  z.object({
    observedGeneration: field(count().optional(), 'metadata.generation of the spec that the operator last acted on.', {
      format: 'int64',
    }),
    observedAt: field(
      timestamp().optional(),
      'When the operator last observed the cluster. Refreshed at least every 5 minutes, so an older time means that no operator is watching it.',
      {
        format: 'date-time',
      },
    ),
    operator: field(
      z.string().max(320).optional(),
      'The operator that manages this cluster: namespace and name of its Lease. Other operators do not touch the cluster while observedAt is recent.',
    ),
    replicas: field(count().optional(), 'Number of pods.', { format: 'int32' }),
    readyReplicas: field(count().optional(), 'Number of ready pods.', { format: 'int32' }),
    updatedReplicas: field(count().optional(), 'Number of pods with the current template and version.', { format: 'int32' }),
    ready: field(
      z.string().max(16).optional(),
      'Ready members out of the requested ones, such as 3/3. Members that are still to be removed by scaling in are included.',
    ),
    selector: field(z.string().max(1024).optional(), 'Label selector of the pods, for the scale subresource.'),
    clusterId: field(
      clusterId().optional(),
      'ID of the cluster, written to every volume. Keep it: if you delete the StorageCluster, a new one needs it in spec.adoptClusterId to reuse the volumes.',
    ),
    generation: field(
      generationSchema.optional(),
      'Generation of the cluster. It is raised when the cluster is recovered, restored or created again. Members only connect to members of the same generation.',
    ),
    bootstrap: field(
      bootstrapSchema.optional(),
      'The list of initial members. The operator writes it here before it creates the cluster.',
    ),
    configuration: field(configurationSchema.optional(), 'The last committed configuration reported by a confirmed leader.'),
    leader: field(z.string().max(253).optional(), 'Name of the leader; absent while no leader is confirmed.'),
    term: field(count().optional(), "The leader's term; it increases with each election.", { format: 'int64' }),
    quorum: field(
      z.string().max(16).optional(),
      'Running voters that are caught up, out of all voters, such as 3/3. More than half form a quorum.',
    ),
    version: field(z.string().max(64).optional(), 'Version that the members run; the lowest if they differ.'),
    protocol: field(
      z.string().max(64).optional(),
      'Protocol with which the members replicate writes, as the last confirmed leader reported it.',
    ),
    reads: field(
      z.string().max(64).optional(),
      'How the last confirmed leader confirms reads: Lease, or Quorum if spec.replication.reads asks for a lease that it does not use. Otherwise absent.',
    ),
    featureLevel: field(
      count().optional(),
      'Active version of the data formats and commands. It is raised when all members support the next one. From then on, versions that do not support it are rejected.',
      {
        format: 'int32',
      },
    ),
    contentComparedAt: field(
      z.string().max(64).optional(),
      'End of the last pass in which all members of this shard had the same content.',
    ),
    slots: slotsField,
    sharding: shardingField,
    crossSlotWarning: crossSlotWarningField,
    sentinelWarning: field(
      z.string().max(1024).optional(),
      'Present if Sentinel is enabled and spec.service.type is NodePort or LoadBalancer, until you set spec.service.publishSentinel.',
    ),
    networkPolicyWarning: field(
      z.string().max(1024).optional(),
      'Present if another NetworkPolicy selects the members, until you set spec.networkPolicy.clients.',
    ),
    volumeWarning: field(
      z.string().max(1024).optional(),
      'Present if the file system of a member is more than twice as large as its claim, so that spec.storage.size limits nothing.',
    ),
    placementWarning: field(
      z.string().max(1024).optional(),
      'Present if so many members share a node or a zone that its failure would make the cluster unavailable.',
    ),
    leaderZone: leaderZoneStatusField,
    leaderZoneWarning: leaderZoneWarningField,
    autoscale: autoscaleStatusField,
    tls: tlsStatus,
    phase: field(z.enum(PHASES).optional(), 'Summary of the conditions in one word. Scripts should use the conditions.'),
    members: field(z.array(memberStatusSchema).max(MEMBERS_MAX).optional(), 'The members, as last observed.', {
      listType: 'map',
      listMapKeys: ['name'],
    }),
    backup: field(archiveStatusSchema.optional(), 'State of the archive; absent without spec.backup.'),
    sites: field(sitesStatusSchema.optional(), 'Role of this site, and state of the replication; absent without spec.sites.'),
    restore: field(restoreStatusSchema.optional(), 'Progress of the restore from spec.restoreFrom or spec.backup.'),
    hibernation: field(
      hibernationStatusSchema.optional(),
      'Whether the archive has the last writes before a hibernation; absent without spec.backup.',
    ),
    restoreInPlace: restoreInPlaceStatusField,
    restoreDrill: restoreDrillStatusField,
    binding: bindingField,
    endpoints: endpointsField,
    interfaces: interfacesStatusField,
    storage: storageUsageField,
    localReads: localReadsField,
    users: userStatusesField,
    volumeChange: volumeChangeField,
    retainedVolumes: field(
      z.array(retainedVolumeSchema).max(MEMBERS_MAX).optional(),
      'Volumes that the operator has set to the reclaim policy Retain: those of the members, and those of replaced members until the new one is a voter and has caught up.',
      {
        listType: 'map',
        listMapKeys: ['volume'],
      },
    ),
    replaceRequests: field(
      z.array(replaceRequestSchema).max(REPLACE_REQUESTS_MAX).optional(),
      'Accepted requests to replace a member. Each is executed once, however often the annotation is applied.',
      {
        listType: 'map',
        listMapKeys: ['request'],
      },
    ),
    confirmations: confirmationsField,
    lastHealthyTemplate: field(lastHealthyTemplateSchema.optional(), 'The last pod template with which every member was ready.'),
    canary: field(canarySchema.optional(), 'Present while the first updated member has to prove that it is healthy.'),
    rolledBack: field(
      rolledBackSchema.optional(),
      'Present while an update is rolled back. If the StatefulSet is lost, it is recreated with this template instead of the failed one.',
    ),
    founding: field(bootstrapSchema.optional(), 'Written by version 0.1.0. The operator moves it to bootstrap.'),
    keptVolumes: field(
      z
        .array(retainedVolumeSchema.extend({ reclaimPolicy: field(z.string().max(32), 'Reclaim policy that it had before.') }))
        .max(MEMBERS_MAX)
        .optional(),
      'Written by version 0.1.0. The operator moves it to retainedVolumes.',
      { listType: 'map', listMapKeys: ['volume'] },
    ),
    blockedBy: field(z.array(blockedBySchema).max(BLOCKED_BY_MAX).optional(), 'Steps that are blocked, and why.', {
      listType: 'atomic',
    }),
    conditions: field(
      z.array(conditionSchema).max(CONDITIONS_MAX).optional(),
      'Ready, QuorumAvailable, Progressing, Degraded, Updated, Reconciling and Stalled. They are Unknown until observed. A hibernated cluster has no Ready.',
      {
        listType: 'map',
        listMapKeys: ['type'],
      },
    ),
  }),
  'The observed state. Only the operator writes it.',
);

type ParsedStatus = DeepReadonly<z.output<typeof storageClusterStatusSchema>>;

/** Stricter than the CRD, which has to accept values of newer operators. */
export interface StorageClusterCondition<Type extends ConditionType = ConditionType> {
  readonly type: Type;
  readonly status: ConditionStatus;
  readonly reason: ConditionReason<Type>;
  readonly message: string;
  readonly lastTransitionTime: string;
  readonly observedGeneration?: number | undefined;
}

export interface BlockedBy {
  readonly gate: BlockingGate;
  /** The member's name; absent if the whole cluster is blocked. */
  readonly member?: string | undefined;
  /** RFC 3339. */
  readonly since: string;
  readonly message: string;
  readonly unblock: string;
}

export type StorageClusterStatus = Omit<ParsedStatus, 'conditions' | 'blockedBy'> & {
  readonly conditions?: readonly StorageClusterCondition[] | undefined;
  readonly blockedBy?: readonly BlockedBy[] | undefined;
};
export type MemberStatus = NonNullable<StorageClusterStatus['members']>[number];
export type RetainedVolume = NonNullable<StorageClusterStatus['retainedVolumes']>[number];
export type ReplaceRequest = NonNullable<StorageClusterStatus['replaceRequests']>[number];
export type BootstrapStatus = NonNullable<StorageClusterStatus['bootstrap']>;
export type ConfigurationStatus = NonNullable<StorageClusterStatus['configuration']>;
export type { MemberId };
