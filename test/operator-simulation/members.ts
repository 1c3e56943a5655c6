/**
 * The pods run production storage nodes, with one machine of the store's simulator for each volume. The model's kubelet starts, probes and
 * stops them. Peers find them by pod name, the operator by pod address.
 */
import { generationFileName } from '../../src/api/generation-file.ts';
import type { ContainerExit, ContainerRequest } from '../../src/devcluster/model/kubelet/runtime.ts';
import type { SimulatedProgram } from '../../src/devcluster/model/kubelet/simulated-runtime.ts';
import type { LogFields } from '../../src/member/status/log.ts';
import type { NodeConfig } from '../../src/member/settings/node-config.ts';
import type { NodeHttpBackend } from '../../src/server/http-backend.ts';
import type { NodeMetrics } from '../../src/server/metrics.ts';
import type { StorageNode } from '../../src/member/storage-node.ts';
import { generationNumberIn } from '../../src/base/ids.ts';
import type { MemberId } from '../../src/base/ids.ts';
import type { Clock } from '../../src/base/clock.ts';
import type { Random } from '../../src/base/random.ts';
import { Machine } from '../simulation/machine.ts';
import type { MachineWorld, NodeProcess } from '../simulation/machine.ts';
import type { Network } from '../simulation/network.ts';
import { buildOf } from './builds.ts';
import type { NodeBuild, NodeBuilds } from './builds.ts';
import { SimulatedClock } from './process-clock.ts';
import { shardOf } from './scene.ts';

const MIB = 1024 * 1024;
/** Room for what an upgrade to pages reserves, and for the second copy of a recovery. */
const VOLUME_BYTES = 256 * MIB;
export const ADMIN_TOKEN = 'token';

/** Limits for a small store: the tests write little. */
const LIMITS: NodeConfig['limits'] = {
  clientsMax: 100,
  clientUnreadBytesMax: MIB,
  unreadBytesMax: 4 * MIB,
  uncommittedBytesMax: MIB,
  entryBytesMax: 64 * 1024,
  requestsMax: 256,
  requestBytesMax: MIB,
  dataBytesMax: 16 * MIB,
  cacheBytesMax: 64 * 1024,
  segmentBytes: 64 * 1024,
  snapshotLogBytes: 32 * 1024,
  logMemoryBytesMax: MIB,
  writeBytesPerSecondMin: MIB,
  keptLogBytesMax: MIB / 4,
  trailingEntries: 50,
  trailingBytesMax: 64 * 1024,
  snapshotBytesPerSecond: 16 * MIB,
  scrubBytesPerSecond: 4 * 1024,
  chunkScrubBytesPerSecond: 1024 * 1024,
  garbageGraceMs: 1000,
  slowClientGraceMs: 1000,
  scriptMsMax: 10_000,
};

/** A volume, and the node that runs on it or ran on it last. */
export interface Volume {
  /** The name of the PersistentVolume. */
  readonly volumeName: string;
  readonly machine: Machine;
  /** The address of the pod that runs on it now. */
  address: string | null;
  podUid: string | null;
  kubernetesNode: string | null;
  /** Lost for good: its data can never be read again. */
  isLost: boolean;
}

/** One for each build, shared by all nodes of this process, because metrics can be registered only once. */
const metricsOfBuilds = new Map<NodeBuild, NodeMetrics>();

export interface MembersEvents {
  failed(machine: Machine | null, error: unknown): void;
  trace(sentence: string, data: object): void;
}

export class Members implements MachineWorld {
  readonly network: Network;
  readonly limits = LIMITS;
  readonly protocol = 'Raft';
  readonly volumes = new Map<string, Volume>();
  readonly #builds: NodeBuilds;
  readonly #random: Random;
  readonly #events: MembersEvents;
  readonly #metrics = metricsOfBuilds;
  readonly #onEnd = new Map<NodeProcess, Set<() => void>>();
  /** The process that ran last on each machine. */
  readonly #processes = new Map<Machine, NodeProcess>();
  readonly #exits = new Map<Machine, (exit: ContainerExit) => void>();

