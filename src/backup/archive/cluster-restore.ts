/**
 * Restores the archive of a cluster with any number of shards into any number of shards. A new shard gets its keys as a sequence of
 * parts, each from one old shard, so that only one of them is in memory at a time.
 */
import { restoredDirectoryId } from '../../api/shards.ts';
import { present } from '../../base/assert.ts';
import { ALL_SLOTS, countSlots, joinRanges, slotsText, slotsWithout } from '../../base/slots.ts';
import type { SlotClaim, SlotRange } from '../../base/slots.ts';
import type { SpaceWriter } from '../../base/space.ts';
import { CATALOG } from '../../catalog.ts';
import { nameOf } from '../../s3/chunks/blocks.ts';
import type { Chunk } from '../../s3/chunks/blocks.ts';
import { hasContentElsewhere } from '../../s3/objects/locations.ts';
import { locatedBlobs, placeBlobs } from '../../s3/objects/relocation.ts';
import type { Keyspace } from '../../store/keyspace.ts';
import { ShardState } from '../../store/shard/shard-state.ts';
import { keyspaceChunks, KeyspaceReader } from '../../store/snapshot.ts';
import { Spaces } from '../../store/spaces/spaces.ts';
import { StateMachine } from '../../store/state-machine.ts';
import type { Archive, LockedBackup } from './archive.ts';
import { Cuts, historiesOf, holdingsOf } from './cut.ts';
import type { Piece } from './cut.ts';
import { covers } from './periods.ts';
import type { Replay } from './replay.ts';
import { applyLog, chooseBackup, dataOf, NOT_ALL_SHARDS, replayOf, restore } from './restore.ts';
import type { RestoreProgress, RestoreTarget } from './restore.ts';
import { endOf } from './shard-ledger.ts';
import { commonSlots } from './shard-summary.ts';
import type { Summary } from './shard-summary.ts';
import { ArchiveDamagedError } from './store.ts';
import { folderOf, periodsOf, timeText } from './timeline.ts';
import type { Manifest } from './timeline.ts';
import type { Part, ShardData } from './transfer.ts';

/** A restore of everything fails if it would drop more than this of one shard's archive, besides two intervals between uploads. */
const DROPPED_MS_MAX = 60_000;

/** A consistent state of a whole cluster. */
export interface Cut {
  /** The backup of shard 0 that identifies the cluster. */
  readonly backup: Manifest;
  readonly timeMs: number;
  /** The first one is shard 0, with the names of objects and the keys of etcd. */
  readonly pieces: readonly Piece[];
  readonly hasContentElsewhere: boolean;
  /** Empty if the cluster had not had several shards by then. */
  readonly summaries: readonly Summary[];
  /** Above all epochs in the archive, which a cluster that is restored in place continues. 1 if there are none. */
  readonly epoch: number;
}

/** Fails rather than leave out a shard. */
export async function findCut(archive: Archive, target: RestoreTarget): Promise<Cut> {
  const locked: LockedBackup[] = [];
  await archive.refresh(target.clusterId, (backup) => locked.push(backup));
  const backup = await chooseOrExplain(archive, target, locked);
  const summaries = await archive.readSummaries(backup.clusterId);
  const cuts = new Cuts(summaries);
  const namedMs = target.backup === undefined ? target.timeMs : (backup.whole ?? backup).timeMs;
  const timeMs =
    namedMs ??
    (summaries.length > 0 ? latestMs(archive, summaries, cuts) : periodsOf(archive.timeline(folderOf(backup))).at(-1)?.toMs) ??
    0;
  const pieces = cuts.piecesAt(timeMs);
  const epoch = summaries.length === 0 ? 1 : (holdingsOf(summaries)[0]?.epoch ?? 0) + 2;
  if (pieces) return { backup, timeMs, pieces, summaries, epoch, hasContentElsewhere: cuts.hasContentAt(timeMs) };
  // The state itself shows whether shard 0 was alone before its summary begins.
  if (historiesOf(summaries, 0).some(({ periods }) => (periods[0]?.fromMs ?? Infinity) <= timeMs))
    throw cannotRestore(archive, summaries, cuts, timeMs);
  const whole = { shard: 0, folder: folderOf(backup), slots: [ALL_SLOTS], timeMs, lastIndex: null };
  return { backup, timeMs, pieces: [whole], summaries: [], epoch, hasContentElsewhere: false };
}

/** The times that shard 0 covers say nothing about the cluster, so the error for a time must not name them. */
async function chooseOrExplain(archive: Archive, target: RestoreTarget, locked: readonly LockedBackup[]): Promise<Manifest> {
  const { timeMs } = target;
  if (timeMs !== undefined && locked.length === 0 && !covers(archive.timelines.flatMap(periodsOf), timeMs)) {
    const backups = archive.timelines.flatMap((timeline) => timeline.backups);
    const newest = backups.sort((left, right) => right.verifiedAtMs - left.verifiedAtMs)[0];
    const summaries = newest ? await archive.readSummaries(newest.clusterId) : [];
    if (summaries.length > 0) throw cannotRestore(archive, summaries, new Cuts(summaries), timeMs);
  }
  return chooseBackup(archive, target, locked);
}

