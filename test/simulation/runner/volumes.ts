/** test/simulation/volumes/run.ts reads the variables. */
import { resolve } from 'node:path';
import type { Run } from '../../support/runner.ts';
import { bundleVolumes } from '../bundle.ts';

export async function main(run: Run): Promise<void> {
  if (await run.succeeds(process.execPath, [await bundleVolumes(resolve('.sim/volumes'))])) run.report('All seeds passed.');
  else run.fail('some seeds failed');
}
