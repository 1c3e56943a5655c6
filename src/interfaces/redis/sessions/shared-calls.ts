/** Sends one call at a time. Callers that wait with the same key share the next call, which starts after all of them have asked. */
export class SharedCalls<Result> {
  readonly #callersMax: number;
  /** In order of arrival. */
  readonly #waiting = new Set<WaitingCall<Result>>();
  /** The newest waiting call for each key. */
  readonly #newest = new Map<string, WaitingCall<Result>>();
  #isSending = false;
  #isLooping = false;

  /** @param callersMax how many callers may share one call, and so get its result in the same turn */
  constructor(callersMax = Infinity) {
    this.#callersMax = callersMax;
  }

  /** @param isGone a call isn't sent if this is true for all its callers, and they get no result */
  call(key: string, send: Send<Result>, done: (result: Result) => void, isGone = () => false): void {
    let call = this.#newest.get(key);
    if (!call || call.callers.length >= this.#callersMax) {
      call = { key, send, callers: [] };
      this.#waiting.add(call);
      this.#newest.set(key, call);
    }
    call.callers.push({ done, isGone });
    this.#sendWaiting();
  }

  /** A loop, because recursion would overflow the stack if thousands of calls are answered at once. */
  #sendWaiting(): void {
    if (this.#isLooping) return;
    this.#isLooping = true;
    for (const call of this.#waiting) {
      if (this.#isSending) break;
      this.#waiting.delete(call);
      if (this.#newest.get(call.key) === call) this.#newest.delete(call.key);
      if (call.callers.some(({ isGone }) => !isGone())) this.#send(call);
    }
    this.#isLooping = false;
  }

  #send({ send, callers }: WaitingCall<Result>): void {
    this.#isSending = true;
    send((result) => {
      for (const { done } of callers) done(result);
      this.#isSending = false;
      this.#sendWaiting();
    });
  }
}

interface WaitingCall<Result> {
  readonly key: string;
  readonly send: Send<Result>;
  readonly callers: { readonly done: (result: Result) => void; readonly isGone: () => boolean }[];
}

/** Must call back exactly once. */
type Send<Result> = (done: (result: Result) => void) => void;
