/** How many threads of Node's pool each kind of work may occupy. The pool has room for all of them at once, so the log never waits for a thread. */
export const THREAD_SHARES = {
  pageReads: 16,
  pageWrites: 10,
  /** While a command blocks the main thread. */
  parallelReads: 8,
  compressions: 16,
  chunkCalls: 3,
} as const;

/** For the log, and for work with one call at a time: checkpoints, the scrubber, the kept log, and looking up names. */
const OTHER_THREADS = 11;

export const POOL_THREADS: number = Object.values<number>(THREAD_SHARES).reduce((sum, share) => sum + share, OTHER_THREADS);
