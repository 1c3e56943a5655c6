/** Stores, copies, tags and deletes objects. */
import type { ObjectOperation, OperationOf } from '../../objects/operations.ts';
import { LISTED_MAX } from '../../objects/listing.ts';
import { BLOB_BYTES_MAX, INLINE_BYTES_MAX } from '../../objects/records.ts';
import type { Checksum, ObjectName, StoredObject } from '../../objects/records.ts';
import { mapConcurrently } from '../../shared/semaphore.ts';
import type { RequestBody } from '../../wire/s3/body.ts';
import { S3Error } from '../../wire/s3/errors.ts';
import { splitAt, uriDecode } from '../../wire/s3/request.ts';
import type { XmlElement, XmlFields } from '../../wire/s3/xml.ts';
import { writeBlob } from '../objects/blob-writer.ts';
import { authorize } from './access.ts';
import { WRITES_PER_REQUEST_MAX } from './buckets.ts';
import {
  accepted,
  checkName,
  errorOf,
  isoTime,
  nameOf,
  NO_CONTENT,
  quoted,
  readBucket,
  readObject,
  readXml,
  unquoted,
  untilUnchanged,
  write,
  xmlAnswer,
} from './call.ts';
import type { Call, Handler } from './call.ts';
import { checksumField, checksumHeaders, checkTags, conditionsOf, descriptionOf, isNotModified } from './object-headers.ts';

export const COPY_SOURCE = 'x-amz-copy-source';

/** @throws S3Error */
export function sizeOf({ size }: RequestBody): number {
  if (size === null) throw new S3Error('MissingContentLength', 'the request must have the header Content-Length');
  if (size > BLOB_BYTES_MAX) throw new S3Error('EntityTooLarge', 'one request can store at most 5 GiB; use a multipart upload');
  return size;
}

export function checksumOf({ digests }: RequestBody): Checksum | undefined {
  return digests.checksum && { ...digests.checksum, type: 'FULL_OBJECT' };
}

export const putObject: Handler = async (call) => {
  if (call.headers.has(COPY_SOURCE)) return copyObject(call);
  const [description, conditions, body] = [descriptionOf(call), conditionsOf(call.headers), call.openBody()];
  const size = sizeOf(body);
  const commit = (content: OperationOf<'put'>['content']): ObjectOperation => ({
    type: 'put',
    ...nameOf(call),
    description,
    conditions,
    etag: body.digests.etag,
    checksum: checksumOf(body),
    content,
  });
  if (size <= INLINE_BYTES_MAX) await write(call, commit((await body.read(size)).toString('base64')));
  else accepted(await writeBlob(call.copies, { bucket: call.bucket, size, body, commit }));
  return { headers: { etag: quoted(body.digests.etag), 'x-amz-object-size': size, ...checksumHeaders(checksumOf(body)) } };
};

