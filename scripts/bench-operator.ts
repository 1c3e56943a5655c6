/**
 * `make bench-operator`: runs one operator with CLUSTERS StorageClusters on the model of Kubernetes. Writes
 * docs/maintainers/reports/bench-operator.md.
 */
import { writeFileSync } from 'node:fs';
import { IDLE_MINUTES, runBench } from '../test/operator-bench/bench.ts';
import { realWorld } from '../test/operator-bench/real-world.ts';
import { describeBench } from '../test/operator-bench/report.ts';

const [countText = '500', reportPath = '', minutesText = String(IDLE_MINUTES)] = process.argv.slice(2);
const clusters = Number(countText);
if (!Number.isInteger(clusters) || clusters < 1) throw new Error(`CLUSTERS must be a whole number above 0 (got ${countText})`);
const result = await runBench(
  clusters,
  realWorld(() => performance.now()),
  Number(minutesText),
);
const report = describeBench(result, `Node.js ${process.versions.node}`);
if (reportPath === '') console.log(report);
else writeFileSync(reportPath, report);
