/** The planner, on a model in which every call succeeds at once. */
import { describe, expect, test } from '@jest/globals';
import type { ShardReport } from '../../../../../src/api/shards.ts';
import { MOVE_BYTES_MAX } from '../../../../../src/operator/plan/shards/slot-balance.ts';
import { planShards } from '../../../../../src/operator/plan/shards/slot-moves.ts';
import type { ShardObservation, ShardPlan } from '../../../../../src/operator/plan/shards/slot-moves.ts';
import { countSlots, otherSlots, SlotMap, SLOTS, slotsText, slotsWithout } from '../../../../../src/base/slots.ts';
import type { SlotRange } from '../../../../../src/base/slots.ts';

const MIB = 1024 * 1024;

class Model {
  map = SlotMap.initial;
  shards = 1;
  moves = 0;
  rounds = 0;
  dataBytesMax = 1024 * MIB;
  bytesOf = (_slot: number): number => 0;
  writesOf = (_slot: number): number => 0;
  levelOf = (_shard: number): number => 2;
  readonly #directories = new Map<number, string>();

  total(slots: readonly SlotRange[], valueOf: (slot: number) => number): number {
    return slots
      .flatMap(({ first, last }) => Array.from({ length: last - first + 1 }, (_, at) => valueOf(first + at)))
      .reduce((sum, value) => sum + value, 0);
  }

