/**
 * Runs the commands of pages that need a Kubernetes cluster. Each page gets its own namespace, and the plugin is installed as described
 * there.
 */
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, jest, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { readChart, readCopies, readDemo, readRecovery, readTour, readInspectPage } from '../../docs/cluster-pages.ts';
import type { ClusterReader } from '../../docs/cluster-pages.ts';
import { readerHome } from '../../docs/reader-home.ts';
import { buildProgram } from '../../support/program.ts';
import { createNamespace, installOperator, kubectl } from '../../e2e/support/kubernetes.ts';

jest.setTimeout(900_000);

const ends: (() => Promise<void>)[] = [];

beforeAll(() => installOperator(), 300_000);
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
}, 120_000);

async function readerIn(namespace: string): Promise<ClusterReader> {
  await kubectl('delete', 'namespace', namespace, '--ignore-not-found', '--wait=true');
  await createNamespace(namespace);
  ends.push(async () => {
    await kubectl('delete', 'namespace', namespace, '--wait=false');
  });
  const folder = mkdtempSync(join(tmpdir(), 'quorate-kubeconfig-'));
  const kubeconfig = join(folder, 'kubeconfig');
  copyFileSync(present(process.env['KUBECONFIG'], 'KUBECONFIG names the cluster'), kubeconfig);
  await kubectl('--kubeconfig', kubeconfig, 'config', 'set-context', '--current', `--namespace=${namespace}`);
  const { reader, leave } = await readerHome(buildProgram(), kubeconfig);
  ends.push(async () => {
    await leave();
    rmSync(folder, { recursive: true, force: true });
  });
  return reader;
}

async function readerWithOrders(namespace: string): Promise<ClusterReader> {
  const reader = await readerIn(namespace);
  await reader.shell.ask('kubectl apply -f examples/orders.yaml');
  await reader.ready(3);
  return reader;
}

test('README.md', async () => {
  await readDemo(await readerIn('docs-readme'));
});

test('docs/guides/get-started.md', async () => {
  await readTour(await readerIn('docs-tour'));
});

test("the chart's README, docs/guides/monitor.md and docs/reference/gates.md", async () => {
  const reader = await readerIn('docs-chart');
  await readChart(reader);
  await readInspectPage(reader);
});

test('docs/guides/recover.md: two of three volumes are lost', async () => {
  await readRecovery(await readerWithOrders('docs-recovery'));
});

test('docs/guides/back-up.md: a backup is restored into a new cluster', async () => {
  const reader = await readerWithOrders('docs-copies');
  await readCopies(reader);
});
