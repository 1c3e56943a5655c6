import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { clusters, OperatorModel } from '../../../support/operator-model.ts';

const orders = {
  apiVersion: 'quorate.io/v1alpha1',
  kind: 'StorageCluster',
  metadata: { name: 'orders' },
  spec: { version: '0.2.0' },
};
let model: OperatorModel;
beforeEach(() => void (model = new OperatorModel()));
afterEach(() => model.stop());

/** Returns how often the operator tried to give the volumes back. */
async function deleteCluster(failures: number, afterwards = (): unknown => null): Promise<number> {
  let [reconciles, attempts] = [0, 0];
  const done = async () => ({ requeueAfterMs: null });
  model.run('operator', undefined, {
    around: () => ({
      reconcile: () => done().finally(() => (reconciles += 1)),
      retainVolumes: done,
      giveVolumesBack: async () => {
        attempts += 1;
        if (attempts <= failures) throw new Error('the API server is unavailable');
      },
    }),
  });
  model.call('POST', clusters, orders);
  await model.until('the operator knows the cluster', () => reconciles > 0);
  model.call('DELETE', `${clusters}/orders`);
  await model.until('the first attempt', () => attempts > 0);
  afterwards();
  for (let second = 0; second < 40; second += 1) await model.clock.advance(1000);
  return attempts;
}

test('the volumes of a deleted cluster get their reclaim policy back, even if calls fail at first', async () => {
  expect(await deleteCluster(2)).toBe(3);
});

test('the operator gives up after ten attempts', async () => {
  expect(await deleteCluster(Infinity)).toBe(10);
});

test('it stops trying when a new cluster has the same name, because that may use the volumes', async () => {
  expect(await deleteCluster(Infinity, () => model.call('POST', clusters, orders))).toBe(1);
});
