/** Counts and times the requests of the S3 API and the etcd API. */
import { Counter, Histogram } from 'prom-client';
import type { Registry } from 'prom-client';
import { INTERFACE_NAMES } from '../api/interfaces.ts';
import type { InterfaceName } from '../api/interfaces.ts';

const BUCKETS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 60];

export const REQUEST_METRIC_NAMES = INTERFACE_NAMES.flatMap((name) => [
  `quorate_${name}_requests_total`,
  `quorate_${name}_request_seconds`,
]);

export class RequestMetrics {
  readonly #requests: Counter;
  readonly #seconds: Histogram;

  constructor(name: InterfaceName, registry: Registry) {
    this.#requests = new Counter({
      name: `quorate_${name}_requests_total`,
      help: 'Finished requests to this API.',
      labelNames: ['operation', 'code'],
      registers: [registry],
    });
    this.#seconds = new Histogram({
      name: `quorate_${name}_request_seconds`,
      help: 'Time from the start of a request to the end of its response.',
      labelNames: ['operation'],
      buckets: BUCKETS_SECONDS,
      registers: [registry],
    });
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
