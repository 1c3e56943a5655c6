/** examples/production.yaml under load: an archiver that stays away, and rebuilds from a manifest with an old `restoreFrom`. */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { ANNOTATIONS, API_VERSION, conditionOf, KIND as RESOURCE, LABELS } from '../../../src/api/storage-cluster.ts';
import { objectAt } from '../../../src/base/json.ts';
import { apply, KIND, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { LoadedCluster } from '../../scenarios/load.ts';
import { VERSION } from '../../support/versions.ts';
import { clearSite, prepareSite, workers } from './production-site.ts';

const CHANGE_MS = 600_000;
jest.setTimeout(3 * CHANGE_MS);

const MEGABYTES = 45;
const orders = new TestCluster('e2e-rebuild', 'orders');
const bucket = new TestCluster('e2e-rebuild-bucket', 'bucket');
let spec: Record<string, unknown>;
let restoreFrom: object;
let loaded: LoadedCluster;

const status = async () => (await orders.get()).status ?? {};

function readyBecause(reason: string): Promise<string> {
  const look = async () => {
    const ready = conditionOf((await status()).conditions ?? [], 'Ready');
    if (ready?.reason !== reason) throw new Error(JSON.stringify(ready));
    return ready.message;
  };
  return waitFor(reason, look, CHANGE_MS);
}

async function connect(): Promise<Redis> {
  const [[address], password, ca] = await Promise.all([orders.expose(), orders.password(), orders.authorities()]);
  const options = { ...address, password, tls: { ca, checkServerIdentity: () => undefined }, retryStrategy: () => null };
  return waitFor('a connection', async () => {
    const client = new Redis(options).on('error', () => undefined);
    await client.ping();
    return client;
  });
}

async function archivedByNow(): Promise<string> {
  const now = new Date().toISOString();
  const look = async () => {
    const latest = (await status()).backup?.latestRecoverableTime ?? '';
    return latest > now ? latest : null;
  };
  return waitFor('the archive has all writes', look, CHANGE_MS);
}

async function loseCluster(): Promise<void> {
  await orders.remove();
  await orders.kubectl('delete', 'pvc', `--selector=${LABELS.cluster}=orders`, '--timeout=5m');
}

/** The passwords and certificates are new. */
async function verifyRebuilt(): Promise<void> {
  await orders.ready(3, VERSION, CHANGE_MS);
  const { reports } = loaded;
  loaded = await LoadedCluster.connect(orders, 200);
  loaded.reports.push(...reports);
  await loaded.verify();
}

beforeAll(async () => {
  spec = await prepareSite(orders, bucket);
  await orders.create(spec);
  await orders.ready(3, VERSION, CHANGE_MS);
  loaded = await LoadedCluster.connect(orders, 200);
});

afterAll(() => clearSite(orders, bucket));

test('an archiver that finds no node while clients write 1 MB/s catches up without a gap', async () => {
  const [client, nodes] = [await connect(), await workers()];
  await loaded.underLoad('away', async () => {
    try {
      for (const node of nodes) await KIND.cordon(node);
      await orders.kubectl('delete', 'pod', `--selector=${LABELS.component}=archiver`);
      for (let number = 0; number < 10 * MEGABYTES; number += 1)
        await Promise.all([client.set(`image:${number}`, randomBytes(100_000)), sleep(100)]);
    } finally {
      client.disconnect();
      for (const node of nodes) await KIND.uncordon(node);
    }
  });
  const time = await archivedByNow();
  expect((await orders.ready(3)).status?.backup?.gaps ?? []).toEqual([]);
  restoreFrom = { cluster: 'orders', time, storage: objectAt(spec, 'backup', 'storage') };
});

test('a rebuilt cluster serves reads, but acknowledges no write on a single volume', async () => {
  await loseCluster();
  // Members in maintenance don't become voters.
  const annotations = { [ANNOTATIONS.maintenance]: 'orders-shard-0-1,orders-shard-0-2' };
  const metadata = { namespace: orders.namespace, name: orders.name, annotations };
  await apply({ apiVersion: API_VERSION, kind: RESOURCE, metadata, spec: { ...spec, restoreFrom } });
  expect(await readyBecause('AwaitingCopies')).toMatch(/2 of 3 members.*lower spec.replicas/);
  const client = await connect();
  try {
    expect(await client.strlen(`image:${10 * MEGABYTES - 1}`)).toBe(100_000);
    await expect(client.set('early', 'write')).rejects.toThrow('NOREPLICAS');
  } finally {
    client.disconnect();
  }
  await orders.kubectl('annotate', 'stc', orders.name, `${ANNOTATIONS.maintenance}-`);
  await verifyRebuilt();
});

test('the same manifest creates no cluster again, and without restoreFrom it brings back the later writes', async () => {
  await loaded.underLoad('after-restore', () => Promise.resolve());
  await archivedByNow();
  await loseCluster();
  await orders.create({ ...spec, restoreFrom });
  expect(await readyBecause('RestoreFailed')).toMatch(/remove spec.restoreFrom.*spec.restoreFrom.replaces/);
  expect((await status()).clusterId).toBeUndefined();
  await orders.patch({ restoreFrom: null });
  await verifyRebuilt();
});
