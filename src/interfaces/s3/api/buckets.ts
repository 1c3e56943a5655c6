/** Creates, deletes and lists buckets, and lists their objects. */
import type { Redundancy } from '../objects/copies.ts';
import { LISTED_MAX, listPage } from '../objects/listing.ts';
import type { Listed, ListPage, ListRequest } from '../objects/listing.ts';
import { isBucketEmpty } from '../objects/machine.ts';
import { headIn, rowsOf } from '../objects/records.ts';
import { mapConcurrently } from '../../../base/semaphore.ts';
import { S3Error } from '../http/errors.ts';
import type { S3ErrorCode } from '../http/errors.ts';
import { uriEncodePath } from '../http/request.ts';
import { parseXml } from '../http/xml.ts';
import type { XmlFields } from '../http/xml.ts';
import { mayLackCopies, redundanciesOf } from '../content/redundancies.ts';
import { authorize, isAllowed, keysUnder } from './access.ts';
import {
  accepted,
  errorOf,
  isoTime,
  NO_CONTENT,
  ownerOf,
  parseCount,
  quoted,
  readBucket,
  REGION,
  untilUnchanged,
  write,
  XML_BYTES_MAX,
  xmlAnswer,
} from './call.ts';
import type { Answer, Call, Handler } from './call.ts';
import { tagsIn } from './tags.ts';

/** Changes that one request sends to the log at once. */
export const WRITES_PER_REQUEST_MAX = 32;

/** As in Amazon S3. */
const BUCKETS_LISTED_MAX = 10_000;
/** Listings show the redundancy as the storage class, so that any S3 client can find the objects that lack copies. */
const STORAGE_CLASSES: Readonly<Record<Redundancy, string>> = { full: 'STANDARD', reduced: 'REDUCED_REDUNDANCY', lost: 'LOST' };

export const listBuckets: Handler = async (call) => {
  const { copies, user, query } = call;
  const [prefix, after = ''] = [query.get('prefix'), query.get('continuation-token')];
  const countMax = parseCount('max-buckets', query.get('max-buckets')) ?? BUCKETS_LISTED_MAX;
  if (countMax < 1 || countMax > BUCKETS_LISTED_MAX)
    throw new S3Error('InvalidArgument', `max-buckets must be 1 to ${BUCKETS_LISTED_MAX} (got ${countMax})`);
  const all = await copies.space.read((view) => [...rowsOf(view, 'buckets', prefix)]);
  const visible = all.filter(([bucket]) => bucket > after && isAllowed(user, 'get', { bucket, key: '' }));
  const listed = visible.slice(0, countMax);
  return xmlAnswer('ListAllMyBucketsResult', {
    Owner: ownerOf(call),
    Buckets: {
      Bucket: listed.map(([Name, { createdMs }]) => ({ Name, CreationDate: isoTime(createdMs), BucketRegion: REGION })),
    },
    Prefix: prefix,
    ContinuationToken: listed.length < visible.length ? listed.at(-1)?.[0] : undefined,
  });
};

export const createBucket: Handler = async (call) => {
  if (call.headers.get('x-amz-bucket-object-lock-enabled')?.toLowerCase() === 'true')
    throw new S3Error('NotImplemented', 'Object Lock is not supported');
  const { bucket } = call;
  // The body may also contain a region. Every region is accepted.
  const text = (await call.openBody().read(XML_BYTES_MAX)).toString();
  const tags = text.includes('Tag') ? tagsIn(parseXml(text, 'CreateBucketConfiguration'), 'bucket') : undefined;
  await write(call, { type: 'create-bucket', bucket, tags });
  return { headers: { location: `/${bucket}`, 'x-amz-bucket-arn': `arn:aws:s3:::${bucket}` } };
};

/** Aborts its multipart uploads, as Amazon S3 does. */
export const deleteBucket: Handler = (call) =>
  untilUnchanged(async () => {
    const { bucket, copies } = call;
    const { rows } = await readBucket(call, bucket, (view) => {
      if (!isBucketEmpty(view, bucket)) throw errorOf('BucketNotEmpty');
      return listPage(view, 'uploads', { bucket, prefix: '', delimiter: '', after: '', countMax: LISTED_MAX });
    });
    for (const { key } of rows) authorize(call.user, 'set', { bucket, key });
    await mapConcurrently(rows, WRITES_PER_REQUEST_MAX, ({ key, id: uploadId }) =>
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

/** For settings that can't be configured. */
export function withoutSetting(code: S3ErrorCode): Handler {
  return (call) =>
    readBucket(call, call.bucket, () => {
      throw new S3Error(code, 'the bucket has no such setting');
    });
}

export interface Listing extends ListPage {
  readonly countMax: number;
  /** For each row of objects; may be empty while all chunks have enough copies. */
  readonly redundancies: readonly Redundancy[];
  /** Applies `encoding-type` to a key. */
  readonly encode: (text: string | undefined) => string | undefined;
  /** The elements that all kinds of listings have. */
  readonly fields: XmlFields;
}

export async function list(call: Call, table: Listed, after: string): Promise<Listing> {
  const { bucket, query, user } = call;
  const [prefix = '', delimiter = '', encoding] = [query.get('prefix'), query.get('delimiter'), query.get('encoding-type')];
  authorize(user, 'get', keysUnder(bucket, prefix));
  if (encoding !== undefined && encoding !== 'url') throw new S3Error('InvalidArgument', 'encoding-type must be url');
  const limit = table === 'uploads' ? 'max-uploads' : 'max-keys';
  const countMax = Math.min(LISTED_MAX, parseCount(limit, query.get(limit)) ?? LISTED_MAX);
  const request: ListRequest = { bucket, prefix, delimiter, after, countMax };
  const { isChecked, ...page } = await readBucket(call, bucket, (view) => ({
    ...listPage(view, table, request),
    isChecked: table !== 'uploads' && mayLackCopies(call.copies, view),
  }));
  const redundancies = isChecked ? await redundanciesOf(call.copies, page.rows) : [];
  const encode = (text: string | undefined) => (encoding === undefined || text === undefined ? text : uriEncodePath(text));
  const fields = {
    Prefix: encode(prefix),
    Delimiter: delimiter === '' ? undefined : encode(delimiter),
    EncodingType: encoding,
    IsTruncated: page.next !== null,
    CommonPrefixes: page.prefixes.map((common) => ({ Prefix: encode(common) })),
  };
  return { ...page, redundancies, countMax, encode, fields };
}

export function entriesOf({ rows, redundancies, encode }: Listing, further: XmlFields): readonly XmlFields[] {
  return rows.map(({ key, value }, at) => {
    const { modifiedMs, etag, size, checksum } = headIn(value);
    return {
      Key: encode(key),
      LastModified: isoTime(modifiedMs),
      ETag: quoted(etag),
      Size: size,
      StorageClass: STORAGE_CLASSES[redundancies[at] ?? 'full'],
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
    Contents: entriesOf(listing, { Owner: ownerOf(call) }),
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
    Contents: entriesOf(listing, { Owner: call.query.get('fetch-owner') === 'true' ? ownerOf(call) : undefined }),
  });
};
