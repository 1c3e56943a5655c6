/**
 * Slowly re-reads full segments and the newest snapshot or checkpoint in the background (rule S11), to find damaged data
 * before it is needed. A new snapshot or checkpoint replaces the damaged files and the log before it. If the process
 * exits before that, the next start finds the damage and repairs it from the other members.
 */
import type { Clock } from '../../base/clock.ts';
import { FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN } from '../../base/build.ts';
import { DiskError } from '../../replication/log/disk.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { scrubSegment, whileNeeded } from '../../replication/log/scrub.ts';
import type { SavedStates } from '../../replication/log/saved-states.ts';
import type { WriteAheadLog } from '../../replication/log/types.ts';
import { ByteRate } from '../byte-rate.ts';
import type { Log } from '../status/log.ts';
import type { Damage } from './damage.ts';

/** Delay of the first pass after the start. */
export const SCRUB_FIRST_MS = 60_000;
export const SCRUB_PAUSE_MS = 3_600_000;
/** Delay of the next pass while damaged data is not replaced yet. */
export const SCRUB_RETRY_MS = 10_000;

export interface ScrubberParts {
  readonly disk: Disk;
  readonly log: WriteAheadLog;
  readonly saved: SavedStates;
  readonly clock: Clock;
  readonly bytesPerSecond: number;
  readonly report: Log;
  /** Takes a snapshot of the state in memory, and deletes the log before it. */
  readonly replace: () => Promise<void>;
  readonly damage: Pick<Damage, 'foundCount' | 'text'>;
}

export class Scrubber {
  readonly #parts: ScrubberParts;
  readonly #rate: ByteRate;
  #nextAtMs: number;
  #running: Promise<void> | null = null;
  #stopped = false;
  #passes = 0;
  #damagesFound = 0;
  #damaged: string | null = null;

  constructor(parts: ScrubberParts) {
    this.#parts = parts;
    this.#rate = new ByteRate(parts.clock, parts.bytesPerSecond);
    this.#nextAtMs = parts.clock.monotonicMs() + SCRUB_FIRST_MS;
  }

  /** Number of passes completed since the start. */
  get passes(): number {
    return this.#passes;
  }

  get damagesFound(): number {
    return this.#damagesFound + this.#parts.damage.foundCount;
  }

  /** Damage that is not repaired yet; null if the last pass found none. */
  get damaged(): string | null {
    return this.#damaged ?? this.#parts.damage.text;
  }

  /** Call this once a second. */
  check(nowMs: number): void {
    if (this.#running || this.#stopped || nowMs < this.#nextAtMs) return;
    this.#running = this.#pass().finally(() => {
      this.#running = null;
    });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#running;
  }

  async #pass(): Promise<void> {
    try {
      const found = await this.#read();
      if (this.#stopped) return;
      this.#passes += 1;
      if (found === null) this.#damaged = null;
      else await this.#heal(found);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#parts.report.warn({ event: 'scrub-failed', error: error.message }, 'failed to scrub the disk');
    }
    this.#nextAtMs = this.#parts.clock.monotonicMs() + (this.#damaged === null ? SCRUB_PAUSE_MS : SCRUB_RETRY_MS);
  }

  /** The first damage, or null. */
  async #read(): Promise<string | null> {
    const { disk, log } = this.#parts;
    const levels = { min: FEATURE_LEVEL_MIN, max: FEATURE_LEVEL_MAX };
    const pace = async (bytes: number): Promise<void> => {
      if (!this.#stopped) await this.#rate.take(bytes);
    };
    for (const segment of log.coldSegments) {
      if (this.#stopped) return null;
      const stillExists = (): boolean => log.coldSegments.some(({ path }) => path === segment.path);
      if (!stillExists()) continue;
      try {
        const message = await scrubSegment(disk, segment, levels, whileNeeded(pace, stillExists));
        if (message !== null && stillExists()) return `${segment.path}: ${message}`;
      } catch (error) {
        // The segment was deleted by compaction while we read it.
        if (stillExists() || !(error instanceof DiskError)) throw error;
      }
    }
    const { snapshots, checkpoints } = this.#parts.saved;
    const snapshot = (await checkpoints.scrubNewest(pace)) ?? (await snapshots.scrubNewest(pace));
    return snapshot && `${snapshot.file}: ${snapshot.message}`;
  }

  async #heal(found: string): Promise<void> {
    const { report, replace } = this.#parts;
    if (this.#damaged !== found) {
      this.#damagesFound += 1;
      report.error({ event: 'disk-damaged', found }, 'found damaged data on disk; replacing it with a new snapshot');
    }
    this.#damaged = found;
    await replace();
  }
}
