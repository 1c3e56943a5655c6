/** The charts of `kubectl quorate advise --chart`. They are drawn in the browser, by the same code as the command's table. */
import { forecast } from '../../advisor/forecast.ts';
import type { Forecast, Site, Workload } from '../../advisor/forecast.ts';
import type { ProtocolName } from '../../../base/protocol-name.ts';
import { shortTime } from './time.ts';

export interface ChartSettings extends Workload, Omit<Site, 'failures' | 'roundTripMs'> {
  readonly members: number;
  readonly betweenMs: number;
  readonly repairMs: number;
}

export interface Slider {
  readonly setting: keyof ChartSettings;
  readonly label: string;
  readonly values: readonly number[];
  readonly text: (value: number) => string;
}

const steps = (...values: number[]): readonly number[] => values;
const [MINUTE_MS, DAY_MS] = [60_000, 24 * 3_600_000];
const count = String;

/** Where the sliders of the web console start. */
export const DEFAULT_SETTINGS: ChartSettings = {
  members: 3,
  zones: 3,
  writesPerSecond: 100,
  readsPerSecond: 1_000,
  valueBytes: 256,
  syncMs: 1,
  betweenMs: 30 * DAY_MS,
  repairMs: 10 * MINUTE_MS,
};

export const SLIDERS: readonly Slider[] = [
  { setting: 'members', label: 'Members', values: steps(1, 3, 5, 7), text: count },
  { setting: 'zones', label: 'Zones', values: steps(1, 2, 3), text: count },
  {
    setting: 'writesPerSecond',
    label: 'Writes per second',
    values: steps(1, 10, 100, 200, 500, 1_000, 2_000, 5_000, 10_000),
    text: count,
  },
  { setting: 'syncMs', label: 'Disk sync', values: steps(0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50), text: latencyText },
  {
    setting: 'betweenMs',
    label: 'A member fails every',
    values: steps(1, 3, 7, 14, 30, 90, 180, 365).map((days) => days * DAY_MS),
    text: shortTime,
  },
  {
    setting: 'repairMs',
    label: 'and is back after',
    values: steps(0.5, 1, 2, 5, 10, 30, 60, 240, 1_440).map((minutes) => minutes * MINUTE_MS),
    text: shortTime,
  },
];

/** `0.47 min`, `180 min`. */
export function minutesText(minutes: number): string {
  return `${Number(minutes.toPrecision(2))} min`;
}

/** `0.25 ms`, `3.4 ms`, `120 ms`, `2.5 s`. */
export function latencyText(ms: number): string {
  return ms < 100 ? `${Number(ms.toPrecision(2))} ms` : shortTime(ms);
}

const DISTANCES_MS = steps(0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200);
const MEMBER_COUNTS = steps(1, 3, 5, 7);

/** Two charts as SVG: the latency of writes by distance, and the time without writes by number of members. */
export function charts(settings: ChartSettings, protocols: readonly ProtocolName[]): string {
  const at = (protocol: ProtocolName, members: number, roundTripMs: number): Forecast => {
    const failures = { betweenMs: settings.betweenMs, repairMs: settings.repairMs };
    return forecast({ protocol, members, minReplicasToAck: 0 }, settings, { ...settings, roundTripMs, failures });
  };
  const latency = protocols.map((protocol) => ({
    name: protocol,
    values: DISTANCES_MS.map((distanceMs) => at(protocol, settings.members, distanceMs).writeMs),
  }));
  const downtime = protocols.map((protocol) => ({
    name: protocol,
    values: MEMBER_COUNTS.map((members) => at(protocol, members, 1).blockedMsPerYear / MINUTE_MS),
  }));
  return [
    lineChart('Latency of a write, by round trip between members', DISTANCES_MS.map(latencyText), latency, latencyText),
    lineChart('Time without writes per year, by number of members', MEMBER_COUNTS.map(String), downtime, minutesText),
  ].join('\n');
}

interface Line {
  readonly name: string;
  /** One for each label of the horizontal axis. */
  readonly values: readonly number[];
}

const COLORS = ['#2563eb', '#dc2626', '#16a34a', '#9333ea'];
const [WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM] = [640, 330, 70, 30, 64, 30] as const;

/** The vertical axis is logarithmic, because the values differ by orders of magnitude. */
export function lineChart(
  title: string,
  labels: readonly string[],
  lines: readonly Line[],
  text: (value: number) => string,
): string {
  const shown = merged(lines);
  const values = shown.flatMap((line) => line.values).filter(Number.isFinite);
  const low = Math.floor(Math.log10(Math.min(...values)));
  const high = Math.max(low + 1, Math.ceil(Math.log10(Math.max(...values))));
  const x = (at: number): number => LEFT + (at / (labels.length - 1)) * (WIDTH - LEFT - RIGHT);
  const y = (value: number): number => HEIGHT - BOTTOM - ((Math.log10(value) - low) / (high - low)) * (HEIGHT - TOP - BOTTOM);
  const grid = Array.from({ length: high - low + 1 }, (_, at) => {
    const height = y(10 ** (low + at)).toFixed(1);
    const line = `<line x1="${LEFT}" x2="${WIDTH - RIGHT}" y1="${height}" y2="${height}" stroke="currentColor" stroke-opacity=".2"/>`;
    return `${line}<text x="${LEFT - 8}" y="${height}" dy=".35em" text-anchor="end">${text(10 ** (low + at))}</text>`;
  });
  const axis = labels.map((label, at) => `<text x="${x(at).toFixed(1)}" y="${HEIGHT - 8}" text-anchor="middle">${label}</text>`);
  // A protocol has the same colour in every chart.
  const colorOf = (name: string): string => COLORS[lines.findIndex((line) => name.startsWith(line.name))] ?? 'currentColor';
  const drawn = shown.map((line) => {
    const color = colorOf(line.name);
    const points = line.values.flatMap((value, at) => (Number.isFinite(value) ? [{ value, at }] : []));
    const dots = points.map(({ value, at }) => {
      const hint = `<title>${line.name}, ${labels[at] ?? ''}: ${text(value)}</title>`;
      return `<circle cx="${x(at).toFixed(1)}" cy="${y(value).toFixed(1)}" r="4" fill="${color}">${hint}</circle>`;
    });
    const path = points.map(({ value, at }) => `${x(at).toFixed(1)},${y(value).toFixed(1)}`).join(' ');
    return `<polyline points="${path}" fill="none" stroke="${color}" stroke-width="2"/>${dots.join('')}`;
  });
  const legend = shown.map(
    ({ name }, number) => `<tspan dx="${number === 0 ? 0 : 16}" fill="${colorOf(name)}">● ${name}</tspan>`,
  );
  return [
    `<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" fill="currentColor" font-size="12">`,
    `<text x="${LEFT}" y="24" font-size="16">${title}</text>`,
    `<text x="${LEFT}" y="46">${legend.join('')}</text>`,
    ...[...grid, ...axis, ...drawn],
    '</svg>',
  ].join('\n');
}

/** Protocols with the same values share a line. */
function merged(lines: readonly Line[]): readonly Line[] {
  const names = new Map<string, { readonly names: string[]; readonly values: readonly number[] }>();
  for (const { name, values } of lines) {
    const same = names.get(values.join());
    if (same) same.names.push(name);
    else names.set(values.join(), { names: [name], values });
  }
  return [...names.values()].map((line) => ({ name: line.names.join(', '), values: line.values }));
}
