/** `spec.autoscale`: the production operator on the model of Kubernetes, with members that report their data. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { field } from '../../support/model-api.ts';
import { CLAIMS, ORDERS, SETS, ShardedModel } from './shards/sharded-model.ts';

const MIB = 1024 * 1024;
const GIB = 1024 * MIB;
const storageGrowthTimes = expect.any(Array);

let model: ShardedModel;
beforeEach(() => {
  model = new ShardedModel();
});
afterEach(() => model.stop());

async function ready(autoscale: object): Promise<void> {
  model.run('one');
  model.create({ replicas: 1, storage: { size: '1Gi' }, autoscale });
  await model.untilReconciled();
}

function memory(): unknown {
  return field(model.get(`${SETS}/orders-shard-0`), 'spec.template.spec.containers.0.resources.limits.memory');
}

function claimSize(): unknown {
  return field(model.get(`${CLAIMS}/data-orders-shard-0-0`), 'spec.resources.requests.storage');
}

function count(reason: string): number {
  return model.eventReasons().filter((each) => each === reason).length;
}

test('the memory grows once with the data, the volumes grow with it, and the spec stays as it is', async () => {
  await ready({ memoryMax: '4Gi', storageSizeMax: '10Gi' });
  model.nodes.usage = { dataBytes: 170 * MIB };
  await model.until('the memory has grown', () => memory() === '768Mi' && claimSize() === '1178Mi');
  await model.untilReconciled();
  expect([model.status().autoscale, count('Autoscaled')]).toEqual([
    { memory: '768Mi', storageSize: '1178Mi', storageGrowthTimes },
    1,
  ]);
  expect(field(model.get(ORDERS), 'metadata.generation')).toBe(1);

  model.change({ autoscale: { memoryMax: '600Mi' } });
  await model.until('the lower bound applies', () => memory() === '600Mi');
});

test('the memory grows only as far as the volumes have room for its data', async () => {
  await ready({ memoryMax: '4Gi' });
  model.nodes.usage = { dataBytes: 250 * MIB };
  await model.until('a warning', () => count('AutoscaleLimited') > 0);
  expect([model.status().autoscale, claimSize()]).toEqual([{ memory: '640Mi' }, '1Gi']);
});

test('the volumes of members that use more than 40% of their memory grow for that share', async () => {
  model.run('one');
  const podTemplate = { spec: { resources: { limits: { memory: '2Gi' } } } };
  model.create({ replicas: 1, storage: { size: '4Gi' }, podTemplate, autoscale: { memoryMax: '3Gi', storageSizeMax: '20Gi' } });
  await model.untilReconciled();
  model.nodes.usage = { dataBytes: 1100 * MIB, dataBytesMax: 1280 * MIB };
  await model.until('the memory has grown', () => memory() === '3Gi');
  expect(model.status().autoscale).toEqual({ memory: '3Gi', storageSize: '6400Mi', storageGrowthTimes });
});

test('if the volume limits the data, only the volumes grow for it, and then shards are added', async () => {
  await ready({ memoryMax: '4Gi', storageSizeMax: '2Gi', shardsMax: 2 });
  model.nodes.usage = { dataBytes: 340 * MIB, dataBytesMax: 420 * MIB, isLimitedByVolume: true };
  await model.until('the claim has grown', () => claimSize() === '1536Mi');
  await model.untilReconciled();
  expect(model.status().autoscale).toEqual({ storageSize: '1536Mi', storageGrowthTimes });
  model.nodes.usage = { dataBytes: 700 * MIB, dataBytesMax: 840 * MIB, isLimitedByVolume: true };
  await model.until('there are two shards', () => model.slots().length === 2);
  await model.untilReconciled();
  expect(model.status().autoscale).toEqual({ storageSize: '2Gi', storageGrowthTimes, shards: 2 });
});

test('full volumes grow up to their bound, and not again while they are being resized', async () => {
  await ready({ storageSizeMax: '2Gi' });
  model.nodes.usage = { diskTotalBytes: GIB, diskFreeBytes: 100 * MIB };
  await model.until('the claim has grown', () => claimSize() === '1536Mi');
  await model.untilReconciled();
  expect(model.status().autoscale).toEqual({ storageSize: '1536Mi', storageGrowthTimes });
  model.nodes.usage = { diskTotalBytes: 1.5 * GIB, diskFreeBytes: 0 };
  await model.until('the claim has its bound', () => claimSize() === '2Gi');
  model.nodes.usage = { diskTotalBytes: 2 * GIB, diskFreeBytes: 0 };
  await model.until('a warning', () => count('AutoscaleLimited') > 0);
});

test('shards are added up to their bound if the memory cannot grow', async () => {
  await ready({ shardsMax: 3 });
  // Every shard reports this much, however many there are.
  model.nodes.usage = { dataBytes: 170 * MIB };
  await model.until('there are three shards', () => model.slots().length === 3 && count('AutoscaleLimited') > 0);
  await model.untilReconciled();
  expect(model.status()).toMatchObject({ autoscale: { shards: 3 }, sharding: { shards: 3, slotsLeft: 0 } });
});

test('no shard is added after clients have sent commands with keys in different slots', async () => {
  await ready({ shardsMax: 3 });
  model.node('orders-shard-0-0').crossSlotCommands = 1;
  model.nodes.usage = { dataBytes: 170 * MIB };
  await model.until('a warning', () => count('AutoscaleLimited') > 0);
  expect([model.status().autoscale, model.slots().length]).toEqual([undefined, 1]);
});
