/** `make release`, and an installation from the registry on loopback that it pushed to. */
import { execFile, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { imageOf } from '../../src/devcluster/session/dev-options.ts';
import { startDevcluster } from '../../src/devcluster/devcluster.ts';
import { KubernetesClient } from '../../src/system/kubernetes/client.ts';
import { STORAGE_CLUSTERS } from '../../src/system/kubernetes/resources.ts';
import { systemClock } from '../../src/system/clock.ts';
import { systemRandom } from '../../src/system/random.ts';
import { field } from '../support/model-api.ts';
import { eventually } from '../support/system.ts';

const execute = promisify(execFile);
const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { readonly version: string };
const PLATFORMS = ['linux/amd64', 'linux/arm64'];

const folder = mkdtempSync(join(tmpdir(), 'quorate-release-'));
const files = join(folder, 'release');
let tools = '';
let server: ChildProcess | null = null;
/** HOST:PORT of the registry. */
let registry = '';
let image = '';

/** @returns the trimmed standard output; @throws if the command fails */
async function run(command: string, ...words: readonly string[]): Promise<string> {
  const env = { ...process.env, PATH: `${tools}:${process.env['PATH'] ?? ''}` };
  return (await execute(command, words, { env, maxBuffer: 2 ** 26 })).stdout.trim();
}

async function release(of: string, into: string): Promise<void> {
  const settings = [`VERSION=${of}`, `OUT=${into}`, `REGISTRY=${registry}/acme`, `NODE_IMAGE=${registry}/node:slim`];
  // Don't reinstall the packages that the tests are using.
  await run('make', '-o', 'node_modules/.package-lock.json', 'release', ...settings);
}

/** @returns its address */
async function startRegistry(): Promise<string> {
  const child = spawn(join(tools, 'crane'), ['registry', 'serve', '--address', '127.0.0.1:0'], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  server = child;
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => reject(new Error(`the registry exited with ${code}`)));
    createInterface(child.stderr).on('line', (line) => {
      const port = /serving on port (?<port>\d+)/.exec(line)?.groups?.['port'];
      if (port !== undefined) resolve(`127.0.0.1:${port}`);
    });
  });
}

/** Pushes a stand-in for the Node.js image for each platform, with dummy files in place of its programs. */
async function pushBaseImage(): Promise<void> {
  const root = join(folder, 'base');
  for (const path of [
    'usr/local/bin/node',
    'usr/local/bin/npm',
    'usr/local/lib/node_modules/npm/index.js',
    'opt/yarn-v1/bin/yarn',
  ]) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), path);
  }
  mkdirSync(join(root, 'var/lib/dpkg'), { recursive: true });
  writeFileSync(
    join(root, 'var/lib/dpkg/status'),
    'Package: libc6\nStatus: install ok installed\nArchitecture: all\nVersion: 1\n',
  );
  await run('tar', '-cf', `${root}.tar`, '-C', root, '.');
  const manifests = [];
  for (const platform of PLATFORMS) {
    const name = `${registry}/node:${platform.replace('/', '-')}`;
    await run('crane', 'append', '--new_layer', `${root}.tar`, '--new_tag', name);
    manifests.push('--manifest', await run('crane', 'mutate', name, '--set-platform', platform));
  }
  await run('crane', 'index', 'append', ...manifests, '--tag', `${registry}/node:slim`);
}

beforeAll(async () => {
  tools = await run('scripts/release-tools.sh');
  registry = await startRegistry();
  image = `${registry}/acme/quorate:${version}`;
  await pushBaseImage();
  await release(version, files);
});
afterAll(() => {
  server?.kill();
  rmSync(folder, { recursive: true, force: true });
});

