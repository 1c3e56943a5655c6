/**
 * Verifies AWS Signature Version 4, in the header `Authorization` or in a presigned URL. Any region is accepted.
 * https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-authenticating-requests.html
 */
import { createHash, createHmac, createSecretKey, timingSafeEqual } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { S3Error } from './errors.ts';
import type { S3ErrorCode } from './errors.ts';
import { splitAt, uriDecode, uriEncode, uriEncodePath } from './request.ts';
import type { S3Request } from './request.ts';

const ALGORITHM = 'AWS4-HMAC-SHA256';
export const CLOCK_SKEW_MS_MAX = 15 * 60_000;
const PRESIGNED_SECONDS_MAX = 7 * 86_400;
export const STREAMING = /^STREAMING-(UNSIGNED-PAYLOAD-TRAILER|AWS4-HMAC-SHA256-PAYLOAD(-TRAILER)?)$/;
const EMPTY_SHA256 = sha256('');

/** The signature of a request and its parameters, before they are verified. */
export interface Claim {
  readonly accessKey: string;
  /** Day, region, service and `aws4_request`. */
  readonly scope: readonly string[];
  readonly time: string;
  readonly signedHeaders: readonly string[];
  readonly signature: string;
  readonly payloadHash: string;
}

/** Null if the request is anonymous. @throws S3Error if the claim is malformed or outdated */
export function claimOf(request: S3Request, nowMs: number): Claim | null {
  const { headers, query } = request;
  const authorization = headers.get('authorization');
  const isPresigned = query.has('X-Amz-Algorithm') || query.has('X-Amz-Credential');
  // The signature of a presigned URL would also be valid in the header, which has no expiry and no limits for strangers.
  if (isPresigned && authorization !== undefined)
    throw new S3Error('InvalidArgument', 'a presigned URL must be sent without an Authorization header');
  if (authorization?.startsWith(`${ALGORITHM} `) === true) return headerClaim(request, authorization, nowMs);
  if (authorization !== undefined)
    throw new S3Error('InvalidArgument', `this authorization type is not supported; use ${ALGORITHM} (Signature Version 4)`);
  return isPresigned ? queryClaim(request, nowMs) : null;
}

/** @throws S3Error */
export function checkPayloadHash(payloadHash: string): void {
  if (!STREAMING.test(payloadHash) && !/^([0-9a-f]{64}|UNSIGNED-PAYLOAD)$/.test(payloadHash))
    throw new S3Error('InvalidArgument', 'x-amz-content-sha256 must be a SHA-256 in hex, UNSIGNED-PAYLOAD or STREAMING-*');
}

/** The claim in the fields of an HTML form, whose names are in lower case. @throws S3Error */
export function formClaimOf(fields: ReadonlyMap<string, string>): Claim {
  const [code, time] = ['InvalidArgument' as const, fields.get('x-amz-date') ?? ''];
  if (fields.get('x-amz-algorithm') !== ALGORITHM) throw new S3Error(code, `x-amz-algorithm must be ${ALGORITHM}`);
  if (Number.isNaN(parseTime(time))) throw new S3Error(code, 'x-amz-date must be a time such as 20260102T150405Z');
  return claimFrom((name) => (name === 'SignedHeaders' ? '' : fields.get(`x-amz-${name.toLowerCase()}`)), time, '', code);
}

function headerClaim({ headers }: S3Request, authorization: string, nowMs: number): Claim {
  const parts = authorization.slice(ALGORITHM.length).split(',');
  const fields = new Map(parts.map((part) => splitAt(part.trim(), '=')));
  const time = headers.get('x-amz-date') ?? compactTime(headers.get('date') ?? '');
  const timeMs = parseTime(time);
  if (Number.isNaN(timeMs)) throw new S3Error('AccessDenied', 'a signed request needs a valid x-amz-date or Date header');
  const payloadHash = headers.get('x-amz-content-sha256');
  const claim = claimFrom((name) => fields.get(name), time, payloadHash ?? '', 'AuthorizationHeaderMalformed');
  if (payloadHash === undefined) throw new S3Error('InvalidRequest', 'the header x-amz-content-sha256 is missing');
  checkPayloadHash(payloadHash);
  if (Math.abs(timeMs - nowMs) > CLOCK_SKEW_MS_MAX)
    throw new S3Error(
      'RequestTimeTooSkewed',
      `the time of the request (${time}) differs from the server time by more than 15 minutes`,
    );
  return claim;
}

