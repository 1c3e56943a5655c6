/** Text layout for terminals: aligned columns and trees. Widths are computed before colours are added. */
import { plain } from './paint.ts';
import type { Meaning, Paint } from './paint.ts';

export interface Cell {
  readonly text: string;
  readonly meaning?: Meaning | undefined;
  /** Alignment in a wider column; left by default. */
  readonly align?: 'right' | undefined;
}

/** Cells without space between them. */
export type Line = readonly Cell[];

const GAP = '  ';

/** Aligns cells in columns, two spaces apart and without trailing spaces. */
export function columns(rows: readonly Line[], paint: Paint = plain): readonly string[] {
  return grid(rows).map((line) => paintedLine(line, paint));
}

/** Like `columns`, below a row of titles. */
export function table(titles: readonly string[], rows: readonly Line[], paint: Paint): readonly string[] {
  return columns([titles.map((text): Cell => ({ text, meaning: 'faint' })), ...rows], paint);
}

/** Like `columns`, but without colours. */
export function grid(rows: readonly Line[]): readonly Line[] {
  const widths: number[] = [];
  for (const row of rows) {
    for (const [at, { text }] of row.entries()) widths[at] = Math.max(widths[at] ?? 0, text.length);
  }
  return rows.map((row) => {
    const last = row.findLastIndex(({ text }) => text !== '');
    return row.slice(0, last + 1).flatMap((cell, at) => {
      const space = ' '.repeat((widths[at] ?? 0) - cell.text.length);
      const placed = cell.align === 'right' ? [{ text: space }, cell] : [cell, { text: at === last ? '' : space }];
      return [...placed, { text: at === last ? '' : GAP }].filter(({ text }) => text !== '');
    });
  });
}

export function applyPaint({ text, meaning }: Cell, paint: Paint): string {
  return meaning === undefined ? text : paint(meaning, text);
}

export function paintedLine(line: Line, paint: Paint): string {
  return line.map((cell) => applyPaint(cell, paint)).join('');
}

export function widthOf(line: Line): number {
  return line.reduce((sum, { text }) => sum + text.length, 0);
}

/** Cuts the line to `width` characters; `…` marks a cut. */
export function clipped(line: Line, width: number): Line {
  if (widthOf(line) <= width) return line;
  const kept: Cell[] = [];
  let left = Math.max(0, width - 1);
  for (const cell of line) {
    if (left === 0) break;
    const text = cell.text.slice(0, left);
    kept.push({ ...cell, text });
    left -= text.length;
  }
  return width <= 0 ? [] : [...kept, { text: '…', meaning: 'faint' }];
}

export interface Branch {
  readonly text: string;
  readonly branches?: readonly Branch[] | undefined;
}

/** Draws a tree: the root on the first line, then every branch with connecting lines. */
export function tree({ text, branches = [] }: Branch): readonly string[] {
  return [text, ...branches.flatMap((branch, at) => limb(branch, at === branches.length - 1))];
}

function limb(branch: Branch, isLast: boolean): readonly string[] {
  const [first = '', ...more] = tree(branch);
  return [`${isLast ? '└─' : '├─'} ${first}`, ...more.map((line) => `${isLast ? '   ' : '│  '}${line}`)];
}
