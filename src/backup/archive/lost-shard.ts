/** Restores one shard of a running cluster from its archive. It only takes slots that no other shard serves (rule S25). */
import { ALL_SLOTS, otherSlots, slotsText, slotsWithout, withLostSlots } from '../../base/slots.ts';
import type { SlotClaim } from '../../base/slots.ts';
import { ShardState } from '../../storage/keyspace/shard/shard-state.ts';
import type { Archive } from './archive.ts';
import { firstForEachSlot, historiesOf, holdingsOf, joinPieces, pieceOf } from './cut.ts';
import type { PlacedHolding } from './cut.ts';
import { changed, chunkReader, readers } from './restore.ts';
import { foldersOf, ShardArchives } from './shard-archives.ts';
import type { History } from './shard-summary.ts';
import type { LoadBackup } from './source.ts';
import type { ShardData } from './transfer.ts';

export interface LostShard {
  /** Of shard 0. */
  readonly clusterId: string;
  readonly number: number;
  /** What the running shards own, including the slots that they have sealed. */
  readonly owners: readonly SlotClaim[];
  /** The other shards that are lost. Their slots are left for them. */
  readonly alsoLost: readonly number[];
}

const endMsOf = ({ periods }: History): number => periods.at(-1)?.toMs ?? 0;

/** If a shard has given slots up, the target of that move had them last, even if its archive ends before the take-over. */
function ownerOf({ shard, epoch, move, end }: PlacedHolding): Pick<SlotClaim, 'shard' | 'epoch'> {
  return move && end ? { shard: move.target, epoch: move.epoch } : { shard, epoch };
}

export async function lostShardData(archive: Archive, lost: LostShard, load: LoadBackup): Promise<ShardData> {
  const { clusterId, number, owners, alsoLost } = lost;
  await archive.refresh(clusterId, () => undefined);
  const summaries = await archive.readSummaries(clusterId);
  const [history] = historiesOf(summaries, number).toSorted((left, right) => endMsOf(right) - endMsOf(left));
  if (!history) throw new Error(`shard ${number} is missing in ${archive.location}`);
  // If its clock was behind, the last entries are later than the end of its archive. Slots from them come from their source instead.
  const holdings = holdingsOf(summaries).filter((each) => each.shard !== number || each.fromMs <= endMsOf(each.history));
  // A running shard keeps a slot unless the archive has a later owner, whose take-over it never learned of.
  const ownerless = firstForEachSlot(holdings, [ALL_SLOTS]).flatMap((holding) => {
    const owner = ownerOf(holding);
    const kept = owner.shard === number ? owners.filter(({ epoch }) => epoch >= owner.epoch) : owners;
    const slots = slotsWithout(holding.slots, kept);
    return slots.length === 0 ? [] : [{ ...holding, slots }];
  });
  const isLeft = (holding: PlacedHolding): boolean => alsoLost.includes(ownerOf(holding).shard);
  const left = ownerless.filter(isLeft).flatMap((holding) => holding.slots.map((range) => ({ ...range, ...ownerOf(holding) })));
  const isFinal = ({ shard, end }: PlacedHolding): boolean => (end === null ? shard === number : end.index !== null);
  const taken = ownerless.filter((holding) => !isLeft(holding) && isFinal(holding));
  const slots = taken.flatMap((holding) => holding.slots);
  const unknown = otherSlots([...owners, ...left, ...slots]);
  if (unknown.length > 0) throw new Error(`the archive does not show how slots ${slotsText(unknown)} came to shard ${number}`);
  const timeMs = endMsOf(history);
  const own = { shard: number, folder: history.folder, slots: [], timeMs, lastIndex: null };
  const pieces = joinPieces([own, ...taken.map((holding) => pieceOf(holding, holding.end?.timeMs ?? endMsOf(holding.history)))]);
  const base = pieces.find(({ folder, lastIndex }) => folder === own.folder && lastIndex === null) ?? own;
  const archives = new ShardArchives(archive, clusterId, foldersOf(summaries));
  const archivedEpoch = Math.max(0, ...taken.map(({ epoch }) => epoch));
  const first = changed(await archives.read(base, load), (keyspace) => {
    keyspace.shard = ShardState.restored(number, 'replaced', withLostSlots([...owners, ...left], number, slots, archivedEpoch));
  });
  const further = pieces.filter((piece) => piece !== base);
  return { first, timeMs, readChunk: chunkReader(archives, new Map(), base), further: readers(archives, further, load) };
}
