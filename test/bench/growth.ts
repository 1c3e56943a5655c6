/** Measures the operator with deployments of several sizes. */
import { SHARDS_MAX } from '../../src/api/constants.ts';
import { measureGrowth } from './fleet/growth.ts';
import type { Growth, Size } from './fleet/growth.ts';
import { growthTable } from './fleet/growth-report.ts';
import { realWorld } from './fleet/real-world.ts';
import { UsageError } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';

function sizeOf(text: string): Size {
  const [, clusters = '1', shards] = /^(?:([1-9]\d*)x)?([1-9]\d*)$/.exec(text) ?? [];
  if (shards === undefined || Number(shards) > SHARDS_MAX)
    throw new UsageError(`each of SIZES must be SHARDS or CLUSTERSxSHARDS, with 1 to ${SHARDS_MAX} shards (got ${text})`);
  return { clusters: Number(clusters), shards: Number(shards) };
}

export async function main(run: Run): Promise<void> {
  const world = realWorld(() => (process.cpuUsage().user + process.cpuUsage().system) / 1000);
  const results: Growth[] = [];
  for (const size of (process.env['SIZES'] || '1,10,100,1000,500x1').split(',').map(sizeOf)) {
    world.say(`${size.clusters} × ${size.shards} shards`);
    results.push(await measureGrowth(size, world));
  }
  run.report(growthTable(results));
}
