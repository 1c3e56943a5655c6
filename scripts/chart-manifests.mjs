// Renders the chart with its default values into src/devcluster/session/chart-manifests.json, which `quorate-dev` installs
// without Helm. Helm is compiled only if the chart has changed. Hooks are left out, and so is the CRD, which comes from src/api. The
// file contains a hash of the chart, so that a test can detect an outdated file. The e2e tests compare the objects with those of
// Helm.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { loadAll } from 'js-yaml';

const root = new URL('../', import.meta.url);
const chart = 'charts/quorate';
export const MANIFESTS_FILE = 'src/devcluster/session/chart-manifests.json';
export const HELM_ARGUMENTS = [
  'template',
  'quorate',
  chart,
  '--namespace',
  'quorate-system',
  '--kube-version',
  '1.34.0',
  '--no-hooks',
];

/** SHA-256 of all chart files that affect the objects. */
export function chartHash() {
  const templates = readdirSync(new URL(`${chart}/templates/`, root), { withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.startsWith('crd') && entry.name !== 'NOTES.txt')
    .map(({ name }) => `templates/${name}`)
    .sort();
  const hash = createHash('sha256');
  for (const file of ['Chart.yaml', 'values.yaml', ...templates]) {
    hash
      .update(`${file}\0`)
      .update(readFileSync(new URL(`${chart}/${file}`, root)))
      .update('\0');
  }
  return hash.digest('hex');
}

/** Returns the objects in a manifest, without the CRD and empty documents. */
export function objectsOf(yaml) {
  return loadAll(yaml).filter((object) => object !== null && object !== undefined && object.kind !== 'CustomResourceDefinition');
}

const isOutdated = () => JSON.parse(readFileSync(new URL(MANIFESTS_FILE, root), 'utf8')).chart !== chartHash();

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href && isOutdated()) {
  const options = { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] };
  const tools = execFileSync('scripts/release-tools.sh', options).trim();
  const objects = objectsOf(execFileSync(`${tools}/helm`, HELM_ARGUMENTS, options));
  writeFileSync(new URL(MANIFESTS_FILE, root), `${JSON.stringify({ chart: chartHash(), objects }, null, 2)}\n`);
  console.log(`${MANIFESTS_FILE}: ${objects.length} objects`);
}
