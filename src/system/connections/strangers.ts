/**
 * Limits the number and duration of connections that have not authenticated, so that they cannot use up the memory and
 * connections of clients with a password (rule S19). When there are too many, the oldest is closed.
 */
import type { Clock } from '../../base/clock.ts';

/** Client libraries authenticate with their first command, so this is long enough. */
export const AUTHENTICATION_TIMEOUT_MS = 10_000;
const CLIENTS_FRACTION = 0.1;
const STRANGERS_MIN = 128;

export interface UnauthenticatedClient {
  refuse(): void;
}

export class UnauthenticatedClients {
  readonly #clock: Clock;
  readonly #countMax: number;
  /** In order of arrival, with the function that cancels the timeout. */
  readonly #waiting = new Map<UnauthenticatedClient, () => void>();

  constructor(clock: Clock, clientsMax: number) {
    this.#clock = clock;
    this.#countMax = Math.max(STRANGERS_MIN, Math.floor(clientsMax * CLIENTS_FRACTION));
  }

  arrived(stranger: UnauthenticatedClient): void {
    if (this.#waiting.size >= this.#countMax) this.refuseOldest();
    const cancel = this.#clock.schedule(AUTHENTICATION_TIMEOUT_MS, () => this.#refuse(stranger));
    this.#waiting.set(stranger, cancel);
  }

  /** Call when the connection has authenticated or is closed. */
  left(stranger: UnauthenticatedClient): void {
    this.#waiting.get(stranger)?.();
    this.#waiting.delete(stranger);
  }

  /** Closes the oldest connection. False if there is none. */
  refuseOldest(): boolean {
    for (const [oldest] of this.#waiting) {
      this.#refuse(oldest);
      return true;
    }
    return false;
  }

  #refuse(stranger: UnauthenticatedClient): void {
    this.left(stranger);
    stranger.refuse();
  }
}
