/** Runs seeds or a saved simulation in a separate process, so that a failed simulation cannot affect the next one. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { SeedReport } from './run.ts';

/** A simulation that takes longer counts as hung. */
export const HANG_MS = 120_000;
/** After this many seeds, a process is replaced, so that its memory does not grow. */
export const SEEDS_PER_PROCESS = 20;

interface Options {
  /** A process that prints nothing for this long counts as hung and is killed. Waiting for a core doesn't count. Null: no limit. */
  readonly silenceMsMax?: number | null;
  readonly stderr?: 'ignore' | 'inherit';
  readonly env?: NodeJS.ProcessEnv;
}

/** The process hung or exited with an error, so its seed has failed. */
export class SimulationEnded extends Error {}

/** A clock in ms that stands still while the main thread of a process waits for a core. Only Linux reports that time. */
function ownClock(processId: number | undefined): () => number {
  let waitedMs = 0;
  return () => {
    try {
      waitedMs = Number(readFileSync(`/proc/${processId}/schedstat`, 'utf8').split(' ')[1]) / 1e6;
    } catch {
      // The process has ended, or this is another system.
    }
    return performance.now() - waitedMs;
  };
}

/**
 * Yields a report for each seed when it ends. If the caller stops reading, the process is killed.
 *
 * @param folder result of `bundleSimulation` @param words arguments of test/simulation/run.ts, without the folder
 * @throws SimulationEnded; or another error if the process was killed from outside, which says nothing about the seed
 */
export async function* seedReports(
  folder: string,
  words: readonly string[],
  { silenceMsMax = null, stderr = 'ignore', env = process.env }: Options = {},
): AsyncGenerator<SeedReport> {
  const child = spawn(process.execPath, [join(folder, 'run.mjs'), folder, ...words], { stdio: ['ignore', 'pipe', stderr], env });
  const closed = once(child, 'close') as Promise<[number | null, NodeJS.Signals | null]>;
  const ownTimeMs = ownClock(child.pid);
  let timer: NodeJS.Timeout | undefined;
  const watch = (startMs = ownTimeMs()): void => {
    if (silenceMsMax === null) return;
    const leftMs = startMs + silenceMsMax - ownTimeMs();
    if (leftMs <= 0) child.kill('SIGKILL');
    else timer = setTimeout(watch, Math.min(leftMs, silenceMsMax), startMs);
  };
  watch();
  try {
    for await (const line of createInterface({ input: child.stdout })) {
      clearTimeout(timer);
      yield JSON.parse(line) as SeedReport;
      if (!child.killed) watch();
    }
    const [code, signal] = await closed;
    if (child.killed) throw new SimulationEnded(`did not finish within ${(silenceMsMax ?? 0) / 1000} s`);
    if (signal !== null) throw new Error(`the simulation was killed from outside with ${signal}`);
    if (code !== 0) throw new SimulationEnded(`the process exited with ${code}`);
  } finally {
    clearTimeout(timer);
    child.kill('SIGKILL');
    await closed;
  }
}

/** @param path of a saved simulation @throws if there is no report within `forMs` */
export async function planReport(folder: string, path: string, forMs: number): Promise<SeedReport> {
  for await (const report of seedReports(folder, ['1', '1', 'quiet', path], { silenceMsMax: forMs })) return report;
  throw new Error(`no report from the process that ran ${path}`);
}
