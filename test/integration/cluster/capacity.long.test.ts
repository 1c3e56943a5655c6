/** Real members fill small volumes until writes are refused. Their data must still fit after a copy and a restore. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { slotOf } from '../../../src/store/key.ts';
import { groupsOf } from '../../simulation/volumes/writes.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { runProgram } from '../../support/run-program.ts';
import { eventually } from '../../support/system.ts';

const MIB = 1024 * 1024;
const VOLUME_BYTES = 64 * MIB;
const BATCH = 200;
const BATCH_BYTES = 128 * 1024;
const NOISE = createHash('shake128', { outputLength: VOLUME_BYTES }).digest();

let cluster: LocalCluster;
const clients: Redis[] = [];
const values = new Map<string, Buffer>();

afterEach(async () => {
  values.clear();
  for (const client of clients.splice(0)) client.disconnect();
  for (const member of cluster.members) {
    await cluster.kill(member);
    execFileSync('umount', ['--lazy', member.folder]);
  }
  await cluster.stop();
});

/** Starts a cluster with the first of two members. */
async function startFirst(program: string): Promise<LocalMember> {
  cluster = await LocalCluster.prepare({ program, members: 2, memoryLimit: '512Mi', limits: { cacheBytesMax: 16 * MIB } });
  for (const { folder } of cluster.members) {
    mkdirSync(folder);
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${VOLUME_BYTES}`, 'tmpfs', folder]);
  }
  const first = cluster.member('member-1');
  await cluster.start(first);
  const members = [{ id: (await cluster.status(first))?.memberId, name: first.name }];
  await cluster.admin(first, ADMIN_PATHS.bootstrap, {
    clusterId: 'full',
    generation: { number: 1, id: '0'.repeat(16) },
    epoch: 1,
    members,
  });
  return cluster.leader();
}

async function connect(member: LocalMember): Promise<Redis> {
  await cluster.leader();
  await eventually(`${member.name} is ready`, async () => (await cluster.status(member))?.ready === true);
  const client = new Redis({ port: member.clientPort, password: PASSWORD, retryStrategy: () => null }).on(
    'error',
    () => undefined,
  );
  clients.push(client);
  return client;
}

/** False if the write is refused for lack of room. */
async function write(client: Redis, first: number, valueOf: (number: number) => Buffer): Promise<boolean> {
  const batch = new Map(
    Array.from({ length: Math.min(BATCH, Math.ceil(BATCH_BYTES / valueOf(first).length)) }, (_, at) => [
      `key:${first + at}`,
      valueOf(first + at),
    ]),
  );
  const reply = await client.mset(batch).catch(String);
  expect(reply).toMatch(/^OK$|OOM /);
  if (reply === 'OK') for (const [key, value] of batch) values.set(key, value);
  return reply === 'OK';
}

async function fill(client: Redis, valueOf: (number: number) => Buffer): Promise<void> {
  for (let refusals = 0; refusals < 5;) {
    refusals = (await write(client, values.size, valueOf)) ? 0 : refusals + 1;
    if (refusals > 0) await sleep(500);
  }
}

async function expectAllKeys(member: LocalMember): Promise<void> {
  const client = await connect(member);
  expect(await client.dbsize()).toBe(values.size);
  // In the order of their slots, neighbours share a block.
  const all = [...values]
    .map(([key, value]) => ({ key, value, slot: slotOf(Buffer.from(key)) }))
    .sort((left, right) => left.slot - right.slot);
  for (const group of groupsOf(all, 5 * BATCH)) {
    const found = await client.mgetBuffer(group.map(({ key }) => key));
    expect(group.filter(({ value }, at) => !found[at]?.equals(value)).map(({ key }) => key)).toEqual([]);
  }
}

async function quorate(...words: readonly string[]): Promise<void> {
  const { code, out, err } = await runProgram(buildProgram(), words);
  expect(code === 0 ? null : out + err).toBeNull();
}

test.each([100, 4100, 17_000])(
  'random strings of %d bytes fill half of a volume, and fit a new member and a restore',
  async (length) => {
    const first = await startFirst(buildProgram());
    await fill(await connect(first), (number) => NOISE.subarray(number * length, (number + 1) * length));
    expect([...values].reduce((sum, [key, value]) => sum + key.length + value.length, 0) / VOLUME_BYTES).toBeGreaterThan(0.5);

    // The backup comes from the new member, so reading the restored keys checks both copies.
    const [second, file] = [cluster.member('member-2'), join(cluster.folder, 'saved.snapshot')];
    await cluster.join(first, second);
    await eventually('the new member leads', async () => {
      await cluster.admin(first, ADMIN_PATHS.transferLeadership, { to: (await cluster.status(second))?.memberId });
      return (await cluster.leader()) === second;
    });
    await quorate(
      'snapshot',
      'save',
      '--address',
      `127.0.0.1:${second.httpPort}`,
      '--token-file',
      join(cluster.folder, 'admin-token'),
      '--out',
      file,
    );
    for (const member of cluster.members) await cluster.kill(member);
    for (const name of readdirSync(first.folder)) rmSync(join(first.folder, name), { recursive: true });
    await quorate('snapshot', 'restore', file, '--data', first.folder, '--name', first.name);
    await cluster.start(first);
    await expectAllKeys(first);
  },
);
