/** The operator and the archiver: rebuilds from Git, mistakes in the spec, and rejected objects. */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { EMPTY_ARCHIVE_CODE } from '../../../src/api/archiver-calls.ts';
import type { ArchiverReport } from '../../../src/api/archiver-calls.ts';
import type { LinkReport } from '../../../src/api/site-calls.ts';
import { BUILD_VERSION } from '../../../src/base/build.ts';
import type { ClusterId } from '../../../src/base/ids.ts';
import { refuse, succeed } from '../../../src/base/result.ts';
import type { Result } from '../../../src/base/result.ts';
import { IDLE_REQUEUE_MS } from '../../../src/operator/requeue.ts';
import { standingRequests } from '../../../src/operator/status/restore-drill.ts';
import { acceptAll, rejectedKindsIn, REJECTION, rejectNew } from '../../support/admission-policy.ts';
import { GitOpsModel } from '../../support/gitops-model.ts';
import { field } from '../../support/model-api.ts';
import { clusterOf } from '../../support/operator-observation.ts';

const ARCHIVER = '/apis/apps/v1/namespaces/shop/deployments/orders-archiver';
const SCHEDULES = '/apis/quorate.io/v1alpha1/namespaces/shop/scheduledbackups';
const storage = { s3: { bucket: 'backups', credentialsSecret: 's3' } };
const backup = { storage };
const EMPTY = succeed({ task: 'restore' as const, problem: 'in any words', problemCode: EMPTY_ARCHIVE_CODE });

let model: GitOpsModel;
let archiving: Result<ArchiverReport, string>;
let restoring: Result<ArchiverReport, string>;
const container = (path: string): unknown => field(model.get(ARCHIVER), `spec.template.spec.containers.0.${path}`);

let wanted: readonly { readonly name: string; readonly isFull?: boolean | undefined }[] = [];

function newModel(links?: { linkReport: () => Promise<Result<LinkReport, string>> }): GitOpsModel {
  const created = new GitOpsModel();
  for (const plural of ['backups', 'scheduledbackups']) {
    const definition = load(readFileSync(`crds/quorate.io_${plural}.yaml`, 'utf8'));
    created.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
  }
  archiving = succeed({ task: 'archive' as const, problem: null, recoverable: { lastBackupTime: '2026-01-01T00:00:00Z' } });
  created.run('operator', undefined, {
    archivers: {
      report: async ({ status }, _pods, _token, backups) => {
        wanted = backups ?? wanted;
        return status?.clusterId ? archiving : restoring;
      },
    },
    links,
  });
  return created;
}

beforeEach(() => {
  wanted = [];
  restoring = EMPTY;
  model = newModel();
});

afterEach(() => model.stop());

describe('a new cluster with spec.backup', () => {
  test.each([{}, { restoreFrom: { storage, cluster: 'orders' } }])('starts empty if its archive is empty: %j', async (more) => {
    await model.deploy({ replicas: 1, backup, ...more });
    expect([model.status.phase, model.status.restore, container('args.1')]).toEqual(['Ready', undefined, 'run']);
  });

  test.each<[string, object, typeof restoring]>([
    ['is being restored', {}, succeed({ task: 'restore', problem: null })],
    ['cannot be read', {}, succeed({ task: 'restore', problem: 'access denied' })],
    ['has no archiver that answers', {}, refuse('timeout')],
    ['is empty, but a time was requested', { restoreFrom: { storage, cluster: 'orders', time: '2026-01-01T00:00:00Z' } }, EMPTY],
    ['is that of another cluster, and empty', { restoreFrom: { storage, cluster: 'typo' } }, EMPTY],
  ])('is not created if the archive %s', async (_name, more, report) => {
    const isSurveyed = 'restoreFrom' in more;
    restoring = isSurveyed ? succeed({ task: 'survey', problem: null, repetition: null }) : report;
    model.sync({ replicas: 1, backup, ...more });
    await model.until('the archiver restores', () => model.exists(ARCHIVER) && container('args.1') === 'seed');
    restoring = report;
    await model.clock.advance(15_000);
    expect([model.status.clusterId, container('args.1')]).toEqual([undefined, 'seed']);
  });

  test('gets larger volumes for an archive that does not fit, and its empty member restarts once', async () => {
    restoring = succeed({ task: 'restore', problem: null });
    model.sync({ replicas: 1, backup, autoscale: { storageSizeMax: '100Gi' } });
    await model.until('the archiver exists', () => model.exists(ARCHIVER));
    restoring = succeed({ task: 'restore', problem: `the data has ${16 * 2 ** 30} bytes, but limits.dataBytesMax is 1000` });
    const uids = new Set<string>();
    for (let second = 0; second < 40; second += 1) {
      for (const { metadata } of model.get('/api/v1/namespaces/shop/pods').items)
        if (metadata.name === 'orders-shard-0-0') uids.add(metadata.uid);
      await model.clock.advance(1000);
    }
    expect([model.status.members?.[0]?.volumeSize, uids.size]).toEqual(['55Gi', 2]);
  });

  test('starts empty once spec.backup is removed', async () => {
    restoring = refuse('timeout');
    model.sync({ replicas: 1, backup });
    await model.until('the archiver exists', () => model.exists(ARCHIVER));
    await model.deploy({ replicas: 1 });
    expect([model.status.restore, model.exists(ARCHIVER)]).toEqual([undefined, false]);
  });
});

