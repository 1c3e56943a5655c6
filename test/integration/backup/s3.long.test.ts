/** The S3 client and the `archive` commands against real S3 servers. */
import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { S3Store } from '../../../src/backup/archive/buckets/s3-store.ts';
import type { S3Options } from '../../../src/backup/archive/buckets/s3-store.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { BUCKET, S3_CREDENTIALS, S3_ENVIRONMENT, S3_SERVERS, startS3Server } from '../../support/s3-server.ts';
import type { S3Server } from '../../support/s3-server.ts';
import { eventually } from '../../support/system.ts';
import { readSnapshotFile } from '../../../src/backup/snapshot-file.ts';

const program = buildProgram();
const quorate = (...words: readonly string[]) =>
  promisify(execFile)(process.execPath, [program, ...words], { env: S3_ENVIRONMENT });

describe.each(S3_SERVERS)('with %s', (name) => {
  let server: S3Server;
  beforeAll(async () => void (server = await startS3Server(name)));
  afterAll(() => server.stop());
  const storeWith = (options: Partial<S3Options>) =>
    new S3Store({
      bucket: BUCKET,
      prefix: 'shop/a',
      endpoint: server.endpoint,
      region: 'us-east-1',
      credentials: () => S3_CREDENTIALS,
      clock: systemClock,
      ...options,
    });

  test('a list has all pages, and only the objects of its own folder', async () => {
    const store = storeWith({ pageSize: 2 });
    expect(await store.list()).toEqual([]);
    await storeWith({ prefix: 'shop/ab' }).put('log/9', Buffer.from('of a neighbour'));
    for (const number of '12345') await store.put(`log/${number}`, Buffer.from(number));
    await store.remove('log/3');
    await store.remove('log/3');
    expect([...(await store.list())].sort()).toEqual(['log/1', 'log/2', 'log/4', 'log/5']);
    expect([await store.get('log/3'), String(await store.get('log/4'))]).toEqual([null, '4']);
  });

  test('wrong credentials and a missing bucket are errors, not an empty archive', async () => {
    await expect(storeWith({ credentials: () => ({ ...S3_CREDENTIALS, secretAccessKey: 'wrong' }) }).list()).rejects.toThrow(
      'SignatureDoesNotMatch',
    );
    await expect(storeWith({ bucket: 'missing' }).list()).rejects.toThrow('NoSuchBucket');
  });

  test('an encrypted archive has the backup and every write until the archiver was stopped', async () => {
    const cluster = await LocalCluster.create({ program, members: 1 });
    const { clientPort, httpPort } = await cluster.leader();
    const client = new Redis({ host: '127.0.0.1', port: clientPort, password: PASSWORD });
    const path = (file: string): string => join(cluster.folder, file);
    mkdirSync(path('keys'));
    writeFileSync(path('keys/key'), randomBytes(32).toString('hex'));
    for (let key = 0; key < 20; key += 1) await client.set(`large:${key}`, randomBytes(500_000));
    const storage = [`s3://${BUCKET}/shop/orders`, `--endpoint=${server.endpoint}`, `--keys=${path('keys')}`];
    const words = [
      'archive',
      'run',
      ...storage,
      `--address=127.0.0.1:${httpPort}`,
      `--token-file=${path('admin-token')}`,
      '--log-interval=300',
    ];
    const archiver = spawn(process.execPath, [program, ...words], { env: S3_ENVIRONMENT });
    try {
      let log = '';
      archiver.stdout.on('data', (chunk) => (log += String(chunk)));
      await eventually('a verified backup', () => log.includes('backup-verified'));
      await client.set('later', 'only in the log');
      archiver.kill('SIGTERM');
      expect(await once(archiver, 'exit')).toEqual([0, null]);
      expect((await quorate('archive', 'list', ...storage)).stdout).toContain('20 keys');
      await quorate('archive', 'export', ...storage, `--out=${path('file')}`);
      expect((await readSnapshotFile(path('file'))).state.keys).toBe(21);
      await quorate('snapshot', 'restore', path('file'), `--data=${path('restored')}`, '--name=member-1');
      await expect(quorate('archive', 'list', ...storage.slice(0, 2))).rejects.toThrow('encrypted');
    } finally {
      archiver.kill('SIGKILL');
      client.disconnect();
      await cluster.stop();
    }
  });
});
