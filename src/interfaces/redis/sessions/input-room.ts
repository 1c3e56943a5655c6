/** The memory that one connection takes from the budget (rule S17). */
import { COPIES_PER_REQUEST } from '../../../base/memory/budget.ts';
import type { MemoryBudget } from '../../../base/memory/budget.ts';
import { Claim } from '../../../base/memory/claims.ts';
import type { Verdict } from '../../../base/memory/claims.ts';
import type { CommandRoom } from '../resp/parser.ts';

export class InputRoom implements CommandRoom {
  readonly #budget: MemoryBudget;
  readonly #claim: Claim;
  #countedBytes = 0;
  #settingsBytes = 0;

  /** @param resume called when a long command needn't wait any longer */
  constructor(budget: MemoryBudget, resume: () => void) {
    this.#budget = budget;
    this.#claim = new Claim(1 + COPIES_PER_REQUEST, resume);
  }

  /** Whether memory is reserved for a long command that hasn't arrived completely. */
  get isUsed(): boolean {
    return this.#claim.bytes > 0;
  }

  get isShort(): boolean {
    return this.#budget.isShort;
  }

  get isWaiting(): boolean {
    return this.#claim.wantedBytes > 0;
  }

  /** What the connection holds without having asked for it. */
  get countedBytes(): number {
    return this.#countedBytes + this.#settingsBytes;
  }

  reserve(bytes: number): Verdict {
    return this.#budget.claims.grow(this.#claim, bytes);
  }

  release(): void {
    this.#budget.claims.release(this.#claim);
  }

  /** @param heldBytes all input of the connection that no call counts */
  count(heldBytes: number): void {
    const bytes = Math.max(0, heldBytes - this.#claim.bytes);
    if (bytes !== this.#countedBytes) this.#budget.add('requests', bytes - this.#countedBytes);
    this.#countedBytes = bytes;
  }

  /** @param bytes of the connection's names and tracked prefixes */
  countSettings(bytes: number): void {
    if (bytes !== this.#settingsBytes) this.#budget.add('connections', bytes - this.#settingsBytes);
    this.#settingsBytes = bytes;
  }
}
