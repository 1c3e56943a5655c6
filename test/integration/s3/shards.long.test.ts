/** The content of objects in three shards, on real processes (rule S26). The tests build on each other. */
import { createHash, randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { observeShards, useShards } from '../../support/local-shards.ts';
import { buildProgram } from '../../support/program.ts';
import { chunkFiles, S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';

const md5 = (bytes: Buffer) => createHash('md5').update(bytes).digest('hex');
/** The MD5 of every acknowledged object. */
const stored = new Map<string, string>();
let cluster: LocalCluster;
let client: S3Client;

const membersOf = (shard: number): LocalMember[] => cluster.members.filter((member) => member.shard === shard);
const filesIn = (shard: number): string[] => membersOf(shard).flatMap(chunkFiles);

async function put(key: string, size = 20_000): Promise<void> {
  const content = randomBytes(size);
  expect((await client.ask(`PUT /files/${key}`, content)).outcome).toBe(200);
  stored.set(key, md5(content));
}

/** Uploads objects until one of them is in this shard, and returns its key and its files. */
async function putInto(shard: number, prefix: string, size?: number): Promise<{ key: string; files: string[] }> {
  for (let count = 0; count < 60; count += 1) {
    const [key, before] = [`${prefix}-${count}`, filesIn(shard)];
    await put(key, size);
    const files = filesIn(shard).filter((file) => !before.includes(file));
    if (files.length > 0) return { key, files };
    await remove(key);
  }
  throw new Error(`no object was stored in shard ${shard}`);
}

async function remove(key: string): Promise<void> {
  expect((await client.ask(`DELETE /files/${key}`)).outcome).toBe(204);
  stored.delete(key);
}

async function expectAll(): Promise<void> {
  for (const [key, digest] of stored) expect([key, md5((await client.ask(`GET /files/${key}`)).bytes)]).toEqual([key, digest]);
}

async function classOf(key: string): Promise<string | undefined> {
  return (await client.ask(`GET /files?prefix=${key}`)).all('StorageClass')[0];
}

beforeAll(async () => {
  const limits = { garbageGraceMs: 1000 };
  cluster = await LocalCluster.create({ program: buildProgram(), shards: 3, interfaces: ['s3'], limits });
  await useShards(cluster, 3);
  client = new S3Client(cluster.members[0]!);
  await client.ask('PUT /files');
}, 60_000);

afterAll(() => cluster.stop());

test('objects spread over all shards, and each is stored in only one', async () => {
  for (let count = 0; count < 45; count += 1) await put(`small-${count}`);
  const chunks = [0, 1, 2].map((shard) => new Set(filesIn(shard).map((file) => file.split('/').at(-1))).size);
  expect(Math.min(...chunks)).toBeGreaterThan(0);
  expect(chunks.reduce((sum, count) => sum + count)).toBe(45);
  await expectAll();
  expect(new Set((await client.ask('GET /files')).all('StorageClass'))).toEqual(new Set(['STANDARD']));
});

test('deleted and rejected content is removed from the disks of all shards', async () => {
  for (let count = 0; count < 10; count += 1) {
    const put = (path: string, headers = {}) => client.ask(`PUT ${path}`, randomBytes(300_000), headers);
    expect((await put('/files/small-0', { 'if-none-match': '*' })).outcome).toBe('PreconditionFailed');
    expect((await put('/files/bad', { 'content-md5': Buffer.alloc(16).toString('base64') })).outcome).toBe('BadDigest');
    expect((await put('/absent/key')).outcome).toBe('NoSuchBucket');
  }
  for (const key of stored.keys()) await remove(key);
  await eventually('all files are deleted', () => cluster.members.flatMap(chunkFiles).length === 0);
  await eventually('no drop is listed', async () => {
    const [first] = await observeShards(cluster);
    return first?.report?.objectShards?.every(({ blobs }) => blobs === 0) === true;
  });
});

test('a listing marks an object whose shard has lost its files', async () => {
  const { key } = await putInto(2, 'lost');
  await eventually('all members have the file', async () => {
    const statuses = await Promise.all(membersOf(2).map((member) => cluster.status(member)));
    return statuses.every((status) => status?.objects?.chunks === 1 && status.objects.missingChunks === 0);
  });
  for (const file of filesIn(2)) rmSync(file);
  expect((await client.ask(`GET /files/${key}`)).status).toBe(503);
  await eventually('the object is listed as lost', async () => (await classOf(key)) === 'LOST');
  await remove(key);
});

test('reads survive the loss of a leader, and uploads avoid a shard without a quorum', async () => {
  const { key } = await putInto(1, 'large', 5_000_000);
  const leader = await cluster.leader(1);
  await cluster.kill(leader);
  await expectAll();
  const second = membersOf(1).find((member) => member !== leader)!;
  await cluster.kill(second);
  for (let count = 0; count < 15; count += 1) await put(`meanwhile-${count}`);
  await Promise.all([cluster.start(leader), cluster.start(second)]);
  await cluster.leader(1);
  await eventually('the object has enough copies', async () => (await classOf(key)) === 'STANDARD');
}, 30_000);

test('going back to one shard keeps all objects, and a running download', async () => {
  const { key } = await putInto(2, 'download', 24_000_000);
  const download = await client.signer.fetch(`${client.endpoint}/files/${key}`);
  await useShards(cluster, 1);
  await Promise.all([...membersOf(1), ...membersOf(2)].map((member) => cluster.kill(member)));
  expect(md5(Buffer.from(await download.arrayBuffer()))).toBe(stored.get(key));
  await put('afterwards');
  await expectAll();
  for (const each of stored.keys()) await remove(each);
  await eventually('all files are deleted', () => filesIn(0).length === 0);
}, 60_000);
