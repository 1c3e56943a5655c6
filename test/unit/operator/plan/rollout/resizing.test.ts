import { expect, test } from '@jest/globals';
import type { Pod, StatefulSet } from '../../../../../src/system/kubernetes/objects.ts';
import type { KubernetesApi } from '../../../../../src/system/kubernetes/api.ts';
import { observeResizes } from '../../../../../src/operator/observe/resizes.ts';
import { answered, healthy, nameOf, nodeStatus, NOW_MS, podOf, stepsOf } from '../../../../support/operator-observation.ts';
import { podObservation } from '../../../../../src/operator/observe/objects.ts';

const MIB = 2 ** 20;
const SMALL = { requests: { cpu: '100m' }, limits: { memory: '512Mi' } };
const LARGE = { requests: { cpu: '100m' }, limits: { memory: '1Gi' } };

interface Case {
  before?: object;
  wanted?: object;
  image?: string;
  asked?: object;
  given?: object | null;
  condition?: readonly [type: string, ageMs: number];
  annotations?: object;
  followedMib?: number | null;
  spec?: object;
}

/** The steps for a cluster whose last pod is outdated. */
async function stepsFor({ before = SMALL, wanted = LARGE, asked = before, given = before, followedMib = 512, ...more }: Case) {
  const template = (resources: object, image = 'quorate') => {
    const env = [{ name: 'NODE_OPTIONS', value: JSON.stringify(resources) }];
    return { data: { spec: { template: { spec: { containers: [{ name: 'node', image, env, resources }] } } } } };
  };
  const get = async (_kind: unknown, { name }: { name: string }) =>
    name === 'old' ? template(before) : template(wanted, more.image);
  const [type, ageMs = 0] = more.condition ?? [];
  const pod = {
    metadata: { name: nameOf(2), uid: 'pod-2', labels: { 'controller-revision-hash': 'old' }, annotations: more.annotations },
    spec: { containers: [{ name: 'node', resources: asked }] },
    status: {
      containerStatuses: [{ name: 'node', resources: given }],
      conditions: [{ type, status: 'True', lastTransitionTime: new Date(NOW_MS - ageMs).toISOString() }],
    },
  } as unknown as Pod;
  const statefulSet = { metadata: {}, status: { updateRevision: 'new' } } as StatefulSet;
  const api = { get } as unknown as KubernetesApi;
  const resizes = await observeResizes(api, { statefulSet, pods: [pod], claims: [] }, new AbortController().signal);
  const cache =
    followedMib === null ? undefined : { hitRatio: 1, waitShare: 0, isTooSmall: false, memoryLimitBytes: followedMib * MIB };
  const last = { pod: podOf(2, { revision: 'old' }), node: answered(nodeStatus(2, { cache })) };
  return stepsOf({ ...healthy(3, more.spec, (ordinal) => (ordinal === 2 ? last : {})), resizes });
}

const RESIZE = [`resize the pod ${nameOf(2)} without a restart`];
const MARK = [`mark the pod ${nameOf(2)} as updated`];
const EVICT = [`evict-pod ${nameOf(2)} pod-2`];
const NEVER = [{ schedule: '0 0 29 2 *', durationMinutes: 30 }];

test.each<[string, Case, readonly string[]]>([
  ['more memory', {}, RESIZE],
  ['more memory outside of a window', { spec: { maintenanceWindows: NEVER } }, RESIZE],
  ['a kubelet that works on it', { asked: LARGE, condition: ['PodResizeInProgress', 5_000] }, []],
  ['a member that has the memory', { asked: LARGE, given: { ...LARGE, limits: { memory: '1024Mi' } }, followedMib: 1024 }, MARK],
  ['a paused update', { spec: { update: { strategy: 'Paused' } } }, []],
  ['less memory', { before: LARGE, wanted: SMALL }, EVICT],
  ['less memory than an autoscaler gave', { asked: { ...LARGE, limits: { memory: '2Gi' } } }, EVICT],
  ['a limit that is removed', { before: { ...SMALL, limits: { memory: '512Mi', cpu: '1' } } }, EVICT],
  ['another image, too', { image: 'other' }, EVICT],
  ['a kubelet that cannot resize', { given: null }, EVICT],
  ['a refusal', { annotations: { 'quorate.io/resize-refused': 'new' } }, EVICT],
  ['a machine without room', { asked: LARGE, condition: ['PodResizePending', 0] }, [`take back the resize of ${nameOf(2)}`]],
  ['a kubelet that does not finish', { asked: LARGE, condition: ['PodResizeInProgress', 90_000] }, EVICT],
  ['more memory for a member that reports no limit', { followedMib: null }, EVICT],
  ['a member that does not see its new limit', { asked: LARGE, given: LARGE }, EVICT],
])('resizing with %s', async (_name, given, steps) => {
  expect(await stepsFor(given)).toEqual(steps);
});

test('a resized pod is a canary, although it has been ready for long', () => {
  const stepsAfter = (ms: number): readonly string[] =>
    stepsOf(
      healthy(3, {}, (ordinal) => ({ pod: podOf(ordinal, ordinal === 2 ? { resizedAtMs: NOW_MS - ms } : { revision: 'old' }) })),
    );
  expect([stepsAfter(9_000), stepsAfter(10_000)]).toEqual([[], [`evict-pod ${nameOf(1)} pod-1`]]);
});

test('a pod whose pending resize could not be taken back stays outdated if the spec is set back', () => {
  const revisionWith = (resources: object): string | null => {
    const pod = {
      metadata: { labels: { 'controller-revision-hash': 'old' }, annotations: { 'quorate.io/resize-refused': 'new' } },
      spec: { containers: [{ name: 'node', resources }] },
      status: {
        containerStatuses: [{ name: 'node', resources: SMALL }],
        conditions: [{ type: 'PodResizePending', status: 'True' }],
      },
    };
    return podObservation(pod as unknown as Pod, null).revision;
  };
  expect([revisionWith(LARGE), revisionWith(SMALL)]).toEqual([null, 'old']);
});
