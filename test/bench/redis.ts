/** Compares Quorate, Redis and etcd under the same load. */
import { countOf } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';
import { choose } from './load/cases.ts';
import { describeMachine } from './load/machine.ts';
import { preparePrograms } from './load/programs.ts';
import { describeMethod, latencyTable, throughputTable } from './load/report.ts';
import { measureAll } from './load/rounds.ts';
import { Etcd, Quorate, Redis } from './load/systems.ts';

export async function main(run: Run): Promise<void> {
  const isQuick = Boolean(process.env['QUICK']);
  const [rounds, seconds] = isQuick ? [1, 1] : [countOf('ROUNDS', 3), 3];
  const programs = await preparePrograms(run);
  const { cases, systems } = choose(process.env['ONLY'] ?? '', isQuick, [
    new Quorate(programs),
    new Redis(programs),
    new Etcd(programs),
    ...(isQuick
      ? []
      : [
          new Quorate(programs, 'Quorate without TLS', { hasTls: false }),
          new Quorate(programs, 'Quorate with a lease', { readsUnderLease: true }),
        ]),
  ]);
  for (const system of systems) run.defer(() => system.stop());
  run.report(describeMachine(programs.etcd));
  run.report(describeMethod(rounds, seconds));
  const minutes = (cases.length * rounds * systems.length * (seconds + 2)) / 60 + 0.3;
  console.log(`${cases.length} cases, ${systems.length} systems, ${rounds} rounds: about ${minutes.toFixed(1)} minutes`);
  const results = await measureAll({ load: programs.load, systems, cases, rounds, seconds, signal: run.signal });
  run.report(throughputTable(results));
  run.report(latencyTable(results));
}
