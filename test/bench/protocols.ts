/** Measures the replication protocols under the same load and with the same failures. */
import { PROTOCOL_NAMES } from '../../src/base/protocol-name.ts';
import { table } from '../support/report.ts';
import type { Row } from '../support/report.ts';
import { countOf } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';
import { measureGaps, spreadOf } from './failover/gaps.ts';
import type { Case } from './load/cases.ts';
import { preparePrograms } from './load/programs.ts';
import { digits, percentile, rate } from './load/report.ts';
import type { Measurement } from './load/report.ts';
import { measureAll } from './load/rounds.ts';
import { Quorate } from './load/systems.ts';

const CASES: readonly Case[] = [0, 1, 30].flatMap((linkMs): Case[] => [
  { name: `SET, ${linkMs} ms`, operation: 'set', connections: 50, linkMs },
  { name: `SET, ${linkMs} ms, 1 connection`, operation: 'set', connections: 1, linkMs },
  { name: `GET, ${linkMs} ms`, operation: 'get', connections: 50, linkMs },
]);

export async function main(run: Run): Promise<void> {
  const [rounds, kills] = [countOf('ROUNDS', 3), countOf('KILLS', 20)];
  const programs = await preparePrograms(run);
  const systems = PROTOCOL_NAMES.map((protocol) => new Quorate(programs, protocol, { protocol }));
  for (const system of systems) run.defer(() => system.stop());
  const results = await measureAll({ load: programs.load, systems, cases: CASES, rounds, seconds: 3, signal: run.signal });
  const tableOf = (title: string, figure: (rounds: readonly Measurement[]) => number): string =>
    table(
      [title, ...PROTOCOL_NAMES],
      results.map(({ case: { name }, outcomes }) => [name, ...outcomes.map((outcome) => digits(figure(outcome.rounds)))]),
    );
  run.report(`Medians of ${rounds} rounds, with 50 connections or one. Each case names the round-trip time between members.`);
  run.report(tableOf('Operations per second', (measured) => rate(measured).median));
  run.report(tableOf('Median latency, ms', (measured) => percentile(measured, 0.5)));
  const gaps: Row[] = [];
  for (const protocol of PROTOCOL_NAMES) {
    console.log(`${protocol}: killing ${kills} leaders`);
    gaps.push([protocol, spreadOf((await measureGaps(programs.quorate, 'kill', kills, protocol)).anyClientMs)]);
  }
  run.report(table([`After ${kills} kills of the leader`, 'time without writes, ms: p50 / p99 / max'], gaps));
}
