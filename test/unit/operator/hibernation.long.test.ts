/** A hibernation with an archive, on the model of Kubernetes. The archiver is a stand-in that reports what the test says. */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { EMPTY_ARCHIVE_CODE } from '../../../src/api/archiver-calls.ts';
import type { ArchiverReport } from '../../../src/api/archiver-calls.ts';
import { refuse, succeed } from '../../../src/base/result.ts';
import type { Result } from '../../../src/base/result.ts';
import { LAST_WRITES_WAIT_MS } from '../../../src/operator/plan/backups/last-writes.ts';
import { GitOpsModel, ORDERS } from '../../support/gitops-model.ts';
import { field } from '../../support/model-api.ts';

const backup = { storage: { s3: { bucket: 'backups', credentialsSecret: 's3' } } };
const EARLIER = '2020-01-01T00:00:00.000Z';

let model: GitOpsModel;
let report: Result<ArchiverReport, string>;

const archivedUntil = (latestRecoverableTime: string | undefined, more: Partial<ArchiverReport> = {}): typeof report =>
  succeed({
    task: 'archive',
    problem: null,
    check: null,
    recoverable: { lastBackupTime: EARLIER, latestRecoverableTime },
    ...more,
  });
const members = () => [...model.nodes.running.values()].filter(({ name }) => name.includes('-shard-'));
const frozen = (): readonly boolean[] => members().map(({ disk }) => disk.isFrozen === true);
const warnings = (): readonly unknown[] =>
  model
    .get('/apis/events.k8s.io/v1/namespaces/shop/events')
    .items.filter((event) => field(event, 'reason') === 'ArchiveIncomplete')
    .map((event) => field(event, 'note'));

function startOperator(identity: string) {
  const empty = succeed({ task: 'restore' as const, problem: 'empty', problemCode: EMPTY_ARCHIVE_CODE });
  return model.run(identity, undefined, { archivers: { report: async ({ status }) => (status?.clusterId ? report : empty) } });
}

async function untilFrozen(): Promise<string> {
  model.sync({ backup, hibernate: true });
  await model.until('the members are frozen', () => model.status.hibernation?.frozenTime !== undefined);
  return model.status.hibernation?.frozenTime ?? '';
}

let operator: ReturnType<typeof startOperator>;

beforeEach(async () => {
  model = new GitOpsModel();
  model.call('POST', '/api/v1/namespaces/shop/secrets', { apiVersion: 'v1', kind: 'Secret', metadata: { name: 's3' } });
  for (const plural of ['backups', 'scheduledbackups']) {
    const definition = load(readFileSync(`crds/quorate.io_${plural}.yaml`, 'utf8'));
    model.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
  }
  report = archivedUntil(EARLIER);
  operator = startOperator('operator');
  await model.deploy({ backup });
});

afterEach(() => model.stop());

test('the members reject writes, stop once the archive has reached that time, and wake up writable', async () => {
  const frozenTime = await untilFrozen();
  report = archivedUntil(new Date(Date.parse(frozenTime) - 1).toISOString());
  await model.clock.advance(20_000);
  expect(frozen()).toEqual([true, true, true]);
  expect(model.status).toMatchObject({ phase: 'Updating', backup: { state: 'Archiving' } });
  report = archivedUntil(frozenTime);
  await model.untilReason('Reconciling', 'Reconciled');
  expect(model.status).toMatchObject({ phase: 'Hibernated', replicas: 0, hibernation: { state: 'Archived', frozenTime } });
  expect(warnings()).toEqual([]);
  await model.deploy({ backup });
  expect(frozen()).toEqual([false, false, false]);
  expect(model.status.hibernation).toBeUndefined();
});

test('a new leader needs a later time, because it may have accepted writes', async () => {
  const frozenTime = await untilFrozen();
  model.call('DELETE', `/api/v1/namespaces/shop/pods/${model.status.leader}`);
  await model.until('a later time', () => (model.status.hibernation?.frozenTime ?? '') > frozenTime);
  report = archivedUntil(frozenTime);
  await model.clock.advance(10_000);
  expect(model.status.hibernation?.state).toBe('Archiving');
});

test('a hibernation that is cancelled while it waits restarts no member, and accepts writes again', async () => {
  const before = members();
  await untilFrozen();
  await model.deploy({ backup });
  expect(members().filter((member) => before.includes(member))).toHaveLength(3);
  expect(frozen()).toEqual([false, false, false]);
});

test.each<[string, typeof report, string, number]>([
  ['archiving fails', archivedUntil(EARLIER, { problem: 'access denied' }), 'access denied', 60_000],
  ['the archiver does not answer', refuse('no pod'), 'no pod', 180_000],
  ['the archive never catches up', archivedUntil(EARLIER), '330 s', LAST_WRITES_WAIT_MS + 90_000],
])('if %s, the members stop, and the status says which writes are missing', async (_name, answer, cause, withinMs) => {
  report = answer;
  model.sync({ backup, hibernate: true });
  await model.untilReason('QuorumAvailable', 'Hibernated', withinMs);
  const missing = expect.stringMatching(new RegExp(`after ${EARLIER}: .*${cause}`));
  expect(model.status).toMatchObject({ hibernation: { state: 'Incomplete', message: missing }, backup: { message: missing } });
  expect(warnings()).toEqual([missing]);
});

test('members of 0.2.0, which cannot be frozen, stop without a wait', async () => {
  for (const member of members()) Object.assign(member, { version: '0.2.0', featureLevelMax: 1 });
  model.sync({ backup, hibernate: true });
  await model.untilReason('QuorumAvailable', 'Hibernated', LAST_WRITES_WAIT_MS / 5);
  expect(model.status.hibernation).toMatchObject({ state: 'Incomplete', message: expect.stringContaining('version 0.2.0') });
});

test('a cluster that an earlier operator has stopped stays as it is', async () => {
  report = archivedUntil(await untilFrozen());
  await model.untilReason('Reconciling', 'Reconciled');
  await operator.stop();
  model.merge(`${ORDERS}/status`, { status: { hibernation: null } });
  startOperator('successor');
  await model.clock.advance(30_000);
  expect(model.status).toMatchObject({ phase: 'Hibernated', replicas: 0 });
  expect(model.status.hibernation).toBeUndefined();
});

test.each([
  ['while it runs', false, [expect.stringContaining(EARLIER)]],
  ['after its archive was finished', true, []],
])('a cluster that is deleted %s gets a warning only if writes may be missing', async (_name, hibernates, expected) => {
  if (hibernates) report = archivedUntil(await untilFrozen());
  await model.untilReason('Reconciling', 'Reconciled');
  model.call('DELETE', ORDERS);
  await model.clock.advance(5_000);
  expect(warnings()).toEqual(expected);
});
