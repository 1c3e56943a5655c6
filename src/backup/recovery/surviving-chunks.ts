/**
 * The content of objects in a recovery. The member with the best log may lack chunks that another survivor has, so it collects them before
 * the others are replaced. Its own files stay where they are: the new member inherits and verifies them (rule S26).
 */
import { allBlocks, ChunkError, chunksOf } from '../../interfaces/s3/chunks/blocks.ts';
import type { Block, Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import { ChunkStore, COLLECTED_FOLDER } from '../../interfaces/s3/chunks/chunk-store.ts';
import type { ReadOnlyChunkStore } from '../../interfaces/s3/chunks/chunk-store.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { holdersOf } from '../../interfaces/s3/objects/blobs.ts';
import { blobPages, ownersOf, ownerText } from '../../interfaces/s3/objects/contents.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { SpaceView } from '../../base/space.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { writeDurably } from '../../replication/log/durable-file.ts';

/** A file in the data folder that lists all lost objects, one per line. */
export const LOST_OBJECTS_FILE = 'lost-objects.txt';
const LOST_NAMES_MAX = 20;

/** Reads a chunk from another survivor. @throws ChunkError */
export type ChunkSource = (chunk: Chunk) => AsyncIterable<Block>;

export interface RecoveredObjects {
  /** Including the lost ones. */
  readonly objects: number;
  readonly copiedChunks: number;
  /** Objects and multipart uploads with a chunk that no survivor has. */
  readonly lost: number;
  /** The names of the first `LOST_NAMES_MAX` lost objects. */
  readonly lostNames: readonly string[];
}

export interface CollectParts {
  readonly disk: Disk;
  readonly clusterId: string;
  readonly state: StateMachine;
  readonly sources: readonly ChunkSource[];
  readonly reserveBytes: number;
  /** The member whose folder this is. Its files are verified unless the state lists it as their holder. */
  readonly memberId: string;
  /** Verifies all files. This reads every chunk, which takes too long for an admin call. */
  readonly verifiesChunks?: boolean | undefined;
}

/** @throws DiskError */
export async function folderSource(disk: Disk, clusterId: string): Promise<ChunkSource> {
  const store = await ChunkStore.inspect(disk, clusterId);
  return (chunk) => store.read(chunk, allBlocks(chunk));
}

/** The chunks of the state that have no file in this data folder, or no intact one if `verifies` selects their blob. @throws DiskError */
export async function* missingChunks(
  disk: Disk,
  clusterId: string,
  state: StateMachine,
  verifies: (blob: string) => boolean = () => false,
): AsyncGenerator<Chunk, void, undefined> {
  let store: ReadOnlyChunkStore | undefined;
  for (const blobs of blobPages(state.spaces.view('objects'))) {
    store ??= await ChunkStore.inspect(disk, clusterId);
    for (const chunk of blobs.flatMap(chunksOf))
      if (verifies(chunk.blob) ? (await store.damageOf(chunk)) !== null : !(await store.hasFile(chunk))) yield chunk;
  }
}

/** Only adds files. Undefined if the cluster has never had a bucket. @throws DiskError */
export async function collectChunks(parts: CollectParts): Promise<Result<RecoveredObjects | undefined, string>> {
  const { disk, clusterId, state, sources, reserveBytes } = parts;
  const view = state.spaces.view('objects');
  if (view.bytes === 0) return succeed(undefined);
  const store = await ChunkStore.open({ disk, clusterId, memberId: COLLECTED_FOLDER, reserveBytes: () => reserveBytes });
  const lostBlobs = new Set<string>();
  let copiedChunks = 0;
  const verifies = (blob: string): boolean => parts.verifiesChunks === true || !holdersOf(view, blob)?.includes(parts.memberId);
  for await (const chunk of missingChunks(disk, clusterId, state, verifies)) {
    const outcome = await copyFromAny(store, chunk, sources);
    if (outcome === 'disk-full') return refuse('the volume has no room for the chunks that only other members have: enlarge it');
    if (outcome instanceof ChunkError)
      return refuse(`a survivor may have a missing chunk, but ${outcome.message}; try again, or stop it to recover without it`);
    if (outcome === 'copied') copiedChunks += 1;
    else lostBlobs.add(chunk.blob);
  }
  const names = lostBlobs.size === 0 ? [] : namesOf(view, lostBlobs);
  if (names.length === 0) await disk.remove(LOST_OBJECTS_FILE);
  else await writeDurably(disk, '', LOST_OBJECTS_FILE, Buffer.from(`${names.join('\n')}\n`));
  const objects = view.table('objects').size;
  return succeed({ objects, copiedChunks, lost: names.length, lostNames: names.slice(0, LOST_NAMES_MAX) });
}

/** Only shard 0 has buckets and names. In the other shards, this lists the blobs. */
function namesOf(view: SpaceView, blobs: ReadonlySet<string>): readonly string[] {
  if (view.table('buckets').size > 0) return ownersOf(view, (id) => blobs.has(id)).map(ownerText);
  return [...blobs].map((id) => `blob ${id} (S3 listings show its objects with the storage class LOST)`);
}

/** Returns the error of a survivor that didn't answer, unless another one has the chunk. */
async function copyFromAny(
  store: ChunkStore,
  chunk: Chunk,
  sources: readonly ChunkSource[],
): Promise<'copied' | 'lost' | 'disk-full' | ChunkError> {
  let unanswered: ChunkError | undefined;
  for (const source of sources) {
    try {
      await store.write(chunk, source(chunk));
      return 'copied';
    } catch (error) {
      if (!(error instanceof ChunkError)) throw error;
      if (error.code === 'disk-full') return 'disk-full';
      if (error.code === 'unreachable') unanswered = error;
    }
  }
  return unanswered ?? 'lost';
}
