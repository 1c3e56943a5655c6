/** Executes the steps of plan/sharding.ts. They are independent, so one that fails doesn't stop the others. */
import { LABELS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { isKubernetesApiError } from '../../kubernetes/errors.ts';
import { CLAIMS, DISRUPTION_BUDGETS, PODS, STATEFUL_SETS, STORAGE_SHARDS } from '../../kubernetes/resources.ts';
import type { EmptyShardCall } from '../plan/shard-restores.ts';
import type { ShardCall } from '../plan/slot-moves.ts';
import { assertNever, present } from '../../base/assert.ts';
import { countSlots } from '../../base/slots.ts';
import { eventSubject } from '../execute/execute.ts';
import { statusHolderOf } from '../execute/status.ts';
import { isTransient, NodeCallError } from '../execute/step-failure.ts';
import { restoreReclaimPolicy, retainVolume } from '../execute/volumes.ts';
import { ownershipOf } from '../observe/children.ts';
import { addressOfPod } from '../observe/node-client.ts';
import type { ClusterObjects } from '../observe/objects.ts';
import { unlessForbidden } from '../observe/volumes.ts';
import { numberOf } from '../plan/sharding.ts';
import type { ShardingStep } from '../plan/sharding.ts';
import { disruptionBudgetName } from '../render/children.ts';
import { memberOfClaim, ownerReference, shardNumber } from '../render/names.ts';
import { shardIdPrefix, storageShard } from '../render/shards.ts';
import type { ReconcileContext } from '../world.ts';
import { mapShards } from './concurrently.ts';
import type { Survey } from './survey.ts';
import { parentIdOf } from './views.ts';
import type { PlannedEvent } from '../plan/proposal.ts';

const SHARD_ID_DIGITS = 12;

type ObjectsOf = (view: StorageCluster) => Promise<ClusterObjects>;

/**
 * Returns the first failure that the next reconcile won't resolve, or null.
 * @param objectsOf returns live objects
 */
export async function executeSharding(
  world: ReconcileContext,
  surveyed: Survey,
  objectsOf: ObjectsOf,
  signal: AbortSignal,
): Promise<string | null> {
  const { cluster, plan } = surveyed;
  const { namespace, name } = cluster.metadata;
  const failures = await mapShards(plan.steps, async (step) => {
    const fields = { namespace, name, step: step.type, shard: step.shard };
    try {
      await carryOut(world, surveyed, step, objectsOf, signal);
    } catch (error) {
      if (!(error instanceof NodeCallError) && !isKubernetesApiError(error)) throw error;
      world.log.warn({ event: 'step-failed', ...fields, err: error }, 'step failed');
      world.metrics.step(step.type, 'failed');
      // A move may have finished before its cancellation arrives.
      const isLate =
        step.type === 'cancel-move' && error instanceof NodeCallError && error.failure.code === 'shard-step-rejected';
      return isTransient(error) || isLate ? null : `step ${step.type} failed for shard ${step.shard}: ${error.message}`;
    }
    world.log.info({ event: 'step-done', ...fields }, 'step done');
    world.metrics.step(step.type, 'done');
    const event = eventOf(step);
    if (event !== null) world.events.event(eventSubject(cluster), event);
    return null;
  });
  return failures.find((failure) => failure !== null) ?? null;
}

function eventOf(step: ShardingStep): PlannedEvent | null {
  switch (step.type) {
    case 'add-shard':
      return { type: 'Normal', reason: 'AddShard', action: 'AddShard', note: step.because };
    case 'remove-shard':
      return { type: 'Normal', reason: 'RemoveShard', action: 'RemoveShard', note: step.because };
    case 'move-slots': {
      const { slots, target } = step.request;
      return {
        type: 'Normal',
        reason: 'MoveSlots',
        action: 'MoveSlots',
        note: `${countSlots(slots)} slots move from shard ${step.shard} to shard ${target}: ${step.because}`,
      };
    }
    case 'cancel-move':
      return {
        type: 'Normal',
        reason: 'CancelMove',
        action: 'CancelMove',
        note: `shard ${step.shard} keeps its slots: ${step.because}`,
      };
    case 'assign-slots':
      return {
        type: 'Warning',
        reason: 'AssignSlots',
        action: 'AssignSlots',
        note: `shard ${step.shard} takes ${countSlots(step.request.slots)} slots without their keys, as requested`,
      };
    case 'empty-shard':
      return {
        type: 'Warning',
        reason: 'GiveUpShard',
        action: 'GiveUpShard',
        note: `shard ${step.shard} starts again without its data, as requested`,
      };
    case 'directory':
    case 'own-shard':
    case 'delete-shard':
      return null;
    default:
      return assertNever(step);
  }
}

async function carryOut(
  world: ReconcileContext,
  surveyed: Survey,
  step: ShardingStep,
  objectsOf: ObjectsOf,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, views } = surveyed;
  const viewOf = (): StorageCluster =>
    present(
      [...views.others, ...views.removing].find((view) => shardNumber(view) === step.shard),
      'a step is planned for an observed shard',
    );
  switch (step.type) {
    case 'directory':
    case 'move-slots':
    case 'cancel-move':
    case 'assign-slots':
    case 'empty-shard':
      return callMember(world, surveyed, step, signal);
    case 'add-shard': {
      const clusterId = step.clusterId ?? shardIdPrefix(parentIdOf(cluster), step.shard) + world.random.hex(SHARD_ID_DIGITS);
      await world.api.create(STORAGE_SHARDS, storageShard(cluster, step.shard, clusterId), { signal });
      return;
    }
    case 'own-shard':
    case 'remove-shard': {
      const { name, uid } = statusHolderOf(viewOf());
      const patch =
        step.type === 'own-shard'
          ? { metadata: { uid, ownerReferences: [ownerReference(cluster)] } }
          : { metadata: { uid }, spec: { removing: true } };
      await world.api.mergePatch(STORAGE_SHARDS, { namespace: cluster.metadata.namespace, name }, patch, { signal });
      return;
    }
    case 'delete-shard':
      return deleteShard(world, viewOf(), await objectsOf(viewOf()), signal);
    default:
      return assertNever(step);
  }
}

