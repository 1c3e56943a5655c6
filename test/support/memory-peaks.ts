import { writeFileSync } from 'node:fs';
import type { LocalCluster } from './local-cluster.ts';
import { memoryMibOf } from './process-usage.ts';

/** The most that any member has had since the last call. The pages of Node.js don't count: the kernel drops them before it kills. */
export function takePeakMib(cluster: LocalCluster): number {
  const peaks = cluster.members.map((member) => {
    const id = cluster.processId(member);
    const peak = memoryMibOf(id, 'VmHWM') - memoryMibOf(id, 'RssFile');
    writeFileSync(`/proc/${id}/clear_refs`, '5');
    return peak;
  });
  return Math.max(...peaks);
}
