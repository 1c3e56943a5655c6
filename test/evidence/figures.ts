/** Finds the measurements in a report. Units and headings tell whether more is better, so a new benchmark needs no entry here. */
import { tablesIn } from '../../scripts/generate/results/report.ts';

export interface Figure {
  /** The table, row and column, or the sentence without its numbers. */
  readonly place: string;
  /** The whole cell or sentence, which may have several figures. */
  readonly text: string;
  readonly value: number;
  readonly better: Direction;
}

type Direction = 'higher' | 'lower';

/** A number and its unit. Digits in names and versions, as in p99.9 and 1.7.0, don't match. */
const NUMBER =
  /(?<![\w.,])(\d+(?:,\d{3})*(?:\.\d+)?)(?!\w|[.,]\d) ?(\w*\/s\b|(?:\w+ )?per second|(?:[µm]?s|[KMG]?i?B|keys|(?:tests )?passed|failed|skipped)\b)?/g;
/** The spread of the rounds, and etcd's half of a shared cell. */
const ASIDES = /±\d+%|\([\d.,]+–[\d.,]+\)|, etcd \d.*/g;
/** A cell such as "member 395, archive 391". The names and their order can change between runs. */
const NAMED_FIGURES = /^[a-z]+ [\d.]+(, [a-z]+ [\d.]+)*$/;
/** Reports choose the unit to suit the value. */
const SCALES: Readonly<Record<string, number>> = { ms: 1e3, s: 1e6, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 };
const COMPETITOR = /^(Valkey|Redis|Kvrocks|SeaweedFS|etcd)\b|with Redis$/;
/** Tables and columns that describe the machine, the load, planted faults or how long a test ran. */
const SETUP =
  /^(Machine|Setup|Simulated disk|System|file|id|event|Errors|Keys|Reason|without the fix|(limit|free), MiB)$|meanwhile/;
const RATE = /\/s\b|per (CPU )?second|hit ratio|relative to|^Quorate \/|^((tests )?passed|detected|keys)$/i;
const COST =
  /(?<!\w)([µm]?s|[KMG]iB|B|bytes|seconds|p50|p99|CPU|ratio|wait|pause|lost|failed|skipped|twice|stale|exceptions|calls|reconciles)\b/i;

/** The first hint that names a rate or a cost decides. */
function directionOf(hints: readonly string[]): Direction | null {
  const hint = hints.find((each) => RATE.test(each) || COST.test(each));
  if (hint === undefined) return null;
  return RATE.test(hint) ? 'higher' : 'lower';
}

function figuresOfText(place: string, text: string, hints: readonly string[]): readonly Figure[] {
  return [...text.replaceAll(ASIDES, '').matchAll(NUMBER)].flatMap(([, digits = '', unit = '']) => {
    const better = directionOf([unit, ...hints]);
    return better ? [{ place, text, better, value: Number(digits.replaceAll(',', '')) * (SCALES[unit] ?? 1) }] : [];
  });
}

function figuresOfCell(place: string, cell: string, hints: readonly string[]): readonly Figure[] {
  if (!NAMED_FIGURES.test(cell)) return figuresOfText(place, cell, hints);
  return cell.split(', ').flatMap((named) => figuresOfText(`${place} > ${named.split(' ')[0]}`, named, hints));
}

function figuresOfTable([head = [], ...rows]: readonly (readonly string[])[]): readonly Figure[] {
  const [title = ''] = head;
  if (SETUP.test(title)) return [];
  // The first column names a row, together with the following ones that have no digits.
  const firstFigure = head.findIndex((_, at) => at > 0 && rows.some((cells) => /\d/.test(cells[at] ?? '')));
  // If no heading has a unit, the rows have them.
  const rowsHaveUnits = directionOf(head) === null;
  let name = '';
  return rows.flatMap((cells) => {
    // Only the first row of a group has its name.
    name = cells[0] || name;
    const labels = [name, ...cells.slice(1, firstFigure)];
    if (labels.some((label) => COMPETITOR.test(label))) return [];
    return head.flatMap((heading, at) => {
      if (at < labels.length || SETUP.test(heading) || COMPETITOR.test(heading)) return [];
      const place = [title, labels.join(', '), heading].filter(Boolean).join(' > ');
      // In "A member with 512 MiB", the unit belongs to the setup.
      return figuresOfCell(place, cells[at] ?? '', [heading, (rowsHaveUnits ? name : title).replaceAll(NUMBER, '')]);
    });
  });
}

function figuresOfSentence(line: string): readonly Figure[] {
  const place = line.replaceAll(NUMBER, '…');
  // The unit can come first, as in "Age, ms (p50 / max): 174 / 296".
  const [, label, values] = /^(.*): ([\d., /]+)$/.exec(line) ?? [];
  return label && values ? figuresOfText(place, values, [label]) : figuresOfText(place, line, []);
}

export function figuresOf(report: string): readonly Figure[] {
  const sentences = report.split('\n').filter((line) => /^\w/.test(line));
  return [...tablesIn(report).flatMap(figuresOfTable), ...sentences.flatMap(figuresOfSentence)];
}
