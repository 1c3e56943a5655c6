/** The operations of the space `objects`. Members forward them as JSON, and entries of format 2 store that. */
import * as z from 'zod';
import {
  BLOB_BYTES_MAX,
  checksum,
  checksumKind,
  corsRules,
  description,
  INLINE_BYTES_MAX,
  KEY_BYTES_MAX,
  lifecycleRule,
  pairs,
  PARTS_MAX,
  versioning,
} from './records.ts';
import type { Expiry } from './lifecycle.ts';
import { VERSION_ID } from './versions.ts';

/** Blobs that one background operation changes. */
export const BLOBS_PER_OPERATION_MAX = 256;
/** Versions that one operation expires. This many of the longest keys fit into an operation. */
export const EXPIRED_PER_OPERATION_MAX = 32;
const MEMBERS_MAX = 16;

const id = z.string().regex(/^[0-9a-f]{32}$/);
const member = z.string().regex(/^[0-9a-f]{16}$/);
const members = z.array(member).max(MEMBERS_MAX).readonly();
const blobs = z.array(id).max(BLOBS_PER_OPERATION_MAX).readonly();
const etag = z.string().max(64);
const bucket = z.string().regex(/^[a-z0-9.-]{3,63}$/);
const key = z
  .string()
  .min(1)
  .refine((text) => Buffer.byteLength(text) <= KEY_BYTES_MAX && !text.includes('\0'));
const object = { bucket, key };
const versionId = z.string().regex(VERSION_ID);
const version = { ...object, versionId: versionId.optional() };
const upload = { ...object, uploadId: id };
const size = z.int().min(0).max(BLOB_BYTES_MAX);
/** A shard other than 0. */
const shard = z.int().min(1).max(99_999);
const partNumber = z.int().min(1).max(PARTS_MAX);

/** `ifMatch` is an ETag or `*`. */
const conditions = z.object({ ifMatch: z.string().max(256).optional(), ifAbsent: z.boolean().optional() });

/**
 * A blob whose chunks `holders` have synced. They were a majority of the voters when the counter `epoch` had this value. Both are ignored
 * if another shard has committed the blob.
 */
const written = z.object({
  id,
  /** If absent, the size of the intent. */
  size: z.int().min(0).optional(),
  holders: members,
  epoch: z.int().min(0),
});

const variant = <Type extends string, Shape extends z.ZodRawShape>(type: Type, shape: Shape) =>
  z.object({ type: z.literal(type), ...shape });

export const objectOperation = z.discriminatedUnion('type', [
  variant('create-bucket', { bucket, tags: pairs.optional() }),
  /** Replaces the settings that it contains. An empty list removes a setting. */
  variant('configure-bucket', { bucket, tags: pairs.optional(), cors: corsRules.optional() }),
  variant('delete-bucket', { bucket }),
  /** Logged before the first chunk is written, so that the chunks of an interrupted request can be found. */
  variant('begin', { bucket, id, size, shard: shard.optional() }),
  /** Like `begin`, for a blob that `keep` or `move` will commit. */
  variant('reserve', { id, size, shard: shard.optional() }),
  variant('renew', { id }),
  variant('abandon', { id }),
  variant('put', {
    ...object,
    description,
    conditions,
    etag,
    checksum: checksum.optional(),
    content: z.union([z.base64().max(Math.ceil(INLINE_BYTES_MAX / 3) * 4), written]),
  }),
  /** The copy shares the blobs of its source, which must not have changed since the member read it. */
  variant('copy', {
    ...object,
    description,
    conditions,
    source: z.object({ ...version, etag, modifiedMs: z.number() }),
    /** If absent, the checksum of the source. */
    checksum: checksum.optional(),
  }),
  variant('tag', { ...version, tags: pairs }),
  variant('delete', { ...version, conditions }),
  variant('create-upload', { ...upload, description, checksum: checksumKind.optional() }),
  variant('put-part', { ...upload, number: partNumber, etag, checksum: checksum.optional(), content: written }),
  /** `digest` identifies the blobs of the parts from which the member has computed `etag` and `checksum`. */
  variant('complete', {
    ...upload,
    numbers: z.array(partNumber).min(1).max(PARTS_MAX).readonly(),
    digest: z.string().max(64),
    conditions,
    etag,
    checksum: checksum.optional(),
  }),
  variant('abort', upload),
  /** The member has synced these blobs. Holders that are not in `members` have been removed from the cluster. */
  variant('hold', { member, blobs, members }),
  /** The member has found these blobs damaged. */
  variant('release', { member, blobs }),
  variant('swept', { member, through: z.int().min(0), members }),
  variant('expire', { blobs }),
  /** The archiver may still need the blobs that became garbage at this log time or later. */
  variant('keep-garbage', { sinceMs: z.int().min(0) }),
  /** Precedes the removal of a member (rule S26). */
  variant('fence', {}),
  /** In another shard: stores the blob for shard 0. */
  variant('keep', { content: written }),
  /** In another shard: shard 0 no longer needs these blobs or intents. */
  variant('drop', { blobs }),
  /** In shard 0: the shard has committed `drop`. */
  variant('dropped', { shard, blobs }),
  /** In shard 0: `content` replaces the copy `from` of the blob. */
  variant('move', { id, from: id, content: written }),

  variant('set-versioning', { bucket, versioning }),
  variant('set-lifecycle', { bucket, rules: z.array(lifecycleRule).readonly() }),
  /** Skips the versions that have been replaced, and those that the current rules don't expire at the log time. */
  variant('expire-versions', {
    bucket,
    versions: z
      .array(z.object({ key, versionId, modifiedMs: z.number() }))
      .max(EXPIRED_PER_OPERATION_MAX)
      .readonly(),
  }),
  variant('expire-upload', upload),
  /** A restore lacks the content of this version. An older version must not take its place. */
  variant('omit-version', { ...object, versionId }),
]);

export type ObjectOperation = z.output<typeof objectOperation>;
export type OperationOf<Type extends ObjectOperation['type']> = Extract<ObjectOperation, { readonly type: Type }>;
export type Conditions = z.output<typeof conditions>;
export type WrittenBlob = z.output<typeof written>;

/** A rejected operation has changed nothing. Most reasons are error codes of S3. */
export type Rejection =
  | 'BucketAlreadyOwnedByYou'
  | 'BucketNotEmpty'
  | 'NoSuchBucket'
  | 'NoSuchKey'
  | 'NoSuchUpload'
  | 'NoSuchVersion'
  | 'MethodNotAllowed'
  | 'PreconditionFailed'
  | 'TooManyBuckets'
  | 'malformed'
  | 'memory-full'
  | 'no-intent'
  | 'old-epoch'
  /** The operation is based on an outdated read. */
  | 'changed';

/** The version that an operation has written or deleted. All fields are absent in a bucket without versioning and lifecycle rules. */
export interface VersionFacts {
  readonly versionId?: string | undefined;
  readonly isMarker?: true | undefined;
  readonly expiry?: Expiry | undefined;
}

export interface OperationReply extends VersionFacts {
  readonly rejection: Rejection | null;
  readonly timeMs: number;
}
