/** Applies the operations of the space `objects`. Each one runs all of its checks before it changes anything. */
import { createHash } from 'node:crypto';
import { assertNever } from '../../../base/assert.ts';
import type { SpaceMachine, SpaceView, SpaceWriter } from '../../../base/space.ts';
import {
  abandon,
  addReferences,
  begin,
  changeHolders,
  drop,
  epochOf,
  expire,
  keep,
  keepGarbage,
  move,
  recordSweep,
  renew,
  storable,
  store,
} from './blobs.ts';
import { expiryOf, isUploadDue, isVersionDue, rulesOf } from './lifecycle.ts';
import { confirmDrops, usedShards } from './locations.ts';
import { objectOperation } from './operations.ts';
import type { Conditions, ObjectOperation, OperationOf, OperationReply, Rejection, VersionFacts } from './operations.ts';
import {
  blobsIn,
  BUCKETS_MAX,
  deleteRow,
  hasPrefix,
  objectOf,
  objectRow,
  partKey,
  rowOf,
  rowsOf,
  SEPARATOR,
  setRow,
  uploadKey,
} from './records.ts';
import type { Blob, ObjectName, StoredObject, UploadName } from './records.ts';
import { addVersion, deleteMarker, removeVersion, setVersion, versionIdOf, versionOf } from './versions.ts';
import { setTimeBack } from './time-back.ts';

/** Longer operations are malformed, so that no row exceeds the limit of a table. */
const OPERATION_BYTES_MAX = 256 * 1024;
/** The approximate size of the rows of one blob. */
const BLOB_ROWS_BYTES = 256;
/** A delete marker adds data, but lets lifecycle rules free more. So markers may exceed the memory limit by this much. */
export const MARKER_RESERVE_BYTES = 8 * 1024 * 1024;

type Outcome = Rejection | VersionFacts | null;

/** The other operations free space or repair data, so they also work while the memory or the disk is full (rule S17). */
const ADDS_DATA: ReadonlySet<ObjectOperation['type']> = new Set([
  'create-bucket',
  'configure-bucket',
  'begin',
  'reserve',
  'keep',
  'put',
  'copy',
  'tag',
  'create-upload',
  'put-part',
]);

function addsData(operation: ObjectOperation): boolean {
  return operation.type === 'set-lifecycle' ? operation.rules.length > 0 : ADDS_DATA.has(operation.type);
}

export const objectsMachine: SpaceMachine = {
  apply(space, payload) {
    const operation = parseOperation(payload);
    const outcome = operation === null ? 'malformed' : (refusalOf(space, operation, payload.length) ?? apply(space, operation));
    const reply = typeof outcome === 'string' ? { rejection: outcome } : { rejection: null, ...outcome };
    return Buffer.from(JSON.stringify({ ...reply, timeMs: space.timeMs } satisfies OperationReply));
  },
  usedShards,
  setTimeBack,
  watchedTables: new Set(['blobs', 'locations', 'drops']),
  addsData(payload) {
    const operation = parseOperation(payload);
    return operation === null || addsData(operation);
  },
};

export function storedBlob(view: SpaceView, id: string): Blob | null {
  const row = rowOf(view, 'blobs', id);
  return row ? { id, size: row[0] } : null;
}

export function digestOf(parts: readonly Blob[]): string {
  return createHash('sha256')
    .update(parts.map(({ id }) => id).join())
    .digest('hex');
}

function parseOperation(payload: Buffer): ObjectOperation | null {
  if (payload.length > OPERATION_BYTES_MAX) return null;
  try {
    return objectOperation.safeParse(JSON.parse(payload.toString())).data ?? null;
  } catch {
    return null;
  }
}

function refusalOf(space: SpaceWriter, operation: ObjectOperation, bytes: number): Rejection | null {
  if ('bucket' in operation && operation.type !== 'create-bucket' && !rowOf(space, 'buckets', operation.bucket))
    return 'NoSuchBucket';
  return addsData(operation) && !space.hasRoom(bytes + BLOB_ROWS_BYTES) ? 'memory-full' : null;
}

