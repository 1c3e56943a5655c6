/** Trouble with archivers or caches must not keep the operator from managing members and protecting their volumes. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { refuse } from '../../../src/base/result.ts';
import type { KubernetesTransport } from '../../../src/system/kubernetes/api.ts';
import { KubernetesApiError } from '../../../src/system/kubernetes/errors.ts';
import { field } from '../../support/model-api.ts';
import { CLAIMS, PODS, SETS, ShardedModel, SHARDS } from './shards/sharded-model.ts';

const WAIT_MS = 120_000;
const archivers = { report: async () => refuse('no pod') };

let model: ShardedModel;
beforeEach(() => {
  model = new ShardedModel();
});
afterEach(() => model.stop());

test('an operator without permissions for Deployments removes a shard', async () => {
  const forbidden = new KubernetesApiError({ kind: 'forbidden', status: 403, reason: 'Forbidden', message: 'forbidden' });
  const denying = (transport: KubernetesTransport): KubernetesTransport => ({
    watch: (request) => (request.resource.plural === 'deployments' ? Promise.reject(forbidden) : transport.watch(request)),
    request: (request) => (request.resource.plural === 'deployments' ? Promise.reject(forbidden) : transport.request(request)),
  });
  model.run('one', denying, { archivers });
  model.create({ replicas: 1, shards: 2 });
  await model.untilReconciled();
  model.change({ shards: 1 });
  await model.until('the shard is gone', () => model.names(SHARDS).length === 0, WAIT_MS);
  await model.untilReconciled();
});

test('a StatefulSet from which no archiver can be rendered is still repaired', async () => {
  const [set, archiver] = [`${SETS}/orders-shard-0`, '/apis/apps/v1/namespaces/shop/deployments/orders-archiver'];
  model.run('one', undefined, { archivers });
  model.create({ replicas: 1, backup: { storage: { volume: { claimName: 'archive' } } } });
  await model.until('the archiver exists', () => model.exists(archiver));
  model.merge(set, { spec: { template: { spec: { containers: [{ name: 'renamed', image: 'other' }] } } } });
  const containers = (): string => JSON.stringify(field(model.get(set), 'spec.template.spec.containers'));
  await model.until('the container is back', () => containers().includes('"name":"node"'), WAIT_MS);
  expect(model.condition('Ready')).not.toContain('ReconcileFailed');
});

test('the volume of a deleted claim is kept at once, even if the cache lacks its pod', async () => {
  let isLagging = false;
  const lagging = (transport: KubernetesTransport): KubernetesTransport => ({
    request: (request) => transport.request(request),
    async watch(request) {
      const events = await transport.watch(request);
      return (async function* () {
        for await (const event of events)
          if (!isLagging || request.resource.plural !== 'pods' || event.type === 'DELETED') yield event;
      })();
    },
  });
  model.run('one', lagging, {
    // A reconcile can be busy for seconds.
    around: (reconciler) => ({
      ...reconciler,
      reconcile: async (key, signal) => (isLagging ? { requeueAfterMs: null } : reconciler.reconcile(key, signal)),
    }),
  });
  model.create({ replicas: 1, storage: { retention: { whenDeleted: 'Delete' } } });
  await model.untilReconciled();
  const [claim, before] = [`${CLAIMS}/data-orders-shard-0-0`, model.podUids(0)];
  const volume = `/api/v1/persistentvolumes/${String(field(model.get(claim), 'spec.volumeName'))}`;
  isLagging = true;
  model.call('DELETE', `${PODS}/orders-shard-0-0`);
  await model.until('the pod is replaced', () => model.podUids(0).some((uid) => !before.includes(uid)));
  await model.clock.advance(5000);
  model.call('DELETE', claim);
  await model.clock.advance(1000);
  expect(field(model.get(volume), 'spec.persistentVolumeReclaimPolicy')).toBe('Retain');
});
