/** Counts and times the requests of the S3 API and the etcd API. */
import type { Counter, Histogram, Registry } from 'prom-client';
import { registerCounter, registerHistogram } from '../system/metrics.ts';
import type { MetricTable } from '../system/metrics.ts';
import type { InterfaceName } from '../api/interfaces.ts';

const BUCKETS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 60];

// prettier-ignore
export const REQUEST_METRICS = {
  quorate_s3_requests_total: { kind: 'counter', labels: ['operation', 'code'],
    help: 'Finished S3 requests, by operation and HTTP status.', check: '500, 503 or 507 rises' },
  quorate_s3_request_seconds: { kind: 'histogram', labels: ['operation'],
    help: 'Duration of S3 requests, including the transfer of the content.', check: 'it rises for small objects' },
  quorate_etcd_requests_total: { kind: 'counter', labels: ['operation', 'code'],
    help: 'Finished etcd requests, by gRPC method and status.', check: '`unavailable` or `internal` rises' },
  quorate_etcd_request_seconds: { kind: 'histogram', labels: ['operation'], help: 'Duration of etcd requests, without streams.',
    check: 'it rises' },
} satisfies MetricTable;

export class RequestMetrics {
  readonly #requests: Counter;
  readonly #seconds: Histogram;

  constructor(name: InterfaceName, registry: Registry) {
    this.#requests = registerCounter(registry, REQUEST_METRICS, `quorate_${name}_requests_total`);
    this.#seconds = registerHistogram(registry, REQUEST_METRICS, `quorate_${name}_request_seconds`, BUCKETS_SECONDS);
  }

  /**
   * Each label value takes memory forever, so never pass text that a client chose (rule S19).
   * @param durationMs null for a stream, which lasts as long as its client wants
   */
  record(operation: string, code: string, durationMs: number | null): void {
    this.#requests.inc({ operation, code });
    if (durationMs !== null) this.#seconds.observe({ operation }, durationMs / 1000);
  }
}
