/** Bundles the simulators, and the production code once for each simulated version (rule S16). */
import { readFile, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { build } from 'esbuild';
import type { BuildOptions, Plugin } from 'esbuild';
import type { Edit } from '../mutants/mutants.ts';

/** The text of each edit must occur exactly once in its file. */
function planting(edits: readonly Edit[]): Plugin {
  return {
    name: 'planted bugs',
    setup(bundler) {
      for (const file of new Set(edits.map((edit) => edit.file))) {
        bundler.onLoad({ filter: new RegExp(`/${file.replaceAll('.', '\\.')}$`) }, async ({ path }) => {
          let contents = await readFile(path, 'utf8');
          for (const { find, replace } of edits.filter((edit) => edit.file === file)) {
            if (contents.split(find).length !== 2) throw new Error(`${file} must contain exactly once: ${find}`);
            contents = contents.replace(find, () => replace);
          }
          return { contents, loader: 'ts' };
        });
      }
    },
  };
}

/** Returns the source files of the bundle. */
export async function bundle(
  entry: string,
  outfile: string,
  edits: readonly Edit[],
  options: BuildOptions,
): Promise<readonly string[]> {
  const { metafile } = await build({
    absWorkingDir: resolve(import.meta.dirname, '../..'),
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    logLevel: 'warning',
    keepNames: true,
    plugins: [planting(edits)],
    ...options,
    metafile: true,
  });
  return Object.keys(metafile.inputs);
}

/** Writes `first.mjs` and `second.mjs`, which supports a later feature level. Returns their source files. */
export async function bundleVersions(
  entry: string,
  folder: string,
  edits: readonly Edit[],
  options: BuildOptions,
): Promise<readonly string[]> {
  const version = (name: string, release: string, level: number): Promise<readonly string[]> =>
    bundle(entry, `${folder}/${name}.mjs`, edits, {
      ...options,
      define: { __QUORATE_VERSION__: JSON.stringify(release), __QUORATE_FEATURE_LEVEL__: String(level) },
    });
  return (await Promise.all([version('first', '0.1.0', 5), version('second', '0.2.0', 6)])).flat();
}

/**
 * Returns the folder with `run.mjs`, the two versions, and `inputs.json`, which lists their source files. Edits of src/ change the
 * two versions, never the checks. Edits of test/ change the simulator, which reverting a fix may need.
 */
export async function bundleSimulation(folder: string, edits: readonly Edit[] = []): Promise<string> {
  const editsIn = (top: string): readonly Edit[] => edits.filter(({ file }) => file.startsWith(top));
  const inputs = await Promise.all([
    bundleVersions('test/simulation/build.ts', folder, editsIn('src/'), {}),
    bundle('test/simulation/run.ts', `${folder}/run.mjs`, editsIn('test/'), {}),
  ]);
  await writeFile(`${folder}/inputs.json`, JSON.stringify([...new Set(inputs.flat()), 'test/simulation/bundle.ts'].sort()));
  return folder;
}

/** Returns the path of the simulator of shards. */
export async function bundleShards(folder: string): Promise<string> {
  await bundle('test/simulation/shards/run.ts', `${folder}/run.cjs`, [], { format: 'cjs', keepNames: false });
  return `${folder}/run.cjs`;
}

/** Returns the path of the simulator of full volumes. */
export async function bundleVolumes(folder: string): Promise<string> {
  await bundle('test/simulation/volumes/run.ts', `${folder}/run.cjs`, [], { format: 'cjs', keepNames: false });
  return `${folder}/run.cjs`;
}