function apply(space: SpaceWriter, operation: ObjectOperation): Outcome {
  switch (operation.type) {
    case 'create-bucket':
      return createBucket(space, operation);
    case 'configure-bucket':
    case 'set-versioning':
      return configureBucket(space, operation);
    case 'delete-bucket':
      return deleteBucket(space, operation.bucket);
    case 'begin':
    case 'reserve':
      return begin(space, operation);
    case 'renew':
      return renew(space, operation.id);
    case 'put':
      return put(space, operation);
    case 'copy':
      return copy(space, operation);
    case 'tag':
      return tag(space, operation);
    case 'delete':
      return deleteObject(space, operation);
    case 'create-upload':
      return createUpload(space, operation);
    case 'put-part':
      return putPart(space, operation);
    case 'complete':
      return complete(space, operation);
    case 'abort':
      return abort(space, operation);
    case 'abandon':
      abandon(space, operation.id);
      return null;
    case 'hold':
      changeHolders(space, operation.blobs, (ids) => [...ids.filter((id) => operation.members.includes(id)), operation.member]);
      return null;
    case 'release':
      changeHolders(space, operation.blobs, (ids) => ids.filter((id) => id !== operation.member));
      return null;
    case 'swept':
      recordSweep(space, operation);
      return null;
    case 'expire':
      expire(space, operation.blobs);
      return null;
    case 'keep-garbage':
      keepGarbage(space, operation.sinceMs);
      return null;
    case 'fence':
      setRow(space, 'counters', 'epoch', epochOf(space) + 1);
      return null;
    case 'keep':
      return keep(space, operation.content);
    case 'drop':
      drop(space, operation.blobs);
      return null;
    case 'dropped':
      confirmDrops(space, operation.shard, operation.blobs);
      return null;
    case 'move':
      return move(space, operation);
    case 'set-lifecycle':
      return setLifecycle(space, operation);
    case 'expire-versions':
      return expireVersions(space, operation);
    case 'expire-upload':
      return expireUpload(space, operation);
    case 'omit-version':
      return omitVersion(space, operation);
    default:
      return assertNever(operation);
  }
}

function createBucket(space: SpaceWriter, { bucket, tags }: OperationOf<'create-bucket'>): Rejection | null {
  if (rowOf(space, 'buckets', bucket)) return 'BucketAlreadyOwnedByYou';
  if (space.table('buckets').size >= BUCKETS_MAX) return 'TooManyBuckets';
  setRow(space, 'buckets', bucket, { createdMs: space.timeMs, tags });
  return null;
}

function configureBucket(space: SpaceWriter, operation: OperationOf<'configure-bucket' | 'set-versioning'>): Rejection | null {
  const current = rowOf(space, 'buckets', operation.bucket);
  if (!current) return 'NoSuchBucket';
  const settings =
    operation.type === 'set-versioning'
      ? { versioning: operation.versioning }
      : { tags: operation.tags ?? current.tags, cors: operation.cors ?? current.cors };
  setRow(space, 'buckets', operation.bucket, { ...current, ...settings });
  return null;
}

function setLifecycle(space: SpaceWriter, { bucket, rules }: OperationOf<'set-lifecycle'>): null {
  if (rules.length === 0) deleteRow(space, 'lifecycles', bucket);
  else setRow(space, 'lifecycles', bucket, rules);
  setRow(space, 'counters', 'lifecycle', (rowOf(space, 'counters', 'lifecycle') ?? 0) + 1);
  return null;
}

export function isBucketEmpty(view: SpaceView, bucket: string): boolean {
  return !hasPrefix(view.table('objects'), bucket + SEPARATOR) && !hasPrefix(view.table('versions'), bucket + SEPARATOR);
}

