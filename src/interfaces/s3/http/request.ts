/** The head of a request to the S3 API. The bucket is the first part of the path, never a part of the host name. */
import { S3Error } from './errors.ts';
import type { S3ErrorCode } from './errors.ts';

export interface S3Request {
  readonly method: string;
  /** As it was sent, without the query. */
  readonly rawPath: string;
  /** Empty for requests to the service, such as `ListBuckets`. */
  readonly bucket: string;
  /** Empty for requests to a bucket. */
  readonly key: string;
  readonly parameters: readonly (readonly [string, string])[];
  readonly query: ReadonlyMap<string, string>;
  /** Names in lower case, values in Latin-1. Repeated headers are joined by commas. */
  readonly headers: ReadonlyMap<string, string>;
}

/** @throws S3Error */
export function parseRequest(method: string, url: string, rawHeaders: readonly string[]): S3Request {
  const [rawPath, rawQuery] = splitAt(url, '?');
  if (!rawPath.startsWith('/')) throw new S3Error('InvalidURI', 'the path must start with /');
  const [bucket, key] = splitAt(uriDecode(rawPath.slice(1)), '/');
  const parameters = rawQuery
    .split('&')
    .filter((parameter) => parameter !== '')
    .map((parameter) => splitAt(parameter.replaceAll('+', ' '), '='))
    .map(([name, value]) => [uriDecode(name), uriDecode(value)] as const);
  const headers = new Map<string, string>();
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const [name, value] = [(rawHeaders[at] ?? '').toLowerCase(), rawHeaders[at + 1] ?? ''];
    const earlier = headers.get(name);
    headers.set(name, earlier === undefined ? value : `${earlier},${value}`);
  }
  return { method, rawPath, bucket, key, parameters, query: new Map(parameters), headers };
}

const SIGNING_PARAMETER =
  /^x-amz-(algorithm|credential|date|expires|signedheaders|signature|content-sha256|sdk-checksum-algorithm)$/;
/** The SDK for JavaScript presigns uploads with the checksum of an empty body, regardless of the actual body. */
const EMPTY_CHECKSUM = 'x-amz-checksum-crc32=AAAAAA==';

/** Presigning moves headers into the query, where both signature versions cover them. Call it after the signature is verified. */
export function withQueryHeaders(request: S3Request): S3Request {
  const moved = request.parameters
    .map(([name, value]) => [name.toLowerCase(), Buffer.from(value).toString('latin1')] as const)
    .filter(
      ([name, value]) => name.startsWith('x-amz-') && !SIGNING_PARAMETER.test(name) && `${name}=${value}` !== EMPTY_CHECKSUM,
    );
  // Metadata is returned as headers.
  if (moved.some(([name, value]) => !/^[\w.-]+$/.test(name) || /[^\t -~\x80-\xff]/.test(value)))
    throw new S3Error('InvalidArgument', 'x-amz-* parameters must be valid HTTP headers');
  return moved.length === 0 ? request : { ...request, headers: new Map([...moved, ...request.headers]) };
}

/** The second part is empty if there is no separator. */
export function splitAt(text: string, separator: string): readonly [string, string] {
  const at = text.indexOf(separator);
  return at === -1 ? [text, ''] : [text.slice(0, at), text.slice(at + separator.length)];
}

/** @throws S3Error with this code */
export function uriDecode(text: string, code: S3ErrorCode = 'InvalidURI'): string {
  try {
    return decodeURIComponent(text);
  } catch (error) {
    throw new S3Error(code, 'the request contains invalid percent-encoded UTF-8', { cause: error });
  }
}

/** Encodes everything but the unreserved characters of RFC 3986. */
export function uriEncode(text: string): string {
  return encodeURIComponent(text).replace(/[!'()*]/g, (each) => `%${each.charCodeAt(0).toString(16).toUpperCase()}`);
}

export function uriEncodePath(text: string): string {
  return text.split('/').map(uriEncode).join('/');
}
