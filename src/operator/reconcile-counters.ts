/** Metrics of reconciles, and the last observed state of each cluster. */
import { Counter, Gauge } from 'prom-client';
import type { Registry } from 'prom-client';
import { CONDITION_TYPES } from '../api/storage-cluster.ts';
import type { StorageClusterStatus } from '../api/storage-cluster.ts';
import type { ClusterKey } from './observe/objects.ts';
import type { ActionType } from './plan/step.ts';
import type { ReconcileMetrics } from './world.ts';
import type { ArchiveStatus } from '../api/archive-fields.ts';
import type { ShardingStep } from './plan/sharding.ts';

const clusterLabels = ['namespace', 'cluster'] as const;

export class ReconcileCounters implements ReconcileMetrics {
  readonly #steps: Counter<'step' | 'outcome'>;
  readonly #statusWrites: Counter;
  /** Existing clusters by `<namespace>/<name>`. Deleted clusters are removed from the metrics. */
  readonly #clusters = new Map<string, { readonly key: ClusterKey; readonly status: StorageClusterStatus }>();

  constructor(registry: Registry) {
    const registers = [registry];
    this.#steps = new Counter({
      name: 'quorate_operator_steps_total',
      help: 'Executed steps of plans, by type and outcome.',
      labelNames: ['step', 'outcome'] as const,
      registers,
    });
    this.#statusWrites = new Counter({ name: 'quorate_operator_status_writes_total', help: 'Patches of a status.', registers });
    this.#registerClusters(registry);
    this.#registerArchives(registry);
  }

  step(type: ActionType | ShardingStep['type'], outcome: 'done' | 'failed'): void {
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

  #registerArchives(registry: Registry): void {
    const register = (name: string, help: string, read: (backup: ArchiveStatus) => number): void => {
      const collect = (): void => {
        gauge.reset();
        for (const { key, status } of this.#clusters.values()) if (status.backup) gauge.set(labelsOf(key), read(status.backup));
      };
      const gauge: Gauge = new Gauge({ name, help, labelNames: clusterLabels, registers: [registry], collect });
    };
    const seconds = (time: string | undefined): number => (time === undefined ? 0 : Date.parse(time) / 1000);
    register('quorate_operator_archive_failing', '1 while archiving fails, otherwise 0.', ({ state }) =>
      Number(state === 'Failing'),
    );
    register('quorate_operator_archive_gap_timestamp_seconds', 'End of the newest period that cannot be restored.', ({ gaps }) =>
      seconds(gaps?.at(-1)?.to),
    );
    register('quorate_operator_archive_recoverable_timestamp_seconds', 'Latest verified time that can be restored.', (backup) =>
      seconds(backup.latestRecoverableTime),
    );
    register('quorate_operator_archive_backup_timestamp_seconds', 'Time of the newest verified backup.', (backup) =>
      seconds(backup.lastBackupTime),
    );
  }

  #registerClusters(registry: Registry): void {
    const registers = [registry];
    const conditions: Gauge<'namespace' | 'cluster' | 'condition'> = new Gauge({
      name: 'quorate_operator_cluster_condition',
      help: 'Conditions of each StorageCluster: 1 True, 0 False, NaN Unknown.',
      labelNames: [...clusterLabels, 'condition'] as const,
      registers,
      collect: () => {
        conditions.reset();
        for (const { key, status } of this.#clusters.values()) {
          for (const condition of CONDITION_TYPES) conditions.set({ ...labelsOf(key), condition }, valueOf(status, condition));
        }
      },
    });
    const gates: Gauge<'namespace' | 'cluster' | 'gate'> = new Gauge({
      name: 'quorate_operator_cluster_blocked',
      help: 'Closed gates of each StorageCluster, by gate.',
      labelNames: [...clusterLabels, 'gate'] as const,
      registers,
      collect: () => {
        gates.reset();
        for (const { key, status } of this.#clusters.values()) {
          for (const { gate } of status.blockedBy ?? []) gates.inc({ ...labelsOf(key), gate });
        }
      },
    });
    const clusters: Gauge<'phase'> = new Gauge({
      name: 'quorate_operator_clusters',
      help: 'StorageClusters, by phase.',
      labelNames: ['phase'] as const,
      registers,
      collect: () => {
        clusters.reset();
        for (const { status } of this.#clusters.values()) clusters.inc({ phase: status.phase ?? 'Unknown' });
      },
    });
  }
}

function labelsOf({ namespace, name }: ClusterKey): { namespace: string; cluster: string } {
  return { namespace, cluster: name };
}

/** Unknown is never reported as False (S20). */
function valueOf({ conditions = [] }: StorageClusterStatus, type: string): number {
  const status = conditions.find((condition) => condition.type === type)?.status;
  if (status === 'True') return 1;
  return status === 'False' ? 0 : Number.NaN;
}
