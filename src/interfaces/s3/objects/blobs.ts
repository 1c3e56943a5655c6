/**
 * A blob starts as an intent, may then be stored, and ends as garbage. It is in exactly one of these tables and never moves back. Members
 * delete a chunk only if the garbage names it, never because it is missing from a list (rule S26). For content in another shard, a
 * location and a drop take the place of the last two steps (locations.ts).
 */
import { createHash } from 'node:crypto';
import { present } from '../../../base/assert.ts';
import type { SpaceView, SpaceWriter } from '../../../base/space.ts';
import { countCopies, deleteLocation, addDrop, locationOfBlob, setLocation } from './locations.ts';
import type { OperationOf, Rejection, WrittenBlob } from './operations.ts';
import { chunkCount, deleteRow, firstOf, rowOf, rowsOf, sequenceKey, setRow } from './records.ts';
import type { Blob } from './records.ts';

/** An intent becomes garbage unless it is renewed within this time. */
export const INTENT_MS = 300_000;
/** For this long after the archiver has asked for it, the members keep garbage that it may need. */
export const KEEP_GARBAGE_MS = 3_600_000;
/** Rows of garbage that one operation drops. It exceeds what a member deletes between two reports, so the list shrinks. */
const TRIMMED_MAX = 1024;
export const GROUP_KEY_LENGTH = 16;

export function epochOf(view: SpaceView): number {
  return rowOf(view, 'counters', 'epoch') ?? 0;
}

/** Null unless the blob is stored. */
export function holdersOf(view: SpaceView, id: string): readonly string[] | null {
  const blob = rowOf(view, 'blobs', id);
  return blob ? present(rowOf(view, 'groups', blob[2]), 'every blob has a group').holders : null;
}

export function begin(space: SpaceWriter, { id, size, shard }: OperationOf<'begin' | 'reserve'>): Rejection | null {
  if (rowOf(space, 'intents', id) || rowOf(space, 'blobs', id) || rowOf(space, 'locations', id)) return 'malformed';
  if (shard !== undefined && !space.isShardOpen(shard)) return 'changed';
  setRow(space, 'intents', id, { size, expiresMs: space.timeMs + INTENT_MS, shard });
  if (shard !== undefined) countCopies(space, shard, 1);
  return null;
}

export function renew(space: SpaceWriter, id: string): Rejection | null {
  const intent = rowOf(space, 'intents', id);
  if (!intent) return 'no-intent';
  setRow(space, 'intents', id, { ...intent, expiresMs: space.timeMs + INTENT_MS });
  return null;
}

/** Has no effect on a stored blob, so it is safe after a write with an unknown outcome. */
export function abandon(space: SpaceWriter, id: string): void {
  const intent = rowOf(space, 'intents', id);
  if (!intent) return;
  deleteRow(space, 'intents', id);
  if (intent.shard === undefined) discard(space, { id, size: intent.size });
  else addDrop(space, { shard: intent.shard, copy: id });
}

export function expire(space: SpaceWriter, ids: readonly string[]): void {
  for (const id of ids) if ((rowOf(space, 'intents', id)?.expiresMs ?? Infinity) <= space.timeMs) abandon(space, id);
}

/** Checks that the intent can still be stored. */
export function storable(view: SpaceView, { id, size, epoch }: WrittenBlob): Blob | Rejection {
  const intent = rowOf(view, 'intents', id);
  if (!intent) return 'no-intent';
  if (size !== undefined && size > intent.size) return 'malformed';
  return intent.shard !== undefined || epoch === epochOf(view) ? { id, size: size ?? intent.size } : 'old-epoch';
}

/** The blob has no references yet; the caller adds one. */
export function store(space: SpaceWriter, blob: Blob, holders: readonly string[]): void {
  const shard = rowOf(space, 'intents', blob.id)?.shard;
  deleteRow(space, 'intents', blob.id);
  if (shard === undefined) setRow(space, 'blobs', blob.id, [blob.size, 0, enterGroup(space, blob, holders)]);
  else setLocation(space, blob, 0, { shard, copy: blob.id });
}

/** Stores a blob that no object contains. Its one reference stands for a location in shard 0. */
export function keep(space: SpaceWriter, content: WrittenBlob): Rejection | null {
  const blob = storable(space, content);
  if (typeof blob === 'string') return blob;
  store(space, blob, content.holders);
  addReferences(space, [blob], 1);
  return null;
}

/** Undoes `keep`, or prevents it by abandoning the intent. A repeated drop has no effect. */
export function drop(space: SpaceWriter, ids: readonly string[]): void {
  for (const id of ids) {
    abandon(space, id);
    if (rowOf(space, 'blobs', id)) addReferences(space, [{ id }], -1);
  }
}

