/** `make s3`: writes the parts of docs/maintainers/reports/s3.md that `ONLY` names, or all. */
import { writeMeasured } from '../support/report-page.ts';
import { measureClients } from './clients.ts';
import { measureMemory, measureThroughput } from './load.ts';
import { measureSuites } from './suites.ts';

const PARTS = { clients: measureClients, suites: measureSuites, memory: measureMemory, throughput: measureThroughput };
const only = process.env['ONLY'] ? process.env['ONLY'].split(',') : Object.keys(PARTS);

for (const [name, measure] of Object.entries(PARTS).filter(([each]) => only.includes(each))) {
  const { text, problems } = await measure();
  console.log([text, ...problems].join('\n'));
  writeMeasured('docs/maintainers/reports/s3.md', `s3 ONLY=${name}`, text);
  if (problems.length > 0) process.exitCode = 1;
}
