/** Three real members with default limits run the workload of `make sim NAME=volumes` on the smallest volumes that the operator accepts. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '../../../src/base/error-message.ts';
import { SeededRandom } from '../../../src/base/random.ts';
import { defaultLimits } from '../../../src/member/settings/limits.ts';
import { Workload } from '../../simulation/volumes/workload.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import { table } from '../../support/report.ts';
import { countOf, PROGRAM, UsageError } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { Members } from './members.ts';
import { mountVolume } from '../../support/loop-volume.ts';

const VOLUME_MIB = 1024;
const LOGS = '.cache/reports/full-volumes';

export async function main(run: Run): Promise<void> {
  const [cycles, seed] = [countOf('CYCLES', 20), countOf('SEED', 1)];
  if (process.getuid?.() !== 0) throw new UsageError('this suite needs root, to mount its volumes');
  const cluster = await startOnVolumes(run);
  const members = new Members(cluster, run.signal);
  const workload = new Workload(members, new SeededRandom(seed), VOLUME_MIB * 2 ** 20);
  const isHeavy = process.env['HEAVY'] === 'yes';
  if (!isHeavy) workload.stepsPerBackup = 9;
  let passed = 0;
  try {
    for (; passed < cycles; passed += 1) {
      console.log(`${await members.usage()}\ncycle ${passed + 1} of ${cycles}`);
      await (isHeavy ? workload.cycle() : workload.shortCycle());
    }
    members.announce('read all keys');
    await workload.client.verify();
    await workload.checkProgress();
  } catch (error) {
    if (run.signal.aborted) return;
    for (const name of members.names) cpSync(join(cluster.folder, `${name}.log`), join(LOGS, `${name}.log`));
    run.fail(`seed ${seed}, after ${passed} cycles (${members.step}): ${errorMessage(error)}; the members' logs are in ${LOGS}`);
  }
  run.report(table(['what', 'count'], [['passed cycles', passed], ...Object.entries(members.counts)]));
  run.report(`The slowest reply took ${Math.round(members.slowest.ms)} ms (${members.slowest.step}).`);
  run.report(await members.usage());
}

async function startOnVolumes(run: Run): Promise<LocalCluster> {
  const limits = { segmentBytes: defaultLimits(null).segmentBytes };
  const cluster = await LocalCluster.prepare({ program: PROGRAM, memoryLimit: '512Mi', limits });
  run.defer(() => cluster.stop());
  for (const member of cluster.members) {
    run.defer(mountVolume(member.folder, VOLUME_MIB));
    run.defer(() => cluster.kill(member));
  }
  await cluster.startAll();
  await cluster.createCluster();
  await cluster.leader();
  return cluster;
}