  constructor(network: Network, builds: NodeBuilds, random: Random, events: MembersEvents) {
    this.network = network;
    this.#builds = builds;
    this.#random = random;
    this.#events = events;
  }

  hasImage(image: string): boolean {
    return buildOf(this.#builds, image) !== null;
  }

  get machines(): readonly Machine[] {
    return [...this.volumes.values()].map(({ machine }) => machine);
  }

  /** The volume of the running node with this address. */
  at(address: string): Volume | null {
    for (const volume of this.volumes.values()) if (volume.address === address && volume.machine.isUp) return volume;
    return null;
  }

  running(name: string): Volume | null {
    for (const volume of this.volumes.values())
      if (volume.machine.name === name && volume.machine.isUp && volume.address !== null) return volume;
    return null;
  }

  ofPod(podUid: string): Volume | null {
    for (const volume of this.volumes.values()) if (volume.podUid === podUid && volume.machine.isUp) return volume;
    return null;
  }

  /** The volume whose folder last showed this id. */
  holding(id: MemberId): Volume | null {
    for (const volume of this.volumes.values()) if (!volume.isLost && volume.machine.shownId === id) return volume;
    return null;
  }

  /** The node's HTTP interface without sockets. Its metrics are not checked here. */
  backendOf(node: StorageNode, build: NodeBuild): NodeHttpBackend {
    let metrics = this.#metrics.get(build);
    if (metrics === undefined) this.#metrics.set(build, (metrics = new build.NodeMetrics()));
    return new build.NodeHttpBackend({
      node,
      metrics,
      adminToken: () => ADMIN_TOKEN,
      interfaces: [],
      stop: () => undefined,
    });
  }

  clockOf(process: NodeProcess): Clock {
    return new SimulatedClock(this.network.scheduler, (act) => process.deliver(act));
  }

  /** Calls `act` when the process ends for any reason, so that its connections close. */
  onEnd(process: NodeProcess, act: () => void): () => void {
    const acts = this.#onEnd.get(process) ?? new Set();
    this.#onEnd.set(process, acts.add(act));
    return () => acts.delete(act);
  }

  #ended(process: NodeProcess | null): void {
    if (process === null) return;
    const acts = this.#onEnd.get(process) ?? [];
    this.#onEnd.delete(process);
    for (const act of acts) act();
  }

  /** Cuts the power of a machine and all nodes on it. Writes that were not synced can be lost. */
  powerLost(kubernetesNode: string): void {
    for (const volume of this.volumes.values())
      if (volume.kubernetesNode === kubernetesNode && volume.machine.isUp) this.#end(volume, 'power-lost');
  }

  /** Destroys the disk and all its data. */
  destroy(volume: Volume): void {
    if (volume.machine.isUp) this.#end(volume, 'power-lost');
    volume.isLost = true;
    volume.machine.loseVolume();
  }

  /** Sends SIGKILL. The kubelet restarts the container if it can. */
  kill(volume: Volume): void {
    const exit = this.#exits.get(volume.machine);
    if (volume.machine.isUp) this.#end(volume, 'killed');
    exit?.({ exitCode: 137, reason: 'Error' });
  }

  /** Replaces the disk with an empty one under the same claim. */
  wipe(volume: Volume): void {
    const { machine } = volume;
    const exit = this.#exits.get(machine);
    if (machine.isUp) this.#end(volume, 'power-lost');
    machine.loseVolume();
    exit?.({ exitCode: 1, reason: 'Error', message: 'I/O error' });
  }

