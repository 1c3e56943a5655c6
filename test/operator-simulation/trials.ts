/** Lists the runs: each scenario without faults, with the operator killed at each of its writes, and with random faults. */
import { SeededRandom } from '../../src/base/random.ts';
import type { Trial, TrialReport } from './run.ts';

/** All scenarios use the same seed, so that a run with a crash makes the same writes as the undisturbed run until the crash. */
export const SEED = 1;

export function undisturbed(scenario: string, rest: Trial['rest']): Trial {
  return { scenario, seed: SEED, crash: null, faults: false, rest };
}

/**
 * Kills the operator before and after every write. The first run then watches the idle cluster for longer than the maximum age of
 * `observedAt`.
 */
export function crashTrials({ scenario, writes }: Pick<TrialReport, 'scenario' | 'writes'>): readonly Trial[] {
  return Array.from({ length: writes }, (_, at) => at + 1).flatMap((write) =>
    (['before', 'after'] as const).map((side): Trial => ({
      scenario,
      seed: SEED,
      crash: { write, side },
      faults: false,
      rest: write === 1 && side === 'after' ? 'long' : 'short',
    })),
  );
}

/** One run for each seed. The first also watches the idle cluster that long after the faults. */
export function faultTrials(scenario: string, seeds: number, first = 1): readonly Trial[] {
  return Array.from({ length: seeds }, (_, at): Trial => ({
    scenario,
    seed: first + at,
    crash: null,
    faults: true,
    rest: at === 0 ? 'long' : 'short',
  }));
}

/** Draws up to `count` different values at random. The same seed draws the same values. */
export function sampled<Value>(values: readonly Value[], count: number, seed: number): readonly Value[] {
  const random = new SeededRandom(seed);
  const left = [...values];
  const drawn: Value[] = [];
  while (drawn.length < count && left.length > 0) drawn.push(...left.splice(random.below(left.length), 1));
  return drawn;
}

export function keyOf({ scenario, seed, crash, faults }: Trial): string {
  return `${scenario}/${seed}/${crash === null ? '-' : `${crash.side} ${crash.write}`}/${faults ? 'faults' : ''}`;
}

/** The command that repeats this run and prints a trace. */
export function replayOf(trial: Trial): string {
  const { scenario, seed, crash, faults, rest } = trial;
  const where = crash === null ? '' : ` CRASH='${crash.side} ${crash.write}'`;
  return `make sim NAME=operator SCENARIO='${scenario}' FIRST=${seed}${where}${faults ? ' FAULTS=1' : ''}${rest === 'long' ? ' REST=long' : ''} TRACE=yes`;
}
