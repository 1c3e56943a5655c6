/**
 * The S3 API has the same users as the Redis protocol (rule S19). The access key is the name of a user, and the secret key is the
 * SHA-256 of its password. A request needs the permission to run GET, SET or DEL on the key `s3://<bucket>/<key>`.
 */
import { DEFAULT_USER } from '../../../api/users/users-file.ts';
import type { ObjectName } from '../objects/records.ts';
import { S3Error } from '../http/errors.ts';
import { ANY_SIZE, checkPolicy, signatureOfForm } from '../http/form-policy.ts';
import type { SizeRange } from '../http/form-policy.ts';
import type { S3Request } from '../http/request.ts';
import { claimOf, verify } from '../http/signature.ts';
import type { SignatureChain } from '../http/signature.ts';
import { claimV2Of, verifyV2 } from '../http/signature-v2.ts';
import type { User } from '../../../member/users/user.ts';
import type { KeyPositions } from '../../../storage/keyspace/commands/command.ts';

export type Access = 'get' | 'set' | 'del';

type FindUser = (name: string) => User | undefined;

const FIRST_ARGUMENT: KeyPositions = { firstKey: 1, lastKey: 1, step: 1 };

/** Stands for the rest of any key. In practice, only `*` matches it. */
const ANY_KEY = '\0'.repeat(64);

export interface Caller {
  readonly user: User;
  /** Null if the pieces of the body need no signatures. */
  readonly chain: SignatureChain | null;
  readonly payloadHash: string;
}

/** @throws S3Error */
export function authenticate(request: S3Request, findUser: FindUser, nowMs: number): Caller {
  const everyone = findUser(DEFAULT_USER);
  const unsigned = { chain: null, payloadHash: request.headers.get('x-amz-content-sha256') ?? 'UNSIGNED-PAYLOAD' };
  if (everyone?.passwordHashes === null) return { user: everyone, ...unsigned };
  const claimV2 = claimV2Of(request, nowMs);
  if (claimV2 !== null) {
    const user = userOf(claimV2.accessKey, findUser);
    if (user.passwordHashes) verifyV2(request, claimV2, user.passwordHashes);
    return { user, ...unsigned };
  }
  const claim = claimOf(request, nowMs);
  if (claim === null) throw new S3Error('AccessDenied', 'the request must be signed');
  const user = userOf(claim.accessKey, findUser);
  return { user, chain: user.passwordHashes && verify(request, claim, user.passwordHashes), payloadHash: claim.payloadHash };
}

/** Returns the user that has signed the policy of an HTML form. @throws S3Error */
export function authenticateForm(
  fields: ReadonlyMap<string, string>,
  findUser: FindUser,
  nowMs: number,
): { readonly user: User; readonly sizes: SizeRange } {
  const [everyone, signature] = [findUser(DEFAULT_USER), signatureOfForm(fields)];
  if (everyone?.passwordHashes === null) return { user: everyone, sizes: signature ? checkPolicy(fields, nowMs) : ANY_SIZE };
  if (signature === null) throw new S3Error('AccessDenied', 'the form must have a signed policy');
  const user = userOf(signature.accessKey, findUser);
  if (user.passwordHashes?.some(signature.isSignedBy) === false)
    throw new S3Error('SignatureDoesNotMatch', 'the signature does not match the policy; check the secret key');
  return { user, sizes: checkPolicy(fields, nowMs) };
}

function userOf(accessKey: string, findUser: FindUser): User {
  const user = findUser(accessKey);
  if (!user?.isEnabled) throw new S3Error('InvalidAccessKeyId', 'the access key must be the name of a user');
  return user;
}

export function isAllowed({ permissions }: User, access: Access, { bucket, key }: ObjectName): boolean {
  const words = [access, `s3://${bucket}/${key}`, ...(access === 'set' ? [''] : [])].map((word) => Buffer.from(word));
  return permissions.denial(access, FIRST_ARGUMENT, words) === null;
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
