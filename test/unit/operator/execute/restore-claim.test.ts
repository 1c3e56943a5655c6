/** When a claim was deleted, the operator creates a new one for its volume. Tested against the model of the API server. */
import { beforeEach, expect, test } from '@jest/globals';
import type { RetainedVolume } from '../../../../src/api/storage-cluster.ts';
import { ModelTransport } from '../../../../src/devcluster/model-transport.ts';
import { ADMIN } from '../../../../src/devcluster/model/request.ts';
import { KubernetesClient } from '../../../../src/system/kubernetes/client.ts';
import { restoreClaim } from '../../../../src/operator/execute/volumes.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { ModelFixture } from '../../../support/model-api.ts';
import { CLUSTER_ID, clusterOf, idOf, nameOf } from '../../../support/operator-observation.ts';
import { firstShard } from '../../../../src/operator/shard.ts';

const VOLUME = '/api/v1/persistentvolumes/volume-0';
const CLAIMS = '/api/v1/namespaces/shop/persistentvolumeclaims';
const CLAIM = `${CLAIMS}/data-${nameOf(0)}`;
const kept: RetainedVolume = { volume: 'volume-0', member: nameOf(0), memberId: idOf(0) };
const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: `data-${nameOf(0)}`, uid: 'old' };

let model: ModelFixture;
beforeEach(() => {
  model = new ModelFixture();
  model.namespace('shop');
});

function volumeReservedFor(reference: object | null, storage = '10Gi'): void {
  const spec = {
    capacity: { storage },
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'fast',
    persistentVolumeReclaimPolicy: 'Retain',
    hostPath: { path: '/disks/0' },
    ...(reference === null ? {} : { claimRef: reference }),
  };
  model.call('POST', '/api/v1/persistentvolumes', {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'volume-0' },
    spec,
  });
}

async function restored(): Promise<boolean> {
  const transport = new ModelTransport({ api: model.api, user: ADMIN, userAgent: 'test/1' });
  const api = new KubernetesClient({ transport, clock: model.clock, random: new SeededRandom(1) });
  const step = { type: 'restore-claim', kept, clusterId: CLUSTER_ID, because: 'S9' } as const;
  return restoreClaim(api, firstShard(clusterOf()), step, new AbortController().signal);
}

test.each([
  ['still names the deleted claim', claimRef],
  ['names no claim, because someone removed the reference', null],
])('the new claim requests its volume, which %s', async (_which, reference) => {
  volumeReservedFor(reference);
  expect(await restored()).toBe(true);
  expect(model.get(CLAIM).spec).toMatchObject({
    volumeName: 'volume-0',
    storageClassName: 'fast',
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '10Gi' } },
  });
  const { uid, ...reserved } = claimRef;
  expect(uid).toBe('old');
  expect(model.get(VOLUME).spec.claimRef).toEqual(reserved);
});

test.each([
  ['1Ti', '10Gi'],
  ['5Gi', '5Gi'],
])(
  'for a volume of %s, the new claim requests %s, because a quota may not allow more than storage.size',
  async (capacity, requested) => {
    volumeReservedFor(claimRef, capacity);
    expect(await restored()).toBe(true);
    expect(model.get(CLAIM).spec).toMatchObject({ resources: { requests: { storage: requested } } });
  },
);

test('a volume that another claim uses is left alone', async () => {
  volumeReservedFor({ ...claimRef, name: 'reports' });
  expect(await restored()).toBe(false);
  expect(model.get(VOLUME).spec.claimRef).toMatchObject({ name: 'reports', uid: 'old' });
  expect(model.names(CLAIMS)).toEqual([]);
});

test('a claim that exists again keeps its volume', async () => {
  volumeReservedFor(claimRef);
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Gi' } }, volumeName: 'volume-0' };
  model.call('POST', CLAIMS, { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: claimRef.name }, spec });
  expect(await restored()).toBe(true);
  expect(model.get(VOLUME).spec.claimRef).toMatchObject({ uid: 'old' });
});
