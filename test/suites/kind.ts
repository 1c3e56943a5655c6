import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { FormattedTestResults } from '@jest/test-result';
import { oneLine, table } from '../support/report.ts';
import type { Run } from '../support/runner.ts';

/** A test can write Markdown with its figures to this file. */
export function figuresFileOf(project: string): string {
  return `node_modules/.cache/${project}-figures.md`;
}

/**
 * Runs a project of jest.config.js like `make e2e`: on a new kind cluster, or on the cluster in KUBECONFIG. Reports each test, and then the
 * figures.
 */
export async function runOnKind(run: Run, project: string): Promise<void> {
  const results = `${dirname(run.path)}/${project}.json`;
  mkdirSync(dirname(results), { recursive: true });
  const figures = figuresFileOf(project);
  for (const path of [results, figures]) rmSync(path, { force: true });
  const words = ['e2e', `E2E_TIER=${project}`, `REPORTS=${dirname(run.path)}`];
  if (!(await run.succeeds('make', words))) run.fail(`make e2e E2E_TIER=${project}`);
  if (!existsSync(results)) return;
  const { testResults } = JSON.parse(readFileSync(results, 'utf8')) as FormattedTestResults;
  const rows = testResults.flatMap(({ name, assertionResults }) =>
    assertionResults.map((test) => [
      basename(name),
      oneLine(test.fullName),
      test.status,
      Math.round((test.duration ?? 0) / 1000),
    ]),
  );
  run.report(table(['file', 'test', 'outcome', 'seconds'], rows));
  if (existsSync(figures)) run.report(readFileSync(figures, 'utf8'));
}