function latestMs(archive: Archive, summaries: readonly Summary[], cuts: Cuts): number {
  const timeMs = cuts.periods.at(-1)?.toMs;
  const newestMs = Math.max(...summaries.map(endOf));
  if (timeMs === undefined)
    throw cannotRestore(
      archive,
      summaries,
      cuts,
      Math.min(...summaries.filter(({ number }) => number === 0).map(endOf), newestMs),
    );
  const shard = cuts.lackingShardAt(timeMs + 1);
  const droppedMsMax = DROPPED_MS_MAX + 2 * Math.max(...summaries.map(({ logIntervalMs }) => logIntervalMs));
  if (newestMs - timeMs <= droppedMsMax && summaries.some(({ number }) => number === shard)) return timeMs;
  throw new Error(
    `cannot restore the writes after ${timeText(timeMs)}: ${lackText(archive, summaries, shard)}; to restore all shards without them, set restoreFrom.time (--time)`,
  );
}

function lackText({ location }: Archive, summaries: readonly Summary[], shard: number | null): string {
  if (shard === null) return 'no archived shard has some of the slots';
  if (summaries.some(({ number }) => number === shard)) return `the archive of shard ${shard} does not cover that time`;
  return `shard ${shard} is missing in ${location}`;
}

function cannotRestore(archive: Archive, summaries: readonly Summary[], cuts: Cuts, timeMs: number): Error {
  const periods = cuts.periods.map(({ fromMs, toMs }) => `${timeText(fromMs)} to ${timeText(toMs)}`);
  const advice =
    periods.length === 0 ? 'no time has all shards' : `restoreFrom.time (--time) must be within ${periods.join(', ')}`;
  return new Error(
    `cannot restore to ${timeText(timeMs)}: ${lackText(archive, summaries, cuts.lackingShardAt(timeMs))}; ${advice}`,
  );
}

/** The archives of the shards of one cluster. Each is listed when it is first needed. */
export class ShardArchives {
  readonly #whole: Archive;
  readonly #clusterId: string;
  readonly #summaries: readonly Summary[];
  readonly #opened = new Map<string, Promise<Archive>>();

  /** @param whole already listed */
  constructor(whole: Archive, clusterId: string, summaries: readonly Summary[]) {
    this.#whole = whole;
    this.#clusterId = clusterId;
    this.#summaries = summaries;
  }

