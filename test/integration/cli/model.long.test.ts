/**
 * `kubectl quorate` against the Kubernetes model and the production operator, with real defaults, schemas and controllers.
 */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { scheduledBackupDefinition } from '../../../src/api/backup-definitions.ts';
import type { ClusterView } from '../../../src/tools/inspect/view/cluster-view.ts';
import { ApiHttpServer } from '../../../src/devcluster/http/server.ts';
import { KubeconfigFile, runQuorate } from '../../support/command-line.ts';
import type { Ran } from '../../support/command-line.ts';
import { clusters, OperatorModel } from '../../support/operator-model.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { refuse } from '../../../src/base/result.ts';
import type { ExplainView } from '../../../src/tools/inspect/view/explain-text.ts';

let model: OperatorModel;
let operator: ReturnType<OperatorModel['run']>;
let server: ApiHttpServer;
let origin: string;
let kubeconfig: KubeconfigFile;

beforeEach(async () => {
  model = new OperatorModel();
  operator = model.run('one');
  const metadata = { name: 'orders', namespace: 'shop' };
  const body = { apiVersion: 'quorate.io/v1alpha1', kind: 'StorageCluster', metadata, spec: { version: '0.1.0', replicas: 3 } };
  model.apply(`${clusters}/orders`, body, 'kubectl');
  await model.untilReady(3);
  server = new ApiHttpServer({ api: model.api, clock: model.clock });
  origin = `http://127.0.0.1:${await server.listen(0)}`;
  kubeconfig = new KubeconfigFile(origin);
});

afterEach(async () => {
  await server.close();
  await model.stop();
  kubeconfig.remove();
});

/** Timers run in real time; the wall clock is the model's. */
function run(...words: string[]): Promise<Ran> {
  const clock = { ...systemClock, wallMs: () => model.clock.wallMs() };
  return runQuorate(words, { env: kubeconfig.env, clock, program: 'kubectl quorate' });
}

test('status shows the cluster, and Unknown if its status is older than ten minutes', async () => {
  const status = async (): Promise<ClusterView> => {
    const { code, out, err } = await run('status', 'orders', '-o', 'json');
    expect({ code, err }).toEqual({ code: 0, err: '' });
    return JSON.parse(out) as ClusterView;
  };
  const ready = await status();
  expect(ready).toMatchObject({ phase: 'Ready', ready: '3/3', quorum: '3/3', version: '0.1.0', blockedBy: [], stale: false });
  expect(ready.members.map(({ role, lag }) => [role, lag]).sort()).toEqual([
    ['Follower', 0],
    ['Follower', 0],
    ['Leader', 0],
  ]);
  expect(ready.conditions).toContainEqual(expect.objectContaining({ type: 'Ready', status: 'True', reason: 'AllMembersReady' }));
  await operator.stop();
  await model.clock.advance(660_000);
  expect(await status()).toMatchObject({ phase: 'Unknown', leader: null, stale: true });
});

test('explain plans no changes to an idle cluster, although the API server added defaults', async () => {
  const { code, out } = await run('explain', 'orders', '-o', 'json');
  expect(code).toBe(0);
  const view = JSON.parse(out) as { source: string; unseen: string[]; steps: { type: string; because: string }[] };
  expect(view).toMatchObject({ source: 'planned', unseen: [] });
  expect(view.steps.filter(({ type }) => /^(apply|create|delete)-(child|secret|stateful-set)$/.test(type))).toEqual([]);
});

test('explain shows what the operator will do for users', async () => {
  await operator.stop();
  expect((await run('explain', 'orders')).out).not.toContain('Secret');
  model.merge(`${clusters}/orders`, { spec: { users: [{ name: 'cart', rules: '+@read' }] } });
  expect((await run('explain', 'orders')).out).toContain('Secret orders-password-cart is missing');
});

async function explained(): Promise<{ readonly steps: readonly string[]; readonly later: readonly string[] }> {
  const view = JSON.parse((await run('explain', 'orders', '-o', 'json')).out) as ExplainView;
  expect(view.unseen).toEqual([]);
  return { steps: view.steps.map(({ does }) => does), later: view.later.map(({ does }) => does) };
}

