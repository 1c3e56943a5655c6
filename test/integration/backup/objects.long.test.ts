/** Archives the objects and the etcd keys of a real member, and restores them. The tests build on each other. */
import { createHash, randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { Archive } from '../../../src/backup/archive/archive.ts';
import { ChunkScrubber, SCRUB_PERIOD_MS } from '../../../src/backup/archive/chunk-scrubber.ts';
import { restore } from '../../../src/backup/archive/restore.ts';
import type { RestoreTarget } from '../../../src/backup/archive/choose-backup.ts';
import { Restorer } from '../../../src/backup/archive/restorer.ts';
import { sealedStore } from '../../../src/backup/archive/sealed-store.ts';
import type { ObjectStore } from '../../../src/backup/archive/store.ts';
import { UNREACHABLE_CHUNK_MS_MAX } from '../../../src/backup/archive/verifier.ts';
import { chunksOf, nameOf } from '../../../src/interfaces/s3/chunks/blocks.ts';
import * as api from '../../../src/interfaces/etcd/messages/messages.ts';
import { blobPages } from '../../../src/interfaces/s3/objects/contents.ts';
import { objectOf, rowsOf } from '../../../src/interfaces/s3/objects/records.ts';
import type { Blob } from '../../../src/interfaces/s3/objects/records.ts';
import { StateUpload } from '../../../src/backup/archive/transfer.ts';
import { parseClusterId } from '../../../src/base/ids.ts';
import { ALL_SLOTS } from '../../../src/base/slots.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { archiverOf, clientOf, seedMember } from '../../support/local-archiver.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalClusterOptions, LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { chunkFiles, S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';
import { archiveStore } from '../../support/buckets/archive-place.ts';

const program = buildProgram();
const interfaces = ['s3', 'etcd'] as const;
const clusters: LocalCluster[] = [];
const etcdClients: EtcdClient[] = [];
const md5 = (bytes: Buffer) => createHash('md5').update(bytes).digest('hex');

let source: LocalCluster;
let s3: S3Client;
let raw: ObjectStore;
let store: ObjectStore;
let archiver: ReturnType<typeof archiverOf>;
let keys = ['first key'];
let chunkWrites: 'work' | 'fail' | 'garble' = 'work';
const writtenChunks: string[] = [];

async function put(key: string, size: number, query = ''): Promise<string> {
  const content = randomBytes(size);
  expect((await s3.ask(`PUT /files/${key}${query}`, content)).outcome).toBe(200);
  return md5(content);
}

async function etcdOf({ etcdPort }: LocalMember): Promise<EtcdClient> {
  etcdClients.push(new EtcdClient(etcdPort));
  return etcdClients.at(-1)!.logIn('default', PASSWORD);
}

const restored = (target: RestoreTarget = {}) => restore(new Archive(store), target);
const archivedChunks = async () => (await raw.list()).filter((name) => name.includes('/chunks/'));

/** The keys of the objects, after every chunk of that point was read from the archive. */
async function objectsAt(target: RestoreTarget = {}): Promise<readonly string[]> {
  const archive = new Archive(store);
  const objects = (await restore(archive, target)).state.spaces.view('objects');
  for (const chunk of [...blobPages(objects)].flat().flatMap(chunksOf))
    await archive.chunks.read(archiver.timeline().folder, chunk);
  return [...objects.table('objects').range(null, null)].map(({ key }) => key.toString().slice('files\0'.length));
}

async function fileInArchive(key: string): Promise<string> {
  const [blob] = objectOf((await restored()).state.spaces.view('objects'), { bucket: 'files', key })!.content as Blob[];
  const name = (await archivedChunks()).find((each) => each.endsWith(nameOf(chunksOf(blob!)[0]!)));
  return name!;
}

async function emptyCluster(options: Partial<LocalClusterOptions> = {}) {
  const cluster = await LocalCluster.prepare({ program, members: 1, interfaces, ...options });
  clusters.push(cluster);
  const first = cluster.members[0]!;
  await cluster.start(first);
  const ids = { memberId: (await cluster.status(first))!.memberId, clusterId: parseClusterId('copy')! };
  const seed = async (target: RestoreTarget, skipsDamaged = false) => {
    const skipped = await seedMember(new Archive(store), target, first, ids, skipsDamaged);
    await cluster.leader();
    return skipped;
  };
  return { cluster, first, ids, seed };
}

beforeAll(async () => {
  source = await LocalCluster.create({ program, members: 1, interfaces, limits: { garbageGraceMs: 1000 } });
  clusters.push(source);
  s3 = new S3Client(source.members[0]!);
  raw = archiveStore(join(source.folder, 'archive'));
  const put: ObjectStore['put'] = async (name, bytes) => {
    if (!name.includes('/chunks/')) return raw.put(name, bytes);
    if (chunkWrites === 'fail') throw new Error('no space');
    if (chunkWrites === 'work') writtenChunks.push(name);
    return raw.put(name, chunkWrites === 'garble' ? bytes.subarray(0, -1) : bytes);
  };
  store = sealedStore({ ...raw, put }, () => keys.map((key) => Buffer.from(key)));
  archiver = archiverOf(source, store);
  await s3.ask('PUT /files');
});

afterAll(async () => {
  for (const { session } of etcdClients) session.destroy();
  await Promise.all(clusters.map((cluster) => cluster.stop()));
});

test('a restore to a time has the objects, uploads, etcd keys and leases of that time, on every member', async () => {
  const etcd = await etcdOf(source.members[0]!);
  const digests: Record<string, string> = { large: await put('large', 4_300_000), inline: await put('inline', 60_000) };
  await etcd.call('Lease/LeaseGrant', [api.LeaseGrantRequest, api.LeaseResponse], { id: 7n, ttl: 3600 });
  await etcd.put('leased', 'a', { lease: 7n });
  await archiver.round();
  digests['brief'] = await put('brief', 70_000);
  digests['replaced'] = await put('replaced', 70_000);
  const [uploadId] = (await s3.ask('POST /files/parts?uploads')).all('UploadId');
  const part = await put('parts', 70_000, `?partNumber=1&uploadId=${uploadId}`);
  const { header: kept } = await etcd.put('changed', 'before');
  // Both objects are gone before the archiver copies a chunk of them.
  const timeMs = await archiver.ship();
  await s3.ask('DELETE /files/brief');
  await put('replaced', 80_000);
  const { header: seen } = await etcd.put('changed', 'after');
  await archiver.round('second');
  expect([writtenChunks.length, new Set(writtenChunks).size]).toEqual([6, 6]);

  const { cluster, first, seed } = await emptyCluster({ members: 2 });
  await seed({ timeMs });
  const second = cluster.members[1]!;
  await cluster.join(first, second);
  for (const member of [first, second])
    await eventually(`${member.name} holds every chunk`, async () => {
      const { objects } = (await cluster.status(member))!;
      return objects?.chunks === 5 && objects.missingChunks === 0 && objects.chunksLackingCopies === 0;
    });
  expect([first, second].map((member) => chunkFiles(member).length)).toEqual([5, 5]);
  const copy = new S3Client(second);
  const completion = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${part}</ETag></Part></CompleteMultipartUpload>`;
  await copy.ask(`POST /files/parts?uploadId=${uploadId}`, completion);
  for (const [key, digest] of Object.entries({ ...digests, parts: part }))
    expect([key, md5((await copy.ask(`GET /files/${key}`)).bytes)]).toEqual([key, digest]);

  const client = await etcdOf(second);
  const { header, kvs } = await client.range('changed');
  expect(kvs).toMatchObject([{ value: Buffer.from('before'), modRevision: kept!.revision }]);
  expect(header!.revision).toBeGreaterThan(seen!.revision + 1_000_000_000);
  // A client with a cache continues after the last revision that it has seen, and must be told to read everything again.
  const watch = client.watch('changed', '', { startRevision: seen!.revision + 1 });
  await eventually('the watch is cancelled', () =>
    watch.responses.some(({ compactRevision }) => compactRevision === header!.revision),
  );
  await expect(client.range('changed', '', { revision: kept!.revision })).rejects.toThrow('compacted');
  const revoked = await client.call('Lease/LeaseRevoke', [api.LeaseId, api.LeaseResponse], { id: 7n });
  expect([revoked.header!.revision, (await client.range('leased')).kvs]).toEqual([header!.revision + 1, []]);
  await cluster.stop();
});

test('S20: a time is restorable only after its chunks were written and read back', async () => {
  const { verifier, ship, round } = archiver;
  const before = await objectsAt();
  await put('waiting', 70_000);
  const timeMs = await ship();
  for (const [failure, message] of [
    ['fail', 'no space'],
    ['garble', 'cannot be read back'],
  ] as const) {
    chunkWrites = failure;
    await expect(round()).rejects.toThrow(message);
    expect(Date.parse(verifier.recoverable!.latestRecoverableTime!)).toBeLessThan(timeMs);
    await expect(restored({ timeMs })).rejects.toThrow('cannot restore to');
    expect(await objectsAt()).toEqual(before);
  }
  chunkWrites = 'work';
  await round();
  expect([verifier.recoverable?.gaps, await objectsAt({ timeMs })]).toEqual([[], [...before, 'waiting']]);
});

test('members keep the garbage that the archiver may need; content that is gone anyway leaves a gap', async () => {
  const { verifier, ship, round } = archiver;
  const member = source.members[0]!;
  const garbage = async () => (await source.status(member))!.objects!.garbageBlobs;
  expect(Object.fromEntries(rowsOf(verifier.replay!.objects, 'counters'))['kept-until']).toBeGreaterThan(Date.now());
  await put('gone', 70_000);
  const inGap = await ship();
  await s3.ask('DELETE /files/gone');
  await put('kept', 70_000);
  const sinceMs = await ship();
  await s3.ask('DELETE /files/kept');
  await source.admin(member, ADMIN_PATHS.keepGarbage, { sinceMs });
  await eventually('only the later garbage is left', async () => (await garbage()) === 1);
  // A member that is down might have it, so the archiver waits, but not forever.
  const asked = jest.spyOn(archiver.parts.members[0]!, 'chunk').mockImplementation(async (...call) => {
    return (await clientOf(member).chunk(...call)) ?? Promise.reject(new Error('connection refused'));
  });
  for (let attempt = 0; attempt < 2; attempt += 1) await expect(round()).rejects.toThrow('connection refused');
  archiver.parts.clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + UNREACHABLE_CHUNK_MS_MAX };
  await round();
  asked.mockRestore();
  await expect(restored({ timeMs: inGap })).rejects.toThrow('cannot restore to');
  const [gap] = verifier.recoverable!.gaps!;
  expect([Date.parse(gap!.from!) < inGap, inGap < Date.parse(gap!.to!)]).toEqual([true, true]);
  expect(await objectsAt()).toEqual(['inline', 'large', 'replaced', 'waiting']);
});

test('retention deletes exactly the chunks that no time in the window needs', async () => {
  const { archive, round, timeline } = archiver;
  await put('early', 70_000);
  await round('base');
  await put('late', 70_000);
  const timeMs = await round();
  for (const key of ['early', 'late']) await s3.ask(`DELETE /files/${key}`);
  await round('newest');
  await archive.prune(timeline(), timeMs);
  expect(await objectsAt({ timeMs })).toEqual(['early', 'inline', 'large', 'late', 'replaced', 'waiting']);
  expect(await archivedChunks()).toHaveLength(7);
  await archive.prune(timeline(), Infinity);
  expect([await objectsAt(), (await archivedChunks()).length]).toEqual([['inline', 'large', 'replaced', 'waiting'], 5]);
});

test('a restore fails on a damaged chunk and names its object, unless it is told to skip it', async () => {
  const file = await fileInArchive('waiting');
  await raw.put(file, (await raw.get(file))!.fill(0, 100, 110));
  const { first, ids, seed } = await emptyCluster();
  const withoutChunks = new StateUpload(clientOf(first), ids);
  await withoutChunks.add({ ...(await restored()), slots: [ALL_SLOTS] });
  await expect(withoutChunks.finish()).rejects.toThrow('has not received');
  await expect(seed({})).rejects.toThrow('cannot restore "s3://files/waiting"');
  expect(await seed({}, true)).toEqual(['"s3://files/waiting"']);
  expect((await new S3Client(first).ask('GET /files')).all('Key')).toEqual(['inline', 'large', 'replaced']);
});

test('the scrubber replaces damaged and missing chunks, and a new key replaces the old one', async () => {
  const { parts, archive, verifier, round, timeline } = archiver;
  let aheadMs = 0;
  const scrubber = new ChunkScrubber({ ...parts, clock: { ...systemClock, wallMs: () => Date.now() + aheadMs } }, verifier);
  const scrub = async () => {
    while (await scrubber.step());
  };
  await raw.remove(await fileInArchive('large'));
  await archive.refresh();
  await scrub();
  await expect(objectsAt()).rejects.toThrow('changed after it was encrypted');
  aheadMs = SCRUB_PERIOD_MS;
  await scrub();
  expect(await objectsAt()).toContain('waiting');

  const old = await fileInArchive('large');
  keys = ['second key', ...keys];
  await round('rotated');
  await archive.prune(timeline(), Infinity);
  keys = ['second key'];
  expect([(await raw.get(old)) !== null, (await archivedChunks()).length, await objectsAt({ backup: 'rotated' })]).toEqual([
    false,
    5,
    ['inline', 'large', 'replaced', 'waiting'],
  ]);
});

test('a member without the S3 API rejects a restore with objects', async () => {
  const { seed } = await emptyCluster({ interfaces: [] });
  await expect(seed({})).rejects.toThrow('spec.interfaces.s3');
});

test('a member without the S3 API also rejects objects that are too small to have chunks', async () => {
  const small = await LocalCluster.create({ program, members: 1, interfaces });
  clusters.push(small);
  const client = new S3Client(small.members[0]!);
  await client.ask('PUT /files');
  await client.ask('PUT /files/inline', randomBytes(10));
  const { parts, round } = archiverOf(small);
  await round();
  const { first, ids } = await emptyCluster({ interfaces: [] });
  const restorer = new Restorer({
    ...parts,
    shard: undefined,
    target: {},
    member: clientOf(first),
    cluster: ids,
    skipsDamaged: false,
  });
  await restorer.run(AbortSignal.abort());
  // Waiting wouldn't help, so the first attempt is reported.
  expect(restorer.report().problem).toContain('spec.interfaces.s3');
});

test('no backup is taken while the members have lost the content of an object, and the error names it', async () => {
  const before = new Set(chunkFiles(source.members[0]!));
  await put('lost', 70_000);
  for (const file of chunkFiles(source.members[0]!)) if (!before.has(file)) rmSync(file);
  await expect(archiver.round()).rejects.toThrow('cannot archive "s3://files/lost"');
  await s3.ask('DELETE /files/lost');
  await archiver.round();
  expect(await objectsAt()).toEqual(['inline', 'large', 'replaced', 'waiting']);
});
