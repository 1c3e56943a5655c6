/** Manifests and clusters of version 0.1.0. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { JsonObject } from '../../../src/base/json.ts';
import { GitOpsModel, ORDERS } from '../../support/gitops-model.ts';
import { field } from '../../support/model-api.ts';

const CORE = '/api/v1/namespaces/shop';
const SET = '/apis/apps/v1/namespaces/shop/statefulsets/orders-shard-0';

let model: GitOpsModel;
const uidsOf = (plural: string) => model.get(`${CORE}/${plural}`).items.map(({ metadata }) => metadata.uid);
const environment = () => field(model.get(SET), 'spec.template.spec.containers.0.env') as readonly JsonObject[];

beforeEach(() => {
  model = new GitOpsModel();
});

afterEach(() => model.stop());

test('the earlier names of limits, and a memory limit of 256Mi, still work', async () => {
  model.run('operator');
  const podTemplate = { spec: { resources: { limits: { memory: '256Mi' } } } };
  expect(() => model.sync({ version: '0.1.0', limits: { maxDataBytes: '200Mi' }, podTemplate })).toThrow('at most 40%');
  await model.deploy({ replicas: 1, limits: { maxDataBytes: '50M', maxClients: 7 }, podTemplate });
  expect(environment()).toContainEqual({ name: 'QUORATE_LIMITS_DATA_BYTES_MAX', value: '50000000' });
  expect(environment()).toContainEqual({ name: 'QUORATE_LIMITS_CLIENTS_MAX', value: '7' });
});

/** Leaves what the operator of version 0.1.0 would have: its variables in the template and the pods, and its fields in the status. */
async function createOldCluster(): Promise<void> {
  const first = model.run('operator');
  await model.deploy();
  await first.stop();
  const { spec } = model.get(SET);
  const text = JSON.stringify(spec).replace('QUORATE_PEERS', 'QUORATE_PEER_HOST_TEMPLATE');
  const { apiVersion, kind, metadata } = model.get(SET);
  const { name, labels, ownerReferences } = metadata;
  const old = { apiVersion, kind, metadata: { name, labels, ownerReferences }, spec: JSON.parse(text) } as JsonObject;
  model.apply(SET, old, 'quorate-operator', true);
  for (const pod of model.podNames()) model.call('DELETE', `${CORE}/pods/${pod}`);
  await model.clock.advance(20_000);
  const { bootstrap, retainedVolumes = [] } = model.status;
  const keptVolumes = retainedVolumes.map((kept) => ({ ...kept, reclaimPolicy: 'Delete' }));
  const status = { founding: bootstrap, keptVolumes, bootstrap: null, retainedVolumes: null, lastHealthyTemplate: null };
  model.merge(`${ORDERS}/status`, JSON.parse(JSON.stringify({ status })) as JsonObject);
  for (const { volume } of keptVolumes) model.merge(`/api/v1/persistentvolumes/${volume}`, { metadata: { annotations: null } });
}

test('its running members are left alone, and it is taken over after a full stop', async () => {
  await createOldCluster();
  const { clusterId, generation, configuration, founding, keptVolumes = [] } = model.status;
  const [pods, claims, secrets, { spec }] = [uidsOf('pods'), uidsOf('persistentvolumeclaims'), uidsOf('secrets'), model.get(SET)];
  model.run('new operator');
  model.sync({ version: '0.1.1' });
  await model.untilReason('Stalled', 'UpgradeRequired');
  await model.clock.advance(30_000);
  expect([uidsOf('pods'), model.get(SET).spec]).toEqual([pods, spec]);
  expect([model.status.bootstrap, model.status.founding, model.status.keptVolumes]).toEqual([founding, undefined, undefined]);
  expect(model.status.retainedVolumes?.map(({ volume }) => volume)).toEqual(keptVolumes.map(({ volume }) => volume));
  const { annotations } = model.get(`/api/v1/persistentvolumes/${keptVolumes[0]!.volume}`).metadata;
  expect(annotations).toMatchObject({ 'quorate.io/reclaim-policy': 'Delete' });

  model.sync({ hibernate: true });
  await model.until('the pods are gone', () => model.podNames().length === 0);
  // Without a new version, the old members start again.
  model.sync({});
  await model.until('the pods are back', () => model.podNames().length === 3);
  expect(model.get(SET).spec).toEqual(spec);

  model.sync({ hibernate: true });
  await model.until('the pods are gone', () => model.podNames().length === 0);
  await model.deploy({ version: '0.1.1' });
  expect(model.status).toMatchObject({ phase: 'Ready', version: '0.1.1', clusterId, generation, configuration });
  expect(environment().map(({ name }) => name)).not.toContain('QUORATE_PEER_HOST_TEMPLATE');
  expect([uidsOf('persistentvolumeclaims'), uidsOf('secrets')]).toEqual([claims, secrets]);
});
