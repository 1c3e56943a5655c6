/** The headers that describe an object, set conditions, or select a range. */
import type { OutgoingHttpHeaders } from 'node:http';
import type { Conditions } from '../objects/operations.ts';
import type { Checksum, Description, ObjectHead } from '../objects/records.ts';
import { CHECKSUM_HEADER } from '../http/body.ts';
import { S3Error } from '../http/errors.ts';
import type { S3Request } from '../http/request.ts';
import type { XmlFields } from '../http/xml.ts';
import { preconditionFailed, unquoted } from './call.ts';
import { parseTags } from './tags.ts';

type Headers = S3Request['headers'];

export const STORED_HEADERS = [
  'cache-control',
  'content-disposition',
  'content-encoding',
  'content-language',
  'content-type',
  'expires',
];
const METADATA_HEADER = 'x-amz-meta-';
/** As in Amazon S3. */
export const METADATA_BYTES_MAX = 2048;
/** It is only stored and returned, because buckets can't be websites. */
export const REDIRECT_HEADER = 'x-amz-website-redirect-location';

/** @throws S3Error */
export function descriptionOf({ headers }: S3Request): Description {
  const metadata = [...headers].filter(([name]) => name.startsWith(METADATA_HEADER));
  if (metadata.reduce((sum, [name, value]) => sum + name.length - METADATA_HEADER.length + value.length, 0) > METADATA_BYTES_MAX)
    throw new S3Error('MetadataTooLarge', `the ${METADATA_HEADER}* headers must be at most ${METADATA_BYTES_MAX} bytes in total`);
  const standard = [...STORED_HEADERS, REDIRECT_HEADER].map((name) => {
    const value = headers.get(name) ?? '';
    return [name, name === 'content-encoding' ? value.replace(/^aws-chunked\s*(,\s*|$)|,\s*aws-chunked$/, '') : value] as const;
  });
  const stored = [...standard.filter(([, value]) => value !== ''), ...metadata];
  // Headers from a form or a query have not been checked by the HTTP parser.
  if (!stored.every(([name, value]) => /^[!#-'*+.0-9^-z|~-]+$/.test(name) && isHeaderValue(value)))
    throw new S3Error('InvalidArgument', 'metadata must be valid HTTP headers');
  if (!/^($|\/|https?:\/\/)/.test(headers.get(REDIRECT_HEADER) ?? ''))
    throw new S3Error('InvalidRedirectLocation', `${REDIRECT_HEADER} must start with /, http:// or https://`);
  const tags = parseTags(headers.get('x-amz-tagging') ?? '');
  return { headers: stored, tags: tags.length === 0 ? undefined : tags };
}

export function isHeaderValue(latin1: string): boolean {
  return /^[\t -~\x80-\xff]*$/.test(latin1);
}

/** The conditions of a write, which are checked when the leader runs it. @throws S3Error */
export function conditionsOf(headers: Headers): Conditions {
  const [ifMatch, ifNoneMatch] = [headers.get('if-match'), headers.get('if-none-match')];
  if (headers.has('if-unmodified-since'))
    throw new S3Error('NotImplemented', 'a write cannot have If-Unmodified-Since; use If-Match');
  if (ifNoneMatch !== undefined && (unquoted(ifNoneMatch) !== '*' || ifMatch !== undefined))
    throw new S3Error('NotImplemented', 'in a write, If-None-Match must be *, and cannot be combined with If-Match');
  return {
    ifMatch: ifMatch === undefined ? undefined : unquoted(ifMatch),
    ifAbsent: ifNoneMatch === undefined ? undefined : true,
  };
}

/**
 * The conditions of a read (RFC 9110, 13.2.2).
 * @param prefix precedes the header names, as in `x-amz-copy-source-if-match`
 * @throws S3Error
 */
export function isNotModified(headers: Headers, prefix: string, { etag, modifiedMs }: ObjectHead): boolean {
  const matches = (name: string): boolean | undefined =>
    headers
      .get(prefix + name)
      ?.split(',')
      .some((each) => ['*', etag].includes(unquoted(each.replace('W/', ''))));
  // HTTP has no fractions of seconds. Comparisons with an invalid date are false.
  const laterThan = (name: string): number => Math.floor(modifiedMs / 1000) * 1000 - Date.parse(headers.get(prefix + name) ?? '');
  const isMatch = matches('if-match');
  if (isMatch === false) throw preconditionFailed(`${prefix}If-Match`);
  if (isMatch === undefined && laterThan('if-unmodified-since') > 0) throw preconditionFailed(`${prefix}If-Unmodified-Since`);
  return matches('if-none-match') ?? laterThan('if-modified-since') <= 0;
}

/** `start <= position < end`. */
export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** Null for the whole object: as in Amazon S3, a malformed header and several ranges are ignored. @throws S3Error */
export function rangeOf(header: string | undefined, size: number): ByteRange | null {
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/.exec(header ?? '') ?? [];
  if (last === '' ? first === '' : Number(last) < Number(first)) return null;
  if (size === 0 && first === '' && Number(last) > 0) return null;
  const start = first === '' ? Math.max(0, size - Number(last)) : Number(first);
  if (start >= size) throw new S3Error('InvalidRange', `the range is outside the object (${size} bytes)`);
  return { start, end: first === '' || last === '' ? size : Math.min(size, Number(last) + 1) };
}

export function checksumHeaders(checksum: Checksum | undefined): OutgoingHttpHeaders {
  return checksum ? { [CHECKSUM_HEADER + checksum.algorithm]: checksum.value, [`${CHECKSUM_HEADER}type`]: checksum.type } : {};
}

export function checksumField(checksum: Pick<Checksum, 'algorithm' | 'value'> | undefined): XmlFields {
  return checksum ? { [`Checksum${checksum.algorithm.toUpperCase()}`]: checksum.value } : {};
}
