/** A clock, always passed as an argument so that simulations can use virtual time. Pure folders never use one. */
export interface Clock {
  /** Milliseconds since an arbitrary start. Never runs backwards, and ignores changes of the wall clock. */
  monotonicMs(): number;
  /** Milliseconds since the Unix epoch according to this machine; may jump. */
  wallMs(): number;
  /** Calls back once, after at least `delayMs`. The returned function cancels the call. */
  schedule(delayMs: number, callback: () => void): () => void;
}