function deleteBucket(space: SpaceWriter, bucket: string): Rejection | null {
  if (!isBucketEmpty(space, bucket)) return 'BucketNotEmpty';
  // The member aborts them first, one at a time.
  if (hasPrefix(space.table('uploads'), bucket + SEPARATOR)) return 'changed';
  deleteRow(space, 'buckets', bucket);
  deleteRow(space, 'lifecycles', bucket);
  return null;
}

function failedCondition(current: StoredObject | undefined, { ifMatch, ifAbsent }: Conditions): Rejection | null {
  if (current === undefined) return ifMatch === undefined ? null : 'NoSuchKey';
  const matches = ifMatch === undefined || ifMatch === '*' || ifMatch === current.head.etag;
  return matches && ifAbsent !== true ? null : 'PreconditionFailed';
}

function write(space: SpaceWriter, name: ObjectName, next: StoredObject): VersionFacts {
  const head = addVersion(space, name, next);
  return { versionId: head.versionId, expiry: expiryOf(rulesOf(space, name.bucket), name.key, head) };
}

function put(space: SpaceWriter, operation: OperationOf<'put'>): Outcome {
  const { description, etag, checksum, content } = operation;
  const failed = failedCondition(objectOf(space, operation), operation.conditions);
  if (failed) return failed;
  const headOf = (size: number) => ({ ...description, size, etag, checksum, modifiedMs: space.timeMs });
  if (typeof content === 'string')
    return write(space, operation, { head: headOf(Buffer.from(content, 'base64').length), content });
  const blob = storable(space, content);
  if (typeof blob === 'string') return blob;
  store(space, blob, content.holders);
  return write(space, operation, { head: headOf(blob.size), content: [blob] });
}

function copy(space: SpaceWriter, operation: OperationOf<'copy'>): Outcome {
  const [source, current] = [versionOf(space, operation.source), objectOf(space, operation)];
  if (source?.head.etag !== operation.source.etag || source.head.modifiedMs !== operation.source.modifiedMs) return 'changed';
  const { size, etag } = source.head;
  const checksum = operation.checksum ?? source.head.checksum;
  // The checksums of the parts only apply to the algorithm of the source.
  const keepsParts = typeof source.content === 'string' || checksum?.algorithm === source.head.checksum?.algorithm;
  const content = keepsParts ? source.content : blobsIn(source.content).map((blob) => ({ id: blob.id, size: blob.size }));
  const next = { head: { ...operation.description, size, etag, checksum, modifiedMs: space.timeMs }, content };
  if (!space.hasRoom(objectRow(next).length)) return 'memory-full';
  return failedCondition(current, operation.conditions) ?? write(space, operation, next);
}

function tag(space: SpaceWriter, operation: OperationOf<'tag'>): Outcome {
  const [found, isNamed] = [versionOf(space, operation), operation.versionId !== undefined];
  if (!found) return isNamed ? 'NoSuchVersion' : 'NoSuchKey';
  if (found.head.isMarker) return isNamed ? 'MethodNotAllowed' : 'NoSuchKey';
  setVersion(space, operation, { ...found, head: { ...found.head, tags: operation.tags } });
  return { versionId: found.head.versionId };
}

function deleteObject(space: SpaceWriter, operation: OperationOf<'delete'>): Outcome {
  const { bucket, versionId, conditions } = operation;
  const found = versionOf(space, operation);
  if (conditions.ifMatch !== undefined && !found) return null;
  if (conditions.ifMatch !== undefined && found?.head.isMarker) return 'PreconditionFailed';
  const failed = failedCondition(found, conditions);
  if (failed) return failed;
  if (versionId === undefined && rowOf(space, 'buckets', bucket)?.versioning) return addMarker(space, operation);
  if (found) removeVersion(space, operation, found);
  return { versionId, isMarker: found?.head.isMarker };
}

