// Bundles the simulator, and the production code once for each simulated version (rule S16).
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { build } from 'esbuild';

const root = new URL('..', import.meta.url).pathname;

/** Applies edits like those in test/mutants/mutants.ts. The text of each must occur exactly once. */
export const planting = (edits) => ({
  name: 'planted bugs',
  setup({ onLoad }) {
    for (const file of new Set(edits.map((edit) => edit.file))) {
      const filter = new RegExp(`/${file.replaceAll('.', '\\.')}$`);
      onLoad({ filter }, async ({ path }) => {
        let contents = await readFile(path, 'utf8');
        for (const { find, replace } of edits.filter((edit) => edit.file === file)) {
          if (contents.split(find).length !== 2) throw new Error(`${file} must contain exactly once: ${find}`);
          contents = contents.replace(find, () => replace);
        }
        return { contents, loader: 'ts' };
      });
    }
  },
});

/** Options for bundling simulated code. */
export const SIMULATED = {
  absWorkingDir: root,
  bundle: true,
  platform: 'node',
  target: 'node20',
  format: 'esm',
  logLevel: 'warning',
  keepNames: true,
};

/**
 * Returns the folder with `run.mjs`, `first.mjs`, `second.mjs`, and `inputs.json`, which lists their source files. `edits` change
 * the two versions of the product, never the checks.
 */
export async function bundleSimulation(folder = `${root}.sim/bundle`, edits = []) {
  await mkdir(folder, { recursive: true });
  const common = { ...SIMULATED, sourcemap: 'inline', metafile: true };
  const production = (outfile, version, level) =>
    build({
      ...common,
      plugins: [planting(edits)],
      entryPoints: ['test/simulation/build.ts'],
      outfile,
      define: { __QUORATE_VERSION__: JSON.stringify(version), __QUORATE_FEATURE_LEVEL__: String(level) },
    });
  const [first, second, run] = await Promise.all([
    production(`${folder}/first.mjs`, '0.1.0', 2),
    production(`${folder}/second.mjs`, '0.2.0', 3),
    build({ ...common, entryPoints: ['test/simulation/run.ts'], outfile: `${folder}/run.mjs` }),
    build({ ...common, entryPoints: ['test/simulation/run-many.ts'], outfile: `${folder}/run-many.mjs` }),
  ]);
  // Only the files that can affect the result of a seed. The code that summarizes many seeds is not among them.
  const inputs = new Set([first, second, run].flatMap(({ metafile }) => Object.keys(metafile.inputs)));
  await writeFile(`${folder}/inputs.json`, JSON.stringify([...inputs, 'scripts/bundle-simulation.mjs'].sort()));
  return folder;
}
