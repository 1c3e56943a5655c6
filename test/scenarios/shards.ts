/** Adds a shard to a StorageCluster and removes it again, under a load from plain clients and cluster clients. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { StorageCluster } from '../../src/api/storage-cluster.ts';
import { present } from '../../src/base/assert.ts';
import type { ClusterAccess } from '../support/history/cluster-connection.ts';
import type { RespAddress } from '../support/resp-client.ts';
import { createNamespace, deleteNamespace, waitFor } from './kubernetes.ts';
import type { Kubernetes } from './kubernetes.ts';
import { LoadedCluster } from './load.ts';
import { TestCluster } from './test-cluster.ts';
import { VERSION } from '../support/versions.ts';

const NAMESPACE = 'e2e-shards';
const WRITES_MIN = 300;

/** Defines the tests. Call this in a test file. */
export function shards(kubernetes: Kubernetes): void {
  describe('a StorageCluster whose spec.shards changes', () => {
    const orders = new TestCluster(kubernetes, NAMESPACE, 'orders');

    beforeAll(async () => {
      await kubernetes.kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
      await kubernetes.installOperator();
      await createNamespace(kubernetes, NAMESPACE);
      await orders.create({
        version: VERSION,
        storage: { size: '1Gi', retention: { whenScaled: 'Delete' } },
        podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
      });
    });

    afterAll(() => deleteNamespace(kubernetes, NAMESPACE));

    async function readyWith(count: number): Promise<StorageCluster> {
      await orders.patch({ shards: count });
      return waitFor(`Ready with ${count} shards`, async () => {
        const cluster = await orders.get();
        const { observedGeneration, phase, ready, conditions, blockedBy } = cluster.status ?? {};
        if (observedGeneration === cluster.metadata.generation && phase === 'Ready') return cluster;
        throw new Error(JSON.stringify({ phase, ready, conditions, blockedBy }));
      });
    }

    /** Members announce the names of their pods, which only resolve inside Kubernetes. So each pod gets a NodePort. */
    async function exposeClusterPorts(): Promise<ClusterAccess> {
      const addresses = new Map<string, RespAddress>();
      for (const pod of [0, 1].flatMap((shard) => [0, 1, 2].map((ordinal) => `orders-shard-${shard}-${ordinal}`))) {
        const selector = { 'statefulset.kubernetes.io/pod-name': pod };
        const [address] = await orders.exposePort(`${pod}-outside`, selector, { name: 'cluster', port: 6380 });
        addresses.set(pod, present(address, 'there is a node'));
      }
      return {
        first: present(addresses.get('orders-shard-0-0'), 'the first member is exposed'),
        reach: (announced) => addresses.get(announced.split('.')[0] ?? '') ?? null,
      };
    }

    test('S25: 1 → 2 → 1 shards under both kinds of clients loses no write, and restarts no pod', async () => {
      await orders.ready(3);
      const pods = await orders.uids('pods');
      const loaded = await LoadedCluster.connect(orders, WRITES_MIN);
      await loaded.underLoad(
        'shards',
        async (load) => {
          const { status } = await readyWith(2);
          expect(status).toMatchObject({ ready: '6/6', sharding: { shards: 2 } });
          await load.acknowledgeMore(200);
          for (const member of ['orders-shard-0-0', 'orders-shard-1-0'])
            expect((await orders.nodeStatus(member)).keys).toBeGreaterThan(20);
          expect((await readyWith(1)).status?.sharding).toBeUndefined();
        },
        await exposeClusterPorts(),
      );
      expect(await orders.uids('pods')).toEqual(pods);
      expect(await orders.list('storageshards')).toEqual([]);
      expect(await orders.list('pvc')).toHaveLength(3);
    });
  });
}
