/** Measures the memory of three members with the settings of a pod with 512Mi: empty, and after writes to 100,000 keys. */
import { execFile } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { LocalCluster, PASSWORD } from '../support/local-cluster.ts';
import { memoryMibOf } from '../support/process-usage.ts';
import { table } from '../support/report.ts';
import type { Row } from '../support/report.ts';
import { countOf, PROGRAM } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';

const IDLE_SECONDS = 10;

export async function main(run: Run): Promise<void> {
  const writes = `-t set -n ${countOf('WRITES', 1_000_000)} -r 100000 -d 256 -P 16 --csv`.split(' ');
  const cluster = await LocalCluster.create({
    program: PROGRAM,
    memoryLimit: '512Mi',
    limits: { segmentBytes: 16 * 1024 * 1024 },
  });
  run.defer(() => cluster.stop());
  const leader = await cluster.leader();
  const processIds = [leader, ...cluster.members.filter((each) => each !== leader)].map((each) => cluster.processId(each));
  const rowOf = (name: string, field: Parameters<typeof memoryMibOf>[1] = 'VmRSS'): Row => [
    name,
    ...processIds.map((id) => memoryMibOf(id, field).toFixed(0)),
  ];
  const rows = [rowOf('empty')];
  const { stdout } = await promisify(execFile)('redis-benchmark', ['-p', String(leader.clientPort), '-a', PASSWORD, ...writes]);
  rows.push(rowOf('right after the writes'));
  await setTimeout(IDLE_SECONDS * 1000);
  rows.push(rowOf(`${IDLE_SECONDS} seconds later`), rowOf('of which files, such as Node.js', 'RssFile'), rowOf('peak', 'VmHWM'));
  run.report(table(['Resident memory in MiB', 'leader', 'follower', 'follower'], rows));
  run.report(`${/"SET","(\d+)/.exec(stdout)?.[1]} writes per second.`);
}
