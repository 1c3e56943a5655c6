import { describe, expect, test } from '@jest/globals';
import type { StorageClusterSpecInput } from '../../../../../src/api/storage-cluster.ts';
import type { MemberObservation, Observation, PodObservation } from '../../../../../src/operator/plan/observation.ts';
import { deriveStatus } from '../../../../../src/operator/status/derive.ts';
import { NOTHING_DONE } from '../../../../../src/operator/status/outcome.ts';
import {
  answered,
  gatesOf,
  healthy,
  leaderOf,
  nameOf,
  nodeStatus,
  NOW_MS,
  planOf,
  podOf,
  SILENT,
  statefulSetOf,
  stepsOf,
  voters,
} from '../../../../support/operator-observation.ts';
import { timestampOf } from '../../../../../src/system/kubernetes/time.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';
import type { StorageClusterStatus } from '../../../../../src/api/storage-cluster.ts';
import { memberStatuses } from '../../../../../src/operator/status/members.ts';
import { factsOf } from '../../../../../src/operator/plan/facts.ts';

const SECOND_MS = 1000;

interface TrialOptions {
  /** Seconds since this trial's gate closed, or null if it never closed. */
  readonly closedFor: number | null;
  readonly pod?: Partial<PodObservation>;
  readonly node?: MemberObservation['node'];
  readonly spec?: StorageClusterSpecInput;
  readonly count?: number;
  readonly others?: (ordinal: number) => Partial<MemberObservation>;
}

/** The member with the highest ordinal runs the new template, the others the previous one. */
function trial({ closedFor, pod = {}, node, spec = {}, count = 3, others = () => ({}) }: TrialOptions): Observation {
  const canary = count - 1;
  const observation = healthy(count, spec, (ordinal) =>
    ordinal === canary
      ? { pod: podOf(ordinal, { revision: 'new', ...pod }), node: node ?? answered(nodeStatus(ordinal)) }
      : { pod: podOf(ordinal, { revision: 'old' }), ...others(ordinal) },
  );
  if (closedFor === null) return observation;
  const since = timestampOf(NOW_MS - closedFor * SECOND_MS);
  return {
    ...observation,
    shard: firstShard({
      ...observation.shard.cluster,
      status: { ...observation.shard.cluster.status, canary: { member: nameOf(canary), since } },
    }),
  };
}

const moving = (observation: Observation) =>
  stepsOf(observation).filter((step) => /^(evict|delete|transfer|roll-back)/.test(step));
const readyFor = (seconds: number) => ({ readySinceMs: NOW_MS - seconds * SECOND_MS });
const broken = { ready: false, readySinceMs: null, problem: { kind: 'crashing', message: 'exit 1' } } as const;
const unready = { ready: false, readySinceMs: null, notReadySinceMs: NOW_MS - 700 * SECOND_MS } as const;

describe('the first updated follower is a canary', () => {
  test('no other member is updated before it has been ready and caught up for a while', () => {
    const young = trial({ closedFor: null, pod: readyFor(9) });
    expect(moving(young)).toEqual([]);
    expect(planOf(young)).toMatchObject({ activity: { reason: 'Updating' }, blockedBy: [{ gate: 'Canary', member: nameOf(2) }] });
    expect(moving(trial({ closedFor: 20, pod: readyFor(10) }))).toEqual([`evict-pod ${nameOf(1)} pod-1`]);
    expect(moving(trial({ closedFor: 20, pod: readyFor(10), spec: { update: { canary: { steadySeconds: 60 } } } }))).toEqual([]);
    const behind = { ...trial({ closedFor: 20, pod: readyFor(60) }), leader: leaderOf({ members: voters(3), behind: [2] }) };
    expect(moving(behind)).toEqual([]);
    expect(gatesOf(behind)).toEqual([`CaughtUp ${nameOf(2)}`, `Canary ${nameOf(2)}`]);
  });

  test('status keeps the start of the trial', () => {
    const canary = { member: nameOf(2), since: timestampOf(NOW_MS - 300 * SECOND_MS) };
    const fresh = trial({ closedFor: null, pod: unready });
    const canaryAfter = (recorded: StorageClusterStatus): StorageClusterStatus['canary'] => {
      const observation = { ...fresh, shard: { ...fresh.shard, status: { ...fresh.shard.status, ...recorded } } };
      return deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS).canary;
    };
    expect(canaryAfter({})).toEqual({ ...canary, since: timestampOf(NOW_MS) });
    expect(canaryAfter({ canary })).toEqual(canary);
  });

  test('there is no canary if another updated member already works, or if there is only one member', () => {
    const two = healthy(3, {}, (ordinal) => ({
      pod: podOf(ordinal, { revision: ordinal === 0 ? 'old' : 'new', ...readyFor(0) }),
    }));
    expect(gatesOf(two)).toEqual([]);
    expect(gatesOf(trial({ closedFor: 700, count: 1, pod: unready }))).not.toContain(`Canary ${nameOf(0)}`);
  });
});

