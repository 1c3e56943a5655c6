/**
 * Steps of a plan, as data. A step contains everything needed to execute it, including the preconditions under which it was
 * planned, and its reason (`because`, for logs and events).
 */
import type { ZoneList } from '../../api/zones.ts';
import type { ClusterId, Generation, MemberId } from '../../base/ids.ts';
import type { ProtocolName } from '../../base/protocol-name.ts';
import type { RetainedVolume, ReplaceRequest } from '../../api/storage-cluster.ts';
import { assertNever } from '../../base/assert.ts';
import type { SecretPurpose } from '../render/names.ts';
import type { RolledBack } from './observation.ts';
import type { TlsAction } from './shared/tls.ts';
import type { ClusterAction } from './cluster-step.ts';
import type { VolumeChangeStatus } from '../../api/volume-change.ts';
import type { PodResize } from './rollout/resizing.ts';

export interface InitialMember {
  readonly id: MemberId;
  readonly name: string;
}

export type MemberLabelRole = 'leader' | 'follower' | 'learner';

/** `name` is that of a Secret. */
export type UserAction =
  | { readonly type: 'generate-password'; readonly name: string }
  | { readonly type: 'own-password' | 'delete-user-secret'; readonly name: string; readonly uid: string }
  | {
      readonly type: 'write-user-secret';
      readonly name: string;
      readonly secretType: string;
      /** In clear text, so they must never be logged (S19). */
      readonly values: Readonly<Record<string, string>>;
      /** Null if the Secret is missing. */
      readonly replaced: { readonly resourceVersion: string; readonly keys: readonly string[] } | null;
    };

export type Action =
  | TlsAction
  | UserAction
  | ClusterAction
  | { readonly type: 'create-secret'; readonly purpose: SecretPurpose }
  /** Make this resource the owner of the Secret, or release it. */
  | { readonly type: 'own-secret'; readonly purpose: SecretPurpose; readonly uid: string }
  | { readonly type: 'apply-child'; readonly kind: string; readonly name: string }
  | { readonly type: 'delete-child'; readonly kind: string; readonly name: string; readonly uid: string }
  | {
      readonly type: 'apply-stateful-set';
      readonly replicas: number;
      /** Null: there is none yet. */
      readonly replicasBefore: number | null;
      readonly resourceVersion: string | null;
      /** For the claim template of a new one. */
      readonly claimSize?: string;
      readonly attributesClass?: string;
    }
  /** Identity and initial members, written to status before they take effect (S5, S6). */
  | {
      readonly type: 'record-bootstrap';
      readonly clusterId: ClusterId;
      readonly generation: Generation;
      readonly epoch: number;
      readonly members: readonly InitialMember[];
    }
  /** A new attempt that was requested: the executor chooses the random id of the generation (S5). */
  | {
      readonly type: 'record-new-bootstrap';
      readonly clusterId: ClusterId;
      readonly generationNumber: number;
      readonly epoch: number;
      readonly members: readonly InitialMember[];
    }
  /** Identity of an existing cluster: status was erased, or retained volumes are adopted (S5, S6). */
  | { readonly type: 'record-identity'; readonly clusterId: ClusterId; readonly generation: Generation }
  /** Write the file that stops members of older generations when they start (S5). */
  | { readonly type: 'announce-generation'; readonly clusterId: ClusterId; readonly number: number }
  | {
      readonly type: 'bootstrap-node';
      readonly member: string;
      readonly clusterId: ClusterId;
      readonly generation: Generation;
      readonly epoch: number;
      readonly members: readonly InitialMember[];
      readonly protocol: ProtocolName;
      /** Absent for shard 0, whose members choose. */
      readonly featureLevel?: number | undefined;
    }
  | {
      readonly type: 'join-node';
      readonly member: string;
      readonly clusterId: ClusterId;
      readonly generation: Generation;
      /** The leader with which a removed member confirms its removal (S3); null if no leader is confirmed. */
      readonly leader: { readonly id: MemberId; readonly name: string } | null;
      readonly protocol: ProtocolName;
    }
  | {
      readonly type: 'add-learner';
      readonly member: string;
      readonly id: MemberId;
      readonly leader: string;
      readonly expectedIndex: number;
    }
  | {
      readonly type: 'promote';
      readonly member: string;
      readonly id: MemberId;
      readonly leader: string;
      readonly expectedIndex: number;
    }
  | {
      readonly type: 'remove-member';
      readonly ignoresChunkCopies?: true;
      readonly member: string;
      readonly id: MemberId;
      readonly leader: string;
      readonly expectedIndex: number;
    }
  | { readonly type: 'transfer-leadership'; readonly leader: string; readonly member: string; readonly id: MemberId }
  | { readonly type: 'freeze-node'; readonly member: string; readonly isFrozen: boolean }
  | { readonly type: 'await-voters'; readonly member: string; readonly votersMin: number }
  | { readonly type: 'tell-zones'; readonly member: string; readonly zones: ZoneList }
  | { readonly type: 'evict-pod'; readonly member: string; readonly uid: string }
  | ({ readonly type: 'resize-pod'; readonly isTakenBack: boolean } & Pick<
      PodResize,
      'member' | 'uid' | 'resourceVersion' | 'revision' | 'resources'
    >)
  | ({ readonly type: 'mark-pod-updated' } & Pick<PodResize, 'member' | 'uid' | 'revision'>)
  | { readonly type: 'delete-broken-pod'; readonly member: string; readonly uid: string }
  | {
      readonly type: 'switch-protocol';
      readonly leader: string;
      readonly protocol: ProtocolName;
      readonly expectedIndex: number;
    }
  | { readonly type: 'raise-feature-level'; readonly leader: string; readonly level: number }
  | {
      readonly type: 'label-pod';
      readonly member: string;
      readonly uid: string;
      readonly memberId: MemberId;
      /** Null removes the label. */
      readonly role: MemberLabelRole | null;
    }
  /** Labels and owner of a claim, applied together because we own them as one set of fields. */
  | {
      readonly type: 'apply-claim';
      readonly claim: string;
      readonly uid: string;
      readonly clusterId: string | null;
      readonly memberId: string | null;
      readonly generation: number;
      readonly owned: boolean;
    }
  | { readonly type: 'modify-claim'; readonly claim: string; readonly uid: string; readonly className: string | null }
  | { readonly type: 'grow-claim'; readonly claim: string; readonly uid: string; readonly size: string }
  | {
      readonly type: 'delete-claim';
      readonly claim: string;
      readonly uid: string;
      readonly volumeName: string | null;
      readonly retainVolume: boolean;
    }
  /** Delete the StatefulSet but keep its pods, then recreate it immediately, since its claim template is immutable. */
  | { readonly type: 'recreate-stateful-set'; readonly uid: string; readonly resourceVersion: string }
  /** Restore the template of an earlier revision, and add an annotation with the generation and the reason. */
  | {
      readonly type: 'roll-back';
      readonly revision: string;
      readonly replicas: number;
      readonly resourceVersion: string;
      readonly rolledBack: RolledBack;
    }
  /** Give new pods the template of `revision` for now, instead of the desired one, whose revision is `withheld`. */
  | {
      readonly type: 'hold-template';
      readonly revision: string;
      readonly withheld: string;
      /** The step also starts the pods. If Kubernetes no longer has `revision`, they get the desired template. */
      readonly isWaking?: true;
      readonly replicas: number;
      readonly resourceVersion: string;
    }
  | { readonly type: 'release-template'; readonly replicas: number; readonly resourceVersion: string }
  /** Record in status which member each request refers to, before replacing any (S9). Contains all requests to remember. */
  | { readonly type: 'accept-replacement'; readonly requests: readonly ReplaceRequest[] }
  /** Record in status that the members move to other volumes, before the claim template shows it. */
  | { readonly type: 'record-volume-change'; readonly change: VolumeChangeStatus }
  /** Record in status which volume to release later, before deleting the claim (S9). */
  | { readonly type: 'record-retained-volume'; readonly kept: RetainedVolume }
  /** Set the volume's reclaim policy to Retain, so that it outlives its deleted claim; `forGood`: never restore the original policy. */
  | { readonly type: 'retain-volume'; readonly volumeName: string; readonly forGood: boolean }
  /** The same, before its claim is deleted. */
  | { readonly type: 'protect-volume'; readonly volumeName: string }
  /** Create a new claim for a volume whose claim was deleted. */
  | { readonly type: 'restore-claim'; readonly kept: RetainedVolume; readonly clusterId: ClusterId }
  /** Restore the volume's reclaim policy, unless it should be kept permanently, and remove it from status. */
  | { readonly type: 'release-volume'; readonly kept: RetainedVolume; readonly keepForever: boolean };

