/** Each shard has its own archiver. That of shard 0 reports what can be restored of the whole cluster. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Observed } from '../observe/observe.ts';
import type { Observation } from '../plan/observation.ts';
import { shardNumber } from '../render/names.ts';
import { SHARDS_NOT_ARCHIVED } from '../render/shards.ts';
import type { ReconcileContext } from '../world.ts';

type Report = Observation['archiver'];

/** Adds the report of the shard's archiver. Its pod comes from the cache, because it is not among the pods of a shard. */
export async function withArchiver<Shard extends Observed>(
  { archivers, caches }: ReconcileContext,
  cluster: StorageCluster,
  observed: Shard,
): Promise<Shard> {
  const { metadata, spec, status } = cluster;
  const { shard } = observed.observation.cluster;
  const isRestoring =
    shard === undefined
      ? status?.restore?.memberId !== undefined
      : status?.sharding?.restores?.some((each) => each.shard === shard.number);
  if (spec.backup === undefined && isRestoring !== true) return observed;
  const pods = caches.pods.ofCluster(metadata.namespace, metadata.name);
  const archiver = await archivers?.report({ ...cluster, shard }, pods, observed.token, null);
  return { ...observed, observation: { ...observed.observation, archiver } };
}

/** The report of shard 0, with the first problem of another shard. @param shards starting with shard 0 */
export function combinedReport([first, ...others]: readonly Observation[]): Report {
  const report = first?.archiver;
  if (report?.ok !== true || report.value.task !== 'archive' || report.value.problem !== null) return report;
  if (report.value.directory === undefined && others.length > 0)
    return succeed({ task: 'archive', problem: SHARDS_NOT_ARCHIVED });
  for (const { cluster, archiver } of others) {
    if (cluster.status?.configuration === undefined || archiver === undefined) continue;
    const named = (text: string): string => `shard ${shardNumber(cluster)}: ${text}`;
    if (!archiver.ok) return refuse(named(archiver.reason));
    const { task, problem, recoverable } = archiver.value;
    // A new archiver may have started before its shard had a leader.
    if (task !== 'archive' || recoverable === undefined)
      return refuse(named(problem ?? 'the archiver has not verified a backup yet'));
    if (problem !== null) return succeed({ ...report.value, problem: named(problem) });
  }
  return report;
}