describe('after the deadline, the previous template is restored', () => {
  test.each<[string, Partial<TrialOptions>, string]>([
    ['it crashes', { pod: broken, node: SILENT }, 'crashing: exit 1'],
    ['it is not ready', { pod: unready }, 'it is not ready'],
    ['it is silent', { pod: unready, node: SILENT }, 'it does not answer'],
    [
      'it cannot read the format (S16)',
      {
        pod: unready,
        node: answered(
          nodeStatus(2, { state: 'halted', halt: { reason: 'UnknownFormat', message: 'level 2', needsReplacement: false } }),
        ),
      },
      'halted: UnknownFormat',
    ],
  ])('with the reason, whatever the spec says: %s', (_name, changes, reason) => {
    const observation = trial({ closedFor: 600, ...changes });
    expect(stepsOf(observation)).toEqual(['roll-back old @2']);
    expect(planOf(observation).steps[0]).toMatchObject({ rolledBack: { generation: 2, member: nameOf(2), reason } });
    expect(planOf(observation).events).toMatchObject([{ type: 'Warning', reason: 'RolledBack' }]);
    expect(moving(trial({ closedFor: 599, ...changes }))).toEqual([]);
  });

  test('if it is ready but never catches up', () => {
    const observation = {
      ...trial({ closedFor: 600, pod: readyFor(500) }),
      leader: leaderOf({ members: voters(3), behind: [2] }),
    };
    expect(moving(observation)).toEqual(['roll-back old @2']);
  });

  test('a new pod starts a new trial, which counts from its creation', () => {
    const observation = trial({ closedFor: 700, pod: { ...unready, createdAtMs: NOW_MS - 100 * SECOND_MS } });
    expect(moving(observation)).toEqual([]);
  });

  test('a short failure after the trial starts a new one', () => {
    expect(moving(trial({ closedFor: null, pod: unready }))).toEqual([]);
    expect(gatesOf(trial({ closedFor: null, pod: unready }))).toContain(`Canary ${nameOf(2)}`);
  });

  test('a problem of the whole cluster proves nothing, unless the canary itself is broken', () => {
    const alsoDown = (ordinal: number) =>
      ordinal === 1 ? { node: SILENT, pod: podOf(1, { revision: 'old', ready: false }) } : {};
    expect(moving(trial({ closedFor: 700, pod: unready, others: alsoDown }))).toEqual([]);
    expect(moving({ ...trial({ closedFor: 700, pod: unready }), leader: null })).toEqual([]);
    const brokenToo = { ...trial({ closedFor: 700, pod: broken, node: SILENT, others: alsoDown }), leader: null };
    expect(moving(brokenToo)).toEqual(['roll-back old @2']);
  });

  test('S15: a diverged state stops the update and is kept as evidence, without a rollback', () => {
    const halt = { reason: 'StateDiverged' as const, message: 'hash', needsReplacement: false };
    const observation = trial({ closedFor: 700, pod: unready, node: answered(nodeStatus(2, { state: 'halted', halt })) });
    expect(moving(observation)).toEqual([]);
    expect(gatesOf(observation)).toEqual(expect.arrayContaining([`StateHash ${nameOf(2)}`, `Canary ${nameOf(2)}`]));
  });

  test.each<[string, Partial<TrialOptions>]>([
    ['with the strategy OnDelete', { spec: { update: { strategy: 'OnDelete' } } }],
    ['with the strategy Paused', { spec: { update: { strategy: 'Paused' } } }],
    ['during maintenance', { pod: { ...unready, maintenance: 'hands-off' } }],
  ])('nothing is rolled back %s', (_name, changes) => {
    expect(moving(trial({ closedFor: 700, pod: unready, ...changes }))).toEqual([]);
  });
});

