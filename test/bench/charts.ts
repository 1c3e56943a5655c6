/** The charts of docs/benchmarks.md, as SVG that is readable on light and dark pages. */
import { digits, labelOf, percentile, rate } from './report.ts';
import type { CaseResult } from './report.ts';

const COLORS = ['#2563eb', '#dc2626', '#16a34a', '#9333ea'];
const [LABEL_WIDTH, PLOT_WIDTH, VALUE_WIDTH, BAR_HEIGHT, GAP, TOP] = [300, 420, 70, 9, 8, 50] as const;
const [LEGEND_LEFT, LEGEND_WIDTH] = [130, 165] as const;

interface Group {
  readonly label: string;
  /** One value for each system; NaN if there is none. */
  readonly values: readonly number[];
}

/** Horizontal bars on a logarithmic scale, because the values differ by orders of magnitude. */
function barChart(title: string, unit: string, systems: readonly string[], groups: readonly Group[]): string {
  const values = groups.flatMap((group) => group.values).filter((value) => value > 0);
  const low = Math.floor(Math.log10(Math.min(...values)));
  const high = Math.ceil(Math.log10(Math.max(...values)));
  const x = (value: number): number => ((Math.log10(value) - low) / Math.max(1, high - low)) * PLOT_WIDTH;
  const groupHeight = systems.length * BAR_HEIGHT + GAP;
  const height = TOP + groups.length * groupHeight + 10;
  const width = LABEL_WIDTH + PLOT_WIDTH + VALUE_WIDTH;
  const text = (atX: number, atY: number, content: string, more = ''): string =>
    `<text x="${atX}" y="${atY}" ${more}>${content.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</text>`;
  const legend = systems.map((system, at) => {
    const left = LEGEND_LEFT + at * LEGEND_WIDTH;
    return `<rect x="${left}" y="24" width="10" height="10" fill="${COLORS[at]}"/>${text(left + 15, 33, system)}`;
  });
  const grid = Array.from({ length: high - low + 1 }, (_, power) => {
    const left = LABEL_WIDTH + x(10 ** (low + power));
    const line = `<line x1="${left}" x2="${left}" y1="${TOP - 4}" y2="${height - 8}" stroke="#888" stroke-opacity="0.3"/>`;
    return `${line}${text(left, TOP - 7, (10 ** (low + power)).toLocaleString('en'), 'text-anchor="middle" font-size="9"')}`;
  });
  const bars = groups.map((group, row) => {
    const top = TOP + row * groupHeight;
    const label = text(LABEL_WIDTH - 8, top + (systems.length * BAR_HEIGHT) / 2 + 4, group.label, 'text-anchor="end"');
    const each = group.values.map((value, at) => {
      if (!(value > 0)) return '';
      const [y, length] = [top + at * BAR_HEIGHT, Math.max(1, x(value))];
      const bar = `<rect x="${LABEL_WIDTH}" y="${y}" width="${length.toFixed(1)}" height="${BAR_HEIGHT - 1}" fill="${COLORS[at]}"/>`;
      return `${bar}${text(Math.round(LABEL_WIDTH + length + 4), y + BAR_HEIGHT - 1, digits(value), 'font-size="9"')}`;
    });
    return `${label}${each.join('')}`;
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="11" fill="#888">`,
    text(LABEL_WIDTH, 14, `${title} (${unit}, logarithmic)`, 'font-size="13"'),
    ...legend,
    ...grid,
    ...bars,
    '</svg>\n',
  ].join('\n');
}

function systemsOf(results: readonly CaseResult[]): readonly string[] {
  return results[0]?.outcomes.map(labelOf) ?? [];
}

export function throughputChart(results: readonly CaseResult[]): string {
  const groups = results.map(({ case: { name }, outcomes }) => ({
    label: name,
    values: outcomes.map(({ rounds }) => rate(rounds).median),
  }));
  return barChart('Throughput', 'operations per second', systemsOf(results), groups);
}

/** The latency at a fixed rate doesn't depend on the throughput. */
export function latencyChart(results: readonly CaseResult[]): string {
  const result = results.find(({ case: { name } }) => name.includes('per second')) ?? results[0];
  const fractions = [0.5, 0.9, 0.99, 0.999];
  const groups = fractions.map((fraction) => ({
    label: `${fraction * 100}% of the operations take at most`,
    values: (result?.outcomes ?? []).map(({ rounds }) => percentile(rounds, fraction)),
  }));
  return barChart(`Latency: ${result?.case.name ?? ''}`, 'ms', systemsOf(results), groups);
}
