/** Volumes that the operator keeps get their reclaim policy back. Tested against the model of the API server. */
import { beforeEach, describe, expect, test } from '@jest/globals';
import type { StorageClusterSpecInput } from '../../../../src/api/storage-cluster.ts';
import { ModelTransport } from '../../../../src/devcluster/model-transport.ts';
import { ADMIN } from '../../../../src/devcluster/model/request.ts';
import { KubernetesClient } from '../../../../src/system/kubernetes/client.ts';
import { retainVolume, restoreReclaimPolicy } from '../../../../src/operator/execute/reclaim-policy.ts';
import { carryOutOnClaim, giveVolumesBack } from '../../../../src/operator/execute/volumes.ts';
import { firstShard } from '../../../../src/operator/shard.ts';
import { VolumesCache } from '../../../../src/operator/observe/volumes.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { ModelFixture } from '../../../support/model-api.ts';
import { clusterOf, idOf, nameOf } from '../../../support/operator-observation.ts';

const VOLUMES = '/api/v1/persistentvolumes';
const CLAIMS = '/api/v1/namespaces/shop/persistentvolumeclaims';
const { signal } = new AbortController();

let model: ModelFixture;
let api: KubernetesClient;
beforeEach(() => {
  model = new ModelFixture();
  model.namespace('shop');
  const transport = new ModelTransport({ api: model.api, user: ADMIN, userAgent: 'test/1' });
  api = new KubernetesClient({ transport, clock: model.clock, random: new SeededRandom(1) });
});

/** The volume of this member, with its claim. */
function volumeOf(ordinal: number, persistentVolumeReclaimPolicy = 'Delete'): string {
  const name = `volume-${ordinal}`;
  const claim = `data-${nameOf(ordinal)}`;
  const accessModes = ['ReadWriteOnce'];
  const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: claim };
  model.call('POST', VOLUMES, {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: { capacity: { storage: '1Gi' }, accessModes, hostPath: { path: '/disk' }, persistentVolumeReclaimPolicy, claimRef },
  });
  model.call('POST', CLAIMS, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: claim, labels: { 'quorate.io/cluster': 'orders' }, finalizers: ['kubernetes.io/pvc-protection'] },
    spec: { accessModes, resources: { requests: { storage: '1Gi' } }, volumeName: name },
  });
  return name;
}

const shard = firstShard(clusterOf());
const world = () => ({ api, clock: model.clock, volumes: new VolumesCache() });
const policyOf = (name: string): unknown => model.get(`${VOLUMES}/${name}`).spec.persistentVolumeReclaimPolicy;
const keptOf = (ordinal: number) => ({ volume: `volume-${ordinal}`, member: nameOf(ordinal), memberId: idOf(ordinal) });
const deleted = (whenDeleted: 'Retain' | 'Delete', kept: readonly number[]) => {
  const spec: StorageClusterSpecInput = { storage: { size: '1Gi', retention: { whenDeleted } } };
  const cluster = clusterOf(spec, { retainedVolumes: kept.map(keptOf) });
  return { cluster, shards: [firstShard(cluster)] };
};

test('the original policy is restored, however often the volume was kept and whatever status says', async () => {
  const name = volumeOf(0);
  for (let times = 0; times < 2; times += 1) expect(await retainVolume(api, name, shard, signal)).toBe(true);
  expect(policyOf(name)).toBe('Retain');
  await restoreReclaimPolicy(api, clusterOf(), keptOf(0), signal);
  expect(policyOf(name)).toBe('Delete');
});

test.each([
  ['whose policy was Retain anyway', 'Retain', false],
  ['that is kept permanently', 'Delete', true],
])('a volume %s keeps the policy Retain', async (_which, policy, forGood) => {
  const name = volumeOf(0, policy);
  await retainVolume(api, name, shard, signal);
  await retainVolume(api, name, forGood ? null : shard, signal);
  await restoreReclaimPolicy(api, clusterOf(), keptOf(0), signal);
  expect(policyOf(name)).toBe('Retain');
});

test('a deleted cluster with whenDeleted Retain labels the volumes that an earlier release has kept, so that they expire', async () => {
  const path = `${VOLUMES}/${volumeOf(0, 'Retain')}`;
  model.merge(path, { metadata: { annotations: { 'quorate.io/reclaim-policy': 'Delete' } } });
  await giveVolumesBack(world(), deleted('Retain', [0]), signal);
  expect([policyOf('volume-0'), model.get(path).metadata.labels?.['quorate.io/kept-for']]).toEqual(['Retain', shard.clusterId]);
});

test.each([
  ['can expire if the status records it', [keptOf(0)], true],
  ['is kept for good otherwise', [], false],
])('the volume of a claim that the operator replaces %s', async (_how, recorded, expires) => {
  const [volumeName, claim] = [volumeOf(0), `data-${nameOf(0)}`];
  await retainVolume(api, volumeName, shard, signal);
  const { uid } = model.get(`${CLAIMS}/${claim}`).metadata;
  await carryOutOnClaim(
    api,
    shard,
    { type: 'delete-claim', claim, uid, volumeName, retainVolume: true, because: '' },
    recorded,
    signal,
  );
  const { labels = {} } = model.get(`${VOLUMES}/${volumeName}`).metadata;
  expect([policyOf(volumeName), 'quorate.io/kept-for' in labels]).toEqual(['Retain', expires]);
});

test('a deleted cluster with whenDeleted Delete keeps no volume, whether its claim is terminating or gone', async () => {
  for (const ordinal of [0, 1]) await retainVolume(api, volumeOf(ordinal), shard, signal);
  model.call('DELETE', `${CLAIMS}/data-${nameOf(0)}`);
  await giveVolumesBack(world(), deleted('Delete', [0, 1]), signal);
  expect([policyOf('volume-0'), policyOf('volume-1')]).toEqual(['Delete', 'Delete']);
});

describe('a cluster with whenDeleted Delete is deleted while its StatefulSet creates a claim for a new member', () => {
  const SETS = '/apis/apps/v1/namespaces/shop/statefulsets';
  const cluster = deleted('Delete', []);
  const owner = { apiVersion: 'quorate.io/v1alpha1', kind: 'StorageCluster', name: 'orders', uid: cluster.cluster.metadata.uid };
  const createSet = (ownerReferences: readonly object[]): void => {
    const labels = { app: 'orders' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'node', image: 'node' }] } };
    const metadata = { name: 'orders-shard-0', ownerReferences };
    const spec = { serviceName: 'orders', replicas: 0, selector: { matchLabels: labels }, template };
    model.call('POST', SETS, { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec });
  };
  const isLeft = (): boolean => model.get(`${CLAIMS}/data-${nameOf(0)}`).metadata.deletionTimestamp === undefined;

  test('the claim is deleted, once Kubernetes has deleted the StatefulSet', async () => {
    volumeOf(0);
    createSet([owner]);
    const done = giveVolumesBack(world(), cluster, signal);
    await model.clock.advance(3000);
    expect(isLeft()).toBe(true);
    model.call('DELETE', `${SETS}/orders-shard-0`);
    await model.clock.advance(3000);
    await done;
    expect(isLeft()).toBe(false);
  });

  test('the claim is kept if the StatefulSet is kept, too', async () => {
    volumeOf(0);
    createSet([]);
    await giveVolumesBack(world(), cluster, signal);
    expect(isLeft()).toBe(true);
  });
});
