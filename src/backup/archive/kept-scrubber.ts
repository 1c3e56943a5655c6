/**
 * Restores each kept backup as a test once a week. Nothing else reads its snapshots, its log or the content of objects that were deleted
 * since. The members can't replace these, so damage is only reported, while the storage may still have an earlier version of the file.
 */
import { errorMessage } from '../../base/error-message.ts';
import type { Archive } from './archive.ts';
import { SCRUB_PERIOD_MS } from './chunk-scrubber.ts';
import { readContent, restoreStates } from './restore-check.ts';
import type { CheckerParts } from './restore-check.ts';
import { ArchiveDamagedError, KeyMissingError } from './store.ts';
import type { Manifest } from './timeline.ts';

/** After a check that has found damage, or has not finished. */
const RETRY_MS = 24 * 3_600_000;
/** Between the starts of two checks, because each one interrupts the verification of the log. */
const PAUSE_MS = 5 * 60_000;

export interface KeptBackup {
  readonly archive: Archive;
  readonly backup: Manifest;
}

/** Null for errors that a retry may fix. */
function damageIn(error: unknown): string | null {
  if (error instanceof ArchiveDamagedError || error instanceof KeyMissingError) return error.message;
  return error instanceof Error ? damageIn(error.cause) : null;
}

export class KeptScrubber {
  readonly #parts: Omit<CheckerParts, 'archive'>;
  #isRunning = false;
  #startedAtMs: number;

  constructor(parts: Omit<CheckerParts, 'archive'>) {
    this.#parts = parts;
    this.#startedAtMs = parts.clock.monotonicMs();
  }

  /** The backup to check now, if any. */
  dueIn(archives: readonly Archive[]): KeptBackup | undefined {
    const { clock } = this.#parts;
    if (this.#isRunning || clock.monotonicMs() - this.#startedAtMs < PAUSE_MS) return undefined;
    const isDue = ({ archive, backup }: KeptBackup): boolean => {
      const waitMs = (archive.checkOf(backup)?.nextAtMs ?? backup.verifiedAtMs + SCRUB_PERIOD_MS) - clock.wallMs();
      // A longer wait comes from a wrong clock.
      return archive.keeps(backup) && (waitMs <= 0 || waitMs > 2 * SCRUB_PERIOD_MS);
    };
    return archives
      .flatMap((archive) => archive.timelines.flatMap(({ backups }) => backups.map((backup) => ({ archive, backup }))))
      .find(isDue);
  }

  /** Resolves once the memory of the restored data is free again. The chunks are read afterwards. */
  start(kept: KeptBackup): Promise<void> {
    const { clock, log } = this.#parts;
    [this.#isRunning, this.#startedAtMs] = [true, clock.monotonicMs()];
    return new Promise((resolve) => {
      void this.#check(kept, resolve)
        .catch((error: unknown) => {
          const fields = { event: 'archiving-failed', backupId: kept.backup.id, reason: errorMessage(error) } as const;
          log.warn(fields, 'failed to check a kept backup; retrying in a day');
        })
        .finally(() => {
          this.#isRunning = false;
          resolve();
        });
    });
  }

  async #check({ archive, backup }: KeptBackup, onMemoryFreed: () => void): Promise<void> {
    const [{ clock, log }, { id, clusterId }] = [this.#parts, backup];
    const request = { id, backup: id, clusterId, shards: 1 };
    // First, so that a check that ends the process, as for lack of memory, is not repeated after each start.
    await archive.writeCheck(backup, { nextAtMs: clock.wallMs() + RETRY_MS, damage: archive.checkOf(backup)?.damage });
    try {
      const { shards } = await restoreStates(archive.reopened(), request);
      onMemoryFreed();
      await readContent(shards, request, () => true);
    } catch (error) {
      const damage = damageIn(error);
      if (damage === null) throw error;
      log.error({ event: 'archive-damaged', backupId: id, reason: damage }, 'a kept backup cannot be restored');
      await archive.writeCheck(backup, { nextAtMs: clock.wallMs() + RETRY_MS, damage });
      return;
    }
    log.info({ event: 'restore-checked', backupId: id }, 'restored a kept backup as a test');
    await archive.writeCheck(backup, { nextAtMs: clock.wallMs() + SCRUB_PERIOD_MS });
  }
}
