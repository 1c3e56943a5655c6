/** Descriptions of plan steps, for `kubectl quorate explain` and for failed steps in status. */
import { assertNever } from '../../base/assert.ts';
import type { Action } from './step.ts';
import { countSlots } from '../../base/slots.ts';

/** An imperative phrase without the reason, which is in `step.because`. */
export function stepText(step: Action): string {
  switch (step.type) {
    case 'create-secret':
      return `create the ${step.purpose} Secret with a random value`;
    case 'own-secret':
      return `update the owner of the ${step.purpose} Secret`;
    case 'apply-child':
      return `apply ${step.kind} ${step.name}`;
    case 'delete-child':
    case 'delete-companion':
      return `delete ${step.kind} ${step.name}`;
    case 'generate-password':
      return `create the Secret ${step.name} with a random password`;
    case 'own-password':
      return `update the owner of the Secret ${step.name}`;
    case 'write-user-secret':
      return `write the Secret ${step.name}`;
    case 'delete-user-secret':
      return `delete the Secret ${step.name}`;
    case 'apply-stateful-set':
      return statefulSetText(step.replicas, step.replicasBefore);
    case 'issue-authority':
      return "issue the certificate of the cluster's certificate authority";
    case 'update-tls':
      return `${step.revision === null ? 'create' : 'update'} the members' certificate and TLS settings`;
    case 'publish-authorities':
      return 'publish the trusted certificate authorities for applications';
    case 'record-bootstrap':
      return `record ${step.members.map(({ name }) => name).join(', ')} as the initial members in status`;
    case 'record-new-bootstrap':
      return `record a new attempt to create the cluster in status (epoch ${step.epoch})`;
    case 'record-identity':
      return `record the cluster ID ${step.clusterId} in status`;
    case 'announce-generation':
      return `tell members that start later about generation ${step.number}`;
    case 'bootstrap-node':
      return `tell ${step.member} to create the cluster with the other members`;
    case 'join-node':
      return `tell ${step.member} to join the cluster${step.leader === null ? '' : ` led by ${step.leader.name}`}`;
    case 'freeze-node':
      return `tell ${step.member} to ${step.isFrozen ? 'reject' : 'accept'} writes`;
    case 'await-voters':
      return `tell ${step.member} to accept writes${step.votersMin === 0 ? '' : ` only with ${step.votersMin} voters`}`;
    case 'tell-zones':
      return `tell ${step.member} the zones of the members`;
    case 'add-learner':
      return `add ${step.member} as a learner`;
    case 'promote':
      return `promote the learner ${step.member} to voter`;
    case 'remove-member':
      return `remove ${step.member} (${step.id}) from the configuration`;
    case 'transfer-leadership':
      return `transfer leadership from ${step.leader} to ${step.member}`;
    case 'evict-pod':
      return `evict the pod ${step.member}`;
    case 'resize-pod':
      return step.isTakenBack ? `take back the resize of ${step.member}` : `resize the pod ${step.member} without a restart`;
    case 'mark-pod-updated':
      return `mark the pod ${step.member} as updated`;
    case 'delete-broken-pod':
      return `delete the broken pod ${step.member}`;
    case 'switch-protocol':
      return `switch the cluster to ${step.protocol}`;
    case 'raise-feature-level':
      return `raise the active feature level to ${step.level}`;
    case 'label-pod':
      return step.role === null ? `remove the role label from pod ${step.member}` : `label pod ${step.member} as ${step.role}`;
    case 'apply-claim':
      return `label the claim ${step.claim}${step.owned ? ' and make this resource its owner' : ''}`;
    case 'grow-claim':
      return `expand the claim ${step.claim} to ${step.size}`;
    case 'delete-claim':
      return `delete the claim ${step.claim}${step.retainVolume ? ', but keep its volume' : ''}`;
    case 'recreate-stateful-set':
      return 'delete the StatefulSet without its pods, to recreate it';
    case 'modify-claim':
      return `give the claim ${step.claim} the VolumeAttributesClass ${step.className ?? 'none'}`;
    case 'hold-template':
      return `give new pods the template of revision ${step.revision} for now`;
    case 'release-template':
      return 'give new pods the new template';
    case 'roll-back':
      return `roll the StatefulSet back to revision ${step.revision}, so that new pods use the previous template`;
    case 'accept-replacement':
      return `record in status which members to replace: ${step.requests.map(({ request }) => request).join(', ')}`;
    case 'record-volume-change':
      return 'record in status that the members move to new volumes';
    case 'record-retained-volume':
      return `record in status that the volume ${step.kept.volume} of ${step.kept.member} is kept`;
    case 'retain-volume':
    case 'protect-volume':
      return `set the reclaim policy of volume ${step.volumeName} to Retain`;
    case 'restore-claim':
      return `create a claim for volume ${step.kept.volume}, which ${step.kept.member} used`;
    case 'release-volume':
      return step.keepForever
        ? `remove volume ${step.kept.volume} from status, without deleting the volume`
        : `restore the reclaim policy of the volume ${step.kept.volume}`;
    case 'directory':
      return `tell shard ${step.shard} where the other shards are`;
    case 'move-slots':
      return `move ${countSlots(step.request.slots)} slots from shard ${step.shard} to shard ${step.request.target}`;
    case 'cancel-move':
      return `cancel the move of slots from shard ${step.shard}`;
    case 'assign-slots':
      return `assign ${countSlots(step.request.slots)} slots to shard ${step.shard}, without their keys`;
    case 'empty-shard':
      return `start shard ${step.shard} again without its data`;
    case 'add-shard':
      return `create the StorageShard of shard ${step.shard}`;
    case 'own-shard':
      return `make this resource the owner of StorageShard ${step.name}`;
    case 'remove-shard':
      return `record in StorageShard ${step.name} that the shard is removed`;
    case 'tear-down':
    case 'delete-shard':
      return `delete ${step.kind} ${step.name}${volumesText(step.volumes, step.keepsVolumes)}`;
    case 'apply-companion':
      return `apply ${step.object.kind} ${step.object.metadata.name}`;
    case 'record-autoscale':
      return 'record the decision of spec.autoscale in status';
    case 'forget-template':
      return `forget the last healthy template of ${step.holder.name}`;
    case 'record-hibernation':
      return step.hibernation === undefined
        ? 'remove the hibernation from status'
        : `record the state ${step.hibernation.state} of the hibernation`;
    case 'record-restore':
      if (step.restore === undefined) return 'remove the restore in place from status';
      return `record the state ${step.restore.state} of the restore in place${step.erasesIdentity ? ', and forget the old members' : ''}`;
    default:
      return assertNever(step);
  }
}

function statefulSetText(replicas: number, before: number | null): string {
  if (before === null) return `create the StatefulSet with ${replicas} pods`;
  if (before === replicas) return 'update the StatefulSet; new pods use the change';
  return `scale the StatefulSet from ${before} to ${replicas} pods`;
}

function volumesText(volumes: readonly { readonly volume: string }[], isKept: boolean): string {
  if (volumes.length === 0) return '';
  const names = `${volumes.length === 1 ? 'volume' : 'volumes'} ${volumes.map(({ volume }) => volume).join(', ')}`;
  return isKept ? `, but keep the ${names}` : `, and release the ${names}`;
}
