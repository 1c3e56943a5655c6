/** Tests the S3 API with real clients and suites, and measures it. */
import { chosen } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { measureClients } from './clients.ts';
import { measureMemory, measureThroughput } from './load.ts';
import { measureSuites } from './suites.ts';

const PARTS = { clients: measureClients, suites: measureSuites, memory: measureMemory, throughput: measureThroughput };

export async function main(run: Run): Promise<void> {
  const parts = chosen(Object.entries(PARTS), ([name]) => name);
  await run.prepare('test/suites/s3/tools.sh');
  await run.prepare('test/support/s3-servers.sh');
  for (const [name, measure] of parts) {
    const { text, problems } = await measure();
    run.report(`## ${name}\n\n${text}`);
    for (const problem of problems) run.fail(problem);
  }
}
