/** The report of a whole run of `make sim NAME=operator`. */
import type { TrialReport } from './run.ts';
import type { Scenario } from './scenario.ts';

export function reportText(scenarios: readonly Scenario[], passed: readonly TrialReport[], failures: readonly string[]): string {
  const rows = scenarios.map((scenario) =>
    rowOf(
      scenario,
      passed.filter((report) => report.scenario === scenario.name),
    ),
  );
  const runs = passed.length + failures.length;
  const crashes = passed.filter(({ crash }) => crash !== null).length;
  const faulty = passed.filter(({ faults }) => faults).length;
  const hours = passed.reduce((sum, { virtualMs }) => sum + virtualMs, 0) / 3_600_000;
  return `**${runs} runs, ${failures.length} failed**: ${scenarios.length} without faults, ${crashes} with a crash, ${faulty} with random faults; ${hours.toFixed(1)} simulated hours.

| scenario | writes | crash points | runs | slowest, simulated seconds | calls without faults | most calls | limit |
|---|---|---|---|---|---|---|---|
${rows.join('\n')}

"Calls" are the operator's requests to the API server and to members during the scenario. A run without faults fails if it makes more calls than
the limit, because that would mean a busy loop.
${failures.length === 0 ? '' : `\nFailed:\n\n${failures.map((failure) => `- ${failure.split('\n')[0] ?? ''}`).join('\n')}\n`}`;
}

function rowOf({ name, callsMost }: Scenario, reports: readonly TrialReport[]): string {
  const plain = reports.find(({ crash, faults }) => crash === null && !faults);
  const most = (of: (report: TrialReport) => number): number => Math.max(0, ...reports.map(of));
  const cells = [
    name,
    plain?.writes ?? 0,
    (plain?.writes ?? 0) * 2,
    reports.length,
    (most(({ virtualMs }) => virtualMs) / 1000).toFixed(0),
    plain?.calls ?? 0,
    most(({ calls }) => calls),
    callsMost,
  ];
  return `| ${cells.join(' | ')} |`;
}
