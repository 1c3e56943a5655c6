/** Multipart uploads. Each part is a blob, and the completed object lists them, so completing copies nothing. */
import { createHash } from 'node:crypto';
import { LISTED_MAX } from '../objects/listing.ts';
import { digestOf } from '../objects/machine.ts';
import type { VersionFacts } from '../objects/operations.ts';
import { firstOf, objectOf, partKey, PARTS_MAX, rowOf, rowsOf, SEPARATOR, uploadKey } from '../objects/records.ts';
import type { Checksum, ChecksumKind, ObjectHead, Part, StoredObject, Upload, UploadName } from '../objects/records.ts';
import type { SpaceView } from '../../../base/space.ts';
import { checkFormat, CHECKSUM_HEADER, checksumAlgorithmIn, isDigest, parseAlgorithm, RequestBody } from '../http/body.ts';
import { DIGEST_BYTES, isCrc } from '../http/checksums.ts';
import { S3Error } from '../http/errors.ts';
import type { XmlElement } from '../http/xml.ts';
import { placeBlob } from '../content/placement.ts';
import { isAnyLost, mayLackCopies } from '../content/redundancies.ts';
import { list } from './buckets.ts';
import {
  accepted,
  errorOf,
  factsOf,
  isoTime,
  locationOf,
  nameOf,
  NO_CONTENT,
  ownerOf,
  parseCount,
  quoted,
  readBucket,
  readXml,
  unquoted,
  untilUnchanged,
  versionHeaders,
  write,
  xmlAnswer,
} from './call.ts';
import type { Answer, Call, Handler } from './call.ts';
import { combineChecksums } from './object-checksums.ts';
import { checksumField, conditionsOf, descriptionOf } from './object-headers.ts';
import { parsePartNumber } from './object-reads.ts';
import { checksumOf, COPY_SOURCE, readSource, sizeMaxOf } from './object-writes.ts';
import { CHECKSUM_ALGORITHMS } from '../../../base/checksum-algorithms.ts';

/** As in Amazon S3; the last part may be shorter. */
export const PART_BYTES_MIN = 5 * 1024 * 1024;

function uploadNameOf(call: Call): UploadName {
  const uploadId = call.query.get('uploadId') ?? '';
  // A malformed ID becomes one that no upload has, so that NoSuchBucket takes precedence over NoSuchUpload.
  return { ...nameOf(call), uploadId: /^[0-9a-f]{32}$/.test(uploadId) ? uploadId : '0'.repeat(32) };
}

function uploadIn(view: SpaceView, name: UploadName): Upload {
  const upload = rowOf(view, 'uploads', uploadKey(name));
  if (!upload) throw errorOf('NoSuchUpload');
  return upload;
}

export const createUpload: Handler = async (call) => {
  const { clock, random } = call.copies.node.ports;
  // The uploads of a key are listed in the order of their IDs.
  const uploadId = Math.floor(clock.wallMs()).toString(16).padStart(12, '0') + random.hex(20);
  const checksum = checksumKindOf(call);
  await write(call, { type: 'create-upload', ...nameOf(call), uploadId, description: descriptionOf(call), checksum });
  const headers = checksum && {
    [`${CHECKSUM_HEADER}algorithm`]: checksum.algorithm.toUpperCase(),
    [`${CHECKSUM_HEADER}type`]: checksum.type,
  };
  return xmlAnswer('InitiateMultipartUploadResult', { Bucket: call.bucket, Key: call.key, UploadId: uploadId }, headers);
};

function checksumKindOf({ headers }: Call): ChecksumKind | undefined {
  const [name, given] = [headers.get(`${CHECKSUM_HEADER}algorithm`), headers.get(`${CHECKSUM_HEADER}type`)?.toUpperCase()];
  if (name === undefined && given === undefined) return undefined;
  const algorithm = parseAlgorithm(name ?? '');
  const type = given ?? (algorithm === 'crc64nvme' ? 'FULL_OBJECT' : 'COMPOSITE');
  if ((type === 'FULL_OBJECT' && isCrc(algorithm)) || (type === 'COMPOSITE' && algorithm !== 'crc64nvme'))
    return { algorithm, type };
  throw new S3Error('InvalidRequest', `the checksum type ${type} cannot be used with ${algorithm.toUpperCase()}`);
}

export const putPart: Handler = async (call) => {
  const [number, name] = [parsePartNumber(call.query.get('partNumber')), uploadNameOf(call)];
  const { checksum: kind } = await readBucket(call, name.bucket, (view) => uploadIn(view, name));
  const source = call.headers.has(COPY_SOURCE) ? await readSource(call) : null;
  const body = source ? copiedBody(call, source) : call.openBody();
  body.algorithm ??= kind?.algorithm;
  if (kind && body.algorithm !== kind.algorithm)
    throw new S3Error(
      'InvalidRequest',
      `the parts of this upload must use the checksum algorithm ${kind.algorithm.toUpperCase()}`,
    );
  const reply = await placeBlob(call.copies, {
    bucket: name.bucket,
    size: sizeMaxOf(body),
    body,
    commit: (content) => ({ type: 'put-part', ...name, number, etag: body.digests.etag, checksum: checksumOf(body), content }),
  });
  const [{ timeMs }, { etag, checksum }] = [accepted(reply), body.digests];
  if (source)
    return xmlAnswer(
      'CopyPartResult',
      { LastModified: isoTime(timeMs), ETag: quoted(etag), ...checksumField(checksum) },
      source.sourceHeaders,
    );
  return { headers: { etag: quoted(etag), ...(checksum ? { [CHECKSUM_HEADER + checksum.algorithm]: checksum.value } : {}) } };
};

