/**
 * The state of a shard as observed in one reconcile: its objects, and the status of every member. Immutable. All decisions and
 * reports derive from it alone. A member that does not answer is `silent`, never zero or false, because no answer proves nothing
 * (S9, S20).
 */
import type { NodeMember, NodeStatus } from '../../api/node-status.ts';
import type { KeptTemplate } from '../render/stateful-set.ts';
import type { LinkReport } from '../../api/site-calls.ts';
import type { ArchiverReport } from '../../api/archiver-calls.ts';
import type { Result } from '../../base/result.ts';
import type { Shard } from '../shard.ts';
import type { PodResize } from './rollout/resizing.ts';

export interface Observation {
  readonly shard: Shard;
  readonly statefulSet: StatefulSetObservation | null;
  /** Its own, apart from the StatefulSet. */
  readonly children: readonly ChildObservation[];
  /** The files of api/generation-file.ts, by name. Absent if their Secret was not read, is missing, or is not ours. */
  readonly generationFiles?: Readonly<Record<string, string>> | undefined;
  /** By ordinal: every ordinal that has a pod or a claim, is wanted, or is an initial member or part of a configuration. */
  readonly members: readonly MemberObservation[];
  /** Why Kubernetes last failed to create a missing pod; null if unknown. */
  readonly podCreationFailure: string | null;
  /** Whether that reason is a ResourceQuota. */
  readonly exceedsQuota?: boolean;
  /** Null: no leader could confirm itself with a quorum, so the operator must not act on any membership (S1). */
  readonly leader: ConfirmedLeader | null;
  /** The report of the archiver, or why there is none; absent if it wasn't asked. */
  readonly archiver?: Result<ArchiverReport, string> | undefined;
  /** The same for the link. */
  readonly link?: Result<LinkReport, string> | undefined;
  /** By the name of a node that has a member; absent if they were not read. */
  readonly zones?: ReadonlyMap<string, string | null> | undefined;
  readonly resizes?: readonly PodResize[];
  /** Absent if the cluster has one shard. */
  readonly otherShards?: OtherShards | undefined;
}

/** What the plan for one shard needs to know about the rest of the cluster. */
export interface OtherShards {
  /** Whether `status.sharding.disrupted` lists this shard. */
  readonly hasTurn: boolean;
  /** Whether any shard has a ready pod, through which clients reach all of them. */
  readonly hasReadyPod?: boolean;
  /** A shard in which the current template failed; null if there is none. */
  readonly rolledBack: number | null;
  /** This shard must not raise its feature level above this one (S16). */
  readonly featureLevelMax: number;
  /** If this shard doesn't exist yet, it may have to be restored from an archive. */
  readonly awaitsRestore?: boolean;
}

export interface StatefulSetObservation {
  readonly uid: string;
  readonly resourceVersion: string;
  readonly createdAtMs: number | null;
  readonly replicas: number;
  /** The revision that all pods should have; null until Kubernetes has processed the current spec. */
  readonly updateRevision: string | null;
  /** The revision that new pods get instead for now (new-pods.ts). */
  readonly heldRevision?: string | undefined;
  /** Whether it matches its desired state, except for replicas. */
  readonly state: 'current' | 'differs' | 'leaving' | 'taken';
  /** Image of its template. */
  readonly image: string | null;
  /** The desired template was rolled back to the previous one; null if a different template is desired since then. */
  readonly rolledBack: RolledBack | null;
  /** The same for status: the note of the rollback, and the template in use. */
  readonly keptTemplate: KeptTemplate | null;
  /** Size in the claim template, which is immutable. */
  readonly claimSize: string | null;
  /** The size and the StorageClass that the spec asked for (render/asked-storage.ts). */
  readonly askedSize: string | null;
  readonly claimClass: string | null;
  readonly claimAttributesClass?: string | undefined;
}

/** An update that was rolled back because the first updated member failed. */
export interface RolledBack {
  /** Generation of the resource whose template was rolled back. */
  readonly generation: number;
  readonly member: string;
  /** Why the member failed, as text. */
  readonly reason: string;
}

export type ChildState =
  | 'current'
  | 'missing'
  | 'differs'
  /** Being deleted, or a child of a deleted resource with the same name: it must be gone before ours is created. */
  | 'leaving'
  /** An object of another owner has the name that we need; it is never changed. */
  | 'taken'
  /** Exists, belongs to us, and is no longer needed. */
  | 'unwanted';

export interface ChildObservation {
  readonly kind: string;
  readonly name: string;
  readonly state: ChildState;
  /** Null when it is missing. */
  readonly uid: string | null;
}

/** Why a pod is not running. */
export interface PodProblem {
  readonly kind: 'crashing' | 'waiting' | 'pending' | 'failed';
  /** Set if the scheduler has found no node: `volume` if volumes are among its reasons. */
  readonly lacks?: 'node' | 'volume';
  readonly message: string;
}

