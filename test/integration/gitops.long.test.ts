/** Flux's kstatus and our health script for Argo CD (test/gitops) judge every version of a resource that the operator writes. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import type { StorageClusterSpecInput } from '../../src/api/storage-cluster.ts';
import type { Backup, ScheduledBackup } from '../../src/system/kubernetes/objects.ts';
import { backupStatusOf, planSchedule } from '../../src/operator/status/backups.ts';
import { PROGRESS_DEADLINE_MS } from '../../src/operator/status/convergence.ts';
import { refuse, succeed } from '../../src/base/result.ts';
import { GitOpsModel, ORDERS } from '../support/gitops-model.ts';
import { field } from '../support/model-api.ts';
import { clusters } from '../support/operator-model.ts';

const PROGRAM = resolve('node_modules/.cache/gitops-health');
const { data: scripts } = load(readFileSync('examples/argocd-health.yaml', 'utf8')) as { data: Record<string, string> };

const PROGRESSING = 'InProgress Progressing';
const HEALTHY = 'Current Healthy';
const SUSPENDED = 'Current Suspended';
const FAILED = 'Failed Degraded';

function judge(kind: string, objects: readonly unknown[]): readonly { flux: string; argo: string; message: string }[] {
  const input = JSON.stringify({ script: scripts[`resource.customizations.health.quorate.io_${kind}`], objects });
  return JSON.parse(execFileSync(PROGRAM, { input, encoding: 'utf8' })) as ReturnType<typeof judge>;
}

/** The verdicts of both tools, without repetitions. */
function verdicts(kind: string, objects: readonly unknown[]): readonly string[] {
  return judge(kind, objects)
    .map(({ flux, argo }) => `${flux} ${argo}`)
    .filter((verdict, index, all) => verdict !== all[index - 1]);
}

let model: GitOpsModel;

/** Keeps watching after the end of the change, because a verdict that came too early would be taken back. */
async function healthDuring(
  spec: StorageClusterSpecInput,
  type = 'Reconciling',
  reason = 'Reconciled',
): Promise<readonly string[]> {
  model.sync(spec);
  const watch = model.watch(clusters);
  await model.untilReason(type, reason, 2 * PROGRESS_DEADLINE_MS);
  await model.clock.advance(30_000);
  watch.stop();
  return verdicts(
    'StorageCluster',
    watch.events.map(({ object }) => object),
  );
}

beforeAll(() => {
  const env = { ...process.env, CGO_ENABLED: '0' };
  execFileSync('go', ['build', '-buildvcs=false', '-trimpath', '-o', PROGRAM, '.'], { cwd: 'test/gitops', env });
}, 600_000);

beforeEach(() => {
  model = new GitOpsModel();
  model.run('operator');
});

afterEach(() => model.stop());

test.each<[string, StorageClusterSpecInput]>([
  ['scaling out', { replicas: 5 }],
  ['scaling in', { replicas: 1 }],
  ['an upgrade', { version: '0.2.0' }],
  ['a change of the Service', { service: { type: 'NodePort' } }],
])('a new cluster, and then %s, are progressing until they are done', async (_, spec) => {
  expect(await healthDuring({})).toEqual([PROGRESSING, HEALTHY]);
  expect(await healthDuring(spec)).toEqual([PROGRESSING, HEALTHY]);
});

test('hibernated and paused clusters block no deployment, and a hibernated one does not claim to be ready', async () => {
  await model.deploy();
  expect(await healthDuring({ hibernate: true })).toEqual([PROGRESSING, SUSPENDED]);
  expect([model.podNames(), model.status.phase]).toEqual([[], 'Hibernated']);
  expect(model.status.conditions?.map(({ type }) => type)).not.toContain('Ready');
  expect(await healthDuring({})).toEqual([PROGRESSING, HEALTHY]);
  expect(await healthDuring({ paused: true }, 'Reconciling', 'Paused')).toEqual([PROGRESSING, SUSPENDED]);
});

test('an update that was rolled back fails with its reason, and reverting it succeeds', async () => {
  await model.deploy();
  expect(await healthDuring({ version: '9.9.9', update: { canary: { deadlineSeconds: 30 } } }, 'Stalled', 'Blocked')).toEqual([
    PROGRESSING,
    FAILED,
  ]);
  expect(judge('StorageCluster', [model.get(ORDERS)])[0]?.message).toContain('9.9.9');
  expect(await healthDuring({})).toEqual([PROGRESSING, HEALTHY]);
});

test('pods that never start fail after the deadline, and the fix is never reported as failed', async () => {
  expect(await healthDuring({ replicas: 1, version: '9.9.9' }, 'Stalled', 'ProgressDeadlineExceeded')).toEqual([
    PROGRESSING,
    FAILED,
  ]);
  const stalledAt = model.status.conditions?.find(({ type }) => type === 'Stalled')?.lastTransitionTime ?? '';
  const createdAt = String(field(model.get(ORDERS), 'metadata.creationTimestamp'));
  expect(Date.parse(stalledAt) - Date.parse(createdAt)).toBeGreaterThanOrEqual(PROGRESS_DEADLINE_MS);
  expect(await healthDuring({ replicas: 1 })).toEqual([PROGRESSING, HEALTHY]);
});

test('a Service that Kubernetes rejects fails although all members are ready', async () => {
  await model.deploy();
  const service = { labels: { 'not a label': 'x' } };
  expect(await healthDuring({ service }, 'Stalled', 'ReconcileFailed')).toEqual([PROGRESSING, FAILED]);
  expect(await healthDuring({})).toEqual([PROGRESSING, HEALTHY]);
});

/** The resource as the API server stores it, with the defaults of its CRD. */
function created(kind: string, spec: object): unknown {
  const plural = `${kind.toLowerCase()}s`;
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  if (!model.exists(`${definitions}/${plural}.quorate.io`))
    model.call('POST', definitions, load(readFileSync(`crds/quorate.io_${plural}.yaml`, 'utf8')));
  const object = { metadata: { generateName: 'nightly-' }, spec: { cluster: 'orders', ...spec } };
  return model.call('POST', `/apis/quorate.io/v1alpha1/namespaces/shop/${plural}`, object);
}

test('a Backup is progressing until it is verified or its deadline has passed', () => {
  const backup = created('Backup', { deadlineSeconds: 60 }) as Backup;
  const after = (ms: number, answer: Parameters<typeof backupStatusOf>[2]) => ({
    ...backup,
    status: backupStatusOf(backup, 'c-1', answer, model.clock.wallMs() + ms),
  });
  const report = (...uids: string[]) =>
    succeed({ task: 'archive' as const, problem: null, backups: uids.map((uid) => ({ uid })) });
  expect(verdicts('Backup', [backup, after(0, refuse('no archiver')), after(0, report())])).toEqual([PROGRESSING]);
  expect(verdicts('Backup', [after(0, report(backup.metadata.uid)), after(60_000, report())])).toEqual([HEALTHY, FAILED]);
});

test.each([
  [{ schedule: '0 3 * * *' }, HEALTHY],
  [{ schedule: '0 3 * * *', suspend: true }, SUSPENDED],
  [{ schedule: '0 99 * * *' }, FAILED],
])('a ScheduledBackup with %j becomes %s', (spec, expected) => {
  const schedule = created('ScheduledBackup', spec) as ScheduledBackup;
  const { status } = planSchedule(schedule, [], { obstacle: null }, model.clock.wallMs());
  expect(verdicts('ScheduledBackup', [schedule, { ...schedule, status }])).toEqual([PROGRESSING, expected]);
});
