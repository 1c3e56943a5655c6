/** Metrics of reconciles, and the last observed state of each cluster. */
import type { Counter, Registry } from 'prom-client';
import { CONDITION_TYPES } from '../api/storage-cluster.ts';
import type { StorageClusterStatus } from '../api/storage-cluster.ts';
import type { ClusterKey } from './observe/objects.ts';
import type { ActionType } from './plan/step.ts';
import { sharesNode } from './status/warnings.ts';
import type { ReconcileMetrics } from './world.ts';
import type { ArchiveStatus } from '../api/archive-fields.ts';
import { isUnderWay } from '../api/restore-fields.ts';
import type { RestoreDrillStatus } from '../api/restore-fields.ts';
import { registerCounter, registerScraped } from '../system/metrics.ts';
import type { MetricTable, Sample, ScrapedMetric } from '../system/metrics.ts';

/** Existing clusters by `<namespace>/<name>`. Deleted clusters are removed from the metrics. */
type Clusters = Map<string, { readonly key: ClusterKey; readonly status: StorageClusterStatus }>;
type Reader = Pick<ScrapedMetric<Clusters>, 'labels' | 'read'>;

/** @param labels those besides the namespace and the name of the cluster */
function perCluster(labels: readonly string[], read: (status: StorageClusterStatus) => readonly Sample[]): Reader {
  return {
    labels: ['namespace', 'cluster', ...labels],
    read: (clusters) =>
      [...clusters.values()].flatMap(({ key, status }) =>
        read(status).map(([value, ...own]): Sample => [value, key.namespace, key.name, ...own]),
      ),
  };
}

function perArchive(read: (backup: ArchiveStatus) => number): Reader {
  return perCluster([], ({ backup }) => (backup ? [[read(backup)]] : []));
}

const sampleOf = (value: number | undefined): readonly Sample[] => (value === undefined ? [] : [[value]]);
/** A hibernated cluster has no drills. */
function perDrill(read: (drill: RestoreDrillStatus) => number | undefined): Reader {
  return perCluster([], ({ backup, restoreDrill }) => {
    const value = restoreDrill && backup?.state !== 'Stopped' ? read(restoreDrill) : undefined;
    return value === undefined ? [] : [[value]];
  });
}

const seconds = (time: string | undefined): number => (time === undefined ? 0 : Date.parse(time) / 1000);