  /** Returns a state that has all slots of the piece. */
  async replay({ shard, folder, slots, timeMs, lastIndex }: Piece): Promise<Replay> {
    const archive = await this.#open(folder);
    const timeline = archive.timeline(folder);
    const backup = timeline.backups.findLast((manifest) => manifest.timeMs <= timeMs);
    if (!backup || !covers(periodsOf(timeline), timeMs))
      throw new Error(
        `cannot restore shard ${shard} to ${timeText(timeMs)}: files or keys are missing for ${archive.location}/${folder}`,
      );
    const replay = await replayOf(archive, backup);
    await applyLog(replay, timeline, lastIndex === null ? timeMs : Infinity, lastIndex ?? Infinity);
    const owned = replay.state.shard?.owned ?? (shard === 0 ? [ALL_SLOTS] : []);
    if (this.#summaries.length === 0 && (replay.state.shard?.isSharded === true || hasContentElsewhere(replay.objects)))
      throw new Error(NOT_ALL_SHARDS);
    if (slotsWithout(slots, owned).length > 0 || replay.index !== (lastIndex ?? replay.index))
      throw new ArchiveDamagedError(folder, `shard ${shard} lacks slots ${slotsText(slots)} at ${timeText(timeMs)}`);
    return replay;
  }

  /** Only the keys of the piece. */
  async keysOf(piece: Piece): Promise<Part> {
    return partOf(await this.replay(piece), piece.slots, (keyspace) => {
      keyspace.spaces = new Spaces();
    });
  }

  /** @param own tried first. Chunks never change, so any timeline of the shard will do. @throws ArchiveDamagedError */
  async readChunk(shard: number, chunk: Chunk, own: Piece): Promise<Buffer> {
    const folders = historiesOf(this.#summaries, shard).map(({ folder }) => folder);
    for (const folder of own.shard === shard ? [own.folder, ...folders] : folders) {
      const { chunks } = await this.#open(folder);
      if (chunks.has(folder, chunk)) return chunks.read(folder, chunk);
    }
    throw new ArchiveDamagedError(`chunk ${nameOf(chunk)} of shard ${shard}`, 'it is missing');
  }

  async #open(folder: string): Promise<Archive> {
    const [clusterId = ''] = folder.split('/');
    if (clusterId === this.#clusterId) return this.#whole;
    const archive = this.#whole.shardsOf(this.#clusterId);
    const opening = this.#opened.get(clusterId) ?? archive.refresh(clusterId, () => undefined).then(() => archive);
    this.#opened.set(clusterId, opening);
    // The next attempt lists it again.
    opening.catch(() => this.#opened.delete(clusterId));
    return opening;
  }
}

/** The clients of blocked commands are gone, and so is the rest of an unfinished entry. */
export function partOf({ state, index }: Replay, slots: readonly SlotRange[], change: (keyspace: Keyspace) => void): Part {
  const keyspace = state.frozenKeys();
  for (const waiter of [...keyspace.waiters.all()]) keyspace.removeWaiter(waiter);
  keyspace.parts = [];
  change(keyspace);
  return { state: new StateMachine(keyspace), index, slots };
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

/** What a new shard gets, also if the old cluster had only one. @param cut that of `target` */
export async function newShardData(
  archive: Archive,
  cut: Cut,
  target: RestoreTarget,
  { number, count }: { readonly number: number; readonly count: number },
  progress?: RestoreProgress,
): Promise<ShardData & { readonly timeMs: number }> {
  if (count > 1 || cut.epoch > 1) return { ...(await shardDataOf(archive, cut, number, count)), timeMs: cut.timeMs };
  const replay = await restore(archive, target, progress);
  return { ...dataOf(archive, replay), timeMs: replay.throughMs };
}

/** What shard `number` of `count` new ones gets. All of them come to the same owners, without coordination. */
export async function shardDataOf(archive: Archive, cut: Cut, number: number, count: number): Promise<ShardData> {
  const { backup, timeMs, summaries } = cut;
  const archives = new ShardArchives(archive, backup.clusterId, summaries);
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
  const replay = await archives.replay(piece);
  // Without content in other shards, only some new shards read the names. So all content stays in shard 0, unless all of them do.
  const spreads = cut.hasContentElsewhere || cut.pieces.length === 1;
  const blobs = piece.shard === 0 && (spreads || number === 0) ? locatedBlobs(replay.objects) : [];
  const shardFor = (shard: number, copy: string): number =>
    isKept && shard < count ? shard : spreads ? Number.parseInt(copy.slice(0, 8), 16) % count : 0;
  const placed = blobs.map((blob) => ({ ...blob, shard: shardFor(blob.shard, blob.copy) }));
  const origins = new Map(blobs.map(({ copy, shard }) => [copy, shard]));
  const id = restoredDirectoryId({ shards: count, timeMs, clusterId: backup.clusterId });
  const first = partOf(replay, piece.slots, (keyspace) => {
    keyspace.shard = ShardState.restored(number, id, claims);
    if (number > 0) keyspace.spaces = new Spaces();
    placeBlobs(objectsOf(keyspace), number, placed);
  });
  return {
    first,
    readChunk: chunkReader(archives, origins, piece),
    further: readers(archives, further),
  };
}

/** Separate functions, because a closure next to the replay would keep its data in memory. */
export function chunkReader(archives: ShardArchives, origins: ReadonlyMap<string, number>, own: Piece): ShardData['readChunk'] {
  return (chunk) => archives.readChunk(origins.get(chunk.blob) ?? own.shard, chunk, own);
}

export function readers(archives: ShardArchives, pieces: readonly Piece[]): ShardData['further'] {
  return pieces.map((piece) => () => archives.keysOf(piece));
}

function objectsOf({ spaces, nowMs }: Keyspace): SpaceWriter {
  const table: SpaceWriter['table'] = (name) => spaces.table('objects', name);
  return {
    bytes: 0,
    table,
    timeMs: nowMs,
    hasRoom: () => true,
    copiedBytesMax: Infinity,
    isShardOpen: () => true,
    isAnswered: false,
  };
}

export type WholeState = Pick<Replay, 'state' | 'index' | 'throughMs' | 'backup'>;

/** The keys of all shards as the state of one. It needs memory for all of them. */
export async function restoreWhole(archive: Archive, target: RestoreTarget): Promise<WholeState> {
  const cut = await findCut(archive, target);
  if (cut.summaries.length === 0) return restore(archive, target);
  const { first, further } = await shardDataOf(archive, cut, 0, 1);
  const reader = new KeyspaceReader(CATALOG, true);
  const add = ({ state, slots }: Part): void => {
    for (const chunk of keyspaceChunks(state.frozenKeys(), true, slots)) reader.push(chunk);
  };
  add(first);
  for (const read of further) add(await read());
  return { state: new StateMachine(reader.finish()), index: first.index, throughMs: cut.timeMs, backup: cut.backup };
}
