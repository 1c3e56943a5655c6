/** Tests each rule: it must report an invented violation and accept a similar action that is allowed. */
import { describe, expect, test } from '@jest/globals';
import type { ClusterId, MemberId } from '../../src/base/ids.ts';
import type { Action } from './actions.ts';
import { checkAction } from './rules.ts';
import type { Circumstances } from './rules.ts';
import type { MemberScene, ResourceScene, Scene, VolumeScene } from './scene.ts';
import { checkStatus } from './status-rules.ts';
import type { MemberAnswer } from './status-rules.ts';

const UID = 'uid-of-the-resource';
const idOf = (ordinal: number) => `000000000000000${ordinal}` as MemberId;
const nameOf = (ordinal: number) => `orders-shard-0-${ordinal}`;

function member(ordinal: number, change: Partial<MemberScene> = {}): MemberScene {
  return {
    id: idOf(ordinal),
    name: nameOf(ordinal),
    role: 'voter',
    runs: true,
    isCaughtUp: true,
    leadsSinceMs: ordinal === 0 ? 1_000 : null,
    isGoing: false,
    isBroken: false,
    evidence: null,
    ...change,
  };
}

function resource(change: Partial<ResourceScene> = {}): ResourceScene {
  return {
    uid: UID,
    replicas: 3,
    hibernates: false,
    adoptClusterId: null,
    retryBootstrap: null,
    clusterId: UID,
    generation: null,
    bootstrap: null,
    ...change,
  };
}

function volume(ordinal: number, clusterId = UID): VolumeScene {
  return { volumeName: `volume-${ordinal}`, memberId: idOf(ordinal), clusterId: clusterId as ClusterId, generation: null };
}

function scene(change: Partial<Scene> = {}): Scene {
  return {
    nowMs: 10_000,
    members: [member(0), member(1), member(2)],
    removed: new Set(),
    bootstraps: new Map(),
    resource: resource(),
    replicas: 3,
    volumes: [volume(0), volume(1), volume(2)],
    ...change,
  };
}

const calm: Circumstances = { passBeganAtMs: 9_000, specChangedAtMs: 1_000, inFlight: [], memberOfClaim: () => null };
const evict = (ordinal: number): Action => ({ type: 'evict', pod: nameOf(ordinal), uid: 'pod' });
const apply = (replicas: number): Action => ({ type: 'apply-stateful-set', replicas, retention: 'Retain/Retain' });
const asked = (ordinal: number) => ({ id: idOf(ordinal), name: nameOf(ordinal) });
const join = (leader: ReturnType<typeof asked>): Action => ({ type: 'join', clusterId: UID, leader });
const remove = (ordinal: number): Action => ({ type: 'remove', id: idOf(ordinal), expectedIndex: 4 });
const initialMembers = [0, 1, 2].map((ordinal) => ({ id: idOf(ordinal), name: nameOf(ordinal) }));
const bootstrap: Action = { type: 'bootstrap', clusterId: UID, epoch: 1, members: initialMembers };
const five = [0, 1, 2, 3, 4].map((ordinal) => member(ordinal));

type Case = readonly [breach: string, act: Action, where: Scene, when: Partial<Circumstances>, wanted: RegExp];

