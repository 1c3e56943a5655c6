/** Tables and figures for the reports of benchmarks, suites and simulations. */

export type Row = readonly (string | number)[];

/** In Markdown. */
export function table(head: readonly string[], rows: readonly Row[]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** The first line of a message, short enough for a cell of a table. */
export function oneLine(text: string): string {
  return (text.split('\n')[0] ?? '').replaceAll('|', '\\|').slice(0, 200);
}

/** Rounded, with thousands separators. */
export function whole(value: number): string {
  return Math.round(value).toLocaleString('en');
}

export function sum(values: Iterable<number>): number {
  return [...values].reduce((total, value) => total + value, 0);
}

/** The nearest-rank percentile: the smallest value that is at least as large as `fraction` of all values. NaN without values. */
export function percentile(values: readonly number[], fraction: number): number {
  const rank = Math.max(1, Math.ceil(fraction * values.length));
  return values.toSorted((left, right) => left - right)[rank - 1] ?? Number.NaN;
}
