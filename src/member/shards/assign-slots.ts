/** Takes slots that no shard owns (rule S25). In the log, this is a move without keys, so members of all releases can apply it. */
import type { AssignSlotsRequest } from '../../api/shards.ts';
import { errorReply } from '../../base/reply.ts';
import { joinRanges, slotsWithout } from '../../base/slots.ts';
import type { Outcome } from '../calls/command-service.ts';
import type { ShardPart } from './shard-part.ts';

/** A call that is late or repeated changes nothing, because its epoch is decided by then. */
export async function assignSlots(shards: ShardPart, request: AssignSlotsRequest): Promise<Outcome> {
  const [slots, token] = [joinRanges(request.slots), shards.random.hex(16)];
  const begun = await shards.commitStep({ type: 'begin', source: shards.number, slots, epoch: request.epoch, token });
  if (begun.type !== 'replied' || begun.reply.type === 'error') return begun;
  if (begun.reply.type !== 'bulk') return shards.commitStep({ type: 'take-over', token, chunks: 0, timeMs: 0 });
  const isOwned = slotsWithout(slots, shards.state?.owned ?? []).length === 0;
  return isOwned
    ? begun
    : { type: 'replied', reply: errorReply(`another shard owns some of these slots in epoch ${request.epoch} or later`) };
}
