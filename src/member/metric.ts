/** How a Prometheus metric is defined. Its value is read on each scrape. */

/** By name. */
export type Metrics<Source> = Readonly<Record<string, { readonly help: string; readonly read: (source: Source) => number }>>;

/** By the name of the metric. One that is missing is NaN. */
export type Measurements = Readonly<Record<string, number>>;

export function measure<Source>(metrics: Metrics<Source>, source: Source | null | undefined): Measurements {
  if (source === null || source === undefined) return {};
  return Object.fromEntries(Object.entries(metrics).map(([name, { read }]) => [name, read(source)]));
}
