/** How the results of `make evidence` become figures in the docs. test/tidy/generated.test.ts checks the published ones. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { barChart } from '../../scripts/generate/results/chart.ts';
import { evidenceFigures } from '../../scripts/generate/results/evidence.ts';
import { Published } from '../../scripts/generate/results/published.ts';
import { numberIn, Report, withSeparators } from '../../scripts/generate/results/report.ts';
import { PARTS } from '../evidence/parts.ts';
import { Results } from '../evidence/results.ts';
import type { Result } from '../evidence/results.ts';

let results: Results;

beforeEach(() => {
  results = new Results(mkdtempSync(join(tmpdir(), 'quorate-evidence-')));
});
afterEach(() => rmSync(results.folder, { recursive: true }));

function store(name: string, outcome: Result['outcome'], report: string, more: Partial<Result> = {}) {
  const part = PARTS.find((each) => each.name === name)!;
  const circumstances = { commit: 'c1', product: 'one', tests: 'first', machine: 'here', date: '2026-01-01', seconds: 1 };
  results.store(part, { command: part.command, outcome, report, ...circumstances, ...more });
}

const figures = () => evidenceFigures(new Published(results.folder));

test('only a part that has passed with its present command gives figures', () => {
  store('slot-moves', 'passed', '1234 passed, 0 failed');
  store('corpus', 'failed', '4 of 5 pass with the fix');
  store('faults', 'passed', '', { command: 'sim SEEDS=1' });
  store('redis-tests', 'not run', 'needs REDIS_SOURCE=FOLDER');
  const { simulations, suites, run } = figures();
  expect(simulations).toContain('| 1,234 passed, 0 failed |');
  expect(simulations).toContain('The part `corpus` failed');
  expect(simulations).not.toContain('4 of 5');
  expect(simulations).toContain('The part `faults` has not run');
  expect(suites).toContain('has not run**: it needs REDIS_SOURCE=FOLDER');
  expect(run).toContain(`| Passed | 1 of ${PARTS.length} parts |\n| Failed | \`corpus\` |`);
});

test('the page says if the parts ran with different product code', () => {
  store('corpus', 'passed', '5 of 5 pass with the fix');
  store('slot-moves', 'passed', '1 passed, 0 failed', { commit: 'c2' });
  expect(figures()['run']).toContain('c1, c2; all with the same product code');
  store('slot-moves', 'passed', '1 passed, 0 failed', { product: 'two' });
  expect(figures()['run']).toContain('with 2 versions of the product code');
});

test('the duration counts the time that simulations and suites share only once', () => {
  const minutes = { speed: 10, corpus: 20, faults: 20, clients: 30 };
  for (const [name, each] of Object.entries(minutes)) store(name, 'failed', '', { seconds: 60 * each });
  expect(figures()['run']).toContain(
    '| Duration without those | 50 minutes: 10 for the parts that run alone, and 40 for the others |',
  );
});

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

test('the bars of each group are proportional to its values, and names stay text', () => {
  const groups = [
    { name: '<one>', values: [50, 100] },
    { name: 'two', values: [4000, 400] },
  ];
  const svg = barChart('a & b', ['first', 'second'], groups);
  expect([...svg.matchAll(/<rect x="170" y="\d+" width="(\d+)"/g)].map(([, width]) => Number(width))).toEqual([
    235, 470, 470, 47,
  ]);
  for (const text of ['&lt;one>', 'a &amp; b', '>4,000<']) expect(svg).toContain(text);
});