/** Gives a blob in another shard a new location, and lists the old copy as a drop. */
export function move(space: SpaceWriter, { id, from, content }: OperationOf<'move'>): Rejection | null {
  const [row, before] = [rowOf(space, 'locations', id), locationOfBlob(space, id)];
  if (!row || before?.copy !== from || before.shard === 0) return 'changed';
  const [[size, references], copy] = [row, storable(space, content)];
  if (typeof copy === 'string') return copy;
  if (copy.size !== size) return 'malformed';
  const shard = rowOf(space, 'intents', copy.id)?.shard ?? 0;
  if (shard === 0) keep(space, content);
  else deleteRow(space, 'intents', copy.id);
  deleteLocation(space, id, before);
  addDrop(space, before);
  setLocation(space, { id, size }, references, { shard, copy: copy.id });
  return null;
}

export function addReferences(space: SpaceWriter, blobs: readonly Pick<Blob, 'id'>[], added: 1 | -1): void {
  for (const { id } of blobs) {
    if (addToLocation(space, id, added)) continue;
    const [size, references, group] = present(rowOf(space, 'blobs', id), 'objects and parts contain only stored blobs');
    if (references + added > 0) {
      setRow(space, 'blobs', id, [size, references + added, group]);
      continue;
    }
    deleteRow(space, 'blobs', id);
    leaveGroup(space, { id, size }, group);
    discard(space, { id, size });
  }
}

/** False if the blob has no location. */
function addToLocation(space: SpaceWriter, id: string, added: 1 | -1): boolean {
  const row = rowOf(space, 'locations', id);
  if (!row) return false;
  const [size, references, shard, copy] = row;
  if (references + added > 0) {
    setRow(space, 'locations', id, [size, references + added, shard, copy]);
    return true;
  }
  deleteLocation(space, id, { shard, copy });
  if (shard === 0) drop(space, [copy]);
  else addDrop(space, { shard, copy });
  return true;
}

export function changeHolders(
  space: SpaceWriter,
  ids: readonly string[],
  change: (holders: readonly string[]) => readonly string[],
): void {
  for (const id of ids) {
    const [blob, holders] = [rowOf(space, 'blobs', id), holdersOf(space, id)];
    if (!blob || !holders) continue;
    const [size, references, group] = blob;
    leaveGroup(space, { id, size }, group);
    setRow(space, 'blobs', id, [size, references, enterGroup(space, { id, size }, change(holders))]);
  }
}

/** Garbage is dropped from the list once all members have deleted it. */
export function recordSweep(space: SpaceWriter, { member, through, members }: OperationOf<'swept'>): void {
  const sweptBy = (id: string): number => rowOf(space, 'swept', id) ?? 0;
  setRow(space, 'swept', member, Math.max(sweptBy(member), Math.min(through, rowOf(space, 'counters', 'garbage') ?? 0)));
  const last = sequenceKey(Math.min(...[member, ...members].map(sweptBy)));
  for (const [key] of firstOf(rowsOf(space, 'garbage'), TRIMMED_MAX)) if (key <= last) deleteRow(space, 'garbage', key);
  for (const [id] of firstOf(rowsOf(space, 'swept'), TRIMMED_MAX)) if (!members.includes(id)) deleteRow(space, 'swept', id);
}

export function keepGarbage(space: SpaceWriter, sinceMs: number): void {
  setRow(space, 'counters', 'kept-since', sinceMs);
  setRow(space, 'counters', 'kept-until', space.timeMs + KEEP_GARBAGE_MS);
}

/** The archiver doesn't need the blobs that became garbage by this log time. */
export function archivedThroughMs(view: SpaceView, nowMs: number): number {
  const isKept = nowMs < (rowOf(view, 'counters', 'kept-until') ?? 0);
  return isKept ? (rowOf(view, 'counters', 'kept-since') ?? 0) - 1 : Infinity;
}

function discard(space: SpaceWriter, { id, size }: Blob): void {
  const sequence = (rowOf(space, 'counters', 'garbage') ?? 0) + 1;
  setRow(space, 'counters', 'garbage', sequence);
  setRow(space, 'garbage', sequenceKey(sequence), { id, size, sinceMs: space.timeMs });
}

function enterGroup(space: SpaceWriter, { id, size }: Blob, members: readonly string[]): string {
  const holders = [...new Set(members)].sort();
  const key = createHash('sha256').update(holders.join()).digest('hex').slice(0, GROUP_KEY_LENGTH);
  const { blobs = 0, chunks = 0, bytes = 0 } = rowOf(space, 'groups', key) ?? {};
  setRow(space, 'groups', key, { holders, blobs: blobs + 1, chunks: chunks + chunkCount(size), bytes: bytes + size });
  setRow(space, 'placement', key + id, size);
  return key;
}

function leaveGroup(space: SpaceWriter, { id, size }: Blob, key: string): void {
  const { holders, blobs, chunks, bytes } = present(rowOf(space, 'groups', key), 'every blob has a group');
  if (blobs === 1) deleteRow(space, 'groups', key);
  else setRow(space, 'groups', key, { holders, blobs: blobs - 1, chunks: chunks - chunkCount(size), bytes: bytes - size });
  deleteRow(space, 'placement', key + id);
}
