/**
 * Runs one pod on its node: waits for its volumes, runs its containers, reports their status, and stops them within the grace
 * period.
 */
import type { Clock } from '../../../base/clock.ts';
import { ApiFailure } from '../failure.ts';
import { sameJson } from '../../../base/json.ts';
import type { Container, ContainerStatus, Pod, Condition, PodStatus } from '../kinds.ts';
import { isTerminating, keyOf } from '../objects.ts';
import type { ModelClient } from '../controllers/client.ts';
import { CLAIMS, PODS } from '../controllers/kind-places.ts';
import { claimNamesOf, finishResize } from '../controllers/volumes.ts';
import { environmentOf, expandVariables, mountsOf, MissingDependencyError, sourceOf } from './container-request.ts';
import { ContainerWorker, CONTAINER_LIMITS } from './container-worker.ts';
import type { TokenOf } from './container-request.ts';
import type { ContainerRequest, ContainerRuntime } from './runtime.ts';
import { conditionOf, withCondition } from '../kinds.ts';

export interface PodWorkerOptions {
  readonly clock: Clock;
  readonly client: ModelClient;
  readonly runtime: ContainerRuntime;
  readonly node: string;
  readonly hostAddress: string;
  /** Returns false while the node cannot reach the API. Status updates are then postponed until it reconnects. */
  readonly isConnected: () => boolean;
  readonly tokenOf: TokenOf;
  readonly onEnd: () => void;
}

export class PodWorker {
  readonly #options: PodWorkerOptions;
  readonly #startTime: string;
  #pod: Pod;
  #address: string | null = null;
  #init: ContainerWorker[] = [];
  #containers: ContainerWorker[] = [];
  #isStopping = false;
  #isDone = false;
  #cancel: (() => void) | null = null;

  constructor(pod: Pod, options: PodWorkerOptions) {
    this.#pod = pod;
    this.#options = options;
    this.#startTime = options.client.nowText;
  }

  get uid(): string {
    return this.#pod.metadata.uid;
  }

  get pod(): Pod {
    return this.#pod;
  }

