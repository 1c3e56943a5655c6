/**
 * Follows docs/guides/get-started.md and update.md on kind, in a folder that has only the files of a release. First they upgrade earlier
 * releases with a cluster that has data and a write load, then they are installed from scratch. It removes the operator and its CRDs, so
 * the kind cluster must have no other user.
 */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { FEATURE_LEVEL_MAX } from '../../../src/base/build.ts';
import { blocksOfSession, SESSIONS } from '../../docs/sessions.ts';
import { TestCluster } from '../../e2e/support/kubernetes.ts';
import { buildRelease, RELEASES } from '../../releases/releases.ts';
import type { Release } from '../../releases/releases.ts';
import { freePorts } from '../../support/ports.ts';
import { table } from '../../support/report.ts';
import { chosen } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { askStore, ServedStore } from '../../support/served-store.ts';
import { eventually } from '../../support/system.ts';
import { VERSION } from '../../support/versions.ts';
import { underLoad } from './load.ts';

/** It is updated member by member. The others need a full stop. */
const PREVIOUS = '0.6.0';
const UPGRADED: readonly Release[] = ['0.2.0', '0.5.0', PREVIOUS];
const KEYS = 2000;
const MEMBERS = ['orders-shard-0-0', 'orders-shard-0-1', 'orders-shard-0-2'];
const CLUSTER = process.env['CLUSTER'] || 'quorate-release';
const CACHE = process.env['KIND_NODE_CACHE'] || join(homedir(), '.cache/kind-node');
const BASE_IMAGE = /^ARG NODE_IMAGE=(.*)$/m.exec(readFileSync('Dockerfile', 'utf8'))?.[1] ?? '';
/** What test/e2e/kind/build.sh builds if that image can't be pulled. */
const LOCAL_BASE_IMAGE = `kind-node/${BASE_IMAGE.replace('-slim', '')}`;

type Shell = (script: string, cwd?: string) => Promise<string>;