function queryClaim({ query, headers }: S3Request, nowMs: number): Claim {
  const code = 'AuthorizationQueryParametersError';
  const [time, expires] = [query.get('X-Amz-Date') ?? '', query.get('X-Amz-Expires') ?? ''];
  const timeMs = parseTime(time);
  if (query.get('X-Amz-Algorithm') !== ALGORITHM) throw new S3Error(code, `X-Amz-Algorithm must be ${ALGORITHM}`);
  if (Number.isNaN(timeMs)) throw new S3Error(code, 'X-Amz-Date must be a time such as 20260102T150405Z');
  if (!/^\d{1,6}$/.test(expires) || Number(expires) > PRESIGNED_SECONDS_MAX)
    throw new S3Error(code, `X-Amz-Expires must be 0 to ${PRESIGNED_SECONDS_MAX} seconds`);
  const payloadHash = query.get('X-Amz-Content-Sha256') ?? headers.get('x-amz-content-sha256') ?? 'UNSIGNED-PAYLOAD';
  const claim = claimFrom((name) => query.get(`X-Amz-${name}`), time, payloadHash, code);
  if (nowMs > timeMs + Number(expires) * 1000) throw new S3Error('AccessDenied', 'the presigned URL has expired');
  if (timeMs > nowMs + CLOCK_SKEW_MS_MAX) throw new S3Error('AccessDenied', 'the presigned URL is not valid yet');
  return claim;
}

function claimFrom(field: (name: string) => string | undefined, time: string, payloadHash: string, code: S3ErrorCode): Claim {
  const [credential, signedHeaders, signature] = [field('Credential'), field('SignedHeaders'), field('Signature')];
  if (credential === undefined || signedHeaders === undefined || signature === undefined)
    throw new S3Error(code, 'a signature needs Credential, SignedHeaders and Signature');
  const [accessKey = '', ...scope] = credential.split('/');
  if (scope.length !== 4 || scope[0] !== time.slice(0, 8) || scope[2] !== 's3' || scope[3] !== 'aws4_request')
    throw new S3Error(code, `Credential must be ACCESS_KEY/${time.slice(0, 8)}/REGION/s3/aws4_request`);
  const names = signedHeaders.split(';');
  // Each repetition would add the whole header to the signed text.
  if (new Set(names).size < names.length) throw new S3Error(code, 'SignedHeaders contains a header twice');
  return { accessKey, scope, time, signedHeaders: names, signature, payloadHash };
}

function compactTime(httpDate: string): string {
  const timeMs = Date.parse(httpDate);
  return Number.isNaN(timeMs) ? '' : new Date(timeMs).toISOString().replace(/[-:]|\.\d+/g, '');
}

function parseTime(time: string): number {
  const compact = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/;
  return compact.test(time) ? Date.parse(time.replace(compact, '$1-$2-$3T$4:$5:$6Z')) : NaN;
}

