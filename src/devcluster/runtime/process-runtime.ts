/**
 * Runs containers as local processes, with real signals, folders and sockets. Each pod has its own address, but there is no
 * other isolation. A container can see the machine's files, and runs as the user who started the devcluster.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { present } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import type { PodAccess } from '../http/pods/pod-access.ts';
import type { Pod, Probe } from '../model/kinds.ts';
import type {
  ContainerExit,
  ContainerRequest,
  ContainerRuntime,
  Mount,
  ProbeOutcome,
  PullOutcome,
  RunningContainer,
  SandboxOutcome,
} from '../model/kubelet/runtime.ts';
import type { Supervisor } from '../supervision/supervisor.ts';
import { ContainerLog, readLog, loggedStarts } from './container-log.ts';
import { ContainerProcess } from './container-process.ts';
import type { ProcessSpec } from './container-process.ts';
import { runAlongside, spawnAlongside } from './exec.ts';
import type { ClusterFolders } from './folders.ts';
import { createMounts, refreshMounts, translatePaths } from './mounts.ts';
import type { LocalMount } from './mounts.ts';
import type { PodNetwork } from './pod-network.ts';
import { probeOnce } from './probes.ts';

/** The local program that runs in place of an image. */
export interface ImageProgram {
  /** Used unless the container sets `command`. */
  readonly entrypoint: readonly string[];
  /** Used unless the container sets `args` or `command`. */
  readonly args?: readonly string[] | undefined;
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** Local paths of files that commands refer to, by their path in the image. */
  readonly files?: Readonly<Record<string, string>> | undefined;
}

export interface ProcessRuntimeOptions {
  readonly clock: Clock;
  readonly folders: ClusterFolders;
  readonly network: PodNetwork;
  readonly supervisor: Supervisor;
  /** Returns null if the image does not exist. */
  readonly image: (image: string) => ImageProgram | null;
  /** Returns the environment variables that every container gets. The pod can override them. */
  readonly environment: (pod: Pod, address: string) => Readonly<Record<string, string>>;
  /** Writes the files that every pod needs but that are not part of its spec, such as its credentials. */
  readonly prepareFolder: (pod: Pod, folder: string) => void;
}

interface LiveContainer {
  readonly request: ContainerRequest;
  readonly process: ContainerProcess;
  readonly mounts: readonly LocalMount[];
  readonly log: ContainerLog;
  /** If true, the exit of the container is not reported. */
  isForgotten: boolean;
}

export const STOP_TIMEOUT_MS = 5_000;

export class ProcessRuntime implements ContainerRuntime, PodAccess {
  readonly #options: ProcessRuntimeOptions;
  /** Containers by the UID of their pod and their own name. */
  readonly #live = new Map<string, LiveContainer>();
  readonly #addresses = new Map<string, string>();

  constructor(options: ProcessRuntimeOptions) {
    this.#options = options;
  }

  readonly pull = (_node: string, image: string, policy: string, done: (outcome: PullOutcome) => void): void => {
    const found = this.#options.image(image);
    const message =
      policy === 'Never'
        ? `Container image "${image}" is not present with pull policy of Never`
        : `image "${image}" not found: a devcluster cannot pull images and only runs programs that it knows by image name`;
    const outcome: PullOutcome =
      found === null ? { ok: false, reason: 'ErrImagePull', message } : { ok: true, imageId: `process://${image}` };
    this.#options.clock.schedule(0, () => done(outcome));
  };

  readonly createSandbox = (_node: string, pod: Pod, done: (outcome: SandboxOutcome) => void): void => {
    const { network, folders } = this.#options;
    mkdirSync(folders.home(pod), { recursive: true, mode: 0o700 });
    const { uid } = pod.metadata;
    const address = this.#addresses.get(uid) ?? network.allocate();
    this.#addresses.set(uid, address);
    const ports = pod.spec.containers.flatMap((container) => (container.ports ?? []).map(({ containerPort }) => containerPort));
    Promise.all(ports.map((port) => network.openPort(address, port))).then(
      () => done({ ok: true, address }),
      (error: unknown) => done({ ok: false, message: String(error) }),
    );
  };