function copiedBody(call: Call, { head, content }: StoredObject): RequestBody {
  const range = call.headers.get(`${COPY_SOURCE}-range`);
  const [, first, last] = /^bytes=(\d+)-(\d+)$/.exec(range ?? '') ?? [];
  const [start, end] = range === undefined ? [0, head.size] : [Number(first), Number(last) + 1];
  if (range !== undefined && !(start < end && end <= head.size))
    throw new S3Error(
      'InvalidArgument',
      `${COPY_SOURCE}-range must be bytes=FIRST-LAST, within the ${head.size} bytes of the source`,
    );
  async function* stream(): AsyncGenerator<Buffer, void, undefined> {
    for await (const pieces of call.copies.readContent(content, start, end)) yield* pieces;
  }
  const headers = new Map([['content-length', String(end - start)]]);
  return new RequestBody({ headers, payloadHash: 'UNSIGNED-PAYLOAD', chain: null, stream: stream() });
}

export const completeUpload: Handler = async (call) => {
  const [name, conditions] = [uploadNameOf(call), conditionsOf(call.headers)];
  const expected = expectedChecksum(call);
  // These headers describe the whole object, not the body of this request.
  const listed = (await readXml(call.openBody(/^x-amz-checksum-/), 'CompleteMultipartUpload')).all('Part');
  if (listed.length === 0 || listed.length > PARTS_MAX)
    throw new S3Error('MalformedXML', `an object must have 1 to ${PARTS_MAX} parts`);
  if (listed.some((part) => part.textOf('PartNumber') === undefined || part.textOf('ETag') === undefined))
    throw new S3Error('MalformedXML', 'each Part must have a PartNumber and an ETag');
  const numbers = listed.map((part) => parsePartNumber(part.textOf('PartNumber')?.trim()));
  if (numbers.some((number, at) => number <= (numbers[at - 1] ?? 0)))
    throw new S3Error('InvalidPartOrder', 'the parts must be in ascending order');
  const md5 = createHash('md5');
  for (const part of listed) md5.update(Buffer.from(unquoted(part.textOf('ETag') ?? ''), 'hex'));
  const etag = `${md5.digest('hex')}-${listed.length}`;
  return untilUnchanged(async () => {
    const found = await readBucket(call, name.bucket, (view, bucket) => {
      const head = objectOf(view, name)?.head;
      // This is a retry: the upload is already complete, with these ETags.
      if (head?.uploadId === name.uploadId && head.etag === etag) return { head, facts: factsOf(view, name, bucket, head) };
      return {
        upload: uploadIn(view, name),
        isAtRisk: mayLackCopies(call.copies, view),
        stored: numbers.map((number) => rowOf(view, 'parts', partKey(name.uploadId, number))),
      };
    });
    if (found.head) return completed(call, found.head, found.facts);
    const parts = listed.map((element, at) => checkPart(element, found.stored[at], at === listed.length - 1));
    // After a success, the client may delete its own copy.
    if (found.isAtRisk && (await isAnyLost(call.copies, parts)))
      throw new S3Error('InvalidPart', 'the content of a part was lost; upload the parts again');
    const extents = parts.map((part) => ({ ...part, checksum: part.checksum?.value }));
    const head = {
      etag,
      checksum: found.upload.checksum && (await combineChecksums(found.upload.checksum, extents)),
    };
    checkWhole(call, parts, head.checksum, expected);
    const reply = await call.copies.space.write({
      type: 'complete',
      ...name,
      numbers,
      digest: digestOf(parts),
      conditions,
      ...head,
    });
    if (reply.rejection === 'changed') return null;
    return completed(call, head, accepted(reply, conditions));
  });
};

function checkPart(listed: XmlElement, part: Part | undefined, isLast: boolean): Part {
  const number = listed.textOf('PartNumber') ?? '';
  const [given, second] = CHECKSUM_ALGORITHMS.flatMap((algorithm) => {
    const value = listed.textOf(`Checksum${algorithm.toUpperCase()}`);
    return value ? [{ algorithm, value }] : [];
  });
  if (second || (given && !isDigest(given.value, DIGEST_BYTES[given.algorithm])))
    throw new S3Error('InvalidArgument', `part ${number} must have at most one checksum, in Base64`);
  if (given && part?.checksum && given.algorithm !== part.checksum.algorithm)
    throw new S3Error('BadDigest', `part ${number} was uploaded with a ${part.checksum.algorithm.toUpperCase()} checksum`);
  if (part?.etag !== unquoted(listed.textOf('ETag') ?? '') || (given && given.value !== part.checksum?.value))
    throw new S3Error('InvalidPart', `part ${number} does not exist, or its ETag or checksum does not match`);
  if (part.size < PART_BYTES_MIN && !isLast)
    throw new S3Error('EntityTooSmall', `part ${number} is smaller than 5 MiB; only the last part may be`);
  return part;
}

