/** Starts a devcluster with the operator for a test file, and creates readers with their own namespaces in it. */
import { afterAll, afterEach, beforeAll } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import type { ClusterReader } from '../cluster-pages.ts';
import { readerHome } from '../reader-home.ts';
import { operatedDevcluster } from '../../support/operated-devcluster.ts';
import type { OperatedDevcluster } from '../../support/operated-devcluster.ts';

let world: OperatedDevcluster | null = null;
const cleanups: (() => Promise<void>)[] = [];

beforeAll(async () => {
  world = await operatedDevcluster();
});
afterEach(async () => {
  for (const leave of cleanups.splice(0).reverse()) await leave();
});
afterAll(() => world?.stop());

/** The bundle of the first build. */
export function program(): string {
  return present(world, 'it is up').program;
}

export async function readerIn(namespace: string): Promise<ClusterReader> {
  const { kubeconfigIn } = present(world, 'it is up');
  const { reader, leave } = await readerHome(program(), await kubeconfigIn(namespace));
  cleanups.push(leave);
  return reader;
}

/** Creates a reader whose cluster `orders` is Ready. */
export async function readerWithOrders(namespace: string): Promise<ClusterReader> {
  const reader = await readerIn(namespace);
  await reader.shell.ask('kubectl apply -f examples/orders.yaml');
  await reader.ready(3);
  return reader;
}
