/** `make clients`: runs all six clients during transfers and kills, and writes the table in docs/maintainers/reports/clients.md. */
import { LocalCluster } from '../support/local-cluster.ts';
import { table, writeMeasured } from '../support/report-page.ts';
import { measure } from './measure.ts';
import type { Address, ClientResult, Disruption } from './measure.ts';
import { isChosen, libraries, only, program } from './programs.ts';

const times = Number(process.env['TIMES'] || 10);
const chosen = libraries.filter(isChosen);
const rows: (string | number)[][] = [];
const cluster = await LocalCluster.create({ program });
try {
  for (const disruption of ['transfer', 'kill'] as const)
    for (const address of ['member', 'service'] as const) {
      const results = await measure(cluster, chosen, { disruption, address, times });
      for (const result of results) {
        rows.push(describe(disruption, address, result));
        console.log(rows.at(-1)?.join(' | '));
        console.log(JSON.stringify(result.errors));
      }
    }
} finally {
  await cluster.stop();
}
if (only === undefined) {
  const head = ['event', 'address', 'client', 'commands', 'exceptions', 'lost', 'counted twice', 'longest wait'];
  writeMeasured('docs/maintainers/reports/clients.md', 'clients', table(head, rows));
}

function describe(disruption: Disruption, address: Address, result: ClientResult): (string | number)[] {
  const event = disruption === 'transfer' ? `${times} transfers` : `${times} leaders killed`;
  const to = address === 'member' ? 'one member' : 'Service';
  const wait = `${(result.longestMs / 1000).toFixed(1)} s`;
  return [event, to, result.name, result.commands, result.exceptions, result.lost + result.stale, result.doubled, wait];
}
