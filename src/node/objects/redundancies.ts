/** Finds out whether the content of objects has enough copies, in whichever shard it is. */
import { lackingCopies, redundancyOf } from '../../objects/copies.ts';
import type { Redundancy } from '../../objects/copies.ts';
import { locationOfBlob } from '../../objects/locations.ts';
import { blobsIn, contentIn } from '../../objects/records.ts';
import type { Location } from '../../objects/records.ts';
import { mapConcurrently } from '../../shared/semaphore.ts';
import type { SpaceView } from '../../shared/space.ts';
import type { ChunkCopies } from './chunk-copies.ts';

const SHARDS_AT_ONCE_MAX = 32;

/** What shard 0 knows about an object. */
export interface KnownRedundancy {
  /** Of the blobs that shard 0 stores. */
  readonly here: Redundancy;
  readonly elsewhere: readonly (Location & { readonly id: string })[];
}

/** For each row of an object; empty if shard 0 has all content, and all chunks have enough copies. */
export function knownRedundancies(
  { space, isSearching }: ChunkCopies,
  view: SpaceView,
  rows: readonly { readonly value: Buffer }[],
): readonly KnownRedundancy[] {
  const { voterIds, memberIds } = space;
  if (lackingCopies(view, voterIds) === 0 && view.table('shards').size === 0) return [];
  return rows.map(({ value }) => {
    const blobs = blobsIn(contentIn(value)).map(({ id }) => ({ id, ...(locationOfBlob(view, id) ?? { shard: 0, copy: id }) }));
    const own = blobs.filter(({ shard }) => shard === 0).map(({ copy }) => ({ id: copy }));
    const here = redundancyOf(view, own, voterIds, memberIds);
    return {
      here: here === 'lost' && isSearching ? 'reduced' : here,
      elsewhere: blobs.filter(({ shard }) => shard !== 0),
    };
  });
}

/** Asks the other shards about their blobs. Each object gets the worst result of its blobs. */
export async function redundanciesOf(copies: ChunkCopies, objects: readonly KnownRedundancy[]): Promise<readonly Redundancy[]> {
  const byShard = new Map<number, Set<string>>();
  for (const { shard, copy } of objects.flatMap(({ elsewhere }) => elsewhere))
    byShard.set(shard, (byShard.get(shard) ?? new Set<string>()).add(copy));
  const answers = await mapConcurrently([...byShard], SHARDS_AT_ONCE_MAX, ([shard, ids]) =>
    copies.shards.lackingIn(shard, [...ids]),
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
