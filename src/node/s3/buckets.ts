/** Creates, deletes and lists buckets, and lists their objects. */
import { LISTED_MAX, listPage } from '../../objects/listing.ts';
import type { ListPage, ListRequest } from '../../objects/listing.ts';
import { hasPrefix, headIn, rowsOf, SEPARATOR } from '../../objects/records.ts';
import { mapConcurrently } from '../../shared/semaphore.ts';
import { S3Error } from '../../wire/s3/errors.ts';
import type { S3ErrorCode } from '../../wire/s3/errors.ts';
import { uriEncodePath } from '../../wire/s3/request.ts';
import type { XmlFields } from '../../wire/s3/xml.ts';
import { authorize, isAllowed, keysUnder } from './access.ts';
import {
  accepted,
  errorOf,
  isoTime,
  NO_CONTENT,
  OWNER,
  parseCount,
  quoted,
  readBucket,
  untilUnchanged,
  write,
  XML_BYTES_MAX,
  xmlAnswer,
} from './call.ts';
import type { Answer, Call, Handler } from './call.ts';

/** Changes that one request sends to the log at once. */
export const WRITES_PER_REQUEST_MAX = 32;

export const listBuckets: Handler = async ({ copies, user, query }) => {
  const [prefix, after = ''] = [query.get('prefix'), query.get('continuation-token')];
  const all = await copies.space.read((view) => [...rowsOf(view, 'buckets', prefix)]);
  const visible = all.filter(([bucket]) => bucket > after && isAllowed(user, 'get', { bucket, key: '' }));
  const listed = visible.slice(0, parseCount('max-buckets', query.get('max-buckets')));
  return xmlAnswer('ListAllMyBucketsResult', {
    Owner: { ID: user.name, DisplayName: user.name },
    Buckets: { Bucket: listed.map(([Name, { createdMs }]) => ({ Name, CreationDate: isoTime(createdMs) })) },
    Prefix: prefix,
    ContinuationToken: listed.length < visible.length ? listed.at(-1)?.[0] : undefined,
  });
};

export const createBucket: Handler = async (call) => {
  if (call.headers.get('x-amz-bucket-object-lock-enabled')?.toLowerCase() === 'true')
    throw new S3Error('NotImplemented', 'object locks are not supported');
  // The body may name a region, and every region is accepted.
  if ((await call.openBody().read(XML_BYTES_MAX)).includes('<Tag>'))
    throw new S3Error('NotImplemented', 'buckets cannot have tags');
  await write(call, { type: 'create-bucket', bucket: call.bucket });
  return { headers: { location: `/${call.bucket}` } };
};

/** Aborts its multipart uploads, as Amazon S3 does. */
export const deleteBucket: Handler = (call) =>
  untilUnchanged(async () => {
    const { bucket, copies } = call;
    const { rows } = await readBucket(call, bucket, (view) => {
      if (hasPrefix(view.table('objects'), bucket + SEPARATOR)) throw errorOf('BucketNotEmpty');
      return listPage(view, 'uploads', { bucket, prefix: '', delimiter: '', after: '', countMax: LISTED_MAX });
    });
    for (const { key } of rows) authorize(call.user, 'set', { bucket, key });
    await mapConcurrently(rows, WRITES_PER_REQUEST_MAX, ({ key, uploadId }) =>
      copies.space.write({ type: 'abort', bucket, key, uploadId }),
    );
    const reply = await copies.space.write({ type: 'delete-bucket', bucket });
    if (reply.rejection === 'changed') return null;
    accepted(reply);
    return NO_CONTENT;
  });

/** For requests that only need the bucket to exist. */
export function withBucket(answer: Answer): Handler {
  return (call) => readBucket(call, call.bucket, () => answer);
}

/** For settings that no bucket has. */
export function withoutSetting(code: S3ErrorCode): Handler {
  return (call) =>
    readBucket(call, call.bucket, () => {
      throw new S3Error(code, 'the bucket has no such setting');
    });
}

export interface Listing extends ListPage {
  readonly countMax: number;
  /** Encodes a key as the client asked. */
  readonly encode: (text: string | undefined) => string | undefined;
  /** What all kinds of listings return. */
  readonly fields: XmlFields;
}

