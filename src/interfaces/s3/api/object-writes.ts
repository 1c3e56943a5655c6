/** Stores, copies and deletes objects. */
import type { OutgoingHttpHeaders } from 'node:http';
import type { ObjectOperation, OperationOf } from '../objects/operations.ts';
import { LISTED_MAX } from '../objects/listing.ts';
import { BLOB_BYTES_MAX } from '../objects/records.ts';
import type { Checksum, StoredObject, VersionName } from '../objects/records.ts';
import { mapConcurrently } from '../../../base/semaphore.ts';
import { CHECKSUM_HEADER, parseAlgorithm } from '../http/body.ts';
import type { RequestBody } from '../http/body.ts';
import { S3Error } from '../http/errors.ts';
import { splitAt, uriDecode } from '../http/request.ts';
import type { XmlElement, XmlFields } from '../http/xml.ts';
import { isStoredInline, placeBlob } from '../content/placement.ts';
import { authorize } from './access.ts';
import { WRITES_PER_REQUEST_MAX } from './buckets.ts';
import {
  accepted,
  checkName,
  isBucketName,
  isoTime,
  nameOf,
  NO_CONTENT,
  preconditionFailed,
  quoted,
  readBucket,
  readObject,
  readXml,
  unquoted,
  untilUnchanged,
  versionHeaders,
  parseVersionId,
  versionNameOf,
  write,
  xmlAnswer,
} from './call.ts';
import type { Call, Handler } from './call.ts';
import { checksumOfCopy } from './object-checksums.ts';
import { checksumField, checksumHeaders, conditionsOf, descriptionOf, isNotModified, REDIRECT_HEADER } from './object-headers.ts';

export const COPY_SOURCE = 'x-amz-copy-source';

/** @throws S3Error */
export function sizeMaxOf({ sizeMax }: RequestBody): number {
  if (sizeMax === null) throw new S3Error('MissingContentLength', 'the request must have a Content-Length header');
  if (sizeMax > BLOB_BYTES_MAX)
    throw new S3Error('EntityTooLarge', 'one request can store at most 5 GiB; use a multipart upload');
  return sizeMax;
}

export function checksumOf({ digests }: RequestBody): Checksum | undefined {
  return digests.checksum && { ...digests.checksum, type: 'FULL_OBJECT' };
}

export const putObject: Handler = async (call) => {
  if (call.headers.has(COPY_SOURCE)) return copyObject(call);
  const [description, conditions, body] = [descriptionOf(call), conditionsOf(call.headers), call.openBody()];
  const size = sizeMaxOf(body);
  const commit = (content: OperationOf<'put'>['content']): ObjectOperation => ({
    type: 'put',
    ...nameOf(call),
    description,
    conditions,
    etag: body.digests.etag,
    checksum: checksumOf(body),
    content,
  });
  const reply = isStoredInline(call.copies, size)
    ? await write(call, commit((await body.read(size)).toString('base64')))
    : accepted(await placeBlob(call.copies, { bucket: call.bucket, size, body, commit }), conditions);
  const stored = { etag: quoted(body.digests.etag), 'x-amz-object-size': body.digests.size };
  return { headers: { ...stored, ...checksumHeaders(checksumOf(body)), ...versionHeaders(reply) } };
};

interface Source extends StoredObject, VersionName {
  /** For the response. */
  readonly sourceHeaders: OutgoingHttpHeaders;
}

