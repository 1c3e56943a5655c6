/**
 * Many clients send a whole pipeline before they read a reply. If the member stopped reading, both would wait for ever. So it keeps their
 * input, as far as there is room, and otherwise ends the connection.
 */
import type { Clock } from '../../../base/clock.ts';
import { STALLED_CLIENT_MS } from '../../../member/settings/limits.ts';

/** A client that reads within this time is only slow, and TCP holds it back. */
const CHECK_MS = 100;

export interface PipelineConnection {
  unreadBytes(): number;
  /** `isStuck` has changed, or there may be room now. */
  changed(): void;
  end(): void;
}

export class StuckPipeline {
  /** The client has read nothing since its input was paused. */
  isStuck = false;
  readonly #clock: Clock;
  readonly #connection: PipelineConnection;
  #cancelCheck: (() => void) | null = null;
  #isPaused = false;
  #pausedMs = 0;

  constructor(clock: Clock, connection: PipelineConnection) {
    this.#clock = clock;
    this.#connection = connection;
  }

  get isWatching(): boolean {
    return this.#cancelCheck !== null;
  }

  /** @param isBehind no command runs until the client reads */
  update(isBehind: boolean, isPaused: boolean): void {
    this.#isPaused = isPaused;
    if (!isBehind) this.stop();
    else if (isPaused && !this.#cancelCheck) this.#check(this.#connection.unreadBytes());
  }

  stop(): void {
    this.#cancelCheck?.();
    this.#cancelCheck = null;
    this.isStuck = false;
    this.#pausedMs = 0;
  }

  #check(bytesBefore: number): void {
    this.#cancelCheck = this.#clock.schedule(CHECK_MS, () => {
      const bytes = this.#connection.unreadBytes();
      this.isStuck = bytes >= bytesBefore;
      this.#pausedMs = this.isStuck && this.#isPaused ? this.#pausedMs + CHECK_MS : 0;
      if (this.#pausedMs >= STALLED_CLIENT_MS) {
        this.#connection.end();
        return;
      }
      this.#check(bytes);
      this.#connection.changed();
    });
  }
}
