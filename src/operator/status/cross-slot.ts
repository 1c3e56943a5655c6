/** Warns about commands that fail with several shards, before `spec.shards` is raised. */
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import { answerOf, membersOfAllShards } from '../plan/observation.ts';
import type { Observation } from '../plan/observation.ts';

/** Without a count, which would change the status with every command (S20). */
export const CROSS_SLOT_WARNING =
  'Clients have sent commands with keys in different slots. With more than one shard, these fail with CROSSSLOT. Give keys that are used together the same hash tag, such as {user1}.';

/** Members count since their start, so the warning ends when all of them answer and none has seen such a command. */
export function crossSlotWarningOf(observation: Observation): Pick<StorageClusterStatus, 'crossSlotWarning'> {
  const answers = membersOfAllShards(observation).map(answerOf);
  const isReported = answers.some((answer) => (answer?.crossSlotCommands ?? 0) > 0);
  const { spec, status } = observation.cluster;
  // Autoscaling restarts the members when it raises their memory, and must still remember it when it considers shards.
  const mayBeSharded = spec.shards === 1 && (spec.autoscale?.shardsMax ?? 1) > 1;
  const mayRemain = status?.crossSlotWarning !== undefined && (mayBeSharded || answers.includes(null));
  return isReported || mayRemain ? { crossSlotWarning: CROSS_SLOT_WARNING } : {};
}
