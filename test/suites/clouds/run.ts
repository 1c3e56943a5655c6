/** The tests of the archive, with their archives in an emulator of Azure Blob Storage, and then in one of Google Cloud Storage. */
import { existsSync, globSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import type { FormattedTestResults } from '@jest/test-result';
import { buildRelease } from '../../releases/releases.ts';
import { EMULATORS, startEmulator } from '../../support/buckets/emulator.ts';
import { LOOPBACK_ONLY } from '../../support/buckets/loopback-only.ts';
import { table } from '../../support/report.ts';
import { chosen, UsageError } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';

/** All that store an archive. The others in these folders have none, or start servers of their own. */
const FILES = [
  'test/unit/backup/archive/(?!.*-stores?.test)',
  'test/integration/backup/(archiving|keep-and-freeze|objects|shards|sites).long',
  'test/scenarios/devcluster/backups.test',
].join('|');

/** Each file gets a new emulator: Google's is several times slower with the objects of all earlier files. */
async function runFile(run: Run, name: (typeof EMULATORS)[number], file: string): Promise<FormattedTestResults | null> {
  const results = `${dirname(run.path)}/only.json`;
  rmSync(results, { force: true });
  const emulator = await startEmulator(name);
  run.defer(() => emulator.stop());
  const env = { ...process.env, ARCHIVE_BUCKET: JSON.stringify(emulator.bucket), TEST_NODE_OPTIONS: LOOPBACK_ONLY };
  if (!(await run.succeeds('make', ['only', `FILES=${file}`, `REPORTS=${dirname(results)}`], { env })))
    run.fail(`${file} in ${name}`);
  await emulator.stop();
  return existsSync(results) ? (JSON.parse(readFileSync(results, 'utf8')) as FormattedTestResults) : null;
}

export async function main(run: Run): Promise<void> {
  const pattern = process.env['FILES'] || FILES;
  const files = globSync('test/**/*.test.ts').filter((file) => new RegExp(pattern).test(file));
  if (files.length === 0) throw new UsageError(`no test file matches FILES=${pattern}`);
  mkdirSync(dirname(run.path), { recursive: true });
  // The tests of sites need these. Building them installs packages, which the tests can't do: they only reach this machine.
  for (const release of ['0.3.0', '0.4.0', '0.5.0', '0.6.0'] as const) buildRelease(release);
  const rows: (string | number)[][] = [];
  for (const name of chosen(EMULATORS)) {
    let [tests, passed] = [0, 0];
    for (const file of files.toSorted()) {
      const counts = await runFile(run, name, file);
      tests += counts?.numTotalTests ?? 0;
      passed += counts?.numPassedTests ?? 0;
    }
    rows.push([name, files.length, passed, tests - passed]);
  }
  run.report(table(['archive in', 'files', 'tests passed', 'failed'], rows));
}