/** Returns the chain for the pieces of the body. @throws S3Error unless one of the secret keys has signed the request */
export function verify(request: S3Request, claim: Claim, secretKeys: readonly string[]): SignatureChain {
  // Otherwise, whoever has a presigned URL could add a header that copies any object of the signer.
  const unsigned = ['host', ...request.headers.keys()].find(
    (name) =>
      (name === 'host' || name.startsWith('x-amz-')) && name !== 'x-amz-content-sha256' && !claim.signedHeaders.includes(name),
  );
  if (unsigned !== undefined) throw new S3Error('AccessDenied', `the header ${unsigned} must be signed`);
  // Some clients sign the path as they send it.
  const paths = new Set([uriEncodePath(uriDecode(request.rawPath)), request.rawPath]);
  for (const secretKey of secretKeys) {
    const chain = new SignatureChain(claim, secretKey);
    for (const path of paths) if (chain.signsRequest(sha256(canonicalRequest(request, claim, path)))) return chain;
  }
  throw new S3Error(
    'SignatureDoesNotMatch',
    'the signature does not match the request; use AWS_SECRET_ACCESS_KEY from the binding of this cluster, not the password',
  );
}

function canonicalRequest({ method, parameters, headers }: S3Request, claim: Claim, path: string): string {
  const query = parameters
    .filter(([name]) => name !== 'X-Amz-Signature')
    // The separator sorts before every other character.
    .map(([name, value]) => `${uriEncode(name)}\0${uriEncode(value)}`)
    .sort()
    .join('&')
    .replaceAll('\0', '=');
  const lines = claim.signedHeaders.map((name) => `${name}:${(headers.get(name) ?? '').replace(/[ \t]+/g, ' ')}\n`);
  return [method, path, query, lines.join(''), claim.signedHeaders.join(';'), claim.payloadHash].join('\n');
}

/** Verifies the signatures in an `aws-chunked` body. Each is computed from its piece of the body and the previous signature. */
export class SignatureChain {
  readonly #claim: Claim;
  readonly #key: KeyObject;
  #previous: string;

  constructor(claim: Claim, secretKey: string) {
    this.#claim = claim;
    this.#key = signingKeyOf(secretKey, claim.scope);
    this.#previous = claim.signature;
  }

  signsRequest(requestHash: string): boolean {
    return this.#matches(this.#claim.signature, ALGORITHM, [requestHash]);
  }

  signsPolicy(policy: string): boolean {
    return isSignature(this.#claim.signature, hmac(this.#key, policy));
  }

  signsPiece(signature: string, pieceHash: string): boolean {
    return this.#matches(signature, `${ALGORITHM}-PAYLOAD`, [this.#previous, EMPTY_SHA256, pieceHash]);
  }

  signsTrailer(signature: string, trailer: string): boolean {
    return this.#matches(signature, `${ALGORITHM}-TRAILER`, [this.#previous, sha256(trailer)]);
  }

  #matches(signature: string, algorithm: string, lines: readonly string[]): boolean {
    const { time, scope } = this.#claim;
    const expected = hmac(this.#key, [algorithm, time, scope.join('/'), ...lines].join('\n'));
    this.#previous = signature;
    return isSignature(signature, expected);
  }
}

function isSignature(given: string, expected: Buffer): boolean {
  return /^[0-9a-f]{64}$/.test(given) && timingSafeEqual(Buffer.from(given, 'hex'), expected);
}

/** A client uses one key for a whole day, and deriving it takes longer than the rest of a short request. */
const signingKeys = new Map<string, KeyObject>();
const SIGNING_KEYS_MAX = 256;

function signingKeyOf(secretKey: string, scope: readonly string[]): KeyObject {
  const name = createHash('sha256')
    .update([secretKey, ...scope].join('/'))
    .digest('hex');
  let key = signingKeys.get(name);
  if (key) return key;
  key = createSecretKey(`AWS4${secretKey}`, 'utf8');
  for (const part of scope) key = createSecretKey(hmac(key, part));
  if (signingKeys.size === SIGNING_KEYS_MAX) signingKeys.clear();
  signingKeys.set(name, key);
  return key;
}

function hmac(key: KeyObject, text: string): Buffer {
  return createHmac('sha256', key).update(text).digest();
}

function sha256(text: string): string {
  return createHash('sha256').update(text, 'latin1').digest('hex');
}
