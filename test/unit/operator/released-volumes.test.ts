/** When a kept volume that has lost its claim gets its reclaim policy back (S9). Tested against the model of the API server. */
import { readFileSync } from 'node:fs';
import { beforeEach, expect, jest, test } from '@jest/globals';
import { load } from 'js-yaml';
import { pino } from 'pino';
import { SeededRandom } from '../../../src/base/random.ts';
import { ModelTransport } from '../../../src/devcluster/model-transport.ts';
import { ADMIN } from '../../../src/devcluster/model/request.ts';
import { KubernetesClient } from '../../../src/system/kubernetes/client.ts';
import { errorOfResponse } from '../../../src/system/kubernetes/errors.ts';
import { followRelease, giveBackWithClaim, sweepReleasedVolumes } from '../../../src/operator/released-volumes.ts';
import type { ReleasedVolumesWorld } from '../../../src/operator/released-volumes.ts';
import { field, ModelFixture } from '../../support/model-api.ts';

const DAY_MS = 86_400_000;
const VOLUME = '/api/v1/persistentvolumes/kept';
const ID = '0f0e7f1c-0000-4000-8000-000000000000';
const { signal } = new AbortController();

let model: ModelFixture;
let world: ReleasedVolumesWorld;

beforeEach(() => {
  model = new ModelFixture();
  model.namespace('shop');
  const definition = load(readFileSync('crds/quorate.io_storageclusters.yaml', 'utf8'));
  model.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
  const transport = new ModelTransport({ api: model.api, user: ADMIN, userAgent: 'test/1' });
  const api = new KubernetesClient({ transport, clock: model.clock, random: new SeededRandom(1) });
  world = {
    api,
    clock: model.clock,
    log: pino({ level: 'silent' }),
    settings: { watchNamespaces: null },
    operatorName: 'quorate/one',
  };
  model.call('POST', '/api/v1/persistentvolumes', {
    metadata: {
      name: 'kept',
      labels: { 'quorate.io/kept-for': ID, 'quorate.io/cluster': 'orders' },
      annotations: { 'quorate.io/reclaim-policy': 'Delete', 'quorate.io/kept-by': 'quorate/one' },
    },
    spec: {
      capacity: { storage: '1Gi' },
      accessModes: ['ReadWriteOnce'],
      hostPath: { path: '/disk' },
      claimRef: { namespace: 'shop', name: 'data-orders-shard-0-0', uid: 'claim' },
    },
  });
  model.merge(`${VOLUME}/status`, { status: { phase: 'Released' } });
});

const policy = (): unknown => field(model.get(VOLUME), 'spec.persistentVolumeReclaimPolicy');

/** Sweeps now, and again after that many days. */
async function policyAfter(days: number, other: Partial<ReleasedVolumesWorld> = {}): Promise<unknown> {
  await sweepReleasedVolumes({ ...world, ...other }, signal);
  await model.clock.advance(days * DAY_MS);
  await sweepReleasedVolumes({ ...world, ...other }, signal);
  return policy();
}

function createCluster(spec: object): void {
  const cluster = { apiVersion: 'quorate.io/v1alpha1', kind: 'StorageCluster', metadata: { name: 'orders' } };
  model.call('POST', '/apis/quorate.io/v1alpha1/namespaces/shop/storageclusters', {
    ...cluster,
    spec: { version: '0.1.0', ...spec },
  });
}

test('a volume is kept for seven days, and then loses the marks of the operator', async () => {
  expect([await policyAfter(6.99), await policyAfter(0.02)]).toEqual(['Retain', 'Delete']);
  expect(JSON.stringify([model.get(VOLUME).metadata.labels, model.get(VOLUME).metadata.annotations])).not.toContain('quorate');
});

test('a setting changes that time, also for volumes that are already waiting', async () => {
  const settings = { watchNamespaces: null, releasedVolumeDays: 30 };
  expect([await policyAfter(6), await policyAfter(23, { settings }), await policyAfter(1, { settings })]).toEqual([
    'Retain',
    'Retain',
    'Delete',
  ]);
});

test('the days count from the start if the volume was taken back and released again', async () => {
  await policyAfter(6);
  model.merge(VOLUME, { spec: { claimRef: { uid: 'next-claim' } } });
  expect([await policyAfter(6), await policyAfter(1)]).toEqual(['Retain', 'Delete']);
});

test.each<[string, () => unknown]>([
  ['that is being taken back', () => model.merge(`${VOLUME}/status`, { status: { phase: 'Available' } })],
  ['that an earlier release has kept', () => model.merge(VOLUME, { metadata: { labels: null } })],
  ['whose class retains it', () => model.merge(VOLUME, { metadata: { annotations: { 'quorate.io/reclaim-policy': null } } })],
  ['that another application has used since', () => model.merge(VOLUME, { spec: { claimRef: { name: 'postgres' } } })],
  ['whose cluster exists', () => createCluster({ adoptClusterId: ID })],
])('a volume %s stays', async (_which, prepare) => {
  prepare();
  expect(await policyAfter(100)).toBe('Retain');
});

test('a new cluster with the same name does not keep it', async () => {
  createCluster({});
  expect(await policyAfter(7)).toBe('Delete');
});

test('the installation that kept a volume stays in charge of it, although it no longer watches the namespace', async () => {
  const settings = { watchNamespaces: ['other'] };
  expect(await policyAfter(7, { settings, operatorName: 'quorate/two' })).toBe('Retain');
  expect(await policyAfter(7, { settings })).toBe('Delete');
});

test('another installation only takes over once the first has stopped', async () => {
  model.namespace('quorate');
  const lease = {
    metadata: { name: 'one' },
    spec: { renewTime: new Date(model.clock.wallMs()).toISOString().replace('Z', '000Z') },
  };
  model.call('POST', '/apis/coordination.k8s.io/v1/namespaces/quorate/leases', lease);
  const other = { settings: { watchNamespaces: null, releasedVolumeDays: 0 }, operatorName: 'quorate/two' };
  expect(await policyAfter(0, other)).toBe('Retain');
  await model.clock.advance(DAY_MS);
  expect(await policyAfter(0, other)).toBe('Delete');
});

test('only the deletion of its own claim frees a volume', async () => {
  await giveBackWithClaim(world, 'kept', 'claim-that-names-it', signal);
  expect(policy()).toBe('Retain');
  await giveBackWithClaim(world, 'kept', 'claim', signal);
  expect(policy()).toBe('Delete');
});

test('the operator waits until Kubernetes releases the volume of a deleted claim, and starts its days then', async () => {
  model.merge(`${VOLUME}/status`, { status: { phase: 'Bound' } });
  expect(await followRelease(world, 'kept', 'earlier-claim', signal)).toEqual({ requeueAfterMs: null });
  expect(await followRelease(world, 'kept', 'claim', signal)).toEqual({ requeueAfterMs: 1000 });
  model.merge(`${VOLUME}/status`, { status: { phase: 'Released' } });
  expect(await followRelease(world, 'kept', 'claim', signal)).toEqual({ requeueAfterMs: null });
  await model.clock.advance(7 * DAY_MS);
  await sweepReleasedVolumes(world, signal);
  expect(policy()).toBe('Delete');
});

test('a sweep fails if it could not write a volume, so that it is retried soon', async () => {
  const conflict = errorOfResponse('a patch', 409, { kind: 'Status', reason: 'Conflict' }, null);
  jest.spyOn(world.api, 'mergePatch').mockRejectedValueOnce(conflict);
  await expect(sweepReleasedVolumes(world, signal)).rejects.toBe(conflict);
});
