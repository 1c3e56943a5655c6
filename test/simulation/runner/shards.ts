/** test/simulation/shards/run.ts reads the variables. */
import { resolve } from 'node:path';
import type { Run } from '../../support/runner.ts';
import { bundleShards } from '../bundle.ts';

export async function main(run: Run): Promise<void> {
  if (await run.succeeds(process.execPath, [await bundleShards(resolve('.sim/shards'))])) run.report('All cases passed.');
  else run.fail('a case failed, or ONLY matches none');
}
