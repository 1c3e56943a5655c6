/** Stored plans of past failures, and how these were fixed. */
import { readdirSync, readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Edit } from '../mutants/mutants.ts';
import type { Plan } from './plan.ts';

/** Content of a plan file. `make sim PLAN=file` runs it. */
export interface SavedPlan {
  /** The failure that was found. */
  readonly found: string;
  /** The fix and its commit; missing if there is no fix yet. */
  readonly fix?: string;
  /** Changes that undo the fix. With them, the plan fails again (`make sim NAME=corpus`). */
  readonly revert?: readonly Edit[];
  readonly plan: Plan;
}

export async function writePlan(path: string, kept: SavedPlan): Promise<void> {
  await mkdir(join(path, '..'), { recursive: true });
  await writeFile(path, `${JSON.stringify(kept, null, 2)}\n`);
}

/** The plans in `test/simulation/corpus`, with their file names. */
export function readCorpus(): readonly (SavedPlan & { readonly name: string; readonly path: string })[] {
  const folder = new URL('./corpus/', import.meta.url).pathname;
  return readdirSync(folder)
    .filter((name) => name.endsWith('.json'))
    .map((name) => ({ name, path: `${folder}${name}`, ...(JSON.parse(readFileSync(`${folder}${name}`, 'utf8')) as SavedPlan) }));
}
