/** When a backup needs a snapshot of its own. Otherwise it is a point in the log after the newest one (rule S42). */
import type { Manifest } from './timeline.ts';

const HOUR_MS = 3_600_000;
/** The hour of slack lets a daily schedule come first. */
export const BACKUP_AGE_MS_MAX = 25 * HOUR_MS;
/** Deleted data stays in a snapshot and its log until the next snapshot has left the recovery window. */
const SNAPSHOT_AGE = { msMax: 7 * 24 * HOUR_MS, slackMs: HOUR_MS } as const;
/** Up to this size, a snapshot is one upload, like a point. */
export const SMALL_SNAPSHOT_BYTES = 4 * 1024 * 1024;
/** What else takes time in a restore, as the bytes of a snapshot that load meanwhile. Unlike keys in a snapshot, changes are in no order. */
const COST_BYTES = { key: 128, step: 512, file: 1024 } as const;
/** A restore is slow if the log takes this share of the time that the snapshot takes. */
const SLOW_SHARE = 0.5;
/** Beyond these limits, a snapshot doesn't wait for the next backup. */
const LOG_MAX = { files: 100_000, bytes: 256 * 1024 * 1024, bytesPerDataByte: 4 } as const;

/** The log after a snapshot. */
export interface LogSize {
  readonly bytes: number;
  /** The work of applying it. Each command and each change of a key or an element is a step. */
  readonly steps: number;
  readonly files: number;
}

export interface SnapshotFacts {
  /** The newest snapshot. */
  readonly base: Pick<Manifest, 'bytes' | 'keys' | 'keyId'>;
  readonly log: LogSize;
  readonly ageMs: number;
  readonly dataBytes: number;
  /** Of the key that encrypts new files. */
  readonly keyId: string;
  readonly recoveryWindowMs: number;
}

/** Whether a snapshot is needed now, even if nobody wants a backup. */
export function isSnapshotUrgent({ base, log, dataBytes, keyId }: SnapshotFacts): boolean {
  const hasNewKey = base.keyId !== undefined && base.keyId !== keyId;
  return hasNewKey || log.files > LOG_MAX.files || log.bytes > Math.max(LOG_MAX.bytes, LOG_MAX.bytesPerDataByte * dataBytes);
}

/** Whether a backup that is taken now needs one. */
export function isSnapshotDue(facts: SnapshotFacts): boolean {
  const { base, log, ageMs, recoveryWindowMs } = facts;
  const isOld = ageMs > Math.min(recoveryWindowMs, SNAPSHOT_AGE.msMax) + SNAPSHOT_AGE.slackMs;
  const replayCost = log.bytes + COST_BYTES.step * log.steps + COST_BYTES.file * log.files;
  const isSlow = replayCost > SLOW_SHARE * (base.bytes + COST_BYTES.key * base.keys);
  // Releases up to 0.6.0 didn't record the key, which may have changed since.
  return isSnapshotUrgent(facts) || base.keyId === undefined || isOld || isSlow || base.bytes <= SMALL_SNAPSHOT_BYTES;
}