describe('after a rollback', () => {
  const rolledBack = { generation: 2, member: nameOf(2), reason: 'crashing: exit 1' };
  const back = (pod: Partial<PodObservation>, node: MemberObservation['node']): Observation => ({
    ...healthy(3, {}, (ordinal) =>
      ordinal === 2 ? { pod: podOf(2, { revision: 'bad', ...pod }), node } : { pod: podOf(ordinal, { revision: 'old' }) },
    ),
    statefulSet: statefulSetOf(3, { updateRevision: 'old', rolledBack }),
  });

  test('the member follows: a broken pod is deleted, others are evicted', () => {
    expect(moving(back(broken, SILENT))).toEqual([`delete-broken-pod ${nameOf(2)} pod-2`]);
    expect(moving(back({ ready: false }, answered(nodeStatus(2))))).toEqual([`evict-pod ${nameOf(2)} pod-2`]);
  });

  test('nothing else happens, and the conditions say why and how to try again', () => {
    const observation = back({ revision: 'old' }, answered(nodeStatus(2)));
    expect(planOf(observation)).toMatchObject({ steps: [], activity: null, blockedBy: [{ gate: 'RolledBack', member: null }] });
    const status = deriveStatus(observation, planOf(observation), NOTHING_DONE, NOW_MS);
    expect(status.conditions?.find(({ type }) => type === 'Updated')).toMatchObject({
      status: 'False',
      reason: 'RolledBack',
      message: expect.stringMatching(/generation 2\b.*exit 1.*kubectl/),
    });
    // The spec still asks for the update that was rolled back, so the cluster doesn't match it.
    expect(status.conditions?.find(({ type }) => type === 'Ready')).toMatchObject({ status: 'False', reason: 'RolledBack' });
  });
});

describe('a pod that Kubernetes does not create', () => {
  const QUOTA = 'exceeded quota: memory';
  const absent = { pod: null, node: { kind: 'absent' } } as const;
  const without = (observation: Observation, ordinals: readonly number[], podCreationFailure: string | null): Observation => ({
    ...observation,
    members: observation.members.map((member) => (ordinals.includes(member.ordinal) ? { ...member, ...absent } : member)),
    podCreationFailure,
  });
  const rollbackIn = (observation: Observation) => planOf(observation).steps.find(({ type }) => type === 'roll-back');

  test('is a canary, and a gate has the reason until the deadline', () => {
    const rejected = without(trial({ closedFor: 599 }), [2], QUOTA);
    expect(rollbackIn(rejected)).toBeUndefined();
    expect(planOf(rejected).blockedBy).toMatchObject([
      { gate: 'PodStart', message: expect.stringContaining(QUOTA) },
      { gate: 'Canary' },
    ]);
  });

  test.each([QUOTA, null])('is rolled back after the deadline, with the reason %s', (reason) => {
    expect(rollbackIn(without(trial({ closedFor: 600 }), [2], reason))).toMatchObject({
      revision: 'old',
      rolledBack: { member: nameOf(2), reason: reason ?? expect.any(String) },
    });
  });

  test('is rolled back after a minute if the rejected pods cost the quorum', () => {
    expect(rollbackIn({ ...without(trial({ closedFor: 60 }), [1, 2], QUOTA), leader: null })).toMatchObject({ revision: 'old' });
  });

  test('is reported, but not rolled back, if the canary has passed', () => {
    const second = without(trial({ closedFor: 600, pod: readyFor(600) }), [1], QUOTA);
    expect(rollbackIn(second)).toBeUndefined();
    expect(gatesOf(second)).toEqual([`PodStart ${nameOf(1)}`]);
  });
});

test('a canary with much data gets time to catch up, and the status shows how far it is', () => {
  const catchUp = { source: 'snapshot', doneBytes: 43, totalBytes: 100, secondsLeft: 1150 } as const;
  const node = answered({ ...nodeStatus(2), dataBytes: 10 * 2 ** 30, catchUp });
  const rollsBack = (options: TrialOptions): boolean => moving(trial(options)).some((step) => step.startsWith('roll-back'));
  const pod = { ...unready, createdAtMs: 0 };
  expect([700, 1900].map((closedFor) => rollsBack({ closedFor, pod, node }))).toEqual([false, true]);
  expect(rollsBack({ closedFor: 700, pod: broken, node })).toBe(true);
  const observation = trial({ closedFor: 700, pod, node });
  expect(memberStatuses(factsOf(observation))[2]?.message).toMatch(/40%.*20 min/);
});
