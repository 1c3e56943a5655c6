/** Spreads the content of a restored cluster over its new shards. It rewrites whole tables, so it only runs while no member has the state. */
import type { SpaceView, SpaceWriter } from '../../../base/space.ts';
import { addReferences, store } from './blobs.ts';
import { countCopies, setLocation } from './locations.ts';
import { rowOf, rowsOf, setRow } from './records.ts';
import type { Blob, Location } from './records.ts';

export interface LocatedBlob extends Blob, Location {
  readonly references: number;
}

/** All that says where content is. No upload continues after a restore, and the new members have no garbage. */
const PLACEMENT_TABLES = [
  'intents',
  'blobs',
  'groups',
  'placement',
  'garbage',
  'swept',
  'locations',
  'located',
  'drops',
  'shards',
];

/** The blobs of all objects and parts, according to shard 0. */
export function locatedBlobs(view: SpaceView): readonly LocatedBlob[] {
  const located = [...rowsOf(view, 'locations')].map(([id, [size, references, shard, copy]]) => ({
    id,
    size,
    references,
    shard,
    copy,
  }));
  const copies = new Set(located.map(({ copy }) => copy));
  const own = [...rowsOf(view, 'blobs')].filter(([id]) => !copies.has(id));
  return [...located, ...own.map(([id, [size, references]]) => ({ id, size, references, shard: 0, copy: id }))];
}

/** Gives one shard its rows for these blobs. No member holds them yet. Each copy keeps its ID, which the checksums of its chunks include. */
export function placeBlobs(space: SpaceWriter, number: number, blobs: readonly LocatedBlob[]): void {
  for (const table of PLACEMENT_TABLES.map((name) => space.table(name)))
    for (const { key } of [...table.range(null, null, 0)]) table.delete(key);
  for (const blob of blobs) {
    const { id, size, references, shard, copy } = blob;
    if (shard === number) {
      store(space, { id: copy, size }, []);
      addReferences(space, [{ id: copy }], 1);
    }
    if (number > 0) continue;
    const own = rowOf(space, 'blobs', id);
    if (own) setRow(space, 'blobs', id, [size, references, own[2]]);
    else setLocation(space, blob, references, blob);
    if (shard > 0) countCopies(space, shard, 1);
  }
}