type ExpectedChecksum = Pick<Checksum, 'algorithm' | 'value'> | undefined;

function expectedChecksum({ headers }: Call): ExpectedChecksum {
  const algorithm = checksumAlgorithmIn(headers);
  const value = algorithm && headers.get(CHECKSUM_HEADER + algorithm);
  if (algorithm === undefined || value === undefined) return undefined;
  checkFormat(algorithm, value.replace(/-\d+$/, ''));
  return { algorithm, value };
}

function checkWhole({ headers }: Call, parts: readonly Part[], checksum: Checksum | undefined, expected: ExpectedChecksum): void {
  const [size, given] = [parts.reduce((sum, part) => sum + part.size, 0), headers.get('x-amz-mp-object-size')];
  if (given !== undefined && Number(given) !== size)
    throw new S3Error('InvalidRequest', `x-amz-mp-object-size must be ${size}, the total size of the parts (got ${given})`);
  // An upload that was created without an algorithm has no checksum to compare.
  if (checksum === undefined) return;
  if ((headers.get(`${CHECKSUM_HEADER}type`)?.toUpperCase() ?? checksum.type) !== checksum.type)
    throw new S3Error('InvalidRequest', `the upload was created with the checksum type ${checksum.type}`);
  if (expected === undefined) return;
  const { algorithm, value } = expected;
  if (checksum.algorithm !== algorithm || ![value, `${value}-${parts.length}`].includes(checksum.value))
    throw new S3Error('BadDigest', `the parts do not match ${CHECKSUM_HEADER}${algorithm}`);
}

function completed(call: Call, { etag, checksum }: Pick<ObjectHead, 'etag' | 'checksum'>, facts: VersionFacts): Answer {
  const result = { Location: locationOf(call), Bucket: call.bucket, Key: call.key, ETag: quoted(etag) };
  return xmlAnswer(
    'CompleteMultipartUploadResult',
    { ...result, ...checksumField(checksum), ChecksumType: checksum?.type },
    versionHeaders(facts),
  );
}

export const abortUpload: Handler = async (call) => {
  await write(call, { type: 'abort', ...uploadNameOf(call) });
  return NO_CONTENT;
};

export const listParts: Handler = async (call) => {
  const name = uploadNameOf(call);
  const after = Math.min(PARTS_MAX, parseCount('part-number-marker', call.query.get('part-number-marker')) ?? 0);
  const countMax = Math.min(LISTED_MAX, parseCount('max-parts', call.query.get('max-parts')) ?? LISTED_MAX);
  const { upload, rows } = await readBucket(call, name.bucket, (view) => ({
    upload: uploadIn(view, name),
    rows: firstOf(rowsOf(view, 'parts', name.uploadId, partKey(name.uploadId, after + 1)), countMax + 1),
  }));
  const parts = rows.slice(0, countMax).map(([, part]) => part);
  return xmlAnswer('ListPartsResult', {
    Bucket: name.bucket,
    ...describeUpload(call, name.key, name.uploadId, upload),
    PartNumberMarker: after,
    NextPartNumberMarker: parts.at(-1)?.number ?? after,
    MaxParts: countMax,
    IsTruncated: rows.length > countMax,
    Part: parts.map(({ number, modifiedMs, etag, size, checksum }) => ({
      PartNumber: number,
      LastModified: isoTime(modifiedMs),
      ETag: quoted(etag),
      Size: size,
      ...checksumField(checksum),
    })),
  });
};

export const listUploads: Handler = async (call) => {
  const [key = '', uploadId = ''] = [call.query.get('key-marker'), call.query.get('upload-id-marker')];
  // Without an ID, the listing starts after all uploads of the key.
  const { rows, next, countMax, encode, fields } = await list(
    call,
    'uploads',
    key === '' ? '' : key + SEPARATOR + (uploadId || '~'),
  );
  return xmlAnswer('ListMultipartUploadsResult', {
    Bucket: call.bucket,
    KeyMarker: encode(key),
    UploadIdMarker: uploadId,
    NextKeyMarker: encode(next?.key),
    NextUploadIdMarker: next?.id,
    MaxUploads: countMax,
    ...fields,
    Upload: rows.map((row) => {
      const upload = JSON.parse(row.value.toString()) as Upload;
      return { ...describeUpload(call, encode(row.key), row.id, upload), Initiated: isoTime(upload.createdMs) };
    }),
  });
};

function describeUpload(call: Call, Key: string | undefined, UploadId: string, { checksum }: Upload) {
  const kind = { ChecksumAlgorithm: checksum?.algorithm.toUpperCase(), ChecksumType: checksum?.type };
  return { Key, UploadId, Initiator: ownerOf(call), Owner: ownerOf(call), StorageClass: 'STANDARD', ...kind };
}
