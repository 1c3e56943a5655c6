/**
 * Leader election, so that only one operator is active at a time. The holder stops if it could not renew its lease for 10 s, and
 * others wait until the lease has not changed for 15 s. Each uses its own monotonic clock; the times written in the Lease are
 * informational.
 *
 * A process that was suspended may still finish a call that it had started. Therefore every call that could do harm carries a
 * precondition (S8, S9): the lease avoids duplicate work, the preconditions protect data.
 */
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import type { KubernetesApi, Lease, ObjectKey } from './api.ts';
import { isKubernetesApiError } from './errors.ts';
import type { KubernetesLog } from './log.ts';
import { microTime } from './time.ts';
import { LEASES } from './resources.ts';
import { deadline, pause } from '../../base/timing.ts';
import type { Deadline } from '../../base/timing.ts';

export const LEASE_LIMITS = {
  durationMs: 15_000,
  renewDeadlineMs: 10_000,
  retryMs: 2_000,
  /** Timeout of one call to the API server; several fit into the renewal deadline. */
  callMs: 3_000,
  /** Longest duration accepted from a Lease, so that a wrong manual edit cannot stop the operator for long. */
  durationMsMax: 60_000,
} as const;

export class LeaseLostError extends Error {
  override readonly name = 'LeaseLostError';
  readonly code = 'LEASE_LOST';
}

export interface LeaseElectorOptions {
  readonly api: KubernetesApi;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: KubernetesLog;
  readonly namespace: string;
  readonly name: string;
  /** Unique to this process. */
  readonly identity: string;
  /** False if a call of this process may still arrive. The lease is then left to expire. */
  readonly mayRelease?: () => boolean;
}

/** The last known state of the Lease, and when it was first seen. */
interface SeenLease {
  readonly lease: Lease;
  readonly seenAtMs: number;
}

export class LeaseElector {
  readonly #options: LeaseElectorOptions;
  readonly #key: ObjectKey;
  #lastSeen: SeenLease | null = null;
  /** Monotonic time just before the renewing call was sent, which is earlier than others can see it. Null: not the holder. */
  #renewedAtMs: number | null = null;

  constructor(options: LeaseElectorOptions) {
    this.#options = options;
    this.#key = { namespace: options.namespace, name: options.name };
  }

  /** True only while the last renewal is recent enough, even if timers are late. */
  get isLeader(): boolean {
    return this.#renewedAtMs !== null && this.#options.clock.monotonicMs() - this.#renewedAtMs < LEASE_LIMITS.renewDeadlineMs;
  }

