/** What becomes of the volumes after their cluster or its namespace is deleted (S9), on the model of Kubernetes. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { errorOfResponse } from '../../../src/system/kubernetes/errors.ts';
import type { KubernetesTransport } from '../../../src/system/kubernetes/api.ts';
import { SWEEP_INTERVAL_MS } from '../../../src/operator/released-volumes.ts';
import { GitOpsModel, ORDERS } from '../../support/gitops-model.ts';
import { field } from '../../support/model-api.ts';
import type { RunChoices, RunningOperator } from '../../support/operator-model.ts';

const SHOP = '/api/v1/namespaces/shop';
const CLAIMS = `${SHOP}/persistentvolumeclaims`;
const VOLUMES = '/api/v1/persistentvolumes';
const KEPT = Array.from({ length: 3 }, () => 'Released Retain');
const AT_ONCE = { rendering: { releasedVolumeDays: 0 } };

let model: GitOpsModel;
beforeEach(() => void (model = new GitOpsModel()));
afterEach(() => model.stop());

const volumes = (): readonly string[] =>
  model
    .get(VOLUMES)
    .items.map((volume) => [field(volume, 'status.phase'), field(volume, 'spec.persistentVolumeReclaimPolicy')].join(' '));

async function deployed(
  choices: RunChoices = {},
  wrap?: (transport: KubernetesTransport) => KubernetesTransport,
): Promise<RunningOperator> {
  const operator = model.run('operator', wrap, choices);
  await model.deploy();
  await model.until('the volumes are protected', () => volumes().every((state) => state === 'Bound Retain'));
  return operator;
}

async function deleteNamespace(): Promise<void> {
  model.call('DELETE', SHOP);
  await model.until('the namespace is gone', () => !model.exists(SHOP));
  await model.clock.advance(5000);
}

async function deleteCluster(): Promise<void> {
  model.call('DELETE', ORDERS);
  await model.until('the pods are gone', () => model.podNames().length === 0);
  await model.clock.advance(5000);
}

const untilNoVolumes = (mostMs: number): Promise<void> =>
  model.until('the volumes are gone', () => volumes().length === 0, mostMs);

/** The operator's Role is deleted with the namespace. */
function limitedToShop(transport: KubernetesTransport): KubernetesTransport {
  const check = (namespace: string | null): void => {
    if (namespace === 'shop' && !model.exists(SHOP))
      throw errorOfResponse('a call', 403, { kind: 'Status', reason: 'Forbidden' }, null);
  };
  return {
    request: async (request) => (check(request.namespace), transport.request(request)),
    watch: async (request) => (check(request.namespace), transport.watch(request)),
  };
}

test('the volumes outlive the namespace, and a new cluster with the same name leaves them alone', async () => {
  await deployed();
  const [old, { clusterId }] = [model.names(VOLUMES), model.status];
  await deleteNamespace();
  expect(volumes()).toEqual(KEPT);
  model.namespace('shop');
  await model.deploy();
  expect(model.status.clusterId).not.toBe(clusterId);
  expect(model.names(`${VOLUMES}?labelSelector=quorate.io/kept-for=${clusterId}`)).toEqual(old);
  expect(volumes().filter((state) => !state.startsWith('Bound'))).toEqual(KEPT);
});

test('they also do if the cluster is deleted first, as GitOps tools do', async () => {
  await deployed();
  await deleteCluster();
  await deleteNamespace();
  expect(volumes()).toEqual(KEPT);
});

test('deleting the claims of a deleted cluster frees the storage at once', async () => {
  await deployed();
  await deleteCluster();
  for (const claim of model.names(CLAIMS)) model.call('DELETE', `${CLAIMS}/${claim}`);
  await untilNoVolumes(5000);
});

const startedDays = (): number =>
  model.get(VOLUMES).items.filter(({ metadata }) => metadata.annotations?.['quorate.io/released'] !== undefined).length;

test('the days of a volume start when its namespace is deleted, not at the next sweep', async () => {
  await deployed();
  await deleteNamespace();
  expect(startedDays()).toBe(3);
});

test('they also start at once if the claims are deleted beside a new cluster with the same name', async () => {
  await deployed();
  await deleteCluster();
  const claims = model.names(CLAIMS);
  const cluster = { apiVersion: 'quorate.io/v1alpha1', kind: 'StorageCluster', metadata: { name: 'orders' } };
  model.call('POST', ORDERS.replace(/\/orders$/, ''), { ...cluster, spec: { version: '0.1.0' } });
  await model.clock.advance(5000);
  for (const claim of claims) model.call('DELETE', `${CLAIMS}/${claim}`);
  await model.until('the days have started', () => startedDays() === 3, SWEEP_INTERVAL_MS / 10);
  expect(volumes().filter((state) => !state.startsWith('Bound'))).toEqual(KEPT);
});

test('with whenDeleted Delete, the volumes go with the namespace', async () => {
  await deployed();
  await model.deploy({ storage: { retention: { whenDeleted: 'Delete' } } });
  await deleteNamespace();
  expect(volumes()).toEqual([]);
});

test('a cluster that adopts the volumes with whenDeleted Delete gives them their own policy', async () => {
  await deployed();
  const { clusterId: adoptClusterId } = model.status;
  await deleteCluster();
  await model.deploy({ adoptClusterId, storage: { retention: { whenDeleted: 'Delete' } } });
  await model.until('they have it', () => volumes().every((state) => state === 'Bound Delete'), 15_000);
});

test('an operator that is limited to the namespace expires the volumes, even if it can never complete its caches', async () => {
  const choices = { ...AT_ONCE, namespaces: ['shop'] };
  const first = await deployed(choices, limitedToShop);
  await first.stop();
  await deleteNamespace();
  expect(volumes()).toEqual(KEPT);
  const { operator } = model.run('restarted', limitedToShop, choices);
  await untilNoVolumes(2 * SWEEP_INTERVAL_MS);
  expect(operator.synced).toBe(false);
});
