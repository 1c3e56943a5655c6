/**
 * Translates each call of the operator into the action that the rules check. It reads the call itself and shares no code with the
 * operator.
 */
import type { MemberId } from '../../src/base/ids.ts';
import { field } from '../support/model-api.ts';
import type { Call } from './wires.ts';

export type Action =
  | { readonly type: 'evict'; readonly pod: string; readonly uid: string | null }
  | { readonly type: 'delete-pod'; readonly pod: string; readonly uid: string | null }
  | { readonly type: 'delete-claim'; readonly claim: string; readonly uid: string | null }
  | { readonly type: 'apply-stateful-set'; readonly replicas: number | null; readonly retention: string | null }
  | { readonly type: 'delete-stateful-set'; readonly propagation: string | null }
  | { readonly type: 'set-finalizers' }
  | { readonly type: 'remove'; readonly id: MemberId; readonly expectedIndex: number | null }
  | { readonly type: 'add-learner'; readonly id: MemberId; readonly name: string; readonly expectedIndex: number | null }
  | { readonly type: 'promote'; readonly id: MemberId; readonly expectedIndex: number | null }
  | { readonly type: 'transfer' }
  | {
      readonly type: 'bootstrap';
      readonly clusterId: string;
      readonly epoch: number;
      readonly members: readonly { readonly id: string; readonly name: string }[];
    }
  | {
      readonly type: 'join';
      readonly clusterId: string;
      /** The leader that the node should ask whether it was removed. */
      readonly leader: { readonly id: MemberId; readonly name: string } | null;
    }
  | { readonly type: 'status'; readonly status: object; readonly clusterId: string | null }
  | { readonly type: 'remove-shard' }
  | { readonly type: 'shard-status'; readonly status: object }
  | { readonly type: 'lease' }
  | { readonly type: 'event' }
  | { readonly type: 'other' };

/** Returns the action of a call, or null for reads. */
export function actionOf(call: Call): Action | null {
  if (call.type === 'status') return null;
  if (call.type === 'admin') return actOfAdmin(call.verb, call.body);
  const { request } = call;
  if (!call.isWrite) return null;
  const { plural } = request.resource;
  const name = request.name ?? text(field(request.body, 'metadata.name')) ?? '';
  const uid = text(field(request.body, 'preconditions.uid')) ?? text(field(request.body, 'deleteOptions.preconditions.uid'));
  if (Array.isArray(field(request.body, 'metadata.finalizers'))) return { type: 'set-finalizers' };
  if (plural === 'pods' && request.subresource === 'eviction') return { type: 'evict', pod: name, uid };
  if (plural === 'pods' && request.verb === 'delete') return { type: 'delete-pod', pod: name, uid };
  if (plural === 'persistentvolumeclaims' && request.verb === 'delete') return { type: 'delete-claim', claim: name, uid };
  if (plural === 'statefulsets') return actOnStatefulSet(request.verb, request.body);
  if (plural === 'storageclusters' && request.subresource === 'status')
    return actOnStatus(objectOf(field(request.body, 'status')));
  if (plural === 'storageshards' && request.subresource === 'status')
    return { type: 'shard-status', status: objectOf(field(request.body, 'status')) };
  if (plural === 'storageshards' && field(request.body, 'spec.removing') === true) return { type: 'remove-shard' };
  if (plural === 'leases') return { type: 'lease' };
  return { type: plural === 'events' ? 'event' : 'other' };
}

function actOnStatus(status: object): Action {
  return { type: 'status', status, clusterId: text(field(status, 'clusterId')) };
}

function actOnStatefulSet(verb: string, body: unknown): Action {
  if (verb === 'delete') return { type: 'delete-stateful-set', propagation: text(field(body, 'propagationPolicy')) };
  const replicas = field(body, 'spec.replicas');
  const policy = field(body, 'spec.persistentVolumeClaimRetentionPolicy');
  const words = [field(policy, 'whenScaled'), field(policy, 'whenDeleted')].map((word) => text(word) ?? '-');
  return {
    type: 'apply-stateful-set',
    replicas: typeof replicas === 'number' ? replicas : null,
    retention: policy === undefined ? null : words.join('/'),
  };
}

function actOfAdmin(verb: string, body: object): Action {
  switch (verb) {
    case 'change-configuration': {
      const change = field(body, 'change');
      const id = text(field(change, 'id')) as MemberId;
      const index = field(body, 'expectedIndex');
      const expectedIndex = typeof index === 'number' ? index : null;
      const type = text(field(change, 'type'));
      if (type === 'remove' || type === 'promote') return { type, id, expectedIndex };
      return { type: 'add-learner', id, name: text(field(change, 'name')) ?? '', expectedIndex };
    }
    case 'transfer-leadership':
      return { type: 'transfer' };
    case 'bootstrap': {
      const members = field(body, 'members') as readonly { readonly id: string; readonly name: string }[];
      return { type: 'bootstrap', clusterId: text(field(body, 'clusterId')) ?? '', epoch: Number(field(body, 'epoch')), members };
    }
    case 'join':
      return { type: 'join', clusterId: text(field(body, 'clusterId')) ?? '', leader: leaderOf(field(body, 'leader')) };
    default:
      return { type: 'other' };
  }
}

function leaderOf(leader: unknown): { readonly id: MemberId; readonly name: string } | null {
  const id = text(field(leader, 'id'));
  return id === null ? null : { id: id as MemberId, name: text(field(leader, 'name')) ?? '' };
}

function text(value: unknown): string | null {
  return typeof value === 'string' ? value : null;
}

function objectOf(value: unknown): object {
  return typeof value === 'object' && value !== null ? value : {};
}
