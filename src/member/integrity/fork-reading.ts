/** A fork of the committed state for a repair. It is read as fast as one call to the disk at a time allows. */
import type { Clock } from '../../base/clock.ts';
import type { Holders } from '../../base/memory/holders.ts';
import type { Keyspace } from '../../storage/keyspace/keyspace.ts';
import { readSlowly } from '../../storage/pages/walk-reads.ts';
import type { Reading } from '../../storage/pages/walk.ts';
import type { Replica } from '../replica/replica.ts';
import { RUN_MS_PER_TURN } from '../settings/limits.ts';

export interface ForkReadingParts {
  readonly replica: Replica;
  readonly holders: Holders;
  readonly clock: Clock;
}

export function sleep(clock: Clock, delayMs: number): Promise<void> {
  return new Promise((resolve) => clock.schedule(delayMs, resolve));
}

export class ForkReading {
  readonly fork: Keyspace;
  readonly #clock: Clock;
  readonly #release: () => void;

  /** The caller must end it. A lack of memory or disk space may end its fork earlier. */
  constructor({ replica, holders, clock }: ForkReadingParts) {
    this.fork = replica.state.fork();
    this.#clock = clock;
    this.#release = holders.addReader(() => this.fork.end());
  }

  /** @param afterPage may throw to stop it. @throws a page error */
  read<Value>(reading: Reading<Value>, afterPage?: () => void): Promise<Value> {
    const clock = this.#clock;
    let pausedAtMs = clock.monotonicMs();
    return readSlowly(this.fork.pages, reading, async () => {
      afterPage?.();
      if (clock.monotonicMs() - pausedAtMs < RUN_MS_PER_TURN) return;
      await sleep(clock, 0);
      pausedAtMs = clock.monotonicMs();
    });
  }

  end(): void {
    this.#release();
    this.fork.end();
  }
}