/** Checks the permission and the conditions for the source of a copy. */
export async function readSource(call: Call): Promise<Source> {
  const [path, query] = splitAt(Buffer.from(call.headers.get(COPY_SOURCE) ?? '', 'latin1').toString(), '?');
  const [bucket, key] = splitAt(uriDecode(path, 'InvalidArgument').replace(/^\//, ''), '/');
  if (key === '' || !isBucketName(bucket)) throw new S3Error('InvalidArgument', `${COPY_SOURCE} must be BUCKET/KEY`);
  const versionId = query === '' ? undefined : parseVersionId(query.replace(/^versionId=/, ''));
  checkName({ bucket, key });
  authorize(call.user, 'get', { bucket, key });
  const source = await readObject(call, { bucket, key, versionId });
  if (isNotModified(call.headers, `${COPY_SOURCE}-`, source.head)) {
    const hasEtags = call.headers.has(`${COPY_SOURCE}-if-none-match`);
    throw preconditionFailed(`${COPY_SOURCE}-${hasEtags ? 'If-None-Match' : 'If-Modified-Since'}`);
  }
  const sourceHeaders = source.versionId === undefined ? {} : { [`${COPY_SOURCE}-version-id`]: source.versionId };
  return { head: source.head, content: source.content, bucket, key, versionId, sourceHeaders };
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
    const wanted = call.headers.get(`${CHECKSUM_HEADER}algorithm`);
    const algorithm = wanted === undefined ? undefined : parseAlgorithm(wanted);
    const source = await readSource(call);
    const { bucket, key, versionId, head } = source;
    if (bucket === call.bucket && key === call.key && versionId === undefined && !replacesMetadata)
      throw new S3Error('InvalidRequest', 'copying an object to itself requires x-amz-metadata-directive: REPLACE');
    const [{ etag, modifiedMs }, checksum] = [head, await checksumOfCopy(call, source, algorithm)];
    // Amazon S3 never copies the redirect.
    const kept = [
      ...head.headers.filter(([name]) => name !== REDIRECT_HEADER),
      ...given.headers.filter(([name]) => name === REDIRECT_HEADER),
    ];
    const conditions = conditionsOf(call.headers);
    const reply = await call.copies.space.write({
      type: 'copy',
      ...nameOf(call),
      description: { headers: replacesMetadata ? given.headers : kept, tags: (replacesTags ? given : head).tags },
      conditions,
      source: { bucket, key, versionId, etag, modifiedMs },
      checksum,
    });
    if (reply.rejection === 'changed') return null;
    const result = {
      LastModified: isoTime(accepted(reply, conditions).timeMs),
      ETag: quoted(etag),
      ChecksumType: checksum?.type,
    };
    return xmlAnswer(
      'CopyObjectResult',
      { ...result, ...checksumField(checksum) },
      { ...versionHeaders(reply), ...source.sourceHeaders },
    );
  });

export const deleteObject: Handler = async (call) => {
  const { ifMatch, ifAbsent } = conditionsOf(call.headers);
  if (ifAbsent) throw new S3Error('NotImplemented', 'a delete cannot have If-None-Match');
  const reply = await write(call, { type: 'delete', ...versionNameOf(call), conditions: { ifMatch } });
  return { ...NO_CONTENT, headers: versionHeaders(reply) };
};

/** Deletes each object separately. If the cluster is unavailable, the whole request fails, so that clients retry it. */
export const deleteObjects: Handler = async (call) => {
  const document = await readXml(call.openBody(), 'Delete');
  const objects = document.all('Object');
  if (objects.length > LISTED_MAX) throw new S3Error('MalformedXML', `Delete can have at most ${LISTED_MAX} objects`);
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
    authorize(call.user, 'del', name);
    // A condition or a misspelled version that was ignored would delete too much.
    const unsupported = object.children.find((child) => !['Key', 'VersionId', 'ETag'].includes(child.name));
    if (unsupported) throw new S3Error('NotImplemented', `the element ${unsupported.name} is not supported`);
    const conditions = { ifMatch: etag === undefined ? undefined : unquoted(etag) };
    const reply = await write(call, { type: 'delete', ...name, versionId: parseVersionId(versionId), conditions });
    return {
      Key: key,
      VersionId: versionId,
      DeleteMarker: reply.isMarker,
      DeleteMarkerVersionId: reply.isMarker && reply.versionId,
    };
  } catch (error) {
    if (!(error instanceof S3Error)) throw error;
    return { Key: key, VersionId: versionId, Code: error.code, Message: error.message };
  }
}
