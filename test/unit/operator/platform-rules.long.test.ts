/** The fields for a platform's rules, with the whole operator on the model of Kubernetes. */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { parseStorageCluster } from '../../../src/api/storage-cluster.ts';
import { listAt, objectAt } from '../../../src/base/json.ts';
import type { JsonObject } from '../../../src/base/json.ts';
import type { KubernetesTransport } from '../../../src/system/kubernetes/api.ts';
import { field } from '../../support/model-api.ts';
import { clusters, OperatorModel } from '../../support/operator-model.ts';

const core = '/api/v1/namespaces/shop';
const orders = `${clusters}/orders`;
const COLLECTIONS = [
  ...['pods', 'persistentvolumeclaims', 'secrets', 'services'].map((plural) => `${core}/${plural}`),
  '/apis/apps/v1/namespaces/shop/statefulsets',
  '/apis/policy/v1/namespaces/shop/poddisruptionbudgets',
  '/apis/networking.k8s.io/v1/namespaces/shop/networkpolicies',
];

let model: OperatorModel;
beforeEach(() => void (model = new OperatorModel()));
afterEach(() => model.stop());

function create(spec: JsonObject): void {
  const all = { version: '0.2.0', update: { canary: { steadySeconds: 2, deadlineSeconds: 30 } }, ...spec };
  model.call('POST', clusters, {
    apiVersion: 'quorate.io/v1alpha1',
    kind: 'StorageCluster',
    metadata: { name: 'orders' },
    spec: all,
  });
}

async function change(spec: JsonObject): Promise<void> {
  const generation = field(model.merge(orders, { spec }), 'metadata.generation');
  await model.until('the change is seen', () => field(model.get(orders), 'status.observedGeneration') === generation);
}

const podUids = (): readonly unknown[] => model.get(`${core}/pods`).items.map((pod) => field(pod, 'metadata.uid'));
const gates = (): string => JSON.stringify(field(model.get(orders), 'status.blockedBy') ?? []);

describe('spec.inheritedMetadata', () => {
  /** The names of the objects whose label `team` or annotation `owner` has another value. */
  const others = (value: string | undefined): readonly unknown[] =>
    COLLECTIONS.flatMap((path) => model.get(path).items)
      .filter(
        (object) => field(object, 'metadata.labels.team') !== value || field(object, 'metadata.annotations.owner') !== value,
      )
      .map((object) => field(object, 'metadata.name'));
  const both = (value: string | null): JsonObject => ({
    inheritedMetadata: { labels: { team: value }, annotations: { owner: value } },
  });

  test('is added, changed and removed everywhere without a restart, also while no operator runs', async () => {
    const first = model.run('first');
    create({ users: [{ name: 'cart', rules: '+get' }] });
    await model.until('all pods run', () => field(model.get(orders), 'status.ready') === '3/3');
    const uids = podUids();
    for (const value of ['a', 'b']) {
      await change(both(value));
      await model.until(`all have ${value}`, () => others(value).length === 0);
    }
    await first.stop();
    model.merge(orders, { spec: { inheritedMetadata: null } });
    model.run('second');
    await model.until('none has them', () => others(undefined).length === 0);
    await model.clock.advance(20_000);
    expect(podUids()).toEqual(uids);
    const set = model.get('/apis/apps/v1/namespaces/shop/statefulsets/orders-shard-0');
    expect([field(set, 'spec.template.metadata.labels.team'), field(set, 'status.updatedReplicas')]).toEqual([undefined, 3]);
  });

  test.each([
    ['app.kubernetes.io/version', true, true],
    ['kubernetes.io/description', true, true],
    ['cluster-autoscaler.kubernetes.io/safe-to-evict', true, true],
    ['app.kubernetes.io/name', false, false],
    ['app.kubernetes.io/managed-by', false, false],
    ['quorate.io/role', false, false],
    ['pv.kubernetes.io/bind-completed', false, true],
    ['controller-revision-hash', false, true],
  ])('%s is allowed for all objects: %s, and for pods and Services: %s', (key, isInherited, isOwn) => {
    create({});
    const metadata = { labels: { [key]: 'a' }, annotations: { [key]: 'a' } };
    const isAccepted = (spec: JsonObject): boolean => {
      try {
        return parseStorageCluster(model.merge(orders, { spec })).ok;
      } catch (error) {
        expect(String(error)).toContain('reserved');
        return false;
      }
    };
    const specs = [{ inheritedMetadata: metadata }, { podTemplate: { metadata } }, { service: metadata }];
    expect(specs.map(isAccepted)).toEqual([isInherited, isOwn, isOwn]);
  });

  test('is on every object at its creation, and yields to the labels of a Service', async () => {
    const lacking: string[] = [];
    const watching = (inner: KubernetesTransport): KubernetesTransport => ({
      watch: (request) => inner.watch(request),
      request: (request) => {
        const labels = objectAt(request.body, 'metadata', 'labels');
        if (['create', 'apply'].includes(request.verb) && 'quorate.io/cluster' in labels && !('team' in labels))
          lacking.push(request.resource.kind);
        return inner.request(request);
      },
    });
    model.run('first', watching);
    create({ ...both('a'), service: { labels: { team: 'own' } } });
    await model.untilReady(3);
    expect([lacking, others('a')]).toEqual([[], ['orders']]);
    await change({ inheritedMetadata: null });
    await model.until('only the Service has it', () => others(undefined).length === 1);
    expect(field(model.get(`${core}/services/orders`), 'metadata.labels.team')).toBe('own');
  });

  test('does not hide another change of the template, and restarts only the canary if that fails', async () => {
    model.run('first');
    create(both('a'));
    await model.untilReady(3);
    const uids = podUids();
    await change({ ...both('b'), version: '9.9.9' });
    await model.until(
      'the rollback',
      () => gates().includes('RolledBack') && field(model.get(orders), 'status.updatedReplicas') === 3,
    );
    expect([podUids().filter((uid) => uids.includes(uid)).length, others('b')]).toEqual([2, []]);
  });
});

