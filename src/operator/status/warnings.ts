/** Warnings about a cluster that works now, but is at risk. */
import { hasDataLimit, PORTS, quantityToInteger } from '../../api/storage-cluster.ts';
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import { quorumOf, votersOf } from '../plan/facts.ts';
import type { Facts } from '../plan/facts.ts';
import { memberNamed, answerOf } from '../plan/observation.ts';
import type { SharedObservation } from '../plan/shared/shared-observation.ts';
import { memberName, membersServiceName, shardNamed } from '../render/names.ts';
import { policiesOfMembers } from '../render/network-policy.ts';
import { largestOf } from '../plan/volumes/volume-size.ts';
import { listOf, truncate } from './text.ts';
import { isSentinelUndecided } from '../render/services.ts';

/** A whole Kubernetes cluster may be in one zone, so only a shared node is worth an alert. */
export function sharesNode({ placementWarning = '', replicas }: StorageClusterStatus): boolean {
  return replicas !== 0 && placementWarning.includes(runOn('node'));
}

function runOn(kind: string): string {
  return `members run on the ${kind} `;
}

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
    return `${countIn(place)} of ${voters.length} ${runOn(kind)}${place}. If it fails, the cluster is unavailable. Make room elsewhere, then replace one of them (annotation quorate.io/replace). Deleting its pod only helps if its volume can leave the ${kind}.`;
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

/** Either way, the user should know: applications may not get through, or the ports are open in a namespace that was closed. */
export function networkPolicyWarningOf({
  cluster,
  otherPolicies,
}: SharedObservation): Pick<StorageClusterStatus, 'networkPolicyWarning'> {
  if (otherPolicies === undefined || cluster.spec.networkPolicy?.clients !== undefined) return {};
  const names = policiesOfMembers(cluster, otherPolicies);
  if (names.length === 0) return {};
  const state = otherPolicies.keepsOpen
    ? 'but the policy that an earlier release created still admits everyone'
    : "so the operator's policy admits only the cluster's own pods and the operator";
  const advice =
    'Set spec.networkPolicy.clients to your applications, or to [] if your own policies admit them. Set spec.networkPolicy.monitoring for Prometheus, and for the API server, through which the plugin reads the status of members.';
  return { networkPolicyWarning: `The NetworkPolicy ${truncate(listOf(names), 512)} selects the members, ${state}. ${advice}` };
}

/** Drivers may round a volume up, and then report that in the claim. */
const OVERSIZE_FACTOR = 2;
const VOLUME_WARNING =
  "The file system of a member's volume is more than twice as large as its claim, so it probably shares a disk. The data can outgrow spec.storage.size and fill that disk. Use a StorageClass that enforces sizes, or set spec.limits.dataBytesMax.";

/** A member only knows its file system. The warning ends when all members answer, and none has such a volume. */
export function volumeWarningOf({ cluster, members }: SharedObservation): Pick<StorageClusterStatus, 'volumeWarning'> {
  if (hasDataLimit(cluster.spec)) return {};
  const mayRemain = cluster.status?.volumeWarning !== undefined;
  const isOversized = members.some((member) => {
    const [{ claim, pod }, totalBytes] = [member, answerOf(member)?.diskTotalBytes ?? null];
    if (claim?.volume.kind === 'present' && claim.volume.isSimulated) return false;
    if (claim === null || totalBytes === null) return mayRemain && pod !== null;
    return totalBytes > OVERSIZE_FACTOR * (quantityToInteger(largestOf([claim.requested, claim.capacity])) ?? Infinity);
  });
  return isOversized ? { volumeWarning: VOLUME_WARNING } : {};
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
