/**
 * The Kubernetes objects that we use, as the API server sends them. We write only fields that we own, by server-side apply or
 * merge patch, never whole objects.
 */
import type {
  V1ContainerStatus,
  V1ControllerRevision,
  V1Deployment,
  V1Node,
  V1NodeSelectorRequirement,
  V1ObjectMeta,
  V1ObjectReference,
  V1OwnerReference,
  V1PersistentVolume,
  V1PersistentVolumeClaim,
  V1Pod,
  V1Secret,
  V1Service,
  V1StatefulSet,
  V1StatefulSetSpec,
  V1StorageClass,
} from '@kubernetes/client-node';
import type { BackupSpec, BackupStatus, ScheduledBackupSpec, ScheduledBackupStatus } from '../../api/backup.ts';
import type { StorageShardSpec } from '../../api/storage-shard.ts';

/** The types of the client library have dates where the JSON that we read has text. */
type Json<Value> = Value extends Date
  ? string
  : Value extends readonly (infer Item)[]
    ? readonly Json<Item>[]
    : Value extends object
      ? { readonly [Key in keyof Value]: object extends Pick<Value, Key> ? Json<Value[Key]> | undefined : Json<Value[Key]> }
      : Value;

type Stored<Kind> = Omit<Json<Kind>, 'metadata'> & { readonly metadata: StoredMetadata };

export type OwnerReference = Json<V1OwnerReference>;
export type ObjectMetadata = Json<V1ObjectMeta> & { readonly name: string };

export interface KubernetesObject {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly metadata: ObjectMetadata;
}

/** Metadata as the API server returns it: these fields are always there. */
export type StoredMetadata = ObjectMetadata & { readonly uid: string; readonly resourceVersion: string };

export type ContainerStatus = Json<V1ContainerStatus>;

export interface Backup extends KubernetesObject {
  readonly metadata: StoredMetadata;
  readonly spec: BackupSpec;
  readonly status?: BackupStatus | undefined;
}

export interface ScheduledBackup extends KubernetesObject {
  readonly metadata: StoredMetadata;
  readonly spec: ScheduledBackupSpec;
  readonly status?: ScheduledBackupStatus | undefined;
}

export type Deployment = Stored<V1Deployment>;
export type Pod = Stored<V1Pod>;
export type PodTemplateSpec = Json<V1StatefulSetSpec>['template'];
export type StatefulSet = Stored<V1StatefulSet> & { readonly spec: Json<V1StatefulSetSpec> };

/** An earlier or current template of a StatefulSet; pods refer to it by the label `controller-revision-hash`. */
export type ControllerRevision = Stored<Omit<V1ControllerRevision, 'data'>> & { readonly data?: unknown };

export type PersistentVolumeClaim = Stored<V1PersistentVolumeClaim>;
export type NodeSelectorRequirement = Json<V1NodeSelectorRequirement>;
export type PersistentVolume = Stored<V1PersistentVolume>;
export type StorageClass = Stored<V1StorageClass>;
export type Node = Stored<V1Node>;
export type Secret = Stored<V1Secret>;
export type Service = Stored<V1Service>;

/** coordination.k8s.io/v1; times are RFC 3339 with microseconds. */
export interface Lease extends KubernetesObject {
  readonly spec?: {
    readonly holderIdentity?: string | null | undefined;
    readonly leaseDurationSeconds?: number | null | undefined;
    readonly acquireTime?: string | null | undefined;
    readonly renewTime?: string | null | undefined;
    readonly leaseTransitions?: number | null | undefined;
  };
}

export type ObjectReference = Json<V1ObjectReference>;

/** events.k8s.io/v1. */
export interface KubernetesEvent extends KubernetesObject {
  /** Null in the events of controllers that still write the older kind, which have `deprecatedLastTimestamp`. */
  readonly eventTime: string | null;
  readonly deprecatedLastTimestamp?: string | undefined;
  readonly reportingController: string;
  readonly reportingInstance: string;
  readonly action: string;
  readonly reason: string;
  readonly regarding: ObjectReference;
  readonly note: string;
  readonly type: 'Normal' | 'Warning';
  readonly series?: { readonly count: number; readonly lastObservedTime: string } | undefined;
}

/** A StorageCluster as stored, not validated yet: see `parseSpec` and `parseStatus` in api/. */
export interface StoredStorageCluster extends KubernetesObject {
  readonly metadata: StoredMetadata;
  readonly spec?: unknown;
  readonly status?: unknown;
}

/** Its status is not validated yet: see `parseStatus` in api/. */
export interface StorageShard extends KubernetesObject {
  readonly metadata: StoredMetadata;
  readonly spec: StorageShardSpec;
  readonly status?: unknown;
}