test('explain shows the steps for an archiver and a link, until the operator has executed them', async () => {
  await operator.stop();
  const sites = { self: 'east', primary: 'east', peer: { address: 'orders-link.west.svc:7948' }, keySecret: 'site-key' };
  model.merge(`${clusters}/orders`, { spec: { sites, backup: { storage: { volume: { claimName: 'archive' } } } } });
  const companionSteps = async (): Promise<readonly string[]> =>
    (await explained()).steps.filter((step) => /-(link|archiver)$/.test(step));
  expect(await companionSteps()).toEqual([
    'apply NetworkPolicy orders-link',
    'apply Service orders-link',
    'apply Deployment orders-link',
    'apply NetworkPolicy orders-archiver',
    'apply Deployment orders-archiver',
  ]);
  model.run('two', undefined, { archivers: { report: async () => refuse('no pod') } });
  await model.until('the archiver exists', () => model.exists('/apis/apps/v1/namespaces/shop/deployments/orders-archiver'));
  await model.clock.advance(2000);
  expect(await companionSteps()).toEqual([]);
});

test('explain shows what a restore in place will delete, before and after the operator has decided', async () => {
  await operator.stop();
  const orders = `${clusters}/orders`;
  const confirm = `${model.get(orders).metadata.uid}/1`;
  model.merge(orders, { spec: { backup: { storage: { volume: { claimName: 'archive' } } }, restoreInPlace: { confirm } } });
  const statefulSet = 'delete StatefulSet orders-shard-0';
  const claims = [0, 1, 2].map((ordinal) =>
    expect.stringMatching(`^delete PersistentVolumeClaim data-orders-shard-0-${ordinal}, but keep the volume pvc-`),
  );
  expect((await explained()).later).toEqual([statefulSet, ...claims]);
  expect((await run('explain', 'orders')).out).toMatch(/Later, these objects are deleted:\n +1\. delete StatefulSet/);
  model.merge(`${orders}/status`, { status: { restoreInPlace: { state: 'Deleting', request: 'a', confirm, point: {} } } });
  expect(await explained()).toEqual({ steps: [statefulSet], later: claims });
});

test('explain shows what the removal of a shard will delete, and the operator deletes just that', async () => {
  const orders = `${clusters}/orders`;
  model.merge(orders, { spec: { shards: 2, storage: { retention: { whenScaled: 'Delete' } } } });
  await model.untilReady(6);
  await operator.stop();
  model.merge(orders, { spec: { shards: 1 } });
  const { later } = await explained();
  expect(later).toContainEqual(
    expect.stringMatching(/^delete PersistentVolumeClaim data-orders-shard-1-0, and release the volume/),
  );
  const deleted: string[] = [];
  model.run('two', (transport) => ({
    watch: (request) => transport.watch(request),
    request(request) {
      if (request.verb === 'delete') deleted.push(`delete ${request.resource.kind} ${request.name}`);
      return transport.request(request);
    },
  }));
  await model.until('the shard is gone', () => !model.exists(`${clusters.replace('clusters', 'shards')}/orders-shard-1`));
  expect(deleted).toEqual(later.map((step) => step.split(',')[0]));
});

