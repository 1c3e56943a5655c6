/** Walks ranges of the committed content in the background, one at a time, and leaves most of the disk and the thread to clients. */
import type { Clock } from '../../base/clock.ts';
import type { Holders } from '../../base/memory/holders.ts';
import { Semaphore } from '../../base/semaphore.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { isPageError } from '../../storage/pages/page-file.ts';
import { readSlowly } from '../../storage/pages/walk-reads.ts';
import { keyHeadOf, shownKey, walkRange } from '../../storage/keyspace/content/walk.ts';
import type { ContentGap, ContentMark, WalkedContent } from '../../storage/keyspace/content/walk.ts';
import type { Miscount } from '../../storage/keyspace/content/recount.ts';
import type { Keyspace } from '../../storage/keyspace/keyspace.ts';
import type { Replica } from '../replica/replica.ts';

/** It makes one call at a time, and works for this share of the time. So on average, it takes at most that share of any disk's operations. */
const WORKING_SHARE = 1 / 10;
/** Each slice of a walk lasts as long as the other work before it, within these bounds. */
const SLICE_MS_MIN = 1;
const SLICE_MS_MAX = 20;
/** The leader waits for the result, so the pause after a range is capped. */
const PAUSE_MS_MAX = 20_000;
/** A longer slice means that the process or the disk has stalled. That shouldn't lengthen the pause. */
const COUNTED_SLICE_MS_MAX = 100;
/** Each holds a fork. */
const RANGES_WAITING_MAX = 3;

export interface WalkedRange extends WalkedContent {
  readonly pageBytes: number;
  readonly miscounts: readonly Miscount[];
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
  #abandonPause: () => void = () => undefined;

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
      const walkAndPause = async (): Promise<WalkedRange | null> => {
        const { range, pauseMs } = await this.#walk(fork, from, isUrgent);
        // Writes copy pages while a fork exists, so walk quickly and pause after releasing it.
        fork.end();
        return pauseMs < SLICE_MS_MIN || (await this.#pause(pauseMs)) ? range : null;
      };
      return await this.#turns.run(walkAndPause).finally(() => {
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
    this.#abandonPause();
  }

  /** False if the walk is abandoned meanwhile. */
  #pause(ms: number): Promise<boolean> {
    return new Promise((resolve) => {
      const cancel = this.#parts.clock.schedule(ms, () => resolve(true));
      this.#abandonPause = () => {
        cancel();
        resolve(false);
      };
    });
  }

  async #walk(
    fork: Keyspace,
    from: ContentMark,
    isUrgent: boolean,
  ): Promise<{ readonly range: WalkedRange; readonly pauseMs: number }> {
    const { clock, bytesPerSecond, onGap } = this.#parts;
    const found = { pageBytes: 0, partName: 'the number of keys or rows', names: new Map<number, string>() };
    const miscounts: Miscount[] = [];
    const reading = walkRange(fork, from, {
      gap: onGap,
      miscount: (miscount) => miscounts.push(miscount),
      record: ({ name }, place, checksum) => {
        found.partName = name;
        found.names.set(checksum, shownKey(keyHeadOf(place)));
      },
    });
    const startedMs = clock.monotonicMs();
    let [sinceMs, sliceMs, workedMs, readBytes] = [startedMs, SLICE_MS_MIN, 0, 0];
    const walked = await readSlowly(fork.pages, reading, async (bytes) => {
      found.pageBytes += PAGE_BYTES;
      readBytes += bytes;
      const nowMs = clock.monotonicMs();
      if (nowMs - sinceMs < sliceMs) return;
      workedMs += Math.min(COUNTED_SLICE_MS_MAX, nowMs - sinceMs);
      await new Promise<void>((resolve) => clock.schedule(SLICE_MS_MIN, resolve));
      sinceMs = clock.monotonicMs();
      sliceMs = Math.max(SLICE_MS_MIN, Math.min(SLICE_MS_MAX, sinceMs - nowMs));
    });
    const dueMs = Math.max(workedMs / WORKING_SHARE, isUrgent ? 0 : (1000 * readBytes) / bytesPerSecond);
    return {
      range: { ...walked, ...found, miscounts },
      pauseMs: Math.min(PAUSE_MS_MAX, dueMs - (clock.monotonicMs() - startedMs)),
    };
  }
}
