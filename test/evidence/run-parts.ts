/** Runs parts, and stores each result as soon as it is known. */
import type { Part } from './parts.ts';
import type { Circumstances, Result, Results } from './results.ts';

export interface Surroundings extends Omit<Circumstances, 'tests'> {
  digestOfTests(part: Part): string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly isRoot: boolean;
  /** Null if it was interrupted. */
  make(part: Part): Promise<Pick<Result, 'outcome' | 'report'> | null>;
  say(line: string): void;
}

function obstacleOf({ folders = [], needsRoot }: Part, { env, isRoot }: Surroundings): string | null {
  const missing = folders.find((variable) => !env[variable]);
  if (missing !== undefined) return `needs ${missing}=FOLDER`;
  return needsRoot && !isRoot ? 'needs root' : null;
}

function circumstancesOf(part: Part, around: Surroundings): Circumstances {
  const { commit, product, machine } = around;
  return { commit, product, tests: around.digestOfTests(part), machine };
}

/** Returns false if it was interrupted. */
async function runPart(part: Part, heading: string, results: Results, around: Surroundings): Promise<boolean> {
  const circumstances = circumstancesOf(part, around);
  const obstacle = obstacleOf(part, around);
  const startMs = Date.now();
  around.say(`${heading}: ${obstacle ?? `make ${part.command}`}`);
  const ended = obstacle === null ? await around.make(part) : ({ outcome: 'not run', report: obstacle } as const);
  if (ended === null) return false;
  const date = new Date().toISOString().slice(0, 10);
  const earlierSeconds = around.env['ONLY_FAILED'] === 'yes' ? (results.of(part)?.seconds ?? 0) : 0;
  const seconds = earlierSeconds + Math.round((Date.now() - startMs) / 1000);
  results.store(part, { command: part.command, ...circumstances, date, seconds, ...ended });
  if (obstacle === null) around.say(`${heading}: ${ended.outcome} after ${seconds} s`);
  return true;
}

/**
 * The benchmarks run first, and alone. Then the simulations use the CPU time that the suites leave: they run on virtual time, so waiting
 * doesn't change their results. Returns false if it was interrupted.
 * @param repeats whether parts run again that have passed
 */
export async function runParts(
  parts: readonly Part[],
  results: Results,
  around: Surroundings,
  repeats: boolean,
): Promise<boolean> {
  let started = 0;
  const runAll = async (kind: Part['kind']): Promise<boolean> => {
    for (const part of parts.filter((each) => each.kind === kind)) {
      started += 1;
      const heading = `[${started}/${parts.length}] ${part.name}`;
      if (!repeats && results.hasPassed(part, circumstancesOf(part, around))) around.say(`${heading}: has passed with this code`);
      else if (!(await runPart(part, heading, results, around))) return false;
    }
    return true;
  };
  return (await runAll('benchmark')) && (await Promise.all([runAll('suite'), runAll('simulation')])).every(Boolean);
}
