/** Sharded clusters after restores, failed updates and interrupted steps. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { SLOTS } from '../../../../src/base/slots.ts';
import { field } from '../../../support/model-api.ts';
import { ORDERS, SETS, ShardedModel, SHARDS } from './sharded-model.ts';

let model: ShardedModel;
beforeEach(() => {
  model = new ShardedModel();
});
afterEach(() => model.stop());

async function ready(spec: object): Promise<void> {
  model.run('one');
  model.create(spec);
  await model.untilReconciled();
}

/** Returns the cluster ID. */
async function deleteCluster(): Promise<string | undefined> {
  const { clusterId } = model.status();
  model.call('DELETE', ORDERS);
  await model.until('it is gone', () => model.podNames().length + model.names(SHARDS).length === 0);
  return clusterId;
}

test('S25: a shard is not deleted before it has answered, even if another one claims all slots', async () => {
  await ready({ shards: 2 });
  const adoptClusterId = await deleteCluster();
  for (const shard of model.nodes.slots.shards.values())
    if (shard.number === 0) Object.assign(shard, { owned: [{ first: 0, last: SLOTS - 1, epoch: 0 }], directory: null });
  model.create({ adoptClusterId });
  await model.until('the second shard runs', () => model.slots().length === 2);
});

test('an update that was rolled back in one shard leaves the templates of all shards', async () => {
  await ready({ shards: 2 });
  model.change({ version: '9.9.9' });
  await model.until('it is rolled back', () => model.condition('Updated') === 'False RolledBack');
  const imageOf = (shard: number): unknown =>
    field(model.get(`${SETS}/orders-shard-${shard}`), 'spec.template.spec.containers.0.image');
  await model.until('both have the old image', () => [0, 1].every((shard) => String(imageOf(shard)).endsWith(':0.1.0')));
  model.change({ version: '0.1.0' });
  await model.untilReconciled();
});

test('a shard is removed even if its pods have lost their StatefulSet', async () => {
  await ready({ shards: 2, replicas: 1 });
  model.api.store.onChange(({ object }) => {
    if (field(object, 'spec.removing') !== true || !model.exists(`${SETS}/orders-shard-1`)) return;
    queueMicrotask(() => model.call('DELETE', `${SETS}/orders-shard-1?propagationPolicy=Orphan`));
  });
  model.change({ shards: 1 });
  await model.untilReconciled();
  expect([model.podNames(), model.names(SHARDS)]).toEqual([['orders-shard-0-0'], []]);
});

test('shards that autoscaling has added stay when their volumes are adopted', async () => {
  const spec = { replicas: 1, autoscale: { shardsMax: 2 } };
  await ready(spec);
  model.nodes.usage = { dataBytes: 200 * 1024 * 1024 };
  await model.until('there are two shards', () => model.slots().length === 2);
  await model.untilReconciled();
  model.nodes.usage = {};
  model.create({ ...spec, adoptClusterId: await deleteCluster() });
  await model.until('the decision is back', () => model.status().autoscale?.shards === 2);
  await model.untilReconciled();
  expect(model.slots()).toHaveLength(2);
});
