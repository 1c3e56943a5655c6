/**
 * Looks up the names of members, so that a name without an answer doesn't hold up the others. Node.js runs only two lookups at a time,
 * and can't cancel them, while members dial a missing peer again and again.
 */
import { lookup } from 'node:dns/promises';
import type { LookupAddress, LookupOptions } from 'node:dns';
import type { LookupFunction } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import { systemClock } from '../../system/clock.ts';

/** After this time, a name counts as slow, and its last addresses are tried. The handshake shows if they are outdated. */
export const SLOW_LOOKUP_MS = 500;

type Resolve = (host: string, options: LookupOptions) => Promise<LookupAddress[]>;

interface Name {
  pending: Promise<LookupAddress[]> | null;
  last: LookupAddress[] | null;
  isSlow: boolean;
}

export class HostLookup {
  readonly #resolve: Resolve;
  readonly #clock: Clock;
  readonly #names = new Map<string, Name>();
  /** Slow names take turns, so that the second lookup stays free for the others. */
  #slowTurn: Promise<unknown> = Promise.resolve();

  constructor(resolve: Resolve, clock: Clock) {
    this.#resolve = resolve;
    this.#clock = clock;
  }

  addressesOf(host: string, options: LookupOptions = {}): Promise<LookupAddress[]> {
    const name = this.#names.get(host) ?? { pending: null, last: null, isSlow: false };
    this.#names.set(host, name);
    const pending = (name.pending ??= this.#start(name, () => this.#resolve(host, options)));
    const { last } = name;
    if (!last) return pending;
    return new Promise((resolve, reject) => {
      const cancel = this.#clock.schedule(SLOW_LOOKUP_MS, () => resolve(last));
      pending.finally(cancel).then(resolve, reject);
    });
  }

  #start(name: Name, resolve: () => Promise<LookupAddress[]>): Promise<LookupAddress[]> {
    const run = async (): Promise<LookupAddress[]> => {
      const startMs = this.#clock.monotonicMs();
      try {
        return (name.last = await resolve());
      } finally {
        name.isSlow = this.#clock.monotonicMs() - startMs >= SLOW_LOOKUP_MS;
      }
    };
    const result = (name.isSlow ? this.#slowTurn.then(run) : run()).finally(() => (name.pending = null));
    if (name.isSlow) this.#slowTurn = Promise.allSettled([result]);
    return result;
  }
}

const hosts = new HostLookup((host, options) => lookup(host, { ...options, all: true }), systemClock);

/** For the option `lookup` of a socket. */
export const lookupMember: LookupFunction = (host, options, done) => {
  hosts.addressesOf(host, options).then(
    (all) => (options.all ? done(null, all) : done(null, all[0]?.address ?? '', all[0]?.family)),
    (error: unknown) => done(error instanceof Error ? error : new Error(String(error)), []),
  );
};
