/** Measures the memory of members: empty, and after WRITES small writes. */
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { PASSWORD } from '../../support/local-cluster.ts';
import { table, whole } from '../../support/report.ts';
import type { Row } from '../../support/report.ts';
import { countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { MEMORY_LIMIT, startMembers } from './members.ts';

const KEYS = 100_000;
const VALUE_BYTES = 256;
const IDLE_SECONDS = 10;

export async function measureWrites(run: Run): Promise<void> {
  const writes = countOf('WRITES', 1_000_000);
  const { clientPort, memory, stop } = await startMembers(run);
  const rows: Row[] = [['Empty', ...memory('VmRSS')]];
  const words = `-p ${clientPort} -t set -n ${writes} -r ${KEYS} -d ${VALUE_BYTES} -P 16 --csv`.split(' ');
  const { stdout } = await promisify(execFile)('redis-benchmark', ['-a', PASSWORD, ...words]);
  rows.push([`After ${whole(writes)} writes of ${VALUE_BYTES} bytes to ${whole(KEYS)} keys`, ...memory('VmRSS')]);
  await sleep(IDLE_SECONDS * 1000);
  rows.push(
    [`${IDLE_SECONDS} seconds later`, ...memory('VmRSS')],
    ['Of which files, such as Node.js', ...memory('RssFile')],
    ['At the peak', ...memory('VmHWM')],
  );
  await stop();
  run.report(`## Small writes\n\n${whole(Number(/"SET","(\d+)/.exec(stdout)?.[1]))} writes per second.`);
  run.report(table([`A member with ${MEMORY_LIMIT}`, 'Leader, MiB', 'Follower, MiB'], rows));
}
