/** Runs one operator with CLUSTERS StorageClusters on the model of Kubernetes. */
import { countOf } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';
import { IDLE_MINUTES, runBench } from './fleet/bench.ts';
import { realWorld } from './fleet/real-world.ts';
import { describeBench } from './fleet/report.ts';

export async function main(run: Run): Promise<void> {
  const world = realWorld(() => performance.now());
  run.report(describeBench(await runBench(countOf('CLUSTERS', 500), world, IDLE_MINUTES)));
}
