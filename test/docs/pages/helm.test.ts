/** Tests the pages that begin with Helm. Helm takes over an operator that was installed without it. */
import { test } from '@jest/globals';
import { readChart, readDemo, readTour } from '../cluster-pages.ts';
import { readerIn } from './world.ts';

test("the chart's README", async () => {
  await readChart(await readerIn('docs-chart'));
});

test('README.md', async () => {
  await readDemo(await readerIn('docs-readme'));
});

test('docs/guides/get-started.md', async () => {
  await readTour(await readerIn('docs-tour'));
});