export async function main(run: Run): Promise<void> {
  const upgraded = chosen(UPGRADED);
  const work = mkdtempSync(join(tmpdir(), 'quorate-release-'));
  run.defer(() => rmSync(work, { recursive: true, force: true }));
  const env = {
    ...process.env,
    CLUSTER,
    KUBECONFIG: join(CACHE, `${CLUSTER}.kubeconfig`),
    PATH: [join(work, 'npm/bin'), join(CACHE, 'bin'), resolve('.cache/release-tools'), process.env['PATH']].join(':'),
    npm_config_prefix: join(work, 'npm'),
  };
  // `TestCluster` runs kubectl in the environment of this process.
  Object.assign(process.env, { KUBECONFIG: env.KUBECONFIG, PATH: env.PATH });
  const orders = new TestCluster('default', 'orders');
  const loads: string[] = [];
  const shell: Shell = async (script, cwd = work) =>
    (await promisify(execFile)('bash', ['-euo', 'pipefail', '-c', script], { cwd, env, signal: run.signal })).stdout.trim();
  const rows: (string | number)[][] = [];
  const step = async (name: string, act: () => Promise<unknown>): Promise<void> => {
    console.log(name);
    const startedMs = performance.now();
    await act();
    rows.push([name, Math.round((performance.now() - startedMs) / 1000)]);
  };

  if (!process.env['CLUSTER']) run.defer(() => promisify(execFile)('test/e2e/kind/down.sh', [CLUSTER]));
  await run.prepare('test/e2e/kind/up.sh', [CLUSTER, '3']);
  const isLocalBase = (await shell(`docker images --quiet ${LOCAL_BASE_IMAGE}`)) !== '';
  const files = resolve(process.env['RELEASE'] || join(work, 'release'));
  if (!process.env['RELEASE']) await step('`make release`', () => makeRelease(run, shell, files, isLocalBase));
  const blocks = SESSIONS.filter(({ name }) => name === 'release files').flatMap(blocksOfSession);
  const follow = (heading: string): Promise<string> =>
    shell(blocks.find((block) => block.heading === heading)?.text ?? 'false', files);
  const podUids = (): Promise<string> =>
    shell(`kubectl get pods -l quorate.io/cluster=orders -o jsonpath='{.items[*].metadata.uid}'`);
  const data = Array.from({ length: KEYS }, (_, index) => `value-${index}`);
  const checkData = async (): Promise<void> => {
    for (const member of MEMBERS) {
      const read = `kubectl quorate connect --member ${member} orders MGET key-{0..${KEYS - 1}}`;
      // On a busy machine, port forwarding can time out.
      assert.deepEqual((await shell(`${read} || ${read} || ${read}`)).split('\n'), data);
    }
  };

  for (const old of upgraded) {
    await step(`Release ${old} runs a cluster with ${KEYS} keys`, async () => {
      await uninstall(shell);
      const program = await installOldRelease(shell, old, join(work, old), isLocalBase ? LOCAL_BASE_IMAGE : BASE_IMAGE);
      await shell(`node ${program} connect orders MSET $(for i in {0..${KEYS - 1}}; do echo key-$i value-$i; done)`);
    });
    await step('The release files upgrade the operator, and no member restarts', async () => {
      const before = await podUids();
      await follow('Install the files');
      // Only the new operator can report this generation, and it is Ready only if no pod is outdated.
      await shell(`kubectl patch stc orders --type=merge -p '{"spec":{"inheritedMetadata":{"labels":{"upgraded":"yes"}}}}'`);
      await eventually(
        'the new operator',
        async () => (await shell('kubectl get pods -l upgraded -o name | wc -l')) === '3',
        120_000,
      );
      await untilReady(shell);
      assert.equal(await podUids(), before);
      assert.equal(await shell(`kubectl get pods -o jsonpath='{.items[*].status.containerStatuses[*].restartCount}'`), '0 0 0');
      await checkData();
    });
    if (old !== PREVIOUS) {
      await step(`After a full stop, the members run ${VERSION}, and each has all keys`, async () => {
        await orders.patch({ version: VERSION, hibernate: true });
        await eventually('the pods are gone', async () => (await podUids()) === '', 300_000);
        await orders.patch({ hibernate: false });
        await orders.ready(MEMBERS.length, VERSION);
        await checkData();
      });
      continue;
    }
    await step(`Under load, the members are updated to ${VERSION} and its feature level, and each has all keys`, async () => {
      const summary = await underLoad(orders, `from-${old}`, async () => {
        await follow(`From ${PREVIOUS}`);
        await raiseFeatureLevel(orders);
        await untilReady(shell);
      });
      loads.push(summary);
      await checkData();
    });
  }
  await step('The release files install from scratch', async () => {
    await uninstall(shell);
    await follow('Install the files');
    assert.match(await follow('Create a cluster'), /OK$/);
    await shell('helm test quorate --namespace quorate-system && quorate-dev --help');
    await uninstall(shell);
  });
  await step('The installed package serves, and keeps a key across a restart', () => checkServing(work, env.PATH));
  await step('The checksums, the SBOM and the notices cover everything', () => checkInventory(shell, files));
  run.report(table(['passed', 'seconds'], rows));
  run.report(loads.map((summary) => `- ${summary}`).join('\n'));
}

async function checkServing(work: string, PATH: string): Promise<void> {
  const [port = 0] = await freePorts(1);
  const ask = async (...words: string[]): Promise<string> => {
    const store = new ServedStore([join(work, 'npm/bin/quorate'), 'serve', '--port', String(port)], work, { PATH });
    try {
      await store.ready();
      return await askStore({ port }, ...words);
    } finally {
      await store.stop();
    }
  };
  assert.equal(await ask('SET', 'greeting', 'hello'), 'OK');
  assert.equal(await ask('GET', 'greeting'), 'hello');
}

async function raiseFeatureLevel(orders: TestCluster): Promise<void> {
  await orders.patch({ update: { featureLevel: { soakSeconds: 0 } } });
  for (const member of MEMBERS) {
    const isRaised = async (): Promise<boolean> => (await orders.nodeStatus(member)).featureLevel === FEATURE_LEVEL_MAX;
    await eventually(`${member} is at feature level ${FEATURE_LEVEL_MAX}`, isRaised, 300_000);
  }
}

