/**
 * How much this member works on at once: calls of its own clients, and writes that other members have forwarded to it, from their
 * arrival until they are answered. Above the limits nothing is rejected: each connection then runs one call at a time, and the
 * member stops reading from it (rule S14). So memory depends on the number of connections, not on how much they send.
 */
export class Admission {
  readonly #callsMax: number;
  readonly #bytesMax: number;
  #calls = 0;
  #bytes = 0;
  /** The part that waits for other shards. */
  #routedCalls = 0;
  #routedBytes = 0;

  constructor(callsMax: number, bytesMax: number) {
    this.#callsMax = callsMax;
    this.#bytesMax = bytesMax;
  }

  /** Calls without an answer. */
  get calls(): number {
    return this.#calls;
  }

  /** Total size of those calls. */
  get bytes(): number {
    return this.#bytes;
  }

  get isFull(): boolean {
    return this.#calls >= this.#callsMax || this.#bytes >= this.#bytesMax;
  }

  /** Without the calls that wait for other shards. Two members that rejected each other because of those would wait forever. */
  get isFullLocally(): boolean {
    return this.#calls - this.#routedCalls >= this.#callsMax || this.#bytes - this.#routedBytes >= this.#bytesMax;
  }

  enterRouted(bytes: number): void {
    this.enter(bytes);
    this.#routedCalls += 1;
    this.#routedBytes += bytes;
  }

  leaveRouted(bytes: number): void {
    this.leave(bytes);
    this.#routedCalls -= 1;
    this.#routedBytes -= bytes;
  }

  enter(bytes: number, calls = 1): void {
    this.#calls += calls;
    this.#bytes += bytes;
  }

  leave(bytes: number, calls = 1): void {
    this.#calls -= calls;
    this.#bytes -= bytes;
  }
}
