/** The pod statuses that the kubelet reports, and which of them mean that a pod is broken. */
import { describe, expect, test } from '@jest/globals';
import type { ContainerStatus, Pod } from '../../../../src/system/kubernetes/objects.ts';
import { podObservation } from '../../../../src/operator/observe/objects.ts';

const at = (time: string): string => `2026-01-01T${time}Z`;

/** The container has not been ready since 11:00 and has restarted twice. */
function problemWith(container: Partial<ContainerStatus>): string | null {
  const status = { name: 'node', image: '', imageID: '', ready: false, restartCount: 2, ...container };
  const pod: Pod = {
    metadata: { name: 'orders-shard-0-1', uid: 'pod', resourceVersion: '1' },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: at('11:00:00') }],
      containerStatuses: [status],
    },
  };
  return podObservation(pod, null).problem?.kind ?? null;
}

const ended = (startedAt: string, finishedAt: string) => ({
  terminated: { exitCode: 1, startedAt: at(startedAt), finishedAt: at(finishedAt) },
});
const running = (startedAt: string) => ({ running: { startedAt: at(startedAt) } });

describe('S8: a running pod counts as crashing only after consecutive restarts', () => {
  test.each<[string, Partial<ContainerStatus>, string | null]>([
    ['short runs, and never ready since', { state: running('11:02:00'), lastState: ended('11:01:00', '11:01:30') }, 'crashing'],
    ['it became unready long after its start', { state: running('09:00:00'), lastState: ended('08:59:00', '08:59:30') }, null],
    ['its last run was a long one', { state: running('11:02:00'), lastState: ended('01:00:00', '11:00:00') }, null],
    ['one restart', { restartCount: 1, state: running('11:02:00'), lastState: ended('11:01:00', '11:01:30') }, null],
    ['it waits for the next attempt', { state: { waiting: { reason: 'CrashLoopBackOff' } } }, 'crashing'],
  ])('%s', (_name, container, problem) => {
    expect(problemWith(container)).toBe(problem);
  });
});
