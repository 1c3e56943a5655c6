/**
 * What shard 0 knows about content in other shards (rule S26). Such a copy starts as an intent, may then be the location of a blob, and
 * ends in the list of drops. Its shard counts as used until it has confirmed the drop.
 */
import type { SpaceView, SpaceWriter } from '../../../base/space.ts';
import { deleteRow, rowOf, rowsOf, setRow, shardKey } from './records.ts';
import type { Blob, Content, Location } from './records.ts';

/** Undefined if shard 0 stores the blob under its own ID, or if the blob doesn't exist. */
export function locationOfBlob(view: SpaceView, id: string): Location | undefined {
  const row = rowOf(view, 'locations', id);
  return row && { shard: row[2], copy: row[3] };
}

/** Adds the locations, so that a download can finish after its object was deleted. */
export function withLocations(view: SpaceView, content: Content): Content {
  if (typeof content === 'string' || view.table('locations').size === 0) return content;
  return content.map((extent) => ({ ...extent, location: locationOfBlob(view, extent.id) }));
}

/** The other shards that may have content, with their number of intents, blobs and drops. */
export function usedShards(view: SpaceView): ReadonlyMap<number, number> {
  return new Map([...rowsOf(view, 'shards')].map(([key, copies]) => [Number(key), copies]));
}

export function hasContentElsewhere(view: SpaceView): boolean {
  return view.table('located').size > 0;
}

/** The blobs in another shard, after this ID or ''. Don't change the tables during the iteration. */
export function* blobsInShard(view: SpaceView, shard: number, after: string): Generator<Blob, void, undefined> {
  const prefix = shardKey(shard);
  for (const [key, size] of rowsOf(view, 'located', prefix, `${prefix}${after}\0`)) yield { id: key.slice(prefix.length), size };
}

/** The copies that `shard` must drop. Don't change the tables during the iteration. */
export function* dropsOf(view: SpaceView, shard: number): Generator<string, void, undefined> {
  const prefix = shardKey(shard);
  for (const [key] of rowsOf(view, 'drops', prefix)) yield key.slice(prefix.length);
}

export function countCopies(space: SpaceWriter, shard: number, added: 1 | -1): void {
  const copies = (rowOf(space, 'shards', shardKey(shard)) ?? 0) + added;
  if (copies > 0) setRow(space, 'shards', shardKey(shard), copies);
  else deleteRow(space, 'shards', shardKey(shard));
}

export function setLocation(space: SpaceWriter, { id, size }: Blob, references: number, { shard, copy }: Location): void {
  setRow(space, 'locations', id, [size, references, shard, copy]);
  if (shard !== 0) setRow(space, 'located', shardKey(shard) + id, size);
}

export function deleteLocation(space: SpaceWriter, id: string, { shard }: Location): void {
  deleteRow(space, 'locations', id);
  deleteRow(space, 'located', shardKey(shard) + id);
}

export function addDrop(space: SpaceWriter, { shard, copy }: Location): void {
  setRow(space, 'drops', shardKey(shard) + copy, space.timeMs);
}

/** A repeated confirmation has no effect. */
export function confirmDrops(space: SpaceWriter, shard: number, copies: readonly string[]): void {
  for (const copy of copies) {
    if (rowOf(space, 'drops', shardKey(shard) + copy) === undefined) continue;
    deleteRow(space, 'drops', shardKey(shard) + copy);
    countCopies(space, shard, -1);
  }
}