function addMarker(space: SpaceWriter, name: ObjectName): Outcome {
  if (!space.hasRoom(-MARKER_RESERVE_BYTES)) return 'memory-full';
  return { versionId: versionIdOf(addVersion(space, name, deleteMarker(space.timeMs))), isMarker: true };
}

function expireVersions(space: SpaceWriter, { bucket, versions }: OperationOf<'expire-versions'>): null {
  const [rules, hasVersioning] = [rulesOf(space, bucket), rowOf(space, 'buckets', bucket)?.versioning !== undefined];
  for (const { key, versionId, modifiedMs } of versions) {
    const name = { bucket, key, versionId };
    const found = versionOf(space, name);
    if (found?.head.modifiedMs !== modifiedMs || !isVersionDue(space, rules, name, found.head, space.timeMs)) continue;
    if (hasVersioning && found.head.replacedMs === undefined && !found.head.isMarker) addMarker(space, name);
    else removeVersion(space, name, found);
  }
  return null;
}

function expireUpload(space: SpaceWriter, name: UploadName): Rejection | null {
  const upload = rowOf(space, 'uploads', uploadKey(name));
  return upload && isUploadDue(rulesOf(space, name.bucket), name.key, upload, space.timeMs) ? abort(space, name) : null;
}

function omitVersion(space: SpaceWriter, name: OperationOf<'omit-version'>): null {
  const found = versionOf(space, name);
  if (!found) return null;
  removeVersion(space, name, found);
  if (found.head.replacedMs === undefined && objectOf(space, name))
    addVersion(space, name, deleteMarker(space.timeMs), 'Enabled');
  return null;
}

function createUpload(space: SpaceWriter, operation: OperationOf<'create-upload'>): Rejection | null {
  const { description, checksum } = operation;
  setRow(space, 'uploads', uploadKey(operation), { ...description, checksum, createdMs: space.timeMs });
  return null;
}

function putPart(space: SpaceWriter, operation: OperationOf<'put-part'>): Rejection | null {
  const { uploadId, number, etag, checksum, content } = operation;
  if (!rowOf(space, 'uploads', uploadKey(operation))) return 'NoSuchUpload';
  const blob = storable(space, content);
  if (typeof blob === 'string') return blob;
  const current = rowOf(space, 'parts', partKey(uploadId, number));
  store(space, blob, content.holders);
  addReferences(space, [blob], 1);
  if (current) addReferences(space, [current], -1);
  setRow(space, 'parts', partKey(uploadId, number), { ...blob, number, etag, checksum, modifiedMs: space.timeMs });
  return null;
}

function complete(space: SpaceWriter, operation: OperationOf<'complete'>): Outcome {
  const { uploadId, numbers, etag, checksum } = operation;
  const upload = rowOf(space, 'uploads', uploadKey(operation));
  if (!upload) return 'changed';
  const parts = numbers.flatMap((number) => rowOf(space, 'parts', partKey(uploadId, number)) ?? []);
  if (digestOf(parts) !== operation.digest) return 'changed';
  const current = objectOf(space, operation);
  const failed = failedCondition(current, operation.conditions);
  if (failed) return failed;
  const content = parts.map((part) => ({ id: part.id, size: part.size, checksum: checksum && part.checksum?.value }));
  const size = parts.reduce((sum, part) => sum + part.size, 0);
  const head = { headers: upload.headers, tags: upload.tags, size, etag, checksum, uploadId, modifiedMs: space.timeMs };
  const written = write(space, operation, { head, content });
  return abort(space, operation) ?? written;
}

function abort(space: SpaceWriter, name: UploadName): Rejection | null {
  if (!rowOf(space, 'uploads', uploadKey(name))) return 'NoSuchUpload';
  deleteRow(space, 'uploads', uploadKey(name));
  for (const [key, part] of Array.from(rowsOf(space, 'parts', name.uploadId))) {
    deleteRow(space, 'parts', key);
    addReferences(space, [part], -1);
  }
  return null;
}
