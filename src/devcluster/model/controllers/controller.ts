/**
 * Runs controllers. A controller maps each change to keys. Every key is reconciled shortly afterwards, and changes in the
 * meantime are combined into one reconcile. If the API rejects a call, the key is retried with exponential back-off. Each
 * controller has one timer on the given clock.
 */
import { assert } from '../../../base/assert.ts';
import type { Clock } from '../../../base/clock.ts';
import { ApiFailure } from '../failure.ts';
import type { StoreChange } from '../store.ts';
import type { ModelClient } from './client.ts';

export interface Controller {
  readonly name: string;
  /** Returns the keys to reconcile after this change. */
  readonly keysOf: (change: StoreChange) => readonly string[];
  /**
   * @returns the milliseconds until the next reconcile if nothing changes; null if none is needed.
   * @throws ApiFailure to retry later
   */
  readonly reconcile: (key: string) => number | null;
}

export const CONTROLLER_LIMITS = {
  /** Delay between a change and the reconcile. */
  delayMs: 5,
  backoffInitialMs: 50,
  backoffMaxMs: 30_000,
  /** Maximum number of reconciles of one key without any time passing on the clock. More than that indicates an endless loop. */
  reconcilesWithoutDelayMax: 1_000,
} as const;

export interface HostOptions {
  readonly clock: Clock;
  readonly client: ModelClient;
  /** Returns the delay between a change and the reconcile, by controller. Simulations use random delays. */
  readonly delayMs?: ((controller: string) => number) | undefined;
}

export class ControllerHost {
  readonly #options: HostOptions;
  readonly #queues = new Map<string, ControllerQueue>();
  readonly #unsubscribe: () => void;

  constructor(controllers: readonly Controller[], options: HostOptions) {
    this.#options = options;
    for (const controller of controllers) this.#queues.set(controller.name, new ControllerQueue(controller, options));
    this.#unsubscribe = options.client.api.store.onChange((change) => {
      for (const queue of this.#queues.values()) queue.take(change);
    });
  }

  get names(): readonly string[] {
    return [...this.#queues.keys()];
  }

  /** Stops reconciling until `resume`, which then handles all changes in between. */
  pause(name: string): void {
    this.#queue(name).pause();
  }

  resume(name: string): void {
    this.#queue(name).resume();
  }

  /** Reconciles every object, as after a restart of the controllers. */
  resync(): void {
    this.#options.client.allObjects().forEach((object) => {
      const revision = this.#options.client.api.store.revision;
      for (const queue of this.#queues.values()) queue.take({ revision, type: 'ADDED', ...object, previous: null });
    });
  }

  stop(): void {
    this.#unsubscribe();
    for (const queue of this.#queues.values()) queue.pause();
  }

  #queue(name: string): ControllerQueue {
    const queue = this.#queues.get(name);
    assert(queue !== undefined, `controller ${name} exists`);
    return queue;
  }
}

class ControllerQueue {
  readonly #controller: Controller;
  readonly #clock: Clock;
  readonly #delayMs: () => number;
  /** The time when each key is due, in order of arrival. */
  readonly #due = new Map<string, number>();
  readonly #failures = new Map<string, number>();
  #paused = false;
  #cancel: (() => void) | null = null;
  #armedForMs = Infinity;
  #recent = { atMs: -1, key: '', count: 0 };

  constructor(controller: Controller, { clock, delayMs = () => CONTROLLER_LIMITS.delayMs }: HostOptions) {
    this.#controller = controller;
    this.#clock = clock;
    this.#delayMs = () => delayMs(controller.name);
  }

  take(change: StoreChange): void {
    const keys = this.#controller.keysOf(change);
    if (keys.length === 0) return;
    const dueMs = this.#clock.monotonicMs() + this.#delayMs();
    for (const key of keys) this.#enqueue(key, dueMs);
    this.#arm();
  }

  pause(): void {
    this.#paused = true;
    this.#disarm();
  }

  resume(): void {
    this.#paused = false;
    this.#arm();
  }

  #enqueue(key: string, dueMs: number): void {
    this.#due.set(key, Math.min(this.#due.get(key) ?? Infinity, dueMs));
  }

  #disarm(): void {
    this.#cancel?.();
    this.#cancel = null;
    this.#armedForMs = Infinity;
  }

  #arm(): void {
    if (this.#paused || this.#due.size === 0) return;
    const nextMs = Math.min(...this.#due.values());
    if (this.#cancel !== null && this.#armedForMs <= nextMs) return;
    this.#disarm();
    this.#armedForMs = nextMs;
    this.#cancel = this.#clock.schedule(nextMs - this.#clock.monotonicMs(), () => {
      this.#disarm();
      this.#run();
    });
  }

  #run(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, dueMs] of [...this.#due]) {
      if (dueMs > nowMs) continue;
      this.#due.delete(key);
      this.#reconcile(key, nowMs);
    }
    this.#arm();
  }

  #reconcile(key: string, nowMs: number): void {
    this.#checkForLoop(key, nowMs);
    try {
      const requeueAfterMs = this.#controller.reconcile(key);
      this.#failures.delete(key);
      if (requeueAfterMs !== null) this.#enqueue(key, nowMs + Math.max(1, requeueAfterMs));
    } catch (error) {
      if (!(error instanceof ApiFailure)) throw error;
      const failures = (this.#failures.get(key) ?? 0) + 1;
      this.#failures.set(key, failures);
      const { backoffInitialMs: backoffFirstMs, backoffMaxMs: backoffMostMs } = CONTROLLER_LIMITS;
      this.#enqueue(key, nowMs + Math.min(backoffMostMs, backoffFirstMs * 2 ** Math.min(failures - 1, 20)));
    }
  }

  #checkForLoop(key: string, nowMs: number): void {
    const isSame = this.#recent.atMs === nowMs && this.#recent.key === key;
    this.#recent = isSame ? { ...this.#recent, count: this.#recent.count + 1 } : { atMs: nowMs, key, count: 1 };
    assert(
      this.#recent.count <= CONTROLLER_LIMITS.reconcilesWithoutDelayMax,
      `${this.#controller.name} does not reconcile ${key} in an endless loop`,
    );
  }
}
