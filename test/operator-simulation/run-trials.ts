/** Runs trials from a test. Each test file builds its own bundles, so that files can run in parallel. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundleOperatorSimulation } from './bundle.ts';
import { replayOf } from './trials.ts';
import type { Trial, TrialReport } from './run.ts';
import { runTrials } from './workers.ts';

export class Bundle {
  readonly folder: string;

  private constructor(folder: string) {
    this.folder = folder;
  }

  static async make(): Promise<Bundle> {
    const folder = await mkdtemp(join(tmpdir(), 'quorate-operator-'));
    await bundleOperatorSimulation(folder);
    return new Bundle(folder);
  }

  async run(trials: readonly Trial[]): Promise<readonly TrialReport[]> {
    const reports: TrialReport[] = [];
    await runTrials(this.folder, trials, 1, (report) => void reports.push(report));
    return reports;
  }

  async remove(): Promise<void> {
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** Describes each failed run, with the command that repeats it. */
export function failuresOf(reports: readonly TrialReport[]): readonly string[] {
  return reports.flatMap((report) =>
    report.failure === null ? [] : [`${report.scenario}: ${report.failure.slice(0, 2_000)}\n  ${replayOf(report)}`],
  );
}
