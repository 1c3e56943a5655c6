/** Warns if the failure of one node or zone would cost the quorum. The scheduler only prefers to spread the members. */
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import { quorumOf, votersOf } from '../plan/facts.ts';
import type { Facts } from '../plan/facts.ts';
import { memberNamed } from '../plan/observation.ts';

export function placementWarningOf({
  cluster,
  configuration,
  observation,
}: Facts): Pick<StorageClusterStatus, 'placementWarning'> {
  const voters = votersOf(configuration ?? { index: 0, members: [] });
  const nodes = voters.flatMap(({ name }) => memberNamed(observation, name)?.pod?.nodeName ?? []);
  const crowded = (kind: string, places: readonly string[]): string | undefined => {
    const countIn = (place: string): number => places.filter((other) => other === place).length;
    const place = places.find((each) => voters.length - countIn(each) < quorumOf(voters.length));
    if (place === undefined || cluster.spec.replicas === 1) return undefined;
    return `${countIn(place)} of ${voters.length} members run on the ${kind} ${place}. If it fails, the cluster is unavailable. Make room elsewhere, then delete their pods one at a time, or replace members whose volumes cannot move (annotation quorate.io/replace).`;
  };
  const zones = nodes.flatMap((node) => observation.zones?.get(node) ?? []);
  // While members join or restart, their final places are not known.
  const isSettled = nodes.length === cluster.spec.replicas && voters.length === nodes.length;
  const placementWarning = isSettled ? (crowded('node', nodes) ?? crowded('zone', zones)) : cluster.status?.placementWarning;
  return placementWarning === undefined ? {} : { placementWarning };
}
