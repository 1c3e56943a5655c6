/** Types and functions that the handlers of the S3 API share. */
import type { OutgoingHttpHeaders } from 'node:http';
import { expiryOf, rulesOf } from '../objects/lifecycle.ts';
import { withLocations } from '../objects/locations.ts';
import type { Conditions, ObjectOperation, OperationReply, Rejection, VersionFacts } from '../objects/operations.ts';
import { BUCKETS_MAX, KEY_BYTES_MAX, rowOf } from '../objects/records.ts';
import type { Bucket, ObjectHead, ObjectName, StoredObject, VersionName } from '../objects/records.ts';
import { VERSION_ID, versionIdOf, versionOf } from '../objects/versions.ts';
import type { SpaceView } from '../../../base/space.ts';
import type { RequestBody } from '../http/body.ts';
import { S3Error } from '../http/errors.ts';
import type { S3ErrorCode } from '../http/errors.ts';
import { uriEncode, uriEncodePath } from '../http/request.ts';
import type { S3Request } from '../http/request.ts';
import { parseXml, xmlDocument } from '../http/xml.ts';
import type { XmlElement, XmlFields } from '../http/xml.ts';
import type { ChunkCopies } from '../content/chunk-copies.ts';
import type { User } from '../../../member/users/user.ts';

/** Enough for 10,000 parts with checksums. */
export const XML_BYTES_MAX = 3 * 1024 * 1024;
/** How often a request restarts because a concurrent write made its read outdated. */
const RESTARTS_MAX = 5;
export const REGION = 'us-east-1';

export interface Call extends S3Request {
  /** The scheme and the host that the client has used. */
  readonly origin: string;
  readonly user: User;
  readonly copies: ChunkCopies;
  /** Call it once. @throws S3Error */
  readonly openBody: (ignoredHeaders?: RegExp) => RequestBody;
}

export interface Answer {
  /** 200 by default. */
  readonly status?: number;
  readonly headers?: OutgoingHttpHeaders;
  /** A stream needs the header `content-length`. */
  readonly body?: string | AsyncIterable<readonly Buffer[]> | undefined;
}

export type Handler = (call: Call) => Promise<Answer>;

export const NO_CONTENT: Answer = { status: 204 };

/** Buckets and objects have no owners, but clients expect one. Every user sees itself as the owner. */
export function ownerOf({ user }: Call): XmlFields {
  return { ID: user.name, DisplayName: user.name };
}

export function locationOf({ origin, bucket, key }: Call): string {
  return `${origin}/${bucket}/${uriEncodePath(key)}`;
}

export function xmlAnswer(root: string, content: XmlFields | string, headers: OutgoingHttpHeaders = {}): Answer {
  return { headers: { ...headers, 'content-type': 'application/xml' }, body: xmlDocument(root, content) };
}

export async function readXml(body: RequestBody, root: string): Promise<XmlElement> {
  return parseXml((await body.read(XML_BYTES_MAX)).toString(), root);
}

const REJECTIONS: Readonly<Record<Rejection, readonly [S3ErrorCode, string]>> = {
  BucketAlreadyOwnedByYou: ['BucketAlreadyOwnedByYou', 'the bucket already exists'],
  BucketNotEmpty: ['BucketNotEmpty', 'the bucket is not empty'],
  NoSuchBucket: ['NoSuchBucket', 'the bucket does not exist'],
  NoSuchKey: ['NoSuchKey', 'the object does not exist'],
  NoSuchUpload: ['NoSuchUpload', 'the multipart upload does not exist; it may have been completed or aborted'],
  NoSuchVersion: ['NoSuchVersion', 'the version does not exist'],
  MethodNotAllowed: ['MethodNotAllowed', 'the version is a delete marker'],
  PreconditionFailed: ['PreconditionFailed', 'a precondition of the request failed'],
  TooManyBuckets: ['TooManyBuckets', `a cluster can have at most ${BUCKETS_MAX} buckets`],
  malformed: ['InvalidRequest', 'the request exceeds a limit'],
  'memory-full': ['InsufficientStorage', 'the data has reached its memory limit'],
  'no-intent': ['ServiceUnavailable', 'the upload was interrupted for too long; try again'],
  'old-epoch': ['ServiceUnavailable', 'the membership is changing; try again'],
  changed: ['ServiceUnavailable', 'other requests keep changing the same object; try again'],
};

export function errorOf(rejection: Rejection, headers: S3Error['headers'] = {}): S3Error {
  return new S3Error(...REJECTIONS[rejection], { headers });
}

export function preconditionFailed(condition: string): S3Error {
  return new S3Error(...REJECTIONS.PreconditionFailed, { condition });
}

