/** `kubectl quorate connect --listen` in front of a server that only accepts TLS, with the names that the operator certifies. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { API_VERSION, KIND, parseStorageCluster } from '../../../src/api/storage-cluster.ts';
import { selectorLabels, shardNamed } from '../../../src/operator/render/names.ts';
import { certificateHosts } from '../../../src/operator/render/tls.ts';
import { assert } from '../../../src/base/assert.ts';
import { KubeconfigFile, runQuorate } from '../../support/command-line.ts';
import { FakeApiServer } from '../../support/fake-api-server.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';

const CLUSTERS = 'quorate.io/v1alpha1/storageclusters';
const POD = {
  metadata: { name: 'orders-shard-0-0', namespace: 'shop', labels: selectorLabels(shardNamed('orders', 0)) },
  status: { phase: 'Running', podIP: '10.0.0.1', conditions: [{ type: 'Ready', status: 'True' }] },
};

const program = buildProgram();
const api = new FakeApiServer();
const member = createServer((socket) => socket.on('error', () => socket.destroy()).on('data', () => socket.write('+PONG\r\n')));
let kubeconfig: KubeconfigFile;
let plugin: ChildProcess;
let port = '';
let caFile = '';

function clusterWith(clients: string) {
  return {
    apiVersion: API_VERSION,
    kind: KIND,
    metadata: { name: 'orders', namespace: 'shop', uid: 'orders', resourceVersion: '1', generation: 1 },
    spec: { version: '0.1.0', tls: { clients } },
    status: { tls: { clients, members: 'Require', http: 'Require', source: 'Operator', expiresAt: '2100-01-01T00:00:00Z' } },
  };
}

beforeAll(async () => {
  await api.start();
  kubeconfig = new KubeconfigFile(api.url);
  const cluster = parseStorageCluster(clusterWith('Require'));
  assert(cluster.ok, 'the cluster is valid');
  const files = newTlsFiles({}, [...certificateHosts(cluster.value)]);
  caFile = join(kubeconfig.folder, 'orders-ca.crt');
  writeFileSync(caFile, files['ca.crt']);
  member.setSecureContext({ cert: files['tls.crt'], key: files['tls.key'] });
  await once(member.listen(0, '127.0.0.1'), 'listening');
  api.podPorts.set(POD.metadata.name, (member.address() as AddressInfo).port);
  api.objects.put('v1/pods', POD);
  api.objects.put(CLUSTERS, clusterWith('AcceptBoth'));
  plugin = spawn(process.execPath, [program, 'connect', '--listen', '0', 'orders'], {
    env: { ...process.env, ...kubeconfig.env },
  });
  plugin.stdout?.on('data', (line: Buffer) => (port = /:(\d+)/.exec(line.toString())?.[1] ?? port));
  await eventually('the port is printed', () => port !== '');
  api.objects.put(CLUSTERS, clusterWith('Require'));
});

afterAll(async () => {
  plugin.kill('SIGINT');
  member.close();
  await api.stop();
  kubeconfig.remove();
});

function ping(...options: string[]) {
  return runQuorate(['cli', '-p', port, ...options, 'PING']);
}

test('a client without TLS still connects after the cluster has started to require it', async () => {
  expect(await ping()).toEqual({ code: 0, out: 'PONG\n', err: '' });
});

test.each(['localhost', '127.0.0.1'])('a client with TLS verifies the certificate of the member as %s', async (host) => {
  expect(await ping('-h', host, '--cacert', caFile)).toEqual({ code: 0, out: 'PONG\n', err: '' });
});

test('--user is rejected, because the port authenticates nobody', async () => {
  const ran = await runQuorate(['connect', '--listen', '0', '--user', 'cart', 'orders'], { env: kubeconfig.env });
  expect(ran).toMatchObject({ code: 2, err: expect.stringContaining('each client authenticates itself') });
});

test('a client that does not trust the certificate is told where to find its authority', async () => {
  expect(await ping('--tls')).toMatchObject({ code: 5, err: expect.stringContaining('Secret <cluster>-ca') });
});