async function callMember(
  { nodes }: ReconcileContext,
  { shards }: Survey,
  call: ShardCall | EmptyShardCall,
  signal: AbortSignal,
): Promise<void> {
  const shard = shards.find((each) => numberOf(each) === call.shard);
  const { facts, pods, ca, token } = present(shard, 'a call goes to an observed shard');
  const name = 'member' in call ? call.member : present(facts.leader, 'a call goes to a shard that has reported').status.name;
  const address = present(addressOfPod(present(pods.get(name), 'a member that answers has a pod'), ca), 'its pod has an address');
  const answer = await nodes.admin(address, call, { token: present(token, 'members are only asked with a token'), signal });
  if (!answer.ok) throw new NodeCallError(name, answer.reason);
}

/**
 * Deletes the pods, then the claims, and the StorageShard last. Until then, it prevents a new shard with this number, so that one never
 * finds the old volumes (S25).
 */
async function deleteShard(
  { api }: ReconcileContext,
  view: StorageCluster,
  { statefulSet, pods, claims }: ClusterObjects,
  signal: AbortSignal,
): Promise<void> {
  const { namespace } = view.metadata;
  const byUid = (uid: string | undefined) => ({ preconditions: { uid }, signal });
  if (statefulSet !== null && ownershipOf(view, statefulSet) === 'ours') {
    const { name, uid } = statefulSet.metadata;
    return api.delete(STATEFUL_SETS, { namespace, name }, { ...byUid(uid), propagation: 'Background' });
  }
  // If the StatefulSet was being recreated, its pods have no owner that would delete them.
  for (const { metadata } of pods) {
    if (metadata.deletionTimestamp === undefined && (metadata.ownerReferences ?? []).length === 0)
      await api.delete(PODS, { namespace, name: metadata.name }, byUid(metadata.uid));
  }
  if (pods.length > 0) return;
  const ours = claims.filter(({ metadata }) => [undefined, view.shard?.clusterId].includes(metadata.labels?.[LABELS.clusterId]));
  const settle = async (volume: string, member: string): Promise<void> => {
    if (view.spec.storage.retention.whenScaled === 'Delete') await restoreReclaimPolicy(api, view, { volume, member }, signal);
    else await unlessForbidden(false, () => retainVolume(api, volume, signal, true));
  };
  for (const { metadata, spec } of ours) {
    if (metadata.deletionTimestamp !== undefined) continue;
    if (spec?.volumeName !== undefined) await settle(spec.volumeName, memberOfClaim(metadata.name));
    await api.delete(CLAIMS, { namespace, name: metadata.name }, byUid(metadata.uid));
  }
  if (ours.length > 0) return;
  for (const { volume, member } of view.status?.retainedVolumes ?? []) await settle(volume, member);
  const budgetKey = { namespace, name: disruptionBudgetName(view) };
  const budget = await api.find(DISRUPTION_BUDGETS, budgetKey, { signal });
  if (budget !== null && ownershipOf(view, budget) === 'ours')
    await api.delete(DISRUPTION_BUDGETS, budgetKey, byUid(budget.metadata.uid));
  const { name, uid } = statusHolderOf(view);
  await api.delete(STORAGE_SHARDS, { namespace, name }, byUid(uid));
}