/** @param conditions those of the operation, if it has any. @throws S3Error */
export function accepted(reply: OperationReply, conditions?: Conditions): OperationReply {
  if (reply.rejection === 'PreconditionFailed') throw preconditionFailed(conditions?.ifAbsent ? 'If-None-Match' : 'If-Match');
  if (reply.rejection !== null) throw errorOf(reply.rejection);
  return reply;
}

export async function write({ copies }: Call, operation: ObjectOperation): Promise<OperationReply> {
  return accepted(await copies.space.write(operation), 'conditions' in operation ? operation.conditions : undefined);
}

/** An empty text is invalid, because a delete or a copy would otherwise take the current version. @throws S3Error */
export function parseVersionId(text: string | undefined): string | undefined {
  if (text !== undefined && !VERSION_ID.test(text))
    throw new S3Error('InvalidArgument', `the version ID is ${text === '' ? 'empty' : 'invalid'}`);
  return text;
}

/** The object or version that the URL names. */
export function versionNameOf(call: Call): VersionName {
  return { ...nameOf(call), versionId: parseVersionId(call.query.get('versionId')) };
}

export function versionHeaders({ versionId, isMarker, expiry }: VersionFacts): Record<string, string> {
  const expiration = expiry && `expiry-date="${new Date(expiry.atMs).toUTCString()}", rule-id="${uriEncode(expiry.ruleId)}"`;
  return {
    ...(versionId === undefined ? {} : { 'x-amz-version-id': versionId }),
    ...(isMarker ? { 'x-amz-delete-marker': 'true' } : {}),
    ...(expiration === undefined ? {} : { 'x-amz-expiration': expiration }),
  };
}

/** For changes that depend on an earlier read. `attempt` returns null if that has become outdated. */
export async function untilUnchanged(attempt: () => Promise<Answer | null>): Promise<Answer> {
  for (let count = 0; count < RESTARTS_MAX; count += 1) {
    const answer = await attempt();
    if (answer !== null) return answer;
  }
  throw errorOf('changed');
}

/** A linearizable read of a bucket that must exist. */
export function readBucket<Value>(
  { copies }: Call,
  bucket: string,
  read: (view: SpaceView, row: Bucket) => Value,
): Promise<Value> {
  return copies.space.read((view) => {
    const row = rowOf(view, 'buckets', bucket);
    if (!row) throw errorOf('NoSuchBucket');
    return read(view, row);
  });
}

export function factsOf(view: SpaceView, { bucket, key }: ObjectName, { versioning }: Bucket, head: ObjectHead): VersionFacts {
  return {
    versionId: versioning && versionIdOf(head),
    isMarker: head.isMarker,
    expiry: expiryOf(rulesOf(view, bucket), key, head),
  };
}

export function readObject(call: Call, name: VersionName): Promise<StoredObject & VersionFacts> {
  return readBucket(call, name.bucket, (view, bucket) => {
    const [found, isNamed] = [versionOf(view, name), name.versionId !== undefined];
    if (!found) throw errorOf(isNamed ? 'NoSuchVersion' : 'NoSuchKey');
    const { head, content } = found;
    const facts = factsOf(view, name, bucket, head);
    if (!head.isMarker) return { head, content: withLocations(view, content), ...facts };
    const headers = { ...versionHeaders(facts), 'last-modified': new Date(head.modifiedMs).toUTCString() };
    throw errorOf(isNamed ? 'MethodNotAllowed' : 'NoSuchKey', headers);
  });
}

export function nameOf({ bucket, key }: ObjectName): ObjectName {
  return { bucket, key };
}

export function isBucketName(text: string): boolean {
  return /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(text) && !/\.\.|^\d+(\.\d+){3}$/.test(text);
}

/** @throws S3Error */
export function checkName({ bucket, key }: ObjectName): void {
  if (!isBucketName(bucket))
    throw new S3Error('InvalidBucketName', 'a bucket name must be 3 to 63 lower-case letters, digits, dots and hyphens');
  if (Buffer.byteLength(key) > KEY_BYTES_MAX)
    throw new S3Error('KeyTooLongError', `a key must be at most ${KEY_BYTES_MAX} bytes`);
  if (key.includes('\0')) throw new S3Error('InvalidArgument', 'a key must not contain NUL');
}

/** Undefined if the text is absent or empty. @throws S3Error */
export function parseCount(name: string, text: string | undefined): number | undefined {
  if (text === undefined || text === '') return undefined;
  if (!/^\d{1,10}$/.test(text) || Number(text) >= 2 ** 31) throw new S3Error('InvalidArgument', `${name} must be a whole number`);
  return Number(text);
}

export function quoted(etag: string): string {
  return `"${etag}"`;
}

export function unquoted(etag: string): string {
  return etag.trim().replace(/^"(.*)"$/, '$1');
}

export function isoTime(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
