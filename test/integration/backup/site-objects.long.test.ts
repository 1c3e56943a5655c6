/** Two sites of real processes with S3 objects and shards. test/simulation/sites has the faults. */
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { afterEach, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { PASSWORD } from '../../support/local-cluster.ts';
import type { LocalClusterOptions } from '../../support/local-cluster.ts';
import { useShards } from '../../support/local-shards.ts';
import { LocalSite } from '../../support/local-site.ts';
import { buildProgram } from '../../support/program.ts';
import { chunkFiles, S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
const ends: (() => unknown)[] = [];
/** The content of every acknowledged object. */
const stored = new Map<string, Buffer>();
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
  stored.clear();
});

async function siteNamed(name: string, options: Partial<LocalClusterOptions>) {
  const site = await LocalSite.create(name, { program, members: 1, interfaces: ['s3'], ...options });
  const first = site.cluster.members[0]!;
  const redis = new Redis({ host: '127.0.0.1', port: first.clientPort, password: PASSWORD, enableReadyCheck: false });
  ends.push(
    () => site.stop(),
    () => redis.disconnect(),
  );
  return Object.assign(site, { redis: redis.on('error', () => undefined), s3: new S3Client(first) });
}
type Site = Awaited<ReturnType<typeof siteNamed>>;

async function write({ s3, redis }: Site, prefix: string, count: number, size = 70_000): Promise<void> {
  for (let at = 0; at < count; at += 1) {
    const [key, content] = [`${prefix}-${at}`, randomBytes(size)];
    expect((await s3.ask(`PUT /files/${key}`, content)).outcome).toBe(200);
    await redis.set(key, key);
    stored.set(key, content);
  }
}

async function expectAll({ s3, redis }: Site): Promise<void> {
  for (const [key, content] of stored)
    expect([await redis.get(key), (await s3.ask(`GET /files/${key}`)).bytes.equals(content)]).toEqual([key, true]);
  expect(new Set((await s3.ask('GET /files')).all('StorageClass'))).not.toContain('LOST');
}

async function connected(primary: Site, standby: Site): Promise<void> {
  primary.orders = standby.orders = { primary: primary.name };
  await Promise.all([primary.until('Primary', 'Connected'), standby.until('Standby', 'Connected')]);
}

async function caughtUp(standby: Site): Promise<void> {
  const nowMs = Date.now();
  await eventually('the standby has all writes', async () => ((await standby.report())?.throughMs ?? 0) >= nowMs);
}

test('two shards with objects are copied, followed, switched over and back, and promoted during a slot move', async () => {
  const [east, west] = await Promise.all([siteNamed('east', { shards: 2 }), siteNamed('west', { shards: 2 })]);
  await useShards(east.cluster, 2);
  await east.s3.ask('PUT /files');
  await write(east, 'copied', 12);
  await Promise.all([east.startLink(west.linkPort), west.startLink(east.linkPort)]);
  await connected(east, west);
  await write(east, 'followed', 12);
  await write(east, 'long', 1, 9 * 1024 * 1024);
  await caughtUp(west);
  await expectAll(west);
  expect(west.cluster.members.map((member) => chunkFiles(member).length)).toEqual(
    east.cluster.members.map((member) => chunkFiles(member).length),
  );
  const refused = await west.s3.ask('PUT /files/refused', randomBytes(70_000));
  expect([refused.outcome, refused.bytes.toString()]).toEqual(['ServiceUnavailable', expect.stringContaining('not the primary')]);

  for (const [primary, standby] of [
    [west, east],
    [east, west],
  ] as const) {
    await connected(primary, standby);
    await write(primary, primary.name, 8);
    await expectAll(primary);
  }

  // The target is down, so the move stays open.
  await caughtUp(west);
  const [source, target] = east.cluster.members;
  await east.cluster.kill(target!);
  const slots = (await east.cluster.status(source!))?.shard?.owned;
  expect((await east.cluster.admin(source!, ADMIN_PATHS.moveSlots, { target: 1, slots })).status).toBe(200);
  const reportOf = async () => (await west.cluster.status(west.cluster.members[0]!))?.shard;
  await eventually('the standby has the start of the move', async () => (await reportOf())?.outgoing?.target === 1);
  await east.stop();
  west.orders = { primary: 'west', promote: (await west.until('Standby', 'Disconnected')).confirmation };
  await west.until('Primary', 'Disconnected');
  await eventually('west has completed the move', async () => (await reportOf())?.owned.length === 0);
  await write(west, 'promoted', 4);
  await expectAll(west);
  for (const member of west.cluster.members)
    await eventually('it holds its chunks', async () => (await west.cluster.status(member))?.objects?.chunksLackingCopies === 0);
});

test('a member of a standby gets the chunks that it has missed or lost from the others', async () => {
  const [east, west] = await Promise.all([siteNamed('east', {}), siteNamed('west', { members: 3 })]);
  await east.s3.ask('PUT /files');
  await Promise.all([east.startLink(west.linkPort), west.startLink(east.linkPort)]);
  await connected(east, west);
  const member = west.cluster.members[2]!;
  await west.cluster.kill(member);
  await write(east, 'missed', 3);
  await caughtUp(west);
  await west.cluster.start(member);
  await eventually('it has the chunks', async () => chunkFiles(member).length === 3);
  rmSync(chunkFiles(member)[0]!);
  await eventually('it has them again', async () => chunkFiles(member).length === 3);
  await eventually('it reports that', async () => (await west.cluster.status(member))?.objects?.missingChunks === 0);
  await expectAll(west);
});

test('a standby without the S3 API says what to change', async () => {
  const [east, west] = await Promise.all([siteNamed('east', {}), siteNamed('west', { interfaces: [] })]);
  await east.s3.ask('PUT /files');
  await write(east, 'object', 1);
  await Promise.all([east.startLink(west.linkPort), west.startLink(east.linkPort)]);
  await east.until('Primary', 'Disconnected');
  expect((await west.until('Standby', 'Failing')).message).toContain('spec.interfaces.s3.enabled');
});
