/** test/simulation/shards/run.ts reads the variables. */
import { resolve } from 'node:path';
import type { Run } from '../../support/runner.ts';
import { bundleShards } from '../bundle.ts';

export async function main(run: Run): Promise<void> {
  const lines = await run.prepare(process.execPath, [await bundleShards(resolve('.sim/shards'))]);
  for (const line of lines.slice(0, -1)) console.log(line);
  run.report(lines.at(-1) ?? '');
}
