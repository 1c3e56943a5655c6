/** Tests that a running StorageCluster starts to use TLS and replaces its certificate authority, under load and without a restart. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { present } from '../../src/base/assert.ts';
import { RespClient } from '../support/resp-client.ts';
import { newTlsFiles, secretData } from '../support/tls.ts';
import { createNamespace, deleteNamespace, waitFor } from './kubernetes.ts';
import type { Kubernetes } from './kubernetes.ts';
import { LoadedCluster } from './load.ts';
import { TestCluster } from './test-cluster.ts';
import { VERSION } from '../support/versions.ts';

const NAMESPACE = 'e2e-tls';
/** A real kubelet needs a minute or two for each change of a Secret. */
const ROLLOUT_MS = 540_000;

/** Defines the tests. Call this in a test file. */
export function tls(kubernetes: Kubernetes): void {
  describe('TLS of a running cluster', () => testTls(kubernetes));
}

function testTls(kubernetes: Kubernetes): void {
  const orders = new TestCluster(kubernetes, NAMESPACE, 'orders');
  const own = newTlsFiles({}, [`*.orders-members.${NAMESPACE}.svc`, 'localhost']);
  let loaded: LoadedCluster;
  let pods: readonly string[];

  beforeAll(async () => {
    await kubernetes.kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
    await kubernetes.installOperator();
    await createNamespace(kubernetes, NAMESPACE);
    await orders.create({
      version: VERSION,
      tls: { clients: 'Disabled', members: 'Disabled', http: 'Disabled', caOverlapSeconds: 0 },
      storage: { size: '1Gi' },
      podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
    });
    await orders.ready(3);
    loaded = await LoadedCluster.connect(orders, 100);
    pods = await orders.uids('pods');
  });

  afterAll(() => deleteNamespace(kubernetes, NAMESPACE));

  test('a cluster in plain text starts to require TLS without a restart', async () => {
    const modes = { clients: 'AcceptBoth', members: 'Require', http: 'Require' };
    await loaded.underLoad('modes', async () => {
      await orders.patch({ tls: modes });
      await orders.ready(3, undefined, ROLLOUT_MS);
    });
    expect((await orders.nodeStatus(await orders.leader())).tls?.modes).toEqual(modes);
    expect(await orders.uids('pods')).toEqual(pods);
  });

  test("it switches to the user's certificate and authority without a restart", async () => {
    const metadata = { name: 'orders-tls', namespace: NAMESPACE };
    await kubernetes.apply({ apiVersion: 'v1', kind: 'Secret', metadata, data: secretData(own) });
    await loaded.underLoad('authority', async () => {
      await orders.patch({ tls: { secretName: metadata.name } });
      const isDone = async () => ((await orders.authorities()) === own['ca.crt'] ? true : null);
      await waitFor('only the new authority is trusted', isDone, ROLLOUT_MS);
    });
    expect((await orders.ready(3)).status?.tls?.source).toBe('Secret');
    expect(await orders.uids('pods')).toEqual(pods);
    const address = present((await orders.expose())[0], 'an address');
    const client = await RespClient.connect({ ...address, password: await orders.password(), ca: own['ca.crt'] });
    expect(await client.ask('PING')).toMatchObject({ text: 'PONG' });
    client.close();
  });

  test('a member that restarts afterwards connects to the others', async () => {
    await orders.deletePod(await orders.leader());
    await waitFor('its new pod', async () => ((await orders.uids('pods')).some((uid) => !pods.includes(uid)) ? true : null));
    await orders.ready(3);
    await loaded.verify();
  });
}
