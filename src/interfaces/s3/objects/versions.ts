/**
 * The versions of objects. The table `objects` has the latest version of each key, unless that is a delete marker. Markers and replaced
 * versions are in the table `versions`, newest first. Every version holds a reference to each of its blobs.
 */
import type { SpaceView, SpaceWriter } from '../../../base/space.ts';
import { addReferences } from './blobs.ts';
import {
  blobsIn,
  deleteRow,
  objectIn,
  objectKey,
  objectOf,
  objectRow,
  rowOf,
  SEPARATOR,
  sequenceKey,
  setRow,
} from './records.ts';
import type { ObjectHead, ObjectName, StoredObject, VersionName } from './records.ts';

/** The ID of the version that was written while versioning was off or suspended. */
export const NULL_VERSION = 'null';
export const VERSION_ID = /^(null|[0-9a-f]{14})$/;
/** The position of an object from before its bucket had versioning. */
const OLDEST = 'f'.repeat(14);
const POSITIONS_PER_MS = 1000;

export function versionIdOf({ versionId }: ObjectHead): string {
  return versionId ?? NULL_VERSION;
}

/** Newer versions of a key have lower positions. */
export function positionOf({ versionId, position }: ObjectHead): string {
  return versionId ?? position ?? OLDEST;
}

function versionKey(name: ObjectName, position: string): Buffer {
  return Buffer.from(objectKey(name) + SEPARATOR + position);
}

/** The number of rows of this key in the table `versions` that are newer than `head`; all of them without it. */
export function countVersions(view: SpaceView, name: ObjectName, head?: ObjectHead): number {
  const table = view.table('versions');
  return table.rankOf(versionKey(name, head ? positionOf(head) : '~')) - table.rankOf(versionKey(name, ''));
}

function newestInHistory(view: SpaceView, name: ObjectName): StoredObject | undefined {
  const [row] = view.table('versions').range(versionKey(name, ''), versionKey(name, '~'));
  return row && objectIn(row.value);
}

/** Without an ID, the latest version. The result may be a delete marker. */
export function versionOf(view: SpaceView, name: VersionName): StoredObject | undefined {
  const [current, { versionId }] = [objectOf(view, name), name];
  if (versionId === undefined) return current ?? newestInHistory(view, name);
  if (current && versionIdOf(current.head) === versionId) return current;
  const position = versionId === NULL_VERSION ? rowOf(view, 'null-versions', objectKey(name)) : versionId;
  const row = position === undefined ? undefined : view.table('versions').get(versionKey(name, position));
  const found = row && objectIn(row);
  return found && versionIdOf(found.head) === versionId ? found : undefined;
}

function isCurrentObject({ isMarker, replacedMs }: ObjectHead): boolean {
  return isMarker !== true && replacedMs === undefined;
}

/** Writes the row of a version, and leaves its references alone. */
export function setVersion(space: SpaceWriter, name: ObjectName, version: StoredObject): void {
  const { head } = version;
  if (isCurrentObject(head)) {
    space.table('objects').set(Buffer.from(objectKey(name)), objectRow(version));
    return;
  }
  space.table('versions').set(versionKey(name, positionOf(head)), objectRow(version));
  if (head.versionId === undefined) setRow(space, 'null-versions', objectKey(name), positionOf(head));
}

function unsetVersion(space: SpaceWriter, name: ObjectName, { head }: StoredObject): void {
  if (isCurrentObject(head)) {
    deleteRow(space, 'objects', objectKey(name));
    return;
  }
  space.table('versions').delete(versionKey(name, positionOf(head)));
  if (head.versionId === undefined) deleteRow(space, 'null-versions', objectKey(name));
}

/** Positions follow the log time, so a cluster that was restored to an earlier point doesn't reuse an ID. */
function nextPosition(space: SpaceWriter): string {
  const sequence = Math.max((rowOf(space, 'counters', 'version') ?? 0) + 1, Math.floor(space.timeMs) * POSITIONS_PER_MS);
  setRow(space, 'counters', 'version', sequence);
  return sequenceKey(Number.MAX_SAFE_INTEGER - sequence);
}

/** Makes `next` the latest version, and returns its head. Unless versioning is enabled, it replaces the null version. */
export function addVersion(
  space: SpaceWriter,
  { bucket, key }: ObjectName,
  next: StoredObject,
  versioning = rowOf(space, 'buckets', bucket)?.versioning,
): ObjectHead {
  const name = { bucket, key };
  const dropped = versioning === 'Enabled' ? undefined : versionOf(space, { ...name, versionId: NULL_VERSION });
  // The new references come first, because both versions may contain the same blobs.
  addReferences(space, blobsIn(next.content), 1);
  addReferences(space, blobsIn(dropped?.content), -1);
  if (versioning === undefined) {
    setVersion(space, name, next);
    return next.head;
  }
  if (dropped) unsetVersion(space, name, dropped);
  const latest = versionOf(space, name);
  if (latest && latest.head.replacedMs === undefined) {
    unsetVersion(space, name, latest);
    setVersion(space, name, { ...latest, head: { ...latest.head, replacedMs: space.timeMs } });
  }
  const position = nextPosition(space);
  const head = { ...next.head, ...(versioning === 'Enabled' ? { versionId: position } : { position }) };
  setVersion(space, name, { ...next, head });
  return head;
}

export function deleteMarker(modifiedMs: number): StoredObject {
  return { head: { headers: [], size: 0, etag: '', modifiedMs, isMarker: true }, content: '' };
}

/** Deletes a version permanently. If it was the latest version, the previous one becomes the latest. */
export function removeVersion(space: SpaceWriter, name: ObjectName, version: StoredObject): void {
  addReferences(space, blobsIn(version.content), -1);
  unsetVersion(space, name, version);
  const previous = version.head.replacedMs === undefined ? newestInHistory(space, name) : undefined;
  if (!previous) return;
  unsetVersion(space, name, previous);
  setVersion(space, name, { ...previous, head: { ...previous.head, replacedMs: undefined } });
}
