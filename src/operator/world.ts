/** The dependencies of a reconcile, and the caches that it keeps. Each part of a reconcile takes only what it needs. */
import type { StorageClusterStatus } from '../api/storage-cluster.ts';
import type { KubernetesApi } from '../system/kubernetes/api.ts';
import type { EventRecorder } from '../system/kubernetes/events.ts';
import type { Clock } from '../base/clock.ts';
import type { Random } from '../base/random.ts';
import type { ApiOutage } from './observe/api-outage.ts';
import type { ChildrenCache } from './observe/children.ts';
import type { NodeClient } from './observe/node-client.ts';
import type { ClusterKey, OperatorCaches } from './observe/objects.ts';
import type { VolumesCache } from './observe/volumes.ts';
import type { ZonesCache } from './observe/zones.ts';
import type { ActionType } from './plan/step.ts';
import type { RenderSettings } from './render/settings.ts';
import type { TlsCache } from './observe/tls.ts';
import type { ArchiverClient } from './observe/archiver.ts';
import type { ObjectCache, StoredObject } from '../system/kubernetes/object-store.ts';
import type { Deployment, StorageShard } from '../system/kubernetes/objects.ts';
import type { LeaderMovePauses } from './leader-move-pauses.ts';
import type { KubernetesLogEvent } from '../system/kubernetes/log.ts';
import type { StructuredLog } from '../base/structured-log.ts';

export interface ReconcilerParts {
  readonly api: KubernetesApi;
  readonly nodes: NodeClient;
  readonly archivers?: Pick<ArchiverClient, 'report'> | undefined;
  readonly links?: Pick<ArchiverClient, 'linkReport'> | undefined;
  /**
   * All complete before the first reconcile. They contain only pods, claims and StatefulSets with the label `quorate.io/cluster`.
   */
  readonly caches: OperatorCaches;
  /** Its watch starts with the first call, so an operator without sharded clusters has none. It may not be complete yet. */
  readonly shards: () => ObjectCache<StorageShard>;
  /** The children that are watched, by kind. They only show when to read a child again, so they need not be complete. */
  readonly watchedChildren?: ReadonlyMap<string, ObjectCache<StoredObject>> | undefined;
  /** Without it, or until it is complete, the objects of archivers and links are not managed. */
  readonly deployments?: ObjectCache<Deployment> | undefined;
  readonly events: EventRecorder;
  readonly clock: Clock;
  /** Generates secrets and ids. */
  readonly random: Pick<Random, 'hex'>;
  readonly log: OperatorLog;
  readonly settings: RenderSettings;
  readonly metrics: ReconcileMetrics;
  /** Namespace and name of the Lease, which tells other installations who manages the cluster; null if there are no others. */
  readonly operatorName: string | null;
}

/** Only caches: they are empty after a restart. */
export interface ReconcileContext extends ReconcilerParts {
  readonly memory: ChildrenCache;
  readonly volumes: VolumesCache;
  readonly tls: TlsCache;
  readonly zones: ZonesCache;
  readonly apiOutage: ApiOutage;
  readonly leaderMoves: LeaderMovePauses;
}

export interface ReconcileMetrics {
  /** A step succeeded or failed. */
  step(type: ActionType, outcome: 'done' | 'failed'): void;
  /** Status was patched. */
  statusWritten(): void;
  /** The derived status of a cluster, written or not. */
  clusterSeen(key: ClusterKey, status: StorageClusterStatus): void;
  clusterDeleted(key: ClusterKey): void;
}

export type OperatorLog = StructuredLog<KubernetesLogEvent | OperatorLogEvent>;

type OperatorLogEvent =
  | 'events-unreadable'
  | 'pod-gone-reported'
  | 'pod-gone-unreported'
  | 'queue-full'
  | 'resource-invalid'
  | 'started'
  | 'status-conflict'
  | 'status-not-written'
  | 'step-done'
  | 'step-failed'
  | 'stopped'
  | 'volume-expired'
  | 'volumes-not-released';
