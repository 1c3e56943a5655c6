/** Real members on small volumes, and the strings that they have acknowledged. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from '@jest/globals';
import { Redis } from 'ioredis';
import { slotOf } from '../../src/storage/keyspace/keys/key.ts';
import { groupsOf } from '../simulation/volumes/writes.ts';
import { LocalCluster, PASSWORD } from './local-cluster.ts';
import type { LocalMember } from './local-cluster.ts';
import { eventually } from './system.ts';

const BATCH = 200;
const BATCH_BYTES = 128 * 1024;

export class SmallVolumes {
  readonly cluster: LocalCluster;
  readonly values = new Map<string, Buffer>();
  readonly #volumeBytes: number;
  readonly #clients: Redis[] = [];
  #nextNumber = 0;

  private constructor(cluster: LocalCluster, volumeBytes: number) {
    this.cluster = cluster;
    this.#volumeBytes = volumeBytes;
  }

  /** Starts no member. Their cache takes a quarter of the volume. */
  static async prepare(program: string, members: number, volumeBytes: number): Promise<SmallVolumes> {
    const cluster = await LocalCluster.prepare({
      program,
      members,
      memoryLimit: '512Mi',
      limits: { cacheBytesMax: volumeBytes / 4 },
    });
    for (const { folder } of cluster.members) {
      mkdirSync(folder);
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${volumeBytes}`, 'tmpfs', folder]);
    }
    return new SmallVolumes(cluster, volumeBytes);
  }

  /** What the keys and values take of a volume. */
  get share(): number {
    return [...this.values].reduce((sum, [key, value]) => sum + key.length + value.length, 0) / this.#volumeBytes;
  }

  async connect(member: LocalMember): Promise<Redis> {
    await this.cluster.leader();
    await eventually(`${member.name} is ready`, async () => (await this.cluster.status(member))?.ready === true);
    const client = new Redis({ port: member.clientPort, password: PASSWORD, retryStrategy: () => null });
    this.#clients.push(client);
    return client.on('error', () => undefined);
  }

  /** Adds keys until that has been refused for a few seconds. */
  async fill(member: LocalMember, valueOf: (number: number) => Buffer): Promise<void> {
    const client = await this.connect(member);
    for (let refusals = 0; refusals < 5;) {
      refusals = (await this.#add(client, valueOf)) ? 0 : refusals + 1;
      if (refusals > 0) await sleep(500);
    }
  }

  /** False if the write is refused for lack of room. */
  async #add(client: Redis, valueOf: (number: number) => Buffer): Promise<boolean> {
    const first = this.#nextNumber;
    const length = Math.min(BATCH, Math.ceil(BATCH_BYTES / valueOf(first).length));
    const batch = new Map(Array.from({ length }, (_, at) => [`key:${first + at}`, valueOf(first + at)]));
    const reply = await client.mset(batch).catch(String);
    expect(reply).toMatch(/^OK$|OOM /);
    if (reply !== 'OK') return false;
    for (const [key, value] of batch) this.values.set(key, value);
    this.#nextNumber += length;
    return true;
  }

  async expectAllKeys(member: LocalMember): Promise<void> {
    const client = await this.connect(member);
    expect(await client.dbsize()).toBe(this.values.size);
    // In the order of their slots, neighbours share a block.
    const all = [...this.values]
      .map(([key, value]) => ({ key, value, slot: slotOf(Buffer.from(key)) }))
      .sort((left, right) => left.slot - right.slot);
    for (const group of groupsOf(all, 5 * BATCH)) {
      const found = await client.mgetBuffer(group.map(({ key }) => key));
      expect(group.filter(({ value }, at) => !found[at]?.equals(value)).map(({ key }) => key)).toEqual([]);
    }
  }

  async stop(): Promise<void> {
    for (const client of this.#clients) client.disconnect();
    for (const member of this.cluster.members) {
      await this.cluster.kill(member);
      execFileSync('umount', ['--lazy', member.folder]);
    }
    await this.cluster.stop();
  }
}