export interface PodObservation {
  readonly uid: string;
  readonly ready: boolean;
  readonly terminating: boolean;
  /** Label `controller-revision-hash`, or the newer revision that equals it. */
  readonly revision: string | null;
  readonly problem: PodProblem | null;
  /** A hash of what it asks of a node. */
  readonly demands?: string;
  /** Why another container keeps the pod from being ready. It says nothing about the member, which may be healthy. */
  readonly sidecarProblem?: string;
  readonly createdAtMs: number | null;
  /** Wall time when it got its node. */
  readonly scheduledAtMs?: number | null;
  /** Whether the container runs, as far as the kubelet has reported. */
  readonly containerRuns: boolean;
  /** Wall time when the grace period of its deletion ends; null while it is not being deleted. */
  readonly deletionMs: number | null;
  /** Wall time when it became ready; null while it is not ready. */
  readonly readySinceMs: number | null;
  /** Wall time when it got its revision without a restart. */
  readonly resizedAtMs?: number | null;
  /** Wall time when it became unready; null while it is ready. */
  readonly notReadySinceMs: number | null;
  /** No controller owns it: its StatefulSet was deleted without its pods. */
  readonly orphaned: boolean;
  /** Annotation `quorate.io/replace`: the replacement of this member was requested. */
  readonly replace: boolean;
  /** Annotation `quorate.io/maintenance`, not parsed. */
  readonly maintenance: string | null;
  readonly nodeName: string | null;
  /** Current labels. */
  readonly role: string | null;
  readonly memberId: string | null;
}

export type VolumeObservation =
  /** Not bound yet, or not checked. */
  | { readonly kind: 'unknown' }
  /** The claim is bound to a volume that no longer exists. */
  | { readonly kind: 'gone' }
  | {
      readonly kind: 'present';
      readonly uid: string;
      readonly reclaimPolicy: string;
      readonly labels?: Readonly<Record<string, string>>;
      /** It belongs to the development cluster, which can't limit its size. */
      readonly isSimulated?: true;
      /** Why no node can ever mount it again, judging by its node affinity and the Nodes (S9); null if one can. */
      readonly unreachable: string | null;
    };

export interface ClaimObservation {
  readonly name: string;
  readonly uid: string;
  readonly createdAtMs: number | null;
  readonly terminating: boolean;
  /** Whether it has the label by which claims are listed and watched. */
  readonly labelled: boolean;
  /** Whether it has the labels of the StatefulSet's claim template, unlike one that a user has prepared. */
  readonly fromTemplate?: boolean;
  /** Label: the cluster that wrote to the volume (S5). */
  readonly clusterId: string | null;
  /** Label: the generation of that cluster. */
  readonly generation: number;
  /** Label: the member that uses it. */
  readonly memberId: string | null;
  /** Whether this resource is an owner, so that the claim is deleted with it (S4). */
  readonly owned: boolean;
  /** Whether another resource is an owner. */
  readonly ownedByOther: boolean;
  readonly requested: string | null;
  /** Actual size of the volume; null while none is bound. */
  readonly capacity: string | null;
  readonly storageClassName: string | null;
  /** Whether its class allows expansion; null if not checked because nothing has to grow, or if it names no class. */
  readonly growable: boolean | null;
  /** It is waiting for a volume of a StorageClass that does not exist. */
  readonly classMissing: boolean;
  /** Only checked if the spec has stopped naming its class. */
  readonly hasDefaultClass?: boolean | undefined;
  /** Whether its class can make another volume; only read during a volume change. */
  readonly hasProvisioner?: boolean | undefined;
  /** The VolumeAttributesClass in its spec and in its status, how far the driver is with a change, and the one that the operator last asked for. */
  readonly attributesClass?: Readonly<Record<'asked' | 'current' | 'progress' | 'ours', string | undefined>>;
  /** The user chose the content of its volume: a snapshot or another data source, or a volume by selector. */
  readonly restored: boolean;
  readonly volumeName: string | null;
  readonly volume: VolumeObservation;
}

/** The pod exists, but nothing listens on its port. */
export const NOT_LISTENING = 'its process is starting or stopping';

export type NodeObservation =
  /** There is no pod. */
  | { readonly kind: 'absent' }
  /** The pod did not answer. */
  | { readonly kind: 'silent'; readonly reason: string }
  | { readonly kind: 'answered'; readonly status: NodeStatus };

export interface MemberObservation {
  readonly name: string;
  readonly ordinal: number;
  readonly pod: PodObservation | null;
  readonly claim: ClaimObservation | null;
  readonly node: NodeObservation;
}

/** A leader that, when asked, confirmed its term with a quorum, and has committed an entry of that term (S1). */
export interface ConfirmedLeader {
  readonly member: NodeMember;
  readonly status: NodeStatus;
  readonly replication: NonNullable<NodeStatus['replication']>;
}

/** The status that a member returned, or null. */
export function answerOf(member: MemberObservation): NodeStatus | null {
  return member.node.kind === 'answered' ? member.node.status : null;
}

export function memberNamed(observation: Observation, name: string): MemberObservation | null {
  return observation.members.find((member) => member.name === name) ?? null;
}

/** Whether Services send clients to it. */
export function isEndpoint({ pod }: MemberObservation): boolean {
  return pod?.ready === true && !pod.terminating;
}
