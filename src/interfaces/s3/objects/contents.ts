/** Lists the blobs of a state and the objects that contain them. This scans whole tables, so don't use it for client requests. */
import type { SpaceView } from '../../../base/space.ts';
import { locationOfBlob } from './locations.ts';
import type { ObjectOperation } from './operations.ts';
import { blobsIn, contentIn, firstOf, headIn, rowOf, rowsOf, SEPARATOR } from './records.ts';
import type { Blob, VersionName } from './records.ts';
import { versionIdOf } from './versions.ts';

const PAGE_BLOBS = 1024;

/** `uploadId` is set for a multipart upload that is not complete yet, and `versionId` in a bucket with versioning. */
export interface BlobOwner extends VersionName {
  readonly uploadId?: string;
}

/** The next stored blobs after this ID, or after ''; empty at the end. */
export function blobsAfter(view: SpaceView, after: string): readonly Blob[] {
  return firstOf(rowsOf(view, 'blobs', '', `${after}\0`), PAGE_BLOBS).map(([id, [size]]) => ({ id, size }));
}

export function* blobPages(view: SpaceView): Generator<readonly Blob[], void, undefined> {
  for (let page = blobsAfter(view, ''); page.length > 0; page = blobsAfter(view, page.at(-1)?.id ?? '')) yield page;
}

/** The objects and multipart uploads that contain one of the selected blobs. `selectsCopy` gets the ID that the chunks have. */
export function ownersOf(view: SpaceView, selectsCopy: (blob: string) => boolean): readonly BlobOwner[] {
  const selects = (id: string): boolean => selectsCopy(locationOfBlob(view, id)?.copy ?? id);
  const owners: BlobOwner[] = [];
  for (const table of ['objects', 'versions']) {
    for (const row of view.table(table).range(null, null)) {
      if (!blobsIn(contentIn(row.value)).some(({ id }) => selects(id))) continue;
      const [bucket = '', key = ''] = row.key.toString().split(SEPARATOR);
      const hasVersioning = rowOf(view, 'buckets', bucket)?.versioning !== undefined;
      owners.push(hasVersioning ? { bucket, key, versionId: versionIdOf(headIn(row.value)) } : { bucket, key });
    }
  }
  for (const [name] of rowsOf(view, 'uploads')) {
    const [bucket = '', key = '', uploadId = ''] = name.split(SEPARATOR);
    if ([...rowsOf(view, 'parts', uploadId)].some(([, { id }]) => selects(id))) owners.push({ bucket, key, uploadId });
  }
  return owners;
}

export function removalOf({ bucket, key, uploadId, versionId }: BlobOwner): ObjectOperation {
  if (versionId !== undefined) return { type: 'omit-version', bucket, key, versionId };
  return uploadId === undefined ? { type: 'delete', bucket, key, conditions: {} } : { type: 'abort', bucket, key, uploadId };
}

/** In quotes, because a key can contain control characters. */
export function ownerText({ bucket, key, uploadId, versionId }: BlobOwner): string {
  const version = versionId === undefined ? '' : ` (version ${versionId})`;
  return JSON.stringify(`s3://${bucket}/${key}`) + (uploadId === undefined ? version : ` (multipart upload ${uploadId})`);
}

/** Names the first object that contains the blob. */
export function blobText(view: SpaceView, blob: string): string {
  const [owner] = ownersOf(view, (id) => id === blob);
  return owner ? ownerText(owner) : 'an object that was deleted since';
}
