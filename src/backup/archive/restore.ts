/**
 * Restores the archive of a cluster with any number of shards into any number of shards. A new shard gets its keys as a sequence of
 * parts, each from one old shard, so that only one of them is in memory at a time. It only reads the archive.
 */
import { restoredDirectoryId } from '../../api/shards.ts';
import { present } from '../../base/assert.ts';
import { countSlots, joinRanges } from '../../base/slots.ts';
import type { SlotClaim, SlotRange } from '../../base/slots.ts';
import type { SpaceWriter } from '../../base/space.ts';
import { CATALOG } from '../../catalog.ts';
import { locatedBlobs, placeBlobs } from '../../interfaces/s3/objects/relocation.ts';
import type { Keyspace } from '../../storage/keyspace/keyspace.ts';
import { ShardState } from '../../storage/keyspace/shard/shard-state.ts';
import { keyspaceChunks } from '../../storage/keyspace/snapshot/writer.ts';
import { KeyspaceReader } from '../../storage/keyspace/snapshot/reader.ts';
import { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { Archive } from './archive.ts';
import type { RestoreTarget } from './choose-backup.ts';
import type { Piece } from './cut.ts';
import { findCut } from './find-cut.ts';
import type { Cut } from './find-cut.ts';
import { replayHere } from './replay.ts';
import type { ShardArchives, SourcedPiece } from './shard-archives.ts';
import { commonSlots } from './shard-summary.ts';
import type { LoadBackup, RestoreProgress } from './source.ts';
import type { Manifest } from './timeline.ts';
import type { Part, ShardData } from './transfer.ts';
import { scratchPages } from '../../replication/log/scratch-pages.ts';
import { scratchCooler } from '../scratch-cooler.ts';

/** Which shard of the new cluster gets the data, and how many there are. */
export interface NewShard {
  readonly number: number;
  readonly count: number;
}

export const ONLY_SHARD: NewShard = { number: 0, count: 1 };

export interface WholeState {
  readonly state: StateMachine;
  readonly index: number;
  /** The state has every write that was acknowledged by this time. */
  readonly throughMs: number;
  readonly backup: Manifest;
}

/** The keys of all shards as the state of one. */
export async function restore(archive: Archive, target: RestoreTarget, progress?: RestoreProgress): Promise<WholeState> {
  const cut = await findCut(archive, target);
  const { first, further } = await shardDataOf(cut, ONLY_SHARD, replayHere, progress);
  const whole = { index: first.index, throughMs: cut.timeMs, backup: cut.backup };
  if (cut.exact) return { ...whole, state: first.state };
  const reader = new KeyspaceReader(CATALOG, scratchPages(), true);
  const cooler = scratchCooler();
  const add = async ({ state, slots }: Part): Promise<void> => {
    for (const chunk of keyspaceChunks(state.offlineKeyspace, true, slots)) {
      reader.push(chunk);
      await cooler.cool(reader.keyspace);
    }
  };
  await add(first);
  for (const read of further) await add(await read());
  return { ...whole, state: new StateMachine(reader.finish()) };
}

/** What one new shard gets. All of them come to the same owners, without coordination. */
export async function shardDataOf(
  cut: Cut,
  { number, count }: NewShard,
  load: LoadBackup,
  progress?: RestoreProgress,
): Promise<ShardData> {
  const { backup, timeMs, archives } = cut;
  const exact = count === 1 ? cut.exact : null;
  const { slots, isKept } = slotsByShard(cut.pieces, count);
  const needsNames = number === 0 || cut.hasContentElsewhere;
  const [base, ...further] = cut.pieces
    .map((piece) => ({ ...piece, slots: commonSlots(piece.slots, slots[number] ?? []) }))
    .filter((piece, at) => countSlots(piece.slots) > 0 || (at === 0 && needsNames));
  const piece = present(base, 'every shard gets slots');
  // The others may find other epochs in the archive, so each shard only knows its own.
  const claims = slots.flatMap((ranges, shard) =>
    ranges.map((range): SlotClaim => ({ ...range, shard, epoch: shard === number ? cut.epoch : 1 })),
  );
  const part = await archives.read(exact ? { ...piece, source: exact } : piece, load, progress);
  // A cluster that never had several shards stays without a directory.
  if (exact) return { timeMs, first: changed(part), readChunk: chunkReader(archives, new Map(), piece), further: [] };
  // Without content in other shards, only some new shards read the names. So all content stays in shard 0, unless all of them do.
  const spreads = cut.hasContentElsewhere || cut.pieces.length === 1;
  const blobs = piece.shard === 0 && (spreads || number === 0) ? locatedBlobs(part.state.spaces.view('objects')) : [];
  const shardFor = (shard: number, copy: string): number =>
    isKept && shard < count ? shard : spreads ? Number.parseInt(copy.slice(0, 8), 16) % count : 0;
  const placed = blobs.map((blob) => ({ ...blob, shard: shardFor(blob.shard, blob.copy) }));
  const origins = new Map(blobs.map(({ copy, shard }) => [copy, shard]));
  const id = restoredDirectoryId({ shards: count, timeMs, clusterId: backup.clusterId });
  const first = changed(part, (keyspace) => {
    keyspace.shard = ShardState.restored(number, id, claims);
    if (number > 0) keyspace.spaces.clear();
    placeBlobs(objectsOf(keyspace), number, placed);
  });
  return {
    timeMs,
    first,
    readChunk: chunkReader(archives, origins, piece),
    further: readers(archives, further, load),
  };
}

/** The clients of blocked commands are gone, and so is the rest of an unfinished entry. A restored BLPOP would take an element. */
export function changed(part: Part, change?: (keyspace: Keyspace) => void): Part {
  const keyspace = part.state.fork();
  for (const waiter of [...keyspace.waiters.all()]) keyspace.removeWaiter(waiter);
  keyspace.parts = [];
  change?.(keyspace);
  return { ...part, state: new StateMachine(keyspace) };
}

/** The slots of each new shard. If the number of shards stays the same, so do their slots. */
function slotsByShard(
  pieces: readonly Piece[],
  count: number,
): { readonly slots: readonly (readonly SlotRange[])[]; readonly isKept: boolean } {
  const old = [...new Set(pieces.map(({ shard }) => shard))].map((number) =>
    joinRanges(pieces.filter(({ shard }) => shard === number).flatMap(({ slots }) => slots)),
  );
  if (old.length === count && pieces.every(({ shard }) => shard < count) && old.every((slots) => slots.length > 0))
    return { slots: old, isKept: true };
  // In this order, a new shard needs as few old ones as possible.
  const ordered = old.flat().flatMap(({ first, last }) => Array.from({ length: last - first + 1 }, (_, at) => first + at));
  const startOf = (shard: number): number => Math.floor((shard * ordered.length) / count);
  const slots = Array.from({ length: count }, (_, shard) =>
    joinRanges(ordered.slice(startOf(shard), startOf(shard + 1)).map((slot) => ({ first: slot, last: slot }))),
  );
  return { slots, isKept: false };
}

/** Separate functions, because a closure next to the first part would keep its data in memory. */
export function chunkReader(archives: ShardArchives, origins: ReadonlyMap<string, number>, own: Piece): ShardData['readChunk'] {
  return (chunk) => archives.readChunk(origins.get(chunk.blob) ?? own.shard, chunk, own);
}

/** Only the keys of each piece. */
export function readers(archives: ShardArchives, pieces: readonly SourcedPiece[], load: LoadBackup): ShardData['further'] {
  const dropSpaces = (keyspace: Keyspace): void => keyspace.spaces.clear();
  return pieces.map((piece) => async () => changed(await archives.read(piece, load), dropSpaces));
}

function objectsOf({ spaces, nowMs }: Keyspace): SpaceWriter {
  const table: SpaceWriter['table'] = (name) => spaces.table('objects', name);
  return {
    bytes: 0,
    table,
    timeMs: nowMs,
    hasRoom: () => true,
    isShardOpen: () => true,
    isAnswered: false,
  };
}
