/**
 * Names of our objects, labels and annotations in Kubernetes. They are part of the API: objects in running clusters use them, so
 * they are never renamed.
 */
export const GROUP = 'quorate.io';
export const VERSION = 'v1alpha1';
export const API_VERSION = `${GROUP}/${VERSION}`;
export const KIND = 'StorageCluster';
export const PLURAL = 'storageclusters';
export const SHORT_NAME = 'stc';

/** Field manager of the operator's writes. */
export const FIELD_MANAGER = 'quorate-operator';

export const LABELS = {
  /** Name of the StorageCluster that an object belongs to. */
  cluster: 'quorate.io/cluster',
  /** The shard's number, from `0`. */
  shard: 'quorate.io/shard',
  /** On pods: `leader`, `follower` or `learner`. Set by the operator on a best-effort basis (S21). */
  role: 'quorate.io/role',
  /** On claims: the id of the cluster that wrote to the volume (S5). */
  clusterId: 'quorate.io/cluster-id',
  /** On volumes that the operator keeps: the id of their cluster, as `spec.adoptClusterId` takes it (S9). */
  keptFor: 'quorate.io/kept-for',
  /** On claims: the generation of the cluster that wrote to the volume, if it is not the first (S5). */
  generation: 'quorate.io/generation',
  /** On claims and pods: the id of the member (S2). */
  memberId: 'quorate.io/member-id',
  name: 'app.kubernetes.io/name',
  instance: 'app.kubernetes.io/instance',
  component: 'app.kubernetes.io/component',
  partOf: 'app.kubernetes.io/part-of',
  managedBy: 'app.kubernetes.io/managed-by',
  version: 'app.kubernetes.io/version',
} as const;

export const LABEL_VALUES = {
  name: 'quorate',
  componentStorage: 'storage',
  componentArchiver: 'archiver',
  componentLink: 'link',
  componentOperator: 'operator',
  partOf: 'quorate',
  managedBy: 'quorate-operator',
} as const;

export const ANNOTATIONS = {
  /**
   * On a StorageCluster: members to replace, separated by commas, by id or by name. An optional suffix `@<anything>` makes it a
   * new request. `status.replaceRequests` records the id that a name referred to. Ids are never reused (S2), so each request is
   * executed only once (S9). On a pod, with any value except `false`: replace this member.
   */
  replace: 'quorate.io/replace',
  /** On a StorageCluster: the IDs of members that may be removed even if this loses objects (S26), separated by commas. */
  acceptObjectLoss: 'quorate.io/accept-object-loss',
  /**
   * On a StorageCluster: shards that have lost all their volumes, separated by commas, each as `<cluster ID>/<generation>=restore` or
   * `=give-up`.
   */
  lostShards: 'quorate.io/lost-shards',
  /** On a StorageCluster: the ID that the gate SlotOwner shows. Shard 0 then takes the slots that have no owner, without their keys. */
  assignSlots: 'quorate.io/assign-slots',
  /**
   * On a pod: `hands-off` or `no-leadership`. On a StorageCluster: members separated by commas, each as `<name>` (hands-off) or
   * `<name>=<mode>`.
   */
  maintenance: 'quorate.io/maintenance',
  /** `true` on a StorageCluster, its Namespace or the CRD: a policy in the chart makes the API server reject its deletion. */
  deletionProtection: 'quorate.io/deletion-protection',
  /**
   * Set by the operator on a StatefulSet: the generation whose template was rolled back, the member that failed, and the reason.
   */
  rolledBack: 'quorate.io/rolled-back',
  /** Set by the operator on a pod: the revision whose resources Kubernetes refused to give it without a restart. */
  resizeRefused: 'quorate.io/resize-refused',
  /** Set by the operator on a volume that it keeps: the reclaim policy that the volume had before, and gets back later. */
  reclaimPolicy: 'quorate.io/reclaim-policy',
  /** Set by the operator on a volume that it keeps: its own name, as in `status.operator`. */
  keptBy: 'quorate.io/kept-by',
  /** Set by the operator on a kept volume of a deleted cluster: since when it has had no claim. */
  released: 'quorate.io/released',
  /** Set by the operator on a claim: the VolumeAttributesClass that it has asked for. */
  attributesClass: 'quorate.io/attributes-class',
  /** Set by the operator on a NetworkPolicy: it opens no port that another policy has closed (S19). */
  respectsPolicies: 'quorate.io/respects-other-policies',
  /**
   * On a StorageCluster: the epoch (status.bootstrap.epoch) of an attempt to create the cluster that should be abandoned; the
   * operator then makes the next one (S6).
   */
  retryBootstrap: 'quorate.io/retry-bootstrap',
  /** On a StorageCluster, with `status.sites.confirmation`: this standby becomes the primary, even if writes are lost (S28). */
  promoteSite: 'quorate.io/promote-site',
  /** The same: its data may be replaced with that of the other site. */
  discardSiteData: 'quorate.io/discard-site-data',
} as const;

/** Set by Kubernetes on a volume that it has created for a claim. */
export const PROVISIONED_BY = 'pv.kubernetes.io/provisioned-by';
/** The volumes of `quorate-dev` are folders on the user's machine. */
export const DEVELOPMENT_PROVISIONER = 'quorate.io/local-volume';

/** An annotation that accepts a loss expires if there is nothing to accept for this long. */
export const CONFIRMATION_UNUSED_MS_MAX = 120_000;

/** `cluster` is for clients of Redis Cluster. Sentinel clients read from `replica`. On `chunk`, members exchange the content of objects. */
export const PORTS = {
  client: 6379,
  cluster: 6380,
  peer: 7946,
  http: 8080,
  s3: 9000,
  chunk: 7947,
  etcd: 2379,
  sentinel: 26_379,
  replica: 6381,
} as const;
/** On which the links of two sites call each other. */
export const LINK_PORT = 7948;
/** The pattern for a name under which Sentinel clients know the cluster. */
export const MASTER_NAME = '[A-Za-z0-9._:@/-]{1,128}';
export const MASTER_NAMES_MAX = 16;
export const MASTER_NAME_LIST = new RegExp(`^${MASTER_NAME}(,${MASTER_NAME}){0,${MASTER_NAMES_MAX - 1}}$`);
export const CONSOLE_PORT = 8642;
/** Name of the web console's Redis connections. */
export const CONSOLE_CLIENT_NAME = 'quorate-console';

/** Which write gaps a member reports in its status. */
export const WRITE_GAPS = { durationMsMin: 100, keptMax: 32 } as const;

/**
 * Maximum length of a StorageCluster's name. The StatefulSet's pods have a label with the value `<name>-shard-<n>-<hash of 10>`,
 * which is limited to 63 characters; this leaves room for shards with three digits and for the suffixes of Services.
 */
export const NAME_LENGTH_MAX = 40;

export const SHARDS_MAX = 1000;

/** The maximum of `minReplicasToAck`. In a cluster of seven members, the primary and this many replicas are a majority. */
export const REPLICAS_TO_ACK_MAX = 3;

/** How a leader confirms reads: with a round trip to a majority, or under a lease. */
export const READ_MODES = ['Quorum', 'Lease'] as const;

/** The highest time limit for scripts in a StorageCluster. The liveness probe restarts a member that is busy for a minute. */
export const SCRIPT_SECONDS_MAX = 45;
