import { describe, expect, test } from '@jest/globals';
import { Registry } from 'prom-client';
import { KEY_MISSING_CODE, SHARD_BEHIND_CODE } from '../../../../src/api/archiver-calls.ts';
import type { ArchiverReport } from '../../../../src/api/archiver-calls.ts';
import { scheduledBackupSpecSchema } from '../../../../src/api/backup.ts';
import type { BackupStatus } from '../../../../src/api/backup.ts';
import type { NodeObjects } from '../../../../src/api/node-status.ts';
import { conditionOf } from '../../../../src/api/storage-cluster.ts';
import type { StorageClusterStatus } from '../../../../src/api/storage-cluster.ts';
import type { Backup, ScheduledBackup } from '../../../../src/system/kubernetes/objects.ts';
import { combinedReport } from '../../../../src/operator/plan/backups/archivers.ts';
import type { Observation } from '../../../../src/operator/plan/observation.ts';
import { ReconcileCounters } from '../../../../src/operator/reconcile-counters.ts';
import { ARCHIVER_SILENT_MS_MAX } from '../../../../src/operator/status/archive.ts';
import { awaitsRetention, backupStatusOf, planSchedule } from '../../../../src/operator/status/backups.ts';
import { deriveStatus } from '../../../../src/operator/status/derive.ts';
import { statusPatch } from '../../../../src/operator/status/difference.ts';
import { NOTHING_DONE } from '../../../../src/operator/status/outcome.ts';
import { refuse, succeed } from '../../../../src/base/result.ts';
import {
  answered,
  claimOf,
  clusterOf,
  freshStatus,
  healthy,
  idOf,
  membersUpTo,
  NOW_MS,
  planOf,
  stepsOf,
} from '../../../support/operator-observation.ts';
import { firstShard } from '../../../../src/operator/shard.ts';

const HOUR_MS = 3_600_000;
const NOW = new Date(NOW_MS).toISOString();
const storage = { volume: { claimName: 'archive' } };
const reporting = (report: Partial<ArchiverReport>) => succeed({ task: 'archive' as const, problem: null, ...report });

