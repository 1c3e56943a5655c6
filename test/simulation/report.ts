/** Summarizes many seeds. */
import { fewestInBlock, MUST_BE_SEEN, shareOf, shortfallsOfBlocks, totalsOf, wholeBlocksOf } from './requirements.ts';
import type { SeedReport } from './run.ts';

/** Where the numbers come from. */
export interface Provenance {
  /** With a note if there were uncommitted changes. */
  readonly commit: string;
  /** Key of the simulated code (test/simulation/simulation-key.ts). */
  readonly key: string;
}

interface Line {
  readonly name: string;
  readonly total: number;
  readonly seeds: number;
  readonly fewest: number | null;
}

function linesOf(reports: readonly SeedReport[]): readonly Line[] {
  const totals = totalsOf(reports);
  const names = [...new Set([...Object.keys(totals), ...MUST_BE_SEEN])].sort();
  return names.map((name) => ({
    name,
    total: totals[name] ?? 0,
    seeds: reports.filter(({ counters }) => (counters.counts[name] ?? 0) > 0).length,
    fewest: fewestInBlock(reports, name),
  }));
}

const percent = (share: number): string => (100 * share).toFixed(1);

function worstShare(reports: readonly SeedReport[], which: 'withoutFaults' | 'duringFaults'): number {
  return Math.min(1, ...wholeBlocksOf(reports).map((block) => shareOf(block, which)));
}

/** A summary in one sentence. */
export function summaryOf(passed: readonly SeedReport[], failed: readonly SeedReport[]): string {
  const all = [...passed, ...failed];
  const sum = (of: (report: SeedReport) => number): number => all.reduce((total, report) => total + of(report), 0);
  const hours = sum(({ virtualMs }) => virtualMs) / 3_600_000;
  return (
    `${all.length} seeds, ${failed.length} failed; ${hours.toFixed(1)} simulated hours, ${sum(({ counters }) => counters.operations)} operations; ` +
    `acknowledged ${percent(shareOf(all, 'duringFaults'))} % during faults with a connected quorum, ${percent(shareOf(all, 'withoutFaults'))} % without faults; ` +
    `${Math.round(sum(({ cpuMs }) => cpuMs) / Math.max(1, all.length))} ms of CPU a seed`
  );
}

export function pageOf({ commit, key }: Provenance, passed: readonly SeedReport[], failed: readonly SeedReport[]): string {
  const seeds = passed.map(({ seed }) => seed);
  const shortfalls = shortfallsOfBlocks(passed);
  const numbers = new Intl.NumberFormat('en');
  const rows = linesOf(passed).map(
    ({ name, total, seeds: met, fewest }) =>
      `| ${name} | ${numbers.format(total)} | ${numbers.format(met)} | ${fewest === null ? '' : fewest} |`,
  );
  return `| | |
|---|---|
| commit | ${commit} |
| key of the simulated code | ${key} |
| seeds | ${numbers.format(passed.length)} passed${seeds.length === 0 ? '' : ` (${Math.min(...seeds)} to ${Math.max(...seeds)})`}, ${failed.length} failed |
| blocks of twenty | ${wholeBlocksOf(passed).length}, ${shortfalls.length === 0 ? 'all of which met the requirements' : `with ${shortfalls.length} shortfalls`} |
| simulated hours | ${numbers.format(Math.round(passed.reduce((sum, { virtualMs }) => sum + virtualMs, 0) / 360_000) / 10)} |
| client operations | ${numbers.format(passed.reduce((sum, { counters }) => sum + counters.operations, 0))} |
| acknowledged during faults, with a connected quorum | ${percent(shareOf(passed, 'duringFaults'))} %; in the worst block ${percent(worstShare(passed, 'duringFaults'))} % |
| acknowledged without faults | ${percent(shareOf(passed, 'withoutFaults'))} %; in the worst block ${percent(worstShare(passed, 'withoutFaults'))} % |
${[...failed.map(({ seed, failure }) => `\nSeed ${seed} FAILED: ${(failure ?? '').split('\n')[0] ?? ''}`), ...shortfalls.map((each) => `\n${each}`)].join('\n')}
| event | count | seeds with it | minimum in a block of twenty |
|---|---|---|---|
${rows.join('\n')}`;
}
