/** The content of objects in three shards, on real processes (rule S26). The tests build on each other. */
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { basename } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Archive } from '../../../src/backup/archive/archive.ts';
import { restore } from '../../../src/backup/archive/restore.ts';
import { chunksOf } from '../../../src/interfaces/s3/chunks/blocks.ts';
import { blobPages, ownersOf } from '../../../src/interfaces/s3/objects/contents.ts';
import { archiverOf, storeOf } from '../../support/local-archiver.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { observeShards, useShards } from '../../support/local-shards.ts';
import { buildProgram } from '../../support/program.ts';
import { chunkFiles, S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';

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

/** Uploads objects until one of them is in this shard, and returns its key. */
async function putInto(shard: number, prefix: string, size?: number): Promise<string> {
  for (let count = 0; count < 60; count += 1) {
    const [key, before] = [`${prefix}-${count}`, filesIn(shard).map((file) => basename(file))];
    await put(key, size);
    if (filesIn(shard).some((file) => !before.includes(basename(file)))) return key;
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
  const tls = newTlsFiles({ clients: 'AcceptBoth', members: 'Require', http: 'AcceptBoth' });
  cluster = await LocalCluster.create({ program: buildProgram(), shards: 3, interfaces: ['s3'], limits, tls });
  await useShards(cluster, 3);
  client = new S3Client(cluster.members[0]!);
  await client.ask('PUT /files');
}, 60_000);

afterAll(() => cluster.stop());

test('objects spread over all shards, and each is stored in only one', async () => {
  // Uploads avoid a shard that answers slowly, as it can on a busy machine if they all open their connections at once.
  for (let first = 0; first < 45; first += 3) await Promise.all([0, 1, 2].map((at) => put(`small-${first + at}`)));
  const chunks = (): number[] => [0, 1, 2].map((shard) => new Set(filesIn(shard).map((file) => basename(file))).size);
  expect(Math.min(...chunks())).toBeGreaterThan(0);
  await Promise.all(Array.from({ length: 45 }, (_, count) => put(`at-once-${count}`)));
  expect(chunks().reduce((sum, count) => sum + count)).toBe(90);
  await expectAll();
  expect(new Set((await client.ask('GET /files')).all('StorageClass'))).toEqual(new Set(['STANDARD']));
});

test('a multipart upload with a copied part and an empty part is read by range', async () => {
  const [uploadId] = (await client.ask('POST /files/parts?uploads')).all('UploadId');
  const [content, key] = [randomBytes(5 * 1024 * 1024), await putInto(1, 'source')];
  const part = (number: number) => `PUT /files/parts?partNumber=${number}&uploadId=${uploadId}`;
  const first = (await client.ask(part(1), content)).headers.get('etag');
  const [second] = (await client.ask(part(2), null, { 'x-amz-copy-source': `files/${key}` })).all('ETag');
  for (let count = 0; count < 4; count += 1) expect((await client.ask(part(3), '')).outcome).toBe(200);
  const parts = [first, second].map((etag, at) => `<Part><PartNumber>${at + 1}</PartNumber><ETag>${etag}</ETag></Part>`);
  await client.ask(
    `POST /files/parts?uploadId=${uploadId}`,
    `<CompleteMultipartUpload>${parts.join('')}</CompleteMultipartUpload>`,
  );
  const whole = Buffer.concat([content, (await client.ask(`GET /files/${key}`)).bytes]);
  stored.set('parts', md5(whole));
  const { bytes } = await client.ask('GET /files/parts', null, { range: 'bytes=4000000-5250000' });
  expect(md5(bytes)).toBe(md5(whole.subarray(4_000_000, 5_250_001)));
});

test('deleted and rejected content is removed from the disks of all shards', async () => {
  for (let count = 0; count < 6; count += 1) {
    const send = (path: string, headers = {}) => client.ask(`PUT ${path}`, randomBytes(300_000), headers);
    expect((await send('/files/small-0', { 'if-none-match': '*' })).outcome).toBe('PreconditionFailed');
    expect((await send('/files/bad', { 'content-md5': Buffer.alloc(16).toString('base64') })).outcome).toBe('BadDigest');
    expect((await send('/absent/key')).outcome).toBe('NoSuchBucket');
  }
  await Promise.all([...stored.keys()].map(remove));
  await eventually('all files are deleted', () => cluster.members.flatMap(chunkFiles).length === 0);
  await eventually('no drop is listed', async () => {
    const [first] = await observeShards(cluster);
    return first?.report?.objectShards?.every(({ blobs }) => blobs === 0) === true;
  });
});

test('old versions keep their content in all shards until they are deleted', async () => {
  await client.ask('PUT /history');
  await client.ask('PUT /history?versioning', '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>');
  const versions = new Map<string | null, Buffer>();
  while (filesIn(1).length === 0 || versions.size < 4) {
    const content = randomBytes(2000);
    versions.set((await client.ask('PUT /history/key', content)).headers.get('x-amz-version-id'), content);
  }
  await client.ask('DELETE /history/key');
  for (const [id, content] of versions) {
    expect(md5((await client.ask(`GET /history/key?versionId=${id}`)).bytes)).toBe(md5(content));
    await client.ask(`DELETE /history/key?versionId=${id}`);
  }
  await eventually('all files are deleted', () => cluster.members.flatMap(chunkFiles).length === 0);
});

test('a listing marks an object whose shard has lost its files', async () => {
  const key = await putInto(2, 'lost');
  await eventually('all members have the file', async () => {
    const statuses = await Promise.all(membersOf(2).map((member) => cluster.status(member)));
    return statuses.every((status) => status?.objects?.chunks === 1 && status.objects.missingChunks === 0);
  });
  for (const file of filesIn(2)) rmSync(file);
  expect((await client.ask(`GET /files/${key}`)).status).toBe(503);
  await eventually('the object is listed as lost', async () => (await classOf(key)) === 'LOST');
  await remove(key);
});

test('an upload whose part was lost cannot be completed', async () => {
  const [uploadId] = (await client.ask('POST /files/parts?uploads')).all('UploadId');
  const [path, content] = [`/files/parts?uploadId=${uploadId}`, randomBytes(20_000)];
  const holds = async (count: number) =>
    (await Promise.all(membersOf(2).map((member) => cluster.status(member)))).every(
      (status) => status?.objects?.chunks === count && status.objects.missingChunks === 0,
    );
  await eventually('the shard is empty', () => holds(0));
  const hasPart = (): boolean => filesIn(2).some((file) => readFileSync(file).includes(content));
  while (!hasPart()) expect((await client.ask(`PUT ${path}&partNumber=1`, content)).outcome).toBe(200);
  await eventually('all members have the part', () => holds(1));
  for (const file of filesIn(2)) rmSync(file);
  // Members check their files after a start.
  for (const member of membersOf(2)) {
    await cluster.kill(member);
    await cluster.start(member);
  }
  const completion = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${md5(content)}</ETag></Part></CompleteMultipartUpload>`;
  await eventually('the part is lost', async () =>
    (await Promise.all(membersOf(2).map((member) => cluster.status(member)))).every(
      (status) => status?.objects?.chunksWithoutCopies === 1,
    ),
  );
  expect((await client.ask(`POST ${path}`, completion)).outcome).toBe('InvalidPart');
  await client.ask(`DELETE ${path}`);
});

test('reads survive the loss of a leader, and uploads avoid a shard that is down or full', async () => {
  const key = await putInto(1, 'large', 5_000_000);
  const leader = await cluster.leader(1);
  await cluster.kill(leader);
  await expectAll();
  const second = membersOf(1).find((member) => member !== leader)!;
  await cluster.kill(second);
  const putMany = (prefix: string) => Promise.all(Array.from({ length: 15 }, (_, count) => put(`${prefix}-${count}`)));
  await putMany('down');
  for (const member of [leader, second]) cluster.reserveVolume(member);
  await Promise.all([cluster.start(leader), cluster.start(second)]);
  await cluster.leader(1);
  await eventually('the object has enough copies', async () => (await classOf(key)) === 'STANDARD');
  await putMany('full');
}, 30_000);

test('going back to one shard keeps all objects, and a running download', async () => {
  const key = await putInto(2, 'download', 20_000_000);
  const download = await client.signer.fetch(`${client.endpoint}/files/${key}`);
  await useShards(cluster, 1);
  await Promise.all([...membersOf(1), ...membersOf(2)].map((member) => cluster.kill(member)));
  expect(md5(Buffer.from(await download.arrayBuffer()))).toBe(stored.get(key));
  await put('afterwards');
  await expectAll();
}, 60_000);

test('the content that has moved to shard 0 is deleted with its objects, and archived', async () => {
  await Promise.all([...stored.keys()].filter((key) => !key.startsWith('download')).map(remove));
  await eventually('each member has only the five chunks of one object', () => filesIn(0).length === 3 * 5);
  const store = storeOf(cluster);
  const archiver = archiverOf(cluster, store);
  await archiver.round();
  const archive = new Archive(store);
  const objects = (await restore(archive, {})).state.spaces.view('objects');
  const blobs = [...blobPages(objects)].flat();
  for (const chunk of blobs.flatMap(chunksOf)) await archive.chunks.read(archiver.timeline().folder, chunk);
  expect(ownersOf(objects, (id) => blobs.some((blob) => blob.id === id))).toHaveLength(1);
});