describe('status.backup', () => {
  const base = healthy(3, { backup: { storage } });
  const working = reporting({ recoverable: { lastBackupTime: NOW, latestRecoverableTime: NOW } });
  function after(status: StorageClusterStatus | undefined, archiver: Observation['archiver'], laterMs = 0): StorageClusterStatus {
    const observation = { ...base, archiver, shard: firstShard({ ...base.shard.cluster, status }) };
    return deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS + laterMs);
  }

  test('a cluster is not ready before its first verified backup', () => {
    expect([reporting({}), working].map((report) => after(base.shard.cluster.status, report).phase)).toEqual([
      'Updating',
      'Ready',
    ]);
  });

  test('a cluster is not ready while a restarted archiver takes long to verify the archive', () => {
    const restarted = after(after(base.shard.cluster.status, working), reporting({}));
    expect([restarted.phase, after(restarted, reporting({}), ARCHIVER_SILENT_MS_MAX).phase]).toEqual(['Ready', 'Updating']);
  });

  test('a silent archiver degrades the cluster after a while, until it has verified the archive again', () => {
    const silent = after(after(base.shard.cluster.status, working), refuse('no pod'));
    const overdue = after(silent, refuse('no pod'), ARCHIVER_SILENT_MS_MAX);
    const restarted = after(overdue, reporting({}), HOUR_MS);
    const fixed = after(restarted, working, HOUR_MS);
    expect([silent, overdue, restarted, fixed].map(({ phase }) => phase)).toEqual(['Ready', 'Degraded', 'Degraded', 'Ready']);
    expect(overdue.backup?.latestRecoverableTime).toBe(NOW);
    expect(statusPatch(restarted, fixed)).toMatchObject({ backup: { message: null } });
  });

  const withSecondShard = (...reports: readonly Observation['archiver'][]): Observation['archiver'] =>
    combinedReport(reports.map((archiver, number) => ({ ...base, archiver, shard: { ...base.shard, number } })));
  const copying = reporting({ isCopying: true });

  test.each([
    ['the archiver', copying],
    ['that of another shard', withSecondShard(reporting({ recoverable: {}, directory: null }), copying)],
  ])('a start of %s may take hours while it makes progress', (_, report) => {
    const later = after(after(base.shard.cluster.status, report), report, 9 * HOUR_MS);
    const [unanswered, stuck] = [after(later, refuse('timeout'), 9 * HOUR_MS), after(later, reporting({}), 9 * HOUR_MS)];
    const silent = after(unanswered, refuse('timeout'), 9 * HOUR_MS + ARCHIVER_SILENT_MS_MAX);
    expect([later, unanswered, stuck, silent].map(({ backup }) => backup?.state)).toEqual([
      'Starting',
      'Starting',
      'Failing',
      'Failing',
    ]);
  });

  test.each([
    [SHARD_BEHIND_CODE, true, 'Archiving'],
    [SHARD_BEHIND_CODE, false, 'Failing'],
    [undefined, true, 'Failing'],
  ])('with the problem %s of shard 0 and isCopying: %s of another, it is %s', (problemCode, isCopying, state) => {
    const first = reporting({ recoverable: {}, directory: null, problem: 'behind', problemCode });
    expect(
      after(base.shard.cluster.status, withSecondShard(first, reporting({ recoverable: {}, isCopying }))).backup?.state,
    ).toBe(state);
  });

  const open = { problem: 'a gap', gapSince: NOW };
  const closed = { from: '2020-01-01T00:00:00Z', to: '2020-01-02T00:00:00Z' };

  test.each([
    ['the archiver', reporting({ ...open, recoverable: { gaps: [closed] } })],
    ['a new archiver', reporting({ ...open, isCopying: true })],
    ['another shard', withSecondShard(reporting({ recoverable: { gaps: [closed] }, directory: null }), reporting(open))],
  ])('an open gap of %s shows at once in the conditions, the gaps and the metric', async (_, report) => {
    const before = after(base.shard.cluster.status, reporting({ recoverable: { lastBackupTime: NOW, gaps: [closed] } }));
    const status = after(after(before, report), report);
    expect([status.phase, conditionOf(status.conditions ?? [], 'Degraded')?.reason]).toEqual(['Degraded', 'ArchivingFailed']);
    expect(status.backup?.gaps).toEqual([closed, { from: NOW }]);
    const registry = new Registry();
    new ReconcileCounters(registry).clusterSeen({ namespace: 'shop', name: 'orders' }, status);
    expect(await registry.metrics()).toMatch(/archive_gap_timestamp_seconds\{.*\} \+Inf/);
  });

  test('no time is offered while the key of the archive is missing', () => {
    const { backup } = after(
      after(base.shard.cluster.status, working),
      reporting({ problem: 'no key', problemCode: KEY_MISSING_CODE }),
    );
    expect([backup?.state, backup?.latestRecoverableTime]).toEqual(['Failing', undefined]);
  });

  test.each([
    [{ ...storage, encryptionSecret: 'typo' }, NOW],
    [{ ...storage, prefix: 'other' }, undefined],
  ])('after a change of the storage to %j, the latest time is %s, and the cluster is not ready', (changed, time) => {
    const { cluster } = healthy(3, { backup: { storage: changed } }).shard;
    let status = after(base.shard.cluster.status, working);
    for (let round = 0; round < 2; round += 1) {
      const shard = firstShard({ ...cluster, metadata: { ...cluster.metadata, generation: 99 }, status });
      const observation = { ...base, archiver: refuse('no pod'), shard };
      status = deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS);
      expect([status.backup?.state, status.backup?.latestRecoverableTime, status.phase]).toEqual(['Starting', time, 'Updating']);
    }
  });

  test('the warning of any shard is shown, and the cluster stays ready', () => {
    const first = reporting({ recoverable: { lastBackupTime: NOW }, directory: null });
    const status = after(base.shard.cluster.status, withSecondShard(first, reporting({ recoverable: {}, warning: 'tight' })));
    expect([status.backup?.warning, status.phase, after(status, working).backup?.warning]).toEqual(['tight', 'Ready', undefined]);
  });

  test('an archiver that dies during each start is failing in the end, and stays so', () => {
    let status = after(base.shard.cluster.status, copying);
    for (let hour = 1; hour < 15; hour += 1)
      status = after(after(status, refuse('no pod'), hour * HOUR_MS), copying, hour * HOUR_MS + 1000);
    expect(status.backup?.state).toBe('Failing');
  });

  test('a reported problem reaches the metrics', async () => {
    const registry = new Registry();
    new ReconcileCounters(registry).clusterSeen(
      { namespace: 'shop', name: 'orders' },
      after(base.shard.cluster.status, reporting({ problem: 'no space' })),
    );
    expect(await registry.metrics()).toContain('quorate_operator_archive_failing{namespace="shop",cluster="orders"} 1');
  });
});

