/** The tests of the archive, with their archives in an emulator of Azure Blob Storage, and then in one of Google Cloud Storage. */
import { existsSync, readFileSync, rmSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { FormattedTestResults } from '@jest/test-result';
import { buildRelease } from '../../releases/releases.ts';
import { EMULATORS, startEmulator } from '../../support/buckets/emulator.ts';
import { LOOPBACK_ONLY } from '../../support/buckets/loopback-only.ts';
import { table } from '../../support/report.ts';
import { chosen } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';

/** All that store an archive. The others in these folders have none, or start servers of their own. */
const FILES = [
  'test/unit/backup/archive/(?!.*-stores?.test)',
  'test/integration/backup/(archiving|keep-and-freeze|objects|shards|sites).long',
  'test/scenarios/devcluster/backups.test',
].join('|');

export async function main(run: Run): Promise<void> {
  const [results, rows] = [`${dirname(run.path)}/only.json`, [] as (string | number)[][]];
  mkdirSync(dirname(results), { recursive: true });
  // The tests of sites need these. Building them installs packages, which the tests can't do: they only reach this machine.
  for (const release of ['0.3.0', '0.4.0', '0.5.0', '0.6.0'] as const) buildRelease(release);
  for (const name of chosen(EMULATORS)) {
    const emulator = await startEmulator(name);
    run.defer(() => emulator.stop());
    rmSync(results, { force: true });
    const env = { ...process.env, ARCHIVE_BUCKET: JSON.stringify(emulator.bucket), TEST_NODE_OPTIONS: LOOPBACK_ONLY };
    const words = ['only', `FILES=${process.env['FILES'] || FILES}`, `REPORTS=${dirname(results)}`];
    if (!(await run.succeeds('make', words, { env }))) run.fail(name);
    await emulator.stop();
    if (!existsSync(results)) continue;
    const counts = JSON.parse(readFileSync(results, 'utf8')) as FormattedTestResults;
    rows.push([name, counts.numTotalTestSuites, counts.numPassedTests, counts.numTotalTests - counts.numPassedTests]);
  }
  run.report(table(['archive in', 'files', 'tests passed', 'failed'], rows));
}
