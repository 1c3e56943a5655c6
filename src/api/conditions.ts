/**
 * Conditions of a StorageCluster. Types and reasons are part of the API and are never renamed, because programs wait for them.
 * A condition is `Unknown` until observed (S20): a missing answer is never `False`. All types are always present, except that a
 * hibernated cluster has no `Ready`.
 */
export const CONDITION_TYPES = [
  'Ready',
  'QuorumAvailable',
  'Progressing',
  'Degraded',
  'Updated',
  'Reconciling',
  'Stalled',
] as const;
export type ConditionType = (typeof CONDITION_TYPES)[number];

export const CONDITION_STATUSES = ['True', 'False', 'Unknown'] as const;
export type ConditionStatus = (typeof CONDITION_STATUSES)[number];

/** The reasons of each condition. `NotObserved` is used only while a condition has never been observed. */
export const CONDITION_REASONS = {
  Ready: [
    'NotObserved',
    'AllMembersReady',
    'MembersNotReady',
    'Updating',
    'RolledBack',
    'NameTaken',
    'InvalidUsers',
    'Bootstrapping',
    'InitialMembersLost',
    'Restoring',
    'AwaitingCopies',
    'RestoreFailed',
    'ArchivingFailed',
    'SiteFailing',
    'ForeignVolumes',
    'UnexpectedVolumes',
    'NoQuorum',
    'SlotsUnclaimed',
    'MembersUnreachable',
    'Hibernating',
    'Hibernated',
    'InvalidSpec',
    'Deleting',
  ],
  QuorumAvailable: [
    'NotObserved',
    'QuorumConfirmed',
    'QuorumLost',
    'NoEndpoints',
    'MembersUnreachable',
    'NotCreated',
    'Hibernated',
    'Deleting',
  ],
  Progressing: [
    'NotObserved',
    'Stable',
    'Bootstrapping',
    'Starting',
    'ScalingOut',
    'ScalingIn',
    'Resharding',
    'Updating',
    'SwitchingProtocol',
    'Replacing',
    'Restoring',
    'Hibernating',
    'Waking',
    'Deleting',
    'Paused',
    'Blocked',
  ],
  Degraded: [
    'NotObserved',
    'AsExpected',
    'MembersNotReady',
    'MembersUnreachable',
    'VolumesTerminating',
    'MembersHalted',
    'DiskDamaged',
    'WritesStopped',
    'Full',
    'ChunksLackCopies',
    'ChunksLost',
    'ClockSkew',
    'CertificateInvalid',
    'InvalidUsers',
    'InvalidWindows',
    'StateDiverged',
    'RestoreFailed',
    'ArchivingFailed',
    'SiteFailing',
    'NoQuorum',
    'SlotsUnclaimed',
    'ReconcileFailed',
    'InvalidSpec',
    'UpgradeRequired',
  ],
  Updated: [
    'NotObserved',
    'AllMembersUpdated',
    'UpdateInProgress',
    'UpdatePaused',
    'AwaitingPodDeletion',
    'AwaitingMaintenanceWindow',
    'UpdateBlocked',
    'RolledBack',
    'Hibernated',
  ],
  Reconciling: ['InProgress', 'Reconciled', 'Paused', 'Stalled'],
  Stalled: ['NotStalled', 'Blocked', 'ProgressDeadlineExceeded', 'Degraded', 'ReconcileFailed', 'InvalidSpec', 'UpgradeRequired'],
} as const satisfies Record<ConditionType, readonly string[]>;

export type ConditionReason<Type extends ConditionType = ConditionType> = (typeof CONDITION_REASONS)[Type][number];

