/** Rule S26 on real processes: kills, damaged and lost disks, full disks and garbage. The tests build on each other. */
import { createHash, randomBytes } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { chunkFiles, S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';

const md5 = (bytes: Buffer) => createHash('md5').update(bytes).digest('hex');
/** The MD5 of every acknowledged object. */
const stored = new Map<string, string>();
let cluster: LocalCluster;

async function put(member: LocalMember, key: string, size: number): Promise<string | number> {
  const content = randomBytes(size);
  const { outcome } = await new S3Client(member).ask(`PUT /files/${key}`, content);
  if (outcome === 200) stored.set(key, md5(content));
  return outcome;
}

/** Afterwards, the member has applied every earlier write. */
function untilServes(member: LocalMember): Promise<void> {
  const head = () => new S3Client(member).ask('HEAD /files').catch(() => null);
  return eventually(`${member.name} serves`, async () => (await head())?.status === 200);
}

async function expectAllOn(member: LocalMember): Promise<void> {
  const client = new S3Client(member);
  await untilServes(member);
  for (const [key, digest] of stored) expect([key, md5((await client.ask(`GET /files/${key}`)).bytes)]).toEqual([key, digest]);
}

async function untilAllHoldAll(): Promise<void> {
  for (const member of cluster.members)
    await eventually(`${member.name} holds every chunk`, async () => {
      await untilServes(member);
      return (await cluster.status(member))?.objects?.missingChunks === 0;
    });
}

async function restart(member: LocalMember, disk: 'full' | 'free'): Promise<void> {
  cluster.reserveVolume(member, disk === 'full');
  await cluster.kill(member);
  await cluster.start(member);
  await untilServes(member);
}

async function remove(id: string, override = {}): Promise<unknown> {
  const leader = await cluster.leader();
  const expectedIndex = (await cluster.status(leader))?.replication?.committedConfiguration.index;
  return (
    await cluster.admin(leader, ADMIN_PATHS.changeConfiguration, { change: { type: 'remove', id }, expectedIndex, ...override })
  ).body;
}

async function roles(): Promise<readonly [LocalMember, LocalMember, LocalMember]> {
  const leader = await cluster.leader();
  const [first, second] = cluster.members.filter((member) => member !== leader);
  return [leader, first!, second!];
}

beforeAll(async () => {
  cluster = await LocalCluster.create({ program: buildProgram(), interfaces: ['s3'], limits: { garbageGraceMs: 1000 } });
  await new S3Client(cluster.members[0]!).ask('PUT /files');
});

afterAll(() => cluster.stop());

test('deleted, overwritten and rejected content is removed from every disk, even an offline one', async () => {
  const [leader, first, second] = await roles();
  const client = new S3Client(leader);
  for (const key of ['deleted', 'large']) await put(leader, key, 5_000_000);
  await untilAllHoldAll();
  await cluster.kill(second);
  await put(first, 'large', 5_000_000);
  await client.ask('DELETE /files/deleted');
  stored.delete('deleted');
  expect((await client.ask('PUT /files/large', randomBytes(90_000), { 'if-none-match': '*' })).status).toBe(412);
  await eventually('the others have deleted the garbage', () => chunkFiles(leader).length + chunkFiles(first).length === 4);
  await cluster.start(second);
  await untilAllHoldAll();
  await eventually('the garbage list is empty', async () => (await cluster.status(leader))?.objects?.garbageBlobs === 0);
  expect(cluster.members.map((member) => chunkFiles(member).length)).toEqual([2, 2, 2]);
  await expectAllOn(second);
});

test('every acknowledged object survives a kill of the leader during uploads', async () => {
  const [leader, first] = await roles();
  const state = { isOver: false };
  const writers = cluster.members.map(async (member) => {
    for (let count = 0; !state.isOver && cluster.isRunning(member); count += 1)
      await put(member, `${member.name}-${count}`, count % 2 === 0 ? 70_000 : 50_000).catch(() => null);
  });
  await eventually('objects are stored', () => stored.size > 10);
  await cluster.kill(leader);
  const before = stored.size;
  await eventually('objects are stored without the leader', () => stored.size > before + 10);
  state.isOver = true;
  await Promise.all(writers);
  await cluster.start(leader);
  await cluster.kill(first);
  await expectAllOn(leader);
  await cluster.start(first);
  await untilAllHoldAll();
});

test('damage is never served, and is repaired even if every copy has some', async () => {
  const files = cluster.members.map((member) => chunkFiles(member).find((path) => path.endsWith('.1'))!);
  const intact = readFileSync(files[0]!);
  for (const [at, path] of files.entries()) {
    const bytes = Buffer.from(intact);
    bytes[100 + at * 300_000]! ^= 1;
    writeFileSync(path, bytes);
  }
  for (const member of cluster.members) await expectAllOn(member);
  await eventually('all files are repaired', () => files.every((path) => readFileSync(path).equals(intact)));
  await untilAllHoldAll();
});

test('the scrubber finds lost files that nobody reads', async () => {
  const [, first] = await roles();
  const count = chunkFiles(first).length;
  await cluster.kill(first);
  rmSync(chunkFiles(first).find((path) => path.endsWith('.1'))!);
  await cluster.start(first);
  await eventually('the file is back', () => chunkFiles(first).length === count);
  expect(await cluster.metric(first, 'quorate_chunk_damages_total')).toBe(1);
  await untilAllHoldAll();
});

test('a file that cannot be written does not keep a member from copying the others', async () => {
  const [leader, first] = await roles();
  const [before, folder] = [chunkFiles(leader), dirname(dirname(chunkFiles(first)[0]!))];
  await cluster.kill(first);
  for (const number of [1, 2, 3, 4]) await put(leader, `missed-${number}`, 90_000);
  const name = basename(chunkFiles(leader).find((path) => !before.includes(path))!);
  const obstacle = join(folder, name.slice(0, 2), name);
  mkdirSync(obstacle, { recursive: true });
  await cluster.start(first);
  await untilServes(first);
  await eventually('only one chunk is missing', async () => (await cluster.status(first))?.objects?.missingChunks === 1, 30_000);
  rmSync(obstacle, { recursive: true });
  await untilAllHoldAll();
});

test('a halted member serves its chunks; lost objects are listed, and block a removal until overridden', async () => {
  const [leader, first, second] = await roles();
  const [client, before] = [new S3Client(leader), chunkFiles(leader).map((path) => basename(path))];
  const { memberId } = (await cluster.status(first))!;
  for (const key of ['z-saved', 'z-lost']) await put(leader, key, key === 'z-lost' ? 90_000 : 80_000);
  await untilAllHoldAll();
  // An outdated copy of its volume makes a member halt (S12).
  await cluster.kill(first, 'SIGTERM');
  cpSync(first.folder, `${first.folder}-copy`, { recursive: true });
  await cluster.start(first);
  for (let count = 0; count < 20; count += 1) {
    await untilServes(first);
    await put(first, 'inline', 9);
  }
  await cluster.kill(first);
  rmSync(first.folder, { recursive: true });
  renameSync(`${first.folder}-copy`, first.folder);
  for (const member of cluster.members)
    for (const path of chunkFiles(member).filter((each) => !before.includes(basename(each))))
      if (member !== first || readFileSync(path).length > 90_000) rmSync(path);
  await cluster.start(first);
  await eventually('the member halts', async () => (await cluster.status(first))?.halt?.reason === 'OutdatedVolume');
  for (const member of [leader, second]) {
    expect(md5((await new S3Client(member).ask('GET /files/z-saved')).bytes)).toBe(stored.get('z-saved'));
    expect((await new S3Client(member).ask('GET /files/z-lost')).outcome).toBe('ServiceUnavailable');
  }
  const untilListed = (classes: string) =>
    eventually(classes, async () => (await client.ask('GET /files?prefix=z-')).all('StorageClass').join() === classes);
  await untilListed('REDUCED_REDUNDANCY,STANDARD');
  expect(await remove(memberId)).toMatchObject({ code: 'chunks-lack-copies' });
  await eventually(
    'the other copies are repaired',
    async () =>
      (await cluster.status(leader))?.objects?.needed.every(({ id, chunks }) => id !== memberId || chunks === 1) === true,
  );
  expect(await remove(memberId, { ignoresChunkCopies: true })).toHaveProperty('index');
  await untilListed('LOST,STANDARD');
  await client.ask('DELETE /files/z-lost');
  stored.delete('z-lost');
  await cluster.kill(first);
  rmSync(first.folder, { recursive: true });
  await cluster.join(leader, first);
  await untilAllHoldAll();
});

test('a member is kept while another has no room for its chunks, and a lost disk is rebuilt', async () => {
  const [leader, first, second] = await roles();
  await restart(second, 'full');
  expect(await put(second, 'rejected', 90_000)).toBe('InsufficientStorage');
  expect(await put(second, 'inline', 9)).toBe(200);
  expect(await put(leader, 'two-copies', 90_000)).toBe(200);
  await expectAllOn(second);
  await restart(first, 'full');
  expect(await put(leader, 'one-copy', 90_000)).toBe('InsufficientStorage');
  await restart(first, 'free');
  const { memberId } = (await cluster.status(first))!;
  await cluster.kill(first);
  rmSync(first.folder, { recursive: true });
  expect(await remove(memberId)).toMatchObject({ code: 'chunks-lack-copies' });
  expect((await cluster.status(leader))?.objects?.needed).toContainEqual({ id: memberId, chunks: 1 });
  expect((await cluster.status(second))?.objects).toMatchObject({ isFull: true, missingChunks: 1 });

  await restart(second, 'free');
  await eventually('the member is removed', async () => 'index' in ((await remove(memberId)) as object));
  await cluster.join(await cluster.leader(), first);
  await untilAllHoldAll();
  // Only the new disk has chunks now.
  await cluster.kill(leader);
  await cluster.kill(second);
  rmSync(join(second.folder, 'chunks'), { recursive: true });
  await restart(second, 'full');
  await expectAllOn(first);
});
