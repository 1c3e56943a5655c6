/** Runs parts one after the other, and stores each result as soon as it is known. */
import type { Part } from './parts.ts';
import type { Circumstances, Result, Results } from './results.ts';

export interface Surroundings extends Circumstances {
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

/** @param repeats whether parts run again that have passed. Returns false if it was interrupted. */
export async function runParts(
  parts: readonly Part[],
  results: Results,
  around: Surroundings,
  repeats: boolean,
): Promise<boolean> {
  const { commit, code, machine } = around;
  for (const [at, part] of parts.entries()) {
    const heading = `[${at + 1}/${parts.length}] ${part.name}`;
    if (!repeats && results.hasPassed(part, around)) {
      around.say(`${heading}: has passed with this code`);
      continue;
    }
    const [obstacle, startMs] = [obstacleOf(part, around), Date.now()];
    around.say(`${heading}: ${obstacle ?? `make ${part.command}`}`);
    const ended = obstacle === null ? await around.make(part) : ({ outcome: 'not run', report: obstacle } as const);
    if (ended === null) return false;
    const [date, seconds] = [new Date().toISOString().slice(0, 10), Math.round((Date.now() - startMs) / 1000)];
    results.store(part, { command: part.command, commit, code, machine, date, seconds, ...ended });
    if (obstacle === null) around.say(`${heading}: ${ended.outcome} after ${seconds} s`);
  }
  return true;
}
