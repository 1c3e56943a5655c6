/** Runs parts, and stores each result as soon as it is known. */
import type { Part } from './parts.ts';
import type { Circumstances, Result, Results } from './results.ts';

export interface Surroundings extends Circumstances {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly isRoot: boolean;
  /** Null if it was interrupted. */
  make(part: Part): Promise<Pick<Result, 'outcome' | 'report'> | null>;
  say(line: string): void;
}

export function obstacleOf({ folders = [], needsRoot }: Part, { env, isRoot }: Surroundings): string | null {
  const missing = folders.find((variable) => !env[variable]);
  if (missing !== undefined) return `needs ${missing}=FOLDER`;
  return needsRoot && !isRoot ? 'needs root' : null;
}

/** A part that passes on a later try, at the same commit, must not look as if it had never failed. */
function withEarlierFailures(result: Result, earlier: Result | null): Result {
  if (earlier?.commit !== result.commit) return result;
  const earlierFailures = (earlier.earlierFailures ?? 0) + (earlier.outcome === 'failed' ? 1 : 0);
  return earlierFailures === 0 ? result : { ...result, earlierFailures };
}

/** If only some files were repeated, the others haven't seen the new code. So the result keeps the circumstances of the whole run. */
function afterEarlier(result: Result, earlier: Result | null): Result {
  const remark = /^Repeated after a failure: .*/m;
  if (earlier === null || !remark.test(result.report)) return withEarlierFailures(result, earlier);
  const report = result.report.replace(remark, `$&, at commit ${result.commit}. The others ran at ${earlier.commit}.`);
  const seconds = earlier.seconds + result.seconds;
  return withEarlierFailures({ ...earlier, seconds, outcome: result.outcome, report }, earlier);
}

/** Returns false if it was interrupted. */
async function runPart(part: Part, heading: string, results: Results, around: Surroundings): Promise<boolean> {
  const { commit, machine } = around;
  const obstacle = obstacleOf(part, around);
  const startMs = Date.now();
  around.say(`${heading}: ${obstacle ?? `make ${part.command}`}`);
  const ended = obstacle === null ? await around.make(part) : ({ outcome: 'not run', report: obstacle } as const);
  if (ended === null) return false;
  const date = new Date().toISOString().slice(0, 10);
  const seconds = Math.round((Date.now() - startMs) / 1000);
  results.store(part, afterEarlier({ command: part.command, commit, machine, date, seconds, ...ended }, results.of(part)));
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
      if (!repeats && results.hasPassed(part, around)) around.say(`${heading}: has passed at this commit`);
      else if (around.env['ONLY_FAILED'] === 'yes' && results.of(part)?.outcome !== 'failed')
        around.say(`${heading}: hasn't failed`);
      else if (!(await runPart(part, heading, results, around))) return false;
    }
    return true;
  };
  return (await runAll('benchmark')) && (await Promise.all([runAll('suite'), runAll('simulation')])).every(Boolean);
}
