/**
 * Writes that the operator planned for an object can reach the API server after that object was deleted, or replaced by another object with
 * the same name. Such a write must change nothing, create nothing and publish no event. The model responds like kube-apiserver 1.34.
 */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { parseStorageCluster } from '../../../src/api/storage-cluster.ts';
import { ModelTransport } from '../../../src/devcluster/model-transport.ts';
import { ADMIN } from '../../../src/devcluster/model/request.ts';
import { execute } from '../../../src/operator/execute/execute.ts';
import type { ExecuteTarget } from '../../../src/operator/execute/execute.ts';
import { KubernetesClient } from '../../../src/system/kubernetes/client.ts';
import { STATEFUL_SETS } from '../../../src/system/kubernetes/resources.ts';
import type { StatefulSet } from '../../../src/system/kubernetes/objects.ts';
import { ChildrenCache } from '../../../src/operator/observe/children.ts';
import { VolumesCache } from '../../../src/operator/observe/volumes.ts';
import type { Action } from '../../../src/operator/plan/step.ts';
import { present } from '../../../src/base/assert.ts';
import { SeededRandom } from '../../../src/base/random.ts';
import type { ClusterId, MemberId } from '../../../src/base/ids.ts';
import { field } from '../../support/model-api.ts';
import { clusters, OperatorModel } from '../../support/operator-model.ts';
import { TlsCache } from '../../../src/operator/observe/tls.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { firstShard } from '../../../src/operator/shard.ts';

const orders = `${clusters}/orders`;
const shop = '/api/v1/namespaces/shop';
const member = 'orders-shard-0-1';
const claim = `${shop}/persistentvolumeclaims/data-${member}`;
const pod = `${shop}/pods/${member}`;
const set = '/apis/apps/v1/namespaces/shop/statefulsets/orders-shard-0';
const budget = '/apis/policy/v1/namespaces/shop/poddisruptionbudgets/orders-members';
const uid = '00000000-0000-4000-8000-000000000000';

let model: OperatorModel;
let api: KubernetesClient;
let target: ExecuteTarget;

beforeEach(async () => {
  model = new OperatorModel();
  const { stop } = model.run('one');
  const metadata = { name: 'orders', namespace: 'shop' };
  model.apply(orders, { apiVersion: 'quorate.io/v1alpha1', kind: 'StorageCluster', metadata, spec: { version: '0.1.0' } });
  await model.untilReady(3);
  await stop();
  const { clock } = model;
  const transport = new ModelTransport({ api: model.api, user: ADMIN, userAgent: 'test/1' });
  api = new KubernetesClient({ transport, clock, random: new SeededRandom(1) });
  const parsed = parseStorageCluster(model.get(orders));
  if (!parsed.ok) throw new Error(parsed.reason);
  const statefulSet = await api.get(STATEFUL_SETS, { namespace: 'shop', name: 'orders-shard-0' });
  target = { shard: firstShard(parsed.value), statefulSet, pods: [], token: null, ca: null };
});
afterEach(async () => {
  await model.stop();
});

/** Executes an action that must fail, and returns its failure. */
async function failureOf(action: Action, on: ExecuteTarget = target) {
  const { clock } = model;
  const world = {
    api,
    nodes: model.nodes.client(),
    settings: { imageRepository: 'registry.example/quorate' },
    memory: new ChildrenCache(),
    volumes: new VolumesCache(),
    tls: new TlsCache(),
    clock: systemClock,
    random: { hex: (digits: number) => 'a'.repeat(digits) },
  };
  const running = execute(world, on, [{ ...action, because: 'a test' }], new AbortController().signal);
  await clock.advance(1_000);
  const { done, failed } = await running;
  expect(done).toEqual([]);
  return present(failed[0], 'a failure').failure;
}

const versionOf = (path: string): string => model.get(path).metadata.resourceVersion;

