/** Finds out whether the content of objects has enough copies, in whichever shard it is. */
import { lackingCopies, redundancyOf } from '../objects/copies.ts';
import type { Redundancy } from '../objects/copies.ts';
import { locationOfBlob } from '../objects/locations.ts';
import { blobsIn, contentIn, rowOf } from '../objects/records.ts';
import type { Blob, Location } from '../objects/records.ts';
import { mapConcurrently } from '../../../base/semaphore.ts';
import type { SpaceView } from '../../../base/space.ts';
import type { ChunkCopies } from './chunk-copies.ts';

const SHARDS_AT_ONCE_MAX = 32;
/** Rows that are checked in one turn: about 4,000 blobs. A whole page can have millions, which would stall the member and fill its heap. */
const BATCH_BYTES_MAX = 256 * 1024;

interface ObjectRow {
  readonly value: Buffer;
}

/** What shard 0 knows about an object. */
interface KnownRedundancy {
  /** Of the blobs that shard 0 stores. */
  readonly here: Redundancy;
  readonly elsewhere: readonly (Location & { readonly id: string })[];
}

/** False if shard 0 has all content, and all chunks have enough copies. Also on a standby, whose state doesn't count its copies. */
export function mayLackCopies({ space }: ChunkCopies, view: SpaceView): boolean {
  if (space.isStandby) return false;
  return view.table('shards').size > 0 || lackingCopies(view, space.voterIds) > 0;
}

/** For each row of an object. @throws ObjectsError */
export async function redundanciesOf(copies: ChunkCopies, rows: readonly ObjectRow[]): Promise<readonly Redundancy[]> {
  const found: Redundancy[] = [];
  const silent = new Set<number>();
  for (const batch of batchesOf(rows)) {
    if (found.length > 0) await new Promise<void>((resolve) => copies.clock.schedule(0, resolve));
    const known = await copies.space.read((view) =>
      batch.map((row) => knownRedundancy(copies, view, blobsIn(contentIn(row.value)))),
    );
    found.push(...(await withOtherShards(copies, known, silent)));
  }
  return found;
}

/** @throws ObjectsError */
export async function isAnyLost(copies: ChunkCopies, blobs: readonly Blob[]): Promise<boolean> {
  const known = await copies.space.read((view) => knownRedundancy(copies, view, blobs));
  return (await withOtherShards(copies, [known], new Set())).includes('lost');
}

function* batchesOf(rows: readonly ObjectRow[]): Generator<readonly ObjectRow[], void, undefined> {
  let [start, bytes] = [0, 0];
  for (const [at, { value }] of rows.entries()) {
    bytes += value.length;
    if (bytes < BATCH_BYTES_MAX && at + 1 < rows.length) continue;
    yield rows.slice(start, at + 1);
    [start, bytes] = [at + 1, 0];
  }
}

function knownRedundancy({ space, isSearching }: ChunkCopies, view: SpaceView, content: readonly Blob[]): KnownRedundancy {
  const blobs = content.map(({ id }) => ({ id, ...(locationOfBlob(view, id) ?? { shard: 0, copy: id }) }));
  // A blob that was deleted since the listing began isn't lost.
  const own = blobs.filter(({ shard, copy }) => shard === 0 && rowOf(view, 'blobs', copy)).map(({ copy }) => ({ id: copy }));
  const here = redundancyOf(view, own, space.voterIds, space.memberIds);
  return { here: here === 'lost' && isSearching ? 'reduced' : here, elsewhere: blobs.filter(({ shard }) => shard !== 0) };
}

/** Asks the other shards about their blobs. Each object gets the worst result of its blobs. */
async function withOtherShards(
  copies: ChunkCopies,
  objects: readonly KnownRedundancy[],
  silent: Set<number>,
): Promise<readonly Redundancy[]> {
  const byShard = new Map<number, Set<string>>();
  for (const { shard, copy } of objects.flatMap(({ elsewhere }) => elsewhere))
    byShard.set(shard, (byShard.get(shard) ?? new Set<string>()).add(copy));
  const answers = await mapConcurrently([...byShard], SHARDS_AT_ONCE_MAX, ([shard, ids]) =>
    copies.shards.lackingIn(shard, [...ids], silent),
  );
  const lacking = new Map(answers.flatMap((answer) => [...answer]));
  // A copy that was dropped since the listing began isn't lost: its blob has moved, or was deleted.
  const current = [...lacking.values()].includes('lost')
    ? await copies.space.read(
        (view) =>
          new Set(objects.flatMap(({ elsewhere }) => elsewhere.flatMap(({ id }) => locationOfBlob(view, id)?.copy ?? []))),
      )
    : null;
  return objects.map(({ here, elsewhere }) => {
    const all = [here, ...elsewhere.filter(({ copy }) => current?.has(copy) ?? true).map(({ copy }) => lacking.get(copy))];
    return (['lost', 'reduced'] as const).find((redundancy) => all.includes(redundancy)) ?? 'full';
  });
}