test.each([
  ['sidecars', 'its sidecar extra'],
  ['initContainers', 'its init container extra'],
])('a broken container in %s is rolled back and named, and no member is replaced', async (list, subject) => {
  model.run('first');
  create({});
  await model.untilReady(3);
  const [uids, configuration] = [podUids(), field(model.get(orders), 'status.configuration')];
  await change({ podTemplate: { spec: { [list]: [{ name: 'extra', image: 'missing:1' }] } } });
  await model.until('the rollback', () => gates().includes('RolledBack') && field(model.get(orders), 'status.ready') === '3/3');
  expect(gates()).toMatch(new RegExp(`${subject} waits: \\w+ \\(image missing:1\\)`));
  expect(podUids().filter((uid) => uids.includes(uid))).toHaveLength(2);
  expect(field(model.get(orders), 'status.configuration')).toEqual(configuration);
});

describe('spec.auth.passwordSecretRef', () => {
  const auth = { passwordSecretRef: { name: 'vault', key: 'redis' } };
  const data = (password: string): JsonObject => ({ redis: Buffer.from(password).toString('base64') });
  const passwordIn = (name: string): string =>
    model.exists(`${core}/secrets/${name}`)
      ? Buffer.from(String(field(model.get(`${core}/secrets/${name}`), 'data.password')), 'base64').toString()
      : '';
  const untilPublished = (password: string): Promise<void> =>
    model.until(`${password} is published`, () =>
      ['orders-client', 'orders-binding'].every((name) => passwordIn(name) === password),
    );

  test('a new cluster waits for the Secret, follows it without a restart, and outlives it', async () => {
    model.run('first');
    create({ auth, replicas: 1 });
    await model.until('the report', () => gates().includes('auth.passwordSecretRef: the Secret vault does not exist'));
    expect(passwordIn('orders-client')).toBe('');
    model.call('POST', `${core}/secrets`, { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'vault' }, data: data('one') });
    await untilPublished('one');
    await model.untilReady(1);
    const uids = podUids();
    model.merge(`${core}/secrets/vault`, { data: data('two') });
    await untilPublished('two');
    model.call('DELETE', `${core}/secrets/vault`);
    await model.until('the report', () => gates().includes('does not exist'));
    const degraded = expect.objectContaining({ type: 'Degraded', reason: 'InvalidUsers' });
    expect(field(model.get(orders), 'status.conditions')).toContainEqual(degraded);
    expect([passwordIn('orders-client'), podUids()]).toEqual(['two', uids]);
    expect(listAt(model.get(`${core}/secrets/orders-client`), 'metadata', 'ownerReferences')).toEqual([]);
  });

  test("the user's own Secret orders-client is reported, not overwritten", async () => {
    for (const name of ['vault', 'orders-client'])
      model.call('POST', `${core}/secrets`, {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name },
        data: { ...data('one'), password: 'b3du' },
      });
    model.run('first');
    create({ auth, replicas: 1 });
    await model.until('the report', () => gates().includes('did not create the Secret orders-client'));
    expect(passwordIn('orders-client')).toBe('own');
  });
});
