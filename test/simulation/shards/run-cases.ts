/** Runs cases from a test. They take less time in a bundle than under Jest. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll } from '@jest/globals';
import { bundleShards } from '../bundle.ts';
import type { CaseReport } from './run.ts';

let folder = '';
let simulator = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-shards-'));
  simulator = await bundleShards(folder);
});
afterAll(async () => rm(folder, { recursive: true, force: true }));

/** @param only a regular expression for the names of the cases. @throws if it matches none */
export async function runCases(only: string, { every = 1 } = {}): Promise<readonly CaseReport[]> {
  const env = { ...process.env, ONLY: only, EVERY: `${every}`, FIRST: '1', SEEDS: '1', TRACE: '', JSON: 'yes' };
  const { stdout } = await promisify(execFile)(process.execPath, [simulator], { env, maxBuffer: 2 ** 26 });
  if (stdout === '') throw new Error(`no case matches ${only}`);
  return stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as CaseReport);
}

export function failuresOf(reports: readonly CaseReport[]): readonly string[] {
  return reports.flatMap(({ failure }) => failure ?? []);
}

/** Those of the events that happened in none of the runs. */
export function missingIn(reports: readonly CaseReport[], events: readonly string[]): readonly string[] {
  return events.filter((event) => reports.every(({ counts }) => !counts[event]));
}
