/** Runs both linearizability checkers on many random histories, and on those that the last e2e tests recorded. */
import { compareCheckers, storedHistories, RECORDED_HISTORIES } from '../../support/history/porcupine.ts';
import type { Comparison } from '../../support/history/porcupine.ts';
import { KNOWN_HISTORIES } from '../../support/history/known-histories.ts';
import { assortedHistories } from '../../support/history/random-history.ts';
import { countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';

export async function main(run: Run): Promise<void> {
  const [count, firstSeed] = [countOf('HISTORIES', 1000), countOf('FIRST', 1)];
  const report = (what: string, { linearizable, notLinearizable, disagreements }: Comparison): void => {
    run.report(
      `${what}: ${linearizable} linearizable, ${notLinearizable} not, ${disagreements.length} on which the checkers disagree`,
    );
    for (const disagreement of disagreements) run.report(disagreement);
    if (disagreements.length > 0) run.fail(what);
  };
  report('named histories', await compareCheckers(KNOWN_HISTORIES.map(({ history }) => history)));
  report(`${count} histories from seed ${firstSeed}`, await compareCheckers(assortedHistories(count, firstSeed)));
  const recorded = await storedHistories();
  if (recorded.length === 0) console.log(`no recorded histories; \`make e2e\` writes them to ${RECORDED_HISTORIES}`);
  else {
    const calls = recorded.reduce((sum, { operations }) => sum + operations.length, 0);
    report(`${recorded.length} recorded histories of ${calls} calls`, await compareCheckers(recorded));
  }
}
