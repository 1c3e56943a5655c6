import { expect, test } from '@jest/globals';
import type { ZoneList } from '../../../../../src/api/zones.ts';
import type { MemberObservation } from '../../../../../src/operator/plan/observation.ts';
import { answered, healthy, nameOf, nodeStatus, planOf, podOf } from '../../../../support/operator-observation.ts';

const NODES = new Map<string, string | null>([
  ['worker-0', 'a'],
  ['worker-1', 'b'],
  ['worker-2', 'c'],
  ['elsewhere', 'd'],
  ['unlabelled', null],
]);
const listOf = (...zones: readonly string[]): ZoneList => zones.map((zone, ordinal) => ({ name: nameOf(ordinal), zone }));
const toAll = (zones: ZoneList) => [0, 1, 2].map((ordinal) => ({ type: 'tell-zones', member: nameOf(ordinal), zones }));

/** @param known what all members report. @param last changes the third member */
function stepsWith(known: ZoneList | undefined, last: Partial<MemberObservation> = {}, nodes = NODES, spec = {}) {
  const scene = healthy(3, spec, (ordinal) => ({
    node: answered(nodeStatus(ordinal, { zones: known })),
    ...(ordinal === 2 && last),
  }));
  return planOf({ ...scene, zones: nodes }).steps;
}

test.each([false, true])('every member is told the zones of its shard, and nothing else happens (paused: %s)', (paused) => {
  expect(stepsWith([], {}, NODES, { paused })).toMatchObject(toAll(listOf('a', 'b', 'c')));
});

test('members are not called if they know the zones, run 0.6.0, or have nodes without zones', () => {
  expect([stepsWith(listOf('a', 'b', 'c')), stepsWith(undefined), stepsWith([], {}, new Map())]).toEqual([[], [], []]);
});

test('a pod that moves changes its zone on all members, or loses it', () => {
  const on = (nodeName: string) => stepsWith(listOf('a', 'b', 'c'), { pod: podOf(2, { nodeName }) });
  expect(on('elsewhere')).toMatchObject(toAll(listOf('a', 'b', 'd')));
  expect(on('unlabelled')).toMatchObject(toAll(listOf('a', 'b')));
});

test('a member keeps its zone while it has no pod', () => {
  const steps = stepsWith(listOf('a', 'b', 'c'), { pod: null, node: { kind: 'absent' } });
  expect(steps.filter(({ type }) => type === 'tell-zones')).toEqual([]);
});
