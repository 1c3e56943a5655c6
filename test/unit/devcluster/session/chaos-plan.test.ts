/** How chaos chooses the next fault. */
import { describe, expect, test } from '@jest/globals';
import { FAULT_KINDS, nextFault } from '../../../../src/devcluster/session/chaos.ts';
import type { FaultKind, ClusterState } from '../../../../src/devcluster/session/chaos.ts';
import { SeededRandom } from '../../../../src/base/random.ts';

/** Members named `m0`, `m1` …; the first one is the leader unless it is down. */
function field(states: readonly ('up' | 'down')[], nodes: readonly string[] = []): ClusterState {
  return {
    members: states.map((state, at) => ({
      name: `m${at}`,
      role: state === 'down' ? 'Unknown' : at === 0 ? 'Leader' : 'Follower',
      ready: state === 'up' ? true : null,
    })),
    nodeOf: new Map(states.map((_, at) => [`m${at}`, nodes[at] ?? `n${at}`])),
  };
}

const hits = (kinds: readonly FaultKind[], on: ClusterState) =>
  new Set(
    Array.from({ length: 200 }, (_, seed) => {
      const fault = nextFault(new SeededRandom(seed), kinds, on);
      return fault === null ? 'nothing' : `${fault.kind} ${fault.name}`;
    }),
  );

describe('with three members', () => {
  test('every follower, the leader and every node can be stopped', () => {
    expect([...hits(FAULT_KINDS, field(['up', 'up', 'up']))].sort()).toEqual([
      'leader m0',
      'member m1',
      'member m2',
      'node n0',
      'node n1',
      'node n2',
    ]);
  });

  test('nothing is stopped while a member is down', () => {
    expect(hits(FAULT_KINDS, field(['up', 'down', 'up']))).toEqual(new Set(['nothing']));
  });

  test('a node with two members is never stopped', () => {
    const shared = field(['up', 'up', 'up'], ['a', 'a', 'b']);
    expect([...hits(['node'], shared)]).toEqual(['node b']);
  });
});

test('of five members, at most two are stopped', () => {
  expect(hits(FAULT_KINDS, field(['up', 'down', 'up', 'up', 'up'])).has('nothing')).toBe(false);
  expect(hits(FAULT_KINDS, field(['up', 'down', 'down', 'up', 'up']))).toEqual(new Set(['nothing']));
});

test('a single member is never stopped', () => {
  expect(hits(FAULT_KINDS, field(['up']))).toEqual(new Set(['nothing']));
  expect(hits(FAULT_KINDS, field([]))).toEqual(new Set(['nothing']));
});

test('only the requested kinds are stopped', () => {
  expect([...hits(['leader'], field(['up', 'up', 'up']))]).toEqual(['leader m0']);
});

test('the same seed gives the same faults', () => {
  const series = (seed: number) => {
    const random = new SeededRandom(seed);
    return Array.from({ length: 20 }, () => nextFault(random, FAULT_KINDS, field(['up', 'up', 'up'])));
  };
  expect(series(42)).toEqual(series(42));
  expect(series(42)).not.toEqual(series(43));
});
