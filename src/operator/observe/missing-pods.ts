/**
 * Finds out why Kubernetes does not create a pod, such as a quota or a webhook. Only the events of its StatefulSet contain the
 * reason.
 */
import type { Clock } from '../../base/clock.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import type { KubernetesEvent } from '../../system/kubernetes/objects.ts';
import { EVENTS } from '../../system/kubernetes/resources.ts';
import type { OperatorLog } from '../world.ts';
import type { ShardObjects } from './objects.ts';
import type { ReadOnlyApi } from './volumes.ts';
import { deadline } from '../../base/timing.ts';

/** Short timeout: this message is only informational and must not delay the reconcile. */
const EVENTS_DEADLINE_MS = 2_000;

export interface EventsWorld {
  readonly api: Pick<ReadOnlyApi, 'list'>;
  readonly clock: Clock;
  /** Null if failures shouldn't be logged. */
  readonly log: OperatorLog | null;
}

/** Null if no pod is missing, if there is no such event, or if events cannot be read. */
export async function missingPodsReason(
  { api, clock, log }: EventsWorld,
  { statefulSet, pods }: Pick<ShardObjects, 'statefulSet' | 'pods'>,
  signal: AbortSignal,
): Promise<string | null> {
  if (statefulSet === null || pods.length >= (statefulSet.spec.replicas ?? 1)) return null;
  const { namespace = null, name } = statefulSet.metadata;
  const fieldSelector = `regarding.kind=StatefulSet,regarding.name=${name},reason=FailedCreate`;
  const limit = deadline(clock, EVENTS_DEADLINE_MS, 'list events', signal);
  try {
    const { items } = await api.list(EVENTS, namespace, { fieldSelector, signal: limit.signal });
    const [latest] = [...items].sort((left, right) => lastSeen(right).localeCompare(lastSeen(left)));
    return latest?.note ?? null;
  } catch (error) {
    // The operator may lack the permission to list events.
    if (!isKubernetesApiError(error, 'forbidden'))
      log?.warn({ event: 'events-unreadable', namespace, name, err: error }, 'failed to list events of missing pods');
    return null;
  } finally {
    limit.release();
  }
}

function lastSeen({ series, deprecatedLastTimestamp, eventTime }: KubernetesEvent): string {
  return series?.lastObservedTime ?? deprecatedLastTimestamp ?? eventTime ?? '';
}
