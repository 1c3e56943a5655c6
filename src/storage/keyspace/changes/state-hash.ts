/**
 * A rolling hash of every applied entry and its effects (rule S15). If two members apply the same log with different results,
 * their hashes differ from that entry on. It covers the checksum of each entry, and the number of keys after it. In format 2, it
 * covers the key, the lengths, the deadline and the content of a short value for each change instead.
 */
import { finalMix } from '../keys/key.ts';

const { imul } = Math;
const TWO_TO_32 = 0x1_0000_0000;

export class StateHash {
  #first: number;
  #second: number;

  constructor(first = 0x243f6a88, second = 0x85a308d3) {
    this.#first = first >>> 0;
    this.#second = second >>> 0;
  }

  get first(): number {
    return this.#first;
  }

  get second(): number {
    return this.#second;
  }

  /** @param value an integer from 0 to 2^53 - 1 */
  add(value: number): void {
    const low = value | 0;
    const high = (value / TWO_TO_32) | 0;
    const mixed = finalMix(imul(low ^ this.#first, 0x9e3779b1) ^ high);
    this.#first = (imul(this.#first, 0x01000193) ^ mixed) >>> 0;
    this.#second = (imul(this.#second ^ mixed, 0x5bd1e995) + low + (this.#second >>> 15)) >>> 0;
  }

  clone(): StateHash {
    return new StateHash(this.#first, this.#second);
  }

  /** 16 lower-case hex digits. */
  toString(): string {
    return this.#first.toString(16).padStart(8, '0') + this.#second.toString(16).padStart(8, '0');
  }
}

/** A point in the history of a keyspace. */
export interface KeyspacePoint {
  readonly timeMs: number;
  readonly index: number;
  readonly revision: number;
  readonly hash: StateHash;
}