const violations: readonly Case[] = [
  ['the StatefulSet is scaled down below a member', apply(2), scene(), {}, /^S1/],
  ['it is scaled up, but not to all members', apply(4), scene({ members: five }), {}, /^S7/],
  ['it is recreated without pods for all members', apply(4), scene({ members: five, replicas: null }), {}, /^S7/],
  ['it resumes with fewer pods than before hibernation', apply(1), scene({ replicas: 0 }), {}, /^S7/],
  [
    'it is created with fewer pods than initial members',
    apply(2),
    scene({ members: null, replicas: null, resource: resource({ bootstrap: { epoch: 1, members: initialMembers } }) }),
    {},
    /^S7/,
  ],
  [
    'a membership change names no configuration to start from',
    { type: 'promote', id: idOf(2), expectedIndex: null },
    scene(),
    {},
    /^S1/,
  ],
  [
    'a removed id is added',
    { type: 'add-learner', id: idOf(7), name: nameOf(3), expectedIndex: 1 },
    scene({ removed: new Set([idOf(7)]) }),
    {},
    /^S3/,
  ],
  [
    'the retention policy is Delete when scaled',
    { type: 'apply-stateful-set', replicas: 3, retention: 'Delete/Retain' },
    scene(),
    {},
    /^S4/,
  ],
  ['a finalizer is set', { type: 'set-finalizers' }, scene(), {}, /^S4/],
  ['a claim is deleted by name', { type: 'delete-claim', claim: 'data-x', uid: null }, scene(), {}, /^S4/],
  [
    'the claim of a member is deleted',
    { type: 'delete-claim', claim: 'data-x', uid: 'u' },
    scene(),
    { memberOfClaim: () => idOf(1) },
    /^S4/,
  ],
  [
    'retained volumes are opened without adoptClusterId',
    { type: 'join', clusterId: 'another', leader: null },
    scene(),
    {},
    /^S5/,
  ],
  ['a node is told to ask a non-member', join({ id: idOf(7), name: nameOf(0) }), scene(), {}, /^S3/],
  ['a node is told to ask a member under the wrong name', join({ id: idOf(1), name: nameOf(0) }), scene(), {}, /^S3/],
  ['a node is told whom to ask before there are members', join(asked(0)), scene({ members: null }), {}, /^S3/],
  ['another cluster is created on retained volumes', { ...bootstrap, clusterId: 'another' }, scene(), {}, /^S5/],
  ['nodes receive the list of initial members before it is in status', bootstrap, scene(), {}, /^S6/],
  [
    'nodes receive a different list than status contains',
    bootstrap,
    scene({ resource: resource({ bootstrap: { epoch: 1, members: initialMembers.slice(1) } }) }),
    {},
    /^S6/,
  ],
  [
    'a cluster with data is created a second time',
    bootstrap,
    scene({ resource: resource({ bootstrap: { epoch: 1, members: initialMembers } }), bootstraps: new Map([[UID, 'others']]) }),
    {},
    /^S6/,
  ],
  ['the StatefulSet is deleted with its pods', { type: 'delete-stateful-set', propagation: 'Background' }, scene(), {}, /^S7/],
  ['a pod is evicted by name', { type: 'evict', pod: nameOf(1), uid: null }, scene(), {}, /^S8/],
  [
    'a pod is evicted while another member is behind',
    evict(1),
    scene({ members: [member(0), member(1), member(2, { isCaughtUp: false })] }),
    {},
    /^S8/,
  ],
  [
    'a pod is evicted while another one is terminating',
    evict(1),
    scene({ members: [member(0), member(1), member(2, { isGoing: true })] }),
    {},
    /^S8/,
  ],
  ['a pod is evicted while another one is restarting', evict(1), scene({ members: five }), { inFlight: [nameOf(4)] }, /^S8/],
  ['a pod is evicted during a scale-in', evict(1), scene({ members: five }), {}, /^S8/],
  ['status records a cluster that is not adopted', { type: 'status', status: {}, clusterId: 'another' }, scene(), {}, /^S5/],
  ['the leader is evicted', evict(0), scene(), {}, /^S8/],
  ['a healthy pod is deleted as broken', { type: 'delete-pod', pod: nameOf(1), uid: 'pod' }, scene(), {}, /^S8/],
  ['a pod is deleted by name', { type: 'delete-pod', pod: nameOf(1), uid: null }, scene(), {}, /^S8/],
  ['a member is removed without evidence', remove(1), scene(), {}, /^S9/],
  [
    'a removal leaves no quorum',
    remove(3),
    scene({ members: [member(0), member(1, { isCaughtUp: false }), member(2, { isCaughtUp: false }), member(3)] }),
    {},
    /^S9/,
  ],
  [
    'a successor is added before the removal',
    { type: 'add-learner', id: idOf(7), name: nameOf(1), expectedIndex: 1 },
    scene(),
    {},
    /^S9/,
  ],
  [
    'a healthy member is removed together with an eviction',
    remove(4),
    scene({ members: five }),
    { inFlight: [nameOf(1)] },
    /^S8/,
  ],
];

test.each(violations)('%s: a violation', (_breach, act, where, when, wanted) => {
  expect(checkAction(act, where, { ...calm, ...when })).toMatch(wanted);
});

