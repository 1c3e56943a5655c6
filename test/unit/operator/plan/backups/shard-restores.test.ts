/** S25: which shards get data from an archive, and which slots a lost shard may take. */
import { describe, expect, test } from '@jest/globals';
import { restoredDirectoryId } from '../../../../../src/api/shards.ts';
import type { ShardReport } from '../../../../../src/api/shards.ts';
import { withLostSlots } from '../../../../../src/base/slots.ts';
import { awaitsRestore } from '../../../../../src/operator/plan/backups/shard-restores.ts';
import { CLUSTER_ID, idOf } from '../../../../support/operator-observation.ts';
import { lostShard, restoresOf, runningShard, shardedCluster } from '../shard-facts.ts';

const backup = { storage: { volume: { claimName: 'archive' } } };
const owning = (first: number, last: number): Partial<ShardReport> => ({ owned: [{ first, last, epoch: 3 }] });
const requestFor = (shard: number, action: string, generation = 1): string => `${CLUSTER_ID}.${shard}/${generation}=${action}`;
const NOTHING = { restores: [], calls: [] };

describe('a shard whose members are all empty', () => {
  const shards = [runningShard(0, owning(0, 99)), lostShard(1), runningShard(2, owning(200, 16_383))];
  const planWith = (requests: string, seen = shards, spec: object = { backup }) =>
    restoresOf(shardedCluster(spec, requests), seen, true);

  test('is restored on request, as a new generation that knows the slots of the others', () => {
    expect(planWith(requestFor(1, 'restore')).restores).toMatchObject([
      { shard: 1, memberId: idOf(0, 2), generation: 2, owners: '0-99:0@3,200-16383:2@3', alsoLost: [] },
    ]);
  });

  test('is listed as lost, unlike one whose members are only silent', () => {
    expect([planWith('').lost, planWith('', shards.with(1, lostShard(1, 2))).lost]).toEqual([[1], []]);
  });

  test('is given up on request, and claims only the slots without an owner', () => {
    const [call] = planWith(requestFor(1, 'give-up'), shards, {}).calls;
    expect(call?.request.slots.filter(({ shard }) => shard === 1)).toEqual([{ first: 100, last: 199, shard: 1, epoch: 1003 }]);
    expect(call?.request.generation.number).toBe(2);
  });

  test.each([
    ['', { backup }, requestFor(1, 'restore')],
    [requestFor(1, 'give-up', 7), {}, requestFor(1, 'give-up')],
    [requestFor(1, 'yes'), { backup }, 'quorate.io/lost-shards must end in'],
    [requestFor(1, 'restore'), {}, 'needs spec.backup'],
  ])('stays as it is with the annotation "%s", and the gate says what to do', (requests, spec, advice) => {
    expect(planWith(requests, shards, spec)).toMatchObject({
      ...NOTHING,
      blockedBy: [{ unblock: expect.stringContaining(advice) }],
    });
  });

  test.each(['restore', 'give-up'])('waits with %s while its slots are uncertain', (action) => {
    const outgoing = { target: 0, slots: [], phase: 'sealed', problem: null } as const;
    for (const seen of [
      shards.with(1, lostShard(1, 2)),
      shards.with(2, lostShard(2, 0)),
      shards.with(2, runningShard(2, { ...owning(200, 16_383), outgoing })),
    ])
      expect(planWith(requestFor(1, action), seen)).toMatchObject(NOTHING);
  });

  test.each(['restore', 'give-up'])('waits with %s if a move may have ended between the reports of its shards', (action) => {
    const torn = shards.with(2, runningShard(2, owning(300, 16_383)));
    const planAfter = (target: number) => {
      const cluster = shardedCluster({ backup }, requestFor(1, action));
      const sharding = { shards: 3, moves: [{ source: 2, target, slots: 100, phase: 'sealed' }] };
      return restoresOf({ ...cluster, status: { ...cluster.status, sharding } }, torn, true);
    };
    expect(planAfter(0)).toMatchObject(NOTHING);
    expect(planAfter(1)).not.toMatchObject(NOTHING);
  });

  test('is given up with a higher epoch than its earlier restores had, whose keys are still in the archive', () => {
    const owners = [{ first: 0, last: 99, shard: 0, epoch: 3 }];
    const restored = (epoch: number): number => withLostSlots(owners, 1, [{ first: 100, last: 199 }], epoch).at(-1)!.epoch;
    const [call] = planWith(requestFor(1, 'give-up', 3), shards.with(1, { ...lostShard(1), newestGeneration: 3 })).calls;
    expect(call?.request.slots.at(-1)?.epoch).toBeGreaterThan(restored(restored(3)));
  });

  test('is not given up before another lost shard is restored', () => {
    const both = shards.with(2, lostShard(2));
    expect(planWith(requestFor(1, 'give-up'), both)).toMatchObject(NOTHING);
    expect(planWith(`${requestFor(1, 'give-up')}, ${requestFor(2, 'restore')}`, both)).toMatchObject({
      restores: [{ shard: 2, alsoLost: [1] }],
      calls: [],
    });
  });
});

test('a restored shard 0 keeps the further shards of its restore from starting empty', () => {
  const point = { shards: 2, timeMs: 1000, clusterId: 'old' };
  const first = runningShard(0, { directory: restoredDirectoryId(point) });
  expect([1, 2].map((shard) => awaitsRestore(first, shard))).toEqual([true, false]);
  const pointWith = (...others: (typeof first)[]) => restoresOf(shardedCluster({}), [first, ...others], true).point;
  expect([pointWith(), pointWith(runningShard(1, {}))]).toEqual([point, null]);
});
