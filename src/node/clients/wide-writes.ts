/**
 * Starts writes with many words, such as the MSETs of a bulk load, no faster than the member applies them. They would otherwise pile up
 * in the log: short writes would wait behind them, and each garbage collection would copy all their words. This limits the rate, not the
 * number in flight, so distant members and slow disks don't slow a load down.
 */
import type { Command } from '../../keyspace/command.ts';
import type { Clock } from '../../shared/clock.ts';
import { ENTRY_WORDS_MAX } from '../writes/batching.ts';

/** Writes with fewer words never wait here. */
const WIDE_WORDS_MIN = 128;

/** At most ENTRY_WORDS_MAX words start within this many turns of the event loop. A member applies an entry at least in every second turn. */
export const TURNS_PER_ENTRY = 3;

/** If other work makes the turns this long, the next words start sooner. */
export const WAIT_MS_MAX = 10;

export class WideWrites {
  readonly #clock: Clock;
  readonly #waiting: { readonly words: number; readonly start: () => void }[] = [];
  /** The words that have started in the last TURNS_PER_ENTRY turns. */
  #startedWords = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** True if the command may start now, which is then counted. Otherwise, call `wait`. */
  tryStart({ action, arguments: { length: words } }: Command): boolean {
    if (words < WIDE_WORDS_MIN || action.type !== 'write') return true;
    return this.#waiting.length === 0 && this.#take(words);
  }

  /** Calls `start` in a later turn, in order of arrival. */
  wait(words: number, start: () => void): void {
    this.#waiting.push({ words, start });
  }

  #take(words: number): boolean {
    if (this.#startedWords === 0) this.#resumeAfter(TURNS_PER_ENTRY, this.#clock.monotonicMs() + WAIT_MS_MAX);
    else if (this.#startedWords + words > ENTRY_WORDS_MAX) return false;
    this.#startedWords += words;
    return true;
  }

  #resumeAfter(turns: number, latestMs: number): void {
    this.#clock.schedule(0, () => {
      if (turns > 1 && this.#clock.monotonicMs() < latestMs) this.#resumeAfter(turns - 1, latestMs);
      else this.#resume();
    });
  }

  #resume(): void {
    this.#startedWords = 0;
    while (this.#waiting[0] && this.#take(this.#waiting[0].words)) this.#waiting.shift()?.start();
  }
}