  observe(): ShardObservation[] {
    return Array.from({ length: this.shards }, (_, number) => {
      const load: ShardReport['load'][number][] = [];
      for (const { first, last } of this.map.rangesOf(number)) {
        // Neighbours with the same load form one part.
        for (let [start, slot] = [first, first]; slot <= last; slot += 1) {
          if (slot < last && this.bytesOf(slot + 1) === this.bytesOf(slot) && this.writesOf(slot + 1) === this.writesOf(slot))
            continue;
          const count = slot - start + 1;
          load.push({
            first: start,
            last: slot,
            bytes: count * this.bytesOf(slot),
            writesPerSecond: count * this.writesOf(slot),
          });
          start = slot + 1;
        }
      }
      const owned = this.map.claims.filter(({ shard }) => shard === number);
      const report = { number, directory: this.#directories.get(number) ?? null, owned, load, outgoing: null };
      return {
        number,
        members: [`member-${number}`],
        report,
        dataBytesMax: this.dataBytesMax,
        featureLevel: this.levelOf(number),
        isSettled: true,
      };
    });
  }

  /** Follows the plan until it has no further calls. */
  run(wanted: number, movesMax = 1): ShardPlan {
    this.shards = Math.max(this.shards, wanted);
    for (let round = 0; round < 500; round += 1) {
      const plan = planShards(this.observe(), { shards: wanted, movesMax });
      for (const number of plan.removable) expect(this.map.rangesOf(number)).toEqual([]);
      if (plan.calls.length === 0) return plan;
      this.rounds += 1;
      expect(plan.calls.filter(({ type }) => type === 'move-slots').length).toBeLessThanOrEqual(movesMax);
      for (const call of plan.calls) {
        if (call.type === 'directory') this.#directories.set(call.shard, call.request.id);
        if (call.type !== 'move-slots') continue;
        const { slots, target } = call.request;
        expect(slotsWithout(slots, this.map.rangesOf(call.shard))).toEqual([]);
        if (countSlots(slots) > 1) expect(this.total(slots, this.bytesOf)).toBeLessThanOrEqual(MOVE_BYTES_MAX);
        this.moves += 1;
        this.map = this.map.merge(slots.map((range) => ({ ...range, shard: target, epoch: this.moves })));
      }
    }
    throw new Error('the planner never stops');
  }

  each(valueOf: (slot: number) => number): number[] {
    return Array.from({ length: this.shards }, (_, shard) => this.total(this.map.rangesOf(shard), valueOf));
  }
}

describe('the planner', () => {
  test('leaves a single shard alone', () => {
    expect(planShards(new Model().observe(), { shards: 1, movesMax: 1 })).toMatchObject({ calls: [], isDone: true });
  });

  test.each([2, 3, 8, 13])('gives %d empty shards equal numbers of slots, with one move for each new shard', (count) => {
    const model = new Model();
    expect(model.run(count).isDone).toBe(true);
    for (const slots of model.each(() => 1)) expect(Math.abs(slots - SLOTS / count)).toBeLessThan(count);
    expect(model.moves).toBe(count - 1);
  });

  test.each([
    ['is added', 1, 2, 1],
    ['stays while another is removed', 2, 1, 0],
  ])('S16: a shard that %s gets no slots until it has the feature level of their owner', (_, before, after, lower) => {
    const model = new Model();
    model.run(before);
    const { moves } = model;
    model.levelOf = (shard) => (shard === lower ? 1 : 2);
    expect(model.run(after)).toMatchObject({ belowLevel: [lower], withoutRoom: [], removable: [], isDone: false });
    expect(model.moves).toBe(moves);
    model.levelOf = (shard) => (shard === lower ? 2 : 1);
    expect(model.run(after)).toMatchObject({ belowLevel: [], slotsLeft: 0 });
  });

  test('fills many empty shards in parallel, and moves real data only once', () => {
    const empty = new Model();
    expect(empty.run(100, 32).isDone).toBe(true);
    expect(empty.moves).toBe(99);
    expect(empty.rounds).toBeLessThan(15);
    const filled = new Model();
    filled.bytesOf = () => 1024;
    filled.run(8, 32);
    expect(filled.rounds).toBeGreaterThanOrEqual(7);
  });

  test.each(['bytesOf', 'writesOf'] as const)('divides a load that is in a few slots: %s', (kind) => {
    const model = new Model();
    model[kind] = (slot) => (slot < 1000 ? 256 * 1024 : 0);
    model.run(4, 2);
    for (const load of model.each(model[kind])) expect(load / (1000 * 256 * 1024)).toBeLessThan(0.35);
  });

  test('relieves a full shard although another one has all the writes, and then rests', () => {
    const model = new Model();
    model.run(2);
    model.dataBytesMax = 64 * MIB;
    model.bytesOf = (slot) => (slot < SLOTS / 2 ? 8192 : 1200);
    model.writesOf = (slot) => (slot < SLOTS / 2 ? 0.125 : 0.75);
    expect(model.run(2).isDone).toBe(true);
    expect(Math.max(...model.each(model.bytesOf))).toBeLessThanOrEqual(0.8 * model.dataBytesMax);
  });

  test('does not pass a hot slot back and forth', () => {
    const model = new Model();
    model.writesOf = (slot) => (slot === 16_000 ? 50_000 : 0);
    expect(model.run(3).isDone).toBe(true);
    expect(model.map.claimOf(16_000).epoch).toBe(0);
  });

  test('empties the last shards, and declares them removable only when the others have forgotten them', () => {
    const model = new Model();
    model.bytesOf = () => 8 * 1024;
    model.run(4);
    expect(planShards(model.observe(), { shards: 2, movesMax: 1 }).removable).toEqual([]);
    expect(model.run(2).removable).toEqual([2, 3]);
    const outdated = model
      .observe()
      .map((shard) => (shard.number === 1 && shard.report ? { ...shard, report: { ...shard.report, directory: 'old' } } : shard));
    expect(planShards(outdated, { shards: 2, movesMax: 1 }).removable).toEqual([]);
  });

  test('keeps a shard whose data does not fit into the others, and says so', () => {
    const model = new Model();
    model.bytesOf = () => 8 * 1024;
    model.run(2);
    model.dataBytesMax = 100 * MIB;
    expect(model.run(1)).toMatchObject({ withoutRoom: [1], removable: [], isDone: false });
    expect(model.each(model.bytesOf)[0]).toBeLessThanOrEqual(90 * MIB);
  });

  test('neither moves nor removes anything while a shard with slots does not report', () => {
    const model = new Model();
    model.run(3);
    const shards = model.observe().map((shard) => (shard.number === 2 ? { ...shard, report: null } : shard));
    const plan = planShards(shards, { shards: 2, movesMax: 1 });
    expect(plan).toMatchObject({ calls: [], removable: [], slotsLeft: null, unclaimed: model.map.rangesOf(2) });
  });

  test('cancels a move to a shard that is no longer wanted', () => {
    const model = new Model();
    model.run(2);
    const outgoing = { target: 1, slots: [{ first: 0, last: 0 }], phase: 'copying', problem: null } as const;
    const shards = model
      .observe()
      .map((shard) => (shard.number === 0 && shard.report ? { ...shard, report: { ...shard.report, outgoing } } : shard));
    expect(planShards(shards, { shards: 1, movesMax: 5 }).calls).toMatchObject([{ type: 'cancel-move', shard: 0 }]);
  });
});

describe('the slot map', () => {
  test('keeps the claim with the highest epoch for each slot, in whatever order claims arrive', () => {
    const claims = [
      { first: 0, last: 99, shard: 1, epoch: 1 },
      { first: 50, last: 199, shard: 2, epoch: 2 },
      { first: 60, last: 60, shard: 0, epoch: 3 },
    ];
    const map = SlotMap.initial.merge(claims);
    expect(claims.toReversed().reduce((each, claim) => each.merge([claim]), SlotMap.initial).claims).toEqual(map.claims);
    expect([0, 1, 2].map((shard) => slotsText(map.rangesOf(shard)))).toEqual(['60,200-16383', '0-49', '50-59,61-199']);
    expect(map.merge(claims)).toBe(map);
    expect(otherSlots(map.claims)).toEqual([]);
  });
});

describe('a shard without slots', () => {
  function planWith(objectShards: ShardReport['objectShards'] | null): ShardPlan {
    const model = new Model();
    model.run(2);
    expect(model.run(1).removable).toEqual([1]);
    const [first, second] = model.observe();
    const report = objectShards === null ? null : { ...first!.report!, objectShards };
    return planShards([{ ...first!, report }, second!], { shards: 1, movesMax: 1 });
  }

  test.each([0, 7])('stays in the directory as leaving while shard 0 lists it with %i blobs (S26)', (blobs) => {
    const { removable, calls, withObjects } = planWith([{ number: 1, blobs }]);
    expect(removable).toEqual([]);
    expect(withObjects).toEqual(blobs === 0 ? [] : [{ number: 1, blobs, isGone: false }]);
    expect(calls[0]).toMatchObject({ shard: 0, request: { shards: [{ number: 0 }, { number: 1, isLeaving: true }] } });
  });

  test('is reported if it was deleted with content (S26)', () => {
    expect(planWith([{ number: 2, blobs: 7 }]).withObjects).toEqual([{ number: 2, blobs: 7, isGone: true }]);
  });

  test('is not removed while shard 0 has no leader (S26)', () => {
    expect(planWith(null).removable).toEqual([]);
  });
});
