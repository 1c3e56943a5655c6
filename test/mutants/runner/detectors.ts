/** Remembers what detects each planted bug, so that the next run tries that first. RECORD=yes updates the file. */
import { readFileSync, writeFileSync } from 'node:fs';

const PATH = 'test/mutants/detectors.jsonl';

export interface TestDetector {
  readonly file: string;
  /** Its title, with those of its groups. */
  readonly test: string;
}

/** A simulation of the store is a seed, and one of the operator is a trial. */
export type Detector<Simulation = unknown> = { readonly simulation: Simulation } | TestDetector;

export function detectorsById<Simulation>(): Map<string, Detector<Simulation>> {
  const lines = readFileSync(PATH, 'utf8').trim().split('\n');
  return new Map(lines.map((line) => JSON.parse(line) as [string, Detector<Simulation>]));
}

export function record(id: string, detector: Detector): void {
  const all = [...detectorsById().set(id, detector)].sort(([one], [other]) => one.localeCompare(other, 'en', { numeric: true }));
  writeFileSync(PATH, all.map((each) => `${JSON.stringify(each)}\n`).join(''));
}
