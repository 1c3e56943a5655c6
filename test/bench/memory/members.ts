/** Three members with the settings of a pod, whose memory is read from outside. */
import { LocalCluster } from '../../support/local-cluster.ts';
import { memoryMibOf } from '../../support/process-usage.ts';
import { whole } from '../../support/report.ts';
import type { Row } from '../../support/report.ts';
import { PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';

export const MEMORY_LIMIT = '512Mi';
export const MIB = 1024 * 1024;

export interface Members {
  /** Of the leader. */
  readonly clientPort: number;
  /** Two cells, in MiB: the leader, and the follower that takes more. */
  readonly memory: (field: Parameters<typeof memoryMibOf>[1]) => Row;
  readonly stop: () => Promise<void>;
}

export async function startMembers(run: Run): Promise<Members> {
  const cluster = await LocalCluster.create({ program: PROGRAM, memoryLimit: MEMORY_LIMIT, limits: { segmentBytes: 16 * MIB } });
  run.defer(() => cluster.stop());
  const leader = await cluster.leader();
  const followers = cluster.members.filter((member) => member !== leader);
  return {
    clientPort: leader.clientPort,
    memory: (field) =>
      [[leader], followers].map((members) =>
        whole(Math.max(...members.map((member) => memoryMibOf(cluster.processId(member), field)))),
      ),
    stop: () => cluster.stop(),
  };
}
