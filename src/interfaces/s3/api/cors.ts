/** The CORS rules of a bucket, which let web pages on other origins use presigned URLs and forms. */
import { rowOf } from '../objects/records.ts';
import type { CorsRule } from '../objects/records.ts';
import type { SpaceView } from '../../../base/space.ts';
import { S3Error } from '../http/errors.ts';
import { splitAt } from '../http/request.ts';
import type { S3Request } from '../http/request.ts';
import { parseXml } from '../http/xml.ts';
import type { XmlElement } from '../http/xml.ts';
import { NO_CONTENT, readBucket, write, xmlAnswer } from './call.ts';
import type { Call, Handler } from './call.ts';

/** Unauthenticated requests are matched against the rules, so both must be small (rule S19). */
const CORS_BYTES_MAX = 16 * 1024;
const REQUESTED_HEADERS_MAX = 64;
const METHODS: readonly string[] = ['GET', 'HEAD', 'PUT', 'POST', 'DELETE'];
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;

export const getCors: Handler = (call) =>
  readBucket(call, call.bucket, (_, { cors = [] }) => {
    if (cors.length === 0) throw new S3Error('NoSuchCORSConfiguration', 'the bucket has no CORS rules');
    return xmlAnswer('CORSConfiguration', { CORSRule: cors });
  });

export const putCors: Handler = async (call) => {
  const document = parseXml((await call.openBody().read(CORS_BYTES_MAX)).toString(), 'CORSConfiguration');
  const cors = document.all('CORSRule').map(parseRule);
  if (cors.length === 0) throw new S3Error('MalformedXML', 'CORSConfiguration must have at least one CORSRule');
  await setRules(call, cors);
  return {};
};

export const deleteCors: Handler = async (call) => {
  await setRules(call, []);
  return NO_CONTENT;
};

async function setRules(call: Call, cors: readonly CorsRule[]): Promise<void> {
  await write(call, { type: 'configure-bucket', bucket: call.bucket, cors });
  // The rules are read from the local state, so wait until this member has applied them.
  await call.copies.space.read(() => null);
}

function parseRule(element: XmlElement): CorsRule {
  const all = (name: string): string[] => element.all(name).map(({ text }) => text.trim());
  const maxAge = element.textOf('MaxAgeSeconds')?.trim();
  const rule = {
    ID: element.textOf('ID'),
    AllowedHeader: all('AllowedHeader'),
    AllowedMethod: all('AllowedMethod'),
    AllowedOrigin: all('AllowedOrigin'),
    ExposeHeader: all('ExposeHeader'),
    MaxAgeSeconds: maxAge === undefined ? undefined : Number(maxAge),
  };
  if (rule.AllowedMethod.length === 0 || rule.AllowedOrigin.length === 0 || !/^-?\d{1,10}$/.test(maxAge ?? '0'))
    throw new S3Error('MalformedXML', 'a CORSRule needs AllowedMethod and AllowedOrigin, and MaxAgeSeconds must be a number');
  if (!rule.AllowedMethod.every((method) => METHODS.includes(method)))
    throw new S3Error('InvalidRequest', `AllowedMethod must be one of ${METHODS.join(', ')}`);
  if ([...rule.AllowedOrigin, ...rule.AllowedHeader].some((pattern) => pattern.indexOf('*') !== pattern.lastIndexOf('*')))
    throw new S3Error('InvalidRequest', 'AllowedOrigin and AllowedHeader can contain at most one wildcard');
  if (![...rule.AllowedHeader, ...rule.ExposeHeader].every((name) => HEADER_NAME.test(name)))
    throw new S3Error('InvalidRequest', 'AllowedHeader and ExposeHeader must be valid header names');
  return rule;
}

/**
 * The headers for the response; empty if no rule allows the request. `view` is the local state, because a preflight request is
 * unauthenticated and must not cause work for the leader. @throws S3Error if a preflight request is malformed or not allowed
 */
export function corsHeaders(view: SpaceView | null, { method, bucket, headers }: S3Request): Readonly<Record<string, string>> {
  const [origin, isPreflight] = [headers.get('origin'), method === 'OPTIONS'];
  if (!origin && !isPreflight) return {};
  const wanted = headers.get('access-control-request-method') ?? method;
  const names = (headers.get('access-control-request-headers') ?? '').split(',').map((name) => name.trim().toLowerCase());
  const requested = names.filter((name) => name !== '');
  const isValid =
    METHODS.includes(wanted) && names.length <= REQUESTED_HEADERS_MAX && requested.every((name) => HEADER_NAME.test(name));
  if (!origin || (isPreflight && !isValid))
    throw new S3Error('BadRequest', 'a preflight request needs an Origin, and valid Access-Control-Request-* headers');
  const rule = (view && isValid ? rowOf(view, 'buckets', bucket)?.cors : [])?.find(
    ({ AllowedMethod, AllowedOrigin, AllowedHeader }) =>
      AllowedMethod.includes(wanted) &&
      AllowedOrigin.some((pattern) => matches(pattern, origin)) &&
      requested.every((name) => AllowedHeader.some((pattern) => matches(pattern.toLowerCase(), name))),
  );
  // A missing bucket gets the same error, so that unauthenticated clients can't find out which buckets exist.
  if (!rule && isPreflight) throw new S3Error('AccessForbidden', 'no CORS rule of the bucket allows this request');
  if (!rule) return {};
  const isForAll = rule.AllowedOrigin.includes('*');
  return {
    'access-control-allow-origin': isForAll ? '*' : origin,
    'access-control-allow-credentials': String(!isForAll),
    'access-control-allow-methods': rule.AllowedMethod.join(', '),
    // Browsers need the ETag of each part to complete a multipart upload.
    'access-control-expose-headers': [...new Set([...rule.ExposeHeader, 'ETag'])].join(', '),
    ...(requested.length > 0 && { 'access-control-allow-headers': requested.join(', ') }),
    ...(rule.MaxAgeSeconds !== undefined && { 'access-control-max-age': String(rule.MaxAgeSeconds) }),
    vary: 'Origin, Access-Control-Request-Headers, Access-Control-Request-Method',
  };
}

function matches(pattern: string, text: string): boolean {
  if (!pattern.includes('*')) return pattern === text;
  const [start, end] = splitAt(pattern, '*');
  return text.length >= start.length + end.length && text.startsWith(start) && text.endsWith(end);
}
