/**
 * What a run with many seeds must cover. Faults that never occurred were not tested, and a cluster that rejects every command
 * can't lose data.
 */
import { FAULT_NAMES } from './fault-table.ts';
import { OPERATIONS_MIN } from './plan.ts';
import type { SeedReport } from './run.ts';
import { BLOCK_SEEDS } from './strata.ts';

const VIRTUAL_MS_MIN = 120_000;
const ACKNOWLEDGED_WITHOUT_FAULTS_MIN = 0.9;
const ACKNOWLEDGED_DURING_FAULTS_MIN = 0.5;

/** With `make sim PROTOCOL=Raft`, for example, no seed switches protocols. */
const hasOneProtocol = !['', 'Switching'].includes(process.env.PROTOCOL ?? '');

export const MUST_BE_SEEN: readonly string[] = [
  ...FAULT_NAMES.map((name) => `fault: ${name}`),
  'fault: frames lost',
  'fault: frames duplicated',
  'fault: writes delayed',
  'fault: writes reordered',
  'clients: commands pipelined',
  'clients: reads pipelined behind writes',
  'clients: timeouts',
  'jobs: pushed while the member was silent',
  'messages: acknowledged',
  'messages: subscribers disconnected',
  'clients: rejected commands retried',
  ...(process.env.PROTOCOL === 'PrimaryReplica' ? [] : ['etcd: writes', 'etcd: events']),
  ...(process.env.PROTOCOL === 'PrimaryReplica' ? [] : ['local reads of followers']),
  'verb: add-learner',
  'verb: promote',
  'verb: remove',
  'verb: transfer',
  ...(hasOneProtocol ? [] : ['verb: switch-protocol']),
  'verb: raise feature level to 6',
  'checkpoints checked',
  'cold keys: reads checked',
  'cold keys: members seen with most keys in layers',
  'entries: with changes',
  'entries: in parts',
  'drafts undone',
  'snapshots of leaders with drafts',
  'elections',
  'truncations',
  'snapshots taken',
  'installed snapshots',
  'pages copied',
  'pages ordered from followers',
  'torn writes truncated',
  'folders set aside',
  'old disk copies detected',
  'second cluster creations rejected',
  'unknown outcomes',
  'refused',
];

function neverMet(what: readonly string[], reports: readonly SeedReport[]): string[] {
  const totals = totalsOf(reports);
  const range = `seeds ${reports[0]?.seed ?? 0} to ${reports.at(-1)?.seed ?? 0}`;
  return what.filter((name) => (totals[name] ?? 0) === 0).map((name) => `${range} never covered: ${name}`);
}

/** The share of calls that were acknowledged. */
export function shareOf(reports: readonly SeedReport[], which: 'withoutFaults' | 'duringFaults'): number {
  const asked = reports.reduce((sum, { counters }) => sum + counters[which].asked, 0);
  return asked === 0 ? 0 : reports.reduce((sum, { counters }) => sum + counters[which].acknowledged, 0) / asked;
}

/** One sentence for each requirement that these seeds together do not meet. */
export function shortfallsOf(reports: readonly SeedReport[]): string[] {
  const range = `seeds ${reports[0]?.seed ?? 0} to ${reports.at(-1)?.seed ?? 0}`;
  const missing = neverMet(MUST_BE_SEEN, reports);
  const small = reports
    .filter(({ counters, virtualMs }) => counters.operations < OPERATIONS_MIN || virtualMs < VIRTUAL_MS_MIN)
    .map(({ seed, counters, virtualMs }) => `seed ${seed} is small: ${counters.operations} operations in ${virtualMs} ms`);
  const low = [
    { name: 'without faults', value: shareOf(reports, 'withoutFaults'), least: ACKNOWLEDGED_WITHOUT_FAULTS_MIN },
    {
      name: 'during faults, with a connected quorum,',
      value: shareOf(reports, 'duringFaults'),
      least: ACKNOWLEDGED_DURING_FAULTS_MIN,
    },
  ].filter(({ value, least }) => value < least);
  return [
    ...missing,
    ...small,
    ...low.map(
      ({ name, value, least }) => `${range}: ${name} ${value.toFixed(3)} of the calls were acknowledged; the minimum is ${least}`,
    ),
  ];
}

/** The same for each complete block. */
export function shortfallsOfBlocks(reports: readonly SeedReport[]): string[] {
  return wholeBlocksOf(reports).flatMap(shortfallsOf);
}

/** The complete blocks, sorted by seed. */
export function wholeBlocksOf(reports: readonly SeedReport[]): readonly (readonly SeedReport[])[] {
  const blocks = new Map<number, SeedReport[]>();
  for (const report of [...reports].sort((one, other) => one.seed - other.seed)) {
    const block = Math.floor((report.seed - 1) / BLOCK_SEEDS);
    const known = blocks.get(block);
    if (known) known.push(report);
    else blocks.set(block, [report]);
  }
  return [...blocks.values()].filter(({ length }) => length === BLOCK_SEEDS);
}

/** The minimum number of seeds with this event in any complete block; null if there is no complete block. */
export function fewestInBlock(reports: readonly SeedReport[], what: string): number | null {
  const counts = wholeBlocksOf(reports).map((block) => block.filter(({ counters }) => (counters.counts[what] ?? 0) > 0).length);
  return counts.length === 0 ? null : Math.min(...counts);
}

export function totalsOf(reports: readonly SeedReport[]): Record<string, number> {
  const totals: Record<string, number> = {};
  for (const { counters } of reports) {
    for (const [name, value] of Object.entries(counters.counts)) totals[name] = (totals[name] ?? 0) + value;
  }
  return totals;
}
