/** examples/production.yaml under load: mistakes, little room and a drain. */
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { conditionOf, LABELS } from '../../../src/api/storage-cluster.ts';
import { present } from '../../../src/base/assert.ts';
import type { Pod } from '../../../src/system/kubernetes/objects.ts';
import { apply, KIND, kubectl, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { LoadedCluster } from '../../scenarios/load.ts';
import { VERSION } from '../../support/versions.ts';
import { clearSite, prepareSite, SMALL, WORKERS } from './production-site.ts';

const CHANGE_MS = 900_000;
jest.setTimeout(2 * CHANGE_MS);

const NAMESPACE = 'e2e-production';
const OTHERS = 'e2e-production-others';
const CLASS = 'e2e-production';

const orders = new TestCluster(NAMESPACE, 'orders');
const bucket = new TestCluster(OTHERS, 'bucket');
let loaded: LoadedCluster;
let nodeCores = 0;

const podsOf = (component: string): Promise<readonly Pod[]> =>
  orders.list<Pod>('pods', `--selector=${LABELS.component}=${component}`);
const archivers = (): Promise<readonly string[]> => orders.uids('pods', `--selector=${LABELS.component}=archiver`);
const shareOfNode = (share: number): string => `${Math.round(share * nodeCores * 1000)}m`;
const requesting = (cpu: string): object => ({ podTemplate: { spec: { resources: { requests: { cpu } } } } });

function nodeOf(ordinal: number): Promise<string> {
  return waitFor('its node', async () => (await orders.object<Pod>('pod', `orders-shard-0-${ordinal}`)).spec?.nodeName ?? null);
}

async function occupy(nodeName: string, share: number): Promise<void> {
  const image = (await podsOf('storage'))[0]?.spec?.containers[0]?.image;
  const container = { name: 'app', image, command: ['sleep', 'infinity'], resources: { requests: { cpu: shareOfNode(share) } } };
  const spec = { nodeName, terminationGracePeriodSeconds: 0, containers: [container] };
  await apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'neighbour', namespace: OTHERS }, spec });
  await bucket.kubectl('wait', 'pod/neighbour', '--for=condition=Ready', '--timeout=120s');
}

async function isRolledBack(): Promise<true | null> {
  const conditions = (await orders.get()).status?.conditions ?? [];
  return (
    (conditionOf(conditions, 'Ready')?.reason === 'RolledBack' && conditionOf(conditions, 'Progressing')?.status === 'False') ||
    null
  );
}

async function expectMovedTo(className: string): Promise<void> {
  await orders.ready(3, VERSION, CHANGE_MS);
  const claims = [0, 1, 2].map((ordinal) => `data-orders-shard-0-${ordinal}`);
  const classes = await orders.kubectl('get', 'pvc', ...claims, '--output=jsonpath={.items[*].spec.storageClassName}');
  expect(classes.split(' ')).toEqual([className, className, className]);
  expect(new Set(await Promise.all([0, 1, 2].map(nodeOf))).size).toBe(3);
}

beforeAll(async () => {
  const spec = await prepareSite(orders, bucket);
  nodeCores = Number(await kubectl('get', 'nodes', WORKERS, '--output=jsonpath={.items[0].status.capacity.cpu}'));
  const local = { provisioner: KIND.provisioner, volumeBindingMode: 'WaitForFirstConsumer' };
  await apply({ apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: CLASS }, ...local });
  await orders.create(spec);
  await orders.ready(3, VERSION, CHANGE_MS);
  loaded = await LoadedCluster.connect(orders, 200);
});

afterEach(async () => {
  await bucket.kubectl('delete', 'pod', 'neighbour', '--ignore-not-found');
});

afterAll(async () => {
  await clearSite(orders, bucket);
  await kubectl('delete', 'storageclass', CLASS, '--ignore-not-found');
});

test('a new class with a mistyped sidecar takes one pod, keeps the zones, and restarts no archiver', async () => {
  const before = await archivers();
  await loaded.underLoad('mistake', async () => {
    const sidecars = [{ name: 'exporter', image: 'localhost/exporter:typo', imagePullPolicy: 'Never' }];
    await orders.patch({ storage: { storageClassName: CLASS }, podTemplate: { spec: { sidecars } } });
    // The scheduler then prefers another zone for the member that shares this one.
    await occupy(await nodeOf(3), 0.6);
    const mistaken = new Set<string>();
    const look = async (): Promise<true | null> => {
      for (const { metadata, spec } of await podsOf('storage')) if (spec?.containers.length !== 1) mistaken.add(metadata.name);
      return isRolledBack();
    };
    await orders.deletePod(await orders.leader());
    await waitFor('the rollback and the new volumes', look, CHANGE_MS);
    expect([...mistaken]).toEqual(['orders-shard-0-3']);
    await orders.patch({ podTemplate: { spec: { sidecars: null } } });
    await expectMovedTo(CLASS);
  });
  expect(await archivers()).toEqual(before);
});

test('a resize that the last node cannot give is rolled back', async () => {
  await occupy(await nodeOf(0), 0.6);
  await loaded.underLoad('resize', async () => {
    await orders.patch(requesting(shareOfNode(0.55)));
    await waitFor('the rollback', isRolledBack, CHANGE_MS);
    await orders.patch(requesting(SMALL.cpu));
    await orders.ready(3);
  });
});

test('without room for a fourth pod, a drain stays possible and the members still move', async () => {
  await loaded.underLoad('no-room', async () => {
    await orders.patch(requesting(shareOfNode(0.55)));
    await orders.ready(3);
    await orders.patch({ storage: { storageClassName: KIND.fixedClass } });
    await waitFor(
      'the gate',
      async () => (await orders.get()).status?.blockedBy?.find(({ gate }) => gate === 'ExtraMember') ?? null,
    );
    const budget = '--output=jsonpath={.status.expectedPods} {.status.currentHealthy} {.status.disruptionsAllowed}';
    await waitFor(
      'the budget allows a drain',
      async () => (await orders.kubectl('get', 'pdb', 'orders-members', budget)) === '4 3 1' || null,
    );
    await expectMovedTo(KIND.fixedClass);
  });
});

test("a plain drain of the archiver's node works, and the archive has no gap", async () => {
  const node = present((await podsOf('archiver'))[0]?.spec?.nodeName, 'the archiver runs');
  await loaded.underLoad('drain', async () => {
    try {
      await kubectl('drain', node, '--ignore-daemonsets', '--timeout=5m');
      const drainedMs = Date.now();
      const isArchived = async (): Promise<true | null> =>
        Date.parse((await orders.get()).status?.backup?.latestRecoverableTime ?? '') > drainedMs || null;
      await waitFor('the archiver works on another node', isArchived, CHANGE_MS);
    } finally {
      await KIND.uncordon(node);
    }
    expect((await orders.ready(3)).status?.backup?.gaps ?? []).toEqual([]);
  });
  await loaded.verify();
});
