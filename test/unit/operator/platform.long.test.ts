/** The operator next to GitOps tools and other controllers, with few permissions, and with changing settings. */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { StorageClusterSpecInput } from '../../../src/api/storage-cluster.ts';
import { KubernetesApiError } from '../../../src/system/kubernetes/errors.ts';
import { CHILDREN_CHECK_INTERVAL_MS } from '../../../src/operator/observe/children.ts';
import { GitOpsModel, ORDERS } from '../../support/gitops-model.ts';
import { field } from '../../support/model-api.ts';

const CORE = '/api/v1/namespaces/shop';
const SERVICE = `${CORE}/services/orders`;
const SET = '/apis/apps/v1/namespaces/shop/statefulsets/orders-shard-0';
const POLICY = '/apis/networking.k8s.io/v1/namespaces/shop/networkpolicies/orders-members';

let model: GitOpsModel;
const ofPods = (path: string) => model.get(`${CORE}/pods`).items.map((pod) => field(pod, path));

beforeEach(() => {
  model = new GitOpsModel();
});

afterEach(() => model.stop());

test('the operator never fights with Git or with other controllers over a field', async () => {
  const writes: string[] = [];
  model.run('operator', (transport) => ({
    watch: (request) => transport.watch(request),
    request: (request) => {
      const { verb, resource, subresource } = request;
      if (!['get', 'list'].includes(verb) && resource.kind !== 'Lease' && subresource !== 'status') writes.push(resource.kind);
      return transport.request(request);
    },
  }));
  await model.deploy({ service: { type: 'LoadBalancer' } });
  const shared = [SERVICE, SET, POLICY, `${CORE}/secrets/orders-client`, `${CORE}/persistentvolumeclaims/data-orders-shard-0-0`];
  const metadata = { labels: { team: 'shop' }, annotations: { 'example.com/seen': 'yes' } };
  for (const path of shared) model.merge(path, { metadata });
  const { spec: serviceSpec } = model.merge(SERVICE, { spec: { sessionAffinity: 'ClientIP', externalIPs: ['192.0.2.1'] } });

  // This makes the operator apply the Service, the policy and the StatefulSet again, and then disagree with Git about the version.
  const spec = {
    version: '9.9.9',
    update: { canary: { deadlineSeconds: 30 } },
    service: { type: 'LoadBalancer', annotations: { a: 'b' } },
    networkPolicy: { clients: [] },
  } as const;
  const { generation } = model.sync(spec).metadata;
  await model.untilReason('Ready', 'RolledBack');
  await model.clock.advance(20_000);
  expect(writes).toContain('Service');
  expect(writes.splice(0)).not.toContain('StorageCluster');

  expect(model.sync(spec).metadata.generation).toBe(generation);
  for (const path of shared) model.merge(path, { metadata: { labels: { later: 'too' } } });
  await model.clock.advance(CHILDREN_CHECK_INTERVAL_MS + 20_000);
  expect(writes).toEqual([]);
  for (const path of shared) expect(model.get(path).metadata).toMatchObject(metadata);
  expect(model.get(SERVICE).spec).toEqual(serviceSpec);
  const owners = model.get(ORDERS).metadata.managedFields?.filter(({ subresource }) => subresource !== 'status');
  expect(owners?.map(({ manager }) => manager)).toEqual(['git']);
});