export async function list(call: Call, table: 'objects' | 'uploads', after: string): Promise<Listing> {
  const { bucket, query, user } = call;
  const [prefix = '', delimiter = '', encoding] = [query.get('prefix'), query.get('delimiter'), query.get('encoding-type')];
  authorize(user, 'get', keysUnder(bucket, prefix));
  if (encoding !== undefined && encoding !== 'url') throw new S3Error('InvalidArgument', 'encoding-type must be url');
  const limit = table === 'objects' ? 'max-keys' : 'max-uploads';
  const countMax = Math.min(LISTED_MAX, parseCount(limit, query.get(limit)) ?? LISTED_MAX);
  const request: ListRequest = { bucket, prefix, delimiter, after, countMax };
  const page = await readBucket(call, bucket, (view) => listPage(view, table, request));
  const encode = (text: string | undefined) => (encoding === undefined || text === undefined ? text : uriEncodePath(text));
  const fields = {
    Prefix: encode(prefix),
    Delimiter: delimiter === '' ? undefined : encode(delimiter),
    EncodingType: encoding,
    IsTruncated: page.next !== null,
    CommonPrefixes: page.prefixes.map((common) => ({ Prefix: encode(common) })),
  };
  return { ...page, countMax, encode, fields };
}

function entriesOf({ rows, encode }: Listing, further: XmlFields): readonly XmlFields[] {
  return rows.map(({ key, value }) => {
    const { modifiedMs, etag, size, checksum } = headIn(value);
    return {
      Key: encode(key),
      LastModified: isoTime(modifiedMs),
      ETag: quoted(etag),
      Size: size,
      StorageClass: 'STANDARD',
      ChecksumAlgorithm: checksum?.algorithm.toUpperCase(),
      ChecksumType: checksum?.type,
      ...further,
    };
  });
}

export const listObjects: Handler = async (call) => {
  if (call.query.get('list-type') === '2') return listObjectsV2(call);
  const marker = call.query.get('marker') ?? '';
  const listing = await list(call, 'objects', marker);
  const { encode, next, countMax, fields } = listing;
  return xmlAnswer('ListBucketResult', {
    Name: call.bucket,
    Marker: encode(marker),
    NextMarker: encode(next?.key),
    MaxKeys: countMax,
    ...fields,
    Contents: entriesOf(listing, { Owner: OWNER }),
  });
};

const listObjectsV2: Handler = async (call) => {
  const [token, startAfter] = [call.query.get('continuation-token'), call.query.get('start-after')];
  const after = token ? Buffer.from(token, 'base64url').toString() : (startAfter ?? '');
  if (token && Buffer.from(after).toString('base64url') !== token)
    throw new S3Error('InvalidArgument', 'the continuation token is invalid');
  const listing = await list(call, 'objects', after);
  const { encode, next, countMax, fields, rows, prefixes } = listing;
  return xmlAnswer('ListBucketResult', {
    Name: call.bucket,
    StartAfter: encode(startAfter),
    ContinuationToken: token,
    NextContinuationToken: next ? Buffer.from(next.key).toString('base64url') : undefined,
    KeyCount: rows.length + prefixes.length,
    MaxKeys: countMax,
    ...fields,
    Contents: entriesOf(listing, { Owner: call.query.get('fetch-owner') === 'true' ? OWNER : undefined }),
  });
};

/** Without versioning, each object has the one version `null`. Tools use this call to empty a bucket. */
export const listVersions: Handler = async (call) => {
  const marker = call.query.get('key-marker') ?? '';
  const listing = await list(call, 'objects', marker);
  const { encode, next, countMax, fields } = listing;
  return xmlAnswer('ListVersionsResult', {
    Name: call.bucket,
    KeyMarker: encode(marker),
    NextKeyMarker: encode(next?.key),
    NextVersionIdMarker: next ? 'null' : undefined,
    MaxKeys: countMax,
    ...fields,
    Version: entriesOf(listing, { VersionId: 'null', IsLatest: true, Owner: OWNER }),
  });
};