describe('a new object with the same name as an old one', () => {
  const clusterId = '11111111-1111-4111-8111-111111111111' as ClusterId;
  const actions: readonly (readonly [string, string, Action])[] = [
    [
      'a claim is not resized, and no gate is reported',
      claim,
      { type: 'grow-claim', claim: `data-${member}`, uid, size: '20Gi' },
    ],
    [
      'a claim gets no owner and no labels',
      claim,
      { type: 'apply-claim', claim: `data-${member}`, uid, clusterId, memberId: 'm', generation: 1, owned: true },
    ],
    [
      'S4: a claim is not deleted',
      claim,
      { type: 'delete-claim', claim: `data-${member}`, uid, volumeName: null, retainVolume: false },
    ],
    ['a pod is not labelled', pod, { type: 'label-pod', member, uid, memberId: 'm' as MemberId, role: 'leader' }],
    ['S8: a pod is not deleted', pod, { type: 'delete-broken-pod', member, uid }],
    ['S8: a pod is not evicted', pod, { type: 'evict-pod', member, uid }],
    ['a StatefulSet is not deleted', set, { type: 'recreate-stateful-set', uid, resourceVersion: '5' }],
  ];
  test.each(actions)('%s', async (_, path, action) => {
    const before = versionOf(path);
    expect(await failureOf(action)).toMatchObject({ isPassing: true, gate: null, error: { kind: 'conflict' } });
    expect(versionOf(path)).toBe(before);
  });

  test('a claim that is not bound yet is not reported as one that cannot grow', async () => {
    const claims = `${shop}/persistentvolumeclaims`;
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Gi' } } };
    model.call('POST', claims, { metadata: { name: 'data-fresh' }, spec });
    const before = versionOf(`${claims}/data-fresh`);
    const action = { type: 'grow-claim', claim: 'data-fresh', uid, size: '20Gi' } as const;
    expect(await failureOf(action)).toMatchObject({ isPassing: true, gate: null, error: { kind: 'conflict' } });
    expect(versionOf(`${claims}/data-fresh`)).toBe(before);
  });

  test('S8: if the budget forbids evictions, that is the error, and the pod stays', async () => {
    model.cluster.controllers.pause('disruption');
    const { spec } = model.get(budget);
    model.call('PATCH', budget, { spec: { ...spec, maxUnavailable: 0 } }, { contentType: 'application/merge-patch+json' });
    model.merge(`${budget}/status`, { status: { disruptionsAllowed: 0, observedGeneration: 2 } });
    const before = versionOf(pod);
    expect(await failureOf({ type: 'evict-pod', member, uid })).toMatchObject({ isPassing: true, gate: { gate: 'Eviction' } });
    expect(versionOf(pod)).toBe(before);
  });

  test('S6: a StorageCluster that was created again gets no status or annotation of the old one', async () => {
    const { cluster } = target.shard;
    model.call('DELETE', orders);
    const metadata = { name: 'orders', namespace: 'shop' };
    model.apply(orders, { apiVersion: 'quorate.io/v1alpha1', kind: 'StorageCluster', metadata, spec: { version: '0.1.0' } });
    const before = versionOf(orders);
    const generation = present(cluster.status?.generation, 'a generation');
    for (const action of [
      { type: 'record-identity', clusterId, generation },
      { type: 'record-bootstrap', clusterId, generation, epoch: 1, members: [] },
      { type: 'accept-replacement', requests: [] },
    ] as const) {
      expect(await failureOf(action)).toMatchObject({ isPassing: true, error: { kind: 'conflict' } });
    }
    expect(versionOf(orders)).toBe(before);
    expect(model.get(orders).status).toEqual({ observedGeneration: 0 });
  });
});

describe('an apply', () => {
  const planned = (replicas: number): Action => ({
    type: 'apply-stateful-set',
    replicas,
    replicasBefore: 3,
    resourceVersion: present(target.statefulSet, 'a set').metadata.resourceVersion,
  });

  test('does not recreate a deleted StatefulSet', async () => {
    model.call('DELETE', set, { propagationPolicy: 'Orphan' });
    await model.clock.advance(2_000);
    expect(model.exists(set)).toBe(false);
    expect(await failureOf(planned(2))).toMatchObject({ isPassing: true, error: { kind: 'conflict' } });
    expect(model.exists(set)).toBe(false);
  });

  test('does not change a recreated StatefulSet', async () => {
    const other: StatefulSet = present(target.statefulSet, 'a set');
    const on = { ...target, statefulSet: { ...other, metadata: { ...other.metadata, uid } } };
    const before = versionOf(set);
    expect(await failureOf(planned(2), on)).toMatchObject({ isPassing: true, error: { kind: 'conflict' } });
    expect(versionOf(set)).toBe(before);
  });

  test('S1: planned without a StatefulSet, it does not scale one that another operator has created meanwhile', async () => {
    model.merge(`${set}/scale`, { spec: { replicas: 5 } });
    const blind = { ...target, statefulSet: null };
    const action = { type: 'apply-stateful-set', replicas: 3, replicasBefore: null, resourceVersion: null } as const;
    expect(await failureOf(action, blind)).toMatchObject({ isPassing: true, error: { kind: 'conflict' } });
    expect(field(model.get(set), 'spec.replicas')).toBe(5);
  });

  test('does not recreate a deleted claim', async () => {
    const action = {
      type: 'apply-claim',
      claim: 'data-gone',
      uid,
      clusterId: null,
      memberId: null,
      generation: 1,
      owned: true,
    } as const;
    expect(await failureOf(action)).toMatchObject({ isPassing: true, error: { kind: 'conflict' } });
    expect(model.exists(`${shop}/persistentvolumeclaims/data-gone`)).toBe(false);
  });
});
