/**
 * The only call of an archiver: the operator names the backups that it wants, and gets a report. Neither contains secrets or data. Both
 * are signed with the admin token, which itself is never sent.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import * as z from 'zod';
import { GAPS_MAX, recoverableSchema } from './archive-fields.ts';
import { backupResultSchema } from './backup.ts';
import type { DeepReadonly } from './schema.ts';
import { boundedList, printableText } from './untrusted.ts';

export const ARCHIVER_PATH = '/report';
export const SIGNATURE_HEADER = 'quorate-signature';
export const WANTED_BACKUPS_MAX = 16;
/** Objects and lists in a report. Each backup is one object. */
export const REPORT_OBJECTS_MAX = 16_384;

/** The end of a restore's `problem` if nothing was ever archived. Archivers of all releases must use the same words. */
export const EMPTY_ARCHIVE = 'has no verified backup; check the storage and the name of the cluster';

export const backupRequest = z.object({ uid: z.string().max(64), name: z.string().max(253) });
export type BackupRequest = DeepReadonly<z.output<typeof backupRequest>>;

export const archiverRequest = z.object({
  /** Makes the signature of each answer unique. */
  atMs: z.number(),
  /** Replaces the previous list; null keeps it. */
  wanted: z.array(backupRequest).max(WANTED_BACKUPS_MAX).nullable(),
});

const gap = recoverableSchema.shape.gaps.unwrap().element;

export const archiverReport = z.object({
  task: z.enum(['archive', 'restore']),
  problem: printableText.nullable(),
  /** Absent until this process has restored and verified a backup. */
  recoverable: recoverableSchema.extend({ gaps: boundedList(gap, GAPS_MAX).optional() }).optional(),
  /** The requested backups in the archive; absent until it was listed. */
  backups: boundedList(backupResultSchema.extend({ uid: z.string() }), REPORT_OBJECTS_MAX).optional(),
  /** The ID of the last directory of its shard that the archiver has verified. Absent if its version doesn't support shards. */
  directory: printableText.nullable().optional(),
  restoredTime: z.iso.datetime().optional(),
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
