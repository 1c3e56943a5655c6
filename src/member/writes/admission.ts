/**
 * How much this member works on at once: calls of its own clients, and writes that other members have forwarded to it, from their
 * arrival until they are answered. Above the limits nothing is rejected: each connection then runs one call at a time, and the
 * member stops reading from it (rule S14). The same happens while the memory budget is short.
 */
import type { MemoryBudget } from '../../base/memory/budget.ts';

const RESERVE_BYTES = 1024 * 1024;

export class Admission {
  /** While writes are slowed, how much may wait for them (write-pace.ts). */
  backlogBytesMax = Infinity;
  readonly #callsMax: number;
  readonly #bytesMax: number;
  readonly #memory: MemoryBudget | undefined;
  #calls = 0;
  #bytes = 0;
  /** The part that waits for other shards. */
  #routedCalls = 0;
  #routedBytes = 0;

  constructor(callsMax: number, bytesMax: number, memory?: MemoryBudget) {
    this.#memory = memory;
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
    return this.#calls >= this.#callsMax || this.#bytes >= this.#bytesMax || this.#takesShortMemory(this.#bytes);
  }

  get areWritesSlowed(): boolean {
    return this.backlogBytesMax < Infinity;
  }

  /** Like `isFull`, but only for the connections that write. */
  get isBacklogged(): boolean {
    return this.#bytes > this.backlogBytesMax;
  }

  /** Pipelines of short commands continue, whoever has made the memory short. */
  #takesShortMemory(bytes: number): boolean {
    return bytes >= RESERVE_BYTES && this.#memory?.isShort === true;
  }

  /** Without the calls that wait for other shards. Two members that rejected each other because of those would wait forever. */
  get isFullLocally(): boolean {
    const bytes = this.#bytes - this.#routedBytes;
    return this.#calls - this.#routedCalls >= this.#callsMax || bytes >= this.#bytesMax || this.#takesShortMemory(bytes);
  }

  enterRouted(bytes: number, calls = 1): void {
    this.enter(bytes, calls);
    this.#routedCalls += calls;
    this.#routedBytes += bytes;
  }

  leaveRouted(bytes: number, calls = 1): void {
    this.leave(bytes, calls);
    this.#routedCalls -= calls;
    this.#routedBytes -= bytes;
  }

  enter(bytes: number, calls = 1): void {
    this.#calls += calls;
    this.#bytes += bytes;
    this.#memory?.addRequest(bytes);
  }

  leave(bytes: number, calls = 1): void {
    this.#calls -= calls;
    this.#bytes -= bytes;
    this.#memory?.addRequest(-bytes);
  }
}