describe('empty members of a cluster with spec.restoreFrom', () => {
  const spec = { restoreFrom: { storage, cluster: 'old' } };
  const members = membersUpTo(3, (ordinal) => ({
    node: answered(freshStatus(ordinal)),
    claim: claimOf(ordinal, { clusterId: null, memberId: null }),
  }));
  const emptied = { ...healthy(3, spec), members, leader: null };

  test('wait for the restore, and form no cluster', () => {
    const fresh = { ...emptied, shard: firstShard(clusterOf(spec)) };
    expect([stepsOf(fresh), planOf(fresh).activity?.restoreInto]).toEqual([[], idOf(0)]);
  });

  test('restart if their template is outdated, because the restore may need the change', () => {
    const outdated = { ...members[1]!, pod: { ...members[1]!.pod!, revision: 'older' } };
    const fresh = { ...emptied, shard: firstShard(clusterOf(spec)), members: members.with(1, outdated) };
    expect(planOf(fresh).steps).toContainEqual(expect.objectContaining({ type: 'delete-broken-pod', member: outdated.name }));
    expect(planOf(fresh).activity?.restoreInto).toBeUndefined();
  });

  test('report a long restore as failing only after the archiver was silent for a while', () => {
    let cluster = clusterOf(spec);
    const stateAt = (laterMs: number, archiver: Observation['archiver']) => {
      const seen = { ...emptied, shard: firstShard(cluster), archiver };
      cluster = { ...cluster, status: deriveStatus(seen, planOf(seen), NOTHING_DONE, NOW_MS + laterMs) };
      return cluster.status?.restore?.state;
    };
    expect(stateAt(0, reporting({ task: 'restore' }))).toBe('Restoring');
    expect(stateAt(HOUR_MS, refuse('timeout'))).toBe('Restoring');
    expect(stateAt(HOUR_MS + ARCHIVER_SILENT_MS_MAX, refuse('timeout'))).toBe('Failing');
  });

  test('get no restore once status or a claim shows that the cluster has existed', () => {
    const labelled = {
      ...emptied,
      shard: firstShard(clusterOf(spec)),
      members: members.with(2, { ...members[2]!, claim: claimOf(2) }),
    };
    for (const seen of [emptied, labelled])
      expect(deriveStatus(seen, planOf(seen), NOTHING_DONE, NOW_MS).restore).toBeUndefined();
  });
});

test('a restored cluster is not ready until its objects are on a majority of the members', () => {
  const base = healthy(3, { restoreFrom: { storage, cluster: 'old' } });
  const readyWith = (chunksLackingCopies: number, chunksWithoutCopies = 0) => {
    const objects = { chunksLackingCopies, chunksWithoutCopies, needed: [] } as unknown as NodeObjects;
    const seen = { ...base, leader: { ...base.leader!, status: { ...base.leader!.status, objects } } };
    return conditionOf(deriveStatus(seen, planOf(seen), NOTHING_DONE, NOW_MS).conditions ?? [], 'Ready')?.status;
  };
  expect([readyWith(2), readyWith(0)]).toEqual(['False', 'True']);
  // Waiting doesn't bring back a lost chunk.
  expect([readyWith(2, 1), readyWith(1, 1)]).toEqual(['False', 'True']);
});

const metadataOf = (name: string, laterMs = 0) => ({
  name,
  uid: name,
  resourceVersion: '1',
  creationTimestamp: new Date(NOW_MS + laterMs).toISOString(),
});
const backupOf = (name: string, phase: BackupStatus['phase'], laterMs = 0): Backup => ({
  metadata: metadataOf(name, laterMs),
  spec: { cluster: 'orders', deadlineSeconds: 60 },
  status: { phase, clusterId: 'ours' },
});

