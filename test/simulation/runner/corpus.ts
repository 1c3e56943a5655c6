/** Replays the simulations in test/simulation/corpus. Each must pass, and fail without its fix. */
import { rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { oneLine, table } from '../../support/report.ts';
import type { Row } from '../../support/report.ts';
import { chosen } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { bundleSimulation } from '../bundle.ts';
import { readCorpus } from '../saved-plan.ts';
import { HANG_MS, planReport } from '../seed-reports.ts';

export async function main(run: Run): Promise<void> {
  const numberOf = ({ name }: { readonly name: string }): number => parseInt(name, 10);
  const plans = chosen(readCorpus(), (plan) => String(numberOf(plan))).toSorted((one, other) => numberOf(one) - numberOf(other));
  const work = resolve('.sim/corpus');
  run.defer(() => rm(work, { recursive: true, force: true }));
  const unchanged = await bundleSimulation(`${work}/unchanged`);
  const rows: Row[] = [];
  for (const { name, path, found, fix = '', revert } of plans) {
    const { failure: withFix } = await planReport(unchanged, path, HANG_MS);
    const { failure: without } = await planReport(await bundleSimulation(`${work}/reverted`, revert), path, HANG_MS);
    const result = oneLine(
      withFix === null ? (without ?? 'PASSES, so it no longer finds the bug') : `FAILS WITH ITS FIX: ${withFix}`,
    );
    if (withFix !== null || without === null) run.fail(name);
    console.log(`${name}: ${result}`);
    rows.push([name, found, fix, result]);
  }
  run.report(table(['plan', 'failure', 'fix', 'without the fix'], rows));
  run.report(`${rows.length - run.problems.length} of ${rows.length} pass with the fix and fail without it.`);
}
