/** Simulated members on small volumes, with the proportions of a pod that has 512Mi of memory and a volume of 1Gi. */
import type { NodeLimits } from '../../../src/api/node-settings.ts';
import { DATA_SHARE_OF_FILE_SYSTEM } from '../../../src/api/sizing.ts';
import { assert, present } from '../../../src/base/assert.ts';
import { PAGES_FILE } from '../../../src/replication/log/data-folder.ts';
import { defaultLimits } from '../../../src/member/settings/limits.ts';
import type { CallOutcome } from '../../support/resp-client.ts';
import * as build from '../build.ts';
import { ClientConnection } from '../client-connection.ts';
import { Machine } from '../machine.ts';
import type { Endpoint } from '../network.ts';
import { ScriptedCluster } from '../scripted-cluster.ts';
import { REPLY_MS_MAX } from './target.ts';
import type { Command, Target } from './target.ts';

export const MIB = 1024 * 1024;
const CLIENT: Endpoint = { host: 'client', isAlive: true, deliver: (act) => act() };

export interface Shape {
  readonly members: number;
  readonly featureLevel: number;
  readonly volumeBytes: number;
  /** The volumes are in fact much larger, so only the limit for data refuses writes. */
  readonly isRoomy: boolean;
}

export class VolumeCluster extends ScriptedCluster implements Target {
  readonly limits: NodeLimits;
  readonly names: readonly string[];
  step = 'start';
  readonly #shape: Shape;
  /** Simulated members need no time to compute. With these pauses, a fill takes from one to thirty seconds. */
  readonly #pauseMs = 5 * 2 ** this.random.below(6);

  constructor(shape: Shape, seed: number, trace: ((line: string) => void) | null) {
    super('Raft', seed, trace);
    const { volumeBytes, members, isRoomy } = shape;
    this.#shape = shape;
    this.names = Array.from({ length: members }, (_, at) => `m${at}`);
    this.limits = {
      ...defaultLimits(null),
      // As by default.
      dataBytesMax: Math.floor(volumeBytes * (isRoomy ? 1 / 4 : DATA_SHARE_OF_FILE_SYSTEM)),
      cacheBytesMax: volumeBytes / (this.random.below(2) === 0 ? 4 : 16),
      segmentBytes: volumeBytes / 64,
      snapshotLogBytes: volumeBytes / 32,
      logMemoryBytesMax: volumeBytes / 32,
      trailingBytesMax: volumeBytes / 64,
      uncommittedBytesMax: volumeBytes / 16,
      entryBytesMax: 64 * 1024,
      snapshotBytesPerSecond: volumeBytes / 16,
      scrubBytesPerSecond: 64 * 1024,
    };
  }

  async create(): Promise<void> {
    const { volumeBytes, isRoomy, featureLevel } = this.#shape;
    await this.#addGroup('orders', this.names, isRoomy ? 1024 * MIB : volumeBytes, featureLevel);
  }

  /** A cluster of its own, with one member on a large volume. */
  async addSingle(name: string): Promise<void> {
    await this.#addGroup(name, [name], 1024 * MIB);
  }

  async #addGroup(id: string, names: readonly string[], volumeBytes: number, featureLevel?: number): Promise<void> {
    const machines = names.map((name) => new Machine(name, this, build, this.random.split()));
    for (const machine of machines) machine.capacityBytes = volumeBytes;
    await this.bootstrap(id, machines, featureLevel);
    await this.until('the members are ready', () => names.every((name) => this.readyHosts().includes(name)));
  }

  sleep(delayMs: number): Promise<void> {
    return this.scheduler.sleep(delayMs);
  }

  async send(name: string, commands: readonly Command[]): Promise<readonly CallOutcome[]> {
    const { process } = this.#machine(name);
    if (!process) return commands.map(() => ({ type: 'unsent', reason: 'the member is down' }));
    const connection = new ClientConnection(this.network, CLIENT, name, REPLY_MS_MAX);
    // A machine without power closes no connection.
    const watch = (): void => {
      if (!process.isAlive) connection.close('the member has died');
      else if (connection.isOpen) this.scheduler.after(1000, watch);
    };
    watch();
    if (!(await connection.opened)) connection.close('failed to connect');
    const outcomes = await Promise.all(connection.send(commands));
    connection.close('the calls are done');
    await this.sleep(this.#pauseMs);
    return outcomes;
  }

  async kill(name: string, downMs: number): Promise<void> {
    const death = this.random.below(3) === 0 ? 'power-lost' : 'killed';
    this.trace(name, death, { downMs });
    this.#machine(name).die(death);
    await this.sleep(downMs);
    this.#machine(name).start();
  }

  async beginBackup(): Promise<() => Promise<boolean>> {
    const leader = this.machines.find(({ node }) => node?.serving?.replica.status.role === 'leader') ?? null;
    const process = leader?.process;
    const copy = await this.call(leader, (backend) => backend.saveSnapshot(), REPLY_MS_MAX);
    return async () => {
      if (!copy?.ok || !process?.isAlive) return false;
      try {
        for await (const piece of copy.bytes) await this.sleep((100 * piece.length) / MIB);
        return true;
      } catch (error) {
        this.trace(process.host, 'the backup has failed', [String(error)]);
        return false;
      } finally {
        copy.end();
      }
    };
  }

  /** What SAVE does, which simulated members don't offer. */
  async save(name: string): Promise<void> {
    const member = present(this.#machine(name).node?.serving, 'the member serves');
    assert(await member.saveThrough(member.replica.appliedIndex), 'the member writes a checkpoint');
  }

  announce(step: string): void {
    this.step = step;
    this.trace('step', step, this.usage());
  }

  /** The length of the file, with its holes. */
  pagesBytes(name: string): number {
    const { disk } = this.#machine(name);
    const path = [PAGES_FILE, `${PAGES_FILE}.new`].find((candidate) => disk?.isThere(candidate));
    return disk && path !== undefined ? disk.lengthOf(path) : 0;
  }

  usage(): readonly string[] {
    const mib = (bytes = 0): string => (bytes / MIB).toFixed(2);
    return this.machines.map(({ name, node, disk, capacityBytes }) => {
      const space = `${name}: file of pages ${mib(this.pagesBytes(name))} MiB, free ${mib(capacityBytes - (disk?.usedBytes ?? 0))}`;
      if (!node?.serving) return `${space}, not serving`;
      const { state, status, appliedIndex } = node.serving.replica;
      return `${space}, data ${mib(state.dataBytes)}, ${status.role}, applied ${appliedIndex}, ready ${node.readiness().ready}, pages ${JSON.stringify({ ...state.pages.counts, ...state.pages.looseness })}`;
    });
  }

  #machine(name: string): Machine {
    return present(
      this.machines.find((machine) => machine.name === name),
      'the machine exists',
    );
  }
}