/** Rules that can block a step. Each blocked step says in `unblock` what allows it to continue. */
export const BLOCKING_GATES = [
  /** S8: without this pod, the other members would not have a quorum. */
  'QuorumMargin',
  /** S1: no leader could confirm its leadership with a quorum. */
  'ConfirmedLeader',
  /** S6: some initial members never appeared, and the others are not a majority. */
  'InitialMembers',
  /** S6: the status is empty, but nodes or labelled claims belonged to a cluster before. */
  'ExpectedVolumes',
  /** S5: the volumes belong to another cluster; `spec.adoptClusterId` opens them. */
  'ForeignVolumes',
  /** S9: a pod that is not ready is not necessarily lost. */
  'DeadMemberEvidence',
  /** S9: `quorate.io/replace` doesn't match any member. */
  'ReplaceRequest',
  /** An annotation puts a member in maintenance. */
  'Maintenance',
  /** `spec.paused`. */
  'Paused',
  /** A learner has not caught up yet. */
  'CaughtUp',
  /** S26: without this member, chunks of objects would lack copies. */
  'ChunkCopies',
  'IntactCopy',
  /** Leadership could not be transferred. */
  'LeadershipTransfer',
  /** The eviction was rejected, for example because of another disruption. */
  'Eviction',
  /** `spec.update.strategy: Paused`. */
  'UpdatePaused',
  /** `spec.update.strategy: OnDelete`: the user has to delete the pods. */
  'PodDeletion',
  /** Healthy members only restart within `spec.maintenanceWindows`. */
  'MaintenanceWindow',
  /** A maintenance window has an invalid schedule or time zone. */
  'ValidWindows',
  /** The first updated member must stay healthy for a while before the next one is updated. */
  'Canary',
  /** The first updated member failed and was rolled back. */
  'RolledBack',
  /** S16: the older version cannot read the formats of the active feature level. */
  'FeatureLevel',
  /** S16: raising the feature level rules out a rollback, so the operator waits first. */
  'FeatureLevelSoak',
  /** S16: members older than 0.6.0 are only upgraded all at once. */
  'FullStop',
  /** S15: members have different states; the evidence is kept. */
  'StateHash',
  /** The claim of a running member was deleted, so its volume would be deleted with its pod. */
  'ClaimDeletion',
  /** The storage class does not support volume expansion. */
  'VolumeExpansion',
  /** A claim requests more than the size of its volume, and the storage driver has not resized it yet. */
  'VolumeResize',
  /** The data doesn't fit into volumes of the lowered size, or an upgrade needs larger ones. */
  'VolumeSize',
  /** The storage driver has not applied the VolumeAttributesClass yet. */
  'VolumeAttributes',
  /** There is no room for the extra pod of a volume change. */
  'ExtraMember',
  /** A pod cannot be scheduled, pull its image or start. */
  'PodStart',
  /** A pod is running, but the operator cannot connect to it. */
  'Reachable',
  /** The certificate that `spec.tls` refers to is missing or unusable. */
  'Certificate',
  /** S24: members or applications must load a TLS change before the next one. */
  'TlsRollout',
  /** The spec is invalid. */
  'ValidSpec',
  /** A user has an invalid rule, or its password cannot be read. */
  'ValidUsers',
  /** Another object already has the name of a child object. */
  'NameTaken',
  /** Kubernetes rejects an object, for example because of a quota or an admission policy. */
  'Rejected',
  /** Other shards are being disrupted, or slots are moving (`spec.disruptionsMax`). */
  'ShardTurn',
  /** S25: no shard with a leader owns some slots. */
  'SlotOwner',
  /** A move of slots keeps failing, or cannot start. */
  'SlotMove',
  /** The keys of a shard that should be removed don't fit into the others. */
  'ShardRoom',
  /** S26: a shard that should be removed still has content of objects. */
  'ShardObjects',
  /** A shard is being restored from the archive, or has lost all its volumes. */
  'ShardRestore',
] as const;
export type BlockingGate = (typeof BLOCKING_GATES)[number];

export const PHASES = [
  'Unknown',
  'Pending',
  'Bootstrapping',
  'Ready',
  'Degraded',
  'Scaling',
  'Updating',
  'Unavailable',
  'Hibernated',
  'Deleting',
] as const;
export type StorageClusterPhase = (typeof PHASES)[number];
