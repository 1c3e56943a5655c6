/**
 * Slots that no shard owns, although all have a leader: a recovery has lost the entry with which a shard took them over, and the source
 * has deleted their keys. On request, shard 0 takes them without keys (S25).
 */
import { ANNOTATIONS } from '../../../api/storage-cluster.ts';
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import { LOST_EPOCHS } from '../../../base/slots.ts';
import type { SlotRange } from '../../../base/slots.ts';
import { hashOf } from '../../render/applied.ts';
import { reportOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import type { ShardCall } from './slot-moves.ts';

const RESTORE = 'Restore the volumes of the shard that owned them, or a backup.';

export interface OwnerlessPlan {
  readonly calls: readonly ShardCall[];
  readonly unblock: string;
}

/** @param shards all of them, each with a report and without a move */
export function planOwnerlessSlots(
  { metadata }: StorageCluster,
  shards: readonly Facts[],
  slots: readonly SlotRange[],
): OwnerlessPlan {
  const reports = shards.flatMap((facts) => reportOf(facts) ?? []);
  // The source of the lost move still knows its epoch.
  const known = reports.map(({ owned, highestEpoch = 0 }) =>
    owned.reduce((highest, claim) => Math.max(highest, claim.epoch), highestEpoch),
  );
  const epoch = Math.max(...known) + LOST_EPOCHS;
  // The assignment raises the highest epoch, so this name never returns, and a confirmation applies once.
  const incident = hashOf([shards.map(({ identity }) => identity), slots, epoch]);
  if (metadata.annotations?.[ANNOTATIONS.assignSlots] === incident)
    return {
      calls: [{ type: 'assign-slots', shard: 0, request: { slots, epoch } }],
      unblock: 'Waiting for shard 0 to take them.',
    };
  const command = `kubectl -n ${metadata.namespace} annotate --overwrite stc ${metadata.name} ${ANNOTATIONS.assignSlots}=${incident}`;
  return {
    calls: [],
    unblock: `${RESTORE} To continue without their keys: ${command}`,
  };
}
