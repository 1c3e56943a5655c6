/** The operator crashes before or after each write, and the next operator finishes the work. */
import { describe, expect, test } from '@jest/globals';
import type { MemberId } from '../../../src/base/ids.ts';
import { OperatorWorld } from '../../support/operator-world.ts';

const base = { version: '0.1.0', storage: { size: '10Gi' }, update: { canary: { steadySeconds: 1 } } } as const;

async function bootstrapped(spec: object = {}): Promise<OperatorWorld> {
  const world = new OperatorWorld();
  world.create({ ...base, ...spec });
  await world.untilReady('replicas' in spec ? Number(spec.replicas) : 3);
  return world;
}

const listed = (world: OperatorWorld) => world.status.configuration?.members.map(({ id }) => id) ?? [];

describe('trap 2: a crash between two writes', () => {
  interface Scenario {
    readonly spec: object;
    readonly act: (world: OperatorWorld) => void;
    readonly replicas: number;
    readonly isDone: (world: OperatorWorld, before: readonly MemberId[]) => boolean;
    readonly removals: number;
  }
  const scenarios: Readonly<Record<string, Scenario>> = {
    'scale out': {
      spec: {},
      act: (world) => world.change({ replicas: 5 }),
      replicas: 5,
      isDone: (world) => listed(world).length === 5,
      removals: 0,
    },
    'scale in': {
      spec: { replicas: 5, storage: { size: '10Gi', retention: { whenScaled: 'Delete' } } },
      act: (world) => world.change({ replicas: 3 }),
      replicas: 3,
      isDone: (world) => world.claims().length === 3,
      removals: 2,
    },
    replacement: {
      spec: {},
      act: (world) => world.annotate({ 'quorate.io/replace': 'orders-shard-0-1' }),
      replicas: 3,
      isDone: (world, [, second]) => listed(world).length === 3 && !listed(world).some((id) => id === second),
      removals: 1,
    },
    growth: {
      spec: {},
      act: (world) => world.change({ storage: { size: '20Gi' } }),
      replicas: 3,
      isDone: (world) => world.status.members?.every(({ volumeSize }) => volumeSize === '20Gi') === true,
      removals: 0,
    },
    roll: {
      spec: {},
      act: (world) => world.change({ version: '0.1.1' }),
      replicas: 3,
      isDone: (world) => world.status.version === '0.1.1',
      removals: 0,
    },
  };

  test.each(Object.keys(scenarios).map((name) => [name] as const))(
    '%s: after a crash before or after any write, the next operator reaches the desired state',
    async (name) => {
      const scenario = scenarios[name]!;
      let points = 0;
      for (let write = 1, died = true; died; write += 1) {
        for (const when of ['before', 'after'] as const) {
          const world = await bootstrapped(scenario.spec);
          const before = listed(world);
          world.crash = { write, when };
          scenario.act(world);
          await world.until(`${name}, died ${when} write ${write}`, () => scenario.isDone(world, before));
          await world.untilReady(scenario.replicas);
          await world.until('no volume is kept that is no longer needed', () => world.volumesLeft.length === 0);
          died = world.crashes === 1;
          points += world.crashes;
          expect(world.nodes.groups).toHaveLength(1);
          expect(listed(world)).toHaveLength(scenario.replicas);
          // Members that were not to be removed keep their ids and volumes.
          expect(listed(world)).toEqual(expect.arrayContaining([before[0], before[2]]));
          const removals = world.disruptions.filter((action) => action.startsWith('remove') && !action.includes('refused'));
          expect(removals).toHaveLength(scenario.removals);
        }
      }
      expect(points).toBeGreaterThan(4);
    },
  );
});