describe('a new cluster with spec.backup and spec.restoreFrom', () => {
  const version = '0.7.0';
  const restoreFrom = { storage, cluster: 'orders', backup: 'before-migration' };
  const repetition = { lastClusterId: 'last', lastTime: '2026-01-01T00:00:00.000Z', isCertain: true };
  const untilTask = (task: string): Promise<void> =>
    model.until(`the archiver runs ${task}`, () => model.exists(ARCHIVER) && container('args.1') === task);

  async function refused(from: typeof restoreFrom = restoreFrom): Promise<void> {
    restoring = succeed({ task: 'survey', problem: null, repetition });
    model.sync({ version, replicas: 1, backup, restoreFrom: from });
    await model.untilReason('Ready', 'RestoreFailed');
    await model.clock.advance(15_000);
    expect([model.status.restore?.state, model.status.clusterId, container('args.1')]).toEqual(['Refused', undefined, 'survey']);
  }

  test('is not created if it repeats a restore, and continues the archive once the field is removed', async () => {
    await refused();
    expect(model.status.restore?.message).toMatch(/remove spec.restoreFrom.*spec.restoreFrom.replaces to last$/);
    model.sync({ version, replicas: 1, backup });
    await untilTask('seed');
    expect(container('args')).not.toContain('--backup=before-migration');
  });

  test('is surveyed with the image of the operator if the manifest still names 0.6.0', async () => {
    restoring = succeed({ task: 'survey', problem: null, repetition });
    model.sync({ version: '0.6.0', replicas: 1, backup, restoreFrom });
    await model.untilReason('Ready', 'RestoreFailed');
    expect([model.status.restore?.state, container('image')]).toEqual(['Refused', `registry.example/quorate:${BUILD_VERSION}`]);
    model.sync({ version: '0.6.0', replicas: 1, backup, restoreFrom: { ...restoreFrom, replaces: 'last' } });
    await untilTask('seed');
    expect(container('image')).toBe('registry.example/quorate:0.6.0');
  });

  test('repeats a restore only if it names the last cluster', async () => {
    await refused();
    model.sync({ version, replicas: 1, backup, restoreFrom: { ...restoreFrom, replaces: 'earlier' } });
    await model.clock.advance(15_000);
    expect(model.status.restore?.state).toBe('Refused');
    model.sync({ version, replicas: 1, backup, restoreFrom: { ...restoreFrom, replaces: 'last' } });
    await untilTask('seed');
    expect(container('args')).toContain('--backup=before-migration');
  });

  test('surveys its own archive, also if it restores another one', async () => {
    await refused({ ...restoreFrom, cluster: 'production' });
    expect(container('args.2')).toBe('s3://backups/shop/orders');
    expect(container('args')).not.toContain('--backup=before-migration');
  });

  test('waits while its archive cannot be read, and surveys it again for a corrected request', async () => {
    restoring = succeed({ task: 'survey', problem: 'access denied' });
    model.sync({ version, replicas: 1, backup, restoreFrom: { ...restoreFrom, backup: 'typo' } });
    await model.untilReason('Ready', 'RestoreFailed');
    expect(container('args.1')).toBe('survey');
    restoring = succeed({ task: 'survey', problem: null, repetition: null });
    await untilTask('seed');
    await refused();
  });
});

