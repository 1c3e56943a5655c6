/** Walks ranges of the committed content in the background, one at a time, and leaves most of the disk and the thread to clients. */
import type { Clock } from '../../base/clock.ts';
import type { Holders } from '../../base/memory/holders.ts';
import { Semaphore } from '../../base/semaphore.ts';
import { PAGE_BYTES } from '../../pages/layout.ts';
import { isPageError } from '../../pages/page-file.ts';
import { readSlowly } from '../../pages/walk-reads.ts';
import { keyHeadOf, shownKey, walkRange } from '../../store/content/walk.ts';
import type { ContentGap, ContentMark, WalkedContent } from '../../store/content/walk.ts';
import type { Keyspace } from '../../store/keyspace.ts';
import type { Replica } from '../replica.ts';

/** It makes one call at a time, and works for this share of the time. So it takes at most that share of any disk's operations. */
const WORKING_SHARE = 1 / 10;
const PAUSE_MS_MIN = 10;
/** A stall of the process or the disk would otherwise be followed by a much longer pause, with the fork held. */
const PAUSE_MS_MAX = 1000;
/** After this long, a range ignores `bytesPerSecond`, because its fork keeps the file from shrinking. */
const PACED_MS_MAX = 20_000;
/** Each holds a fork. */
const RANGES_WAITING_MAX = 3;

export interface WalkedRange extends WalkedContent {
  readonly pageBytes: number;
  /** For people: that of the part, and each record's by its checksum. */
  readonly partName: string;
  readonly names: ReadonlyMap<number, string>;
}

export interface RangeWalkerParts {
  readonly replica: Replica;
  readonly clock: Clock;
  readonly holders: Holders;
  readonly bytesPerSecond: number;
  readonly onGap: (gap: ContentGap) => void;
}

export class RangeWalker {
  readonly #parts: RangeWalkerParts;
  readonly #turns = new Semaphore(1);
  readonly #forks = new Set<Keyspace>();

  constructor(parts: RangeWalkerParts) {
    this.#parts = parts;
  }

  /**
   * For the state as it is committed now. Null if too many ranges wait, or the walk had to end.
   *
   * @param isUrgent it ignores `bytesPerSecond`
   */
  async walk(from: ContentMark, isUrgent: boolean): Promise<WalkedRange | null> {
    const { replica, holders } = this.#parts;
    if (this.#forks.size >= RANGES_WAITING_MAX || replica.isStopped) return null;
    try {
      const fork = replica.state.fork();
      const release = holders.addReader(() => fork.end());
      this.#forks.add(fork);
      return await this.#turns
        .run(() => this.#walk(fork, from, isUrgent))
        .finally(() => {
          this.#forks.delete(fork);
          release();
          fork.end();
        });
    } catch (error) {
      if (isPageError(error)) return null;
      throw error;
    }
  }

  /** Ends the walks so far. */
  abandon(): void {
    for (const fork of this.#forks) fork.end();
  }

  async #walk(fork: Keyspace, from: ContentMark, isUrgent: boolean): Promise<WalkedRange> {
    const { clock, bytesPerSecond, onGap } = this.#parts;
    const found = { pageBytes: 0, partName: 'the number of keys or rows', names: new Map<number, string>() };
    const reading = walkRange(fork, from, {
      gap: onGap,
      record: ({ name }, place, checksum) => {
        found.partName = name;
        found.names.set(checksum, shownKey(keyHeadOf(place)));
      },
    });
    let [sinceMs, readBytes] = [clock.monotonicMs(), 0];
    const pacedUntilMs = isUrgent ? -Infinity : sinceMs + PACED_MS_MAX;
    const walked = await readSlowly(fork.pages, reading, async (bytes) => {
      found.pageBytes += PAGE_BYTES;
      readBytes += sinceMs < pacedUntilMs ? bytes : 0;
      const workedMs = clock.monotonicMs() - sinceMs;
      const pauseMs = Math.max(
        Math.min(PAUSE_MS_MAX, workedMs / WORKING_SHARE - workedMs),
        (1000 * readBytes) / bytesPerSecond - workedMs,
      );
      if (pauseMs < PAUSE_MS_MIN) return;
      await new Promise<void>((resolve) => clock.schedule(pauseMs, resolve));
      [sinceMs, readBytes] = [clock.monotonicMs(), 0];
    });
    return { ...walked, ...found };
  }
}
