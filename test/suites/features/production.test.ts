/** examples/production.yaml under load: mistakes, little room and a drain. Each worker is a zone, and a second cluster is the bucket. */
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { conditionOf, LABELS, PORTS } from '../../../src/api/storage-cluster.ts';
import { present } from '../../../src/base/assert.ts';
import { objectAt, withFieldAt } from '../../../src/base/json.ts';
import type { Pod } from '../../../src/kubernetes/objects.ts';
import { passwordHash } from '../../../src/users/users-file.ts';
import { apply, createNamespace, installOperator, KIND, kubectl, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { LoadedCluster } from '../../scenarios/load.ts';
import { S3_KEYS, S3Client } from '../../support/s3-client.ts';
import { VERSION } from '../../support/versions.ts';

const CHANGE_MS = 900_000;
jest.setTimeout(2 * CHANGE_MS);

const NAMESPACE = 'e2e-production';
const OTHERS = 'e2e-production-others';
const CLASS = 'e2e-production';
const ZONE = 'topology.kubernetes.io/zone';
const WORKERS = '--selector=!node-role.kubernetes.io/control-plane';
const SMALL = { cpu: '50m', memory: '256Mi' };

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

/** Returns its credentials. */
async function createBucket(): Promise<object> {
  await kubectl('create', 'namespace', OTHERS);
  const spec = { resources: { requests: SMALL } };
  await bucket.create({ version: VERSION, interfaces: { s3: { enabled: true } }, podTemplate: { spec } });
  await bucket.ready(3);
  const keys = { ...S3_KEYS, secretAccessKey: passwordHash(await bucket.password()) };
  const [address] = await bucket.exposePort('outside', { [LABELS.cluster]: bucket.name }, { name: 's3', port: PORTS.s3 });
  const { host, port } = present(address, 'a node has an address');
  await waitFor(
    'the bucket',
    async () => (await new S3Client({ s3Port: port }, keys, host).ask('PUT /backups')).status === 200 || null,
  );
  return { AWS_ACCESS_KEY_ID: keys.accessKeyId, AWS_SECRET_ACCESS_KEY: keys.secretAccessKey };
}

beforeAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, OTHERS, '--ignore-not-found', '--wait=true');
  await installOperator();
  await createNamespace(NAMESPACE);
  for (const node of (await kubectl('get', 'nodes', WORKERS, '--output=jsonpath={.items[*].metadata.name}')).split(' '))
    await kubectl('label', 'node', node, '--overwrite', `${ZONE}=${node}`);
  nodeCores = Number(await kubectl('get', 'nodes', WORKERS, '--output=jsonpath={.items[0].status.capacity.cpu}'));
  const local = { provisioner: KIND.provisioner, volumeBindingMode: 'WaitForFirstConsumer' };
  await apply({ apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: CLASS }, ...local });
  const secrets = { 's3-credentials': await createBucket(), 'archive-key': { key: 'a key that has at least 32 characters' } };
  for (const [name, stringData] of Object.entries(secrets))
    await apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: NAMESPACE }, stringData });
  const [example, schedule] = loadAll(readFileSync('examples/production.yaml', 'utf8'));
  const forKind = {
    'podTemplate.spec.resources.requests': SMALL,
    'backup.storage.s3.endpoint': `http://bucket.${OTHERS}.svc:${PORTS.s3}`,
    update: { canary: { deadlineSeconds: 60 } },
  };
  await orders.create(
    Object.entries(forKind).reduce((spec, [path, value]) => withFieldAt(spec, path.split('.'), value), objectAt(example, 'spec')),
  );
  await apply(withFieldAt(objectAt(schedule), ['metadata', 'namespace'], NAMESPACE));
  await orders.ready(3, VERSION, CHANGE_MS);
  loaded = await LoadedCluster.connect(orders, 200);
});

afterEach(async () => {
  await bucket.kubectl('delete', 'pod', 'neighbour', '--ignore-not-found');
});

afterAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, OTHERS, '--ignore-not-found', '--wait=false');
  await kubectl('delete', 'storageclass', CLASS, '--ignore-not-found');
  await kubectl('label', 'nodes', WORKERS, `${ZONE}-`);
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
