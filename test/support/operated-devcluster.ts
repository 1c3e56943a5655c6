/** A devcluster for tests, with images of both builds and the operator installed in the same way as by `quorate-dev`. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { imageOf } from '../../src/devcluster/session/dev-options.ts';
import { operatorManifests } from '../../src/devcluster/session/manifests.ts';
import { startDevcluster } from '../../src/devcluster/devcluster.ts';
import type { Devcluster } from '../../src/devcluster/devcluster.ts';
import type { KubernetesApi } from '../../src/system/kubernetes/api.ts';
import { KubernetesClient } from '../../src/system/kubernetes/client.ts';
import { systemClock } from '../../src/system/clock.ts';
import { systemRandom } from '../../src/system/random.ts';
import { buildNextProgram, buildProgram, devProgramOf } from './program.ts';
import { NEXT_VERSION, VERSION } from './versions.ts';

const run = promisify(execFile);
const nodes = 3;

export interface OperatedDevcluster {
  readonly devcluster: Devcluster;
  /** API access as an administrator, from this process. */
  readonly api: KubernetesApi;
  /** The bundle of the first build. */
  readonly program: string;
  /** Returns a kubeconfig with this namespace as the current one. Creates the namespace if necessary. */
  readonly kubeconfigIn: (namespace: string) => Promise<string>;
  readonly applyAll: (name: string, objects: readonly object[]) => Promise<void>;
  readonly stop: () => Promise<void>;
}

export interface OperatedDevclusterOptions {
  /** Keeps the objects and volumes, and resumes from them. */
  readonly dataFolder?: string;
  /** The program of each image tag. The first one provides kubectl. */
  readonly programs?: ReadonlyMap<string, string>;
  /** What installs the operator. */
  readonly manifests?: readonly object[];
}

export async function operatedDevcluster({
  dataFolder,
  programs = new Map([
    [VERSION, buildProgram()],
    [NEXT_VERSION, buildNextProgram()],
  ]),
  manifests = operatorManifests().map(({ object }) => object),
}: OperatedDevclusterOptions = {}): Promise<OperatedDevcluster> {
  const [program = ''] = programs.values();
  const devcluster = await startDevcluster({
    dataFolder: dataFolder ?? null,
    addresses: null,
    port: 0,
    nodes,
    image: (image) => {
      const found = programs.get(image.split(':').at(-1) ?? '');
      return found === undefined ? null : imageOf(found);
    },
    notify: (sentence) => console.log(sentence),
  });
  const folder = mkdtempSync(join(tmpdir(), 'quorate-devcluster-test-'));
  const api = new KubernetesClient({ transport: devcluster.transport, clock: systemClock, random: systemRandom });
  const applyAll = async (name: string, objects: readonly object[]): Promise<void> => {
    const file = join(folder, `${name}.json`);
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
    // Use the built-in kubectl, because the real one may not be installed.
    const env = { ...process.env, PATH: '' };
    const words = ['kubectl', 'apply', '--kubeconfig', devcluster.kubeconfigFile, '-f', file];
    await run(process.execPath, [devProgramOf(program), ...words], { env });
  };
  const stop = async (): Promise<void> => {
    await devcluster.stop();
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    await applyAll('operator', manifests);
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    devcluster,
    api,
    program,
    applyAll,
    kubeconfigIn: async (namespace) => {
      await applyAll(namespace, [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } }]);
      const file = join(folder, `${namespace}.kubeconfig`);
      const config = devcluster.kubeconfig.replace(/"namespace": "[^"]*"/, `"namespace": "${namespace}"`);
      writeFileSync(file, config, { mode: 0o600 });
      return file;
    },
    stop,
  };
}
