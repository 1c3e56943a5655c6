/** Members of the previous release are updated to this build under load, rolled back, and updated again. */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { FEATURE_LEVEL_MAX } from '../../../src/base/build.ts';
import { command, createNamespace, installOperator, kubectl, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { buildRelease, FEATURE_LEVELS } from '../../releases/releases.ts';
import { LoadedCluster } from '../../scenarios/load.ts';
import { VERSION } from '../../support/versions.ts';

jest.setTimeout(600_000);

const NAMESPACE = 'e2e-previous-release';
const PREVIOUS = '0.6.0';

const orders = new TestCluster(NAMESPACE, 'orders');
let loaded: LoadedCluster;

/** The image of this build, with the program of the release. */
async function loadPreviousImage(): Promise<void> {
  const [folder, image] = [mkdtempSync(join(tmpdir(), 'quorate-image-')), `quorate:${PREVIOUS}`];
  try {
    cpSync(buildRelease(PREVIOUS), join(folder, 'quorate.cjs'));
    writeFileSync(join(folder, 'Dockerfile'), `FROM quorate:${VERSION}\nCOPY quorate.cjs ./\n`);
    await command('docker', 'build', '--tag', image, folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  const kind = join(process.env['KIND_NODE_CACHE'] || join(homedir(), '.cache/kind-node'), 'bin/kind');
  const cluster = (await kubectl('config', 'current-context')).trim().replace(/^kind-/, '');
  const workers = (await command(kind, 'get', 'nodes', '--name', cluster)).split('\n').filter((name) => name.includes('worker'));
  await command(kind, 'load', 'docker-image', '--name', cluster, '--nodes', workers.join(), image);
}

async function rollTo(version: string): Promise<void> {
  await orders.patch({ version });
  const { status } = await orders.ready(3, version);
  expect(status?.featureLevel).toBe(FEATURE_LEVELS[PREVIOUS]);
}

beforeAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
  await loadPreviousImage();
  await installOperator();
  await createNamespace(NAMESPACE);
  await orders.create({
    replicas: 3,
    version: PREVIOUS,
    storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } },
    update: { canary: { steadySeconds: 5 } },
    podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
  });
  await orders.ready(3, PREVIOUS);
  loaded = await LoadedCluster.connect(orders, 500);
}, 600_000);

afterAll(() => kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false'));

test('an update loses no write, and keeps the feature level', () => loaded.underLoad('update', () => rollTo(VERSION)));

test('a rollback loses no write', () => loaded.underLoad('rollback', () => rollTo(PREVIOUS)));

test('another update loses no write, nor does raising the feature level', () =>
  loaded.underLoad('raise', async () => {
    await rollTo(VERSION);
    await orders.patch({ update: { featureLevel: { soakSeconds: 0 } } });
    await waitFor('the level is raised', async () =>
      (await orders.get()).status?.featureLevel === FEATURE_LEVEL_MAX ? true : null,
    );
  }));
