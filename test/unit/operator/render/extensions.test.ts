import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { OWN_VOLUMES } from '../../../../src/api/pod-extensions.ts';
import { parseStorageCluster } from '../../../../src/api/storage-cluster.ts';
import { listAt, stringAt } from '../../../../src/base/json.ts';
import { extendedLikeMembers } from '../../../../src/operator/render/extensions.ts';
import { podTemplate } from '../../../../src/operator/render/pod-template.ts';
import { field, ModelFixture } from '../../../support/model-api.ts';
import { firstShard } from '../../../../src/operator/shard.ts';

const namesIn = (value: unknown, list: string): readonly unknown[] => listAt(value, list).map((each) => stringAt(each, 'name'));

function memberPod(spec: object): unknown {
  const metadata = { name: 'orders', namespace: 'shop', uid: 'u', resourceVersion: '1', generation: 1 };
  const parsed = parseStorageCluster({ metadata, spec: { version: '0.3.0', ...spec } });
  if (!parsed.ok) throw new Error(parsed.reason);
  return podTemplate(firstShard(parsed.value), { imageRepository: 'quorate' })['spec'];
}

const container = (more: object = {}) => ({ name: 'extra', image: 'extra:1', ...more });
const inPod = (spec: object) => ({ podTemplate: { spec } });
const mountAt = (mountPath: string, name = 'a') => [{ name, mountPath }];
const volumes = [{ name: 'a', emptyDir: {} }];
const everything = inPod({
  env: ['TZ', 'QUORATE_LOG_LEVEL', 'HTTPS_PROXY'].map((name) => ({ name, value: 'info' })),
  volumes: [...volumes, { name: 'b', emptyDir: {} }],
  volumeMounts: mountAt('/etc/ssl'),
  initContainers: [container({ name: 'first' })],
  sidecars: [container({ volumeMounts: [...mountAt('/b', 'b'), { name: 'data', mountPath: '/data', readOnly: true }] })],
});

test('further containers come after ours, and meet the restricted standard', () => {
  const pod = memberPod(everything);
  expect(namesIn(pod, 'containers')).toEqual(['node', 'extra']);
  for (const path of ['containers.1', 'initContainers.0'])
    expect(field(pod, `${path}.securityContext`)).toEqual(field(pod, 'containers.0.securityContext'));
});

test('the archiver gets all but the sidecars and their volumes, and keeps its own variables', () => {
  const own = { containers: [{ name: 'archiver', env: [{ name: 'HTTPS_PROXY' }] }] };
  const pod = extendedLikeMembers(own, memberPod(everything));
  expect(['containers', 'initContainers', 'volumes'].map((list) => namesIn(pod, list))).toEqual([['archiver'], ['first'], ['a']]);
  expect(namesIn(field(pod, 'containers.0'), 'env')).toEqual(['HTTPS_PROXY', 'TZ', 'QUORATE_LOG_LEVEL']);
});

test('all volumes and variables of the operator are reserved, so the archiver gets none of them', () => {
  const pod = memberPod({ tls: { clientCASecretName: 'a' }, interfaces: { etcd: { enabled: true, clientCASecretName: 'a' } } });
  expect(OWN_VOLUMES).toEqual(expect.arrayContaining([...namesIn(pod, 'volumes')]));
  expect(extendedLikeMembers({ containers: [{}] }, pod)).toEqual({ containers: [{}] });
});

describe('the API server', () => {
  const model = new ModelFixture();
  model.namespace('shop');
  model.call(
    'POST',
    '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
    load(readFileSync('crds/quorate.io_storageclusters.yaml', 'utf8')),
  );
  const post = (spec: object) =>
    model.answer('POST', '/apis/quorate.io/v1alpha1/namespaces/shop/storageclusters?dryRun=All', {
      apiVersion: 'quorate.io/v1alpha1',
      kind: 'StorageCluster',
      metadata: { name: 'orders' },
      spec: { version: '0.3.0', ...spec },
    });

  test('accepts all extensions together', () => expect(post(everything).code).toBe(201));

  test.each<[string, object]>([
    ['sidecars[0].name', inPod({ sidecars: [container({ name: 'node' })] })],
    ['sidecars', inPod({ sidecars: [container()], initContainers: [container()] })],
    ['sidecars', inPod({ sidecars: [container({ volumeMounts: mountAt('/a', 'data') })] })],
    ['initContainers', inPod({ initContainers: [container({ volumeMounts: mountAt('/a', 'tls') })] })],
    ['ports[0].containerPort', inPod({ sidecars: [container({ ports: [{ containerPort: 8080 }] })] })],
    ['ports[0].name', inPod({ sidecars: [container({ ports: [{ containerPort: 80, name: 'http' }] })] })],
    ['env[0].name', inPod({ env: [{ name: 'QUORATE_DATA' }] })],
    ['env[0].name', inPod({ env: [{ name: 'NODE_OPTIONS' }] })],
    ['volumes[0].name', inPod({ volumes: [{ name: 'tls' }] })],
    ['volumeMounts', inPod({ volumeMounts: mountAt('/a') })],
    ...['/', '/data', '//etc/quorate/tls', '/etc/', '/tmp/../app'].map((path): [string, object] => [
      'volumeMounts[0].mountPath',
      inPod({ volumes, volumeMounts: mountAt(path) }),
    ]),
    ...['quorate.io/role', 'app.kubernetes.io/name', 'controller-revision-hash', 'a b'].map((key): [string, object] => [
      'inheritedMetadata.labels',
      { inheritedMetadata: { labels: { [key]: 'a' } } },
    ]),
    ['service.ipFamilies', { service: { ipFamilies: ['IPv4', 'IPv6'] } }],
    ['auth.passwordSecretRef', { auth: { enabled: false, passwordSecretRef: { name: 'a' } } }],
    ['tls.clientCertificates', { tls: { clientCASecretName: 'a', clientCertificates: 'Required' } }],
    ['tls.clientCASecretName', { tls: { clientCASecretName: 'a', clients: 'Disabled' } }],
  ])('rejects a mistake in %s: %j', (path, spec) => {
    const { code, body } = post(spec);
    expect([code, field(body, 'message')]).toEqual([422, expect.stringContaining(`${path}: `)]);
  });
});
