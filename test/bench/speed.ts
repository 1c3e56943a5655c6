/** Compares Quorate and its protocols with Valkey and etcd under the same load. */
import { PROTOCOL_NAMES } from '../../src/base/protocol-name.ts';
import { countOf, UsageError } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';
import { choose, SAMPLES } from './load/cases.ts';
import { describeMachine } from './load/machine.ts';
import { preparePrograms } from './load/programs.ts';
import { describeMethod, flawsOf, latencyTable, throughputTable } from './load/report.ts';
import { measureAll } from './load/rounds.ts';
import { Etcd, Quorate, Valkey } from './load/systems.ts';

export async function main(run: Run): Promise<void> {
  const wanted = process.env['SAMPLE'] || 'all';
  const sample = Object.entries(SAMPLES).find(([name]) => name === wanted)?.[1];
  if (!sample) throw new UsageError(`SAMPLE must be one of ${Object.keys(SAMPLES).join(', ')} (got ${wanted})`);
  const [rounds, seconds] = wanted === 'quick' ? [1, 1] : [countOf('ROUNDS', 3), 3];
  const programs = await preparePrograms(run);
  const { cases, systems } = choose(process.env['ONLY'] ?? '', sample, [
    new Quorate(programs),
    new Valkey(programs),
    new Valkey(programs, { waitsForReplica: true }),
    new Etcd(programs),
    new Quorate(programs, 'Quorate without TLS', { hasTls: false }),
    new Quorate(programs, 'Quorate with a lease', { readsUnderLease: true }),
    ...PROTOCOL_NAMES.map((protocol) => new Quorate(programs, protocol, { protocol })),
  ]);
  for (const system of systems) run.defer(() => system.stop());
  run.report(describeMachine(programs));
  if (process.env['VALKEY_SERVER']) run.report(`In this report, "Valkey" is the program \`${programs.valkey}\`.`);
  run.report(describeMethod(rounds, seconds));
  const minutes = (cases.length * rounds * systems.length * (seconds + 2)) / 60 + 0.3;
  console.log(`${cases.length} cases, ${systems.length} systems, ${rounds} rounds: about ${minutes.toFixed(1)} minutes`);
  const results = await measureAll({ load: programs.load, systems, cases, rounds, seconds, signal: run.signal });
  run.report(throughputTable(results));
  run.report(latencyTable(results));
  for (const flaw of flawsOf(results, rounds)) run.fail(flaw);
}
