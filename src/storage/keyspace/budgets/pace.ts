/** The keyspace has no clock. It counts its work, and lets the member look at the time now and then (rule S18). */
import { willAllocate } from '../../../base/memory/allocations.ts';
import type { PausedMemory } from '../../lua/engine.ts';
import type { TimeAhead } from '../expiry/early-deadlines.ts';

/** What the member does while a command runs. None of these may use the keyspace. */
export interface Supervisor {
  /** Called during slow work. @param expectedMs for what is about to be done without another call */
  onWork(expectedMs: number): void;
  /** Asked every few milliseconds while a script runs. If not, the script is stopped and undone. */
  mayScriptContinue(): boolean;
  /** The same for a script that can pause. */
  shouldScriptPause(): boolean;
  /** Whether it should find out before its pause how much of its memory is garbage. */
  shouldMeasureScript?(): boolean;
  onScriptPause?(memory: PausedMemory): void;
  /** For `os.clock` in scripts. */
  monotonicMs(): number;
  /** The memory that the command may use for its work, its changes and its reply (rule S17). */
  commandBytes(): number;
  /** Whether that would be more for a write that is undone, and runs again with the memory of the cache. */
  mayBorrowCache?(): boolean;
  /** Whether unread replies pile up on any member. */
  isCongested(): boolean;
  /** How many clients of all members would get a message. */
  subscribersOf(channel: Buffer, isSharded: boolean): number;
  /** Null unless log time is well ahead of the clocks. */
  timeAhead?(): TimeAhead | null;
}

/** For a keyspace outside of a member. */
export const UNSUPERVISED: Supervisor = {
  onWork: () => undefined,
  mayScriptContinue: () => true,
  shouldScriptPause: () => false,
  monotonicMs: () => 0,
  commandBytes: () => Infinity,
  isCongested: () => false,
  subscribersOf: () => 0,
};

/** Work is counted in elements, each of which takes about this long. */
const ELEMENT_MS = 0.002;
/** An element can take fifty times as long, for example in cold code on a busy machine. The member must still notice that in time. */
const ELEMENTS_BETWEEN_CALLS = 256;
export const BYTES_PER_ELEMENT = 1024;
/** The most that the code of a library takes while it is loaded. */
export const LIBRARY_ELEMENTS = 500_000;

export class Pace {
  supervisor = UNSUPERVISED;
  /** All that was counted. */
  total = 0;
  #elements = 0;

  /** Counts work that is about to be done, or was just done. */
  count(elements: number): void {
    this.total += elements;
    if ((this.#elements += elements) < ELEMENTS_BETWEEN_CALLS) return;
    willAllocate(ELEMENTS_BETWEEN_CALLS * BYTES_PER_ELEMENT);
    this.#elements = 0;
    this.supervisor.onWork(elements * ELEMENT_MS);
  }
}
