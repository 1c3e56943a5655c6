/**
 * A simulated machine: a name, a volume, a clock, and at most one process, which is the production node with simulated network
 * and disk. If the process is killed, everything that it wrote remains readable. If the machine loses power, unsynced data may be
 * there, missing or torn (test/support/simulated-disk.ts).
 */
import { MEMBERS_MAX } from '../../src/replication/consensus/core.ts';
import type { Log, LogFields } from '../../src/member/status/log.ts';
import { PageDamagedError } from '../../src/storage/pages/page-file.ts';
import type { NodeConfig } from '../../src/member/settings/node-config.ts';
import type { NodePorts, PeerNetwork } from '../../src/member/ports.ts';
import type { StorageNode } from '../../src/member/storage-node.ts';
import type { MemberId } from '../../src/base/ids.ts';
import type { Random } from '../../src/base/random.ts';
import type { PeerFrame } from '../../src/replication/peers/frame.ts';
import { SimulatedDisk } from '../support/simulated-disk.ts';
import type { Operation, SimulatedDiskOptions } from '../support/simulated-disk.ts';
import type { Build } from './builds.ts';
import { ClientListener } from './client-listener.ts';
import { DurableLog } from './durable-log.ts';
import { LocalTime, MachineClock } from './machine-clock.ts';
import { peerTransport } from './network.ts';
import type { Endpoint, Network } from './network.ts';
import { RestartBackOff } from './restart-back-off.ts';
import { wholeFrame } from '../support/encoded-message.ts';

/** `power-lost-tearing`: every other sector of unsynced writes survives. */
export type Death = 'killed' | 'power-lost' | 'power-lost-tearing';

export interface Hardware {
  /** Each process starts with one of these sizes, so that members move different keys into layers, at different times. */
  readonly cacheBytes: readonly number[];
  /** As on a network disk, reads, writes and syncs share this limit. */
  readonly diskOperationsPerSecond: number;
}

/** What a machine needs from the simulation. */
export interface MachineWorld {
  readonly network: Network;
  readonly limits: NodeConfig['limits'];
  /** By default, the cache has the size in `limits`, and reads take no time. */
  readonly hardware?: Hardware | undefined;
  readonly eviction?: NodeConfig['eviction'];
  readonly protocol: NodeConfig['protocol'];
  /** Whether an asynchronous protocol acknowledges only what a majority has. */
  readonly losesNothing?: boolean;
  /** The share of process starts with `reads: Lease`. */
  readonly leaseShare?: number;
  /** An error that no fault explains, so the run has failed. */
  failed(machine: Machine, error: unknown): void;
  /** The process exited on its own, for example after a failed sync. The simulation restarts it. */
  exited(machine: Machine, reason: string): void;
  /** A member has opened or closed its log. */
  served(machine: Machine, process: NodeProcess): void;
  /** A frame is about to be sent. Returns the number of copies to deliver; 0 loses it. */
  frameLeaves(machine: Machine, to: { readonly id: MemberId; readonly name: string }, frame: PeerFrame): number;
  beforeDiskOperation(machine: Machine, operation: Operation): void;
  diskFault(machine: Machine, operation: Operation): string | null;
  misdirect(machine: Machine, operation: Operation, offset: number, length: number): { path: string; offset: number } | null;
  logged(machine: Machine, fields: LogFields, message: string): void;
}

/** Duration of disk operations, in milliseconds. */
export interface DiskPace {
  writeMs: readonly [number, number];
  syncMs: readonly [number, number];
}

export const PACE: DiskPace = { writeMs: [0.02, 0.1], syncMs: [0.2, 2] };
export const CAPACITY_BYTES = 64 * 1024 * 1024;

export class NodeProcess implements Endpoint {
  readonly host: string;
  readonly build: Build;
  readonly random: Random;
  readonly clock: MachineClock;
  readonly disk: SimulatedDisk;
  node: StorageNode | null = null;
  clients: ClientListener | null = null;
  /** The state that was last seen from outside. */
  observed: StorageNode['serving'] = null;
  isHaltSeen = false;
  isAlive = true;
  resumes = 0;
  #isPaused = false;
  readonly #backlog: (() => void)[] = [];
  readonly #machine: Machine;

