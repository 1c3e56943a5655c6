/** Operates a cluster whose data may be many times the memory of its members, under load. The tests build on each other. */
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import type { StorageClusterStatus } from '../../src/api/storage-cluster.ts';
import { present } from '../../src/base/assert.ts';
import { figuresFileOf } from '../suites/kind.ts';
import { DATA_BYTES, DataSet, MIB, STEP_MS_MAX } from '../suites/large-data/data-set.ts';
import type { Access } from '../suites/large-data/data-set.ts';
import { Steps } from '../suites/large-data/steps.ts';
import type { Usage } from '../suites/large-data/steps.ts';
import { VERSION } from '../support/versions.ts';
import { createNamespace, deleteNamespace, waitFor } from './kubernetes.ts';
import type { Kubernetes } from './kubernetes.ts';
import { TestCluster } from './test-cluster.ts';

export const NAMESPACE = 'e2e-large-data';
const GIB = 1024 * MIB;
/** Keys and their overhead count, too. */
const LIMIT_GIB = Math.ceil((1.2 * DATA_BYTES) / GIB);
const SPEC = {
  version: VERSION,
  storage: { size: `${Math.ceil(LIMIT_GIB / 0.4)}Gi`, retention: { whenDeleted: 'Delete' } },
  podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' }, limits: { memory: '512Mi' } } } },
};
const STORAGE = { volume: { claimName: 'archive' } };

interface Pod {
  readonly metadata: { readonly name: string };
  readonly status: { readonly containerStatuses?: readonly { readonly restartCount: number }[] };
}

async function accessOf(cluster: TestCluster): Promise<Access> {
  return { ...present((await cluster.expose())[0], 'an address'), password: await cluster.password() };
}

async function settled(cluster: TestCluster, holds: (status: StorageClusterStatus) => boolean = () => true): Promise<void> {
  const look = async (): Promise<true> => {
    const { metadata, status = {} } = await cluster.get();
    if (status.observedGeneration === metadata.generation && status.phase === 'Ready' && holds(status)) return true;
    throw new Error(JSON.stringify(status));
  };
  await waitFor(`${cluster.name} is ready`, look, STEP_MS_MAX);
}

/** Defines the tests. Call this in a test file. */
export function largeData(kubernetes: Kubernetes, sample: () => Promise<readonly Usage[]>): void {
  jest.setTimeout(3 * STEP_MS_MAX);
  const [orders, copy] = [new TestCluster(kubernetes, NAMESPACE, 'orders'), new TestCluster(kubernetes, NAMESPACE, 'copy')];
  const data = new DataSet();
  const steps = new Steps(data, sample);
  let access: Access;

  const expectNoRestarts = async (): Promise<void> => {
    const pods = await orders.list<Pod>('pods');
    const restarted = pods.filter(({ status }) => status.containerStatuses?.some(({ restartCount }) => restartCount > 0));
    expect(restarted.map(({ metadata, status }) => JSON.stringify([metadata.name, status.containerStatuses]))).toEqual([]);
  };
  const underLoad = async (name: string, act: () => Promise<void>): Promise<void> => {
    const before = data.acknowledgedBytes;
    await data.underLoad(access, () => steps.measure(name, act));
    expect(data.acknowledgedBytes).toBeGreaterThan(before);
    await expectNoRestarts();
  };
  const snapshotsOf = async (pod: string): Promise<number> =>
    (await kubernetes.raw(`/api/v1/namespaces/${NAMESPACE}/pods/${pod}/log`)).split('"snapshot-received"').length - 1;

  beforeAll(async () => {
    await kubernetes.kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
    await kubernetes.installOperator();
    await createNamespace(kubernetes, NAMESPACE);
    await orders.create(SPEC);
    await orders.ready(3);
    access = await accessOf(orders);
    await steps.measure('loading', () => data.fill(access));
    await expectNoRestarts();
  });

  afterAll(async () => {
    writeFileSync(figuresFileOf('large-data'), steps.report);
    await deleteNamespace(kubernetes, NAMESPACE);
  });

  test('a rolling update needs no full copy', async () => {
    const pods = await orders.uids('pods');
    await underLoad('a rolling update', async () => {
      await orders.patch({ podTemplate: { metadata: { annotations: { 'example.com/update': '1' } } } });
      await waitFor(
        'all pods are new',
        async () => (await orders.uids('pods')).every((uid) => !pods.includes(uid)) || null,
        STEP_MS_MAX,
      );
      await orders.ready(3, undefined, STEP_MS_MAX);
    });
    expect(await Promise.all([0, 1, 2].map((ordinal) => snapshotsOf(`orders-shard-0-${ordinal}`)))).toEqual([0, 0, 0]);
    await data.verify(access);
  });

  test('a member that loses its volume is replaced', async () => {
    const { name, memberId } = present(
      (await orders.get()).status?.members?.find(({ role }) => role === 'Follower'),
      'a follower',
    );
    await underLoad('replacing a member', async () => {
      await orders.kubectl('delete', 'pvc', `data-${name}`, '--wait=false');
      await orders.kubectl('delete', 'pod', name, '--wait=false', '--ignore-not-found');
      await settled(
        orders,
        ({ members = [], quorum }) => quorum === '3/3' && members.every((each) => each.memberId !== memberId),
      );
    });
    await data.verify({ ...access, ...(await orders.expose(name))[0] });
  });

  test('a backup is restored into a new cluster', async () => {
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: SPEC.storage.size } } };
    await kubernetes.apply({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'archive', namespace: NAMESPACE },
      spec,
    });
    await underLoad('a verified backup', async () => {
      await orders.patch({ backup: { storage: STORAGE } });
      await settled(orders, ({ backup }) => backup?.state === 'Archiving');
    });
    const [mark, now] = [data.mark(), new Date().toISOString()];
    await settled(orders, ({ backup }) => (backup?.latestRecoverableTime ?? '') > now);
    await underLoad('a restore into three members', async () => {
      await copy.create({ ...SPEC, restoreFrom: { storage: STORAGE, cluster: 'orders' } });
      await copy.ready(3, undefined, STEP_MS_MAX);
    });
    await data.verify(await accessOf(copy), mark);
    await expectNoRestarts();
  });

  test('a second shard takes over half of the data', async () => {
    // One machine has all volumes.
    await orders.kubectl('delete', 'stc', copy.name, '--wait=false', '--ignore-not-found');
    await orders.patch({ backup: null });
    await underLoad('adding a shard', async () => {
      await orders.patch({ shards: 2 });
      await settled(orders, ({ ready }) => ready === '6/6');
    });
    expect((await orders.nodeStatus('orders-shard-1-0')).dataBytes).toBeGreaterThan(0.4 * DATA_BYTES);
    await data.verify(access);
    await expectNoRestarts();
  });
}
