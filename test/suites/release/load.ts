/** A write load on the cluster of docs/guides/get-started.md, which must be in KUBECONFIG. */
import assert from 'node:assert/strict';
import type { TestCluster } from '../../scenarios/test-cluster.ts';
import { summarize, verifyWorkload } from '../../support/history/verification.ts';
import { Workload } from '../../support/history/workload.ts';
import type { WorkloadReport } from '../../support/history/workload.ts';

const WRITES_BEFORE_AND_AFTER = 200;
/** Old members restart too, so this only rules out an outage. The endurance test has the strict limit. */
const WRITE_GAP_MS_MAX = 5000;

/**
 * Returns a summary of the load.
 * @throws if an acknowledged write is lost, the history is not linearizable, or writes pause for too long
 */
export async function underLoad(cluster: TestCluster, name: string, change: () => Promise<void>): Promise<string> {
  const access = { addresses: await cluster.expose(), password: await cluster.password() };
  const load = Workload.start({ name, ...access });
  let report: WorkloadReport;
  try {
    await load.acknowledge(WRITES_BEFORE_AND_AFTER);
    await change();
    await load.acknowledgeMore(WRITES_BEFORE_AND_AFTER);
  } finally {
    report = await load.stop();
  }
  assert.deepEqual(await verifyWorkload(report, access), []);
  assert.ok(report.longestWriteGapMs <= WRITE_GAP_MS_MAX, summarize(report));
  return summarize(report);
}
