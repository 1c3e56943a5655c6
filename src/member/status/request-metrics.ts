/** Counts and times the requests of an interface. */
import type { Counter, Histogram, Registry } from 'prom-client';
import { registerCounter, registerHistogram } from '../../system/metrics.ts';
import type { MetricTable } from '../../system/metrics.ts';

const BUCKETS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 60];

export class RequestMetrics {
  readonly #requests: Counter;
  readonly #seconds: Histogram;

  /** @param table a counter by `operation` and `code`, then a histogram by `operation` */
  constructor(registry: Registry, table: MetricTable) {
    const [requests = '', seconds = ''] = Object.keys(table);
    this.#requests = registerCounter(registry, table, requests);
    this.#seconds = registerHistogram(registry, table, seconds, BUCKETS_SECONDS);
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