  start(): void {
    if (isTerminating(this.#pod)) {
      this.update(this.#pod);
      return;
    }
    this.#init = (this.#pod.spec.initContainers ?? []).map((container) => this.#worker(container, 'OnFailure'));
    this.#containers = this.#pod.spec.containers.map((container) => this.#worker(container, this.#pod.spec.restartPolicy));
    this.writeStatus();
    this.#prepare();
  }

  /** Handles a change of the pod: its deletion, a new image, or a condition that another client has set. */
  update(pod: Pod): void {
    this.#pod = pod;
    if (!isTerminating(pod)) {
      if (this.#isStopping) return;
      for (const container of pod.spec.containers)
        this.#containers.find(({ name }) => name === container.name)?.change(container);
      this.writeStatus();
      return;
    }
    const leftMs = this.#graceLeftMs();
    if (!this.#isStopping) this.#stop(leftMs);
    else for (const container of this.#containers) if (!container.hasTerminated) container.killAfter(leftMs);
  }

  /** Stops the containers immediately, because the pod no longer exists in the API. */
  killContainers(): void {
    if (this.#isDone) return;
    this.#isStopping = true;
    this.#cancel?.();
    for (const container of [...this.#init, ...this.#containers]) container.stop(0);
    this.#finish();
  }

  /** Stops tracking the containers without stopping them. */
  abandon(): void {
    this.#isDone = true;
    this.#cancel?.();
    for (const container of [...this.#init, ...this.#containers]) container.abandon();
  }

  /** Completes the resize of volumes that have grown while the pod uses them. */
  growVolumes(): void {
    if (this.#address === null || this.#isStopping || !this.#options.isConnected()) return;
    for (const name of claimNamesOf(this.#pod)) {
      const claim = this.#options.client.find(CLAIMS, { namespace: this.#pod.metadata.namespace ?? '', name });
      if (claim !== null) finishResize(this.#options.client, claim);
    }
  }

  /** Updates mounted files after a Secret or ConfigMap has changed. If it was deleted, the files stay unchanged. */
  refreshMounts(): void {
    const { client, runtime, tokenOf } = this.#options;
    if (this.#address === null || this.#isStopping || runtime.refresh === undefined) return;
    for (const container of this.#pod.spec.containers) {
      try {
        runtime.refresh(this.#pod, mountsOf(client, this.#pod, container, tokenOf));
      } catch (error) {
        if (!(error instanceof MissingDependencyError)) throw error;
      }
    }
  }

  writeStatus(): void {
    if (this.#isDone || !this.#options.isConnected()) return;
    const { client, hostAddress } = this.#options;
    const live = client.find(PODS, keyOf(this.#pod));
    if (live === null || live.metadata.uid !== this.uid) return;
    const status = podStatusOf({
      pod: live,
      containers: this.#statuses(this.#containers),
      initContainers: this.#statuses(this.#init),
      address: this.#address,
      hostAddress,
      startTime: this.#startTime,
      now: client.nowText,
    });
    if (!sameJson(status, live.status)) client.replaceStatus(PODS, live, status);
  }

  #statuses(workers: readonly ContainerWorker[]): readonly ContainerStatus[] {
    if (this.#options.runtime.resizes !== true) return workers.map(({ status }) => status);
    const { containers } = this.#pod.spec;
    return workers.map(({ status }) => ({
      ...status,
      resources: containers.find(({ name }) => name === status.name)?.resources,
    }));
  }

  /** Waits for volumes, Secrets and ConfigMaps, then sets up the network. */
  #prepare(): void {
    const { client, runtime, node, clock, tokenOf } = this.#options;
    try {
      for (const volume of this.#pod.spec.volumes ?? []) sourceOf(client, this.#pod, volume, tokenOf);
    } catch (error) {
      if (!(error instanceof MissingDependencyError)) throw error;
      client.event(this.#pod, 'Warning', 'FailedMount', error.message);
      this.#cancel = clock.schedule(CONTAINER_LIMITS.dependencyRetryMs, () => this.#prepare());
      return;
    }
    runtime.createSandbox(node, this.#pod, (outcome) => {
      if (this.#isStopping || this.#isDone) return;
      if (outcome.ok) {
        this.#address = outcome.address;
        this.growVolumes();
        this.#advance();
        return;
      }
      client.event(this.#pod, 'Warning', 'FailedCreatePodSandBox', `Failed to create pod sandbox: ${outcome.message}`);
      this.#cancel = clock.schedule(CONTAINER_LIMITS.dependencyRetryMs, () => this.#prepare());
    });
  }

  /** Starts the init containers one after the other, and then all other containers at once. */
  #advance(): void {
    const next = this.#init.find((container) => !(container.hasTerminated && container.exitCode === 0));
    if (next === undefined) for (const container of this.#containers) container.start();
    else next.start();
    this.writeStatus();
  }

  #worker(container: Container, restartPolicy: string): ContainerWorker {
    const { clock, runtime, node, client } = this.#options;
    const worker: ContainerWorker = new ContainerWorker({
      clock,
      runtime,
      node,
      container,
      restartPolicy: this.#pod.spec.restartPolicy === 'Never' ? 'Never' : restartPolicy,
      restarts: restartsOf(this.#pod, container.name),
      request: (current, restart) => this.#request(current, restart),
      graceMs: this.#pod.spec.terminationGracePeriodSeconds * 1_000,
      onChange: () => this.#changed(worker),
      recordEvent: (type, reason, message) => {
        if (this.#options.isConnected()) client.event(this.#pod, type, reason, message);
      },
    });
    return worker;
  }

  /** @throws MissingDependencyError */
  #request(container: Container, restart: number): ContainerRequest {
    const { client, node, tokenOf } = this.#options;
    const address = this.#address ?? '';
    const env = environmentOf(client, this.#pod, container, address);
    const words = (texts: readonly string[]): readonly string[] => texts.map((text) => expandVariables(text, env));
    const command = container.command === undefined ? null : words(container.command);
    const mounts = mountsOf(client, this.#pod, container, tokenOf);
    return { node, pod: this.#pod, container, address, env, command, args: words(container.args ?? []), mounts, restart };
  }

  #changed(worker: ContainerWorker): void {
    if (this.#isDone) return;
    if (this.#isStopping) {
      this.writeStatus();
      if ([...this.#init, ...this.#containers].every(({ hasTerminated }) => hasTerminated)) this.#end();
      return;
    }
    if (this.#init.includes(worker) && worker.hasTerminated && worker.exitCode === 0) this.#advance();
    else this.writeStatus();
  }

  #graceLeftMs(): number {
    const { deletionTimestamp = '', deletionGracePeriodSeconds = 0 } = this.#pod.metadata;
    const leftMs = Date.parse(deletionTimestamp) - this.#options.client.nowMs;
    return Math.max(0, Math.min(leftMs, deletionGracePeriodSeconds * 1_000));
  }

  #stop(graceMs: number): void {
    this.#isStopping = true;
    this.#cancel?.();
    const { client } = this.#options;
    for (const container of this.#containers) {
      if (!container.hasTerminated && this.#options.isConnected())
        client.event(this.#pod, 'Normal', 'Killing', `Stopping container ${container.name}`);
    }
    const all = [...this.#init, ...this.#containers];
    if (all.length === 0) this.#end();
    for (const container of all) container.stop(graceMs);
  }

  /** Called when all containers have stopped. Writes the final status and removes the pod from the API. */
  #end(): void {
    if (this.#isDone) return;
    this.writeStatus();
    this.#release();
    this.#finish();
  }

  #release(): void {
    const { client, isConnected } = this.#options;
    if (!isConnected()) return;
    try {
      client.delete(PODS, keyOf(this.#pod), { uid: this.uid, gracePeriodSeconds: 0 });
    } catch (error) {
      // Another pod now has this name, so ours is already gone.
      if (!(error instanceof ApiFailure)) throw error;
    }
  }

  #finish(): void {
    this.#isDone = true;
    this.#options.runtime.removeSandbox(this.#options.node, this.#pod);
    this.#options.onEnd();
  }
}

/** Returns the number of restarts so far, including the one after the node lost power. */
function restartsOf({ status }: Pod, name: string): number {
  const known = status.containerStatuses?.find((container) => container.name === name);
  if (known === undefined) return 0;
  return known.restartCount + ('waiting' in known.state ? 0 : 1);
}

interface PodFacts {
  readonly pod: Pod;
  readonly containers: readonly ContainerStatus[];
  readonly initContainers: readonly ContainerStatus[];
  readonly address: string | null;
  readonly hostAddress: string;
  readonly startTime: string;
  readonly now: string;
}

function podStatusOf(facts: PodFacts): PodStatus {
  const { pod, containers, initContainers, address, hostAddress, startTime, now } = facts;
  const phase = phaseOf(facts);
  const notReady = containers.filter(({ ready }) => !ready).map(({ name }) => name);
  const isInitialized = initContainers.every(({ state }) => 'terminated' in state && state.terminated.exitCode === 0);
  const ended = phase === 'Succeeded' || phase === 'Failed';
  const containersReady = containers.length > 0 && notReady.length === 0 && !ended;
  const gates = (pod.spec.readinessGates ?? []).filter(
    ({ conditionType }) => conditionOf(pod.status.conditions, conditionType)?.status !== 'True',
  );
  const isReady = containersReady && gates.length === 0;
  const unready = {
    reason: ended ? 'PodCompleted' : 'ContainersNotReady',
    message: `containers with unready status: [${notReady.join(' ')}]`,
  };
  const gateMessage = {
    reason: 'ReadinessGatesNotReady',
    message: `the status of pod readiness gate "${gates[0]?.conditionType ?? ''}" is not "True"`,
  };
  const conditions: readonly Condition[] = [
    { type: 'PodReadyToStartContainers', status: flag(address !== null && !ended) },
    isInitialized
      ? { type: 'Initialized', status: 'True' }
      : { type: 'Initialized', status: 'False', reason: 'ContainersNotInitialized' },
    isReady
      ? { type: 'Ready', status: 'True' }
      : { type: 'Ready', status: 'False', ...(containersReady ? gateMessage : unready) },
    containersReady ? { type: 'ContainersReady', status: 'True' } : { type: 'ContainersReady', status: 'False', ...unready },
    { type: 'PodScheduled', status: 'True' },
  ];
  const { metadata, status } = pod;
  return {
    ...status,
    ...(metadata.generation === undefined ? {} : { observedGeneration: metadata.generation }),
    phase,
    conditions: conditions.reduce((all, condition) => withCondition(all, condition, now), status.conditions ?? []),
    hostIP: hostAddress,
    hostIPs: [{ ip: hostAddress }],
    ...(address === null ? {} : { podIP: address, podIPs: [{ ip: address }] }),
    startTime,
    containerStatuses: containers,
    ...(initContainers.length === 0 ? {} : { initContainerStatuses: initContainers }),
  };
}

function flag(value: boolean): 'True' | 'False' {
  return value ? 'True' : 'False';
}

/** A pod is Pending until all containers have started once, then Running until all of them have terminated permanently. */
function phaseOf({ pod, containers, initContainers }: PodFacts): string {
  const { phase } = pod.status;
  if (phase === 'Succeeded' || phase === 'Failed') return phase;
  const failedInit = initContainers.some(({ state }) => 'terminated' in state && state.terminated.exitCode !== 0);
  if (failedInit && pod.spec.restartPolicy === 'Never') return 'Failed';
  const areTerminated = containers.length > 0 && containers.every(({ state }) => 'terminated' in state);
  const isFinal = pod.spec.restartPolicy !== 'Always' || pod.metadata.deletionTimestamp !== undefined;
  if (areTerminated && isFinal) {
    const hasSucceeded = containers.every(({ state }) => 'terminated' in state && state.terminated.exitCode === 0);
    return hasSucceeded ? 'Succeeded' : 'Failed';
  }
  const wasUp = ({ state, restartCount }: ContainerStatus): boolean =>
    'running' in state || 'terminated' in state || restartCount > 0;
  return phase === 'Running' || (containers.length > 0 && containers.every(wasUp)) ? 'Running' : 'Pending';
}
