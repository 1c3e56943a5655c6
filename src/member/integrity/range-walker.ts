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

/** It makes one call at a time, and works for this share of the time. So on average, it takes at most that share of any disk's operations. */
const WORKING_SHARE = 1 / 10;
/** Within a range, it works for as long as other work has just taken, within these bounds. */
const SLICE_MS_MIN = 1;
const SLICE_MS_MAX = 20;
/** The leader waits for the result, so the rest after a range is limited. */
const REST_MS_MAX = 20_000;
/** A longer slice means that the process or the disk has stalled. That shouldn't lengthen the rest. */
const COUNTED_SLICE_MS_MAX = 100;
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
/** Each ends one rest early. */
readonly #rests = new Set<() => void>();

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
      const { range, restMs } = await this.#turns
        .run(() => this.#walk(fork, from, isUrgent))
        .finally(() => {
          this.#forks.delete(fork);
          release();
          fork.end();
});
// While a fork exists, writes copy their pages. So the walk is quick, and the rest comes afterwards.
if (restMs >= SLICE_MS_MIN && !replica.isStopped) await this.#rest(restMs);
return range;
} catch (error) {
      if (isPageError(error)) return null;
      throw error;
    }
  }

  /** Ends the walks so far. */
  abandon(): void {
    for (const fork of this.#forks) fork.end();
    for (const end of this.#rests) end();
  }

  #rest(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        cancel();
        this.#rests.delete(end);
        resolve();
      };
      const cancel = this.#parts.clock.schedule(ms, end);
      this.#rests.add(end);
    });
  }

  async #walk(fork: Keyspace, from: ContentMark, isUrgent: boolean): Promise<{ readonly range: WalkedRange; readonly restMs: number }> {
    const { clock, bytesPerSecond, onGap } = this.#parts;
    const found = { pageBytes: 0, partName: 'the number of keys or rows', names: new Map<number, string>() };
    const reading = walkRange(fork, from, {
      gap: onGap,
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
    return { range: { ...walked, ...found }, restMs: Math.min(REST_MS_MAX, dueMs - (clock.monotonicMs() - startedMs)) };
  }
}