  /**
   * Calls `lead` each time the lease is acquired. Its signal is aborted when the lease is lost, and the election continues after
   * `lead` settles. Resolves when `signal` is aborted and the lease is released.
   */
  async run(signal: AbortSignal, lead: (signal: AbortSignal) => Promise<void>): Promise<void> {
    while (!signal.aborted) {
      if (!(await this.#acquire(signal))) return;
      this.#options.log.info(
        { event: 'lease-acquired', lease: this.#options.name, identity: this.#options.identity },
        'became the leader',
      );
      await this.#hold(signal, lead);
      await this.#pauseBeforeRetry(signal);
    }
  }

  /** False when `signal` was aborted first. */
  async #acquire(signal: AbortSignal): Promise<boolean> {
    const { log } = this.#options;
    while (!signal.aborted) {
      try {
        if (await this.#tryToAcquire(signal)) return true;
      } catch (error) {
        log.warn({ event: 'lease-unreachable', err: error, lease: this.#options.name }, 'failed to read the lease');
      }
      await this.#pauseBeforeRetry(signal);
    }
    return false;
  }

  async #pauseBeforeRetry(signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#options;
    await pause(clock, LEASE_LIMITS.retryMs * (0.75 + random.fraction() / 2), signal);
  }

  async #tryToAcquire(signal: AbortSignal): Promise<boolean> {
    const { api, clock } = this.#options;
    return this.#bounded(signal, async (callSignal) => {
      const found = await api.find(LEASES, this.#key, { signal: callSignal });
      const startedMs = clock.monotonicMs();
      if (found === null) return this.#won(startedMs, await this.#create(callSignal));
      this.#see(found);
      if (!this.#isFree(found)) return false;
      return this.#won(startedMs, await this.#write(found, this.#claim(found), callSignal));
    });
  }

  #won(startedMs: number, lease: Lease | null): boolean {
    if (lease === null) return false;
    this.#see(lease);
    this.#renewedAtMs = startedMs;
    return true;
  }

  /** Remembers when this state of the Lease was first seen. */
  #see(lease: Lease): void {
    if (this.#lastSeen !== null && sameLease(this.#lastSeen.lease, lease)) return;
    this.#lastSeen = { lease, seenAtMs: this.#options.clock.monotonicMs() };
  }

  #isFree(lease: Lease): boolean {
    const holder = lease.spec?.holderIdentity ?? '';
    if (holder === '' || holder === this.#options.identity) return true;
    if (this.#lastSeen === null) return false;
    const claimedMs = (lease.spec?.leaseDurationSeconds ?? 0) * 1_000;
    const durationMs = Math.min(Math.max(claimedMs, LEASE_LIMITS.durationMs), LEASE_LIMITS.durationMsMax);
    return this.#options.clock.monotonicMs() - this.#lastSeen.seenAtMs > durationMs;
  }

  #claim(previous: Lease | null): NonNullable<Lease['spec']> {
    const { identity, clock } = this.#options;
    const now = microTime(clock.wallMs());
    const isOurs = previous?.spec?.holderIdentity === identity;
    const transitions = previous?.spec?.leaseTransitions ?? 0;
    return {
      holderIdentity: identity,
      leaseDurationSeconds: LEASE_LIMITS.durationMs / 1_000,
      renewTime: now,
      acquireTime: isOurs ? (previous.spec.acquireTime ?? now) : now,
      leaseTransitions: previous === null || isOurs ? transitions : transitions + 1,
    };
  }

  /** Null if another process was faster. */
  async #create(signal: AbortSignal): Promise<Lease | null> {
    const { api, namespace, name } = this.#options;
    try {
      return await api.create(LEASES, leaseOf(namespace, name, this.#claim(null)), { signal });
    } catch (error) {
      if (isKubernetesApiError(error, 'already-exists')) return null;
      throw error;
    }
  }

  /** Compare and set by resourceVersion. Null when the Lease changed in the meantime. */
  async #write(seen: Lease, spec: NonNullable<Lease['spec']>, signal: AbortSignal): Promise<Lease | null> {
    const { resourceVersion, uid } = seen.metadata;
    try {
      return await this.#options.api.mergePatch(LEASES, this.#key, { metadata: { resourceVersion, uid }, spec }, { signal });
    } catch (error) {
      if (isKubernetesApiError(error, 'conflict') || isKubernetesApiError(error, 'not-found')) return null;
      throw error;
    }
  }

  async #hold(signal: AbortSignal, lead: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { clock, log, name } = this.#options;
    // Ends our leadership even if a renewal hangs.
    const tenure = deadline(clock, this.#remainingMs(), `renewal of the lease ${name}`, signal);
    const led = lead(tenure.signal).catch((error: unknown) => {
      log.error({ event: 'leader-work-failed', err: error }, 'work as the leader failed; releasing the lease');
      tenure.abort(new LeaseLostError('leading failed'));
    });
    await this.#renewUntilLost(tenure);
    await led;
    tenure.release();
    if (this.isLeader && this.#options.mayRelease?.() !== false) await this.#release();
    this.#renewedAtMs = null;
    if (!signal.aborted) log.warn({ event: 'lease-lost', lease: name }, 'lost the lease; trying to acquire it again');
  }

  #remainingMs(): number {
    if (this.#renewedAtMs === null) return 0;
    return Math.max(0, this.#renewedAtMs + LEASE_LIMITS.renewDeadlineMs - this.#options.clock.monotonicMs());
  }

  async #renewUntilLost(tenure: Deadline): Promise<void> {
    const { clock, log } = this.#options;
    while (await pause(clock, LEASE_LIMITS.retryMs, tenure.signal)) {
      if (!this.isLeader) {
        // The event loop was blocked past the deadline, so the timer above is late, too.
        tenure.abort(new LeaseLostError('the lease expired before it could be renewed'));
        return;
      }
      try {
        if (await this.#renew(tenure.signal)) tenure.extend(this.#remainingMs());
        else tenure.abort(new LeaseLostError('another process holds the lease'));
      } catch (error) {
        if (!tenure.signal.aborted)
          log.warn({ event: 'lease-unreachable', err: error, lease: this.#options.name }, 'failed to renew the lease; retrying');
      }
    }
  }

  /** False when the Lease is no longer ours. */
  async #renew(signal: AbortSignal): Promise<boolean> {
    const { api, clock, identity } = this.#options;
    return this.#bounded(signal, async (callSignal) => {
      const startedMs = clock.monotonicMs();
      const known = this.#lastSeen?.lease ?? null;
      const written = known === null ? null : await this.#write(known, this.#claim(known), callSignal);
      if (written !== null) return this.#won(startedMs, written);
      // A conflict may come from our own earlier renewal whose response was lost.
      const found = await api.find(LEASES, this.#key, { signal: callSignal });
      if (found?.spec?.holderIdentity !== identity) {
        this.#renewedAtMs = null;
        return false;
      }
      this.#see(found);
      const again = await this.#write(found, this.#claim(found), callSignal);
      if (again === null) throw new LeaseLostError('the lease changes faster than it can be renewed');
      return this.#won(startedMs, again);
    });
  }

  /** Lets the next operator start without waiting. Call only after `lead` has settled, when none of our work is running. */
  async #release(): Promise<void> {
    const { api, identity, log, name } = this.#options;
    try {
      const given = await this.#bounded(undefined, async (callSignal) => {
        const found = await api.find(LEASES, this.#key, { signal: callSignal });
        if (found?.spec?.holderIdentity !== identity) return null;
        return this.#write(found, { ...this.#claim(found), holderIdentity: '', leaseDurationSeconds: 1 }, callSignal);
      });
      if (given !== null) log.info({ event: 'lease-released', lease: name }, 'released the lease');
    } catch (error) {
      log.warn({ event: 'lease-unreachable', err: error, lease: name }, 'failed to release the lease; it will expire');
    }
  }

  async #bounded<Value>(signal: AbortSignal | undefined, call: (signal: AbortSignal) => Promise<Value>): Promise<Value> {
    const limit = deadline(this.#options.clock, LEASE_LIMITS.callMs, `lease ${this.#options.name}`, signal);
    try {
      return await call(limit.signal);
    } finally {
      limit.release();
    }
  }
}

function leaseOf(namespace: string, name: string, spec: NonNullable<Lease['spec']>): Lease {
  return { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { namespace, name }, spec };
}

function sameLease(left: Lease, right: Lease): boolean {
  return left.metadata.uid === right.metadata.uid && left.metadata.resourceVersion === right.metadata.resourceVersion;
}
