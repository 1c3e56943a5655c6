/** examples/production.yaml on the model of Kubernetes, which checks it against the schemas and rules of the CRDs. */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { load, loadAll } from 'js-yaml';
import { EMPTY_ARCHIVE_CODE } from '../../../src/api/archiver-calls.ts';
import type { JsonObject } from '../../../src/base/json.ts';
import { succeed } from '../../../src/base/result.ts';
import type { PodTemplateSpec } from '../../../src/system/kubernetes/objects.ts';
import { archiverDeployment } from '../../../src/operator/render/archiver.ts';
import { podTemplate } from '../../../src/operator/render/pod-template.ts';
import { firstShard } from '../../../src/operator/shard.ts';
import { healthy } from '../../support/operator-observation.ts';
import { GitOpsModel, ORDERS } from '../../support/gitops-model.ts';
import { field } from '../../support/model-api.ts';

const CORE = '/api/v1/namespaces/shop';
const ZONE = 'topology.kubernetes.io/zone';
const ZONES = ['a', 'a', 'a', 'b', 'c'];
const [cluster, schedule] = loadAll(readFileSync('examples/production.yaml', 'utf8')) as [JsonObject, JsonObject];

let model: GitOpsModel;
let nodes: readonly string[];

beforeEach(() => {
  model = new GitOpsModel({ machines: ZONES.length });
  for (const plural of ['backups', 'scheduledbackups']) {
    const definition = load(readFileSync(`crds/quorate.io_${plural}.yaml`, 'utf8'));
    model.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
  }
  nodes = model.names('/api/v1/nodes').map((name) => `/api/v1/nodes/${name}`);
  for (const [at, zone] of ZONES.entries()) model.merge(nodes[at]!, { metadata: { labels: { [ZONE]: zone } } });
  model.apply(ORDERS, cluster, 'git');
  model.apply('/apis/quorate.io/v1alpha1/namespaces/shop/scheduledbackups/orders-nightly', schedule, 'git');
  // The model has its own versions of the members.
  model.merge(ORDERS, { spec: { version: '0.2.0' } });
  const empty = succeed({ task: 'restore' as const, problem: 'no backup', problemCode: EMPTY_ARCHIVE_CODE });
  const archiving = succeed({ task: 'archive' as const, problem: null, recoverable: { lastBackupTime: '2026-01-01T00:00:00Z' } });
  model.run('operator', undefined, { archivers: { report: async ({ status }) => (status?.clusterId ? archiving : empty) } });
});

afterEach(() => model.stop());

function zonesOfMembers(): readonly string[] {
  return model
    .get(`${CORE}/pods`)
    .items.filter(({ metadata }) => metadata.name.startsWith('orders-shard-'))
    .map(({ spec }) => field(spec, 'nodeName'))
    .map((node) => (typeof node === 'string' ? (ZONES[nodes.indexOf(`/api/v1/nodes/${node}`)] ?? node) : 'pending'))
    .toSorted();
}

test('the API server keeps every field of the manifest', () => {
  expect(model.get(ORDERS).spec).toMatchObject({ ...(field(cluster, 'spec') as object), version: '0.2.0' });
});

test('the limit that it suggests for a shared disk is accepted', () => {
  const [, dataBytesMax] = /# +dataBytesMax: (\w+)/.exec(readFileSync('examples/production.yaml', 'utf8')) ?? [];
  model.merge(ORDERS, { spec: { version: field(cluster, 'spec.version'), limits: { dataBytesMax } } });
  expect(field(model.get(ORDERS), 'spec.limits.dataBytesMax')).toMatch(/Gi$/);
});

test("the archiver's claim comes and goes with its pod, and is hidden from Velero", async () => {
  const { cluster: parsed } = healthy(3, { ...model.get(ORDERS).spec, version: '0.6.0' }).shard;
  const members: PodTemplateSpec = podTemplate(firstShard(parsed), { imageRepository: 'quorate' });
  const archiver = archiverDeployment({ ...parsed, status: { ...parsed.status, version: '0.6.0' } }, members, null);
  const spec = field(archiver, 'spec.template.spec');
  model.call('POST', `${CORE}/pods`, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'archiver' }, spec });
  const claim = `${CORE}/persistentvolumeclaims/archiver-data`;
  await model.until('the claim is bound', () => model.exists(claim) && field(model.get(claim), 'status.phase') === 'Bound');
  expect(model.get(claim).metadata.labels).toEqual({ 'velero.io/exclude-from-backup': 'true' });
  model.call('DELETE', `${CORE}/pods/archiver`);
  await model.until('the claim is gone', () => !model.exists(claim));
});

test('the cluster becomes Ready in three zones, and its pods and claims are hidden from Velero', async () => {
  await model.untilReason('Reconciling', 'Reconciled');
  expect(model.status).toMatchObject({ phase: 'Ready', ready: '3/3' });
  expect(zonesOfMembers()).toEqual(['a', 'b', 'c']);
  for (const plural of ['pods', 'persistentvolumeclaims', 'secrets']) {
    const labels = model.get(`${CORE}/${plural}`).items.map(({ metadata }) => metadata.labels?.['velero.io/exclude-from-backup']);
    expect(new Set(labels)).toEqual(new Set(['true']));
  }
});

test('a member whose zone has no room waits instead of sharing a zone', async () => {
  model.merge(nodes[ZONES.indexOf('c')]!, { spec: { unschedulable: true } });
  await model.until('there are three members', () => zonesOfMembers().length === 3);
  await model.clock.advance(15_000);
  expect(zonesOfMembers()).toEqual(['a', 'b', 'pending']);
});
