/** Sends one call at a time. Callers that wait with the same key share the next call, which starts after all of them have asked. */
export class SharedCalls<Result> {
  /** In order of arrival. */
  readonly #waiting: WaitingCall<Result>[] = [];
  /** The newest waiting call for each key. */
  readonly #newest = new Map<string, WaitingCall<Result>>();
  #isSending = false;

  /** @param callersMax how many callers may share one call, and so get its result in the same turn */
  call(key: string, send: Send<Result>, done: (result: Result) => void, callersMax = Infinity): void {
    const newest = this.#newest.get(key);
    if (newest && newest.callbacks.length < callersMax) newest.callbacks.push(done);
    else {
      const call = { key, send, callbacks: [done] };
      this.#waiting.push(call);
      this.#newest.set(key, call);
    }
    this.#sendNext();
  }

  #sendNext(): void {
    const next = this.#isSending ? undefined : this.#waiting.shift();
    if (!next) return;
    const { key, send, callbacks } = next;
    if (this.#newest.get(key) === next) this.#newest.delete(key);
    this.#isSending = true;
    send((result) => {
      for (const done of callbacks) done(result);
      this.#isSending = false;
      this.#sendNext();
    });
  }
}

interface WaitingCall<Result> {
  readonly key: string;
  readonly send: Send<Result>;
  readonly callbacks: ((result: Result) => void)[];
}

/** Must call back exactly once. */
type Send<Result> = (done: (result: Result) => void) => void;
