import { describe, expect, test } from '@jest/globals';
import { FAULT_NAMES, faultClassOf, parseFaultNames } from './fault-table.ts';
import { drawFocusedPlan, drawPlan } from './plan.ts';

const SEEDS = Array.from({ length: 40 }, (_, at) => at + 1);

describe('simulations with a few fault types', () => {
  test('contain only these, each at least once, close together and in order', () => {
    const names = parseFaultNames('kill,misdirected-write');
    const met = new Set<string>();
    for (const seed of SEEDS) {
      const { occurrences, faultsMs } = drawFocusedPlan(seed, names);
      expect(occurrences.map(({ number }) => number)).toEqual(occurrences.map((_, at) => at));
      expect(occurrences.map(({ atMs }) => atMs)).toEqual(occurrences.map(({ atMs }) => atMs).sort((one, other) => one - other));
      expect(faultsMs / Math.max(1, occurrences.length)).toBeLessThan(5000);
      for (const { fault, atMs } of occurrences) {
        expect(names).toContain(fault);
        expect(atMs).toBeLessThan(faultsMs);
        met.add(fault);
      }
    }
    expect([...met].sort()).toEqual([...names].sort());
  });

  test('switch protocols only during the faults, so that the cluster is idle in the end', () => {
    const plans = SEEDS.map((seed) => drawFocusedPlan(seed, ['kill']));
    const shares = plans.flatMap(({ switches = [], faultsMs }) => switches.map(({ atMs }) => atMs / faultsMs));
    expect(shares.length).toBeGreaterThan(10);
    expect(Math.max(...shares)).toBeLessThan(1);
  });

  test('have enough members for each type, and a matching tolerance for log time', () => {
    for (const seed of SEEDS) {
      const { members } = drawFocusedPlan(seed, parseFaultNames('kill,clock-jump'));
      expect(members).toBeGreaterThanOrEqual(faultClassOf('clock-jump').membersMin);
    }
    const [seed = 1] = SEEDS;
    const apart = (words: string): number => drawFocusedPlan(seed, parseFaultNames(words)).logTimeErrorMs;
    expect(apart('clock-jump')).toBeGreaterThan(apart('kill') + 60_000);
  });

  test('are the same for the same seed, and different for another seed', () => {
    expect(drawFocusedPlan(3, ['kill'])).toEqual(drawFocusedPlan(3, ['kill']));
    expect(drawFocusedPlan(3, ['kill']).occurrences).not.toEqual(drawFocusedPlan(4, ['kill']).occurrences);
    expect(drawFocusedPlan(3, ['kill']).clients).toEqual(drawPlan(3).clients);
  });

  test('the error for an unknown fault type lists the valid ones', () => {
    expect(parseFaultNames(FAULT_NAMES.join(','))).toEqual(FAULT_NAMES);
    expect(() => parseFaultNames('kill,flood')).toThrow(/unknown fault type flood; valid types: kill, power-loss/);
    expect(() => parseFaultNames('')).toThrow(/unknown fault type/);
  });
});