test('the archiver gets a template only after the members work with it, even if it was deleted meanwhile', async () => {
  await model.deploy({ backup });
  const { template } = model.get(ARCHIVER).spec;
  const podTemplate = { metadata: { labels: { a: 'b' } }, spec: { resources: { limits: { memory: '1Gi' } } } };
  model.sync({ backup, version: '9.9.9', podTemplate });
  await model.until('the canary fails', () => model.status.blockedBy?.some(({ gate }) => gate === 'PodStart') === true);
  expect(model.get(ARCHIVER).spec['template']).toEqual(template);
  model.call('DELETE', ARCHIVER);
  await model.until('the archiver is back', () => model.exists(ARCHIVER), 2000);
  expect(model.get(ARCHIVER).spec['template']).toEqual(template);
  await model.deploy({ backup, version: '0.1.1' });
  await model.until('the archiver follows', () => container('image') === 'registry.example/quorate:0.1.1', 2000);
});

test('a new standby is only archived after it has stopped being an empty primary', async () => {
  let report: LinkReport = { state: 'Starting', role: 'Primary' };
  await model.stop();
  model = newModel({ linkReport: async () => succeed(report) });
  restoring = refuse('no pod');
  const sites = { self: 'west', primary: 'east', peer: { address: 'orders-link.east.svc:7948' }, keySecret: 'site-key' };
  model.sync({ replicas: 1, backup, sites });
  await model.until('an archiver looks for data to restore', () => model.exists(ARCHIVER));
  expect(container('args.1')).toBe('seed');
  restoring = EMPTY;
  await model.until('the link has answered', () => model.status.sites?.role === 'Primary');
  await model.clock.advance(15_000);
  expect(model.exists(ARCHIVER)).toBe(false);
  report = { state: 'Copying', role: 'Standby' };
  await model.until('the archiver exists', () => model.exists(ARCHIVER));
  expect(container('args.1')).toBe('run');
});

describe('an object that Kubernetes rejects', () => {
  const rejectedKinds = (): readonly string[] =>
    (model.status.blockedBy ?? []).flatMap(({ message }) => rejectedKindsIn(message));

  test.each(['deployments', 'networkpolicies', 'replicasets', 'pods'])(
    "is named if it is among the archiver's %s",
    async (plural) => {
      await model.deploy({ replicas: 1 });
      rejectNew(model, { plural });
      model.sync({ replicas: 1, backup });
      await model.until('the status names it', () => rejectedKinds().includes(plural), 30_000);
      acceptAll(model);
      await model.until('the gate opens', () => rejectedKinds().length === 0);
    },
  );

  test('is named although a lost quorum is the worse problem', async () => {
    await model.deploy({ replicas: 1 });
    rejectNew(model, { plural: 'statefulsets' });
    model.call('DELETE', '/apis/apps/v1/namespaces/shop/statefulsets/orders-shard-0');
    await model.untilReason('Degraded', 'NoQuorum');
    expect(rejectedKinds()).toEqual(['statefulsets']);
  });

  test('stalls its schedule until it is accepted, and holds up no other schedule', async () => {
    await model.deploy({ replicas: 1, backup });
    rejectNew(model, { plural: 'backups', unless: "object.metadata.name.startsWith('second')" });
    const spec = { cluster: 'orders', schedule: '0 3 1 6 *', immediate: true };
    for (const name of ['first', 'second'])
      model.call('POST', SCHEDULES, { apiVersion: 'quorate.io/v1alpha1', kind: 'ScheduledBackup', metadata: { name }, spec });
    const statusOf = (name: string, path: string): unknown => field(model.get(`${SCHEDULES}/${name}`), `status.${path}`);
    await model.until('the second has a Backup', () => statusOf('second', 'lastBackup') !== undefined, 30_000);
    const stalled = { type: 'Stalled', status: 'True', reason: 'BackupRejected', message: expect.stringContaining(REJECTION) };
    expect(statusOf('first', 'conditions')).toContainEqual(expect.objectContaining(stalled));
    acceptAll(model);
    await model.until('the first has a Backup', () => statusOf('first', 'lastBackup') !== undefined, 30_000);
    expect(statusOf('first', 'conditions')).toContainEqual(expect.objectContaining({ type: 'Ready', status: 'True' }));
  });
});

