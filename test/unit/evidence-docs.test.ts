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
  expect(run).toContain(
    `| Passed | 1 of ${PARTS.length} parts, all on one build |\n| Repeated parts | none |\n| Failed | \`corpus\` |`,
  );
});

test('the summary says that all parts passed only if they ran on one build', () => {
  const summary = () => new Published(results.folder).provenance();
  const all = PARTS.length;
  for (const { name } of PARTS) store(name, 'passed', '', { commit: name });
  expect(summary()).toContain(`| ${all} of ${all} parts, all on one build |`);
  for (const other of [{ product: 'two' }, { productsOfRepeats: ['two'] }]) {
    store('features', 'passed', '', other);
    expect(summary()).toContain(`At most ${all - 1} of ${all} parts on any one build; the results come from 2 different builds`);
    expect(summary()).not.toContain(`${all} of ${all}`);
  }
});

test('the summary names the parts that were repeated', () => {
  store('features', 'passed', 'Repeated after a failure: x.ts');
  store('soak', 'passed', '', { earlierFailures: 2 });
  expect(new Published(results.folder).provenance()).toContain(
    '| `features` (only the files that failed), `soak` (failed 2 times before on the same build) |',
  );
});

test("BullMQ's result shows each try, separately for Quorate and for the control", () => {
  const paragraphs = [
    'BullMQ 6.2.0, 30 kills: 817 tests passed, 6 failed, 3 skipped',
    'again without kills: 4 passed, 2 failed',
    'again without kills: 1 passed, 1 failed',
    'again on one member: 0 passed, 1 failed',
    'again on one member: 1 passed, 0 failed',
    '## Valkey as a control',
    'BullMQ 6.2.0, 20 kills: 822 tests passed, 1 failed, 3 skipped',
    'again without kills: 1 passed, 0 failed',
  ];
  store('bullmq-tests', 'passed', paragraphs.join('\n\n'));
  expect(figures()['suites']).toMatch(
    /6 failed \(.*: 4 on try 2, 1 on try 3; only on one member: 0 on try 4, 1 on try 5\)\. Valkey .* 822 passed .*: 1 on try 2\)/,
  );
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