  program(request: ContainerRequest, exit: (exit: ContainerExit) => void): SimulatedProgram {
    const source = request.mounts.find((mount) => mount.source.type === 'claim')?.source;
    const volumeName = source?.type === 'claim' ? source.volumeName : request.pod.metadata.uid;
    const volume = this.#volume(volumeName, request.pod.metadata.name);
    const { machine } = volume;
    if (machine.isUp) {
      // Another pod still runs on this volume and holds the lock on its data folder.
      this.network.scheduler.after(1, () => exit({ exitCode: 1, reason: 'Error', message: 'the data folder is in use' }));
      return { probe: () => ({ ok: false, message: 'connection refused' }), terminate: () => 0, ended: () => undefined };
    }
    machine.build = buildOf(this.#builds, request.container.image) ?? this.#builds.first;
    volume.address = request.address;
    volume.podUid = request.pod.metadata.uid;
    volume.kubernetesNode = request.node;
    const tls = request.mounts.find((mount) => mount.volume === 'tls')?.source;
    const files = tls?.type === 'files' ? tls.files : {};
    machine.announcedGeneration = (clusterId) =>
      generationNumberIn(Buffer.from(files[generationFileName(clusterId)] ?? '', 'base64').toString());
    this.#exits.set(machine, exit);
    machine.start();
    const { process } = machine;
    if (process !== null) this.#processes.set(machine, process);
    return {
      probe: ({ httpGet }) => probe(process, httpGet?.path ?? ''),
      terminate: () => {
        this.#terminate(machine, process, exit);
        return null;
      },
      ended: () => {
        if (machine.process === process && process !== null) this.#end(volume, 'killed');
      },
    };
  }

  /** Does what `src/server/run-node.ts` does on SIGTERM. */
  #terminate(machine: Machine, process: NodeProcess | null, exit: (exit: ContainerExit) => void): void {
    process?.deliver(() => {
      const end = async (): Promise<void> => {
        await process.node?.prepareStop();
        await process.node?.stop();
        exit({ exitCode: 0, reason: 'Completed' });
      };
      end().catch((error: unknown) => this.failed(machine, error));
    });
  }

  #end(volume: Volume, death: 'killed' | 'power-lost'): void {
    const { process } = volume.machine;
    this.#exits.delete(volume.machine);
    volume.machine.die(death);
    volume.address = null;
    volume.podUid = null;
    this.#ended(process);
  }

  #volume(volumeName: string, name: string): Volume {
    const known = this.volumes.get(volumeName);
    if (known !== undefined) return known;
    const machine = new Machine(name, this, this.#builds.first, this.#random.split(), shardOf(name));
    machine.capacityBytes = VOLUME_BYTES;
    const volume: Volume = { volumeName, machine, address: null, podUid: null, kubernetesNode: null, isLost: false };
    this.volumes.set(volumeName, volume);
    return volume;
  }

  failed(machine: Machine | null, error: unknown): void {
    this.#events.failed(machine, error);
  }

  exited(machine: Machine, reason: string): void {
    this.#events.trace('the process exited', { member: machine.name, reason });
    const exit = this.#exits.get(machine);
    this.#exits.delete(machine);
    this.#ended(this.#processes.get(machine) ?? null);
    exit?.({ exitCode: 1, reason: 'Error', message: reason });
  }

  served(): void {
    // The checkers notice it at their next check.
  }

  frameLeaves(): number {
    return 1;
  }

  beforeDiskOperation(): void {
    // Disks don't fail here. The store's own simulator covers that.
  }

  diskFault(): string | null {
    return null;
  }

  misdirect(): { path: string; offset: number } | null {
    return null;
  }

  logged(machine: Machine, { event: _, ...fields }: LogFields, message: string): void {
    this.#events.trace(message, { member: machine.name, ...fields });
  }
}

function probe(
  process: NodeProcess | null,
  path: string,
): { readonly ok: true } | { readonly ok: false; readonly message: string } {
  const node = process?.isAlive === true ? process.node : null;
  if (node === null) return { ok: false, message: 'connection refused' };
  if (path !== '/readyz' || node.readiness().ready) return { ok: true };
  return { ok: false, message: 'HTTP probe failed with statuscode: 503' };
}
