/**
 * The reasons of events about a StorageCluster. They are part of the API, because programs filter by them.
 * docs/reference/events.md explains each.
 */
export const EVENT_REASONS = [
  // Executed steps, by name.
  'CreateSecret',
  'AddLearner',
  'Promote',
  'RemoveMember',
  'TransferLeadership',
  'EvictPod',
  'DeleteBrokenPod',
  'ApplyStatefulSet',
  'RecreateStatefulSet',
  'AcceptReplacement',
  'GrowClaim',
  'ModifyClaim',
  'ResizePod',
  'NoExtraMember',
  'IssueAuthority',
  'UpdateTls',
  'DeleteClaim',
  'RetainVolume',
  'RestoreClaim',
  'ReleaseVolume',
  // Other events of a plan.
  'ArchiveAtRisk',
  'ArchiveIncomplete',
  'Bootstrapping',
  'BootstrapRetried',
  'FeatureLevelRaised',
  'ProtocolSwitched',
  'GenerationRaised',
  'MembersNotSpread',
  'OtherNetworkPolicy',
  'VolumeNotLimited',
  'OperatorConflict',
  'OutageAnnounced',
  'ReplacingMember',
  'RestoreRefused',
  'RestoringInPlace',
  'RolledBack',
  'VolumeLost',
  'WritesDiscarded',
  'DiskDamaged',
  // Shards.
  'AddShard',
  'RemoveShard',
  'GiveUpShard',
  'MoveSlots',
  'CancelMove',
  'AssignSlots',
  'CrossSlotCommands',
  // Objects.
  'ChunksLackCopies',
  'ChunksLost',
  // Autoscaling.
  'Autoscaled',
  'AutoscaleLimited',
  // Failures of the operator itself.
  'ReconcileFailed',
] as const;
export type EventReason = (typeof EVENT_REASONS)[number];
