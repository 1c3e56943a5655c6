/** Manages one container of a pod: pulls its image, starts, probes and stops it, and restarts it with back-off. */
import { assert } from '../../../base/assert.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Container, ContainerState, ContainerStatus, Probe } from '../kinds.ts';
import { MissingDependencyError } from './container-request.ts';
import type { ContainerExit, ContainerRequest, ContainerRuntime, RunningContainer, ProbeOutcome } from './runtime.ts';
import { timestampOf } from '../../../system/kubernetes/time.ts';

export const CONTAINER_LIMITS = {
  backoffFirstMs: 10_000,
  backoffMostMs: 300_000,
  /** If a container has run for at least this long, it restarts without back-off. */
  backoffResetMs: 600_000,
  dependencyRetryMs: 1_000,
} as const;

export interface ContainerWorkerOptions {
  readonly clock: Clock;
  readonly runtime: ContainerRuntime;
  readonly node: string;
  readonly container: Container;
  readonly restartPolicy: string;
  /** Number of restarts before this kubelet started. */
  readonly restarts?: number | undefined;
  /** @throws MissingDependencyError if something that the container needs is missing */
  readonly request: (container: Container, restart: number) => ContainerRequest;
  readonly graceMs: number;
  readonly onChange: () => void;
  readonly recordEvent: (type: 'Normal' | 'Warning', reason: string, message: string) => void;
}

type Phase = 'pulling' | 'running' | 'waiting' | 'ended';

export class ContainerWorker {
  readonly #options: ContainerWorkerOptions;
  #container: Container;
  #phase: Phase = 'waiting';
  #state: ContainerState = { waiting: { reason: 'ContainerCreating' } };
  #lastState: ContainerState | Record<string, never> = {};
  #restarts = 0;
  #imageId = '';
  #running: RunningContainer | null = null;
  #startedAtMs = 0;
  #isStarted = false;
  #isReady = false;
  #isStopping = false;
  #failures = 0;
  #pullFailures = 0;
  #probers: Prober[] = [];
  #timers = new Set<() => void>();

  constructor(options: ContainerWorkerOptions) {
    this.#options = options;
    this.#container = options.container;
    this.#restarts = options.restarts ?? 0;
  }

  get name(): string {
    return this.#container.name;
  }

  get hasTerminated(): boolean {
    return this.#phase === 'ended';
  }

  get exitCode(): number | null {
    return 'terminated' in this.#state ? this.#state.terminated.exitCode : null;
  }