test.each(PLATFORMS)('the image for %s has the program and Node.js, but no package manager', async (platform) => {
  const archive = join(folder, 'image.tar');
  await run('crane', 'export', '--platform', platform, image, archive);
  const paths = (await run('tar', '-tf', archive)).split('\n').filter((path) => !path.endsWith('/'));
  expect(paths.filter((path) => /node|npm|yarn|app\//.test(path)).sort()).toEqual([
    'app/LICENSE',
    'app/NOTICE',
    'app/THIRD-PARTY-NOTICES',
    'app/quorate.cjs',
    'usr/local/bin/node',
  ]);
  expect(await run('tar', '--numeric-owner', '-tvf', archive, 'data')).toMatch(/^drwxr-xr-x 1000\/1000 /);
  expect(JSON.parse(await run('crane', 'config', '--platform', platform, image))).toMatchObject({
    architecture: platform.split('/')[1],
    config: {
      User: '1000:1000',
      WorkingDir: '/app',
      Entrypoint: ['node', '/app/quorate.cjs'],
      Cmd: ['serve'],
      Env: expect.arrayContaining(['NODE_ENV=production', 'QUORATE_STOP_DELAY_MS=2000', 'QUORATE_SERVE_DIR=/data']),
    },
  });
});

test('the registry has the files of the release, with matching checksums', async () => {
  const chart = `quorate-${version}.tgz`;
  await run('helm', 'pull', `oci://${registry}/acme/charts/quorate`, '--version', version, '--plain-http', '-d', folder);
  expect(readFileSync(join(folder, chart))).toEqual(readFileSync(join(files, chart)));
  const layout = JSON.parse(await run('tar', '-xOf', join(files, `quorate-${version}-image.tar`), './index.json')) as unknown;
  expect(field(layout, 'manifests.0.digest')).toBe(await run('crane', 'digest', image));
  const checked = await run('env', '-C', files, 'sha256sum', '--check', 'SHA256SUMS');
  expect(checked.split('\n')).toHaveLength(readdirSync(files).length - 1);
});

test('the SBOM lists the files, the bundled packages and the base image, and no tools', () => {
  const { packages } = JSON.parse(readFileSync(join(files, `quorate-${version}.spdx.json`), 'utf8')) as {
    readonly packages: readonly { readonly name: string }[];
  };
  const names = packages.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['quorate', '@kubernetes/client-node', 'pino']));
  expect(names).toEqual(expect.arrayContaining([`quorate-${version}-npm.tgz`, `${registry}/node:slim`, 'node', 'libc6']));
  expect(names).not.toContain('jest');
});

test('the chart from the registry installs the released operator, whose clusters use the released image', async () => {
  const archive = join(folder, 'program.tar');
  await run('crane', 'export', '--platform', 'linux/amd64', image, archive);
  await run('tar', '-xf', archive, '-C', folder, 'app/quorate.cjs');
  const program = join(folder, 'app/quorate.cjs');
  const devcluster = await startDevcluster({
    dataFolder: null,
    addresses: null,
    port: 0,
    nodes: 1,
    image: (name) => (name === image ? imageOf(program) : null),
    notify: (sentence) => console.log(sentence),
  });
  try {
    const chart = ['quorate', `oci://${registry}/acme/charts/quorate`, '--version', version, '--plain-http'];
    const place = ['--kubeconfig', devcluster.kubeconfigFile, '--namespace', 'quorate-system', '--create-namespace'];
    await run('helm', 'install', ...chart, ...place, '--wait');
    const api = new KubernetesClient({ transport: devcluster.transport, clock: systemClock, random: systemRandom });
    const orders = { namespace: 'default', name: 'orders' };
    await api.create(STORAGE_CLUSTERS, { metadata: orders, spec: { version, replicas: 1 } } as never);
    await eventually('orders is Ready', async () => field(await api.get(STORAGE_CLUSTERS, orders), 'status.phase') === 'Ready');
    expect(field(await api.get(STORAGE_CLUSTERS, orders), 'status.version')).toBe(version);
  } finally {
    await devcluster.stop();
  }
});

test('if the version differs between files, the release fails before anything is written', async () => {
  const into = join(folder, 'refused');
  await expect(release('99.0.0', into)).rejects.toMatchObject({
    stderr: expect.stringMatching(/package\.json.*\n.*Chart\.yaml: version.*\n.*Chart\.yaml: appVersion/),
  });
  expect(existsSync(into)).toBe(false);
});
