/** `make bench-growth`: measures the operator with deployments of several sizes. Without SIZES, it writes its report. */
import { writeFileSync } from 'node:fs';
import { SHARDS_MAX } from '../src/api/constants.ts';
import { measureGrowth } from '../test/operator-bench/growth.ts';
import type { Growth, Size } from '../test/operator-bench/growth.ts';
import { growthCharts, growthTable } from '../test/operator-bench/growth-report.ts';
import { realWorld } from '../test/operator-bench/real-world.ts';
import { writeMeasured } from '../test/support/report-page.ts';

const REPORT = 'docs/maintainers/reports/bench-growth';
const [chosen] = process.argv.slice(2);

function sizeOf(text: string): Size {
  const [, clusters = '1', shards] = /^(?:([1-9]\d*)x)?([1-9]\d*)$/.exec(text) ?? [];
  if (shards === undefined || Number(shards) > SHARDS_MAX)
    throw new Error(`each of SIZES must be SHARDS or CLUSTERSxSHARDS, with 1 to ${SHARDS_MAX} shards (got ${text})`);
  return { clusters: Number(clusters), shards: Number(shards) };
}

const world = realWorld(() => (process.cpuUsage().user + process.cpuUsage().system) / 1000);
const results: Growth[] = [];
for (const size of (chosen ?? '1,10,100,1000,500x1').split(',').map(sizeOf)) {
  world.say(`${size.clusters} × ${size.shards} shards`);
  results.push(await measureGrowth(size, world));
}
console.log(growthTable(results));
if (chosen === undefined) {
  writeMeasured(`${REPORT}.md`, 'bench-growth', growthTable(results));
  for (const [name, svg] of growthCharts(results)) writeFileSync(`${REPORT}-${name}.svg`, svg);
}
