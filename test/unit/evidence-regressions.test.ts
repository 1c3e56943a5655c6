/** evidence-reports.json has reports that were published with two releases. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { present } from '../../src/base/assert.ts';
import { figuresOf } from '../evidence/figures.ts';
import { PARTS } from '../evidence/parts.ts';
import { regressions, worseFigures } from '../evidence/regressions.ts';
import { PUBLISHED, Results } from '../evidence/results.ts';

const REPORTS = JSON.parse(readFileSync('test/unit/evidence-reports.json', 'utf8')) as Record<string, Record<string, string>>;
const reportOf = (release: string, part: string): string => present(REPORTS[release]?.[part], 'the report exists');
const worseIn = (part: string): readonly string[] => worseFigures(reportOf('0.4.0', part), reportOf('0.5.0', part));

test('the figures that got worse between two releases are listed', () => {
  expect(worseIn('endurance')).toContain(
    'disruption > roll > write gap, ms: p50 / p99 / max: 125 / 147 / 147 → 384 / 3932 / 3932',
  );
  expect(worseIn('scale')).toContainEqual(expect.stringMatching(/copies the data > seconds: 2\d\.\d → 49\.0$/));
  expect(worseIn('etcd-speed')).toEqual([]);
});

test.each([
  ['soak', '| 273 |', '| 364 |', 1],
  ['soak', '| 273 |', '| 363 |', 0],
  ['soak', '| 273 |', '| 20 |', 0],
  ['soak', '| 637 |', '| 2000 |', 0],
  ['disk', '10,000 ±19%', '7,500 ±19%', 1],
  ['disk', '10,000 ±19%', '20,000 ±1%', 0],
  ['disk', '14,600 ±5%', '1,000 ±5%', 0],
  ['disk', '0.69 (', '0.4 (', 1],
  ['disk', '109 ms', '1.1 s', 1],
  ['disk', '20.4 ms', '90 ms', 0],
  ['hit-ratio', '46.8%', '30.0%', 1],
  ['etcd-speed', 'Quorate 2473/s', 'Quorate 1000/s', 1],
  ['etcd-speed', '(p99 93 ms)', '(p99 200 ms)', 1],
  ['etcd-speed', 'etcd 3056/s', 'etcd 1000/s', 0],
  ['etcd-speed', '206200 keys', '100000 keys', 1],
  ['scale', '1657 MiB', '2400 MiB', 1],
  ['standby', '174 / 294 / 296', '174 / 294 / 900', 1],
])('in the report of %s, a change from "%s" to "%s" lists %d figures', (part, before, after, count) => {
  const report = reportOf('0.5.0', part);
  expect(report).toContain(before);
  expect(worseFigures(report, report.replace(before, after))).toHaveLength(count);
});

test('figures that share a cell are paired by their names', () => {
  const report = (cell: string): string => `| step | CPU seconds |\n|---|---|\n| backup | ${cell} |`;
  expect(worseFigures(report('archive 6.4, member 163.4'), report('member 90.8'))).toEqual([]);
  expect(worseFigures(report('member 100, archive 10'), report('archive 90, member 10'))).toEqual([
    'step > backup > CPU seconds > archive: archive 10 → archive 90',
  ]);
});

test('every published benchmark has figures, and none is worse than itself', () => {
  const published = new Results(PUBLISHED);
  const withoutFigures = PARTS.filter((part) => {
    const result = published.of(part);
    return part.command.startsWith('bench') && result?.outcome === 'passed' && figuresOf(result.report).length === 0;
  });
  expect(withoutFigures).toEqual([]);
  expect(regressions(published, published, PARTS)).toEqual([]);
});

test('results are compared even if the machine or the command has changed, and the list says so', () => {
  const before = new Results(mkdtempSync(join(tmpdir(), 'quorate-evidence-')));
  const after = new Results(join(before.folder, 'latest'));
  const part = { name: 'a', kind: 'suite', command: 'new' } as const;
  const same = { commit: 'c1', date: '2026-01-01', seconds: 1 };
  const lost = (count: number): string => `| step | lost |\n|---|---|\n| kill | ${count} |`;
  before.store(part, { ...same, command: 'old', machine: 'fast', outcome: 'passed', report: lost(0) });
  after.store(part, { ...same, command: 'new', machine: 'slow', outcome: 'passed', report: lost(1) });
  const lines = regressions(before, after, [part]);
  rmSync(before.folder, { recursive: true });
  expect(lines).toEqual(['a (the machine was fast) (the command was old)', '  step > kill > lost: 0 → 1']);
});

test("the counts of other projects' tests are figures", () => {
  const bullmq = 'BullMQ 6.1.2, 30 kills: 817 tests passed, 6 failed, 3 skipped';
  expect(worseFigures(bullmq, bullmq.replace('817', '517'))).toHaveLength(1);
  expect(worseFigures(bullmq, bullmq.replace('6 failed', '9 failed'))).toHaveLength(1);
  expect(worseFigures(bullmq, bullmq.replace('3 skipped', '30 skipped'))).toHaveLength(1);
  expect(worseFigures(bullmq, bullmq.replace('6 failed', '1 failed').replace('30 kills', '90 kills'))).toEqual([]);
});
