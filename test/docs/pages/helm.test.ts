/** Tests the pages that begin with Helm. Helm takes over an operator that was installed without it. */
import { test } from '@jest/globals';
import { readChart, readDemo, readTour } from '../cluster-pages.ts';
import type { ClusterReader } from '../cluster-pages.ts';
import { readerIn } from './world.ts';

/** Helm 4 applies on the server, where it has to take some fields from the first installer. */
async function helmReaderIn(namespace: string): Promise<ClusterReader> {
  const reader = await readerIn(namespace);
  const isHelm3 = (await reader.shell.ask('helm version --short')).startsWith('v3');
  if (!isHelm3) reader.shell.call('helm upgrade', 'helm upgrade --force-conflicts');
  return reader;
}

test("the chart's README", async () => {
  await readChart(await helmReaderIn('docs-chart'));
});

test('README.md', async () => {
  await readDemo(await helmReaderIn('docs-readme'));
});

test('docs/guides/get-started.md', async () => {
  await readTour(await helmReaderIn('docs-tour'));
});
