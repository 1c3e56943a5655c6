/** The figures of `make suite NAME=endurance`. */
import { percentile, sum } from '../../support/report.ts';

export interface Round {
  readonly scenario: string;
  readonly acknowledged: number;
  readonly refused: number;
  readonly unknown: number;
  readonly longestWriteGapMs: number;
  /** The operations that were recorded for the linearizability checker. */
  readonly operations: number;
  /** How many terms passed. A transfer of leadership counts as one, and so does a failed election that started a new term. */
  readonly elections: number;
}

export function describeRounds(rounds: readonly Round[]): string {
  const scenarios = [...new Set(rounds.map(({ scenario }) => scenario))];
  const row = (name: string, of: readonly Round[]): string => {
    const gaps = of.map(({ longestWriteGapMs }) => longestWriteGapMs);
    const elections = of.map(({ elections: each }) => each);
    const cells = [
      name,
      of.length,
      sum(of.map(({ acknowledged }) => acknowledged)),
      sum(of.map(({ refused }) => refused)),
      sum(of.map(({ unknown }) => unknown)),
      sum(of.map(({ operations }) => operations)),
      `${percentile(gaps, 0.5)} / ${percentile(gaps, 0.99)} / ${Math.max(...gaps)}`,
      `${percentile(elections, 0.5)} / ${Math.max(...elections)}`,
    ];
    return `| ${cells.join(' | ')} |`;
  };
  return `Each disruption runs on a kind cluster with three workers, while four writers each write up to 50 values a second and the
history of four other clients is recorded. A round counts only if every acknowledged value exists afterwards and the history is
linearizable; the first failed round ends the run. The gap is the longest time without any acknowledged write in a round. Elections is the
number of new terms. The cluster and its clients share the cores of one machine, so compare the ratios, not the absolute numbers.

| disruption | rounds | writes acknowledged | rejected | unknown | operations checked | write gap, ms: p50 / p99 / max | elections: p50 / max |
|---|---|---|---|---|---|---|---|
${scenarios
  .map((scenario) =>
    row(
      scenario,
      rounds.filter((each) => each.scenario === scenario),
    ),
  )
  .join('\n')}
`;
}