/** crane reads the base image from a registry, so a local one is served on loopback. */
async function makeRelease(run: Run, shell: Shell, files: string, isLocalBase: boolean): Promise<void> {
  let settings = '';
  if (isLocalBase) {
    const [port] = await freePorts(1);
    const address = `127.0.0.1:${port}`;
    const registry = spawn('.cache/release-tools/crane', ['registry', 'serve', '--address', address]);
    run.defer(() => registry.kill());
    await once(registry.stderr, 'data');
    registry.stderr.resume();
    await shell(`docker save -o base.tar ${LOCAL_BASE_IMAGE} && crane push base.tar ${address}/node:local`);
    settings = `NODE_IMAGE=${address}/node:local PLATFORMS=linux/$(docker version --format '{{.Server.Arch}}')`;
  }
  await shell(`make -o install release VERSION=${VERSION} OUT=${files} REGISTRY= ${settings}`, '.');
}

/** Uses the chart, the example and the last stage of the Dockerfile of that commit. Returns the path of its program. */
async function installOldRelease(shell: Shell, old: Release, sources: string, baseImage: string): Promise<string> {
  const program = buildRelease(old);
  mkdirSync(sources);
  await shell(`git archive ${RELEASES[old]} charts examples Dockerfile LICENSE NOTICE | tar -x -C ${sources}`, '.');
  await shell(
    `cp -r ${dirname(program)} dist
    sed -i -e '/ AS build$/,/^RUN VERSION=/d' -e 's|--from=build ||; s|/build/||g' Dockerfile
    docker build --build-arg NODE_IMAGE=${baseImage} --tag quorate:${old} .
    kind load docker-image --name ${CLUSTER} --nodes "$(kind get nodes --name ${CLUSTER} | grep worker | paste -sd,)" quorate:${old}
    helm install quorate charts/quorate --set image.tag=${old} --namespace quorate-system --create-namespace --wait
    sed 's/^  version: .*/  version: ${old}/' examples/orders.yaml | kubectl apply -f -`,
    sources,
  );
  await untilReady(shell);
  return program;
}

function untilReady(shell: Shell): Promise<string> {
  return shell(`generation=$(kubectl get stc orders -o jsonpath='{.metadata.generation}')
    kubectl wait stc/orders --for=jsonpath='{.status.observedGeneration}'=$generation --timeout=300s
    kubectl wait stc/orders --for=condition=Ready --timeout=300s`);
}

function uninstall(shell: Shell): Promise<string> {
  return shell(`kubectl delete stc orders --ignore-not-found 2>/dev/null || :
    kubectl delete pods,pvc,secrets -l quorate.io/cluster=orders
    kubectl delete service orders-outside --ignore-not-found
    helm uninstall quorate --namespace quorate-system --ignore-not-found --wait
    kubectl delete --ignore-not-found crd {storageclusters,storageshards,backups,scheduledbackups}.quorate.io`);
}

async function checkInventory(shell: Shell, files: string): Promise<void> {
  const read = (name: string): string => readFileSync(join(files, name), 'utf8');
  const sbomFile = `quorate-${VERSION}.spdx.json`;
  const { packages } = JSON.parse(read(sbomFile)) as { packages: { name: string; checksums?: { checksumValue: string }[] }[] };
  const [names, sums, notices] = [packages.map(({ name }) => name), read('SHA256SUMS'), read('THIRD-PARTY-NOTICES')];
  for (const file of readdirSync(files).filter((name) => name !== 'SHA256SUMS')) {
    const sum = file === sbomFile ? '' : packages.find(({ name }) => name === file)?.checksums?.[0]?.checksumValue;
    assert.ok(sums.includes(`${sum}  ${file}\n`), `the SBOM and SHA256SUMS agree on ${file}`);
  }
  // esbuild names the source of each module in a comment.
  const installed = await shell(
    `grep -ohP '^// \\S*node_modules/\\K(@[^/]+/)?[^/]+' npm/lib/node_modules/quorate/dist/*.cjs | sort -u`,
  );
  for (const name of installed.split('\n'))
    assert.ok(names.includes(name) && notices.includes(`\n${name} `), `the SBOM and the notices have ${name}`);
  assert.ok(names.includes('node') && names.includes('libc6'), 'the SBOM has the base image');
  await shell(
    `cd npm/lib/node_modules/quorate; for file in LICENSE NOTICE dist/{THIRD-PARTY-NOTICES,quorate.cjs}; do cmp $file ${files}/$(basename $file); done`,
  );
}
