/**
 * The users of the S3 API are those of the Redis protocol (rule S19). The access key is the name of a user, and the secret key is the
 * SHA-256 of its password. A request needs the permission to run GET, SET or DEL on the key `s3://<bucket>/<key>`.
 */
import { DEFAULT_USER } from '../../acl/users-file.ts';
import { commandTable } from '../../keyspace/command-table.ts';
import type { ObjectName } from '../../objects/records.ts';
import { present } from '../../shared/assert.ts';
import { S3Error } from '../../wire/s3/errors.ts';
import type { S3Request } from '../../wire/s3/request.ts';
import { claimOf, verify } from '../../wire/s3/signature.ts';
import type { Claim, SignatureChain } from '../../wire/s3/signature.ts';
import { claimV2Of, verifyV2 } from '../../wire/s3/signature-v2.ts';
import type { ClaimV2 } from '../../wire/s3/signature-v2.ts';
import type { User } from '../users/user.ts';

export type Access = 'get' | 'set' | 'del';

/** Stands for any end of a key: in practice, only `*` matches it. */
const ANY_KEY = '\0'.repeat(64);

export interface Caller {
  readonly user: User;
  /** Null if the pieces of the body need no signatures. */
  readonly chain: SignatureChain | null;
  readonly payloadHash: string;
}

/** @throws S3Error */
export function authenticate(request: S3Request, findUser: (name: string) => User | undefined, nowMs: number): Caller {
  const everyone = findUser(DEFAULT_USER);
  const unsigned = { chain: null, payloadHash: request.headers.get('x-amz-content-sha256') ?? 'UNSIGNED-PAYLOAD' };
  if (everyone?.passwordHashes === null) return { user: everyone, ...unsigned };
  const claim = anyClaimOf(request, nowMs);
  if (claim === null) throw new S3Error('AccessDenied', 'the request must be signed');
  const user = findUser(claim.accessKey);
  if (!user?.isEnabled) throw new S3Error('InvalidAccessKeyId', 'the access key must be the name of a user');
  const { passwordHashes } = user;
  if ('signedHeaders' in claim)
    return { user, chain: passwordHashes && verify(request, claim, passwordHashes), payloadHash: claim.payloadHash };
  if (passwordHashes) verifyV2(request, claim, passwordHashes);
  return { user, ...unsigned };
}

function anyClaimOf(request: S3Request, nowMs: number): Claim | ClaimV2 | null {
  return claimV2Of(request, nowMs) ?? claimOf(request, nowMs);
}

export function isAllowed({ permissions }: User, access: Access, { bucket, key }: ObjectName): boolean {
  const words = [access, `s3://${bucket}/${key}`, ...(access === 'set' ? [''] : [])].map((word) => Buffer.from(word));
  return permissions.denial(access, present(commandTable.get(access), 'these commands exist'), words) === null;
}

/** @throws S3Error */
export function authorize(user: User, access: Access, name: ObjectName): void {
  if (isAllowed(user, access, name)) return;
  const key = name.key.replace(ANY_KEY, '*');
  throw new S3Error('AccessDenied', `the user ${user.name} may not run ${access.toUpperCase()} on s3://${name.bucket}/${key}`);
}

/** All keys with this prefix. */
export function keysUnder(bucket: string, prefix: string): ObjectName {
  return { bucket, key: prefix + ANY_KEY };
}
