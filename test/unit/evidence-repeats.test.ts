import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { runOnKind } from '../suites/kind.ts';
import { Run } from '../support/runner.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'quorate-repeats-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
  delete process.env['ONLY_FAILED'];
});

/** Jest reports these outcomes. With null, the cluster doesn't come up. */
async function runWith(outcomes: Record<string, string> | null) {
  const run = new Run(join(folder, 'report.md'), '');
  const seen = { selection: '', report: '', problems: run.problems };
  run.report = (text) => void (seen.report += `${text}\n`);
  run.succeeds = async (_, words) => {
    seen.selection = words.slice(3).join();
    if (!outcomes) return false;
    const testResults = Object.entries(outcomes).map(([name, status]) => ({
      name: `/tests/${name}`,
      status,
      assertionResults: [{ fullName: 'works', status }],
    }));
    writeFileSync(join(folder, 'some.json'), JSON.stringify({ testResults }));
    return !Object.values(outcomes).includes('failed');
  };
  await runOnKind(run, 'some');
  return seen;
}

test('a repeat runs only the failed files, and its report has all files and names the repeated ones', async () => {
  expect((await runWith({ a: 'passed', b: 'failed', c: 'failed' })).report).not.toContain('Repeated');
  process.env['ONLY_FAILED'] = 'yes';
  expect((await runWith(null)).problems).toContain('b');
  expect(await runWith({ b: 'passed' })).toMatchObject({ selection: 'FILES=/(b|c)', problems: ['c'] });
  const last = await runWith({ c: 'passed' });
  expect(last).toMatchObject({ selection: 'FILES=/(c)', problems: [] });
  expect(last.report.match(/works \| passed/g)).toHaveLength(3);
  expect(last.report).toContain('Repeated after a failure: b, c\n');
});

test('a repeat without an earlier failure is refused', async () => {
  process.env['ONLY_FAILED'] = 'yes';
  await expect(runWith({ a: 'passed' })).rejects.toThrow('needs an earlier run');
});
