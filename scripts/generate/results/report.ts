/** Reads figures from the Markdown report of a part of `make evidence`. Whatever a report lacks is an error, so no page gets a wrong figure. */
import { table } from '../markdown.ts';

export type Cells = (heading: string) => string;

function cellsOf(line: string): readonly string[] {
  return line
    .split(/(?<!\\)\|/)
    .slice(1, -1)
    .map((cell) => cell.trim());
}

/** The cells of each table, without the line below the headings. */
export function tablesIn(text: string): readonly (readonly (readonly string[])[])[] {
  return (text.match(/^(?:\|.*\|(?:\n|$))+/gm) ?? []).map((each) => each.trim().split('\n').toSpliced(1, 1).map(cellsOf));
}

/** Adds thousands separators to the counts in a text. Versions and fractions stay as they are. */
export function withSeparators(text: string): string {
  return text.replaceAll(/(?<![\w.,])\d{4,}(?!\w|[.,]\d)/g, (digits) => Number(digits).toLocaleString('en'));
}

/** The number at the start of a cell such as `10,000 ±16%`. */
export function numberIn(cell: string): number {
  const value = Number(/^\d[\d,.]*/.exec(cell)?.[0].replaceAll(',', ''));
  if (Number.isNaN(value)) throw new Error(`expected a number (got ${cell})`);
  return value;
}

export class Report {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  /** The lines of the first table whose headings begin with these. */
  #lines(start: readonly string[]): readonly (readonly string[])[] {
    const found = tablesIn(this.#text).find(([head = []]) => start.every((heading, at) => head[at] === heading));
    if (!found) throw new Error(`the report has no table that begins with "${start.join(' | ')}"`);
    return found;
  }

  rows(...start: readonly string[]): readonly Cells[] {
    const [head = [], ...rows] = this.#lines(start);
    return rows.map((cells) => (heading) => {
      const cell = cells[head.indexOf(heading)];
      if (cell === undefined) throw new Error(`the table "${head.join(' | ')}" has no column "${heading}"`);
      return withSeparators(cell);
    });
  }

  /** The first row whose first cell begins with `name`. */
  row(firstHeading: string, name = ''): Cells {
    const found = this.rows(firstHeading).find((cells) => cells(firstHeading).startsWith(name));
    if (!found) throw new Error(`the table "${firstHeading}" has no row "${name}"`);
    return found;
  }

  /** A table as it is in the report. */
  table(...start: readonly string[]): string {
    const [head = [], ...rows] = this.#lines(start);
    return table(head, rows);
  }

  /** The groups of the first match. */
  match(pattern: RegExp): readonly string[] {
    const found = pattern.exec(this.#text);
    if (!found) throw new Error(`the report has nothing like ${pattern}`);
    return found.slice(1).map(withSeparators);
  }
}
