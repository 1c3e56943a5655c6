/** Returns objects and their attributes. */
import type { OutgoingHttpHeaders } from 'node:http';
import { PARTS_MAX } from '../objects/records.ts';
import type { Checksum, Extent, StoredObject } from '../objects/records.ts';
import { S3Error } from '../http/errors.ts';
import type { XmlFields } from '../http/xml.ts';
import { parseCount, quoted, readObject, versionHeaders, versionNameOf, xmlAnswer } from './call.ts';
import type { Call, Handler } from './call.ts';
import { checksumField, checksumHeaders, isHeaderValue, isNotModified, rangeOf, STORED_HEADERS } from './object-headers.ts';
import type { ByteRange } from './object-headers.ts';

const PARTS_LISTED_MAX = 1000;

export function parsePartNumber(text: string | undefined): number {
  if (!/^[1-9]\d{0,4}$/.test(text ?? '') || Number(text) > PARTS_MAX)
    throw new S3Error('InvalidArgument', `a part number must be 1 to ${PARTS_MAX}`);
  return Number(text);
}

/** Null unless the object comes from a multipart upload. */
function partsOf({ head, content }: StoredObject): readonly Extent[] | null {
  return typeof content !== 'string' && head.etag.includes('-') ? content : null;
}

function checksumOfPart({ head }: StoredObject, { checksum }: Extent): Checksum | undefined {
  return head.checksum && checksum !== undefined ? { ...head.checksum, value: checksum } : undefined;
}

/** Also answers HEAD. */
export const getObject: Handler = async (call) => {
  const partNumber = call.query.has('partNumber') ? parsePartNumber(call.query.get('partNumber')) : null;
  const stored = await readObject(call, versionNameOf(call));
  const { head, content } = stored;
  const identity = {
    etag: quoted(head.etag),
    'last-modified': new Date(head.modifiedMs).toUTCString(),
    ...versionHeaders(stored),
  };
  if (isNotModified(call.headers, '', head)) return { status: 304, headers: identity };
  const { range, checksum, partCount } = select(call, stored, partNumber);
  const { start, end } = range ?? { start: 0, end: head.size };
  const headers: OutgoingHttpHeaders = {
    'content-type': 'binary/octet-stream',
    ...Object.fromEntries(head.headers),
    ...overriddenHeaders(call),
    ...identity,
    'accept-ranges': 'bytes',
    'x-amz-storage-class': 'STANDARD',
    'content-length': end - start,
    ...(range ? { 'content-range': `bytes ${start}-${end - 1}/${head.size}` } : {}),
    ...(partCount === undefined ? {} : { 'x-amz-mp-parts-count': partCount }),
    ...(head.tags?.length ? { 'x-amz-tagging-count': head.tags.length } : {}),
    ...(call.headers.get('x-amz-checksum-mode')?.toUpperCase() === 'ENABLED' ? checksumHeaders(checksum) : {}),
  };
  return {
    status: range ? 206 : 200,
    headers,
    body: call.method === 'HEAD' ? undefined : call.copies.readContent(content, start, end),
  };
};

interface Selection {
  readonly range: ByteRange | null;
  /** The checksum of the selected bytes, if it is known. */
  readonly checksum: Checksum | undefined;
  readonly partCount?: number;
}

function select({ headers }: Call, stored: StoredObject, number: number | null): Selection {
  const { size, checksum, etag } = stored.head;
  if (number === null) {
    const range = (headers.get('if-range') ?? quoted(etag)) === quoted(etag) ? rangeOf(headers.get('range'), size) : null;
    return { range, checksum: range === null || range.end - range.start === size ? checksum : undefined };
  }
  if (headers.has('range')) throw new S3Error('InvalidRequest', 'a request cannot have both Range and partNumber');
  const parts = partsOf(stored);
  if (parts === null && number === 1) return { range: size === 0 ? null : { start: 0, end: size }, checksum };
  const part = parts?.[number - 1];
  if (!parts || !part) throw new S3Error('InvalidPartNumber', `the object has no part ${number}`);
  const start = parts.slice(0, number - 1).reduce((sum, each) => sum + each.size, 0);
  return {
    range: size === 0 ? null : { start, end: start + part.size },
    checksum: checksumOfPart(stored, part),
    partCount: parts.length,
  };
}

function overriddenHeaders({ query }: Call): OutgoingHttpHeaders {
  const overridden = STORED_HEADERS.filter((name) => query.has(`response-${name}`)).map(
    (name) => [name, Buffer.from(query.get(`response-${name}`) ?? '').toString('latin1')] as const,
  );
  if (!overridden.every(([, value]) => isHeaderValue(value)))
    throw new S3Error('InvalidArgument', 'response-* parameters must be valid HTTP headers');
  return Object.fromEntries(overridden);
}

const ATTRIBUTES = ['ETag', 'Checksum', 'ObjectParts', 'StorageClass', 'ObjectSize'];

export const getAttributes: Handler = async (call) => {
  const header = call.headers.get('x-amz-object-attributes') ?? '';
  const names = header.split(',').map((name) => name.trim());
  const message = `x-amz-object-attributes must list one or more of ${ATTRIBUTES.join(', ')}`;
  if (header !== '' && !names.every((name) => ATTRIBUTES.includes(name))) throw new S3Error('InvalidArgument', message);
  const stored = await readObject(call, versionNameOf(call));
  if (header === '') throw new S3Error('InvalidRequest', message);
  const { etag, size, checksum, modifiedMs } = stored.head;
  const all: XmlFields = {
    ETag: etag,
    // In this response, Amazon S3 omits the suffix with the number of parts.
    Checksum: checksum && {
      ...checksumField({ ...checksum, value: checksum.value.replace(/-\d+$/, '') }),
      ChecksumType: checksum.type,
    },
    ObjectParts: describeParts(call, stored),
    StorageClass: 'STANDARD',
    ObjectSize: size,
  };
  const wanted = Object.fromEntries(Object.entries(all).filter(([name]) => names.includes(name)));
  const headers = { 'last-modified': new Date(modifiedMs).toUTCString(), ...versionHeaders({ versionId: stored.versionId }) };
  return xmlAnswer('GetObjectAttributesResponse', wanted, headers);
};

function describeParts({ headers }: Call, stored: StoredObject): XmlFields | undefined {
  const parts = partsOf(stored);
  if (parts === null) return undefined;
  const after = parseCount('x-amz-part-number-marker', headers.get('x-amz-part-number-marker')) ?? 0;
  const countMax = Math.min(PARTS_LISTED_MAX, parseCount('x-amz-max-parts', headers.get('x-amz-max-parts')) ?? PARTS_LISTED_MAX);
  const listed = parts.slice(after, after + countMax);
  return {
    PartsCount: parts.length,
    PartNumberMarker: after,
    NextPartNumberMarker: after + listed.length,
    MaxParts: countMax,
    IsTruncated: after + listed.length < parts.length,
    Part: listed.map((part, at) => ({
      PartNumber: after + at + 1,
      Size: part.size,
      ...checksumField(checksumOfPart(stored, part)),
    })),
  };
}