  readonly removeSandbox = (_node: string, pod: Pod): void => {
    const { network, folders } = this.#options;
    for (const container of this.#of(pod)) this.#forget(container);
    const address = this.#addresses.get(pod.metadata.uid);
    this.#addresses.delete(pod.metadata.uid);
    if (address !== undefined) network.release(address);
    rmSync(folders.pod(pod), { recursive: true, force: true, maxRetries: 3 });
  };

  readonly start = (request: ContainerRequest, exited: (exit: ContainerExit) => void): RunningContainer => {
    const { clock, folders, image, supervisor } = this.#options;
    const { pod, container, restart } = request;
    const { files = {} } = present(image(container.image), 'a pulled image exists');
    const imageFiles = Object.entries(files).map(([mountPath, path]) => ({ mountPath, path }));
    const mounts = [...createMounts(folders, pod, request.mounts), ...imageFiles];
    const log = new ContainerLog(folders.log(pod, container.name, restart), clock);
    const process = new ContainerProcess(this.#spec(request, mounts), log, supervisor);
    const live: LiveContainer = { request, process, mounts, log, isForgotten: false };
    const key = containerKey(pod, container.name);
    this.#live.set(key, live);
    void process.ended.then((exit) => {
      if (this.#live.get(key) === live) this.#live.delete(key);
      if (!live.isForgotten) exited(exit);
    });
    return {
      id: `process://${process.pid}`,
      stop: (signal) => process.stop(signal),
      probe: (probe, done) => void this.#probe(live, probe).then(done),
    };
  };

  readonly cutPower = (node: string): void => {
    for (const container of this.#live.values()) if (container.request.node === node) this.#forget(container);
  };

  /** Updates mounted files after a change in the API. */
  readonly refresh = (pod: Pod, mounts: readonly Mount[]): void => refreshMounts(this.#options.folders, pod, mounts);

  /**
   * Stops all containers, first with SIGTERM and then with SIGKILL, without reporting their exits. Resolves when all of them have
   * exited.
   */
  async stop(): Promise<void> {
    const left = [...this.#live.values()];
    for (const container of left) {
      container.isForgotten = true;
      container.process.stop('SIGTERM');
    }
    const ended = Promise.all(left.map(({ process }) => process.ended));
    const cancel = this.#options.clock.schedule(STOP_TIMEOUT_MS, () => left.forEach(({ process }) => process.stop('SIGKILL')));
    await ended;
    cancel();
  }

  /** The process ids of running containers. */
  processes(): readonly { readonly namespace: string; readonly pod: string; readonly container: string; readonly pid: number }[] {
    return [...this.#live.values()].map(({ request: { pod, container }, process: { pid } }) => {
      return { namespace: pod.metadata.namespace ?? '', pod: pod.metadata.name, container: container.name, pid };
    });
  }

  readonly exec: PodAccess['exec'] = (pod, container, command) => {
    const live = this.#live.get(containerKey(pod, container));
    if (live === undefined) return null;
    const words = command.map((word) => translatePaths(word, live.mounts));
    return spawnAlongside(live.process.spec, words, this.#options.supervisor);
  };

  readonly logs: PodAccess['logs'] = (pod, container, previous) => {
    const { folders } = this.#options;
    const starts = loggedStarts(folders.logs(pod, container));
    const start = starts.at(previous ? -2 : -1);
    if (start === undefined) return null;
    const live = this.#live.get(containerKey(pod, container));
    if (live?.request.restart !== start) return { lines: readLog(folders.log(pod, container, start)), follow: null };
    return { lines: live.log.lines(), follow: (line, end) => live.log.follow(line, end) };
  };

  readonly dial: PodAccess['dial'] = (address, port) => {
    const target = this.#options.network.place({ host: address, port });
    // Port forwarding ends inside the pod, so the connection comes from its own address.
    return connect({ ...target, localAddress: target.host, noDelay: true });
  };

  #of({ metadata }: Pod): readonly LiveContainer[] {
    return [...this.#live.values()].filter(({ request }) => request.pod.metadata.uid === metadata.uid);
  }

  #forget(container: LiveContainer): void {
    container.isForgotten = true;
    container.process.stop('SIGKILL');
  }

  #spec(request: ContainerRequest, mounts: readonly LocalMount[]): ProcessSpec {
    const { image, environment, folders, prepareFolder } = this.#options;
    const { pod, container, address } = request;
    const { entrypoint, args = [], env = {} } = present(image(container.image), 'a pulled image exists');
    const words =
      request.command === null
        ? [...entrypoint, ...(request.args.length > 0 || container.args !== undefined ? request.args : args)]
        : [...request.command, ...request.args];
    const here = (text: string): string => translatePaths(text, mounts);
    const own = Object.fromEntries(Object.entries(request.env).map(([name, value]) => [name, here(value)]));
    prepareFolder(pod, folders.pod(pod));
    return {
      command: words.map(here),
      env: { ...environment(pod, address), ...env, ...own },
      folder: container.workingDir === undefined ? folders.home(pod) : here(container.workingDir),
    };
  }

  async #probe({ request, process, mounts }: LiveContainer, probe: Probe): Promise<ProbeOutcome> {
    const { network, supervisor } = this.#options;
    return probeOnce(probe, {
      container: request.container,
      place: (port) => network.place({ host: request.address, port }),
      exec: (command, timeoutMs) => {
        const words = command.map((word) => translatePaths(word, mounts));
        return runAlongside(process.spec, words, supervisor, timeoutMs);
      },
    });
  }
}

function containerKey({ metadata }: Pod, container: string): string {
  return `${metadata.uid}/${container}`;
}