test.each([
  [undefined, 'Pending', refuse('no cluster'), 'ours', 0],
  ['Pending', 'Running', reporting({ backups: [{ uid: 'another' }] }), 'ours', 0],
  ['Running', 'Completed', reporting({ backups: [{ uid: 'manual' }] }), 'ours', 0],
  ['Running', 'Failed', reporting({ backups: [] }), 'ours', 60_000],
  ['Completed', 'Completed', reporting({}), 'ours', HOUR_MS],
  ['Completed', 'Completed', reporting({ backups: [] }), 'a namesake', HOUR_MS],
  ['Completed', 'Expired', reporting({ backups: [] }), 'ours', HOUR_MS],
  ['Completed', 'Expired', reporting({ backups: [], replacedClusters: ['ours'] }), 'its successor', HOUR_MS],
] as const)('a Backup that is %s becomes %s (case %#)', (before, after, answer, clusterId, laterMs) => {
  expect(backupStatusOf(backupOf('manual', before), clusterId, answer, NOW_MS + laterMs).phase).toBe(after);
});

test.each([
  ['Running', reporting({ backups: [], isCopying: true }), 'Archiving', HOUR_MS],
  ['Running', reporting({ backups: [], awaitsShards: true }), 'Archiving', HOUR_MS],
  ['Pending', refuse('timeout'), 'Archiving', HOUR_MS],
  ['Running', reporting({ backups: [], isCopying: true }), 'Failing', 30_000],
  ['Failed', reporting({ backups: [], isCopying: true }), 'Failing', 60_000],
  ['Failed', reporting({ backups: [] }), 'Archiving', HOUR_MS],
  ['Failed', refuse('timeout'), 'Failing', 0],
] as const)('after its deadline, a Backup only continues with progress: %s (case %#)', (phase, answer, state, forMs) => {
  const archive = { state, since: new Date(NOW_MS - forMs).toISOString() };
  expect(backupStatusOf(backupOf('manual', 'Running', -HOUR_MS), 'ours', answer, NOW_MS, archive).phase).toBe(phase);
});

test.each([
  [true, true, 'Ready'],
  [true, false, 'Reconciling'],
  [undefined, true, 'Reconciling'],
  [undefined, undefined, 'Ready'],
] as const)('a Backup with keep: %s that the archive reports as kept: %s is %s', (keep, kept, type) => {
  const running = backupOf('manual', 'Running');
  const backup = { ...running, spec: { ...running.spec, keep } };
  const status = backupStatusOf(backup, 'ours', reporting({ backups: [{ uid: 'manual', kept }] }), NOW_MS);
  expect(status.conditions?.find((condition) => condition.status === 'True')?.type).toBe(type);
  expect(awaitsRetention({ ...backup, status })).toBe(type === 'Reconciling');
});

test('a kept Backup is Stalled while the archiver reports damage, and names the file', () => {
  const running = backupOf('manual', 'Running');
  const backup = { ...running, spec: { ...running.spec, keep: true } };
  const after = (before: Backup, damage?: string): BackupStatus =>
    backupStatusOf(before, 'ours', reporting({ backups: [{ uid: 'manual', kept: true, damage }] }), NOW_MS);
  const trueOnes = ({ conditions = [] }: BackupStatus) => conditions.filter(({ status }) => status === 'True');
  const status = after(backup, 'snapshots/1.0 is damaged');
  expect(status).toMatchObject({ phase: 'Completed', kept: true });
  expect(status).not.toHaveProperty('damage');
  expect(trueOnes(status)).toMatchObject([{ type: 'Stalled', message: expect.stringContaining('snapshots/1.0') }]);
  expect(trueOnes(after({ ...backup, status }))).toMatchObject([{ type: 'Ready' }]);
});

test('a Backup whose time follows its last snapshot counts as verified when the archiver first reports it', () => {
  const at = (laterMs: number): string => new Date(NOW_MS + laterMs).toISOString();
  const report = reporting({ backups: [{ uid: 'manual', verifiedTime: at(0), time: at(2000) }] });
  const running = backupOf('manual', 'Running');
  const status = backupStatusOf(running, 'ours', report, NOW_MS + 9000);
  expect(status.verifiedTime).toBe(at(9000));
  expect(backupStatusOf({ ...running, status }, 'ours', report, NOW_MS + HOUR_MS).verifiedTime).toBe(at(9000));
  const ofEarlierRelease = { ...running, status: { ...status, verifiedTime: at(0) } };
  expect(backupStatusOf(ofEarlierRelease, 'ours', report, NOW_MS + HOUR_MS).verifiedTime).toBe(at(2000));
});