  constructor(machine: Machine, build: Build, random: Random, openDisk: (options: SimulatedDiskOptions) => SimulatedDisk) {
    this.#machine = machine;
    this.host = machine.name;
    this.build = build;
    this.random = random;
    this.clock = new MachineClock(machine.world.network.scheduler, machine.time, (act) => this.deliver(act));
    this.disk = openDisk(this.#diskOptions());
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  deliver(act: () => void): void {
    if (!this.isAlive) return;
    if (this.#isPaused) {
      this.#backlog.push(act);
      return;
    }
    this.#machine.touched = this;
    try {
      act();
    } catch (error) {
      // As in a real process (src/tools/cli/node-command.ts).
      if (this.#machine.process === this && !(error instanceof PageDamagedError))
        this.#machine.world.failed(this.#machine, error);
    }
  }

  pause(): void {
    this.#isPaused = true;
  }

  /** Delivers everything that arrived during the pause, in order. */
  resume(): void {
    this.resumes += 1;
    this.#isPaused = false;
    for (const act of this.#backlog.splice(0)) this.deliver(act);
  }

  end(): void {
    this.isAlive = false;
    this.#backlog.length = 0;
    this.disk.freeze();
  }

  #diskOptions(): SimulatedDiskOptions {
    const machine = this.#machine;
    const { world } = machine;
    const { scheduler } = world.network;
    return {
      get capacityBytes() {
        return machine.capacityBytes;
      },
      error: (code, message) => new this.build.DiskError(code, message),
      hop: (operation) => {
        const delayMs = machine.diskDelayMs(operation, this.random);
        if (delayMs === 0) return Promise.resolve();
        return new Promise((resolve) => scheduler.after(delayMs, () => this.deliver(resolve)));
      },
      beforeOperation: (operation) => {
        machine.queueOnDisk(operation);
        world.beforeDiskOperation(machine, operation);
      },
      fault: (operation) => world.diskFault(machine, operation),
      misdirect: (operation, offset, length) => world.misdirect(machine, operation, offset, length),
    };
  }
}

export class Machine {
  readonly name: string;
  readonly world: MachineWorld;
  readonly shard: number;
  readonly time: LocalTime;
  pace: DiskPace = PACE;
  capacityBytes = CAPACITY_BYTES;
  build: Build;
  process: NodeProcess | null = null;
  /** The process that ran last in the current event. */
  touched: NodeProcess | null = null;
  /** The volume, while no process uses it. */
  #volume: SimulatedDisk | null = null;
  #diedBy: Death = 'killed';
  readonly #random: Random;
  readonly durable: DurableLog;
  starts = 0;
  /** The folder could not be opened at the last start, so no later start can succeed. */
  isUnreadable = false;
  readonly backOff = new RestartBackOff();
  #startedAtMs = 0;
  #diskBusyUntilMs = 0;
  /** How long the previous process ran. */
  ranMs = 0;
  /** The member id that the folder last had. */
  shownId: MemberId | null = null;
  announcedGeneration: NodePorts['announcedGeneration'];

  constructor(name: string, world: MachineWorld, build: Build, random: Random, shard = 0) {
    this.name = name;
    this.shard = shard;
    this.world = world;
    this.build = build;
    this.#random = random;
    this.time = new LocalTime(world.network.scheduler);
    this.durable = new DurableLog(build, new SimulatedDisk());
  }

  get isUp(): boolean {
    return this.process !== null;
  }

  get disk(): SimulatedDisk | null {
    return this.process?.disk ?? this.#volume;
  }

  get node(): StorageNode | null {
    return this.process?.node ?? null;
  }

  get memberId(): MemberId | null {
    return this.node?.dataFolder.identity.memberId ?? null;
  }

  /** The log as it would be after a crash. */
  durableLog(): DurableLog | null {
    const { disk } = this;
    return disk && this.durable.refresh(disk);
  }

  /** Virtual time can't pass within a blocking operation, so that only delays the operations after it. */
  queueOnDisk({ kind }: Operation): void {
    const { hardware, network } = this.world;
    if (!hardware || kind === 'space') return;
    this.#diskBusyUntilMs = Math.max(this.#diskBusyUntilMs, network.scheduler.nowMs) + 1000 / hardware.diskOperationsPerSecond;
  }

  diskDelayMs({ kind }: Operation, random: Random): number {
    if (kind === 'space') return 0;
    const queuedMs = Math.max(0, this.#diskBusyUntilMs - this.world.network.scheduler.nowMs);
    if (kind === 'read') return queuedMs;
    const [least, most] = kind === 'datasync' || kind === 'syncFolder' ? this.pace.syncMs : this.pace.writeMs;
    return queuedMs + least + random.fraction() * (most - least);
  }

  start(): void {
    if (this.process) return;
    this.starts += 1;
    this.#startedAtMs = this.world.network.scheduler.nowMs;
    const volume = this.#volume;
    this.#volume = null;
    const process = new NodeProcess(this, this.build, this.#random.split(), (options) => {
      if (!volume) return new SimulatedDisk(options);
      if (this.#diedBy === 'killed') return volume.fork(options);
      return volume.afterCrash(this.#random, this.#diedBy === 'power-lost' ? 'random' : 'tear', options);
    });
    this.process = process;
    process.deliver(() => {
      this.#boot(process).catch((error: unknown) => this.#bootFailed(process, error));
    });
  }

  die(death: Death): void {
    const { process } = this;
    if (!process) return;
    this.process = null;
    this.ranMs = this.world.network.scheduler.nowMs - this.#startedAtMs;
    process.end();
    this.world.network.abandon(process, death === 'killed');
    this.#volume = process.disk;
    this.#diedBy = death;
  }

  /** Replaces the volume by an empty one. */
  loseVolume(): void {
    this.die('power-lost');
    this.#volume = null;
    this.shownId = null;
    this.isUnreadable = false;
    this.backOff.forget();
  }

  /** Returns a copy of the volume as it would be after a crash, to restore an old state later. */
  copyVolume(): SimulatedDisk | null {
    return this.disk?.fork() ?? null;
  }

  restoreVolume(copy: SimulatedDisk): void {
    this.die('killed');
    this.#volume = copy;
    this.#diedBy = 'killed';
  }

  async #boot(process: NodeProcess): Promise<void> {
    const { build, random, clock, disk } = process;
    const opened = await build.openDataFolder(disk, random.split());
    this.isUnreadable = !opened.ok;
    if (!opened.ok) {
      this.#exit(process, `the data folder cannot be opened: ${opened.reason.file}: ${opened.reason.message}`);
      return;
    }
    const ports: NodePorts = {
      disk,
      clock,
      random: random.split(),
      announcedGeneration: this.announcedGeneration,
      poisonsFrames: true,
      openNetwork: (handler) => this.#openNetwork(process, handler),
    };
    const node = new build.StorageNode({
      catalog: build.CATALOG,
      config: nodeConfig(this, this.world, random),
      ports,
      dataFolder: opened.value,
      log: this.#log(),
      fatal: (reason) => this.#exit(process, reason),
    });
    process.node = node;
    process.clients = new ClientListener(process, node, this.world.network);
    process.clients.open();
    await node.start();
  }

  #bootFailed(process: NodeProcess, error: unknown): void {
    if (error instanceof process.build.DiskError) this.#exit(process, `could not start: ${error.message}`);
    else this.world.failed(this, error);
  }

  #exit(process: NodeProcess, reason: string): void {
    if (this.process !== process) return;
    this.die('killed');
    this.world.exited(this, reason);
  }

  async #openNetwork(process: NodeProcess, handler: Parameters<NodePorts['openNetwork']>[0]): Promise<PeerNetwork> {
    const { world } = this;
    const network = await process.build.MemberNetwork.open(
      {
        transport: peerTransport(world.network, process),
        secret: () => 'a secret that members share',
        clock: process.clock,
        random: process.random.split(),
      },
      handler,
    );
    return {
      send: (to, lane, frame) => {
        const copies = world.frameLeaves(this, to, wholeFrame(frame));
        // The frame is lost, which the sender cannot know.
        if (copies === 0) return true;
        const taken = network.send(to, lane, frame);
        for (let copy = 1; copy < copies; copy += 1) network.send(to, lane, frame);
        return taken;
      },
      flush: () => network.flush(),
      dialShard: (name, events) => network.dialShard(name, events),
      supportedLevels: (id) => network.supportedLevels(id),
      setPeers: (members) => network.setPeers(members),
      close: () => network.close(),
    };
  }

  #log(): Log {
    const say = (fields: LogFields, message: string): void => this.world.logged(this, fields, message);
    return { debug: say, info: say, warn: say, error: say };
  }
}

function nodeConfig(
  { name, shard }: Machine,
  { limits, hardware, eviction, protocol, losesNothing, leaseShare = 0 }: MachineWorld,
  random: Random,
): NodeConfig {
  return {
    name,
    dataFolder: '/data',
    host: '0.0.0.0',
    clientPort: 6379,
    clusterPort: 6380,
    peerPort: 7946,
    httpPort: 8080,
    peers: '{name}',
    peerSecretFile: '/secret',
    adminTokenFile: '/token',
    clientPasswordFile: null,
    shard,
    logLevel: 'info',
    protocol,
    minReplicasToAck: losesNothing === true ? MEMBERS_MAX : 0,
    reads: leaseShare > 0 && random.fraction() < leaseShare ? 'Lease' : 'Quorum',
    stopDelayMs: 0,
    eviction,
    limits: hardware ? { ...limits, cacheBytesMax: hardware.cacheBytes[random.below(hardware.cacheBytes.length)]! } : limits,
  };
}
