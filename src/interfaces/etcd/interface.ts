/** The etcd API. Its metrics are NaN on members that don't serve it. */
import type { Metrics, Measurements } from '../../member/status/metric.ts';
import type { EtcdActivity } from './server/server.ts';
import { StoreView } from './store/store.ts';
import { leaseCount } from './store/leases.ts';
import type { Interface, InterfaceParts } from '../../member/interface.ts';
import { EtcdServer } from './server/server.ts';
import type { NodeStatus } from '../../api/node-status.ts';
import { measure } from '../../member/status/metric.ts';
import { RequestMetrics } from '../../member/status/request-metrics.ts';
import type { MetricTable } from '../../system/metrics.ts';

// prettier-ignore
export const ETCD_METRICS: Metrics<EtcdActivity & { readonly store: StoreView }> = {
  quorate_etcd_revision: { kind: 'gauge', help: 'Current revision of the etcd API.', read: ({ store }) => store.revision },
  quorate_etcd_compact_revision: { kind: 'gauge', help: 'Oldest revision that can be read or watched.',
    read: ({ store }) => store.compactRevision },
  quorate_etcd_keys: { kind: 'gauge', help: 'Keys of the etcd API.', read: ({ store }) => store.keyCount },
  quorate_etcd_history_changes: { kind: 'gauge', help: 'Changes in the history of the etcd API.',
    check: 'it only rises: no client compacts', read: ({ store }) => store.changeCount },
  quorate_etcd_leases: { kind: 'gauge', help: 'Leases of the etcd API.', read: ({ store }) => leaseCount(store) },
  quorate_etcd_bytes: { kind: 'gauge', help: 'Part of quorate_data_bytes that belongs to the etcd API.',
    read: ({ store }) => store.space.bytes },
  quorate_etcd_watches: { kind: 'gauge', help: 'Watches on this member.', read: ({ watches }) => watches },
  quorate_etcd_slow_watches: { kind: 'gauge', help: 'Watches that are catching up.',
    check: 'some stay slow: a compaction will end them', read: ({ slowWatches }) => slowWatches },
};

// prettier-ignore
export const ETCD_REQUEST_METRICS: MetricTable = {
  quorate_etcd_requests_total: { kind: 'counter', labels: ['operation', 'code'],
    help: 'Finished etcd requests, by gRPC method and status.', check: '`unavailable` or `internal` rises' },
  quorate_etcd_request_seconds: { kind: 'histogram', labels: ['operation'], help: 'Duration of etcd requests, without streams.',
    check: 'it rises' },
};

export class EtcdInterface implements Interface {
  readonly #parts: InterfaceParts;
  readonly #requests: RequestMetrics;
  #server: EtcdServer | null = null;

  constructor(parts: InterfaceParts) {
    this.#parts = parts;
    this.#requests = new RequestMetrics(parts.registry, ETCD_REQUEST_METRICS);
  }

  async listen(): Promise<void> {
    const { etcdPort } = this.#parts.node.config;
    if (etcdPort === undefined) return;
    const server = new EtcdServer(this.#parts, this.#requests);
    await server.listen(etcdPort);
    this.#server = server;
  }

  async close(drainMsMax: number): Promise<void> {
    await this.#server?.close(drainMsMax);
  }

  /** Also describes keys that no client can reach, as after a restore without the API. */
  describe(): Partial<NodeStatus> {
    const store = this.#store();
    if (!store || (!this.#server && store.keyCount === 0)) return {};
    const { keyCount: keys, revision, compactRevision: compactedRevision, space } = store;
    const watches = this.#server?.activity.watches ?? 0;
    return { etcd: { keys, revision, compactedRevision, leases: leaseCount(store), memoryBytes: space.bytes, watches } };
  }

  measure(): Measurements {
    const store = this.#store();
    return measure(ETCD_METRICS, store && this.#server && { ...this.#server.activity, store });
  }

  #store(): StoreView | null {
    const { serving } = this.#parts.node;
    return serving && new StoreView(serving.replica.state.spaces.view('etcd'));
  }
}
