/**
 * The part of the operator's simulation that `make check` runs. Each scenario runs once without faults, with one random crash point
 * (before or after a write, from a fixed seed), and with one seed of faults. `make sim NAME=operator` runs everything.
 */
import { crashTrials, faultTrials, sampled } from './trials.ts';
import type { Trial } from './run.ts';
import type { Scenario } from './scenario.ts';
import { SCENARIOS } from './scenarios/all.ts';

const DRAW = 20;

/** Every second scenario, so that two test files can share the work. */
export function half(which: 0 | 1): readonly Scenario[] {
  return SCENARIOS.filter((_, at) => at % 2 === which);
}

export function drawnCrashes(counted: readonly { readonly scenario: string; readonly writes: number }[]): readonly Trial[] {
  return counted.flatMap((report, at) => {
    const side = at % 2 === 0 ? 'before' : 'after';
    const points = crashTrials(report).filter(({ crash }) => crash?.side === side);
    return sampled(points, 1, DRAW + at);
  });
}

export function drawnFaults(scenarios: readonly Scenario[]): readonly Trial[] {
  return scenarios.flatMap(({ name }, at) => faultTrials(name, 1, DRAW + at));
}
