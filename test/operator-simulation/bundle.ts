/** Bundles the operator's simulation, and the node once for each simulated image. */
import type { Edit } from '../mutants/mutants.ts';
import { bundle, bundleVersions } from '../simulation/bundle.ts';

/** Some dependencies call require() at run time. */
const banner = { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" };

/** Bundles only the program that runs simulations. `edits` change the operator, never the checks. */
export async function bundleOperatorRun(outfile: string, edits: readonly Edit[] = []): Promise<string> {
  await bundle('test/operator-simulation/run.ts', outfile, edits, { banner });
  return outfile;
}

/** Returns the folder with `run.mjs`, `first.mjs`, `second.mjs` and `latest.mjs`. */
export async function bundleOperatorSimulation(folder: string): Promise<string> {
  await Promise.all([
    bundleVersions('test/operator-simulation/node-build.ts', folder, [], { banner }),
    bundle('test/operator-simulation/node-build.ts', `${folder}/latest.mjs`, [], {
      banner,
      define: { __QUORATE_VERSION__: JSON.stringify('0.7.0') },
    }),
    bundleOperatorRun(`${folder}/run.mjs`),
  ]);
  return folder;
}
