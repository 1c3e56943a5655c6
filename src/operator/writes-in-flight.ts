/**
 * Aborting a call doesn't take it back: it may arrive after the next operator has taken over. So a stopping operator starts no
 * more writes, and waits for the answers to those that it has sent. If one stays unanswered, it lets the lease expire. An operator
 * that has lost the lease starts none either, even for work that began before it was suspended.
 */
import type { Clock } from '../base/clock.ts';
import { refuse } from '../base/result.ts';
import type { KubernetesTransport } from '../system/kubernetes/api.ts';
import { LEASE_LIMITS, LeaseLostError } from '../system/kubernetes/lease.ts';
import { EVENTS, LEASES } from '../system/kubernetes/resources.ts';
import type { NodeClient } from './observe/node-client.ts';

/** Short enough that the last renewal of the lease is still valid afterwards. */
export const LAST_WRITES_MS_MAX = 5000;

export class WritesInFlight {
  readonly #clock: Clock;
  readonly #holdsLease: () => boolean;
  /** Each write, with the function that gives up on it. */
  readonly #pending = new Map<Promise<unknown>, () => void>();
  #abandonedAtMs = -Infinity;
  #stopReason: Error | null = null;

  constructor(clock: Clock, holdsLease: () => boolean) {
    this.#clock = clock;
    this.#holdsLease = holdsLease;
  }

  /** Whether no write is likely to arrive anymore. */
  get areOver(): boolean {
    return this.#pending.size === 0 && this.#clock.monotonicMs() - this.#abandonedAtMs >= LEASE_LIMITS.durationMs;
  }

  /** Call it before the work is aborted. Resolves when every write is answered or given up. */
  async stop(reason: Error): Promise<void> {
    this.#stopReason = reason;
    const cancel = this.#clock.schedule(LAST_WRITES_MS_MAX, () => {
      for (const giveUp of this.#pending.values()) giveUp();
    });
    await Promise.allSettled(this.#pending.keys());
    cancel();
  }

  /** Events and the lease itself may be written by any operator. */
  transport(inner: KubernetesTransport): KubernetesTransport {
    return {
      watch: (request) => inner.watch(request),
      request: (request) => {
        const { verb, resource } = request;
        if (verb === 'get' || verb === 'list' || resource === LEASES || resource === EVENTS) return inner.request(request);
        const refusal = this.#refusal();
        if (refusal) return inner.request({ ...request, signal: AbortSignal.abort(refusal) });
        return this.#send(request.signal, (signal) => inner.request({ ...request, signal }));
      },
    };
  }

  nodes(inner: NodeClient): NodeClient {
    return {
      status: (address, options) => inner.status(address, options),
      admin: async (address, call, options) => {
        const refusal = this.#refusal();
        if (refusal) return refuse({ kind: 'unreachable', code: 'connection', message: refusal.message });
        const answer = await this.#send(options.signal, (signal) => inner.admin(address, call, { ...options, signal }));
        if (!answer.ok && answer.reason.code === 'deadline') this.#abandonedAtMs = this.#clock.monotonicMs();
        return answer;
      },
    };
  }

  #refusal(): Error | null {
    return this.#stopReason ?? (this.#holdsLease() ? null : new LeaseLostError('this operator does not hold the lease'));
  }

  async #send<Answer>(signal: AbortSignal | undefined, send: (signal: AbortSignal) => Promise<Answer>): Promise<Answer> {
    if (signal?.aborted) return send(signal);
    const own = new AbortController();
    const giveUp = (): void => {
      this.#abandonedAtMs = this.#clock.monotonicMs();
      own.abort(signal?.reason ?? this.#stopReason);
    };
    const onAbort = (): void => {
      if (this.#stopReason === null) giveUp();
    };
    signal?.addEventListener('abort', onAbort, { once: true });
    const answer = send(own.signal);
    this.#pending.set(answer, giveUp);
    try {
      return await answer;
    } finally {
      this.#pending.delete(answer);
      signal?.removeEventListener('abort', onAbort);
    }
  }
}