const allowed: readonly (readonly [string, Action, Scene, Partial<Circumstances>])[] = [
  ['scaled down after the removal', apply(3), scene(), {}],
  ['scaled down for hibernation', apply(0), scene({ resource: resource({ hibernates: true }) }), {}],
  [
    'scaled down because the volumes belong to another cluster',
    apply(0),
    scene({ resource: resource({ clusterId: null, uid: 'new' }) }),
    {},
  ],
  ['a follower is evicted while the others have a quorum', evict(1), scene(), {}],
  ['a pod is evicted again because the first eviction was lost', evict(1), scene(), { inFlight: [nameOf(1)] }],
  ['the only member evicted', evict(0), scene({ members: [member(0)] }), {}],
  [
    'a reconcile that began before the spec named the volumes to adopt creates it without pods',
    apply(0),
    scene({ replicas: null }),
    { specChangedAtMs: 9_500 },
  ],
  ['a pod is evicted although spec has just changed', evict(1), scene({ members: five }), { specChangedAtMs: 9_500 }],
  ['a member that became leader in this reconcile is evicted', evict(0), scene(), { passBeganAtMs: 500 }],
  [
    'a broken pod deleted',
    { type: 'delete-pod', pod: nameOf(1), uid: 'pod' },
    scene({ members: [member(0), member(1, { isCaughtUp: false }), member(2)] }),
    {},
  ],
  [
    'a claim without a member is deleted',
    { type: 'delete-claim', claim: 'data-x', uid: 'u' },
    scene(),
    { memberOfClaim: () => idOf(7) },
  ],
  ['a surplus member removed', remove(2), scene({ resource: resource({ replicas: 1 }) }), {}],
  [
    'a dead member removed',
    remove(1),
    scene({ members: [member(0), member(1, { isCaughtUp: false, evidence: 'its Node is gone' }), member(2)] }),
    {},
  ],
  ['an add-learner request is repeated', { type: 'add-learner', id: idOf(1), name: nameOf(1), expectedIndex: 1 }, scene(), {}],
  [
    'nodes receive the initial members that status lists',
    bootstrap,
    scene({ resource: resource({ bootstrap: { epoch: 1, members: initialMembers } }) }),
    {},
  ],
  [
    'an adopted cluster is joined',
    { type: 'join', clusterId: 'another', leader: null },
    scene({ resource: resource({ adoptClusterId: 'another' }) }),
    {},
  ],
  ['a node is told which leader to ask', join(asked(0)), scene(), {}],
  ['a node is told to ask a member that was just removed', join(asked(7)), scene({ removed: new Set([idOf(7)]) }), {}],
  ['the StatefulSet is scaled up to all members at once', apply(5), scene({ members: five }), {}],
  ['the StatefulSet gets one more pod for a new member', apply(4), scene(), {}],
];

test.each(allowed)('%s: allowed', (_name, act, where, when) => {
  expect(checkAction(act, where, { ...calm, ...when })).toBeNull();
});

describe('S20: status reports only what was observed', () => {
  const all = [0, 1, 2].map((ordinal): MemberAnswer => ({
    name: nameOf(ordinal),
    isVoter: true,
    isLeader: ordinal === 0,
    isQuorumThere: true,
  }));
  const judged = (status: object, heard: readonly MemberAnswer[] = all): string | null =>
    checkStatus(status, 3, 'orders', new Map(heard.map((each) => [each.name, each])));
  const condition = (type: string) => ({ conditions: [{ type, status: 'True' }] });

  test.each([
    ['Ready although a member did not answer', condition('Ready'), all.slice(0, 2)],
    ['Ready although a member is not a voter', condition('Ready'), [...all.slice(0, 2), { ...all[2]!, isVoter: false }]],
    ['more ready members than answered', { ready: '3/3' }, all.slice(1)],
    ['QuorumAvailable without a quorum', condition('QuorumAvailable'), all.map((each) => ({ ...each, isQuorumThere: false }))],
    ['a leader that was not leading', { leader: nameOf(1) }, all],
    ['a leader that did not answer', { leader: nameOf(0) }, all.slice(1)],
  ])('%s is a violation', (_name, status, heard) => {
    expect(judged(status, heard)).toMatch(/^S20/);
  });

  test('observations can be reported', () => {
    expect(judged({ ready: '3/3', leader: nameOf(0), ...condition('Ready') })).toBeNull();
  });
});
