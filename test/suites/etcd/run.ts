/** Runs software that uses etcd against Quorate, and compares the results with those of etcd. */
import { table } from '../../support/report.ts';
import { runCapacity } from './capacity.ts';
import { compareCommands, compareRequests } from './compare.ts';
import { runApiServer } from './kubernetes.ts';
import { runLargeRequests } from './large.ts';
import { measureMemory, measureSpeed } from './measure.ts';
import { runPatroni } from './patroni.ts';
import { Suite } from './suite.ts';
import { chosen, PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';

const PARTS: Readonly<Record<string, (suite: Suite) => Promise<void>>> = {
  requests: compareRequests,
  etcdctl: compareCommands,
  patroni: runPatroni,
  apiserver: runApiServer,
  large: runLargeRequests,
  capacity: runCapacity,
  speed: measureSpeed,
  memory: measureMemory,
};

export async function main(run: Run): Promise<void> {
  const parts = chosen(Object.entries(PARTS), ([name]) => name);
  const [tools = ''] = await run.prepare('test/suites/etcd/tools.sh');
  for (const [name, part] of parts) {
    const suite = new Suite(PROGRAM, tools);
    run.defer(() => suite.close());
    try {
      await part(suite);
    } catch (error) {
      console.error(error);
      suite.report(name, 'did not finish', false);
    }
    await suite.close();
    for (const problem of suite.problems) run.fail(problem);
    run.report(table([name, 'result'], suite.rows));
  }
}