test('explain works with the Role that release 0.3.0 documented, and names what else it needs', async () => {
  const rules = [
    { apiGroups: ['quorate.io'], resources: ['storageclusters', 'storageshards'], verbs: ['get', 'list'] },
    { apiGroups: [''], resources: ['pods', 'persistentvolumeclaims'], verbs: ['list'] },
    { apiGroups: [''], resources: ['services', 'pods/proxy'], verbs: ['get'] },
    { apiGroups: ['apps'], resources: ['statefulsets'], verbs: ['get'] },
    { apiGroups: ['networking.k8s.io'], resources: ['networkpolicies'], verbs: ['get'] },
    { apiGroups: ['policy'], resources: ['poddisruptionbudgets'], verbs: ['get'] },
  ];
  const [apiGroup, name, orders] = ['rbac.authorization.k8s.io', 'quorate-user', `${clusters}/orders`];
  const create = (plural: string, fields: object) =>
    model.call('POST', `/apis/${apiGroup}/v1/namespaces/shop/${plural}`, {
      apiVersion: `${apiGroup}/v1`,
      metadata: { name },
      ...fields,
    });
  create('roles', { kind: 'Role', rules });
  create('rolebindings', {
    kind: 'RoleBinding',
    roleRef: { apiGroup, kind: 'Role', name },
    subjects: [{ apiGroup, kind: 'User', name }],
  });
  await server.close();
  kubeconfig.remove();
  server = new ApiHttpServer({ api: model.api, clock: model.clock, authorizes: true, userOf: () => ({ name, groups: [] }) });
  kubeconfig = new KubeconfigFile(`http://127.0.0.1:${await server.listen(0)}`);
  const expectExplained = async (source: string, missing: string): Promise<void> => {
    const { code, out, err } = await run('explain', 'orders', '-o', 'json');
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(JSON.parse(out)).toMatchObject({ source, unseen: expect.arrayContaining([expect.stringContaining(missing)]) });
  };
  const backup = { storage: { volume: { claimName: 'archive' } } };
  model.merge(orders, { spec: { backup } });
  await expectExplained('planned', '`list` on `deployments.apps`');
  model.merge(orders, { spec: { backup: null, shards: 2 } });
  await model.untilReady(6);
  await operator.stop();
  model.merge(orders, { spec: { shards: 1 } });
  await expectExplained('recorded', '`get` on `deployments.apps`');
  model.merge(orders, { spec: { backup, restoreInPlace: { confirm: `${model.get(orders).metadata.uid}/1` } } });
  await expectExplained('recorded', '`list` on `statefulsets.apps`');
});

test('explain shows that archiving has failed, although no step of the plan is blocked', async () => {
  model.merge(`${clusters}/orders`, { spec: { backup: { storage: { volume: { claimName: 'missing' } } } } });
  await model.until('archiving has failed', () => JSON.stringify(model.get(`${clusters}/orders`)).includes('ArchivingFailed'));
  expect((await run('explain', 'orders')).out).toMatch(/^shop\/orders +ArchivingFailed: /);
});

test('the table of schedules shows why one does not run', async () => {
  const schedules = clusters.replace('storageclusters', 'scheduledbackups');
  model.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', scheduledBackupDefinition());
  await model.until('the CRD is served', () => model.exists(schedules));
  const spec = { cluster: 'orders', schedule: 'nightly' };
  const body = { apiVersion: 'quorate.io/v1alpha1', kind: 'ScheduledBackup', metadata: { name: 'typo' }, spec };
  model.apply(`${schedules}/typo`, body, 'kubectl');
  const ready = {
    type: 'Ready',
    status: 'False',
    reason: 'InvalidSchedule',
    message: '',
    lastTransitionTime: '2026-01-01T00:00:00Z',
  };
  model.merge(`${schedules}/typo/status`, { status: { conditions: [{ ...ready, type: 'Stalled', reason: 'Other' }, ready] } });
  const table = await fetch(origin + schedules, { headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' } });
  expect(await table.text()).toContain('"cells":["typo","orders","nightly","InvalidSchedule"');
});

test('restart changes the resource, and the operator restarts every member', async () => {
  const pods = (): readonly string[] => model.get('/api/v1/namespaces/shop/pods').items.map(({ metadata }) => metadata.uid);
  const before = pods();
  expect(await run('restart', 'orders')).toMatchObject({ code: 0, err: '' });
  await model.until('every pod was replaced', () => pods().length === 3 && pods().every((uid) => !before.includes(uid)));
  await model.untilReady(3);
  const events = await run('events', 'orders');
  expect(events.code).toBe(0);
  expect(events.out.match(/Normal +EvictPod +StorageCluster\/orders/g)?.length).toBe(3);
  expect(events.out).toMatch(/Normal +TransferLeadership +StorageCluster\/orders/);
});

test('restart is rejected while the cluster is paused', async () => {
  model.merge(`${clusters}/orders`, { spec: { paused: true } });
  const { code, err } = await run('restart', 'orders');
  expect({ code, err }).toEqual({
    code: 1,
    err: 'error: spec.paused stops the operator from changing orders; unset it first\n',
  });
});

test('without the CRD, the error says that it is missing', async () => {
  await operator.stop();
  model.call('DELETE', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/storageclusters.quorate.io');
  await model.until('the CRD is deleted', () => !model.exists(clusters));
  for (const words of [['status', 'orders'], ['members', 'orders'], ['status']]) {
    const { code, err } = await run(...words);
    expect(code).not.toBe(0);
    expect(err).toContain('CRD');
  }
});
