/** Warnings about a cluster that works now, but is at risk. */
import { PORTS } from '../../api/storage-cluster.ts';
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import { quorumOf, votersOf } from '../plan/facts.ts';
import type { Facts } from '../plan/facts.ts';
import { memberNamed, answerOf } from '../plan/observation.ts';
import type { SharedObservation } from '../plan/shared-observation.ts';
import { memberName, membersServiceName, shardNamed } from '../render/names.ts';
import { isSentinelUndecided } from '../render/services.ts';

/** Warns if the failure of one node or zone would cost the quorum. The scheduler only prefers to spread the members. */
export function placementWarningOf({
  cluster,
  shard,
  configuration,
  observation,
  volumeChange,
}: Facts): Pick<StorageClusterStatus, 'placementWarning'> {
  const voters = votersOf(configuration ?? { index: 0, members: [] });
  const nodes = voters.flatMap(({ name }) => memberNamed(observation, name)?.pod?.nodeName ?? []);
  const crowded = (kind: string, places: readonly string[]): string | undefined => {
    const countIn = (place: string): number => places.filter((other) => other === place).length;
    const place = places.find((each) => voters.length - countIn(each) < quorumOf(voters.length));
    if (place === undefined || cluster.spec.replicas === 1) return undefined;
    return `${countIn(place)} of ${voters.length} members run on the ${kind} ${place}. If it fails, the cluster is unavailable. Make room elsewhere, then replace one of them (annotation quorate.io/replace). Deleting its pod only helps if its volume can leave the ${kind}.`;
  };
  const zones = nodes.flatMap((node) => observation.zones?.get(node) ?? []);
  // While members join, move or restart, their final places are not known.
  const isSettled =
    nodes.length === cluster.spec.replicas && voters.length === nodes.length && volumeChange?.isComplete !== false;
  const placementWarning = isSettled ? (crowded('node', nodes) ?? crowded('zone', zones)) : shard.status.placementWarning;
  return placementWarning === undefined ? {} : { placementWarning };
}

/** Either way, the user should know: the port is open to everyone, or applications can't find it at the usual address. */
export function sentinelWarningOf({ cluster, keepsSentinel }: SharedObservation): Pick<StorageClusterStatus, 'sentinelWarning'> {
  if (!isSentinelUndecided(cluster)) return {};
  const { name } = cluster.metadata;
  const state = keepsSentinel
    ? `The Service ${name} publishes port ${PORTS.sentinel} of Sentinel outside Kubernetes, and that port needs no password.`
    : `The Service ${name} lacks port ${PORTS.sentinel} of Sentinel, because it would publish it without a password.`;
  const address = `${memberName(shardNamed(name, 0), 0)}.${membersServiceName(name)}:${PORTS.sentinel}`;
  return {
    sentinelWarning: `${state} Give applications the addresses of the members, such as ${address}, and set spec.service.publishSentinel to false. To publish the port, set it to true.`,
  };
}

/** Without a count, which would change the status with every command (S20). */
const CROSS_SLOT_WARNING =
  'Clients have sent commands with keys in different slots. With more than one shard, these fail with CROSSSLOT. Give keys that are used together the same hash tag, such as {user1}.';

/**
 * Warns about commands that fail with several shards, before `spec.shards` is raised.
 * Members count since their start, so the warning ends when all of them answer and none has seen such a command.
 */
export function crossSlotWarningOf({ cluster, members }: SharedObservation): Pick<StorageClusterStatus, 'crossSlotWarning'> {
  const answers = members.map(answerOf);
  const isReported = answers.some((answer) => (answer?.crossSlotCommands ?? 0) > 0);
  const { spec, status } = cluster;
  // Autoscaling restarts the members when it raises their memory, and must still remember it when it considers shards.
  const mayBeSharded = spec.shards === 1 && (spec.autoscale?.shardsMax ?? 1) > 1;
  const mayRemain = status?.crossSlotWarning !== undefined && (mayBeSharded || answers.includes(null));
  return isReported || mayRemain ? { crossSlotWarning: CROSS_SLOT_WARNING } : {};
}
