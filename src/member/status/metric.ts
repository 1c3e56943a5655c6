/** The metrics of a member and its interfaces. Their values are read on each scrape. */
import type { MetricTable, ScrapedMetric } from '../../system/metrics.ts';
import { unlessDamaged } from '../../storage/pages/page-file.ts';

export type Metrics<Source> = MetricTable<ScrapedMetric<Source, number>>;

/** By the name of the metric. One that is missing is NaN. */
export type Measurements = Readonly<Record<string, number>>;

export function measure<Source>(metrics: Metrics<Source>, source: Source | null | undefined): Measurements {
  if (source === null || source === undefined) return {};
  return Object.fromEntries(
    Object.entries(metrics).map(([name, { read }]) => [name, unlessDamaged(Number.NaN, () => read(source))]),
  );
}
