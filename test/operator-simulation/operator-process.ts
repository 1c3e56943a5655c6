/**
 * One process of the production operator. It can be killed, or suspended and resumed later. All its calls to the API server and
 * to members pass through simulated connections. A dead process does nothing more, but requests that it already sent can still
 * arrive.
 */
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { Operator } from '../../src/operator/main.ts';
import type { KubernetesTransport } from '../../src/system/kubernetes/api.ts';
import type { ArchiverClient } from '../../src/operator/observe/archiver.ts';
import type { NodeClient } from '../../src/operator/observe/node-client.ts';
import { createReconciler } from '../../src/operator/reconcile.ts';
import type { Clock } from '../../src/base/clock.ts';
import type { Random } from '../../src/base/random.ts';
import type { Scheduler } from '../simulation/scheduler.ts';
import { CLUSTER } from './paths.ts';
import { SimulatedClock } from './process-clock.ts';

export interface OperatorProcessOptions {
  readonly identity: string;
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly transport: (process: OperatorProcess) => KubernetesTransport;
  readonly nodes: (process: OperatorProcess) => NodeClient;
  readonly companions: (process: OperatorProcess) => ArchiverClient;
  readonly failed: (error: unknown) => void;
}

const log = pino({ level: 'silent' });

export class OperatorProcess {
  readonly identity: string;
  readonly clock: Clock;
  readonly #options: OperatorProcessOptions;
  readonly #backlog: (() => void)[] = [];
  readonly #onEnd: (() => void)[] = [];
  #isAlive = true;
  #isSuspended = false;
  /** By cluster: when its current pass began. */
  readonly passBeganAtMs = new Map<string, number>();
  /** Of the cluster under test. */
  passes = 0;
  #operator: Operator | null = null;
  readonly #aborter = new AbortController();

  constructor(options: OperatorProcessOptions) {
    this.#options = options;
    this.identity = options.identity;
    this.clock = new SimulatedClock(options.scheduler, (act) => this.deliver(act));
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get isSuspended(): boolean {
    return this.#isSuspended;
  }

  get isLeader(): boolean {
    return this.#isAlive && this.#operator?.isLeader === true;
  }

  start(): void {
    const { random, failed } = this.#options;
    const settings = {
      namespace: 'quorate',
      watchNamespaces: null,
      imageRepository: 'registry.example/quorate',
      leaseName: 'operator',
      identity: this.identity,
      host: null,
      kubeconfigPath: null,
      port: 0,
      logLevel: 'fatal',
    } as const;
    const companions = this.#options.companions(this);
    this.#operator = new Operator({
      settings,
      log,
      clock: this.clock,
      random,
      transport: this.#options.transport(this),
      nodes: this.#options.nodes(this),
      archivers: companions,
      links: companions,
      registry: new Registry(),
      createReconciler: (parts) => {
        const reconciler = createReconciler(parts);
        return {
          ...reconciler,
          reconcile: async (key, signal) => {
            this.passBeganAtMs.set(key.name, this.#options.scheduler.nowMs);
            if (key.name === CLUSTER) this.passes += 1;
            try {
              return await reconciler.reconcile(key, signal);
            } finally {
              this.passBeganAtMs.delete(key.name);
            }
          },
        };
      },
    });
    this.#operator.run(this.#aborter.signal).catch(failed);
  }

  /** Runs `act` in the process: never if the process is dead, and after it resumes if it is suspended. */
  deliver(act: () => void): void {
    if (!this.#isAlive) return;
    if (this.#isSuspended) this.#backlog.push(act);
    else act();
  }

  /** Returns a promise that settles only while the process runs. */
  answer<Value>(settle: (resolve: (value: Value) => void, reject: (error: unknown) => void) => void): Promise<Value> {
    return new Promise<Value>((resolve, reject) => {
      settle(
        (value) => this.deliver(() => resolve(value)),
        (error) => this.deliver(() => reject(error instanceof Error ? error : new Error(String(error)))),
      );
    });
  }

  onEnd(act: () => void): void {
    this.#onEnd.push(act);
  }

  suspend(): void {
    this.#isSuspended = true;
  }

  /** Resumes the process. Timers and answers that became due in the meantime are handled at once, in order. */
  wake(): void {
    this.#isSuspended = false;
    for (const act of this.#backlog.splice(0)) this.deliver(act);
  }

  /** Sends SIGTERM: the operator stops its work and releases the lease. */
  stop(): void {
    this.#aborter.abort();
  }

  /** SIGKILL. */
  end(): void {
    this.#isAlive = false;
    this.#backlog.length = 0;
    for (const act of this.#onEnd.splice(0)) act();
  }
}