/** Checks the permission and the conditions for the source of a copy. */
export async function readSource(call: Call): Promise<StoredObject & ObjectName> {
  const [path, query] = splitAt(Buffer.from(call.headers.get(COPY_SOURCE) ?? '', 'latin1').toString(), '?');
  const [bucket, key] = splitAt(uriDecode(path).replace(/^\//, ''), '/');
  if (key === '') throw new S3Error('InvalidArgument', `${COPY_SOURCE} must be BUCKET/KEY`);
  if (query !== '') checkVersion(query.replace(/^versionId=/, ''));
  checkName({ bucket, key });
  authorize(call.user, 'get', { bucket, key });
  const source = await readObject(call, { bucket, key });
  if (isNotModified(call.headers, `${COPY_SOURCE}-`, source.head)) throw errorOf('PreconditionFailed');
  return { ...source, bucket, key };
}

/** @throws S3Error */
export function checkVersion(versionId: string | undefined): void {
  if (versionId && versionId !== 'null')
    throw new S3Error('InvalidArgument', 'objects have no versions, so versionId must be null');
}

function replaces({ headers }: Call, what: 'metadata' | 'tagging'): boolean {
  const directive = headers.get(`x-amz-${what}-directive`) ?? 'COPY';
  if (directive !== 'COPY' && directive !== 'REPLACE')
    throw new S3Error('InvalidArgument', `x-amz-${what}-directive must be COPY or REPLACE`);
  return directive === 'REPLACE';
}

const copyObject: Handler = (call) =>
  untilUnchanged(async () => {
    const [given, replacesMetadata, replacesTags] = [descriptionOf(call), replaces(call, 'metadata'), replaces(call, 'tagging')];
    const { bucket, key, head } = await readSource(call);
    if (bucket === call.bucket && key === call.key && !replacesMetadata)
      throw new S3Error('InvalidRequest', 'a copy of an object to itself must replace its metadata');
    const { etag, modifiedMs, checksum } = head;
    const algorithm = call.headers.get('x-amz-checksum-algorithm')?.toLowerCase();
    if (algorithm !== undefined && algorithm !== checksum?.algorithm)
      throw new S3Error('NotImplemented', 'a copy keeps the checksum of its source, and cannot get another one');
    const reply = await call.copies.space.write({
      type: 'copy',
      ...nameOf(call),
      description: { headers: (replacesMetadata ? given : head).headers, tags: (replacesTags ? given : head).tags },
      conditions: conditionsOf(call.headers),
      source: { bucket, key, etag, modifiedMs },
    });
    if (reply.rejection === 'changed') return null;
    const result = { LastModified: isoTime(accepted(reply)), ETag: quoted(etag), ChecksumType: checksum?.type };
    return xmlAnswer('CopyObjectResult', { ...result, ...checksumField(checksum) });
  });

export const putTags: Handler = async (call) => {
  const [set] = (await readXml(call.openBody(), 'Tagging')).all('TagSet');
  const tags = (set?.all('Tag') ?? []).map((tag) => [tag.textOf('Key') ?? '', tag.textOf('Value') ?? ''] as const);
  await write(call, { type: 'tag', ...nameOf(call), tags: checkTags(tags) });
  return {};
};

export const deleteTags: Handler = async (call) => {
  await write(call, { type: 'tag', ...nameOf(call), tags: [] });
  return NO_CONTENT;
};

export const deleteObject: Handler = async (call) => {
  await write(call, { type: 'delete', ...nameOf(call), conditions: { ifMatch: conditionsOf(call.headers).ifMatch } });
  return NO_CONTENT;
};

/** Each object is deleted on its own. If the cluster is unavailable, the whole request fails, so that clients repeat it. */
export const deleteObjects: Handler = async (call) => {
  const document = await readXml(call.openBody(), 'Delete');
  const objects = document.all('Object');
  if (objects.length === 0 || objects.length > LISTED_MAX)
    throw new S3Error('MalformedXML', `Delete must have 1 to ${LISTED_MAX} objects`);
  await readBucket(call, call.bucket, () => null);
  const results = await mapConcurrently(objects, WRITES_PER_REQUEST_MAX, (object) => deleteListed(call, object));
  return xmlAnswer('DeleteResult', {
    Deleted: document.textOf('Quiet')?.trim() === 'true' ? [] : results.filter((result) => !('Code' in result)),
    Error: results.filter((result) => 'Code' in result),
  });
};

async function deleteListed(call: Call, object: XmlElement): Promise<XmlFields> {
  const [key = '', versionId, etag] = [object.textOf('Key'), object.textOf('VersionId'), object.textOf('ETag')];
  const name = { bucket: call.bucket, key };
  try {
    checkName(name);
    checkVersion(versionId);
    authorize(call.user, 'del', name);
    await write(call, { type: 'delete', ...name, conditions: { ifMatch: etag ? unquoted(etag) : undefined } });
    return { Key: key, VersionId: versionId };
  } catch (error) {
    if (!(error instanceof S3Error)) throw error;
    return { Key: key, VersionId: versionId, Code: error.code, Message: error.message };
  }
}
