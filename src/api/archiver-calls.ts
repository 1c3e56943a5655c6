/**
 * The only call of an archiver: the operator names the backups that it wants, and gets a report. Neither contains secrets or data. Both
 * are signed with the admin token, which itself is never sent.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import * as z from 'zod';
import { GAPS_MAX, recoverableSchema } from './archive-fields.ts';
import { backupResultSchema } from './backup.ts';
import { SHARDS_MAX } from './constants.ts';
import { clusterId } from './identity.ts';
import { objectName } from './schema.ts';
import { restorePointSchema } from './restore-fields.ts';
import type { DeepReadonly } from './schema.ts';
import { boundedList, printableText } from './untrusted.ts';

export const ARCHIVER_PATH = '/report';
export const SIGNATURE_HEADER = 'quorate-signature';
export const WANTED_BACKUPS_MAX = 16;
export const REPLACED_CLUSTERS_MAX = 16;
/** Objects and lists in a report. Each backup is one object. */
export const REPORT_OBJECTS_MAX = 16_384;

/** The `problemCode` of a restore if nothing was ever archived. */
export const EMPTY_ARCHIVE_CODE = 'empty-archive';
/** The `problemCode` of shard 0 if only the archive of another shard is behind. */
export const SHARD_BEHIND_CODE = 'shard-behind';

/** The `problemCode` if the archive has backups that none of the keys decrypts. */
export const KEY_MISSING_CODE = 'key-missing';

export const backupRequest = z.object({
  uid: z.string().max(64),
  name: z.string().max(253),
  /** It must have its own snapshot. Up to 0.6.0, every backup has. */
  isFull: z.boolean().optional(),
});
export type BackupRequest = DeepReadonly<z.output<typeof backupRequest>>;

/** Asks for a restore from the storage that only checks the result. It runs once, and is reported for as long as it is requested. */
const checkRequest = restorePointSchema.extend({
  id: z.string().max(64),
  /** Of the cluster that would get the data. */
  shards: z.int().min(1).max(SHARDS_MAX),
  ownClusterId: clusterId().optional(),
  /** A real restore will follow, so no file may expire, even after the check. */
  keepsFiles: z.boolean().optional(),
});
export type CheckRequest = DeepReadonly<z.output<typeof checkRequest>>;

const count = z.int().min(0).optional();
const checkResult = z.object({
  id: z.string().max(64),
  problem: printableText.nullable(),
  startedTime: z.iso.datetime(),
  durationMs: z.int().min(0),
  clusterId: clusterId().optional(),
  /** The backup that the restore starts from. */
  backupId: objectName().optional(),
  restoredTime: z.iso.datetime().optional(),
  /** Whether the archive of `ownClusterId` has had several shards. */
  hasShards: z.boolean().optional(),
  keys: count,
  /** The sizes and `objects` are those of the largest shard. */
  dataBytes: count,
  /** What the data takes on disk. */
  storedBytes: count,
  /** Even in a cache, the data may exceed the share of the memory. Absent up to 0.6.0. */
  keepsLimit: z.boolean().optional(),
  objects: count,
  contentBytes: count,
});
export type CheckResult = DeepReadonly<z.output<typeof checkResult>>;

/** A cluster in the archive came from the same request, and the archive has continued since. */
const repetition = z.object({
  lastClusterId: z.string().max(63),
  /** The end of that cluster's archive. */
  lastTime: z.iso.datetime(),
  /** False if the archive has no record of where a cluster came from. */
  isCertain: z.boolean(),
});
export type Repetition = DeepReadonly<z.output<typeof repetition>>;

/** Each call replaces those of the previous one. */
const standingRequests = z.object({
  check: checkRequest.optional(),
  /** The request that the cluster was created from. Archivers up to 0.6.0 don't record it. */
  origin: z
    .string()
    .regex(/^[0-9a-z]{1,64}$/)
    .optional(),
  finalBackup: backupRequest.optional(),
  /** The members are waiting for the archive before they stop. */
  isUrgent: z.boolean().optional(),
  /** The IDs that the cluster had before a rebuild, or before restores in place. Their folders expire like its own. */
  replacedClusters: z.array(clusterId()).max(REPLACED_CLUSTERS_MAX).optional(),
});
export type StandingRequests = DeepReadonly<z.output<typeof standingRequests>>;

export const archiverRequest = standingRequests.extend({
  /** The HTTP addresses of the shard's members. They replace those of `--address`. */
  members: z.array(z.string()).min(1).optional(),
  /** Backups to exempt from retention, or to release. */
  retention: z
    .array(z.object({ uid: z.string().max(64), keep: z.boolean() }))
    .max(WANTED_BACKUPS_MAX)
    .optional(),
  /** Makes the signature of each answer unique. */
  atMs: z.number(),
  /** Replaces the previous list; null keeps it. */
  wanted: z.array(backupRequest).max(WANTED_BACKUPS_MAX).nullable(),
});

export type ArchiverRequest = DeepReadonly<z.output<typeof archiverRequest>>;

const gap = recoverableSchema.shape.gaps.unwrap().element;

export const archiverReport = z.object({
  task: z.enum(['archive', 'restore', 'survey']),
  problem: printableText.nullable(),
  /** Set for the problems on which the operator acts. */
  problemCode: z.string().max(64).optional(),
  /** It has lately made progress with uploading or restoring all data. */
  isCopying: z.boolean().optional(),
  /** The start of a gap that no backup has ended yet. This and the next field are absent up to 0.6.0. */
  gapSince: z.iso.datetime().optional(),
  /** Archiving works, but will fail unless somebody acts. */
  warning: printableText.optional(),
  /** Other shards have yet to take a wanted backup. */
  awaitsShards: z.boolean().optional(),
  /** Absent until this process has restored and verified a backup. */
  recoverable: recoverableSchema.extend({ gaps: boundedList(gap, GAPS_MAX).optional() }).optional(),
  /** The requested backups in the archive; absent until it was listed. `damage`: why a kept one cannot be restored. */
  backups: boundedList(
    backupResultSchema.extend({ uid: z.string(), damage: printableText.optional() }),
    REPORT_OBJECTS_MAX,
  ).optional(),
  /** Those of the request whose backups are in `backups`, too. */
  replacedClusters: boundedList(z.string().max(63), REPLACED_CLUSTERS_MAX).optional(),
  /** The ID of the last directory of its shard that the archiver has verified. */
  directory: printableText.nullable().optional(),
  restoredTime: z.iso.datetime().optional(),
  /** The cluster whose data it restores. Absent up to 0.6.0. */
  restoredClusterId: clusterId().optional(),
  /** The result of a survey; absent until it has one. */
  repetition: repetition.nullable().optional(),
  /** Null until the requested check has finished. */
  check: checkResult.nullable().optional(),
});
export type ArchiverReport = DeepReadonly<z.output<typeof archiverReport>>;

/** @param bodies the request, or the request and its answer */
export function signatureOf(token: string, ...bodies: readonly string[]): string {
  return createHmac('sha256', token).update(JSON.stringify(bodies)).digest('hex');
}

export function isSigned(signature: unknown, token: string, ...bodies: readonly string[]): boolean {
  const [given, expected] = [Buffer.from(String(signature)), Buffer.from(signatureOf(token, ...bodies))];
  return token !== '' && given.length === expected.length && timingSafeEqual(given, expected);
}