// prettier-ignore
export const CLUSTER_METRICS: MetricTable<ScrapedMetric<Clusters>> = {
  quorate_operator_clusters: { kind: 'gauge', labels: ['phase'], help: 'StorageClusters, by phase.',
    check: '`Unavailable`, `Unknown` or `Degraded` for minutes',
    read: (clusters) => [...clusters.values()].map(({ status }) => [1, status.phase ?? 'Unknown']) },
  quorate_operator_cluster_condition: { kind: 'gauge', help: 'Conditions of each StorageCluster: 1 True, 0 False, NaN Unknown.',
    check: "`QuorumAvailable` isn't 1, or `Degraded` isn't 0",
    ...perCluster(['condition'], (status) => CONDITION_TYPES.map((type) => [valueOf(status, type), type])) },
  quorate_operator_cluster_blocked: { kind: 'gauge', help: 'Closed gates of each StorageCluster, by gate.',
    check: 'a [gate](gates.md) stays closed for long',
    ...perCluster(['gate'], ({ blockedBy }) => (blockedBy ?? []).map(({ gate }) => [1, gate])) },
  quorate_operator_members_share_node: { kind: 'gauge', help: '1 if the failure of one node would cost a shard its quorum, else 0.',
    check: '1: see `status.placementWarning`', ...perCluster([], (status) => [[Number(sharesNode(status))]]) },
  quorate_operator_shards_lost: { kind: 'gauge', help: 'Shards that have lost all their volumes, in each cluster with several.',
    check: 'not 0: [replace them](../guides/restore.md#replace-a-lost-shard)',
    ...perCluster([], ({ sharding }) => sampleOf(sharding && (sharding.lost?.length ?? 0))) },
  quorate_operator_archive_failing: { kind: 'gauge', help: '1 while archiving fails, else 0.',
    check: '1: see [backups](../guides/back-up.md)', ...perArchive(({ state }) => Number(state === 'Failing')) },
  quorate_operator_archive_gap_timestamp_seconds: { kind: 'gauge',
    help: 'End of the newest period that cannot be restored; +Inf until it has one, and 0 if there is none.', check: 'it is recent',
    ...perArchive(({ gaps = [] }) => (gaps.some(({ to }) => to === undefined) ? Infinity : seconds(gaps.at(-1)?.to))) },
  quorate_operator_archive_recoverable_timestamp_seconds: { kind: 'gauge',
    help: 'Latest verified time that can be restored; 0 if unknown.', check: 'it is older than you can accept',
    ...perArchive((backup) => seconds(backup.latestRecoverableTime)) },
  quorate_operator_archive_backup_timestamp_seconds: { kind: 'gauge', help: 'Time of the newest verified backup; 0 if unknown.',
    check: 'it is older than 26 hours', ...perArchive((backup) => seconds(backup.lastBackupTime)) },
  quorate_operator_restore_drill_failed: { kind: 'gauge', help: '1 if the last restore drill failed, else 0.',
    check: '1', ...perDrill(({ result }) => result && Number(result === 'Failed')) },
  quorate_operator_restore_drill_duration_seconds: { kind: 'gauge', help: 'Duration of the last restore drill, if it passed.',
    check: 'it is longer than an outage may last',
    ...perDrill(({ result, durationSeconds }) => (result === 'Passed' ? durationSeconds : undefined)) },
  quorate_operator_restore_drill_due_timestamp_seconds: { kind: 'gauge', help: 'When the next restore drill is due.',
    check: 'it is hours in the past', ...perDrill(({ nextTime }) => (nextTime === undefined ? undefined : seconds(nextTime))) },
  quorate_operator_restoring_in_place: { kind: 'gauge', help: '1 while a restore in place keeps clients from writing, else 0.',
    check: '1 for longer than a restore takes',
    ...perCluster([], ({ restoreInPlace: restore }) => [[Number(isUnderWay(restore) && restore.state !== 'Checking')]]) },
  quorate_operator_site_state: { kind: 'gauge', help: '1 for the role and the state of each cluster with `spec.sites`.',
    check: "the state isn't `Connected` or `ArchiveOnly`: see [standby](../guides/standby.md)",
    ...perCluster(['role', 'state'], ({ sites }) => (sites ? [[1, sites.role ?? 'Unknown', sites.state]] : [])) },
  quorate_operator_site_lag_seconds: { kind: 'gauge', help: 'The standby has all writes that are older than this.',
    check: 'more than you can accept to lose', ...perCluster([], ({ sites }) => sampleOf(sites?.lagSeconds)) },
  quorate_operator_site_lag_bytes: { kind: 'gauge', help: 'Size of the log that the standby has not received.',
    ...perCluster([], ({ sites }) => sampleOf(sites?.lagBytes)) },
};

// prettier-ignore
export const STEP_METRICS = {
  quorate_operator_steps_total: { kind: 'counter', labels: ['step', 'outcome'],
    help: 'Executed steps of plans, by type and outcome.', check: '`failed` rises' },
  quorate_operator_status_writes_total: { kind: 'counter', help: 'Patches of a status.',
    check: 'more than one per cluster in 4 minutes while nothing changes' },
} satisfies MetricTable;

export class ReconcileCounters implements ReconcileMetrics {
  readonly #steps: Counter;
  readonly #statusWrites: Counter;
  readonly #clusters: Clusters = new Map();

  constructor(registry: Registry) {
    this.#steps = registerCounter(registry, STEP_METRICS, 'quorate_operator_steps_total');
    this.#statusWrites = registerCounter(registry, STEP_METRICS, 'quorate_operator_status_writes_total');
    registerScraped(registry, CLUSTER_METRICS, this.#clusters);
  }

  step(type: ActionType, outcome: 'done' | 'failed'): void {
    this.#steps.inc({ step: type, outcome });
  }

  statusWritten(): void {
    this.#statusWrites.inc();
  }

  clusterSeen(key: ClusterKey, status: StorageClusterStatus): void {
    this.#clusters.set(`${key.namespace}/${key.name}`, { key, status });
  }

  clusterDeleted({ namespace, name }: ClusterKey): void {
    this.#clusters.delete(`${namespace}/${name}`);
  }
}

/** Unknown is never reported as False (S20). */
function valueOf({ conditions = [] }: StorageClusterStatus, type: string): number {
  const status = conditions.find((condition) => condition.type === type)?.status;
  if (status === 'True') return 1;
  return status === 'False' ? 0 : Number.NaN;
}
