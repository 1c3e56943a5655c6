/** How the results of `make evidence` become figures in the docs. test/tidy/generated.test.ts checks the published ones. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Published } from '../../scripts/generate/results/published.ts';
import { numberIn, Report, withSeparators } from '../../scripts/generate/results/report.ts';
import { PUBLISHED_PARTS } from '../evidence/parts.ts';
import { Results } from '../evidence/results.ts';
import type { Result } from '../evidence/results.ts';

let results: Results;

beforeEach(() => {
  results = new Results(mkdtempSync(join(tmpdir(), 'quorate-evidence-')));
});
afterEach(() => rmSync(results.folder, { recursive: true }));

function store(more: Record<string, Partial<Result>> = {}) {
  const passed = { outcome: 'passed', commit: 'c1', machine: 'here', date: '2026-01-01', seconds: 1 } as const;
  for (const part of PUBLISHED_PARTS)
    results.store(part, { ...passed, command: part.command, report: `1234 in ${part.name}`, ...more[part.name] });
}

const section = () => new Published(results.folder).section('corpus', (report) => report.match(/(\d+ in \w+)/)[0]!);

test('a section has the figures of its part, and the command that reruns it', () => {
  store();
  expect(section()).toBe('1,234 in corpus\n\nRerun: `make evidence PART=corpus`\n');
  expect(new Published(results.folder).origin).toBe('commit `c1`, on here');
});

test.each([{ outcome: 'failed' }, { commit: 'c2' }, { machine: 'there' }, { command: 'sim SEEDS=1' }] as const)(
  'no page has a figure if one part has %j',
  (other) => {
    store({ faults: other });
    expect(section()).toBe('**`make evidence` has not run.**\n');
  },
);

test('a report that lacks a figure is an error', () => {
  const report = new Report('| a | b |\n|---|---|\n| x \\| y | 12345 |');
  expect(report.row('a', 'x \\| y')('b')).toBe('12,345');
  expect(() => report.row('a')('c')).toThrow('no column "c"');
  expect(() => report.row('a', 'z')).toThrow('no row "z"');
  expect(() => report.rows('b')).toThrow('no table');
  expect(() => report.match(/(\d+) passed/)).toThrow('nothing like');
  expect(() => numberIn('failed')).toThrow('expected a number');
  expect(numberIn('10,500 ±3%, new leader')).toBe(10_500);
});

test('versions, fractions and names get no thousands separators', () => {
  expect(withSeparators('12345 of 1,000, 999. 1.2345 8.1.1000 m1000 2000.')).toBe(
    '12,345 of 1,000, 999. 1.2345 8.1.1000 m1000 2,000.',
  );
});
