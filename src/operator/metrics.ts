/** The operator's Prometheus metrics. Values that exist elsewhere are read when Prometheus scrapes them. */
import type { Registry } from 'prom-client';
import type { Clock } from '../base/clock.ts';
import type { CallObservation } from '../system/kubernetes/client.ts';
import type { ReflectorCounters } from '../system/kubernetes/reflector.ts';
import { registerCounter, registerHistogram, registerScraped } from '../system/metrics.ts';
import type { MetricTable, Sample, ScrapedMetric } from '../system/metrics.ts';

const secondsBuckets = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

export interface OperatorMetrics {
  readonly observeCall: (observation: CallObservation) => void;
  readonly observeWork: (seconds: number, outcome: 'done' | 'failed' | 'aborted') => void;
}

// prettier-ignore
export const WORK_METRICS = {
  quorate_operator_reconciles_total: { kind: 'counter', labels: ['outcome'], help: 'Finished reconciles, by outcome.',
    check: '`failed` rises' },
  quorate_operator_reconcile_duration_seconds: { kind: 'histogram', help: 'Duration of reconciles.' },
  quorate_operator_kubernetes_requests_total: { kind: 'counter', labels: ['verb', 'resource', 'code'],
    help: 'Calls to the Kubernetes API server, by HTTP status or kind of failure.', check: 'codes other than `2xx` rise' },
  quorate_operator_kubernetes_request_duration_seconds: { kind: 'histogram', labels: ['verb', 'resource'],
    help: 'Duration of calls to the Kubernetes API server.' },
} satisfies MetricTable;

/** Incremented where the events happen. */
export function registerOperatorMetrics(registry: Registry): OperatorMetrics {
  const requests = registerCounter(registry, WORK_METRICS, 'quorate_operator_kubernetes_requests_total');
  const requestSeconds = registerHistogram(
    registry,
    WORK_METRICS,
    'quorate_operator_kubernetes_request_duration_seconds',
    secondsBuckets,
  );
  const reconciles = registerCounter(registry, WORK_METRICS, 'quorate_operator_reconciles_total');
  const reconcileSeconds = registerHistogram(
    registry,
    WORK_METRICS,
    'quorate_operator_reconcile_duration_seconds',
    secondsBuckets,
  );
  return {
    observeCall: ({ verb, resource, code, seconds }) => {
      requests.inc({ verb, resource, code });
      requestSeconds.observe({ verb, resource }, seconds);
    },
    observeWork: (seconds, outcome) => {
      reconciles.inc({ outcome });
      reconcileSeconds.observe(seconds);
    },
  };
}

export interface MeasuredReflector {
  readonly resource: { readonly plural: string };
  readonly namespace: string | null;
  readonly counters: Readonly<ReflectorCounters>;
  readonly synced: boolean;
  readonly size: number;
  readonly lastEventAtMs: number | null;
}

export interface MeasuredParts {
  readonly clock: Clock;
  readonly elector: { readonly isLeader: boolean };
  readonly events: { readonly droppedCount: number };
  readonly queue: {
    readonly readyCount: number;
    readonly waitingCount: number;
    readonly runningCount: number;
    readonly failingCount: number;
    readonly refusedCount: number;
    readonly longestRunningMs: number;
  };
  readonly reflectors: readonly MeasuredReflector[];
}

function perWatch(
  read: (reflector: MeasuredReflector, clock: Clock) => number,
): Pick<ScrapedMetric<MeasuredParts>, 'labels' | 'read'> {
  return {
    labels: ['resource', 'namespace'],
    read: ({ reflectors, clock }) => reflectors.map((each) => [read(each, clock), each.resource.plural, each.namespace ?? '']),
  };
}

function queueKeys({ queue }: MeasuredParts): readonly Sample[] {
  return (['ready', 'waiting', 'running', 'failing'] as const).map((state) => [queue[`${state}Count`], state]);
}

// prettier-ignore
export const PART_METRICS: MetricTable<ScrapedMetric<MeasuredParts>> = {
  quorate_operator_leader: { kind: 'gauge', help: '1 while this operator is active, else 0.',
    check: "the sum isn't 1 for a minute", read: ({ elector }) => Number(elector.isLeader) },
  quorate_operator_longest_reconcile_seconds: { kind: 'gauge', help: 'Duration of the longest running reconcile.',
    check: 'it exceeds the deadline', read: ({ queue }) => queue.longestRunningMs / 1_000 },
  quorate_operator_queue_keys: { kind: 'gauge', labels: ['state'], help: 'Clusters in the reconcile queue, by state.',
    check: '`ready` stays high', read: queueKeys },
  quorate_operator_queue_refused_total: { kind: 'counter', help: 'Clusters that were rejected because the queue was full.',
    check: 'not 0', read: ({ queue }) => queue.refusedCount },
  quorate_operator_events_dropped_total: { kind: 'counter', help: 'Kubernetes events that were never written.', check: 'it rises',
    read: ({ events }) => events.droppedCount },
  quorate_operator_watch_synced: { kind: 'gauge', help: '1 once all objects of a kind are loaded, else 0.',
    check: '0 for minutes', ...perWatch(({ synced }) => Number(synced)) },
  quorate_operator_cached_objects: { kind: 'gauge', help: 'Objects in the cache.', ...perWatch(({ size }) => size) },
  quorate_operator_watch_silence_seconds: { kind: 'gauge', help: 'Time since the API server last sent anything about a kind.',
    check: 'more than a few minutes',
    ...perWatch(({ lastEventAtMs }, clock) => (lastEventAtMs === null ? 0 : (clock.monotonicMs() - lastEventAtMs) / 1_000)) },
  quorate_operator_watch_lists_total: { kind: 'counter', help: 'Full lists of objects.',
    check: 'it rises as fast as opened watches', ...perWatch(({ counters }) => counters.lists) },
  quorate_operator_watch_opens_total: { kind: 'counter', help: 'Opened watches.',
    ...perWatch(({ counters }) => counters.watches) },
  quorate_operator_watch_events_total: { kind: 'counter', help: 'Received events and bookmarks.',
    ...perWatch(({ counters }) => counters.events) },
  quorate_operator_watch_failures_total: { kind: 'counter', help: 'Failed lists and watches.', check: 'it rises steadily',
    ...perWatch(({ counters }) => counters.failures) },
  quorate_operator_watch_expirations_total: { kind: 'counter', help: 'Watches that expired and caused a new list (HTTP 410).',
    check: 'it rises steadily', ...perWatch(({ counters }) => counters.expirations) },
  quorate_operator_watch_silences_total: { kind: 'counter', help: 'Watches that were closed because they were silent.',
    check: 'it rises steadily', ...perWatch(({ counters }) => counters.silences) },
  quorate_operator_watch_malformed_total: { kind: 'counter', help: 'Invalid objects.', check: 'not 0: report a bug',
    ...perWatch(({ counters }) => counters.malformed) },
  quorate_operator_watch_handler_failures_total: { kind: 'counter', help: 'Changes that could not be handled because of a bug.',
    check: 'not 0: report a bug', ...perWatch(({ counters }) => counters.handlerFailures) },
};

export function registerPartMetrics(registry: Registry, parts: MeasuredParts): void {
  registerScraped(registry, PART_METRICS, parts);
}