describe('a ScheduledBackup', () => {
  function planned(changes: object, laterMs: number, ...backups: readonly Backup[]) {
    const schedule: ScheduledBackup = {
      metadata: metadataOf('s'),
      spec: scheduledBackupSpecSchema.parse({ cluster: 'orders', schedule: '@hourly', ...changes }),
    };
    return planSchedule(schedule, backups, { obstacle: null }, NOW_MS + laterMs);
  }

  test.each([
    [{ keep: true }, [], 'Scheduled'],
    [{ keep: true }, [undefined, true], 'Scheduled'],
    [{ keep: true }, [false], 'Scheduled'],
    [{}, [undefined], 'Scheduled'],
  ])('with %j and Backups that are kept: %j has the reason %s, and still takes backups', (changes, kept, reason) => {
    const backups = kept.map((each, at): Backup => {
      const { metadata, spec, status } = backupOf(String(at), 'Completed', at);
      return { metadata, spec: { ...spec, keep: true }, status: { ...status, kept: each } };
    });
    const { create, status } = planned(changes, HOUR_MS, ...backups);
    const type = reason === 'Scheduled' ? 'Ready' : 'Stalled';
    expect(status.conditions?.filter((each) => each.status === 'True')).toMatchObject([{ type, reason }]);
    expect(create).not.toBeNull();
  });

  test('is due at its time, in its time zone', () => {
    const nightly = { schedule: '0 3 * * *', timeZone: 'Europe/Berlin' };
    expect([14 * HOUR_MS - 1, 14 * HOUR_MS].map((laterMs) => planned(nightly, laterMs).create)).toEqual([
      null,
      's-20260102020000',
    ]);
  });

  test.each([
    ['0/15 * * * *', '12:15'],
    ['5/20 * * * *', '12:05'],
    ['0 1/6 * * *', '13:00'],
    ['0,50/5 * ? * *', '12:50'],
  ])('reads %s as a CronJob does', (schedule, time) => {
    expect(planned({ schedule }, 0).status.nextScheduleTime).toContain(`T${time}:00`);
  });

  test('makes up for missed times once, and not while it is suspended or a Backup runs', () => {
    const lateMs = 9.5 * HOUR_MS;
    const plans = [
      planned({}, lateMs),
      planned({}, lateMs, backupOf('s-20260101130000', 'Completed', lateMs)),
      planned({ suspend: true }, lateMs),
      planned({}, lateMs, backupOf('a', 'Running')),
    ];
    expect(plans.map(({ create }) => create)).toEqual(['s-20260101130000', null, null, null]);
  });

  test('continues if the clock of the API server is behind', () => {
    expect(planned({}, 2 * HOUR_MS, backupOf('s-20260101130000', 'Completed', HOUR_MS - 5000)).create).toBe('s-20260101140000');
  });

  test('deletes expired Backups, and all but three that failed', () => {
    const phases = ['Expired', 'Completed', 'Failed', 'Failed', 'Failed', 'Failed'] as const;
    const { remove } = planned({}, 10, ...phases.map((phase, at) => backupOf(String(at), phase, at)));
    expect(remove.map(({ metadata }) => metadata.name)).toEqual(['0', '2']);
  });

  test('names an unknown time zone and a valid one', () => {
    expect(planned({ timeZone: 'Berlin' }, HOUR_MS).status.conditions?.at(-1)?.message).toBe(
      'spec.timeZone must be a name such as Europe/Berlin (got "Berlin")',
    );
  });

  test.each([{ schedule: '* * * * * *' }, { schedule: '61 * * * *' }, { schedule: '0 0 31 2 *' }, { timeZone: 'Mars' }])(
    'is stalled with %j',
    (changes) => {
      const { create, status } = planned({ ...changes, immediate: true }, HOUR_MS);
      expect([create, status.conditions?.at(-1)]).toMatchObject([
        null,
        { type: 'Stalled', status: 'True', reason: 'InvalidSchedule' },
      ]);
    },
  );
});
