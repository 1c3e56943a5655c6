/** `make s3`: updates the sections of docs/maintainers/reports/s3.md that `ONLY` names, or all of them. */
import { writeMeasured } from '../support/report-page.ts';
import { measureClients } from './clients.ts';
import { measureMemory, measureThroughput } from './load.ts';
import { measureSuites } from './suites.ts';

const PARTS = { clients: measureClients, suites: measureSuites, memory: measureMemory, throughput: measureThroughput };
const only = process.env['ONLY'] ? process.env['ONLY'].split(',') : Object.keys(PARTS);
if (!only.every((name) => name in PARTS)) throw new Error(`ONLY must list some of ${Object.keys(PARTS).join(', ')}`);

for (const [name, measure] of Object.entries(PARTS).filter(([each]) => only.includes(each))) {
  const { text, problems } = await measure();
  console.log([text, ...problems].join('\n'));
  // `TEST` selects only some tests of the suites.
  if (!process.env['TEST']) writeMeasured('docs/maintainers/reports/s3.md', `s3 ONLY=${name}`, text);
  if (problems.length > 0) process.exitCode = 1;
}
