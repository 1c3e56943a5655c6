import { readFileSync, writeFileSync } from 'node:fs';

const END = '<!-- end -->';

/** Replaces the part of a report that `make <target>` measures, and keeps the text around it. */
export function writeMeasured(page: string, target: string, measured: string): void {
  const begin = `<!-- measured by \`make ${target}\` -->\n`;
  const [before = '', rest = ''] = readFileSync(page, 'utf8').split(begin);
  writeFileSync(page, `${before}${begin}\n${measured}\n\n${END}${rest.split(END).slice(1).join(END)}`);
}

export function table(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
