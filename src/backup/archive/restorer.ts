/** Restores an archive into the first member of a new cluster, and retries until that succeeds. */
import type { ArchiverReport } from '../../api/archiver-calls.ts';
import { ownerText } from '../../s3/objects/contents.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { pause } from '../../base/timing.ts';
import type { Archive } from './archive.ts';
import { FAILING_AFTER_MS } from './archiver.ts';
import type { ArchiveLog } from './log.ts';
import { refusalCodeOf } from './member-client.ts';
import type { MemberClient } from './member-client.ts';
import type { Replay } from './replay.ts';
import { restore, sendChunks, sendToMember } from './restore.ts';
import type { RestoreProgress, RestoreTarget } from './restore.ts';
import { ArchiveDamagedError } from './store.ts';
import { timeText } from './timeline.ts';

/**
 * The pause doubles from `firstMs` to `shortMs`. An attempt may read the archive again, so after a slow attempt the pause may grow to
 * `perAttempt` times its duration, but never beyond `maxMs`.
 */
const RETRY = { firstMs: 1000, shortMs: 5000, maxMs: 60_000, perAttempt: 10 } as const;

export interface RestorerParts {
  readonly archive: Archive;
  readonly target: RestoreTarget;
  readonly member: MemberClient;
  readonly cluster: Parameters<typeof sendToMember>[2];
  /** Leave out objects whose content is missing or damaged, instead of failing. */
  readonly skipsDamaged: boolean;
  readonly clock: Clock;
  readonly log: ArchiveLog;
}

export class Restorer {
  readonly #parts: RestorerParts;
  #failure: { readonly sinceMs: number; readonly reason: string; readonly sentChunks: number } | null = null;
  #isRejected = false;
  #restoredTime: string | undefined;
  readonly #sent = new Set<string>();
  readonly #progress: RestoreProgress = { replay: null };
  /** Kept while chunks are sent, so that a failure of the storage doesn't cost what was read before. */
  #restored: Replay | null = null;

  constructor(parts: RestorerParts) {
    this.#parts = parts;
  }

  report(): ArchiverReport {
    // The name of a new member may not resolve yet.
    const graceMs = this.#restoredTime === undefined || this.#isRejected ? 0 : 4 * FAILING_AFTER_MS;
    // A retry can take hours, so stop reporting the failure once it makes progress.
    if (this.#failure && this.#sent.size > this.#failure.sentChunks) this.#failure = null;
    const problem =
      this.#failure && this.#parts.clock.monotonicMs() - this.#failure.sinceMs >= graceMs ? this.#failure.reason : null;
    return { task: 'restore', problem, restoredTime: this.#restoredTime };
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#parts;
    for (let delayMs: number = RETRY.firstMs; ; delayMs = Math.min(2 * delayMs, RETRY.maxMs)) {
      const startedMs = clock.monotonicMs();
      if (await this.#attempt()) return;
      const limitMs = Math.max(RETRY.shortMs, RETRY.perAttempt * (clock.monotonicMs() - startedMs));
      if (!(await pause(clock, Math.min(delayMs, limitMs), signal))) return;
    }
  }

  async #attempt(): Promise<boolean> {
    const { archive, target, member, cluster, clock, log } = this.#parts;
    try {
      const replay = (this.#restored ??= await restore(archive, target, this.#progress));
      this.#restoredTime = timeText(replay.throughMs);
      for (const skipped of await sendChunks(replay, { ...this.#parts, sent: this.#sent }))
        log.warn({ event: 'object-skipped', object: ownerText(skipped) }, 'skipped an object whose content is damaged');
      this.#restored = null;
      await sendToMember(replay, member, cluster);
      this.#failure = null;
      log.info(
        { event: 'restored', time: this.#restoredTime, backup: replay.backup.id, keys: replay.state.keys },
        'restored the archive',
      );
      return true;
    } catch (error) {
      this.#isRejected = refusalCodeOf(error) !== undefined;
      // These need a person, and the archive may be another one by then.
      if (this.#isRejected || (error instanceof Error && error.cause instanceof ArchiveDamagedError)) this.#restored = null;
      this.#failure = {
        sinceMs: this.#failure?.sinceMs ?? clock.monotonicMs(),
        reason: errorMessage(error),
        sentChunks: this.#sent.size,
      };
      log.error({ event: 'restore-failed', reason: this.#failure.reason }, 'failed to restore; retrying');
      return false;
    }
  }
}
