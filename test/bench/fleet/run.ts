/** Measures the operator with deployments of several sizes. */
import { SHARDS_MAX } from '../../../src/api/constants.ts';
import { countOf, UsageError } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { IDLE_MINUTES, measure } from './measure.ts';
import type { Measurement, Size } from './measure.ts';
import { realWorld } from './real-world.ts';
import { describeMeasurements, describeSize } from './report.ts';

function sizeOf(text: string): Size {
  const [, clusters = '1', shards] = /^(?:([1-9]\d*)x)?([1-9]\d*)$/.exec(text) ?? [];
  if (shards === undefined || Number(shards) > SHARDS_MAX)
    throw new UsageError(`each of SIZES must be SHARDS or CLUSTERSxSHARDS, with 1 to ${SHARDS_MAX} shards (got ${text})`);
  // The simulated members would hand their slots to a shard of another cluster, which then never becomes Ready.
  if (Number(clusters) > 1 && Number(shards) > 1)
    throw new UsageError(`each of SIZES can have several clusters or several shards, but not both (got ${text})`);
  return { clusters: Number(clusters), shards: Number(shards) };
}

/** CLUSTERS=500 is short for SIZES=500x1. */
function chosenSizes(): readonly Size[] {
  const byDefault = process.env['CLUSTERS'] ? `${countOf('CLUSTERS', 1)}x1` : '1,100,500x1';
  return (process.env['SIZES'] || byDefault).split(',').map(sizeOf);
}

export async function main(run: Run): Promise<void> {
  const [world, idleMinutes] = [realWorld(), countOf('IDLE_MINUTES', IDLE_MINUTES)];
  const measurements: Measurement[] = [];
  for (const size of chosenSizes()) {
    world.say(`${describeSize(size)} shards`);
    measurements.push(await measure(size, world, idleMinutes));
  }
  run.report(describeMeasurements(measurements));
}
