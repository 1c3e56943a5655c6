/** Horizontal bars in SVG. The chart has its own background, so it is readable on light and dark pages. */

export interface Group {
  readonly name: string;
  /** One for each series. */
  readonly values: readonly number[];
}

const WIDTH = 720;
const MARGIN = 16;
const BARS_LEFT = 170;
const BAR_LENGTH_MAX = 470;
const BAR_HEIGHT = 15;
const TOP = 66;
const LEGEND_STEP = 176;
/** The first series stands out. */
const COLOURS = ['#1f6feb', '#bf6a02', '#e9b872', '#8c959f'];

function text(x: number, y: number, content: string, weight = 'normal'): string {
  const escaped = content.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  return `<text x="${x}" y="${y}" font-weight="${weight}">${escaped}</text>`;
}

function bar(x: number, y: number, length: number, series: number): string {
  return `<rect x="${x}" y="${y}" width="${length}" height="${BAR_HEIGHT - 3}" fill="${COLOURS[series]}"/>`;
}

export function barChart(title: string, series: readonly string[], groups: readonly Group[]): string {
  const groupHeight = (series.length + 1) * BAR_HEIGHT;
  const legend = series.flatMap((name, at) => {
    const x = MARGIN + at * LEGEND_STEP;
    return [bar(x, 38, BAR_HEIGHT - 3, at), text(x + 18, 48, name)];
  });
  const bars = groups.flatMap(({ name, values }, group) => {
    const top = TOP + group * groupHeight;
    const drawn = values.flatMap((value, at) => {
      const y = top + at * BAR_HEIGHT;
      const length = Math.round((BAR_LENGTH_MAX * value) / Math.max(...values));
      return [bar(BARS_LEFT, y, length, at), text(BARS_LEFT + length + 6, y + 10, value.toLocaleString('en'))];
    });
    return [text(MARGIN, top + 10, name), ...drawn];
  });
  const size = `width="${WIDTH}" height="${TOP + groups.length * groupHeight}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="sans-serif" font-size="12" fill="#1f2328">`,
    `<rect ${size} rx="6" fill="#ffffff"/>`,
    text(MARGIN, 24, title, 'bold'),
    ...legend,
    ...bars,
    '</svg>\n',
  ].join('\n');
}
