/** Runs six client libraries with their default settings while leadership is transferred and leaders are killed. */
import { LocalCluster } from '../../support/local-cluster.ts';
import { table } from '../../support/report.ts';
import { measure } from './measure.ts';
import type { Address, ClientResult, Disruption } from './measure.ts';
import { prepareLibraries } from './programs.ts';
import { chosen, countOf, PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';

const times = countOf('TIMES', 10);

export async function main(run: Run): Promise<void> {
  const programs = chosen(await prepareLibraries(run), ({ name }) => name);
  const rows: (string | number)[][] = [];
  const cluster = await LocalCluster.create({ program: PROGRAM });
  run.defer(() => cluster.stop());
  for (const disruption of ['transfer', 'kill'] as const)
    for (const address of ['member', 'service'] as const) {
      const results = await measure(cluster, programs, { disruption, address, times });
      for (const result of results) {
        rows.push(describe(disruption, address, result));
        console.log(rows.at(-1)?.join(' | '));
        console.log(JSON.stringify(result.errors));
      }
    }
  const head = ['event', 'address', 'client', 'commands', 'exceptions', 'lost', 'counted twice', 'longest wait'];
  run.report(table(head, rows));
}

function describe(disruption: Disruption, address: Address, result: ClientResult): (string | number)[] {
  const event = disruption === 'transfer' ? `${times} transfers` : `${times} leaders killed`;
  const to = address === 'member' ? 'one member' : 'Service';
  const wait = `${(result.longestMs / 1000).toFixed(1)} s`;
  return [event, to, result.name, result.commands, result.exceptions, result.lost + result.stale, result.doubled, wait];
}
