/** How a Prometheus metric is defined: one row in a table, from which `make generate` also writes docs/reference/metrics.md. */
import { Counter, Gauge, Histogram } from 'prom-client';
import type { Registry } from 'prom-client';

export interface MetricDefinition {
  readonly kind: 'counter' | 'gauge' | 'histogram';
  readonly labels?: readonly string[];
  readonly help: string;
  /** When the value needs attention, in Markdown. */
  readonly check?: string;
}

/** By name. */
export type MetricTable<Definition = MetricDefinition> = Readonly<Record<string, Definition>>;

/** A value, then the value of each label. Samples with the same labels are added up. */
export type Sample = readonly [value: number, ...labels: string[]];

/** A metric whose value exists elsewhere, and is read on each scrape. */
export interface ScrapedMetric<Source, Value = number | readonly Sample[]> extends MetricDefinition {
  readonly kind: 'counter' | 'gauge';
  readonly read: (source: Source) => Value;
}

export function registerScraped<Source>(registry: Registry, table: MetricTable<ScrapedMetric<Source>>, source: Source): void {
  for (const [name, definition] of Object.entries(table)) {
    const collect = (): void => {
      const samples = definition.read(source);
      metric.reset();
      if (typeof samples === 'number') metric.inc(samples);
      else for (const [value, ...labels] of samples) metric.labels(...labels).inc(value);
    };
    const options = { ...optionsOf(registry, name, definition), collect };
    const metric: Counter | Gauge = definition.kind === 'counter' ? new Counter(options) : new Gauge(options);
  }
}

/** A counter that is incremented where the events happen. */
export function registerCounter<Name extends string>(
  registry: Registry,
  table: Readonly<Record<Name, MetricDefinition>>,
  name: NoInfer<Name>,
): Counter {
  return new Counter(optionsOf(registry, name, table[name]));
}

export function registerHistogram<Name extends string>(
  registry: Registry,
  table: Readonly<Record<Name, MetricDefinition>>,
  name: NoInfer<Name>,
  buckets: number[],
): Histogram {
  return new Histogram({ ...optionsOf(registry, name, table[name]), buckets });
}

function optionsOf(registry: Registry, name: string, { help, labels = [] }: MetricDefinition) {
  return { name, help, labelNames: labels, registers: [registry] };
}
