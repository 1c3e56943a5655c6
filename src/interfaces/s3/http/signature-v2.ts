/**
 * Verifies AWS Signature Version 2. It is deprecated, but boto3 still uses it by default for presigned URLs.
 * https://docs.aws.amazon.com/AmazonS3/latest/API/RESTAuthentication.html
 */
import { createHmac } from 'node:crypto';
import { equalsInConstantTime } from '../../../system/constant-time.ts';
import { S3Error } from './errors.ts';
import { splitAt } from './request.ts';
import type { S3Request } from './request.ts';
import { CLOCK_SKEW_MS_MAX } from './signature.ts';

/** The only parameters that are signed. */
const SUBRESOURCE =
  /^(acl|cors|delete|legal-hold|lifecycle|location|logging|notification|object-lock|partNumber|policy|replication|requestPayment|response-.*|retention|tagging|uploadId|uploads|versionId|versioning|versions|website)$/;

export interface ClaimV2 {
  readonly accessKey: string;
  readonly signature: string;
  /** The time, as it appears in the signed text. */
  readonly time: string;
}

/** Null unless the request has this kind of signature. @throws S3Error if it is outdated */
export function claimV2Of({ headers, query }: S3Request, nowMs: number): ClaimV2 | null {
  const [authorization, accessKey] = [headers.get('authorization'), query.get('AWSAccessKeyId')];
  if (authorization?.startsWith('AWS ') === true) {
    const timeMs = Date.parse(headers.get('x-amz-date') ?? headers.get('date') ?? '');
    if (!(Math.abs(timeMs - nowMs) <= CLOCK_SKEW_MS_MAX))
      throw new S3Error(
        'RequestTimeTooSkewed',
        'the time of the request is missing, or differs from the server time by more than 15 minutes',
      );
    const [name, signature] = splitAt(authorization.slice('AWS '.length), ':');
    return { accessKey: name, signature, time: headers.has('x-amz-date') ? '' : (headers.get('date') ?? '') };
  }
  if (authorization !== undefined || accessKey === undefined) return null;
  const time = query.get('Expires') ?? '';
  if (!/^\d{1,12}$/.test(time) || Number(time) * 1000 < nowMs) throw new S3Error('AccessDenied', 'the presigned URL has expired');
  return { accessKey, signature: query.get('Signature') ?? '', time };
}

/** @throws S3Error unless one of the secret keys has signed the request */
export function verifyV2(request: S3Request, claim: ClaimV2, secretKeys: readonly string[]): void {
  const { rawPath, bucket } = request;
  // boto3 signs the path of a bucket with a slash, but sends it without.
  const texts = (rawPath === `/${bucket}` && bucket !== '' ? [rawPath, `${rawPath}/`] : [rawPath]).map((path) =>
    signedText(request, claim, path),
  );
  if (!secretKeys.some((key) => texts.some((text) => isSignatureV2(claim.signature, key, text))))
    throw new S3Error('SignatureDoesNotMatch', 'the signature does not match the request; check the secret key');
}

export function isSignatureV2(signature: string, secretKey: string, text: string): boolean {
  const [given, expected] = [Buffer.from(signature, 'base64'), createHmac('sha1', secretKey).update(text, 'latin1').digest()];
  return equalsInConstantTime(given, expected);
}

function signedText({ method, headers, parameters }: S3Request, { time }: ClaimV2, path: string): string {
  const latin1 = (text: string): string => Buffer.from(text).toString('latin1');
  const byName = ([left]: readonly [string, string], [right]: readonly [string, string]): number => (left < right ? -1 : 1);
  // A presigned URL may have headers in its query.
  const all = new Map([...parameters.map(([name, value]) => [name.toLowerCase(), latin1(value)] as const), ...headers]);
  const amzLines = [...all]
    .filter(([name]) => name.startsWith('x-amz-'))
    .sort(byName)
    .map((pair) => pair.join(':'));
  const query = parameters
    .filter(([name]) => SUBRESOURCE.test(name))
    .sort(byName)
    .map(([name, value]) => (value === '' ? name : `${name}=${latin1(value)}`));
  const resource = query.length === 0 ? path : `${path}?${query.join('&')}`;
  return [method, headers.get('content-md5') ?? '', headers.get('content-type') ?? '', time, ...amzLines, resource].join('\n');
}
