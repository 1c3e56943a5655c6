import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { FormattedTestResults } from '@jest/test-result';
import { oneLine, table } from '../support/report.ts';
import { UsageError } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';

type FileResult = FormattedTestResults['testResults'][number] & { readonly isRepeated?: boolean };

/** A test can write Markdown with its figures to this file. */
export function figuresFileOf(project: string): string {
  return `node_modules/.cache/${project}-figures.md`;
}

function filesIn(results: string): readonly FileResult[] {
  return existsSync(results) ? (JSON.parse(readFileSync(results, 'utf8')) as FormattedTestResults).testResults : [];
}

function namesOf(files: readonly FileResult[]): readonly string[] {
  return files.map(({ name }) => basename(name));
}

function failedOf(files: readonly FileResult[]): readonly string[] {
  return namesOf(files.filter(({ status }) => status === 'failed'));
}

/** Returns the results of the last run, in which those of the repeated files are replaced. */
async function repeatFailed(results: string, runFiles: (selection: string) => Promise<void>): Promise<readonly FileResult[]> {
  const earlier = filesIn(results);
  const failed = failedOf(earlier);
  if (failed.length === 0) throw new UsageError(`ONLY_FAILED needs an earlier run with a failed file, and ${results} has none`);
  await runFiles(`FILES=/(${failed.join('|')})`);
  const later = filesIn(results).filter(({ name }) => failed.includes(basename(name)));
  const testResults = [
    ...earlier.filter(({ name }) => !namesOf(later).includes(basename(name))),
    ...later.map((file) => ({ ...file, isRepeated: true })),
  ];
  writeFileSync(results, JSON.stringify({ testResults }));
  return testResults;
}

/**
 * Runs a project of jest.config.js like `make e2e`: on a new kind cluster, or on the cluster in KUBECONFIG. Reports each test, and then the
 * figures. ONLY_FAILED=yes repeats the files that failed last time, and keeps the results of the others.
 */
export async function runOnKind(run: Run, project: string): Promise<void> {
  const results = `${dirname(run.path)}/${project}.json`;
  mkdirSync(dirname(results), { recursive: true });
  const figures = figuresFileOf(project);
  const isRepeat = process.env['ONLY_FAILED'] === 'yes';
  for (const path of isRepeat ? [figures] : [results, figures]) rmSync(path, { force: true });
  const runFiles = async (...selection: readonly string[]): Promise<void> => {
    const words = ['e2e', `E2E_TIER=${project}`, `REPORTS=${dirname(run.path)}`, ...selection];
    if (!(await run.succeeds('make', words))) run.fail(`make e2e E2E_TIER=${project}`);
  };
  const files = isRepeat ? await repeatFailed(results, runFiles) : await runFiles().then(() => filesIn(results));
  if (files.length === 0) return;
  for (const name of failedOf(files)) run.fail(name);
  const rows = files.flatMap(({ name, assertionResults }) =>
    assertionResults.map((test) => [
      basename(name),
      oneLine(test.fullName),
      test.status,
      Math.round((test.duration ?? 0) / 1000),
    ]),
  );
  run.report(table(['file', 'test', 'outcome', 'seconds'], rows));
  const repeated = namesOf(files.filter(({ isRepeated }) => isRepeated));
  if (repeated.length > 0) run.report(`Repeated after a failure: ${repeated.join(', ')}`);
  if (existsSync(figures)) run.report(readFileSync(figures, 'utf8'));
}
