/** Identifies the code that a seed runs, so that other changes keep the stored results of seeds valid. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';

const PACKAGES = 'node_modules/';

/** `node_modules/a/node_modules/b/lib/x.js` belongs to `node_modules/a/node_modules/b`. */
function packageOf(path: string): string {
  const at = path.lastIndexOf(PACKAGES) + PACKAGES.length;
  const [scope = '', name] = path.slice(at).split('/');
  return path.slice(0, at) + (scope.startsWith('@') ? `${scope}/${name}` : scope);
}

/**
 * Returns a short hash of all files in the bundles, whatever commit they are from, and of the versions of their packages.
 * `inputs` are paths below `root`, in any order.
 *
 * @throws if a file is missing or its package is not in the lock file
 */
export async function simulationKey(root: string, inputs: readonly string[]): Promise<string> {
  const hash = createHash('sha256');
  const add = (name: string, content: string | Buffer): void => {
    const digest = createHash('sha256').update(content).digest('hex');
    hash.update(`${name} ${digest}\n`);
  };
  const unique = [...new Set(inputs)].sort();
  for (const path of unique.filter((each) => !each.includes(PACKAGES))) add(path, await readFile(`${root}/${path}`));
  const packages = [...new Set(unique.filter((each) => each.includes(PACKAGES)).map(packageOf))];
  if (packages.length > 0) {
    const { packages: locked } = JSON.parse(await readFile(`${root}/package-lock.json`, 'utf8')) as {
      packages: Record<string, { version: string; integrity: string }>;
    };
    for (const name of packages) {
      if (!locked[name])
        throw new Error(`package-lock.json does not contain ${name}, which the simulation uses; run npm install`);
      add(name, `${locked[name].version} ${locked[name].integrity}`);
    }
  }
  return hash.digest('hex').slice(0, 16);
}

/** @param folder result of `bundleSimulation` */
export async function keyOfBundles(folder: string): Promise<string> {
  return simulationKey('.', JSON.parse(await readFile(`${folder}/inputs.json`, 'utf8')) as string[]);
}
