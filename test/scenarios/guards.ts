/**
 * Tests what a cluster on Kubernetes rejects, that nothing else breaks because of it, and how it stops. A single member is enough
 * for this, and makes every outage visible.
 */
import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Agent, request } from 'undici';
import { ADMIN_PATHS } from '../../src/api/admin-calls.ts';
import { present } from '../../src/base/assert.ts';
import { describeOutcome, RespClient } from '../support/resp-client.ts';
import type { RespAddress } from '../support/resp-client.ts';
import { createNamespace, deleteNamespace, waitFor } from './kubernetes.ts';
import type { Kubernetes } from './kubernetes.ts';
import { TestCluster } from './test-cluster.ts';
import { VERSION } from '../support/versions.ts';

const NAMESPACE = 'e2e-guards';
const POD = 'vault-shard-0-0';
const spec = {
  replicas: 1,
  version: VERSION,
  storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } },
  podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
};

/** Defines the tests. Call this in a test file. */
export function guards(kubernetes: Kubernetes): void {
  const vault = new TestCluster(kubernetes, NAMESPACE, 'vault');
  let address: RespAddress = { host: '', port: 0 };
  let statusUrl = '';
  let password = '';

  /** Sends a command to the member over a new connection, and returns the reply. */
  const asked = async (...words: readonly string[]): Promise<string> => {
    const client = await RespClient.connect({ ...address, password });
    try {
      return describeOutcome(await client.call(...words));
    } finally {
      client.close();
    }
  };

  /** Returns everything that is received until the server closes the connection. */
  const rawAnswer = (bytes: string): Promise<string> =>
    new Promise((resolve, reject) => {
      let received = '';
      const socket = connect(address, () => socket.write(bytes));
      socket.setTimeout(5_000, () =>
        socket.destroy(new Error(`neither closed nor answered; so far: ${JSON.stringify(received)}`)),
      );
      socket.on('data', (chunk) => (received += chunk.toString()));
      socket.on('close', () => resolve(received));
      socket.on('error', reject);
    });

  describe('what a StorageCluster rejects, and how it stops', () => {
    beforeAll(async () => {
      await kubernetes.kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
      await kubernetes.installOperator();
      await createNamespace(kubernetes, NAMESPACE);
      await vault.create(spec);
      await vault.ready(1);
      password = await vault.password();
      address = present((await vault.expose(POD))[0], 'an address');
      const selector = { 'statefulset.kubernetes.io/pod-name': POD };
      const http = present(
        (await vault.exposePort('vault-http-outside', selector, { name: 'http', port: 8080 }))[0],
        'an address',
      );
      statusUrl = `http://${http.host}:${http.port}`;
      // Each NodePort refuses connections until kube-proxy has set it up.
      await waitFor('the member answers from outside', async () => ((await asked('SET', 'kept', 'yes')) === 'OK' ? true : null));
      await waitFor('its HTTP port answers from outside', async () => ((await fetch(`${statusUrl}/healthz`)).ok ? true : null));
    });

    afterAll(() => deleteNamespace(kubernetes, NAMESPACE));

    describe('S19: authentication', () => {
      test('a wrong password and a missing one get different errors, and neither client can read anything', async () => {
        await expect(RespClient.connect({ ...address, password: `${password}x` })).rejects.toThrow(/WRONGPASS/);
        const stranger = await RespClient.connect(address);
        expect(describeOutcome(await stranger.call('GET', 'kept'))).toMatch(/^-NOAUTH/);
        stranger.close();
      });

      const change = { change: { type: 'remove', id: 'none' }, expectedIndex: 1 };
      test.each([
        ['no token', {}],
        ['a wrong token', { authorization: 'Bearer wrong' }],
        ['the password of the clients', null],
      ])('an admin call with %s is rejected and changes nothing', async (_, given) => {
        const before = await vault.nodeStatus(POD);
        const headers = { 'content-type': 'application/json', ...(given ?? { authorization: `Bearer ${password}` }) };
        const dispatcher = new Agent({ connect: { ca: await vault.authorities(), servername: 'vault' }, pipelining: 0 });
        const answer = await request(`${statusUrl.replace('http', 'https')}${ADMIN_PATHS.changeConfiguration}`, {
          dispatcher,
          method: 'POST',
          headers,
          body: JSON.stringify(change),
        });
        expect(answer.statusCode).toBe(401);
        expect(await answer.body.json()).toMatchObject({ message: expect.stringContaining('token') });
        const after = await vault.nodeStatus(POD);
        expect(after.replication?.committedConfiguration).toEqual(before.replication?.committedConfiguration);
      });

      test('no secret appears in status, metrics or logs', async () => {
        const secrets = await vault.list<{ readonly data?: Readonly<Record<string, string>> }>('secrets');
        // A binding also says where the cluster is.
        const publicKeys = ['type', 'provider', 'host', 'port', 'ssl', 'username'];
        const values = secrets
          .flatMap(({ data }) => Object.entries(data ?? {}))
          .filter(([key]) => !publicKeys.includes(key))
          .map(([, text]) => Buffer.from(text, 'base64').toString());
        expect(values.length).toBeGreaterThanOrEqual(3);
        const told = [
          await (await fetch(`${statusUrl}/status`)).text(),
          await (await fetch(`${statusUrl}/metrics`)).text(),
          await kubernetes.raw(`/api/v1/namespaces/${NAMESPACE}/pods/${POD}/log`),
        ].join('\n');
        for (const value of values) expect(told.includes(value)).toBe(false);
      });

      test('a pod has no API token, runs as an unprivileged user, and can only write to its volume', async () => {
        const pod = JSON.parse(await vault.kubectl('get', 'pod', POD, '--output=json')) as {
          spec: {
            automountServiceAccountToken?: boolean;
            containers: readonly {
              securityContext: object;
              volumeMounts: readonly { name: string; mountPath: string; readOnly?: boolean }[];
            }[];
            volumes: readonly { name: string; persistentVolumeClaim?: object; projected?: object }[];
          };
        };
        expect(pod.spec.automountServiceAccountToken).toBe(false);
        const container = present(pod.spec.containers[0], 'a container');
        expect(container.securityContext).toMatchObject({
          readOnlyRootFilesystem: true,
          allowPrivilegeEscalation: false,
          capabilities: { drop: ['ALL'] },
        });
        expect(container.volumeMounts.some(({ mountPath }) => mountPath.includes('serviceaccount'))).toBe(false);
        const claims = pod.spec.volumes.filter(({ persistentVolumeClaim }) => persistentVolumeClaim !== undefined);
        expect(claims).toHaveLength(1);
      });
    });

    describe('invalid input gets a clear error, and the next client is served', () => {
      test.each([
        ['a bulk string of 1 GiB', `*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1073741824\r\n`],
        ['an array of a billion', '*1000000000\r\n'],
        ['an invalid frame', '*1\r\n!oops\r\n'],
      ])('%s gets an error, and the connection is closed', async (_, bytes) => {
        expect(await rawAnswer(`*2\r\n$4\r\nAUTH\r\n$${password.length}\r\n${password}\r\n${bytes}`)).toMatch(
          /^\+OK\r\n-ERR .*\r\n$/,
        );
        expect(await asked('GET', 'kept')).toBe('"yes"');
      });

      test('an unknown command gets an error, and the connection stays open', async () => {
        const client = await RespClient.connect({ ...address, password });
        expect(describeOutcome(await client.call('FROBNICATE', 'k'))).toMatch(/^-ERR unknown command/);
        expect(describeOutcome(await client.call('GET', 'kept'))).toBe('"yes"');
        client.close();
      });

      test.each([
        ['an even number', 4, /replicas must be 1, 3, 5 or 7/],
        ['zero', 0, /spec\.hibernate/],
      ])('kubectl scale to %s is rejected with the reason, and nothing changes', async (_, replicas, reason) => {
        const before = await vault.get();
        await expect(vault.kubectl('scale', 'stc/vault', `--replicas=${replicas}`)).rejects.toThrow(reason);
        expect((await vault.get()).metadata.generation).toBe(before.metadata.generation);
      });
    });

    describe('stopping a cluster', () => {
      test('S7: hibernation deletes the pod but keeps the volume and its data', async () => {
        const claims = await vault.uids('pvc');
        await vault.patch({ hibernate: true });
        await waitFor('its pod is gone', async () =>
          (await vault.kubectl('get', 'pods', '--output=name')).trim() === '' ? true : null,
        );
        await waitFor('its phase is Hibernated', async () => ((await vault.get()).status?.phase === 'Hibernated' ? true : null));
        expect(await vault.uids('pvc')).toEqual(claims);
        await vault.patch({ hibernate: false });
        await vault.ready(1);
        expect(await waitFor('it serves again', () => asked('GET', 'kept'))).toBe('"yes"');
      });

      test('S4: with whenDeleted: Delete, deleting the cluster also deletes its volume', async () => {
        await vault.remove();
        for (const kind of ['pods', 'pvc', 'statefulsets', 'secrets', 'poddisruptionbudgets', 'networkpolicies']) {
          await waitFor(`no ${kind} are left`, async () =>
            (await vault.kubectl('get', kind, '--selector=quorate.io/cluster=vault', '--output=name')).trim() === ''
              ? true
              : null,
          );
        }
        expect((await vault.kubectl('get', 'pvc', '--output=name')).trim()).toBe('');
      });
    });
  });
}