test('the archiver is asked for a snapshot only if a backup is full or kept', async () => {
  await model.deploy({ replicas: 1, backup });
  for (const [name, fields] of Object.entries({ plain: {}, full: { full: true }, kept: { keep: true } })) {
    const spec = { cluster: 'orders', schedule: '0 3 1 6 *', immediate: true, ...fields };
    model.call('POST', SCHEDULES, { apiVersion: 'quorate.io/v1alpha1', kind: 'ScheduledBackup', metadata: { name }, spec });
  }
  await model.until('all are wanted', () => wanted.length === 3, 30_000);
  expect(wanted.flatMap(({ name, isFull }) => (isFull === true ? name.slice(0, 4) : [])).sort()).toEqual(['full', 'kept']);
});

test('the archiver of a rebuilt cluster learns which one it has replaced', async () => {
  restoring = succeed({ task: 'restore', problem: null, restoredClusterId: 'lost' as ClusterId });
  model.sync({ replicas: 1, backup });
  await model.until('the status has the ID', () => model.status.restore?.clusterId === 'lost');
  const cluster = clusterOf({ backup }, { restore: { ...model.status.restore, state: 'Completed' } });
  expect(standingRequests(cluster, 0).replacedClusters).toEqual(['lost']);
});

test('a mistyped Secret is named, and the times stay', async () => {
  const time = '2026-01-01T00:00:00Z';
  archiving = succeed({ task: 'archive', problem: null, recoverable: { lastBackupTime: time, latestRecoverableTime: time } });
  await model.deploy({ replicas: 1, backup });
  archiving = refuse('the archiver is not running');
  model.sync({ replicas: 1, backup: { storage: { ...storage, encryptionSecret: 'typo' } } });
  await model.until('the status names it', () => model.status.backup?.message?.includes('Secret typo') === true);
  expect(model.status.backup).toMatchObject({
    message: expect.stringContaining('encryptionSecret'),
    latestRecoverableTime: time,
  });
});

test('S20: an archiver that stops answering is not shown as archiving, although no object has changed', async () => {
  await model.deploy({ replicas: 1, backup });
  archiving = refuse('timeout');
  await model.until('the state changes', () => model.status.backup?.state !== 'Archiving', IDLE_REQUEUE_MS + 2000);
});

test('a scratch volume that holds nothing is rejected', () => {
  expect(() => model.sync({ backup: { storage, scratch: { size: '1Mi' } } })).toThrow('scratch.size must be at least');
});

test('no scratch volume is left behind with a StorageClass that retains volumes', async () => {
  const [classes, volumes] = ['/apis/storage.k8s.io/v1/storageclasses', '/api/v1/persistentvolumes'];
  const provisioner = model.get(classes).items[0]?.['provisioner'];
  model.call('POST', classes, { metadata: { name: 'kept' }, provisioner, reclaimPolicy: 'Retain' });
  const storageClassName = 'kept';
  const members = { version: '0.7.0', replicas: 1, storage: { storageClassName } } as const;
  await model.deploy({ ...members, backup: { storage, scratch: { size: '40Gi', storageClassName } } });
  await model.until('the archiver has its volume', () => model.names(volumes).length > 1);
  await model.clock.advance(5000);
  await model.deploy(members);
  await model.until('only the volume of the member is left', () => model.names(volumes).length === 1, 60_000);
  expect(field(model.get(volumes), 'items.0.spec.persistentVolumeReclaimPolicy')).toBe('Retain');
});

test('the warning of an archiver becomes an event', async () => {
  archiving = succeed({
    task: 'archive',
    problem: null,
    warning: 'tight',
    recoverable: { lastBackupTime: '2026-01-01T00:00:00Z' },
  });
  await model.deploy({ replicas: 1, backup });
  const reasons = (): readonly unknown[] =>
    model.get('/apis/events.k8s.io/v1/namespaces/shop/events').items.map((event) => field(event, 'reason'));
  await model.until('the event', () => reasons().includes('ArchiveAtRisk'));
});
