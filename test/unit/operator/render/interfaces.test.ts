import { expect, test } from '@jest/globals';
import { API_VERSION, defaultSpec, KIND } from '../../../../src/api/storage-cluster.ts';
import type { StorageCluster, StorageClusterSpecInput } from '../../../../src/api/storage-cluster.ts';
import { networkPolicy } from '../../../../src/operator/render/network-policy.ts';
import { podTemplate } from '../../../../src/operator/render/pod-template.ts';
import { clientService, membersService } from '../../../../src/operator/render/services.ts';
import { bindingValues } from '../../../../src/operator/render/users.ts';
import { shardOf } from '../../../support/operator-observation.ts';

const settings = { imageRepository: 'quorate' };
const both = { interfaces: { s3: { enabled: true }, etcd: { enabled: true } } };

function clusterWith(spec: StorageClusterSpecInput): StorageCluster {
  return {
    apiVersion: API_VERSION,
    kind: KIND,
    metadata: { name: 'orders', namespace: 'shop', uid: 'uid', resourceVersion: '1', generation: 1 },
    spec: defaultSpec(spec),
  };
}

const portsIn = (value: unknown): number[] =>
  [...JSON.stringify(value).matchAll(/"(?:containerPort|port)":(\d+)/g)].map(([, port]) => Number(port));

test('the pods of shard 0 open the ports of their interfaces, and the Services offer those for clients', () => {
  const cluster = clusterWith(both);
  const template = podTemplate(shardOf(cluster), settings);
  expect(portsIn(template)).toEqual([6379, 6380, 7946, 8080, 9000, 7947, 2379]);
  for (const [name, port] of Object.entries({ S3: 9000, CHUNK: 7947, ETCD: 2379 }))
    expect(JSON.stringify(template)).toContain(`{"name":"QUORATE_${name}_PORT","value":"${port}"}`);
  expect(portsIn(clientService(cluster))).toEqual([6379, 6380, 9000, 2379]);
  expect(portsIn(membersService(cluster))).toEqual([7946, 8080, 6379, 6380, 9000, 2379]);
});

test('only members can connect to the port for chunks', () => {
  expect(networkPolicy(clusterWith(both))).toMatchObject({
    spec: {
      ingress: [
        { from: [{ podSelector: {} }], ports: [{ port: 7946 }, { port: 7947 }] },
        { ports: [{ port: 6379 }, { port: 6380 }, { port: 9000 }, { port: 2379 }] },
        { ports: [{ port: 8080 }] },
      ],
    },
  });
});

test('disabled interfaces change no pod, and the etcd API changes no pod of another shard', () => {
  const disabled = { interfaces: { s3: { enabled: false }, etcd: {} } };
  expect(podTemplate(shardOf(clusterWith(disabled)), settings)).toEqual(podTemplate(shardOf(clusterWith({})), settings));
  const etcd = { interfaces: { etcd: { enabled: true } } };
  expect(podTemplate(shardOf(clusterWith(etcd), 1), settings)).toEqual(podTemplate(shardOf(clusterWith({}), 1), settings));
});

test('the pods of other shards open only the port for chunks', () => {
  const template = podTemplate(shardOf(clusterWith(both), 1), settings);
  expect(portsIn(template)).toEqual([6379, 6380, 7946, 8080, 7947]);
  expect(JSON.stringify(template)).toContain('{"name":"QUORATE_CHUNK_PORT","value":"7947"}');
});

test('the pods that serve the etcd API mount only the certificate of its client CA', () => {
  const withCa = (enabled: boolean) => ({ interfaces: { etcd: { enabled, clientCASecretName: 'etcd-ca' } } });
  const template = JSON.stringify(podTemplate(shardOf(clusterWith(withCa(true))), settings));
  expect(template).toContain('{"secretName":"etcd-ca","items":[{"key":"ca.crt","path":"ca.crt"}],"optional":true');
  expect(template).toContain('"mountPath":"/etc/quorate/etcd-client-ca"');
  expect(template).toContain('{"name":"QUORATE_ETCD_CLIENT_CA_FILE","value":"/etc/quorate/etcd-client-ca/ca.crt"}');
  expect(podTemplate(shardOf(clusterWith(withCa(false))), settings)).toEqual(podTemplate(shardOf(clusterWith({})), settings));
  expect(podTemplate(shardOf(clusterWith(withCa(true)), 1), settings)).toEqual(
    podTemplate(shardOf(clusterWith({}), 1), settings),
  );
});

test('with the S3 API, a binding has the variables of the AWS SDKs', () => {
  expect(bindingValues(clusterWith({ ...both, tls: { clients: 'Require' } }), 'app', 'abc', '')).toMatchObject({
    AWS_ENDPOINT_URL: 'https://orders.shop.svc:9000',
    AWS_ACCESS_KEY_ID: 'app',
    AWS_SECRET_ACCESS_KEY: 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad',
  });
  expect(bindingValues(clusterWith({}), 'app', 'abc', '')).not.toHaveProperty('AWS_ACCESS_KEY_ID');
});

test('Sentinel opens two ports in shard 0, and changes no pod while it is disabled', () => {
  const sentinel = (enabled: boolean) => ({ interfaces: { sentinel: { enabled, masterNames: ['orders', 'jobs'] } } });
  const cluster = clusterWith(sentinel(true));
  expect(portsIn(podTemplate(shardOf(cluster), settings))).toEqual([6379, 6380, 7946, 8080, 26_379, 6381]);
  for (const [name, value] of Object.entries({ SENTINEL_PORT: 26_379, REPLICA_PORT: 6381, SENTINEL_MASTER_NAMES: 'orders,jobs' }))
    expect(JSON.stringify(podTemplate(shardOf(cluster), settings))).toContain(`{"name":"QUORATE_${name}","value":"${value}"}`);
  expect(portsIn(clientService(cluster))).toEqual([6379, 6380, 26_379]);
  expect(portsIn(membersService(cluster))).toEqual([7946, 8080, 6379, 6380, 26_379, 6381]);
  expect(portsIn(networkPolicy(cluster))).toEqual([7946, 6379, 6380, 26_379, 6381, 8080]);
  expect(podTemplate(shardOf(clusterWith(sentinel(false))), settings)).toEqual(podTemplate(shardOf(clusterWith({})), settings));
  expect(podTemplate(shardOf(clusterWith(sentinel(true)), 1), settings)).toEqual(
    podTemplate(shardOf(clusterWith({}), 1), settings),
  );
});