  get status(): ContainerStatus {
    const { name, image } = this.#container;
    return {
      name,
      state: this.#state,
      lastState: this.#lastState,
      ready: this.#isReady,
      started: this.#isStarted,
      restartCount: this.#restarts,
      image,
      imageID: this.#imageId,
      ...(this.#running === null ? {} : { containerID: this.#running.id }),
    };
  }

  start(): void {
    if (this.#isStopping) return;
    const { runtime, node } = this.#options;
    const container = this.#container;
    this.#phase = 'pulling';
    runtime.pull(node, container.image, container.imagePullPolicy, (outcome) => {
      if (this.#isStopping || container !== this.#container || this.#phase !== 'pulling') return;
      if (outcome.ok) {
        this.#imageId = outcome.imageId;
        this.#pullFailures = 0;
        this.#run();
      } else this.#pullFailed(outcome.reason, outcome.message);
    });
  }

  /** Restarts the container with a new image. No other field of a container may change in an existing pod. */
  change(container: Container): void {
    if (container.image === this.#container.image) return;
    this.#container = container;
    const hasBegun = this.#phase !== 'waiting' || this.#timers.size > 0;
    if (this.#isStopping || this.#phase === 'ended' || !hasBegun) return;
    this.#clear();
    this.#failures = 0;
    if (this.#running === null) {
      this.start();
      return;
    }
    const { recordEvent, graceMs } = this.#options;
    recordEvent('Normal', 'Killing', `Container ${container.name} definition changed, will be restarted`);
    this.#running.stop('SIGTERM');
    this.killAfter(graceMs);
  }

  /** Sends SIGTERM now and SIGKILL after the grace period. */
  stop(graceMs: number): void {
    this.#isStopping = true;
    this.#clear();
    if (this.#running === null) {
      this.#phase = 'ended';
      this.#options.onChange();
      return;
    }
    this.#running.stop('SIGTERM');
    this.killAfter(graceMs);
  }

  killAfter(graceMs: number): void {
    this.#after(graceMs, () => this.#running?.stop('SIGKILL'));
  }

  /** Stops tracking the container without stopping it. */
  abandon(): void {
    this.#isStopping = true;
    this.#clear();
    this.#running = null;
    this.#phase = 'ended';
  }

  #after(delayMs: number, act: () => void): void {
    const cancel = this.#options.clock.schedule(delayMs, () => {
      this.#timers.delete(cancel);
      act();
    });
    this.#timers.add(cancel);
  }

  #clear(): void {
    for (const cancel of this.#timers) cancel();
    this.#timers.clear();
    for (const prober of this.#probers) prober.stop();
    this.#probers = [];
  }

  #wait(reason: string, message: string, delayMs: number): void {
    this.#phase = 'waiting';
    this.#state = { waiting: message === '' ? { reason } : { reason, message } };
    this.#after(delayMs, () => this.start());
    this.#options.onChange();
  }

  #pullFailed(reason: string, message: string): void {
    const { recordEvent } = this.#options;
    this.#pullFailures += 1;
    recordEvent('Warning', 'Failed', `Failed to pull image "${this.#container.image}": ${message}`);
    const delayMs = backoffMs(this.#pullFailures);
    this.#wait(reason, message, delayMs);
    if (reason !== 'ErrImagePull') return;
    // Show the error first, and switch to the back-off state after a tenth of the delay.
    this.#after(delayMs / 10, () => {
      if (this.#phase !== 'waiting') return;
      this.#state = {
        waiting: {
          reason: 'ImagePullBackOff',
          message: `Back-off pulling image "${this.#container.image}": ${reason}: ${message}`,
        },
      };
      this.#options.onChange();
    });
  }

  #run(): void {
    const { runtime, clock, recordEvent } = this.#options;
    const container = this.#container;
    let request: ContainerRequest;
    try {
      request = this.#options.request(container, this.#restarts);
    } catch (error) {
      if (!(error instanceof MissingDependencyError)) throw error;
      recordEvent('Warning', 'Failed', `Error: ${error.message}`);
      this.#wait('CreateContainerConfigError', error.message, CONTAINER_LIMITS.dependencyRetryMs);
      return;
    }
    this.#phase = 'running';
    this.#startedAtMs = clock.wallMs();
    this.#state = { running: { startedAt: timestampOf(this.#startedAtMs) } };
    let running: RunningContainer | null = null;
    running = runtime.start(request, (exit) => this.#exited(running, exit));
    this.#running = running;
    recordEvent('Normal', 'Started', `Started container ${container.name}`);
    if (container.startupProbe === undefined) this.#startUp();
    else this.#probe('Startup', container.startupProbe, (ok, message) => (ok ? this.#startUp() : this.#kill('startup', message)));
    this.#options.onChange();
  }

  #startUp(): void {
    const { livenessProbe, readinessProbe } = this.#container;
    this.#isStarted = true;
    for (const prober of this.#probers.splice(0)) prober.stop();
    if (livenessProbe !== undefined)
      this.#probe('Liveness', livenessProbe, (ok, message) => (ok ? undefined : this.#kill('liveness', message)));
    if (readinessProbe === undefined) this.#isReady = true;
    else this.#probe('Readiness', readinessProbe, (ok) => this.#setReady(ok));
    this.#options.onChange();
  }

