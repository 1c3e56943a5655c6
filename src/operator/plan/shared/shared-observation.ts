/** The state of the objects that all shards of a cluster share, as observed in one reconcile. Immutable. */
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import type { SecretPurpose } from '../../render/names.ts';
import type { OtherPolicies } from '../../render/network-policy.ts';
import type { ChildObservation, MemberObservation } from '../observation.ts';
import type { TlsObservation } from './tls.ts';

export interface SharedObjects {
  readonly children: readonly ChildObservation[];
  readonly secrets: readonly SecretObservation[];
  /** The main Service publishes Sentinel's port, although the spec doesn't ask for that. */
  readonly keepsSentinel: boolean;
  /** Absent if they were not read. */
  readonly otherPolicies?: OtherPolicies | undefined;
  /** Absent if its Secrets were not read. */
  readonly tls?: TlsObservation | undefined;
  /** Absent if the observer may not read passwords. */
  readonly users?: UsersObservation | undefined;
}

export const NO_SHARED_OBJECTS: SharedObjects = { children: [], secrets: [], keepsSentinel: false };

export interface SharedObservation extends SharedObjects {
  readonly cluster: StorageCluster;
  /** Those of all shards, which mount the cluster's Secrets. */
  readonly members: readonly MemberObservation[];
}

export interface SecretObservation {
  readonly purpose: SecretPurpose;
  readonly name: string;
  /**
   * `unusable`: it exists but lacks the key that the pods mount. `misowned`: deleting the StorageCluster would delete a password that
   * must be kept with the volumes, or keep one that must not.
   */
  readonly state: 'current' | 'missing' | 'leaving' | 'unusable' | 'misowned';
  /** Null when it is missing. */
  readonly uid: string | null;
}

/** It contains passwords, so it must never be logged (S19). */
export interface UsersObservation {
  readonly secrets: UserSecrets;
  readonly adminToken: string | null;
  /** For the bindings, in PEM format; empty if there are none yet. */
  readonly authorities: string;
}

/** By name; null if missing. */
export type UserSecrets = ReadonlyMap<string, UserSecret | null>;

export interface UserSecret {
  readonly uid: string;
  readonly resourceVersion: string;
  /** `leaving`: Kubernetes is about to delete it. */
  readonly owner: 'ours' | 'other' | 'leaving';
  readonly isDeletedWithCluster: boolean;
  /** In clear text. */
  readonly values: Readonly<Record<string, string>>;
}
