/** Executes the plan of a cluster, and logs, counts and announces each step. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { mapShards } from '../concurrently.ts';
import type { ObservedCluster } from '../observe/cluster.ts';
import type { Observed } from '../observe/observe.ts';
import type { ClusterPlan } from '../plan/cluster.ts';
import type { Plan } from '../plan/plan.ts';
import type { PlannedEvent } from '../plan/proposal.ts';
import { numberOf } from '../plan/shards/sharding.ts';
import { isExclusive } from '../plan/step.ts';
import type { Step } from '../plan/step.ts';
import { firstShard } from '../shard.ts';
import type { ReconcileContext } from '../world.ts';
import { endsPlan, eventSubject, execute } from './execute.ts';
import type { Executed, ExecuteTarget } from './execute.ts';
import { eventOfDone, eventOfFailed } from './step-events.ts';
import { NOTHING } from '../plan/proposal.ts';

export interface ExecutedCluster {
  readonly shared: Executed;
  /** By number. Shards whose steps have to wait for a later reconcile are missing. */
  readonly shards: ReadonlyMap<number, Executed>;
  readonly sequences: readonly Executed[];
}

/** @param acting the shards that were observed on live objects; only these may execute steps */
export async function executeCluster(
  world: ReconcileContext,
  observed: ObservedCluster,
  plan: ClusterPlan,
  acting: ReadonlySet<number>,
  signal: AbortSignal,
): Promise<ExecutedCluster> {
  const { cluster } = observed.observation;
  const targetFor = (number: number): ExecuteTarget => {
    const shard = observed.shards.get(number);
    return shard ? targetOf(shard) : { shard: firstShard(cluster), statefulSet: null, pods: [], token: null, ca: null };
  };
  const sharing = executePlan(world, targetFor(0), plan.shared?.plan ?? NOTHING, signal);
  // Pods need the cluster's own objects. Other steps don't wait for them: a volume may have to be kept at once (S9).
  const mayChangePods = sharing.then(
    ({ failed }) => !failed.some(endsPlan),
    () => false,
  );
  const [shared, shards] = await Promise.all([
    sharing,
    mapShards(
      plan.shards.filter((shard) => acting.has(numberOf(shard)) || shard.plan.steps.length === 0),
      async (shard) =>
        [numberOf(shard), await executePlan(world, targetFor(numberOf(shard)), shard.plan, signal, mayChangePods)] as const,
    ),
  ]);
  if (plan.leaderMove !== null) {
    const hasFailed = shards.some(([, { failed }]) => failed.some(({ step }) => step.type === 'transfer-leadership'));
    world.leaderMoves.pause(cluster.metadata.uid, hasFailed ? 'failed' : 'done');
  }
  const sequences = await mapShards(plan.sequences, (steps) =>
    executePlan(world, targetFor(calledShardOf(steps)), { steps, events: [] }, signal),
  );
  for (const event of plan.events) announce(world, cluster, event);
  return { shared, shards: new Map(shards), sequences };
}

export function targetOf({ observation: { shard }, objects: { statefulSet, pods }, token, ca }: Observed): ExecuteTarget {
  return { shard, statefulSet, pods, token, ca };
}

/** A call to a member needs the pods of its shard. */
function calledShardOf([step]: readonly Step[]): number {
  return step !== undefined && 'member' in step && 'shard' in step ? step.shard : 0;
}

export async function executePlan(
  world: ReconcileContext,
  target: ExecuteTarget,
  { steps, events }: Pick<Plan, 'steps' | 'events'>,
  signal: AbortSignal,
  mayChangePods?: Promise<boolean>,
): Promise<Executed> {
  const { cluster, number } = target.shard;
  const { namespace, name } = cluster.metadata;
  const fieldsOf = (step: Step): object => ({ namespace, name, step: step.type, shard: 'shard' in step ? step.shard : number });
  const executed = await execute(world, target, steps, signal, mayChangePods);
  for (const step of executed.done) {
    world.log.info({ event: 'step-done', ...fieldsOf(step), because: step.because }, 'step done');
    world.metrics.step(step.type, 'done');
    announce(world, cluster, eventOfDone(step, cluster));
  }
  for (const failed of executed.failed) {
    world.log.warn({ event: 'step-failed', ...fieldsOf(failed.step), err: failed.failure.error }, 'step failed');
    world.metrics.step(failed.step.type, 'failed');
    announce(world, cluster, eventOfFailed(failed));
  }
  if (steps.filter(hasPlannedEvent).every((step) => executed.done.includes(step)))
    for (const event of events) announce(world, cluster, event);
  return executed;
}

/** Events of a plan announce these steps. */
function hasPlannedEvent(step: Step): boolean {
  return isExclusive(step) || step.type.startsWith('record-') || step.type === 'roll-back';
}

function announce({ events }: ReconcileContext, cluster: StorageCluster, event: PlannedEvent | null): void {
  if (event !== null) events.event(eventSubject(cluster), event);
}