describe('spec.service and spec.networkPolicy', () => {
  describe("Sentinel's port", () => {
    const deploy = (service: StorageClusterSpecInput['service']) =>
      model.deploy({ replicas: 1, interfaces: { sentinel: { enabled: true } }, ...(service && { service }) });
    const state = () => [
      JSON.stringify(model.get(SERVICE).spec).includes('"port":26379'),
      /publishes|lacks/.exec(model.status.sentinelWarning ?? '')?.[0],
    ];

    test.each(['LoadBalancer', 'NodePort'] as const)('is on a %s only on request', async (type) => {
      model.run('operator');
      await deploy(undefined);
      expect(state()).toEqual([true, undefined]);
      await deploy({ type });
      expect(state()).toEqual([false, 'lacks']);
      await deploy({ type, publishSentinel: true });
      expect(state()).toEqual([true, undefined]);
      await deploy({ type, publishSentinel: false });
      expect(state()).toEqual([false, undefined]);
    });

    test('stays on a Service that already publishes it, with a warning, until its type changes', async () => {
      const first = model.run('first');
      await deploy({ type: 'NodePort', publishSentinel: true });
      const pods = ofPods('metadata.uid');
      await first.stop();
      model.run('second');
      await deploy({ type: 'NodePort', annotations: { applied: 'again' } });
      expect([...state(), ofPods('metadata.uid')]).toEqual([true, 'publishes', pods]);
      await deploy({ type: 'LoadBalancer' });
      expect(state()).toEqual([false, 'lacks']);
    });
  });

  test('settings reach the objects and leave them again, without a restart', async () => {
    model.run('operator');
    await model.deploy({ replicas: 1 });
    const state = () => [ofPods('metadata.uid'), ...[SERVICE, `${SERVICE}-leader`, POLICY].map((path) => model.get(path).spec)];
    const before = state();
    const balancer = { type: 'LoadBalancer', loadBalancerSourceRanges: ['192.0.2.0/24'] } as const;
    const metadata = { labels: { team: 'shop' }, annotations: { internal: 'true' } };
    const shop = { podSelector: { matchLabels: { app: 'shop' } } };
    await model.deploy({
      replicas: 1,
      service: { ...balancer, ...metadata, leader: { type: 'NodePort', nodePort: 31_000 } },
      networkPolicy: { clients: [shop], monitoring: [] },
    });
    expect(model.get(SERVICE)).toMatchObject({ metadata, spec: balancer });
    expect(model.get(`${SERVICE}-leader`).spec).toMatchObject({ type: 'NodePort', ports: [{ nodePort: 31_000 }] });
    const always = [
      { podSelector: { matchLabels: { 'quorate.io/cluster': 'orders' } } },
      { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'quorate' } }, podSelector: {} },
    ];
    expect(model.get(POLICY).spec['ingress']).toMatchObject([
      { ports: [{ port: 7946 }] },
      { ports: [{ port: 6379 }, { port: 6380 }], from: [...always, shop] },
      { ports: [{ port: 8080 }], from: always },
    ]);
    await model.deploy({ replicas: 1 });
    expect(state()).toEqual(before);
    expect(model.get(SERVICE).metadata.annotations).not.toHaveProperty('internal');
  });

  test.each<[string, StorageClusterSpecInput]>([
    ['spec.service.nodePort', { service: { nodePort: 31_000 } }],
    ['spec.service.leader.loadBalancerSourceRanges', { service: { leader: { type: 'NodePort', loadBalancerSourceRanges: [] } } }],
    ['spec.service.annotations', { service: { annotations: { 'quorate.io/applied': 'x' } } }],
    [
      'spec.service.externalAddresses[3]',
      { service: { externalAddresses: ['*.example.com', '192.0.2.1', '2001:db8::1', 'db:6379'] } },
    ],
    ['spec.networkPolicy.clients', { networkPolicy: { clients: [{}] } }],
    ['spec.networkPolicy', { networkPolicy: { enabled: false, clients: [] } }],
  ])('an invalid %s is rejected by name', (name, spec) => {
    expect(() => model.sync(spec)).toThrow(`is invalid: ${name}:`);
  });
});

describe('settings of the operator', () => {
  test('on OpenShift, pods ask for no user or group', async () => {
    model.run('operator', undefined, { rendering: { openshift: true } });
    await model.deploy({ replicas: 1 });
    expect(ofPods('spec.securityContext')).toEqual([
      { runAsNonRoot: true, fsGroupChangePolicy: 'OnRootMismatch', seccompProfile: { type: 'RuntimeDefault' } },
    ]);
  });

  test('new settings change no pod template, even in the middle of an update', async () => {
    const first = model.run('first');
    await model.deploy();
    model.sync({ version: '0.1.1' });
    const image = 'registry.example/quorate:0.1.1';
    await model.until('the template is new', () => field(model.get(SET), 'spec.template.spec.containers.0.image') === image);
    const { spec } = model.get(SET);
    await model.until('the canary exists', () => ofPods('spec.containers.0.image').includes(image));
    await first.stop();
    model.run('second', undefined, { rendering: { imageRepository: 'mirror.example/quorate', openshift: true } });
    await model.untilReason('Reconciling', 'Reconciled');
    expect(model.get(SET).spec).toEqual(spec);
  });
});

test('without cluster-wide permissions, a member is replaced once the user deletes its claim, as the status asks', async () => {
  const forbidden = new KubernetesApiError({ kind: 'forbidden', status: 403, reason: 'Forbidden', message: 'forbidden' });
  model.run(
    'operator',
    (transport) => ({
      watch: (request) => (request.namespace === null ? Promise.reject(forbidden) : transport.watch(request)),
      request: (request) => (request.namespace === null ? Promise.reject(forbidden) : transport.request(request)),
    }),
    { namespaces: ['shop'] },
  );
  await model.deploy({ replicas: 1 });
  await model.deploy({ version: '0.1.1' });
  const replaced = model.status.members?.[2]?.memberId;
  model.sync({ version: '0.1.1' }, { 'quorate.io/replace': 'orders-shard-0-2' });
  const claim = 'data-orders-shard-0-2';
  await model.until('the status asks for help', () =>
    JSON.stringify(model.status.blockedBy).includes(`kubectl -n shop delete pvc ${claim}`),
  );
  model.call('DELETE', `${CORE}/persistentvolumeclaims/${claim}`);
  await model.untilReason('Reconciling', 'Reconciled');
  expect(model.status.members?.[2]?.memberId).not.toBe(replaced);
  await model.deploy({ version: '0.1.1', replicas: 1 });
  expect(model.status.retainedVolumes).toBeUndefined();
  await model.deploy({ version: '0.1.1', replicas: 1, hibernate: true });
});