export type Step = Action & { readonly because: string };
export type ActionType = Action['type'];

/** Whether the step disrupts the running cluster: at most one at a time (S8). */
export function isDisruptive(step: Action): boolean {
  switch (step.type) {
    case 'remove-member':
    case 'transfer-leadership':
    case 'evict-pod':
    case 'delete-broken-pod':
      return true;
    case 'apply-stateful-set':
      return step.replicasBefore !== null && step.replicas < step.replicasBefore;
    case 'create-secret':
    case 'own-secret':
    case 'apply-child':
    case 'delete-child':
    case 'generate-password':
    case 'own-password':
    case 'write-user-secret':
    case 'delete-user-secret':
    case 'record-bootstrap':
    case 'record-new-bootstrap':
    case 'record-identity':
    case 'announce-generation':
    case 'bootstrap-node':
    case 'join-node':
    case 'freeze-node':
    case 'await-voters':
    case 'tell-zones':
    case 'add-learner':
    case 'promote':
    case 'switch-protocol':
    case 'raise-feature-level':
    case 'label-pod':
    case 'resize-pod':
    case 'mark-pod-updated':
    case 'apply-claim':
    case 'grow-claim':
    case 'delete-claim':
    case 'recreate-stateful-set':
    case 'roll-back':
    case 'hold-template':
    case 'release-template':
    case 'modify-claim':
    case 'accept-replacement':
    case 'record-volume-change':
    case 'record-retained-volume':
    case 'retain-volume':
    case 'protect-volume':
    case 'restore-claim':
    case 'release-volume':
    case 'issue-authority':
    case 'update-tls':
    case 'publish-authorities':
    case 'directory':
    case 'move-slots':
    case 'cancel-move':
    case 'assign-slots':
    case 'empty-shard':
    case 'add-shard':
    case 'own-shard':
    case 'remove-shard':
    case 'tear-down':
    case 'delete-shard':
    case 'apply-companion':
    case 'delete-companion':
    case 'record-autoscale':
    case 'forget-template':
    case 'record-hibernation':
    case 'record-restore':
      return false;
    default:
      return assertNever(step);
  }
}

const changesMembership: ReadonlySet<ActionType> = new Set(['add-learner', 'promote', 'switch-protocol', 'raise-feature-level']);

/** Only one of these in each reconcile: they change the membership, which invalidates the observation. */
export function isExclusive(step: Action): boolean {
  return isDisruptive(step) || changesMembership.has(step.type);
}

/** Only one of these in each reconcile: the second would be based on an outdated state of the StatefulSet. */
export function writesStatefulSet(step: Action): boolean {
  return ['apply-stateful-set', 'recreate-stateful-set', 'roll-back', 'hold-template', 'release-template'].includes(step.type);
}
