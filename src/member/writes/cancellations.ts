/**
 * Ends the waits of blocked commands. A cancellation is repeated until the leader confirms it; cancelling twice has no effect. Repeated
 * ones go before this member's other writes, because a push could otherwise give its element to a client that is known to be gone.
 */
import type { CoreStatus } from '../../consensus/core.ts';
import type { StopWaitingOperation } from '../../store/operation.ts';
import type { OutcomeCallback } from '../calls/command-service.ts';
import type { CommandHandler } from './command-part.ts';

export class Cancellations {
  readonly #commands: CommandHandler;
  /** The term in which each one was sent; null if that attempt has failed. */
  readonly #open = new Map<StopWaitingOperation, number | null>();
  /** When failed ones are sent again: `soon` is with the next write or after the next tick. */
  #repeat: 'never' | 'soon' | 'now' = 'never';
  #leaderTerm = 0;

  constructor(commands: CommandHandler) {
    this.#commands = commands;
  }

  send(operation: StopWaitingOperation, term: number): void {
    this.#commands.write(operation, this.#attempt(operation, term));
  }

  tick(): void {
    if (this.#repeat === 'soon') this.#repeat = 'now';
  }

  /** Repeats those that have failed, or that an earlier leader got. Call this in each turn, before writes are proposed. */
  repeat({ leader, term }: CoreStatus): void {
    if (this.#open.size === 0 || !leader) return;
    const isDue = this.#repeat === 'now' || (this.#repeat === 'soon' && this.#commands.hasUnsentWrites);
    if (term === this.#leaderTerm && !isDue) return;
    this.#leaderTerm = term;
    this.#repeat = 'never';
    const unsent = [...this.#open].filter(([, sentIn]) => sentIn !== term);
    this.#commands.writeFirst(unsent.map(([operation]) => ({ operation, done: this.#attempt(operation, term) })));
  }

  abandon(): void {
    this.#open.clear();
  }

  /** Returns the callback for the outcome of this attempt. */
  #attempt(operation: StopWaitingOperation, term: number): OutcomeCallback {
    this.#open.set(operation, term);
    return ({ type }) => {
      if (type === 'replied') this.#open.delete(operation);
      else if (this.#open.get(operation) === term) {
        this.#open.set(operation, null);
        if (this.#repeat === 'never') this.#repeat = 'soon';
      }
    };
  }
}
