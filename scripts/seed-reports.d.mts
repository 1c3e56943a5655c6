import type { SeedReport } from '../test/simulation/run.ts';

interface SeedReportsOptions {
  /** A process that prints nothing for this long counts as hung and is killed. Waiting for a core doesn't count. Null: no limit. */
  readonly silenceMsMax?: number | null;
  /** What to do with the process's stderr. */
  readonly stderr?: 'ignore' | 'inherit';
  readonly env?: NodeJS.ProcessEnv;
}

/** The process hung or exited with an error, so its seed has failed. */
export class SimulationEnded extends Error {}

/**
 * Yields a report for each seed when it ends. If the caller stops reading, the process is killed.
 *
 * @param folder result of `bundleSimulation` @param words arguments of test/simulation/run.ts, without the folder
 * @throws SimulationEnded; or another error if the process was killed from outside, which says nothing about the seed
 */
export function seedReports(folder: string, words: readonly string[], options?: SeedReportsOptions): AsyncGenerator<SeedReport>;

/** @param path of a saved simulation @throws if there is no report within `forMs` */
export function planReport(folder: string, path: string, forMs: number): Promise<SeedReport>;
