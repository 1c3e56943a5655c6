/** Sends one call at a time. Callers that wait with the same key share the next call, which starts after all of them have asked. */
export class SharedCalls<Result> {
  /** In order of arrival. */
  readonly #waiting = new Map<string, { readonly send: Send<Result>; readonly callbacks: ((result: Result) => void)[] }>();
  #isSending = false;

  call(key: string, send: Send<Result>, done: (result: Result) => void): void {
    const waiting = this.#waiting.get(key) ?? { send, callbacks: [] };
    waiting.callbacks.push(done);
    this.#waiting.set(key, waiting);
    this.#sendNext();
  }

  #sendNext(): void {
    const [next] = this.#waiting;
    if (this.#isSending || !next) return;
    const [key, { send, callbacks }] = next;
    this.#waiting.delete(key);
    this.#isSending = true;
    send((result) => {
      for (const done of callbacks) done(result);
      this.#isSending = false;
      this.#sendNext();
    });
  }
}

/** Must call back exactly once. */
type Send<Result> = (done: (result: Result) => void) => void;
