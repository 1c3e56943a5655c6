/** Kept backups, and what a restore in place needs from real members and their archiver. */
import { randomBytes } from 'node:crypto';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { Archive } from '../../../src/backup/archive/archive.ts';
import { Archiver } from '../../../src/backup/archive/archiver.ts';
import { Replay } from '../../../src/backup/archive/replay.ts';
import { restore } from '../../../src/backup/archive/restore.ts';
import { Verifier } from '../../../src/backup/archive/verifier.ts';
import { chunksOf } from '../../../src/interfaces/s3/chunks/blocks.ts';
import { blobPages } from '../../../src/interfaces/s3/objects/contents.ts';
import { runQuorate } from '../../support/command-line.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { archiverOf, storeOf, wordsOf } from '../../support/local-archiver.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
let cluster: LocalCluster;
let s3: S3Client;

beforeEach(async () => {
  cluster = await LocalCluster.create({ program, members: 1, interfaces: ['s3', 'etcd'] });
  s3 = new S3Client(await cluster.leader());
  await s3.ask('PUT /files');
});

afterEach(async () => {
  jest.restoreAllMocks();
  await cluster.stop();
});

test('a kept backup outlasts the window with exactly its chunks, until it is released', async () => {
  const first = archiverOf(cluster);
  await first.round('empty');
  for (const name of ['yearly', 'daily']) {
    await s3.ask(`PUT /files/${name}`, randomBytes(70_000));
    await first.round(name);
    await s3.ask(`DELETE /files/${name}`);
  }
  await first.round();
  await first.round('newest');
  for (const uid of ['empty', 'yearly']) await first.archive.setKept(uid, true);
  // It knows only what is in the storage.
  const { archive, verifier, round, timeline } = archiverOf(cluster);
  await round();
  const prune = async (): Promise<readonly unknown[]> => {
    await archive.refresh();
    await archive.prune(timeline(), Date.now() + 7 * 86_400_000);
    return [timeline().backups.map(({ requests }) => requests[0]?.name), [...archive.chunks.names()].length];
  };
  expect(await prune()).toEqual([['empty', 'yearly', 'newest'], 1]);
  expect(verifier.recoverable).toMatchObject({ gaps: [], earliestRecoverableTime: verifier.recoverable?.lastBackupTime });
  const later = new Archive(storeOf(cluster));
  const [chunk] = [...blobPages((await restore(later, { backup: 'yearly' })).state.spaces.view('objects'))]
    .flat()
    .flatMap(chunksOf);
  await expect(later.chunks.read(timeline().folder, chunk!)).resolves.toBeInstanceOf(Buffer);

  expect((await runQuorate(['archive', 'list', ...wordsOf(cluster)])).out).toContain('yearly  (kept)');
  expect((await runQuorate(['archive', 'release', ...wordsOf(cluster), '--backup=newest'])).err).toContain(
    '--backup newest is not kept',
  );
  expect((await runQuorate(['archive', 'release', ...wordsOf(cluster), '--backup=yearly'])).code).toBe(0);
  expect(await prune()).toEqual([['empty', 'newest'], 0]);
});

test('during a check, the archiver has one copy of the data; before a restore, it deletes nothing', async () => {
  const { parts, round, timeline } = archiverOf(cluster);
  for (const name of ['old', 'new']) await round(name);
  const verifiers = jest.spyOn(Verifier.prototype, 'run');
  const load = Replay.of.bind(Replay);
  const secondCopies: boolean[] = [];
  jest.spyOn(Replay, 'of').mockImplementation((...parameters) => {
    secondCopies.push(verifiers.mock.contexts.some((verifier) => (verifier as Verifier).replay !== null));
    return load(...parameters);
  });
  const [archiver, aborter] = [new Archiver({ ...parts, recoveryWindowMs: 0 }), new AbortController()];
  const ask = (id: string) => archiver.report({ wanted: null, check: { id, shards: 1, backup: 'old', keepsFiles: true } });
  ask('first');
  const running = archiver.run(aborter.signal);
  try {
    await eventually('the archive is verified', () => ask('first').recoverable !== undefined);
    await eventually('the second check ends', () => ask('second').check !== null);
    expect([ask('second').check?.problem, timeline().backups.length]).toEqual([null, 2]);
    await eventually('the state is back', () => secondCopies.length >= 4);
    expect(secondCopies).not.toContain(true);
  } finally {
    aborter.abort();
    await running;
  }
});

test('a frozen member rejects every kind of write, also after a restart, but answers reads', async () => {
  const member = await cluster.leader();
  const outcomes = async (): Promise<readonly unknown[]> => {
    const [redis, etcd] = [
      new Redis({ host: '127.0.0.1', port: member.clientPort, password: PASSWORD }),
      new EtcdClient(member.etcdPort),
    ];
    const calls = [
      redis.set('key', 'value'),
      redis.eval("return redis.call('DEL', 'other')", 0),
      redis.multi().incr('count').exec(),
      redis.blpop('list', 0.01),
      etcd.logIn('default', PASSWORD).then(() => etcd.put('key', 'value')),
    ];
    const accepted = (await Promise.allSettled(calls)).map(({ status }) => status === 'fulfilled');
    const read = await redis.get('key');
    redis.disconnect();
    etcd.session.destroy();
    return [...new Set([...accepted, (await s3.ask('PUT /files/small', Buffer.from('x'))).outcome === 200]), read];
  };
  expect(await outcomes()).toEqual([true, 'value']);
  await cluster.admin(member, ADMIN_PATHS.freeze, { isFrozen: true });
  await eventually('it reports the freeze', async () => (await cluster.status(member))?.isFrozen === true);
  expect(await outcomes()).toEqual([false, 'value']);
  await cluster.kill(member);
  await cluster.start(member);
  await cluster.leader();
  expect(await outcomes()).toEqual([false, 'value']);
  await cluster.admin(member, ADMIN_PATHS.freeze, { isFrozen: false });
  expect(await outcomes()).toEqual([true, 'value']);
});
