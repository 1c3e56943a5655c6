/** Tests a StorageCluster with each protocol under a write load: creation, loss of the leader, scaling, an update, and a switch to Raft and back. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { PROTOCOLS } from '../../src/replication/consensus/protocols.ts';
import { PROTOCOL_NAMES } from '../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import { createNamespace, deleteNamespace } from './kubernetes.ts';
import type { Kubernetes } from './kubernetes.ts';
import { LoadedCluster } from './load.ts';
import { TestCluster } from './test-cluster.ts';
import { NEXT_VERSION, VERSION } from '../support/versions.ts';

const WRITES_MIN = 300;

/** Defines the tests. Call this in a test file. All other scenarios use Raft. */
export function protocols(kubernetes: Kubernetes): void {
  describe.each(PROTOCOL_NAMES.filter((name) => name !== 'Raft'))(
    'a StorageCluster with spec.replication.protocol: %s',
    (protocol) => testProtocol(kubernetes, protocol),
  );
}

function testProtocol(kubernetes: Kubernetes, protocol: ProtocolName): void {
  const { isAsynchronous = false } = PROTOCOLS[protocol];
  // Then a failover loses nothing with any protocol.
  const replication = { protocol, ...(isAsynchronous ? { minReplicasToAck: 1 } : {}) };
  const namespace = `e2e-${protocol.toLowerCase()}`;
  const orders = new TestCluster(kubernetes, namespace, 'orders');

  beforeAll(async () => {
    await kubernetes.kubectl('delete', 'namespace', namespace, '--ignore-not-found', '--wait=true');
    await kubernetes.installOperator();
    await createNamespace(kubernetes, namespace);
    await orders.create({
      replicas: 3,
      version: VERSION,
      replication,
      storage: { size: '1Gi' },
      podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
    });
  });

  afterAll(() => deleteNamespace(kubernetes, namespace));

  test('its members report this protocol', async () => {
    const { status } = await orders.ready(3, VERSION);
    expect(status?.protocol).toBe(protocol);
  });

  test('no acknowledged write is lost when the leader is killed, nor during scaling, an update or a switch to Raft and back', async () => {
    const loaded = await LoadedCluster.connect(orders, WRITES_MIN, isAsynchronous);
    await loaded.underLoad(protocol, async (load) => {
      await orders.kubectl('delete', 'pod', await orders.leader(), '--grace-period=0', '--force');
      await load.acknowledgeMore(100);
      await orders.ready(3, VERSION);
      await orders.kubectl('scale', 'stc/orders', '--replicas=5');
      await orders.ready(5, VERSION);
      await orders.kubectl('scale', 'stc/orders', '--replicas=3');
      await orders.ready(3, VERSION);
      await orders.patch({ version: NEXT_VERSION });
      await orders.ready(3, NEXT_VERSION);
      await orders.patch({ replication: { protocol: 'Raft', minReplicasToAck: null } });
      const { status } = await orders.ready(3, NEXT_VERSION);
      expect(status?.protocol).toBe('Raft');
      await orders.patch({ replication });
      expect((await orders.ready(3, NEXT_VERSION)).status?.protocol).toBe(protocol);
    });
  });
}