  #setReady(ready: boolean): void {
    this.#isReady = ready;
    this.#options.onChange();
  }

  #probe(kind: string, probe: Probe, onStateChange: (ok: boolean, message: string) => void): void {
    const { clock, recordEvent } = this.#options;
    assert(this.#running !== null, 'only running containers are probed');
    const prober = new Prober({
      clock,
      probe,
      container: this.#running,
      onStateChange: (ok, message) => {
        if (!ok) recordEvent('Warning', 'Unhealthy', `${kind} probe failed: ${message}`);
        onStateChange(ok, message);
      },
    });
    this.#probers.push(prober);
  }

  #kill(probe: string, message: string): void {
    const { recordEvent, graceMs } = this.#options;
    recordEvent('Normal', 'Killing', `Container ${this.name} failed ${probe} probe, will be restarted: ${message}`);
    for (const prober of this.#probers.splice(0)) prober.stop();
    this.#running?.stop('SIGTERM');
    this.killAfter(graceMs);
  }

  #exited(running: RunningContainer | null, { exitCode, reason, message }: ContainerExit): void {
    if (this.#running === null || this.#running !== running) return;
    const { clock, restartPolicy } = this.#options;
    const nowMs = clock.wallMs();
    const containerID = running.id;
    const terminated = {
      exitCode,
      reason,
      ...(message === undefined ? {} : { message }),
      startedAt: timestampOf(this.#startedAtMs),
      finishedAt: timestampOf(nowMs),
      containerID,
    };
    this.#running = null;
    this.#isReady = false;
    this.#isStarted = false;
    this.#clear();
    this.#state = { terminated };
    this.#phase = 'ended';
    const again = !this.#isStopping && (restartPolicy === 'Always' || (restartPolicy === 'OnFailure' && exitCode !== 0));
    if (again) this.#restart(nowMs);
    else this.#options.onChange();
  }

  /** Restarts the container immediately after the first failure, then after 10 s, 20 s and so on. A long run resets the delay. */
  #restart(nowMs: number): void {
    this.#failures = nowMs - this.#startedAtMs >= CONTAINER_LIMITS.backoffResetMs ? 0 : this.#failures;
    const delayMs = this.#failures === 0 ? 0 : backoffMs(this.#failures);
    this.#failures += 1;
    this.#lastState = this.#state;
    this.#restarts += 1;
    const { recordEvent } = this.#options;
    if (delayMs === 0) {
      this.start();
      this.#options.onChange();
      return;
    }
    const message = `back-off ${delayMs / 1_000}s restarting failed container=${this.name}`;
    recordEvent('Warning', 'BackOff', `Back-off restarting failed container ${this.name}`);
    this.#wait('CrashLoopBackOff', message, delayMs);
  }
}

function backoffMs(failures: number): number {
  return Math.min(CONTAINER_LIMITS.backoffMostMs, CONTAINER_LIMITS.backoffFirstMs * 2 ** (failures - 1));
}

interface ProberOptions {
  readonly clock: Clock;
  readonly probe: Probe;
  readonly container: RunningContainer;
  /** Called when the state changes, that is, after as many identical outcomes in a row as the threshold requires. */
  readonly onStateChange: (verdict: boolean, message: string) => void;
}

/** Runs one probe of a container repeatedly, and applies its success and failure thresholds. */
class Prober {
  readonly #options: ProberOptions;
  #state: boolean | null = null;
  #streak = { ok: true, count: 0 };
  #cancel: (() => void) | null = null;
  #stopped = false;
  #attempt = 0;

  constructor(options: ProberOptions) {
    this.#options = options;
    this.#wait((options.probe.initialDelaySeconds ?? 0) * 1_000);
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
    this.#cancel = null;
  }

  #wait(delayMs: number): void {
    this.#cancel = this.#options.clock.schedule(delayMs, () => {
      this.#cancel = null;
      this.#run();
    });
  }

  #run(): void {
    const { clock, probe, container } = this.#options;
    const attempt = (this.#attempt += 1);
    const timeout = clock.schedule(probe.timeoutSeconds * 1_000, () =>
      this.#take(attempt, { ok: false, message: 'context deadline exceeded' }),
    );
    container.probe(probe, (outcome) => {
      timeout();
      this.#take(attempt, outcome);
    });
  }

  /** Each attempt has only one outcome: the result of the probe or its timeout, whichever comes first. */
  #take(attempt: number, outcome: ProbeOutcome): void {
    if (this.#stopped || attempt !== this.#attempt || this.#cancel !== null) return;
    const { probe } = this.#options;
    this.#streak = { ok: outcome.ok, count: this.#streak.ok === outcome.ok ? this.#streak.count + 1 : 1 };
    const needed = outcome.ok ? probe.successThreshold : probe.failureThreshold;
    this.#wait(probe.periodSeconds * 1_000);
    if (this.#streak.count < needed || this.#state === outcome.ok) return;
    this.#state = outcome.ok;
    this.#options.onStateChange(outcome.ok, outcome.ok ? '' : outcome.message);
  }
}
