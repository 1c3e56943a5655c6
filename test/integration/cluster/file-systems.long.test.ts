/** Rule S17 on real file systems: a full one ends no member, which serves reads and starts again, and deleting leads out. */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { present } from '../../../src/base/assert.ts';
import { PAGES_FILE, WAL_FOLDER } from '../../../src/replication/log/data-folder.ts';
import { isTemporary } from '../../../src/replication/log/durable-file.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { mountVolume } from '../../support/loop-volume.ts';
import type { FileSystem } from '../../support/loop-volume.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';

const MIB = 1024 * 1024;
/** XFS needs at least 300. */
const VOLUME_MIB = 320;
const BATCH = 20;
const WAIT_MS = 120_000;

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

const digestOf = (value: Buffer | null): string | null => value && createHash('sha1').update(value).digest('hex');

/** One member with the proportions of a volume of 1Gi, and the values that it has acknowledged. */
class Subject {
  readonly cluster: LocalCluster;
  readonly member: LocalMember;
  readonly #digests = new Map<string, string | null>();
  readonly #client: Redis;
  #count = 0;

  private constructor(cluster: LocalCluster) {
    this.cluster = cluster;
    this.member = present(cluster.members[0], 'of one');
    const options = { port: this.member.clientPort, password: PASSWORD, lazyConnect: true, enableReadyCheck: false };
    this.#client = new Redis(options).on('error', () => undefined);
    ends.push(() => this.#client.disconnect());
  }

  static async on(system: FileSystem, prepare: (folder: string) => void = () => undefined): Promise<Subject> {
    const limits = { segmentBytes: 4 * MIB, cacheBytesMax: 48 * MIB, snapshotLogBytes: 16 * MIB };
    const options = { program: buildProgram(), members: 1, memoryLimit: '512Mi', limits, parentFolder: '/var/tmp' };
    const cluster = await LocalCluster.prepare(options);
    ends.push(() => cluster.stop());
    const subject = new Subject(cluster);
    ends.push(mountVolume(subject.member.folder, VOLUME_MIB, system), () => cluster.kill(subject.member));
    prepare(subject.member.folder);
    await cluster.startAll();
    await cluster.createCluster();
    await cluster.leader();
    return subject;
  }

  /** False if the write is refused for lack of room. */
  async add(): Promise<boolean> {
    const keys = Array.from({ length: BATCH }, () => `key:${(this.#count += 1)}`);
    const batch = new Map(keys.map((key, at) => [key, randomBytes(3000 + 1400 * at)]));
    const reply = await this.#client.mset(batch).catch(String);
    expect(reply).toMatch(/^OK$|OOM /);
    if (reply === 'OK') for (const [key, value] of batch) this.#digests.set(key, digestOf(value));
    return reply === 'OK';
  }

  /** Adds keys until that has been refused for a few seconds. */
  async fill(): Promise<void> {
    for (let refusals = 0; refusals < 6;) {
      refusals = (await this.add()) ? 0 : refusals + 1;
      if (refusals > 0) await sleep(500);
    }
  }

  /** The keys are spread over the whole file. */
  async deleteHalf(): Promise<void> {
    const keys = [...this.#digests].filter(([, digest]) => digest !== null && digest < '8').map(([key]) => key);
    for (let at = 0; at < keys.length; at += BATCH) {
      const batch = keys.slice(at, at + BATCH);
      await eventually('a delete is accepted', () => this.#client.del(batch).then(Number.isInteger, () => false), WAIT_MS);
      for (const key of batch) this.#digests.set(key, null);
    }
  }

  async expectValues(): Promise<void> {
    await eventually('it answers', () => this.#client.dbsize().then(Number.isInteger, () => false), WAIT_MS);
    const keys = [...this.#digests.keys()];
    for (let at = 0; at < keys.length; at += BATCH) {
      const batch = keys.slice(at, at + BATCH);
      expect((await this.#client.mgetBuffer(batch)).map(digestOf)).toEqual(batch.map((key) => this.#digests.get(key)));
    }
  }

  async save(): Promise<void> {
    await this.#client.save();
  }

  async restart(whileDown: () => void = () => undefined, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    expect(this.cluster.isRunning(this.member)).toBe(true);
    await this.cluster.kill(this.member, signal);
    whileDown();
    await this.cluster.start(this.member);
    await this.cluster.leader();
  }

  async expectWayOut(): Promise<void> {
    await this.expectValues();
    await this.restart();
    await this.expectValues();
    await this.deleteHalf();
    await eventually('writes are accepted again', () => this.add(), WAIT_MS);
    await this.expectValues();
  }
}

function fillWithOtherFiles(folder: string, name = 'other'): void {
  for (const [number, size] of ['256k', '256k', '4k'].entries()) {
    spawnSync('dd', ['if=/dev/zero', `of=${join(folder, `${name}-${number}`)}`, `bs=${size}`]);
    spawnSync('sync', ['-f', folder]);
  }
}

function setQuota(folder: string, limit: string): void {
  execFileSync('btrfs', ['quota', 'enable', folder]);
  execFileSync('btrfs', ['qgroup', 'limit', limit, folder]);
}

test.each<FileSystem>(['ext4', 'xfs', 'btrfs'])('S17: deleting leads out when its data has filled %s', async (system) => {
  const subject = await Subject.on(system);
  await subject.fill();
  await subject.expectWayOut();
});

test.each<FileSystem>(['ext4', 'xfs', 'btrfs'])('S17: a member outlasts another program that fills %s', async (system) => {
  const subject = await Subject.on(system);
  const { folder } = subject.member;
  for (let batch = 0; batch < 20; batch += 1) expect(await subject.add()).toBe(true);
  await sleep(3000);
  fillWithOtherFiles(folder);
  await subject.deleteHalf();
  await subject.expectValues();
  await subject.restart(() => fillWithOtherFiles(folder, 'later'));
  await subject.expectValues();
  rmSync(join(folder, 'other-0'));
  await eventually('writes are accepted again', () => subject.add(), WAIT_MS);
});

test.each(['SIGKILL', 'SIGTERM'] as const)(
  'S17: after %s, a member without a checkpoint starts on a full XFS',
  async (signal) => {
    const subject = await Subject.on('xfs');
    const { folder } = subject.member;
    for (let batch = 0; batch < 3; batch += 1) expect(await subject.add()).toBe(true);
    await eventually('it has a spare segment', () => readdirSync(join(folder, WAL_FOLDER)).some(isTemporary));
    fillWithOtherFiles(folder);
    await subject.restart(() => fillWithOtherFiles(folder, 'later'), signal);
    await subject.expectValues();
  },
);

test('S17: deleting leads out on btrfs if the file of pages is copied on write, as release 0.6.0 left it', async () => {
  const subject = await Subject.on('btrfs');
  const path = join(subject.member.folder, PAGES_FILE);
  expect(await subject.add()).toBe(true);
  await subject.save();
  await subject.restart(() => {
    const content = readFileSync(path);
    rmSync(path);
    writeFileSync(path, content);
  });
  expect(execFileSync('lsattr', [path], { encoding: 'utf8' })).toMatch(/^-+ /);
  await subject.fill();
  await subject.expectWayOut();
});

test('S17: deleting leads out at a quota that the free space does not show', async () => {
  const subject = await Subject.on('btrfs', (folder) => setQuota(folder, '150M'));
  await subject.fill();
  await subject.expectWayOut();
});

test('S17: writes resume when such a quota is lifted', async () => {
  const subject = await Subject.on('btrfs', (folder) => setQuota(folder, '100M'));
  await subject.fill();
  setQuota(subject.member.folder, 'none');
  await eventually('writes are accepted again', () => subject.add(), WAIT_MS);
  await subject.expectValues();
});
